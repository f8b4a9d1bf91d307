/**
 * Transactions that read and write registers. The value of a read shows which writes it may have seen. If
 * every value is written once, there is only one such write. The search finds the order of the writes.
 */
import type { History } from '../history/columns.ts';
import { IntList } from '../history/int-list.ts';
import { canonicalText, NULL, Values } from '../history/values.ts';
import { ByKeyAndValue, isRead, type Micro, microsIn, outcomeOf, showKey } from './input.ts';
import type { AnomalyName } from './levels.ts';
import { beginningOf, Recovered, type Version } from './versions.ts';

export function recoverRegisters(history: History): Recovered {
  return new Registers(history).recover();
}

const NONE = -1;

class Registers {
  readonly #history: History;
  readonly #recovered: Recovered;
  readonly #keys = new Values();
  readonly #values = new Values();
  /** The last final write of each key and value. */
  readonly #written = new ByKeyAndValue<Version>();
  /** By version: the one before it with the same key and value, or NONE. */
  readonly #earlier = new IntList();
  /** All other writes, for reads that saw one of them. Created when it is first needed. */
  #others: ByKeyAndValue<[AnomalyName, number][]> | undefined;
  // For each key: the last write and the last read of the current transaction, and which transaction that
  // was.
  readonly #wroteIn: number[] = [];
  readonly #wrote: number[] = [];
  readonly #readIn: number[] = [];
  readonly #read: number[] = [];

  constructor(history: History) {
    this.#history = history;
    this.#recovered = new Recovered(microsIn(history, 'w'));
  }

  recover(): Recovered {
    const history = this.#history;
    const recovered = this.#recovered;
    for (let row = 0; row < history.count; row++) {
      const micros = recovered.microsOf(row);
      if (outcomeOf(history, row) !== 'fail') this.#addWrites(row, micros);
    }
    for (let node = 0; node < recovered.count; node++) {
      const row = recovered.rowOf(node);
      if (outcomeOf(history, row) === 'ok') this.#addReads(row, node);
    }
    return recovered;
  }

  #keyOf(name: unknown): number {
    const key = this.#keys.idOf(name);
    const { keys } = this.#recovered;
    while (keys.length <= key) this.#recovered.addKey(this.#keys.at(keys.length));
    return key;
  }

  #addWrites(row: number, micros: readonly Micro[]): void {
    this.#recovered.addTransaction(row);
    for (let at = micros.length - 1; at >= 0; at--) {
      const micro = micros[at] as Micro;
      if (isRead(micro)) continue;
      const key = this.#keyOf(micro[1]);
      if (this.#wroteIn[key] === -1 - row) continue;
      this.#wroteIn[key] = -1 - row;
      const version = this.#recovered.addWrite(key);
      const value = this.#values.idOf(micro[2] ?? null);
      this.#earlier.push(this.#written.get(key, value) ?? NONE);
      this.#written.set(key, value, version);
    }
  }

  #addReads(row: number, node: number): void {
    const micros = this.#recovered.microsOf(row);
    for (let at = 0; at < micros.length; at++) {
      const micro = micros[at] as Micro;
      const key = this.#keyOf(micro[1]);
      const value = this.#values.idOf(micro[2] ?? null);
      if (!isRead(micro)) {
        this.#wroteIn[key] = row;
        this.#wrote[key] = value;
      } else if (this.#wroteIn[key] === row) {
        const wrote = this.#wrote[key] as number;
        if (wrote !== value) {
          const why = `reads ${this.#show(key, value)} right after it wrote ${this.#text(wrote)}`;
          this.#recovered.badReads.push({ name: 'internal', rows: [row], why });
        }
      } else if (this.#readIn[key] !== row || this.#read[key] !== value) {
        if (this.#readIn[key] === row) {
          const before = this.#text(this.#read[key] as number);
          const why = `reads ${this.#show(key, value)} after it had read ${before}`;
          this.#recovered.badReads.push({ name: 'non-repeatable-read', rows: [row], why });
        }
        this.#readIn[key] = row;
        this.#read[key] = value;
        const from = this.#writersOf(key, value, node);
        if (from.length === 0) this.#blame(row, key, value);
        else this.#recovered.addRead(node, at, from);
      }
    }
  }

  #writersOf(key: number, value: number, node: number): readonly Version[] {
    const found: Version[] = [];
    let version = this.#written.get(key, value) ?? NONE;
    for (; version !== NONE; version = this.#earlier.at(version)) {
      if (this.#recovered.writerOf(version) !== node) found.push(version);
    }
    if (value === NULL) found.push(beginningOf(key));
    return found.reverse();
  }

  /** Classifies a read of a value that no transaction left behind. */
  #blame(row: number, key: number, value: number): void {
    this.#others ??= this.#otherWrites();
    const writes = this.#others.get(key, value) ?? [];
    const [name, writer] =
      writes.find(([, other]) => other !== row) ??
      (writes.length > 0 || this.#written.get(key, value) !== undefined
        ? (['internal', row] as const)
        : (['unwritten-read', row] as const));
    const what = {
      G1a: 'which only a transaction that failed had written',
      G1b: 'which its writer overwrote later in the same transaction',
      internal: 'before it writes that value itself',
    }[name as string];
    const why = `reads ${this.#show(key, value)}, ${what ?? 'which was never written'}`;
    const rows = writer === row ? [row] : [row, writer];
    this.#recovered.badReads.push({ name, rows, why });
  }

  #otherWrites(): ByKeyAndValue<[AnomalyName, number][]> {
    const found = new ByKeyAndValue<[AnomalyName, number][]>();
    for (let row = 0; row < this.#history.count; row++) {
      const name = outcomeOf(this.#history, row) === 'fail' ? 'G1a' : 'G1b';
      for (const micro of this.#recovered.microsOf(row)) {
        if (isRead(micro)) continue;
        const [key, value] = [this.#keyOf(micro[1]), this.#values.idOf(micro[2] ?? null)];
        const known = found.get(key, value);
        if (known === undefined) found.set(key, value, [[name, row]]);
        else known.push([name, row]);
      }
    }
    return found;
  }

  #show(key: number, value: number): string {
    return `${showKey(this.#keys.at(key))} = ${this.#text(value)}`;
  }

  #text(value: number): string {
    return canonicalText(this.#values.at(value));
  }
}
