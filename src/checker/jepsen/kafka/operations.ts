/**
 * Reads the operations of clients of a partitioned log. `offsets` is `{key: offset}`, `records` is
 * `{key: [[offset, value], …]}`.
 *
 * | operation                | value                             | answer                                   |
 * |--------------------------|-----------------------------------|------------------------------------------|
 * | `send` with a `key`      | the record's value                | its offset, or null if it is not known   |
 * | `poll`                   | offsets to begin at, or nothing   | records                                  |
 * | `assign`                 | keys to read from now on          |                                          |
 * | `subscribe`              | the same                          |                                          |
 * | `commit_offsets`         | offsets, or nothing               | offsets, if the value has none           |
 * | `list_committed_offsets` | keys                              | offsets                                  |
 *
 * After `subscribe` the broker may give the keys to other consumers between any two polls.
 *
 * Jepsen's form is read too, for transactions (`txn`) as well: `send`, `poll` and `txn` have a list of
 * `["send", key, value]` and `["poll"]`, which answer `["send", key, [offset, value]]` and `["poll", records]`. A
 * transaction that fails or has no certain end may still report the offsets and records that it got until then.
 */

import { type Exact, plainNumber } from '../../history/numbers.ts';
import { isSameValue } from '../../history/values.ts';
import type { Operation } from '../../history.ts';
import { field } from '../../report.ts';
import { type ShortName, shortNameOf } from '../by-value.ts';
import { isOk, listOf, nameOf, operationText } from '../elements.ts';

export interface LogRecord {
  readonly key: string;
  /** Undefined if the client does not know it. */
  readonly offset: Exact | undefined;
  readonly name: ShortName;
}

export interface PolledRecord extends LogRecord {
  readonly offset: Exact;
}

type KeyOffset = readonly [key: string, offset: Exact];

export interface Poll {
  /** In the order of the answer; empty without an answer. */
  readonly records: readonly PolledRecord[];
  /** Where the client asked to begin, for each key. */
  readonly from: readonly KeyOffset[];
}

export interface LogOperation {
  readonly operation: Operation;
  readonly sends: readonly LogRecord[];
  readonly polls: readonly Poll[];
}

/** The operations that send or poll. They are read again for each pass, because keeping them all takes much memory. */
export function* logOperationsIn(operations: readonly Operation[]): Generator<LogOperation> {
  for (const operation of operations) {
    const found = logOperationOf(operation);
    if (found !== undefined) yield found;
  }
}

/** An operation whose value does not have the form above. */
export class MalformedValue extends Error {
  override readonly name = 'MalformedValue';
  constructor(operation: Operation, why: string) {
    super(`${operationText(operation)}: ${why}`);
  }
}

/** True for a poll that is not a list of steps, and so sends nothing. */
export const isPlainPoll = ({ f, invoke }: Operation): boolean =>
  f === 'poll' && !Array.isArray(invoke.value);

/** Undefined if the operation neither sends nor polls. Throws MalformedValue. */
export function logOperationOf(operation: Operation): LogOperation | undefined {
  const { f, key, invoke, completion } = operation;
  const isAnswered = isOk(operation);
  const answer = isAnswered ? completion?.value : undefined;
  if (f === 'send' && key !== undefined) {
    const offset = isAnswered ? offsetOf(answer, operation) : undefined;
    const record = { key, offset, name: shortNameOf(invoke.value) };
    return { operation, sends: [record], polls: [] };
  }
  if (isPlainPoll(operation)) {
    return { operation, sends: [], polls: [pollOf(invoke.value, answer, operation)] };
  }
  if (f !== 'send' && f !== 'poll' && f !== 'txn') return undefined;
  const sends: LogRecord[] = [];
  const polls: Poll[] = [];
  const asked = listOf(invoke.value);
  const isReported = isAnswered || isPartialAnswer(completion?.value, asked);
  const value = isReported ? completion?.value : invoke.value;
  if (!Array.isArray(value)) throw new MalformedValue(operation, 'its value is not a list');
  for (const [at, micro] of value.entries()) {
    const [kind, first, second] = listOf(micro);
    if (kind === 'send') {
      const isPlaced = Array.isArray(second) && !isSameValue(second, listOf(asked[at])[2]);
      const [offset, sent]: readonly unknown[] = isPlaced ? second : [undefined, second];
      sends.push({ key: `${first}`, offset: offsetOf(offset, operation), name: shortNameOf(sent) });
    } else if (kind === 'poll') {
      const [, from] = listOf(asked[at]);
      const hasRecords = isAnswered || !isSameValue(first, from);
      polls.push(pollOf(from, hasRecords ? first : undefined, operation));
    } else {
      throw new MalformedValue(operation, 'it has an operation that is neither "send" nor "poll"');
    }
  }
  return { operation, sends, polls };
}

/** The completion of an operation that did not succeed may hold anything, such as an error. */
const isPartialAnswer = (value: unknown, asked: readonly unknown[]): boolean =>
  Array.isArray(value) &&
  value.length === asked.length &&
  value.every((micro, at) => listOf(micro)[0] === listOf(asked[at])[0]);

function offsetOf(value: unknown, operation: Operation): Exact | undefined {
  if (value === null || value === undefined) return undefined;
  if (Number.isSafeInteger(value)) return value as number;
  if (typeof value === 'bigint') return plainNumber(value);
  throw new MalformedValue(operation, `${nameOf(value)} is not an offset`);
}

function pollOf(from: unknown, answer: unknown, operation: Operation): Poll {
  const records: PolledRecord[] = [];
  const byKey = (answer ?? {}) as Readonly<Record<string, unknown>>;
  for (const key of Object.keys(byKey)) {
    for (const pair of listOf(byKey[key])) {
      const [first, value] = listOf(pair);
      const offset = offsetOf(first, operation);
      if (offset === undefined) throw new MalformedValue(operation, 'a record has no offset');
      records.push({ key, offset, name: shortNameOf(value) });
    }
  }
  return { records, from: offsetsIn(from, operation) };
}

/** Reads `{key: offset}`. Throws MalformedValue. */
export function offsetsIn(value: unknown, operation: Operation): readonly KeyOffset[] {
  const offsets: KeyOffset[] = [];
  for (const key of Object.keys(value ?? {})) {
    const offset = offsetOf(field(value, key), operation);
    if (offset !== undefined) offsets.push([key, offset]);
  }
  return offsets;
}
