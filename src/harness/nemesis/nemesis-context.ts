/** What the faults of one run share. */
import type { NodeWord } from '../../base/node-word.ts';
import type { RandomStreams } from '../../base/prng.ts';
import type { Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { FaultKind, HeldInjection } from '../interfaces/fault-kind.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import type { BoundFaults } from './bound-faults.ts';
import type { Ledger } from './ledger.ts';
import type { OldConnections } from './old-connections.ts';
import type { PlanClock } from './plan-clock.ts';
import type { ProgressWatch, Reactions } from './reactions.ts';
import type { Supervisor } from './supervisor.ts';
import type { Victims } from './victims.ts';

/** A fault that has begun, as other faults see it. */
export interface BegunFault {
  readonly planned: PlanFault;
  readonly kind: FaultKind;
  readonly record: FaultRecord;
  readonly state: 'injecting' | 'held' | 'healing' | 'done';
  /** All that it injects at its start. */
  readonly injections: readonly HeldInjection[];
}

export interface NemesisContext {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly streams: RandomStreams;
  readonly word: NodeWord;
  readonly nodes: readonly number[];
  /** The nodes that take faults. */
  readonly exposed: readonly number[];
  /** All faults that have begun, in order. */
  readonly faults: readonly BegunFault[];
  /** After a failover, these faults wait for a read that reaches the old leader: see old-leader.ts. */
  readonly unvisited: ReadonlySet<PlanFault>;
  readonly clock: PlanClock;
  readonly ledger: Ledger;
  readonly victims: Victims;
  readonly bound: BoundFaults;
  readonly reactions: Reactions;
  readonly oldConnections: OldConnections;
  readonly supervisor: Supervisor;
  readonly progress: ProgressWatch | undefined;
  /** Starts a task in the background of the run. */
  spawn(task: Task): void;
}
