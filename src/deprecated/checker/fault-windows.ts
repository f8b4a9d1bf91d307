/** The times in which a fault was active, from the nemesis's entries in a history. */
import type { HistoryEntry } from '../../checker/history.ts';
import { recordsIn } from '../../harness/facts/faults.ts';

export interface FaultWindow {
  readonly fault: string;
  readonly kind: string;
  readonly nodes: readonly number[];
  /** Nanoseconds. */
  readonly from: number;
  /** Infinity if the fault was never healed. */
  readonly until: number;
}

export function faultWindows(history: readonly HistoryEntry[]): readonly FaultWindow[] {
  return recordsIn(history).map(({ id, kind, nodes, requested, healed, healVerified }) => ({
    fault: id,
    kind,
    nodes,
    from: requested,
    until: healVerified ?? healed ?? Infinity,
  }));
}
