/** The state of a fault from the moment at which it is due. The parts of the nemesis share it. */
import type {
  FaultEffect,
  FaultKind,
  FaultSteps,
  HeldInjection,
} from '../interfaces/fault-kind.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { PlanFault } from '../plan/plan.ts';

export type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** The groups that a victim led, and all nodes that led one of them at that time. */
export interface Led {
  readonly groups: readonly string[];
  readonly leaders: readonly number[];
}

export interface ActiveFault {
  readonly fault: PlanFault;
  readonly kind: FaultKind | undefined;
  readonly record: Mutable<FaultRecord>;
  effect: FaultEffect | undefined;
  steps?: FaultSteps | undefined;
  /** Called once, when the present applying or healing has ended. */
  readonly whenSettled: (() => void)[];
  /** The injections of this fault that hold now. */
  held: readonly HeldInjection[];
  state: 'applying' | 'held' | 'healing' | 'done';
  strobing: { cancel(): void } | undefined;
  turns: number;
  hasFailedTurn?: true;
  healWhenHeld: boolean;
  /** Present if it has found a leader to strike. */
  led: Led | undefined;
  /** Lets the plan's clock run again, if the fault has stopped it for a failover. */
  readonly resume: (() => void) | undefined;
}

/** A fault that is due. */
export interface Due {
  readonly fault: PlanFault;
  /** The node whose event triggered it. */
  readonly reporter: number | undefined;
  /** Called when it is held, or has failed. */
  readonly begun?: () => void;
}
