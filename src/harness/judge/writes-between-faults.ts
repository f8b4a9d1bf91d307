/** A pass needs successful writes around its faults. */

import type { HistoryEntry } from '../../checker/history.ts';
import { lacksWrites, successfulWrites } from '../facts/writes-between-faults.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { type FaultRecord, type Goal, hasCounted } from '../interfaces/result.ts';
import type { Workload } from '../interfaces/workload.ts';
import { isOfCase } from '../plan/plan-case.ts';
import { errorsIn } from './workload-mistakes.ts';

/** Returns nothing if enough faults had a write. That is half of them, or fewer if the workload has lowered `minSuccessPercent`. */
export function missedWritesGoal(
  workload: Workload,
  minSuccessPercent: number,
  { plan, history, faults = [] }: Evidence,
): readonly Goal[] {
  const writes = history.filter(successfulWrites(plan, workload));
  const hasWrite = ({ requested, healRequested = Infinity }: FaultRecord): boolean =>
    !lacksWrites(faults, writes.findLast(({ time }) => time < healRequested)?.time ?? 0, requested);
  const tested = faults.filter((fault) => hasCounted(fault) && !isOfCase(fault.id));
  const count = tested.filter(hasWrite).length;
  if (100 * count >= Math.min(50, 10 * minSuccessPercent) * tested.length) return [];
  const isOfClient = ({ process }: HistoryEntry): boolean => process !== 'nemesis';
  const errors = errorsIn(history.filter(isOfClient));
  const detail = `only around ${count} of ${tested.length} faults; ${errors}. If the system refuses writes by design, lower \`minSuccessPercent\` of the workload`;
  return [{ name: 'writes succeeded between the faults', isOwed: true, count: 0, detail }];
}
