/** What a run cost: messages for each operation, and how long a value took to every node. */

import { formatCount } from '../../base/counted.ts';
import { canonicalText } from '../../checker/history/values.ts';
import type { Operation } from '../../checker/history.ts';
import { listOf } from '../../checker/jepsen/elements.ts';
import { factsOf } from '../../harness/facts/facts.ts';
import type { Recording } from '../../harness/recording/recording.ts';

/** One line each, for people. */
export function statisticsOf(recording: Recording): readonly string[] {
  const { operations, historyError } = factsOf(recording);
  if (historyError !== undefined) return [];
  const sent = (recording.wires?.events ?? []).filter(({ link }) => link !== 'clients').length;
  if (operations.length === 0) return [];
  const each = (sent / operations.length).toFixed(2);
  const lines = [
    `${each} messages between nodes and services for each operation (${formatCount(sent)} in all)`,
  ];
  const delays = delaysOf(operations);
  if (delays.length === 0) return lines;
  const at = (share: number): string => {
    const delay = delays[Math.ceil(share * delays.length) - 1] ?? 0;
    return `${Math.round(delay / 1e6)} ms`;
  };
  lines.push(
    `until every read had a value: median ${at(0.5)}, 95 % ${at(0.95)}, 99 % ${at(0.99)}, most ${at(1)}`,
  );
  return lines;
}

/**
 * Of sets: nanoseconds from the answer to an add until the last read that did not have the element began, ascending.
 * Elements that the last read of a node does not have are left out: they never arrived everywhere.
 */
function delaysOf(operations: readonly Operation[]): readonly number[] {
  const done = operations.filter(({ completion }) => completion?.type === 'ok');
  const adds = done.filter(({ f }) => f === 'add' || f === 'broadcast');
  const reads = done
    .filter(({ f, completion }) => f === 'read' && Array.isArray(completion?.value))
    .map(({ invoke, completion }) => {
      const found = new Set(listOf(completion?.value).map(canonicalText));
      return { time: invoke.time, isLast: invoke.op?.startsWith('final') === true, found };
    })
    .sort((a, b) => b.time - a.time);
  return adds
    .flatMap(({ invoke, completion }) => {
      const name = canonicalText(invoke.value);
      const addedAt = completion?.time ?? 0;
      if (reads.some(({ isLast, found }) => isLast && !found.has(name))) return [];
      const missed = reads.find(({ time, found }) => time < addedAt || !found.has(name));
      return [Math.max(0, (missed?.time ?? 0) - addedAt)];
    })
    .sort((a, b) => a - b);
}
