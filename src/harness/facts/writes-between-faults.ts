/** A fault tests little if no write has succeeded for several faults before it, because the system then has nothing new to lose. */

import type { HistoryEntry } from '../../checker/history.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import { isReading, type Workload } from '../interfaces/workload.ts';
import { plannedKinds } from '../plan/operations.ts';
import type { Plan } from '../plan/plan.ts';

/** So many faults may pass without a successful write, so that a fault can also hit a system that is recovering. */
const FAULTS_WITHOUT_WRITE = 3;

/** Returns a test for the entries of successful writes. In a plan without writes, any success counts. */
export function successfulWrites(plan: Plan, workload: Workload): (entry: HistoryEntry) => boolean {
  const hasWrites = [...plannedKinds(plan)].some((f) => !isReading(workload, f));
  return ({ type, f, process }) =>
    type === 'ok' && process !== 'nemesis' && !(hasWrites && isReading(workload, f));
}

/** True if too many faults have ended between the last successful write and the time `atNs`. */
export function lacksWrites(
  faults: readonly FaultRecord[],
  lastWriteNs: number,
  atNs: number,
): boolean {
  const ended = faults.filter(({ healed = Infinity }) => healed > lastWriteNs && healed <= atNs);
  return ended.length >= FAULTS_WITHOUT_WRITE;
}
