/**
 * Makes a failing plan small, in every world. A generator proposes smaller plans, and an oracle says whether they still fail. In
 * simulation the oracle is exact, because one run decides. On real nodes it is statistical: see `jobs/tasks/shrink-real.ts`.
 *
 * Invariant: `smallest.run` fails like the first run, and it is a run of `smallest.plan`, apart from steps and faults
 * that the run never reached. So shrinking can stop at any time with a valid result. That result is called minimal only if the
 * oracle has decided every candidate.
 */

import { required } from '../../base/assert.ts';
import { deltaDebug } from '../../base/delta-debug.ts';
import { property } from '../../base/properties.ts';
import { violationsIn } from '../../checker/findings.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { factsOf } from '../facts/facts.ts';
import type { FaultRecord, RunResult } from '../interfaces/result.ts';
import type { Lockstep } from '../interfaces/runnable.ts';
import { waitsForSystem } from '../nemesis/long-faults.ts';
import type { Behaviour } from '../plan/behaviour.ts';
import { hasGeneratedOperations } from '../plan/operations.ts';
import type { Plan, PlanClient, PlanFault, PlanOperation } from '../plan/plan.ts';
import { isOfCase } from '../plan/plan-case.ts';
import { ACKNOWLEDGED, type FaultEnd, type FaultStart } from '../plan/plan-fault.ts';
import {
  afterSameWrite,
  type Candidates,
  type FailedRun,
  narrow,
  planOfCase,
  type Smallest,
} from './narrow.ts';

/** The part of a result that must stay the same, so that shrinking does not end at another bug. */
export function signatureOf(result: RunResult): string {
  const cause = violationsIn(result.checks)[0];
  const kind = cause === undefined ? '' : `${cause.check.checker}/${cause.anomaly?.kind}`;
  // All crashes have one kind, so the class of the error has to tell them apart.
  const isCrash = cause?.property === property('Crash');
  const [error = ''] = (isCrash && /\b(?:[A-Z]\w*)?Error\b/.exec(cause.message)) || [];
  return `${result.verdict}:${kind}${error && `/${error}`}`;
}

/** The words of a finding that the tested program or its test has worded, without data. Other findings are told apart by their kind. */
function ownWordsOf(result: RunResult): readonly string[] {
  const [cause] = violationsIn(result.checks);
  if (cause === undefined) return [];
  const { anomaly, message } = cause;
  const isAssertion = /^(assertion-failed$|broken-)/.test(anomaly?.kind ?? 'assertion-failed');
  const quotesError =
    cause.property === property('Crash') || cause.property === property('Server error');
  const error = quotesError ? /Error\b.*/i.exec(message)?.[0] : undefined;
  const text = isAssertion ? message : (error ?? '');
  const words = text.toLowerCase().match(/[\p{L}\d_]+/gu) ?? [];
  return words.filter((word) => !/\d/.test(word)).map((word) => word.replace(/s$/, ''));
}

/**
 * True if the result is the same failure as `first`. One assertion or one class of errors may stand for several problems, so the message
 * must say nothing new. It may say less, because a smaller run has fewer examples.
 */
export function failsAlike(result: RunResult, first: RunResult): boolean {
  if (signatureOf(result) !== signatureOf(first)) return false;
  const known = new Set(ownWordsOf(first));
  return ownWordsOf(result).every((word) => known.has(word));
}

export type { FailedRun };

/** An oracle's answer to a batch of candidates: the first plan that fails in the same way, or why there is none. */
export type Answer = Pick<Smallest, 'plan' | 'run'> | 'none-fails' | 'out-of-budget';

/** The loop of all shrinking. It yields each batch to an oracle, and returns whether the smallest plan is minimal. */
function* shrinking(
  smallest: Smallest,
  batches: Candidates,
): Generator<readonly Plan[], boolean, Answer> {
  let step = batches.next();
  while (step.done !== true) {
    const answer = yield step.value;
    if (answer === 'out-of-budget') return false;
    if (answer !== 'none-fails') Object.assign(smallest, answer);
    step = batches.next(answer !== 'none-fails');
  }
  return true;
}

/** Shrinks `smallest` in place with an oracle that has to wait for its runs. Resolves to true if the plan is minimal. */
export async function shrinkAsync(
  smallest: Smallest,
  batches: Candidates,
  oracle: (batch: readonly Plan[]) => Promise<Answer>,
): Promise<boolean> {
  const loop = shrinking(smallest, batches);
  let step = loop.next();
  while (step.done !== true) step = loop.next(await oracle(step.value));
  return step.value;
}

export interface ShrinkResult {
  readonly plan: Plan;
  readonly tries: number;
  /** False if the budget ended before the plan was minimal. */
  readonly isMinimal: boolean;
}

/**
 * Shrinks with the exact oracle. `first` is a failed run of the plan, and `fails` simulates a candidate. `mayGoOn` is the budget.
 * Its `isUrgent` is true until the needless faults are removed, which deserves more time than the rest.
 */
export function shrinkPlan(
  plan: Plan,
  first: FailedRun,
  fails: (candidate: Plan) => FailedRun | undefined,
  mayGoOn: (isUrgent: boolean) => boolean,
  lockstep?: Lockstep,
): ShrinkResult {
  const smallest: Smallest = { plan, run: first };
  let tries = 0;
  const oracle = (batch: readonly Plan[]): Answer => {
    for (const candidate of batch) {
      if (!mayGoOn(smallest.hasFewFaults !== true)) return 'out-of-budget';
      tries++;
      const run = fails(candidate);
      if (run !== undefined) return { plan: candidate, run };
    }
    return 'none-fails';
  };
  const loop = shrinking(smallest, candidates(smallest, lockstep));
  let step = loop.next();
  while (step.done !== true) step = loop.next(oracle(step.value));
  return { plan: smallest.plan, tries, isMinimal: step.value };
}

/** Random streams are split by label, so removing one fault or client leaves all others as they were. */
export function* candidates(smallest: Smallest, lockstep?: Lockstep): Candidates {
  const { search, phases = [] } = smallest.plan;
  if (search !== undefined) return yield* simplifyChoices(smallest, search.name);
  if (lockstep !== undefined) return yield* leaveOutSteps(smallest, lockstep);
  // A case is as small as it can be.
  if (planOfCase(smallest) !== undefined) return yield* narrow(smallest);
  yield* leaveOutIdleTime(smallest);
  // A default run has many faults, and most bugs show in a short run with one of them.
  if (phases.length > 0) yield* narrow(smallest);
  yield* endEarlier(smallest);
  yield* leaveOutFaults(smallest);
  smallest.hasFewFaults = true;
  yield* leaveOutOperations(smallest);
  yield* leaveOutFaults(smallest);
  yield* endEarlier(smallest);
}

/** Idle time makes each candidate slower. It has to stay if the system works late, because a late write would then look lost. */
function* leaveOutIdleTime({ plan, run }: Smallest): Candidates {
  const { idleMs, minIdleMs: _, ...final } = plan.final;
  if (idleMs !== undefined && factsOf(run).notes('late-work').length === 0)
    yield [{ ...plan, final }];
}

/** A run ends at the step that fails, so the later ones are left out without a try. */
function* leaveOutSteps(smallest: Smallest, lockstep: Lockstep): Candidates {
  const cut = (): Behaviour => {
    const whole = required(smallest.plan.behaviour, 'the behaviour of a lockstep plan');
    const { length } = factsOf(smallest.run).notes('step');
    const behaviour = { ...whole, steps: whole.steps.slice(0, length) };
    smallest.plan = { ...smallest.plan, behaviour };
    return behaviour;
  };
  const search = lockstep.shorten(cut());
  for (let next = search.next(); next.done !== true;) {
    const fails = yield [{ ...smallest.plan, behaviour: next.value }];
    next = search.next(fails ? cut().steps.length : undefined);
  }
}

/** Keeps only the case that failed. The first option of a choice is the simplest, so each choice then tries that one. */
function* simplifyChoices(smallest: Smallest, name: string): Candidates {
  const taken = (): readonly number[] => factsOf(smallest.run).notes('search')[0]?.value.path ?? [];
  const planWith = (path: readonly number[]): Plan => ({
    ...smallest.plan,
    search: { name, path },
  });
  yield [planWith(taken())];
  // Such a case has shrunk its program by itself.
  if (factsOf(smallest.run).program !== undefined) return;
  for (let place = 0; place < taken().length; place++) {
    if (taken()[place] === 0) continue;
    if (yield [planWith(taken().slice(0, place))]) return;
    yield [planWith(taken().with(place, 0))];
  }
}

/** What is noticed at the end of a run may need a little more than what came before it. */
const MARGINS_MS = [50, 2000];

/** Leaves out what came after the violation. */
function* endEarlier(smallest: Smallest): Candidates {
  const { quietMs: _, missing: __, crashes: ___, ...final } = smallest.plan.final;
  for (const marginMs of MARGINS_MS) {
    const shorter = upToViolation(smallest.plan, smallest.run, marginMs);
    const withPlainEnd = { ...shorter, final };
    if (yield [withPlainEnd, shorter]) return;
  }
}

/** Returns a function that converts a time of the history to milliseconds since the start of the workload phase. */
function workloadClockOf(history: FailedRun['history']): (time: number) => number {
  // A run that fails in its setup has no workload phase.
  const startNs = history.find(({ f, value }) => f === 'phase' && value === 'workload')?.time ?? 0;
  return (time) => Math.max(0, (time - startNs) / 1e6);
}

/** Lists the operations that began before `endMs`, each with the time at which it did. Only the history has the generated ones. */
function clientsAsTheyRan(plan: Plan, history: FailedRun['history'], endMs: number): PlanClient[] {
  const sinceStartMs = workloadClockOf(history);
  const begun = history.filter(
    ({ type, time, op }) => type === 'invoke' && !isOfCase(op) && sinceStartMs(time) < endMs,
  );
  const begunMs = new Map(begun.map(({ op, time }) => [op, sinceStartMs(time)]));
  return plan.clients.map(({ generated, ...client }) => {
    const own = begun.filter((entry) => entry.client === client.id);
    const all = generated === undefined ? client.ops : own.map(operationIn);
    const ops = all.flatMap((op) => {
      const at = begunMs.get(op.id);
      const { after: _, ...untimed } = op;
      return at === undefined ? [] : [{ ...untimed, at }];
    });
    return { ...client, ops };
  });
}

function operationIn({ op, f, key, value }: HistoryEntry): PlanOperation {
  const id = required(op, 'the id of an operation');
  return {
    id,
    f,
    ...(key !== undefined && { key: key as string }),
    ...(value !== undefined && { value }),
  };
}

/** What the run did until it failed. Each operation begins when it began then, also when others are left out. */
function upToViolation(plan: Plan, { result, history }: FailedRun, marginMs: number): Plan {
  const sinceStartMs = workloadClockOf(history);
  const failedAt = violationsIn(result.checks)[0]?.anomaly?.time;
  const endMs = failedAt === undefined ? Infinity : sinceStartMs(failedAt) + marginMs;
  const clients = clientsAsTheyRan(plan, history, endMs);
  const requested = new Map(result.faults.map((fault) => [fault.id, fault.requested] as const));
  const faults = plan.faults.filter(({ id }) => {
    return sinceStartMs(requested.get(id) ?? Infinity) < endMs;
  });
  const { phases, omitted: _, cases: __, ...unphased } = plan;
  const hasWaits = plan.faults.some(waitsForSystem) || phases !== undefined;
  const healNs = history.find(({ f, value }) => f === 'phase' && value === 'heal')?.time;
  const lengthMs = hasWaits && healNs !== undefined ? sinceStartMs(healNs) : plan.knobs.timeLimitMs;
  const timeLimitMs = Math.max(1, Math.ceil(Math.min(lengthMs, endMs)));
  const timed = hasWaits ? asTheyRan(faults, result.faults, sinceStartMs) : faults;
  return { ...unphased, clients, faults: timed, knobs: { ...plan.knobs, timeLimitMs } };
}

/** The write that a fault followed may come so much earlier in a smaller plan. */
const WRITE_SLACK_MS = 50;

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
    const { servingWithinMs: _, insteadOf: __, ...start } = planned.start;
    const { stopsClock: ___, ...fault } = planned;
    const isLast = index === ran.length - 1;
    const atMs = sinceStartMs(record.requested);
    const timed = {
      ...fault,
      start: startAt(start, atMs),
      end: endAsItWas(fault.end, record, isLast),
    };
    return afterSameWrite(timed, records);
  });
}

function startAt(start: FaultStart, atMs: number): FaultStart {
  if (start.on === 'write') return { ...start, atMs: Math.max(0, atMs - WRITE_SLACK_MS) };
  if (start.on !== 'event' || start.when.act !== ACKNOWLEDGED) return { ...start, atMs };
  // A fault that waits for an acknowledgement gets the one that it got then, or the next.
  return { ...start, atMs: Math.max(0, atMs - 1), when: { ...start.when, nth: 1 } };
}

function endAsItWas(end: FaultEnd, record: FaultRecord, isLast: boolean): FaultEnd {
  const { requested, applied = requested, healRequested = applied } = record;
  const afterMs = (healRequested - applied) / 1e6;
  switch (end.on) {
    case 'script':
      return { ...end, afterMs: (healRequested - requested) / 1e6 };
    case 'failover':
      return isLast ? end : { on: 'time', afterMs };
    case 'takeover':
      return { on: 'time', afterMs, ...(end.endsInCall && { endsInCall: true }) };
    default:
      return end;
  }
}

function* leaveOutFaults(smallest: Smallest): Candidates {
  yield* leaveOut(smallest.plan.faults, (faults) => ({ ...smallest.plan, faults }));
}

interface Begun {
  readonly client: number;
  readonly op: PlanOperation;
}

function* leaveOutOperations(smallest: Smallest): Candidates {
  if (hasGeneratedOperations(smallest.plan)) {
    const listed = clientsAsTheyRan(smallest.plan, smallest.run.history, Infinity);
    if (!(yield [{ ...smallest.plan, clients: listed }])) return;
  }
  const { clients } = smallest.plan;
  const all = clients
    .flatMap(({ id, ops }) => ops.map((op): Begun => ({ client: id, op })))
    .sort((one, other) => (one.op.at ?? 0) - (other.op.at ?? 0));
  yield* leaveOut(all, (kept) => {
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
function* leaveOut<T>(items: readonly T[], planWith: (items: readonly T[]) => Plan): Candidates {
  let current = items;
  for (let count = 0; count < items.length; count = Math.max(1, 2 * count)) {
    const last = items.slice(items.length - count);
    if (yield [planWith(last)]) {
      current = last;
      break;
    }
  }
  yield* deltaDebug(current, function* (rest): Candidates<boolean> {
    return yield [planWith(rest)];
  });
}
