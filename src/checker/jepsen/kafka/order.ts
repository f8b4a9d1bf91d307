/** What one client may expect: its sends and its polls follow the order of the log, without gaps. */

import { addNumbers, type Exact } from '../../history/numbers.ts';
import type { Operation } from '../../history.ts';
import type { Anomaly } from '../../verdict.ts';
import { inClauses } from '../../wording.ts';
import { anomaly, doneBy, isOk } from '../elements.ts';
import type { Log } from './log.ts';
import type { LogOperation, PolledRecord } from './operations.ts';

/** The last offset of a client in one log. */
interface Position {
  readonly offset: Exact;
  /** Undefined if the client asked to begin after this offset. */
  readonly operation: Operation | undefined;
  /** The greatest offset so far, which differs after the client has gone back. */
  readonly greatest: Exact;
}

/** Sends of one process to one key must get greater and greater offsets. */
export function* judgeSends(
  committed: Iterable<LogOperation>,
  logs: ReadonlyMap<string, Log>,
): Generator<Anomaly> {
  const processes = new Map<number, Map<string, { offset: Exact; operation: Operation }>>();
  for (const { operation, sends } of committed) {
    const last = memberOf(processes, operation.process);
    for (const record of sends) {
      const { key, name } = record;
      const offset = logs.get(key)?.offsetOf(record);
      if (offset === undefined) continue;
      const before = last.get(key);
      last.set(key, { offset, operation });
      if (before === undefined || before.offset < offset) continue;
      const isInternal = before.operation === operation;
      const got = `${doneBy(operation, `send ${name}`)} got offset ${offset} of ${key}`;
      const since = isInternal
        ? 'the same transaction'
        : doneBy(before.operation, 'an earlier send');
      const wording = inClauses(got, `, although ${since} had got offset ${before.offset}`);
      yield anomaly(
        nameOfKind('nonmonotonic-send', isInternal),
        wording,
        before.operation,
        operation,
      );
    }
  }
}

const nameOfKind = (kind: string, isInternal: boolean): string =>
  isInternal ? `internal-${kind}` : kind;

/** Every poll must go on where the consumer's last one ended. */
export class Consumers {
  readonly anomalies: Anomaly[] = [];
  readonly #logs: ReadonlyMap<string, Log>;
  readonly #positions = new Map<number, Map<string, Position>>();
  /** Processes whose keys the broker assigns. */
  readonly #subscribed = new Set<number>();

  constructor(logs: ReadonlyMap<string, Log>) {
    this.#logs = logs;
  }

  /** The consumer reads other keys, or begins elsewhere. */
  assign({ f, process }: Operation): void {
    this.#positions.delete(process);
    if (f === 'subscribe') this.#subscribed.add(process);
    else this.#subscribed.delete(process);
  }

  poll({ operation, polls }: LogOperation): void {
    const { process } = operation;
    // A transaction that does not commit leaves the consumer where it was.
    const rewound = isOk(operation) ? undefined : new Map(this.#positions.get(process));
    for (const { records, from } of polls) {
      // The broker may have moved the keys to another consumer and back.
      if (this.#subscribed.has(process)) this.#positions.delete(process);
      const positions = memberOf(this.#positions, process);
      for (const [key, first] of from) {
        positions.set(key, {
          offset: addNumbers(first, -1),
          operation: undefined,
          greatest: addNumbers(first, -1),
        });
      }
      for (const record of records) {
        const { key, offset } = record;
        const before = positions.get(key);
        const greatest =
          before !== undefined && before.greatest > offset ? before.greatest : offset;
        positions.set(key, { offset, operation, greatest });
        const found = before && this.#compare(before, record, operation);
        if (found !== undefined) this.anomalies.push(found);
      }
    }
    if (rewound !== undefined) this.#positions.set(process, rewound);
  }

  #compare(
    before: Position,
    { key, offset }: PolledRecord,
    operation: Operation,
  ): Anomaly | undefined {
    const isBack = offset <= before.offset;
    const skipped = isBack
      ? undefined
      : this.#logs.get(key)?.skip(addNumbers(before.greatest, 1), offset);
    if (!isBack && skipped?.polled === undefined) return undefined;
    const isInternal = before.operation === operation;
    const operations = [before.operation, operation].filter((one) => one !== undefined);
    const got = [
      `${doneBy(operation, 'poll')} returned offset ${offset} of ${key}`,
      sinceText(before, isInternal),
    ];
    if (skipped?.polled === undefined) {
      return anomaly(nameOfKind('nonmonotonic-poll', isInternal), inClauses(...got), ...operations);
    }
    const other = `${doneBy(skipped.polled, 'poll')} returned offset ${skipped.offset} between them`;
    const kind = nameOfKind('skipped-record', isInternal);
    return anomaly(kind, inClauses(...got, `; ${other}`), ...operations, skipped.polled);
  }
}

function sinceText({ operation, offset }: Position, isInternal: boolean): string {
  if (operation === undefined) return `, and was asked to begin at offset ${addNumbers(offset, 1)}`;
  if (isInternal) return ` after offset ${offset}`;
  return `, and ${doneBy(operation, 'the poll before')} had ended at offset ${offset}`;
}

function memberOf<Key, Name, Value>(maps: Map<Key, Map<Name, Value>>, key: Key): Map<Name, Value> {
  return maps.getOrInsertComputed(key, () => new Map());
}
