/**
 * Makes a failing plan small: a run of it ends where the violation showed, and takes as few faults and operations as
 * possible. Draws are split by label, so that leaving one fault or client out leaves all others as they were.
 */

import { deltaDebug } from '../../base/delta-debug.ts';
import { property } from '../../base/properties.ts';
import { violationsIn } from '../../checker/findings.ts';
import { factsOf } from '../facts/facts.ts';
import type { FaultRecord, RunResult } from '../interfaces/result.ts';
import type { Lockstep } from '../interfaces/workload.ts';
import { waitsForSystem } from '../nemesis/long-faults.ts';
import type { Behaviour } from '../plan/behaviour.ts';
import { ACKNOWLEDGED, type Plan, type PlanFault, type PlanOperation } from '../plan/plan.ts';
import { type FailedRun, narrow, type Smallest } from './narrow.ts';

/** The part of a result that must stay the same, so that shrinking does not end at another bug. */
export function signatureOf(result: RunResult): string {
  const cause = violationsIn(result.checks)[0];
  const kind = cause === undefined ? '' : `${cause.check.checker}/${cause.anomaly?.kind}`;
  // All crashes have one kind, so the class of the error has to tell them apart.
  const isCrash = cause?.property === property('Crash');
  const [error = ''] = (isCrash && /\b(?:[A-Z]\w*)?Error\b/.exec(cause.message)) || [];
  return `${result.verdict}:${kind}${error && `/${error}`}`;
}

export type { FailedRun };

export interface ShrinkResult {
  readonly plan: Plan;
  readonly tries: number;
  /** False if the budget ended before the plan was minimal. */
  readonly isMinimal: boolean;
}

/** Yields candidates, and is resumed with the run of each that fails in the same way. */
type Search<Result> = Generator<Plan, Result, FailedRun | undefined>;

/** The budget. `isUrgent` is true until the needless faults are left out, which deserves more time than the rest. */
type MayGoOn = (isUrgent: boolean) => boolean;

/** `first`: a failed run of the plan. `fails` runs a plan. */
export function shrinkPlan(
  plan: Plan,
  first: FailedRun,
  fails: (candidate: Plan) => FailedRun | undefined,
  mayGoOn: MayGoOn,
  lockstep?: Lockstep,
): ShrinkResult {
  const search = smallerPlans({ plan, run: first }, mayGoOn, lockstep);
  let step = search.next();
  while (step.done !== true) step = search.next(fails(step.value));
  return step.value;
}

/** As `shrinkPlan`, for plans that take their time. */
export async function shrinkSlowly(
  plan: Plan,
  first: FailedRun,
  fails: (candidate: Plan) => Promise<FailedRun | undefined>,
  mayGoOn: MayGoOn,
): Promise<ShrinkResult> {
  const search = smallerPlans({ plan, run: first }, mayGoOn);
  let step = search.next();
  while (step.done !== true) step = search.next(await fails(step.value));
  return step.value;
}

function* isStillFailing(smallest: Smallest, candidate: Plan): Search<boolean> {
  const run = yield candidate;
  if (run === undefined) return false;
  smallest.plan = candidate;
  smallest.run = run;
  return true;
}

function* smallerPlans(
  smallest: Smallest,
  mayGoOn: MayGoOn,
  lockstep?: Lockstep,
): Search<ShrinkResult> {
  const urgent = [narrowPhases, endEarlier, leaveOutFaults];
  let stages = [...urgent, leaveOutOperations, leaveOutFaults, endEarlier];
  if (lockstep !== undefined) stages = [() => leaveOutSteps(smallest, lockstep)];
  if (smallest.plan.search !== undefined) stages = [simplifyChoices];
  let tries = 0;
  for (const [index, stage] of stages.entries()) {
    const search = stage(smallest);
    for (let step = search.next(); step.done !== true; step = search.next(yield step.value)) {
      if (!mayGoOn(index < urgent.length)) return { plan: smallest.plan, tries, isMinimal: false };
      tries++;
    }
  }
  return { plan: smallest.plan, tries, isMinimal: true };
}

/** A run with many phases is long, and most of its bugs need only one of them. */
function* narrowPhases(smallest: Smallest): Search<void> {
  if ((smallest.plan.phases?.length ?? 0) <= 2) return;
  const search = narrow(smallest);
  for (let step = search.next(); step.done !== true; ) {
    let hasFailed = false;
    for (const plan of step.value) hasFailed ||= yield* isStillFailing(smallest, plan);
    step = search.next(hasFailed);
  }
}

/** A run ends at the step that fails, so the later ones are left out without a try. */
function* leaveOutSteps(smallest: Smallest, lockstep: Lockstep): Search<void> {
  const cut = (): Behaviour => {
    const whole = smallest.plan.behaviour as Behaviour;
    const { length } = factsOf(smallest.run).notes('step');
    const behaviour = { ...whole, steps: whole.steps.slice(0, length) };
    smallest.plan = { ...smallest.plan, behaviour };
    return behaviour;
  };
  const search = lockstep.shorten(cut());
  for (let next = search.next(); next.done !== true; ) {
    const fails = yield* isStillFailing(smallest, { ...smallest.plan, behaviour: next.value });
    next = search.next(fails ? cut().steps.length : undefined);
  }
}

/** Keeps only the case that failed. The first option of a choice is the simplest, so each choice then tries that one. */
function* simplifyChoices(smallest: Smallest): Search<void> {
  const { name = '' } = smallest.plan.search ?? {};
  const taken = (): readonly number[] => factsOf(smallest.run).notes('search')[0]?.value.path ?? [];
  const planWith = (path: readonly number[]): Plan => ({
    ...smallest.plan,
    search: { name, path },
  });
  yield* isStillFailing(smallest, planWith(taken()));
  // Such a case has shrunk its program by itself.
  if (factsOf(smallest.run).program !== undefined) return;
  for (let place = 0; place < taken().length; place++) {
    if (taken()[place] === 0) continue;
    if (yield* isStillFailing(smallest, planWith(taken().slice(0, place)))) return;
    yield* isStillFailing(smallest, planWith(taken().with(place, 0)));
  }
}

/** What is noticed at the end of a run may need a little more than what came before it. */
const MARGINS_MS = [50, 2000];

/** Leaves out what came after the violation. */
function* endEarlier(smallest: Smallest): Search<void> {
  const { settleMs, timeoutMs } = smallest.plan.final;
  for (const marginMs of MARGINS_MS) {
    const shorter = upToViolation(smallest.plan, smallest.run, marginMs);
    if (yield* isStillFailing(smallest, { ...shorter, final: { settleMs, timeoutMs } })) return;
    if (yield* isStillFailing(smallest, shorter)) return;
  }
}

/**
 * What the run did until it failed. Each operation begins when it began then, also when others are left out.
 */
function upToViolation(plan: Plan, { result, history }: FailedRun, marginMs: number): Plan {
  const startNs = history.find(({ f, value }) => f === 'phase' && value === 'workload')?.time ?? 0;
  const sinceStartMs = (time: number): number => Math.max(0, (time - startNs) / 1e6);
  const failedAt = violationsIn(result.checks)[0]?.anomaly?.time;
  const endMs = failedAt === undefined ? Infinity : sinceStartMs(failedAt) + marginMs;
  const begun = new Map<string, number>();
  for (const { type, op, time } of history) {
    const at = sinceStartMs(time);
    if (type === 'invoke' && op !== undefined && at < endMs) begun.set(op, at);
  }
  const clients = plan.clients.map((client) => ({
    ...client,
    ops: client.ops.flatMap((op) => {
      const at = begun.get(op.id);
      const { after: _, ...untimed } = op;
      return at === undefined ? [] : [{ ...untimed, at }];
    }),
  }));
  const requested = new Map(result.faults.map((fault) => [fault.id, fault.requested] as const));
  const faults = plan.faults.filter(({ id }) => {
    return sinceStartMs(requested.get(id) ?? Infinity) < endMs;
  });
  const { phases, omitted: _, ...unphased } = plan;
  const hasWaits = plan.faults.some(waitsForSystem) || phases !== undefined;
  const healNs = history.find(({ f, value }) => f === 'phase' && value === 'heal')?.time;
  const lengthMs = hasWaits && healNs !== undefined ? sinceStartMs(healNs) : plan.knobs.timeLimitMs;
  const timeLimitMs = Math.max(1, Math.ceil(Math.min(lengthMs, endMs)));
  const timed = hasWaits ? asTheyRan(faults, result.faults, sinceStartMs) : faults;
  return { ...unphased, clients, faults: timed, knobs: { ...plan.knobs, timeLimitMs } };
}

/**
 * Replaces waits by the times that they took. Otherwise a fault that is left out would move all later ones away from their
 * operations. The last fault moves no other, so it may still wait for its failover.
 */
function asTheyRan(
  faults: readonly PlanFault[],
  records: readonly FaultRecord[],
  sinceStartMs: (time: number) => number,
): readonly PlanFault[] {
  const ran = records.flatMap((record) =>
    faults.filter(({ id }) => id === record.id).map((fault) => ({ fault, record })),
  );
  return ran.map(({ fault: planned, record }, index) => {
    const {
      servingWithinMs: _,
      stopsClock: __,
      insteadOf: ___,
      failover,
      takeoverMs,
      ...fault
    } = planned;
    const { requested, applied = requested, healRequested = applied } = record;
    // A fault that waits for an acknowledgement gets the one that it got then, or the next.
    const isAimed = fault.when?.act === ACKNOWLEDGED;
    const at = Math.max(0, sinceStartMs(requested) - (isAimed ? 1 : 0));
    if (isAimed) return { ...fault, at, when: { ...fault.when, act: ACKNOWLEDGED, nth: 1 } };
    if (fault.isScripted === true) {
      return { ...fault, at, heal: { after: (healRequested - requested) / 1e6 } };
    }
    if ((failover ?? takeoverMs) === undefined) return { ...fault, at };
    if (failover !== undefined && index === ran.length - 1) return { ...fault, at, failover };
    return { ...fault, at, heal: { after: (healRequested - applied) / 1e6 } };
  });
}

function* leaveOutFaults(smallest: Smallest): Search<void> {
  yield* leaveOut(smallest, smallest.plan.faults, (faults: readonly PlanFault[]) => ({
    ...smallest.plan,
    faults,
  }));
}

interface Begun {
  readonly client: number;
  readonly op: PlanOperation;
}

function* leaveOutOperations(smallest: Smallest): Search<void> {
  const { clients } = smallest.plan;
  const all = clients
    .flatMap(({ id, ops }) => ops.map((op): Begun => ({ client: id, op })))
    .sort((one, other) => (one.op.at ?? 0) - (other.op.at ?? 0));
  yield* leaveOut(smallest, all, (kept) => {
    const ids = new Set(kept.map(({ op }) => op.id));
    const left = clients.map((client) => ({
      ...client,
      ops: client.ops.filter(({ id }) => ids.has(id)),
    }));
    return { ...smallest.plan, clients: left.filter(({ ops }) => ops.length > 0) };
  });
}

/**
 * Leaves out as many items as possible. What matters is mostly the last that happened before the violation: so it looks
 * for the smallest end of the list that is enough, and only then for single items (Zeller's ddmin).
 */
function* leaveOut<T>(
  smallest: Smallest,
  items: readonly T[],
  planWith: (items: readonly T[]) => Plan,
): Search<void> {
  let current = items;
  for (let count = 0; count < items.length; count = Math.max(1, 2 * count)) {
    const last = items.slice(items.length - count);
    if (yield* isStillFailing(smallest, planWith(last))) {
      current = last;
      break;
    }
  }
  yield* deltaDebug(current, (rest) => isStillFailing(smallest, planWith(rest)));
}
