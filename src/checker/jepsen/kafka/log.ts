/** What all clients together know about the log of one key, and the ways in which it can contradict itself. */

import { firstIndex } from '../../../base/search.ts';
import { compareNumbers, type Exact } from '../../history/numbers.ts';
import type { Operation } from '../../history.ts';
import type { Anomaly } from '../../verdict.ts';
import { inClauses } from '../../wording.ts';
import type { ShortName } from '../by-value.ts';
import { anomaly, doneBy, duplicate, endOf, isOk, isRefused } from '../elements.ts';
import type { LogRecord, PolledRecord } from './operations.ts';

/** An offset that certainly holds a record. */
export interface Entry {
  readonly offset: Exact;
  readonly name: ShortName;
  /** The first operation that knew it: an acknowledged send or a poll. */
  readonly source: Operation;
  /** Of the operations that knew it, the one that ended first. */
  knownBy: Operation;
  /** Of the operations that polled it, the one that ended first. */
  polled: Operation | undefined;
  /** The committed send that got this offset. */
  sender: Operation | undefined;
}

/** A send that may have happened. */
interface Send {
  readonly operation: Operation;
  readonly offset: Exact | undefined;
  isCommitted: boolean;
}

/** All that is known of one value. A producer may send the same value several times. */
interface Value {
  sends: Send[];
  /** The offsets that hold the value. */
  entries: Entry[];
  failed: Operation | undefined;
  /** The first poll, if it came before all sends. */
  polled: Operation | undefined;
}

/** The usual value has one acknowledged send and one offset. To save memory, only its entry is stored. */
type StoredValue = Value | Entry;

function expanded(stored: StoredValue): Value {
  if ('sends' in stored) return stored;
  const send = { operation: stored.source, offset: stored.offset, isCommitted: true };
  return { sends: [send], entries: [stored], failed: undefined, polled: undefined };
}

/** True if the value is at more offsets than it was sent times. */
const hasTooManyOffsets = ({ sends, entries }: Value): boolean =>
  entries.length > Math.max(sends.length, 1);

const isPlaced = ({ isCommitted, offset }: Send): boolean => isCommitted && offset !== undefined;

/** Most of these lists have one item, and the first `push` would reserve room for 17. */
function appended<Item>(list: Item[], item: Item): Item[] {
  if (list.length === 0) return [item];
  list.push(item);
  return list;
}

/** False if the entry was certainly not polled before its send began. */
const mayBeEarly = ({ polled, sender }: Entry): boolean =>
  polled !== undefined && (sender === undefined || sender.invoke.index >= endOf(polled));

const firstToEnd = (a: Operation, b: Operation): Operation => (endOf(b) < endOf(a) ? b : a);

/** A record of a log that is gone. */
export interface LostRecord {
  readonly key: string;
  readonly name: ShortName;
  readonly send: Operation;
}

/** A record that was acknowledged and that no poll returned. */
export interface Missing {
  readonly record: LostRecord;
  readonly anomaly: Anomaly;
  /** False if a poll without an answer may have returned it. */
  readonly isCertain: boolean;
}

export class Log {
  readonly #key: string;
  readonly #entries = new Map<Exact, Entry>();
  readonly #values = new Map<ShortName, StoredValue>();
  readonly #conflicts = new Map<Exact, Anomaly>();
  /** By offset. */
  #sorted: readonly Entry[] = [];
  /** For each entry the index of the next polled one, itself included. */
  #nextPolled = new Int32Array();
  /** How many more consumers have skipped an entry than the one before it. */
  #skips = new Int32Array();

  constructor(key: string) {
    this.#key = key;
  }

  addSent({ offset, name }: LogRecord, operation: Operation): void {
    const isNew = offset !== undefined && !this.#values.has(name) && !this.#entries.has(offset);
    if (isNew && isOk(operation)) {
      const entry = this.#addEntry(offset, name, operation);
      entry.sender = operation;
      this.#values.set(name, entry);
      return;
    }
    const value = this.#valueToChange(name);
    if (isRefused(operation)) {
      value.failed ??= operation;
      return;
    }
    const send = { operation, offset, isCommitted: false };
    value.sends = appended(value.sends, send);
    if (isOk(operation)) this.#commit(send, name);
  }

  addPolled({ offset, name }: PolledRecord, operation: Operation): void {
    if (this.#valueOf(name).sends.length === 0) this.#valueToChange(name).polled ??= operation;
    const entry = this.#place(offset, name, operation);
    entry.polled = firstToEnd(entry.polled ?? operation, operation);
  }

  /** True if the log holds the value so often that every send of it must have happened. */
  needsEverySend({ name }: LogRecord): boolean {
    const { sends, entries } = this.#valueOf(name);
    return entries.length >= sends.length;
  }

  /** Notes that the send of a record, which was added before, certainly happened. */
  commit({ name }: LogRecord, operation: Operation): void {
    const { sends } = this.#valueOf(name);
    // A transaction may send one value several times.
    const send = sends.find((one) => one.operation === operation && !one.isCommitted);
    this.#commit(send as Send, name);
  }

  #commit(send: Send, name: ShortName): void {
    const { offset } = send;
    send.isCommitted = true;
    if (offset === undefined) return;
    const entry = this.#place(offset, name, send.operation);
    if (entry.sender === undefined) entry.sender = send.operation;
    else this.#conflict({ ...entry, source: entry.sender }, name, send.operation);
  }

  /** Call this after the last record was added, and before the methods below. */
  sort(): void {
    this.#sorted = [...this.#entries.values()].sort((a, b) => compareNumbers(a.offset, b.offset));
    const count = this.#sorted.length;
    this.#skips = new Int32Array(count + 1);
    this.#nextPolled = new Int32Array(count + 1).fill(count);
    for (let at = count - 1; at >= 0; at--) {
      const isPolled = this.#sorted[at]?.polled !== undefined;
      this.#nextPolled[at] = isPolled ? at : (this.#nextPolled[at + 1] as number);
    }
  }

  /** By offset. */
  get entries(): readonly Entry[] {
    return this.#sorted;
  }

  /** The offset of a committed send. A poll shows it too, if the value was sent once. */
  offsetOf({ offset, name }: LogRecord): Exact | undefined {
    if (offset !== undefined) return offset;
    const { sends, entries } = this.#valueOf(name);
    return sends.length === 1 ? entries[0]?.offset : undefined;
  }

  /** The operation that sent a record; undefined if several may have. */
  senderOf({ offset, name }: PolledRecord): Operation | undefined {
    const { sends } = this.#valueOf(name);
    if (sends.length === 1) return sends[0]?.operation;
    const entry = this.#entries.get(offset);
    return entry?.name === name ? entry.sender : undefined;
  }

  /**
   * Notes that a consumer went on from offset `from` to offset `to` without the records between them. Returns the first
   * of these that any poll returned.
   */
  skip(from: Exact, to: Exact): Entry | undefined {
    if (from === to) return undefined;
    const begin = this.#indexOf(from);
    const end = this.#indexOf(to);
    if (begin >= end) return undefined;
    this.#skips[begin] = (this.#skips[begin] as number) + 1;
    this.#skips[end] = (this.#skips[end] as number) - 1;
    const next = this.#nextPolled[begin] as number;
    return next < end ? this.#sorted[next] : undefined;
  }

  #indexOf(offset: Exact): number {
    return firstIndex(this.#sorted.length, (at) => (this.#sorted[at] as Entry).offset >= offset);
  }

  /** Offsets with two records, records at too many offsets, and records that were not written when they were polled. */
  *contradictions(): Generator<Anomaly> {
    yield* this.#conflicts.values();
    for (const [name, stored] of this.#values) {
      const value = expanded(stored);
      const { sends, failed, polled, entries } = value;
      const [first, last] = [entries[0], entries.at(-1)];
      if (polled !== undefined && sends.length === 0) {
        const got = `${doneBy(polled, 'poll')} returned ${name} of ${this.#key}`;
        if (failed === undefined) {
          yield anomaly('unwritten-read', `${got}, which was never sent`, polled);
        } else {
          const wording = inClauses(got, `, but ${doneBy(failed, 'its send')} failed`);
          yield anomaly('aborted-read', wording, failed, polled);
        }
      } else if (first !== undefined && last !== undefined && hasTooManyOffsets(value)) {
        const places = `${this.#at(first)}, and ${this.#at(last)}`;
        const message = `${name} of ${this.#key} is at two offsets: ${places}`;
        yield duplicate(
          'duplicate-record',
          message,
          sends[0]?.operation,
          first.source,
          last.source,
        );
      } else if (entries.some(mayBeEarly)) {
        yield* this.#futureReads(value);
      }
    }
  }

  /** The sends without an offset account for the offsets without a sender, the earliest ones first. */
  *#futureReads({ sends, entries }: Value): Generator<Anomaly> {
    const unplaced = sends.filter((send) => !isPlaced(send));
    let used = 0;
    const byEnd = entries.toSorted((a, b) => endOf(a.knownBy) - endOf(b.knownBy) || 0);
    for (const { name, polled, sender } of byEnd) {
      const send = sender ?? unplaced[used++]?.operation;
      if (polled === undefined || send === undefined || send.invoke.index < endOf(polled)) continue;
      const message = `${doneBy(polled, 'poll')} returned ${name} of ${this.#key} before ${doneBy(send, 'its send')} began`;
      yield anomaly('future-read', message, send, polled);
    }
  }

  /** Acknowledged records that no poll returned, although one returned a later offset. */
  *lost(hasUnansweredPolls: boolean): Generator<Missing> {
    let skips = 0;
    for (const [at, { offset, name, source, polled }] of this.#sorted.entries()) {
      skips += this.#skips[at] as number;
      const later = this.#sorted[this.#nextPolled[at] as number];
      if (polled !== undefined || later?.polled === undefined) continue;
      // A poll returned the value from another offset, which is reported as a duplicate.
      if (hasTooManyOffsets(this.#valueOf(name))) continue;
      const sent = `${doneBy(source, `send ${name}`)} got offset ${offset} of ${this.#key}${committedText(source)}`;
      const seen = `${doneBy(later.polled, 'poll')} returned offset ${later.offset}`;
      const wording = inClauses(sent, ', and no poll returned it', `, although ${seen}`);
      yield {
        anomaly: anomaly('lost-write', wording, source, later.polled),
        record: { key: this.#key, name, send: source },
        isCertain: skips > 0 || !hasUnansweredPolls,
      };
    }
  }

  /** Acknowledged records that no poll returned, and no later one either. */
  *unseen(): Generator<Omit<Missing, 'isCertain'>> {
    const last = this.#sorted.findLast(({ polled }) => polled !== undefined)?.offset ?? -1;
    for (const [name, stored] of this.#values) {
      const { sends, entries } = expanded(stored);
      // Each polled offset without a sender accounts for one send without an offset.
      let spare = entries.filter(({ sender }) => sender === undefined).length;
      for (const { operation, offset, isCommitted } of sends) {
        if (!isCommitted) continue;
        if (offset === undefined ? spare-- > 0 : offset <= last) continue;
        const how = isOk(operation) ? ' was acknowledged' : ` was${committedText(operation)}`;
        const message = `${doneBy(operation, `send ${name}`)} to ${this.#key}${how}, and no poll returned it`;
        yield {
          anomaly: anomaly('unseen-record', message, operation),
          record: { key: this.#key, name, send: operation },
        };
      }
    }
  }

  #valueOf(name: ShortName): Value {
    const stored = this.#values.get(name);
    if (stored !== undefined) return expanded(stored);
    return { sends: [], entries: [], failed: undefined, polled: undefined };
  }

  #valueToChange(name: ShortName): Value {
    const value = this.#valueOf(name);
    this.#values.set(name, value);
    return value;
  }

  #addEntry(offset: Exact, name: ShortName, source: Operation): Entry {
    const entry = { offset, name, source, knownBy: source, polled: undefined, sender: undefined };
    this.#entries.set(offset, entry);
    return entry;
  }

  #place(offset: Exact, name: ShortName, source: Operation): Entry {
    let entry = this.#entries.get(offset);
    if (entry === undefined) {
      entry = this.#addEntry(offset, name, source);
      const value = this.#valueToChange(name);
      value.entries = appended(value.entries, entry);
    }
    if (entry.name === name) entry.knownBy = firstToEnd(entry.knownBy, source);
    else this.#conflict(entry, name, source);
    return entry;
  }

  #conflict(known: Entry, name: ShortName, source: Operation): void {
    const { offset } = known;
    if (this.#conflicts.has(offset)) return;
    const both = `${this.#at(known)}, and ${this.#at({ offset, name, source })}`;
    const wording = inClauses(`offset ${offset} of ${this.#key} has two records`, `: ${both}`);
    this.#conflicts.set(offset, anomaly('inconsistent-offset', wording, known.source, source));
  }

  /** `send by client 1 at 0.300 s has 7 at offset 2` */
  #at({ offset, name, source }: Pick<Entry, 'offset' | 'name' | 'source'>): string {
    return `${doneBy(source, source.f)} has ${name} at offset ${offset}`;
  }
}

const committedText = (send: Operation): string =>
  isOk(send) ? '' : ' in a transaction of which a poll returned another record';
