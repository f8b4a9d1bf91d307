/** Finds operations that lack a key among others that have one. They would be judged as a separate object. */
import { HistoryFormatError } from '../history/builder.ts';
import { type History, Outcome } from '../history/columns.ts';

export interface MissingKey {
  readonly error: HistoryFormatError;
  /** True if some kinds of operations never have a key, and the others always. */
  readonly isByKind: boolean;
}

/** `none`: the key that stands for no key. */
export function missingKey(history: History, none?: string): MissingKey | undefined {
  const noKey = none === undefined ? undefined : history.dictionaries.keys.find(none);
  if (!history.key.includes(-1) && noKey === undefined) return undefined;
  // The first row of each kind of operation.
  const keyed = new Map<number, number>();
  const keyless = new Map<number, number>();
  for (let row = 0; row < history.count; row++) {
    const rows = (history.keyOf(row) ?? none) === none ? keyless : keyed;
    const f = history.f[row] as number;
    if (!rows.has(f) && history.outcome[row] !== Outcome.fail) rows.set(f, row);
  }
  const [without] = keyless.values();
  const [other] = keyed.values();
  if (without === undefined || other === undefined) return undefined;
  const lineOf = (row: number): number =>
    history.linesOf(row)[0] ?? (history.start[row] as number) + 1;
  const why =
    `${history.op(without).f} has no key, but ${history.op(other).f} on line ${lineOf(other)} has one. ` +
    'Keys are checked separately, so give a key to all operations or to none';
  return {
    error: new HistoryFormatError(lineOf(without), 'key', why),
    isByKind: ![...keyless.keys()].some((f) => keyed.has(f)),
  };
}
