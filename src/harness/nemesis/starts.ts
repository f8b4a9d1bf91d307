/** What a fault waits for once its time has come. Each case of `FaultStart` has its own task. */
import type { Task } from '../../base/task.ts';
import type { World } from '../interfaces/world.ts';
import { branchOf, type FaultStart, type PlanFault } from '../plan/plan-fault.ts';
import type { PlanClock } from './plan-clock.ts';
import { RareWrites } from './rare-writes.ts';
import { Triggers } from './triggers.ts';

/** What has set a fault off. */
export interface Cue {
  /** The node whose event or write it was. */
  readonly node?: number | undefined;
  /** The kind of that write. */
  readonly write?: string;
}

/** The place of a waiting fault among the others. */
export interface Turn {
  /** Faults that wait for the same event begin in the order of their ranks. */
  readonly rank: number;
  /** True while the fault cannot begin. Events and writes do not count then. */
  isBlocked(): boolean;
  isLeftOut(): boolean;
}

export class Starts {
  readonly triggers: Triggers;
  readonly rareWrites: RareWrites;

  /** `isClosed` returns true when no further fault may begin. */
  constructor(world: World, clock: PlanClock, isClosed: () => boolean) {
    this.triggers = new Triggers(world);
    this.rareWrites = new RareWrites(world, clock, isClosed);
  }

  /** Returns undefined if the fault has to be left out. */
  *awaitCue(start: FaultStart, { rank, isBlocked, isLeftOut }: Turn): Task<Cue | undefined> {
    switch (start.on) {
      case 'time':
      case 'operation':
      case 'script':
        return {};
      case 'event':
        return { node: yield* this.triggers.wait(start.when, rank, isBlocked) };
      case 'write': {
        const write = yield* this.rareWrites.wait(start, () => isBlocked() || isLeftOut());
        return write && { node: write.node, write: write.kind };
      }
    }
  }
}

/** A script, or the run from which a branch was made, has already decided which faults overlap. */
export const ignoresLanes = (fault: PlanFault): boolean =>
  fault.start.on === 'script' || branchOf(fault) !== undefined;

/** True if the workload goes on until the fault has ended, because the plan cannot say how long that takes. */
export const isAwaited = (fault: PlanFault): boolean =>
  fault.start.on === 'write' ||
  fault.end.on === 'failover' ||
  fault.end.on === 'script' ||
  branchOf(fault) !== undefined;
