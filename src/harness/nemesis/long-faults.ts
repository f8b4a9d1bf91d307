/**
 * Adapts drawn faults to a system whose timeouts the harness does not choose. Short faults alone never trigger its failure
 * detector, and leave it no time to recover. So some faults last until a failover, and some wait until the system serves.
 */

import type { Prng } from '../../base/prng.ts';
import { hasTag } from '../interfaces/fault-kind.ts';
import type { PlanFault } from '../plan/plan.ts';
import { lasting, lengthOf } from '../plan/plan-fault.ts';
import { type FaultKinds, faultKinds, injects, laneOf, lanes, uses } from './faults.ts';
import { STEP_TIMEOUT_MS } from './own-steps.ts';
import { SLOW_PACE } from './plan-clock.ts';
import { MAX_CALM_MS } from './reactions.ts';

/** Enough for a lease of 30 s in a store that has to elect a leader of its own first. */
const DEFAULT_LIMIT_MS = 90_000;
export const MIN_SERVING_LIMIT_MS = 60_000;
/** Each lane has one failover in so much of the time limit. */
const FAILOVER_EVERY_MS = 30_000;
/** The old and the new leader both meet clients for at least so long. */
const MIN_AFTER_FAILOVER_MS = 1500;
/** At most so many faults follow each other without a wait for service. */
const MAX_BURST = 4;
const MAX_STRETCHED_MS = 60_000;
/** The operations last even if each restart of a node takes so long. */
const SLOW_RESTART_MS = 20_000;

export interface LongFaultOptions {
  /** Nodes report whether they lead. */
  readonly hasRoles: boolean;
  /** See `AskedRoles.failoverMs`. */
  readonly timeMs: number | 'never' | undefined;
  readonly nodes: number;
  readonly timeLimitMs: number;
  /** The user has set the lengths of faults, or the gaps between them. These then stay as drawn. */
  readonly isLengthSet: boolean;
  readonly isGapSet: boolean;
  readonly prng: Prng;
}

export function withLongFaults(
  drawn: readonly PlanFault[],
  options: LongFaultOptions,
  kinds: FaultKinds = faultKinds,
): readonly PlanFault[] {
  const faults = lanes.flatMap((name) => {
    const lane = drawn.filter(({ kind }) => laneOf(kinds.get(kind)) === name);
    const chosen = chooseFailovers(lane, options, kinds);
    return lane.map((fault, index) => {
      if (chosen.has(fault)) return againstLeader(fault, options, kinds);
      const nextMs = lane[index + 1]?.start.atMs ?? options.timeLimitMs;
      return options.isLengthSet || name === 'connection' || index % 2 === 1
        ? fault
        : stretched(fault, nextMs);
    });
  });
  return options.isGapSet
    ? faults
    : withRests(faults, Math.max(MIN_SERVING_LIMIT_MS, limitOf(options)));
}

function limitOf({ timeMs }: Pick<LongFaultOptions, 'timeMs'>): number {
  return typeof timeMs === 'number' ? 2 * timeMs : DEFAULT_LIMIT_MS;
}

/** True for kinds that can take one chosen node away from the others, and leave them connected. */
export function canDepose(kind: string, nodes: number, kinds: FaultKinds): boolean {
  const own = kinds.get(kind);
  if (hasTag(own, 'deposes')) return true;
  const hasDeposing = [...kinds.values()].some((other) => hasTag(other, 'deposes'));
  if (own?.family === 'partition' && hasDeposing) return false;
  return own?.isolating?.(nodes) !== undefined;
}

function chooseFailovers(
  lane: readonly PlanFault[],
  { hasRoles, timeMs, nodes, timeLimitMs, isLengthSet, prng }: LongFaultOptions,
  kinds: FaultKinds,
): ReadonlySet<PlanFault> {
  if (nodes < 2 || timeMs === 'never' || (!hasRoles && timeMs === undefined)) return new Set();
  const able = lane.filter(({ kind }) => canDepose(kind, nodes, kinds));
  // The first fault has its full length. The time limit may cut a later one short.
  if (isLengthSet) return new Set(able.slice(0, 1));
  const count = Math.min(Math.ceil(timeLimitMs / FAILOVER_EVERY_MS), Math.ceil(able.length / 2));
  return new Set(prng.shuffle(able).slice(0, count));
}

function againstLeader(fault: PlanFault, options: LongFaultOptions, kinds: FaultKinds): PlanFault {
  const params = { ...fault.params, ...kinds.get(fault.kind)?.isolating?.(options.nodes) };
  const aimed: PlanFault = { ...fault, target: { pick: 'leader' }, params };
  if (options.isLengthSet) return aimed;
  const { timeMs } = options;
  return {
    ...aimed,
    end: {
      on: 'failover',
      afterMs: Math.max(MIN_AFTER_FAILOVER_MS, lengthOf(fault)),
      withinMs: limitOf(options),
      leaderlessMs: typeof timeMs === 'number' ? timeMs : 0,
    },
  };
}

/** Long runs have long gaps. The fault takes at least half of the time until the next one. */
function stretched(fault: PlanFault, nextMs: number): PlanFault {
  const halfMs = Math.min(MAX_STRETCHED_MS, Math.floor((nextMs - fault.start.atMs) / 2));
  return lasting(fault, Math.max(halfMs, lengthOf(fault)));
}

/** A failover has a wait before and after it, so that no other fault takes the majority away. */
function withRests(faults: readonly PlanFault[], servingWithinMs: number): readonly PlanFault[] {
  let burst = 0;
  return faults
    .toSorted((a, b) => a.start.atMs - b.start.atMs)
    .map((fault) => {
      // A system recovers from a broken connection at once.
      if (injects(fault.kind, 'break')) return fault;
      const isFailover = fault.end.on === 'failover';
      const waits = isFailover || burst >= MAX_BURST;
      if (waits) burst = 0;
      burst += isFailover ? MAX_BURST : 1;
      return waits ? { ...fault, start: { ...fault.start, servingWithinMs } } : fault;
    });
}

/** True if the fault stops the time of the plan. */
export function waitsForSystem({ start, end, stopsClock }: PlanFault): boolean {
  return end.on === 'failover' || start.servingWithinMs !== undefined || stopsClock === true;
}

/**
 * For how many more milliseconds operations have to be drawn, so that they last even if every wait reaches its limit.
 * `pauseMs`: the workload's mean time between two operations of a client. `checks`: so often the run waits for progress. Only one of
 * those waits can reach `progressMs`.
 */
export function reserveForWaits(
  faults: readonly PlanFault[],
  kinds: FaultKinds,
  pauseMs: number,
  checks = 0,
  progressMs = 0,
): number {
  const pace = Math.min(1, pauseMs / SLOW_PACE.pauseMs);
  const takeoverMs = Math.max(
    0,
    ...faults.map(({ end }) => (end.on === 'takeover' ? end.withinMs : 0)),
  );
  let reserveMs = checks * SLOW_PACE.afterMs + pace * (2 * progressMs + takeoverMs);
  for (const fault of faults) {
    const { start, end } = fault;
    if (start.insteadOf !== undefined) continue;
    // A wait for service first lets the open faults end.
    reserveMs += pace * lengthOf(fault);
    if (progressMs > 0 && uses(kinds.get(fault.kind), 'kill', 'power-loss'))
      reserveMs += SLOW_PACE.afterMs + pace * SLOW_RESTART_MS;
    const stepMs = fault.stopsClock === true ? STEP_TIMEOUT_MS : undefined;
    const failoverMs = end.on === 'failover' ? end.withinMs : undefined;
    for (const limitMs of [start.servingWithinMs, failoverMs, stepMs, stepMs]) {
      if (limitMs !== undefined) reserveMs += SLOW_PACE.afterMs + pace * (limitMs + MAX_CALM_MS);
    }
  }
  return Math.ceil(reserveMs);
}
