/**
 * Narrows a long run down with short ones: the phase of its first evidence alone, then one kind of its faults, then fewer and shorter
 * ones. The clients keep their whole load and the faults keep their waits, so a result may fail again on real nodes too.
 */

import { violationsIn } from '../../checker/findings.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { FaultRecord, RunResult } from '../interfaces/result.ts';
import { failedCaseOf } from '../judge/cases.ts';
import { sceneOf } from '../judge/scene.ts';
import type { Plan, PlanClient, PlanFault, PlanPhase } from '../plan/plan.ts';
import { lasting, lengthOf, operationOf, startingAt } from '../plan/plan-fault.ts';

export interface FailedRun {
  readonly result: RunResult;
  readonly history: readonly HistoryEntry[];
}

/** The smallest plan that has failed so far, with its run. */
export interface Smallest {
  plan: Plan;
  run: FailedRun;
  /** The needless faults have been removed, so the remaining candidates are less urgent. */
  hasFewFaults?: true;
}

/** Yields batches of plans, the most promising plan first. It is resumed with true if a plan of the batch has become the smallest. */
export type Candidates<Result = void> = Generator<readonly Plan[], Result, boolean>;

type Faults = readonly PlanFault[];

/** How long the clients work before each phase, and after the last fault. */
const MARGIN_MS = 1000;
/** Longer times without a fault are cut to this. It is longer than the silence before an outage. */
const GAP_MS = 2000;
/** The clients keep the operations of this much time beyond the plan, for waits and for the recovery. */
const RESERVE_MS = 15_000;
const LONG_MS = 1000;
const SCALES = [1 / 8, 1 / 4, 1 / 2];
/** How many faults are tried together in a plan without phases. */
const GROUP_SIZE = 4;

/** The clients of a plan for one case work so long after it, so that a run passes once the bug is fixed. */
const AFTER_CASE_MS = 1000;

/** Returns the plan that begins with the case of a violation, and has no other faults. Returns undefined if no case has failed. */
export function planOfCase({ plan, run }: Smallest): Plan | undefined {
  const failed = failedCaseOf(run.result.checks, run);
  if (failed === undefined || plan.cases === undefined) return undefined;
  const { phases: _, omitted: __, owesFailover: ___, visitsOldLeaders: ____, ...rest } = plan;
  return {
    ...rest,
    knobs: { ...plan.knobs, timeLimitMs: AFTER_CASE_MS },
    faults: [],
    cases: { ...plan.cases, first: failed.cases },
  };
}

export function* narrow(smallest: Smallest): Candidates {
  const { plan } = smallest;
  const ofCase = planOfCase(smallest);
  if (ofCase !== undefined) {
    yield [ofCase];
    return;
  }
  const [likeliest = [], ...others] = suspectedGroups(smallest);
  const tryEach = (lists: readonly Faults[]): Plan[] => {
    const distinct = new Map(lists.map((list) => [list.map(({ id }) => id).join(), list]));
    const pinned = (fault: PlanFault): PlanFault =>
      afterSameWrite(fault, smallest.run.result.faults);
    return Array.from(distinct.values(), (list) => withFaults(smallest.plan, list.map(pinned)));
  };
  const first = tryEach([[], suspects(smallest), kindsOf(smallest, likeliest)[0] ?? [], likeliest]);
  // On real nodes the likeliest ones deserve a second try, before a longer run gets its first.
  for (const batch of [first, tryEach(others), first.slice(1)])
    if (batch.length > 0 && (yield batch)) break;
  if (smallest.plan === plan) return;
  for (let isSmaller = true; isSmaller;) {
    const lists = fewer(smallest);
    isSmaller = lists.length > 0 && (yield tryEach(lists));
  }
  const { faults } = smallest.plan;
  if (faults.some((fault) => lengthOf(fault) > LONG_MS))
    yield SCALES.map((scale) => withFaults(smallest.plan, faults, scale));
}

/** Which write is rare depends on the whole run. So in a smaller plan, a fault waits for the kind of write that it has followed. */
export function afterSameWrite(fault: PlanFault, records: readonly FaultRecord[]): PlanFault {
  const write = records.find(({ id }) => id === fault.id)?.afterWrite;
  if (fault.start.on !== 'write' || write === undefined) return fault;
  return { ...fault, start: { ...fault.start, write } };
}

/** The faults that were applied, in the order of their requests. */
function performed({ plan, run }: Smallest): Faults {
  return run.result.faults.flatMap(({ id, applied }) =>
    applied === undefined ? [] : plan.faults.filter((fault) => fault.id === id),
  );
}

/** The faults that met the finding, and the time at which it showed. */
function evidenceOf({ result, history }: FailedRun): { ids: readonly string[]; timeNs: number } {
  const [cause] = violationsIn(result.checks);
  const time = cause?.anomaly?.time;
  if (cause === undefined || time === undefined) return { ids: [], timeNs: Infinity };
  const { faults, to } = sceneOf(cause, { history, faults: result.faults }, time);
  return { ids: faults.map(({ id }) => id), timeNs: to };
}

/** The faults to try first. If none met the finding, a mistake in the recovery from the last one before it is likely. */
function suspects(smallest: Smallest): Faults {
  const { ids: met, timeNs } = evidenceOf(smallest.run);
  const last = smallest.run.result.faults.findLast(({ applied = Infinity }) => applied <= timeNs);
  const ids = met.length > 0 ? met : [last?.id];
  return performed(smallest).filter(({ id }) => ids.includes(id));
}

const phaseOf = ({ phases }: Plan, { start }: PlanFault): PlanPhase | undefined =>
  phases?.findLast((phase) => phase.at <= start.atMs);

/** The faults of each phase: first the phase of the evidence, then the earlier phases from last to first, then the later phases. */
function suspectedGroups(smallest: Smallest): readonly Faults[] {
  const { plan } = smallest;
  const faults = performed(smallest);
  const anchor = suspects(smallest).at(-1);
  const place = anchor === undefined ? 0 : faults.indexOf(anchor);
  const keyOf = (fault: PlanFault): unknown =>
    phaseOf(plan, fault) ?? Math.floor((place - faults.indexOf(fault)) / GROUP_SIZE);
  const before = faults.slice(0, place + 1).reverse();
  const after = faults.slice(place + 1);
  const keys = [...new Set([...before, ...after].map(keyOf))];
  return keys.map((key) => faults.filter((fault) => keyOf(fault) === key));
}

/** The faults of each kind. The kind of the evidence leads. */
function kindsOf(smallest: Smallest, faults: Faults): readonly Faults[] {
  const kinds = new Set([...suspects(smallest), ...faults.toReversed()].map(({ kind }) => kind));
  return Array.from(kinds, (name) => faults.filter(({ kind }) => kind === name));
}

function fewer(smallest: Smallest): readonly Faults[] {
  const faults = performed(smallest);
  const { length } = faults;
  const last = suspects(smallest).at(-1);
  const upTo = last === undefined ? faults : faults.slice(0, faults.indexOf(last) + 1);
  const kinds = kindsOf(smallest, faults);
  const lists = [
    ...(length > 1 ? [upTo.slice(-1), ...kinds, upTo.slice(-3)] : []),
    ...(length > GROUP_SIZE
      ? [faults.slice(length >> 1), faults.slice(0, length >> 1)]
      : faults.map((left) => faults.filter((fault) => fault !== left))),
  ];
  return lists.filter((list) => list.length > 0 && list.length < length);
}

/**
 * Returns the plan with only these of its faults, and without the idle time between them. `scale` shortens the long faults.
 * Each fault keeps the load of its phase. It also keeps its distance to the end of the earlier faults, up to `GAP_MS`, so faults
 * that overlapped still overlap.
 */
export function withFaults(plan: Plan, chosen: Faults, scale = 1): Plan {
  const phases: PlanPhase[] = [{ at: 0, load: 'steady' }];
  let oldPhase: PlanPhase | undefined;
  let newPhaseMs = 0;
  // The end of the faults so far, in the old plan and in the new plan.
  let oldEndMs = 0;
  let newEndMs = 0;
  const faults = chosen
    .toSorted((one, other) => one.start.atMs - other.start.atMs)
    .map((planned): PlanFault => {
      const { insteadOf: _, ...start } = planned.start;
      const fault = { ...planned, start };
      if (operationOf(fault) !== undefined) return fault;
      const at = start.atMs;
      const holdMs =
        lengthOf(fault) > LONG_MS ? Math.ceil(lengthOf(fault) * scale) : lengthOf(fault);
      const phase = phaseOf(plan, fault);
      if (phase !== undefined && phase !== oldPhase) {
        oldPhase = phase;
        oldEndMs = phase.at;
        newEndMs += MARGIN_MS;
        newPhaseMs = newEndMs;
        phases.push(movedPhase(phase, newPhaseMs, at - phase.at, scale));
      }
      const startMs = Math.max(newPhaseMs, newEndMs + Math.min(GAP_MS, at - oldEndMs));
      oldEndMs = Math.max(oldEndMs, at + lengthOf(fault));
      newEndMs = Math.max(newEndMs, startMs + holdMs);
      return lasting(startingAt(fault, startMs), holdMs);
    });
  const isBound = faults.some((fault) => operationOf(fault) !== undefined);
  const timeLimitMs = isBound
    ? plan.knobs.timeLimitMs
    : Math.ceil(Math.max(newEndMs, GAP_MS)) + MARGIN_MS;
  const waitsMs = faults.map(({ end }) => ('withinMs' in end ? end.withinMs : 0));
  const lengthMs = timeLimitMs + RESERVE_MS + Math.max(0, ...waitsMs);
  const clients = plan.clients.map((client) => withOperationsUntil(client, lengthMs));
  const { omitted: _, cases: __, owesFailover, ...rest } = plan;
  const hasFailover = owesFailover === true && faults.some(({ end }) => end.on === 'failover');
  const knobs = { ...plan.knobs, timeLimitMs };
  return {
    ...rest,
    knobs,
    clients,
    faults,
    ...(plan.phases && { phases }),
    ...(hasFailover && { owesFailover }),
  };
}

/** The phase's first fault came `leadMs` after its start. Silence that reached into that fault still does, scaled like the fault. */
function movedPhase(phase: PlanPhase, at: number, leadMs: number, scale: number): PlanPhase {
  const { load, silentMs = 0 } = phase;
  const overlapMs = Math.ceil((silentMs - leadMs) * scale);
  if (overlapMs <= 0) return { at, load };
  return { at, load, silentMs: Math.min(GAP_MS, leadMs) + overlapMs };
}

function withOperationsUntil(client: PlanClient, endMs: number): PlanClient {
  // Generated operations take no room in the plan.
  if (client.generated !== undefined) return client;
  let dueMs = 0;
  const ops = client.ops.filter(({ at, after = 0 }) => {
    dueMs = at ?? dueMs + after;
    return dueMs <= endMs;
  });
  return { ...client, ops };
}

/** A race may need several tries. Returns undefined unless the plan has one fault, with a time and an end of its own. */
export function withThreeTries(plan: Plan): Plan | undefined {
  const [fault, ...others] = plan.faults;
  if (fault === undefined || others.length > 0) return undefined;
  if (operationOf(fault) !== undefined || fault.end.on === 'final') return undefined;
  const later = [1, 2].map((turn) => ({
    ...startingAt(fault, fault.start.atMs + turn * (lengthOf(fault) + MARGIN_MS)),
    id: `${fault.id}.${turn}`,
  }));
  return withFaults(plan, [fault, ...later]);
}
