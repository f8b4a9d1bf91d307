/**
 * Pairs invocations with completions. A verdict on an inconsistent history would be worthless. So the first
 * inconsistency is an error that names the entry.
 */
import { type History, NEVER } from './history/columns.ts';
import type { HistoryEntry, Operation, OperationType } from './history.ts';

type Draft<Type> = { -readonly [K in keyof Type]: Type[K] };

export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  /** `index` of the entry, or its position if the entry has no usable index. */
  readonly index: number;
  readonly why: string;
  constructor(index: number, why: string) {
    super(`history entry ${index}: ${why}`);
    this.index = index;
    this.why = why;
  }
}

export interface Pairing {
  readonly operations: readonly Operation[];
  /** The first inconsistency of the history. */
  readonly error: HistoryError | undefined;
}

/** Operations in the order of their invocation, without the entries of the nemesis. */
export function pairOperations(history: readonly HistoryEntry[]): readonly Operation[] {
  const { operations, error } = pairLeniently(history);
  if (error !== undefined) throw error;
  return operations;
}

/** Goes on after an inconsistency, so that a report can show a broken history. */
export function pairLeniently(history: readonly HistoryEntry[]): Pairing {
  const operations: Draft<Operation>[] = [];
  const pending = new Map<number, Draft<Operation>>();
  const crashed = new Set<number>();
  let error: HistoryError | undefined;
  history.forEach((entry, place) => {
    const { process, index, type, f, key } = entry;
    const open = process === 'nemesis' ? undefined : pending.get(process);
    if (error === undefined) {
      const why = whyMalformed(entry, history[place - 1]) ?? whyUnpaired(entry, open, crashed);
      if (why !== undefined) {
        error = new HistoryError(Number.isSafeInteger(index) ? index : place, why);
      }
    }
    if (process === 'nemesis') return;
    if (type === 'invoke') {
      const operation = { process, f, key, invoke: entry, completion: undefined };
      pending.set(process, operation);
      operations.push(operation);
      return;
    }
    if (open !== undefined) open.completion = entry;
    pending.delete(process);
    if (type === 'info') crashed.add(process);
  });
  return { operations, error };
}

function whyUnpaired(
  { process, type, f, key }: HistoryEntry,
  open: Operation | undefined,
  crashed: ReadonlySet<number>,
): string | undefined {
  if (process === 'nemesis') return undefined;
  if (type === 'invoke') {
    if (open !== undefined)
      return `process ${process} has not completed the operation that it invoked in entry ${open.invoke.index}`;
    return crashed.has(process)
      ? `process ${process} cannot invoke another operation after an info event`
      : undefined;
  }
  if (open === undefined) return `process ${process} completes an operation that it never invoked`;
  if (open.f === f && (key === undefined || key === open.key)) return undefined;
  return `the invocation has ${`${open.f} ${open.key ?? ''}`.trim()}, but its completion has ${f} ${key ?? ''}`.trim();
}

/**
 * The operations of a history that was read from a file, for the checkers of Jepsen's family. Times are NaN if the
 * history has none.
 */
export function operationsIn(history: History): readonly Operation[] {
  return Array.from({ length: history.count }, (_, row): Operation => {
    const { f, input, output, outcome } = history.op(row);
    const process = history.process[row] as number;
    const name = history.processOf(row);
    const key = history.keyOf(row);
    const start = history.start[row] as number;
    const node = history.finals?.get(start);
    const entryOf = (at: number, type: OperationType, value: unknown, time = Number.NaN) => {
      // V8 needs a second allocation for a property that is added later.
      const entry: Draft<HistoryEntry> =
        key === undefined
          ? { index: at, process, type, f, value, time }
          : { index: at, process, type, f, value, time, key };
      if (typeof name === 'string') entry.processName = name;
      if (history.finals?.has(start) === true) entry.op = 'final';
      if (node !== undefined) Object.assign(entry, nodeFields(node));
      return entry;
    };
    const partial = history.partialAnswers?.get(history.start[row] as number);
    const end = partial?.rank ?? (history.end[row] as number);
    const answer = partial === undefined ? output : history.dictionaries.values.at(partial.value);
    const invoke = entryOf(start, 'invoke', input, history.startTime?.[row]);
    const completion =
      end === NEVER ? undefined : entryOf(end, outcome, answer, history.endTime?.[row]);
    return { process, f, key, invoke, completion };
  });
}

function nodeFields(node: number | string): Pick<HistoryEntry, 'node' | 'nodeName'> {
  if (typeof node === 'number') return { node };
  // Jepsen's nodes are named n1, n2 and so on.
  const digits = /^n?(\d{1,9})$/.exec(node)?.[1];
  return digits === undefined ? { nodeName: node } : { node: Number(digits), nodeName: node };
}

const types: readonly string[] = ['invoke', 'ok', 'fail', 'info'];

function whyMalformed(entry: HistoryEntry, before: HistoryEntry | undefined): string | undefined {
  const { index, process, time } = entry;
  if (!Number.isSafeInteger(index)) return 'its index is not an integer';
  if (!types.includes(entry.type)) return `unknown type "${entry.type}"`;
  if (process !== 'nemesis' && !Number.isSafeInteger(process)) {
    return `process ${String(process)} is neither a number nor the nemesis`;
  }
  if (typeof entry.f !== 'string') return 'it has no f';
  if (!Number.isSafeInteger(time)) return 'its time is not an integer';
  if (before === undefined) return undefined;
  if (index <= before.index) return `it does not come after entry ${before.index}`;
  return time < before.time ? 'time goes backwards' : undefined;
}
