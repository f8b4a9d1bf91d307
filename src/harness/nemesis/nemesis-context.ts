/** What the faults of one run share. */
import type { RandomStreams } from '../../base/prng.ts';
import type { Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { NodeNames } from '../interfaces/primitives.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan } from '../plan/plan.ts';
import type { Ledger } from './ledger.ts';
import type { PlanClock } from './plan-clock.ts';
import type { Supervisor } from './supervisor.ts';

export interface NemesisContext {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly streams: RandomStreams;
  readonly names: NodeNames;
  readonly clock: PlanClock;
  readonly ledger: Ledger;
  readonly supervisor: Supervisor;
  /** Starts a task in the background of the run. */
  spawn(task: Task): void;
}
