/**
 * Shrinks a simulated violation, and explains the smallest plan: which faults it needs, and when it became certain. The steps
 * share one budget, and each passes on the time that it does not use.
 */

import type { Certainty, Likelihood, RunResult } from '../interfaces/result.ts';
import type { Lockstep } from '../interfaces/runnable.ts';
import type { Fork } from '../plan/fork.ts';
import { operationCountOf } from '../plan/operations.ts';
import type { Plan } from '../plan/plan.ts';
import { planHash } from '../plan/plan-hash.ts';
import type { Recording } from '../recording/recording.ts';
import { certainties } from './certainty.ts';
import { CLEAR_DIFFERENCE, likelihoods } from './likelihood.ts';
import { type FailedRun, failsAlike, type ShrinkResult, shrinkPlan } from './shrink.ts';

/** The parts of a run that shrinking reads. */
export interface SimulatedRun {
  readonly result: RunResult;
  readonly recording: Pick<Recording, 'history' | 'durationNs'>;
}

export interface ShrinkTask {
  readonly plan: Plan;
  /** The violation of the plan, if the caller has just run it. Otherwise the plan runs first. */
  readonly failed?: SimulatedRun | undefined;
  /** The explanation ends when it has shown which faults are needed. */
  readonly isBrief?: boolean | undefined;
  readonly budgetMs: number;
  /** More time, which is kept for the explanation as far as that needs it. 0: no explanation. */
  readonly likelihoodMs?: number;
  /** Both times together are at least so many times as long as the first run. */
  readonly runsMin?: number;
}

export interface ShrunkPlan extends ShrinkResult {
  /** Of the plan as it was. Only a violation is shrunk. */
  readonly first: RunResult;
  readonly likelihood?: Likelihood | undefined;
  readonly certainty?: Certainty | undefined;
}

/** Gets the members that have changed, at first all of them. A caller that has to end the work keeps what it has got. */
export type ShrinkProgress = (news: Partial<ShrunkPlan>) => void;

type Simulate = (
  plan: Plan,
  settings?: { readonly forks: readonly Fork[]; readonly stepLimitMs: number },
) => SimulatedRun;

const LIKELIHOOD_MS = 4_000;
/** An explanation takes about so many runs. */
const EXPLAINING_RUNS = 60;
const BRIEF_RUNS = 12;
/** More operations than these make every later run slow, so leaving them out is urgent too. */
const MANY_OPERATIONS = 200;
/** The time of so many runs is left to the caller, which records the smallest plan with its messages. */
const RECORDING_RUNS = 3;
/** A step of a candidate is an endless loop if it takes so much longer than the whole first run. */
const STEP_SPARE_MS = 1_000;

export function shrinkAndExplain(
  {
    plan,
    failed,
    isBrief = false,
    budgetMs,
    likelihoodMs = LIKELIHOOD_MS,
    runsMin = 0,
  }: ShrinkTask,
  simulate: Simulate,
  report?: ShrinkProgress,
  lockstep?: Lockstep,
): ShrunkPlan {
  const startMs = Date.now();
  let smallest = failed ?? simulate(plan);
  const first = smallest.result;
  const endMs = startMs + Math.max(budgetMs + likelihoodMs, runsMin * first.durationMs);
  let known: ShrunkPlan = { plan, tries: 0, isMinimal: false, first };
  if (first.verdict !== 'violation') return known;
  const note: ShrinkProgress = (news) => {
    known = { ...known, ...news };
    report?.(news);
  };
  note(known);

  const stepLimitMs = first.durationMs + STEP_SPARE_MS;
  const failedRun = (candidate: Plan, ...forks: Fork[]): typeof smallest | undefined => {
    const run = simulate(candidate, { forks, stepLimitMs });
    return failsAlike(run.result, first) ? run : undefined;
  };
  // The search proposes some plans several times, and a simulation would answer the same.
  const refused = new Set<string>();
  const failsToo = (candidate: Plan): FailedRun | undefined => {
    const hash = planHash(candidate);
    if (refused.has(hash)) return undefined;
    const run = failedRun(candidate);
    if (run === undefined) refused.add(hash);
    note({ tries: known.tries + 1, ...(run && { plan: candidate }) });
    smallest = run ?? smallest;
    return run && { result: run.result, history: run.recording.history };
  };
  const mayShrink = (isUrgent: boolean): boolean => {
    const runs = isBrief ? BRIEF_RUNS : EXPLAINING_RUNS;
    const keptMs = Math.min(likelihoodMs, runs * smallest.result.durationMs);
    const operations = known.plan.clients.reduce((sum, one) => sum + operationCountOf(one), 0);
    const isSlow = operations > MANY_OPERATIONS;
    const shareMs = isUrgent || isSlow ? keptMs / 2 : keptMs;
    // Naming the needed faults matters more than fewer operations. That takes two rounds of one run for each fault and one with all.
    const namingRuns = RECORDING_RUNS + 2 * (known.plan.faults.length + 1);
    const namingMs = isUrgent || likelihoodMs === 0 ? 0 : namingRuns * smallest.result.durationMs;
    return Date.now() < endMs - Math.max(shareMs, namingMs);
  };
  const firstRun = { result: first, history: smallest.recording.history };
  const shrunk = shrinkPlan(plan, firstRun, failsToo, mayShrink, lockstep);
  note({ plan: shrunk.plan, isMinimal: shrunk.isMinimal });
  // A behaviour and a case leave nothing to chance.
  if (likelihoodMs === 0 || (lockstep ?? plan.search ?? known.plan.cases?.first) !== undefined)
    return known;

  const { result, recording } = smallest;
  const follow = <Value>(
    search: Iterator<Value, void>,
    newsOf: (value: Value) => Partial<ShrunkPlan>,
    isEnough?: () => boolean,
  ): void => {
    while (Date.now() < endMs - RECORDING_RUNS * result.durationMs && isEnough?.() !== true) {
      const step = search.next();
      if (step.done === true) return;
      note(newsOf(step.value));
    }
  };
  const rounds = likelihoods(known.plan, (candidate) => failedRun(candidate) !== undefined);
  const isFailing = (fork: Fork): boolean => failedRun(known.plan, fork) !== undefined;
  // The first rounds can show that a fault is needed. The others only refine the counts, so they come last.
  follow(
    rounds,
    (likelihood) => ({ likelihood }),
    () => known.likelihood?.plan.runs === CLEAR_DIFFERENCE,
  );
  if (isBrief) return known;
  follow(certainties(result, recording.durationNs, isFailing), (certainty) => ({ certainty }));
  follow(rounds, (likelihood) => ({ likelihood }));
  return known;
}
