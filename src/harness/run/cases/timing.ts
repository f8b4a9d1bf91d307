/** How long the cases wait, and how much they may do. Simulated time is nearly free, but real time is not. */
import type { World } from '../../interfaces/world.ts';

export interface Timing {
  /** The calls of the first moments after the setup may belong to the start. */
  readonly startUpMs: number;
  /** The longest observation of the idle application. */
  readonly idleMs: number;
  /** The shortest silence after which the work counts as done. */
  readonly gapMs: number;
  /** The same for a request that has not run before. */
  readonly patientMs: number;
  /** A call without a reply for so long waits for a lock or for work. */
  readonly blockedMs: number;
  /** A new connection counts as work for so long, unless its first call comes earlier. */
  readonly loginMs: number;
  /** Work that goes on for longer never ends. */
  readonly endlessMs: number;
  /** How long the recovery from a fault may take to complete a request. */
  readonly recoveryMs: number;
}

const SIMULATED: Timing = {
  startUpMs: 1000,
  idleMs: 65_000,
  gapMs: 3,
  patientMs: 10_000,
  blockedMs: 20,
  loginMs: 0,
  endlessMs: 200_000,
  recoveryMs: 6 * 60_000,
};

const REAL: Timing = {
  startUpMs: 100,
  idleMs: 1200,
  gapMs: 4,
  patientMs: 300,
  blockedMs: 40,
  loginMs: 500,
  endlessMs: 10_000,
  recoveryMs: 5000,
};

/** In a Compose project, each call and each reply also passes through the container engine. */
const IN_CONTAINERS: Timing = { ...REAL, gapMs: 15 };

/** About so many events of a simulation take a millisecond of processor time. */
const EVENTS_PER_MS = 7;

export function timingOf({ name }: World): Timing {
  if (name === 'simulation') return SIMULATED;
  return name === 'container' ? IN_CONTAINERS : REAL;
}

/** A clock for the limit of the cases. In a simulation it does not depend on the speed of the host. */
export function effortMsOf(world: World): number {
  const { machines } = world;
  return machines.kind === 'programs' ? machines.eventCount() / EVENTS_PER_MS : world.nowNs() / 1e6;
}
