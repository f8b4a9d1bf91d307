/** The writes that clients saw acknowledged, with their places in the order of transactions. */
import type { HistoryEntry } from '../../../checker/history.ts';
import { field, textField } from '../../../checker/report.ts';
import { hexOf, pathOfKey } from '../contract/hex.ts';

export interface AcknowledgedWrite {
  readonly zxid: bigint;
  /** Undefined if the history does not name the node, for example the queue node of a lock. */
  readonly path: string | undefined;
  /** The ZooKeeper operation. */
  readonly op: string;
  readonly entry: HistoryEntry;
  /** False if a later read found the result. Then perhaps no leader answered the write itself. */
  readonly isAnswered: boolean;
}

type Write = Omit<AcknowledgedWrite, 'entry'>;

/** The operation is the write: the entry has its zxid, and the key names its node. */
const own =
  (op: string) =>
  (entry: HistoryEntry): readonly Write[] =>
    withZxid(entry.zxid, { path: pathOfKey(entry.key), op, isAnswered: true });

/** The key names the parent, and the answer has the child's name. */
const child =
  (op: string, isAnswered: boolean) =>
  (entry: HistoryEntry): readonly Write[] => {
    const name = textField(entry.value, 'name');
    const path = name === undefined ? undefined : `${pathOfKey(entry.key)}/${name}`;
    return withZxid(entry.zxid, { path, op, isAnswered });
  };

/** A queue node. The client may have found it by a later read. */
const token = ({ value }: HistoryEntry): readonly Write[] =>
  withZxid(field(value, 'token'), { path: undefined, op: 'create', isAnswered: false });

function withZxid(text: unknown, write: Omit<Write, 'zxid'>): readonly Write[] {
  const zxid = hexOf(text);
  return zxid === undefined ? [] : [{ zxid, ...write }];
}

const writesOf: ReadonlyMap<string, (entry: HistoryEntry) => readonly Write[]> = new Map([
  ['write', own('setData')],
  ['cas', own('setData')],
  ['increment', own('setData')],
  ['take-segment', own('setData')],
  ['setData', own('setData')],
  ['large-write', own('setData')],
  ['pipeline', own('setData')],
  ['publish', own('setData')],
  ['tidy', own('setData')],
  ['create', own('create')],
  ['delete', own('delete')],
  ['acquire', token],
  ['acquire-exclusive', token],
  ['acquire-shared', token],
  ['stand', token],
  ['register', child('create', false)],
  ['withdraw', (entry) => (field(entry.value, 'isExact') === true ? withdrawn(entry) : [])],
  ['put', child('create', true)],
  ['take', child('delete', true)],
  ['next-id', ({ zxid }) => withZxid(zxid, { path: undefined, op: 'create', isAnswered: true })],
  ['act', ({ zxid }) => withZxid(zxid, { path: undefined, op: 'multi', isAnswered: true })],
  ['campaign', (entry) => [...token(entry), ...recordOf(entry)]],
]);

const withdrawn = child('delete', true);

const recordOf = ({ value }: HistoryEntry): readonly Write[] =>
  withZxid(field(value, 'recorded'), { path: undefined, op: 'multi', isAnswered: true });

/** In the order of their completions. */
export function acknowledgedWrites(history: readonly HistoryEntry[]): readonly AcknowledgedWrite[] {
  const writes: AcknowledgedWrite[] = [];
  for (const entry of history) {
    if (entry.type !== 'ok' || entry.process === 'nemesis') continue;
    for (const write of writesOf.get(entry.f)?.(entry) ?? []) writes.push({ entry, ...write });
  }
  return writes;
}
