/**
 * The acknowledged writes that a history shows without a complete journal. The list of operations never changes, because the
 * journal has the writes of any new workload.
 */

import type { HistoryEntry } from '../../../checker/history.ts';
import { clientOf, field, textField } from '../../../checker/report.ts';
import { hexOf, pathOfKey } from '../contract/hex.ts';

export interface AcknowledgedWrite {
  readonly zxid: bigint;
  /** The ZooKeeper operation. */
  readonly op: string;
  /** A node whose `mzxid` it set, or that it deleted. Undefined if none is known. */
  readonly path: string | undefined;
  /** False if a later read found the result. Then perhaps no leader answered the write itself. */
  readonly isAnswered: boolean;
  /** The client that got the answer, the server that sent it, and the nanoseconds of its arrival. */
  readonly client: string;
  readonly node: number | undefined;
  readonly time: number;
  /** The completion of the operation that made the write. The writes of a setup have none. */
  readonly entry: HistoryEntry | undefined;
}

type Row = readonly [zxid: unknown, op: string, path?: string | undefined, isAnswered?: boolean];

function rowsOf({ f, zxid, key, value }: HistoryEntry): readonly Row[] {
  const name = textField(value, 'name');
  const child = name === undefined ? undefined : `${pathOfKey(key)}/${name}`;
  // The client may have found its queue node by a later read.
  const queueNode: Row = [field(value, 'token'), 'create', undefined, false];
  if (SETTERS.includes(f)) return [[zxid, 'setData', pathOfKey(key)]];
  if (f === 'create' || f === 'delete') return [[zxid, f, pathOfKey(key)]];
  if (['acquire', 'acquire-exclusive', 'acquire-shared', 'stand'].includes(f)) return [queueNode];
  if (f === 'campaign') return [queueNode, [field(value, 'recorded'), 'multi']];
  if (f === 'register' || f === 'put') return [[zxid, 'create', child, f === 'put']];
  if (f === 'take' || (f === 'withdraw' && field(value, 'isExact') === true))
    return [[zxid, 'delete', child]];
  if (f === 'next-id') return [[zxid, 'create']];
  return f === 'act' ? [[zxid, 'multi']] : [];
}

const SETTERS: readonly string[] = [
  ...['write', 'cas', 'increment', 'take-segment', 'setData'],
  ...['large-write', 'pipeline', 'publish', 'tidy'],
];

/** In the order of their completions. */
export function writesInHistory(
  history: readonly HistoryEntry[],
): readonly (AcknowledgedWrite & { readonly entry: HistoryEntry })[] {
  return history.flatMap((entry) => {
    if (entry.type !== 'ok' || entry.process === 'nemesis') return [];
    const { node, time } = entry;
    return rowsOf(entry).flatMap(([text, op, path, isAnswered = true]) => {
      const zxid = hexOf(text);
      if (zxid === undefined) return [];
      return { zxid, op, path, isAnswered, client: clientOf(entry), node, time, entry };
    });
  });
}
