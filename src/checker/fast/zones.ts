/**
 * Registers in which every value is written once. A read shows which write it saw, and a compare-and-set
 * shows which write it follows immediately. Values joined by compare-and-sets form a chain. A chain with its
 * reads is a block with a fixed inner order. Blocks are ordered by their zones (see blocks.ts).
 */
import { type History, NEVER, Outcome } from '../history/columns.ts';
import { ABSENT, canonicalText, NULL } from '../history/values.ts';
import { firstInversion, orderBlocks, weave } from './blocks.ts';
import { type FastPath, type FastResult, notApplicable, violation } from './fast-path.ts';

export interface ZoneOptions {
  readonly init: unknown;
  readonly nilReads: 'any' | 'value';
  readonly failedCas: 'observed' | 'no-effect';
}

export function zones(options: ZoneOptions): FastPath {
  return {
    name: 'zones',
    check: (history) => {
      const unfit = whyUnfit(history, options);
      return unfit === undefined ? new Zones(history, options).check() : notApplicable(unfit);
    },
  };
}

/** A first check without any tables. It quickly finds most histories that do not fit. */
function whyUnfit(history: History, { init, failedCas }: ZoneOptions): string | undefined {
  const { count, f, input, outcome, dictionaries } = history;
  const { names, values } = dictionaries;
  const write = names.find('write') ?? NONE;
  const cas = names.find('cas') ?? NONE;
  const isWritten = new Uint8Array(values.size + 1);
  isWritten[values.idOf(init)] = 1;
  for (let op = 0; op < count; op++) {
    if (outcome[op] === Outcome.fail) {
      if (f[op] === cas && failedCas === 'observed') return 'a failed compare-and-set was observed';
    } else if (f[op] === write) {
      const value = input[op] as number;
      if (isWritten[value] === 1) return `${canonicalText(values.at(value))} is written twice`;
      isWritten[value] = 1;
    }
  }
  return undefined;
}

const NONE = -1;
/** Stands for the write of the initial value. */
const INITIAL = -2;

/** A value, and the operation that had it and ended first. */
interface Seen {
  readonly value: string;
  readonly start: number;
  readonly end: number;
}

/** Each of the two values was also there after the first operation with the other value. */
function whatCameBack(one: Seen, other: Seen): string {
  if (one.end < other.start) return `${one.value} came back after ${other.value} had replaced it`;
  if (other.end < one.start) return `${other.value} came back after ${one.value} had replaced it`;
  return `${one.value} or ${other.value} came back after the other one had replaced it`;
}

class Zones {
  readonly #history: History;
  readonly #options: ZoneOptions;
  readonly #initial: number;
  /** By value: the operation that wrote it, and the compare-and-set that replaced it. */
  readonly #producer: Int32Array;
  readonly #consumer: Int32Array;
  /** By operation: the value read or expected, and the value written; ABSENT if there is none. */
  readonly #from: Int32Array;
  readonly #to: Int32Array;
  readonly #isPresent: Uint8Array;
  /** By operation: another operation that saw the value it wrote. */
  readonly #seenBy: Int32Array;
  /** Reads by value, as linked lists in the order of invocation. */
  readonly #firstRead: Int32Array;
  readonly #lastRead: Int32Array;
  readonly #nextRead: Int32Array;
  readonly #free: number[] = [];
  #unfit: string | undefined;

  constructor(history: History, options: ZoneOptions) {
    this.#history = history;
    this.#options = options;
    const { values } = history.dictionaries;
    this.#initial = values.idOf(options.init);
    this.#from = new Int32Array(history.count);
    this.#to = new Int32Array(history.count);
    this.#isPresent = new Uint8Array(history.count);
    this.#seenBy = new Int32Array(history.count).fill(NONE);
    this.#nextRead = new Int32Array(history.count).fill(NONE);
    this.#unfit = this.#decode();
    this.#producer = new Int32Array(values.size).fill(NONE);
    this.#consumer = new Int32Array(values.size).fill(NONE);
    this.#firstRead = new Int32Array(values.size).fill(NONE);
    this.#lastRead = new Int32Array(values.size).fill(NONE);
    this.#producer[this.#initial] = INITIAL;
  }

  /** Fills the columns of values. Returns the reason if the history does not fit. */
  #decode(): string | undefined {
    const { count, f, input, output, outcome, dictionaries } = this.#history;
    const { names, values } = dictionaries;
    const read = names.find('read') ?? NONE;
    const write = names.find('write') ?? NONE;
    const cas = names.find('cas') ?? NONE;
    for (let op = 0; op < count; op++) {
      const kind = f[op] as number;
      if (kind === read) {
        const isHeard = outcome[op] === Outcome.ok;
        const value = (output[op] as number) === ABSENT ? NULL : (output[op] as number);
        if (!isHeard) continue;
        if (value === NULL && this.#options.nilReads === 'any') this.#free.push(op);
        else this.#from[op] = value;
      } else if (outcome[op] === Outcome.fail) {
      } else if (kind === write) {
        if (input[op] === ABSENT) return 'a write has no value';
        this.#to[op] = input[op] as number;
      } else if (kind === cas) {
        const [from, to] = values.at(input[op] as number) as readonly unknown[];
        this.#from[op] = values.idOf(from);
        this.#to[op] = values.idOf(to);
      } else {
        return `${names.list[kind]} is not an operation of a register`;
      }
    }
    return undefined;
  }

  check(): FastResult {
    if (this.#unfit !== undefined) return notApplicable(this.#unfit);
    const problem = this.#link();
    if (problem !== undefined) return problem;
    return this.#order();
  }

  /** Finds the operations that wrote and replaced each value. */
  #link(): FastResult | undefined {
    const { count, end, dictionaries } = this.#history;
    for (let op = 0; op < count; op++) {
      const to = this.#to[op] as number;
      if (to === ABSENT) continue;
      if (this.#producer[to] !== NONE) {
        return notApplicable(`${canonicalText(dictionaries.values.at(to))} is written twice`);
      }
      this.#producer[to] = op;
    }
    const open: number[] = [];
    for (let op = 0; op < count; op++) {
      const from = this.#from[op] as number;
      const to = this.#to[op] as number;
      if (from !== ABSENT && to === ABSENT) {
        const last = this.#lastRead[from] as number;
        if (last === NONE) this.#firstRead[from] = op;
        else this.#nextRead[last] = op;
        this.#lastRead[from] = op;
        if (last === NONE) open.push(op);
      } else if (to !== ABSENT && end[op] !== NEVER) {
        open.push(op);
      }
    }
    return this.#markPresent(open);
  }

  /** Completed operations happened, and so did every operation whose value was seen. */
  #markPresent(open: number[]): FastResult | undefined {
    for (let op = open.pop(); op !== undefined; op = open.pop()) {
      if (this.#isPresent[op] === 1) continue;
      this.#isPresent[op] = 1;
      const from = this.#from[op] as number;
      if (from === ABSENT) continue;
      const producer = this.#producer[from] as number;
      if (producer === NONE) {
        return this.#refute([op], `${this.#show(from)} was never written`);
      }
      if (this.#to[op] !== ABSENT) {
        const other = this.#consumer[from] as number;
        if (other !== NONE) {
          const why = `two compare-and-sets from ${this.#show(from)} succeeded, which was written once`;
          return this.#refute([...this.#chainTo(op), ...this.#chainTo(other)], why);
        }
        this.#consumer[from] = op;
      }
      if (producer === INITIAL) continue;
      if (this.#seenBy[producer] === NONE) this.#seenBy[producer] = op;
      open.push(producer);
    }
    return undefined;
  }

  /** An operation, and all operations that led to the value it saw. */
  #chainTo(op: number): number[] {
    const chain: number[] = [];
    const seen = new Set<number>();
    for (let at = op; at >= 0 && !seen.has(at);) {
      chain.push(at);
      seen.add(at);
      const from = this.#from[at] as number;
      at = from === ABSENT ? NONE : (this.#producer[from] as number);
    }
    return chain;
  }

  #order(): FastResult {
    const { count, start, end } = this.#history;
    const ops = new Int32Array(count);
    const blockFrom = new Int32Array(count + 2);
    const firstEnd = new Int32Array(count + 1);
    const lastStart = new Int32Array(count + 1);
    let blocks = 0;
    let at = 0;
    const addBlock = (value: number, producer: number): FastResult | undefined => {
      const from = at;
      at = this.#writeBlock(ops, at, value, producer);
      if (at === from) return undefined;
      let first = producer === INITIAL ? -1 : NEVER;
      let last = -1;
      for (let index = from; index < at; index++) {
        const op = ops[index] as number;
        if ((end[op] as number) < first) first = end[op] as number;
        if ((start[op] as number) > last) last = start[op] as number;
      }
      firstEnd[blocks] = first;
      lastStart[blocks] = last;
      blockFrom[++blocks] = at;
      if (at === from + 1) return undefined;
      const inversion = firstInversion(ops.subarray(from, at), start, end);
      return inversion === undefined ? undefined : this.#insideOut(inversion);
    };
    let problem = addBlock(this.#initial, INITIAL);
    for (let op = 0; op < count && problem === undefined; op++) {
      if (this.#isPresent[op] === 0 || this.#from[op] !== ABSENT) continue;
      problem = addBlock(this.#to[op] as number, op);
    }
    if (problem !== undefined) return problem;
    const loose = this.#looseOp(ops.subarray(0, at));
    if (loose !== undefined) return loose;
    const zoned = orderBlocks(firstEnd.subarray(0, blocks), lastStart.subarray(0, blocks));
    if (zoned.conflict !== undefined) {
      const membersOf = (block: number): Int32Array =>
        ops.subarray(blockFrom[block], blockFrom[block + 1]);
      return this.#cameBack(zoned.conflict, firstEnd.subarray(0, blocks), lastStart, membersOf);
    }
    const order = new Int32Array(at);
    let next = 0;
    for (const block of zoned.order) {
      const to = blockFrom[block + 1] as number;
      for (let index = blockFrom[block] as number; index < to; index++) {
        order[next++] = ops[index] as number;
      }
    }
    return { verdict: 'linearizable', order: weave(order, start, this.#free) };
  }

  /** The operation that wrote the value, its reads, then the operation that replaced it, and so on. */
  #writeBlock(ops: Int32Array, from: number, value: number, producer: number): number {
    let at = from;
    let op = producer;
    let held = value;
    for (;;) {
      if (op >= 0) ops[at++] = op;
      let read = this.#firstRead[held] as number;
      for (; read !== NONE; read = this.#nextRead[read] as number) ops[at++] = read;
      op = this.#consumer[held] as number;
      if (op === NONE) return at;
      held = this.#to[op] as number;
    }
  }

  /** Compare-and-sets in a cycle, each of which needs the next one's value, belong to no block. */
  #looseOp(placed: Int32Array): FastResult | undefined {
    const isPlaced = new Uint8Array(this.#history.count);
    for (const op of placed) isPlaced[op] = 1;
    for (let op = 0; op < this.#history.count; op++) {
      if (this.#isPresent[op] === 0 || this.#to[op] === ABSENT || isPlaced[op] === 1) continue;
      const why = 'these compare-and-sets need one another: none of them can be the first';
      return this.#refute(this.#chainTo(op), why);
    }
    return undefined;
  }

  #insideOut([earlier, later]: readonly [number, number]): FastResult {
    const value = this.#show((this.#from[later] || this.#to[later]) as number);
    const why =
      this.#to[earlier] === this.#from[later]
        ? `${value} was read before it was written`
        : `an earlier value was still read or written after the operations on ${this.#show((this.#to[later] || this.#from[later]) as number)} had ended`;
    return this.#refute([...this.#chainTo(earlier), ...this.#chainTo(later)], why);
  }

  /** The cause lies between the first operation that has an old value again, and the latest witness of a newer one before it. */
  #cameBack(
    [one, other]: readonly [number, number],
    firstEnd: Int32Array,
    lastStart: Int32Array,
    membersOf: (block: number) => Int32Array,
  ): FastResult {
    const startOf = (op: number): number => this.#history.start[op] as number;
    const endOf = (block: number): number => firstEnd[block] as number;
    const oldBlock = endOf(one) < endOf(other) ? one : other;
    const old = membersOf(oldBlock);
    const later = [...firstEnd.keys()].filter(
      (block) =>
        block !== oldBlock && Math.min(endOf(block), lastStart[block] as number) >= endOf(oldBlock),
    );
    const replacedAt = later.reduce((least, block) => Math.min(least, endOf(block)), NEVER);
    const backAt = old.reduce(
      (least, op) => (startOf(op) > replacedAt ? Math.min(least, startOf(op)) : least),
      NEVER,
    );
    const witness = later
      .filter((block) => endOf(block) < backAt)
      .reduce((a, b) => (endOf(b) > endOf(a) ? b : a));
    return this.#overlap([old.filter((op) => startOf(op) <= backAt), membersOf(witness)]);
  }

  #overlap(conflict: readonly [Int32Array, Int32Array]): FastResult {
    const { start, end } = this.#history;
    const rows: number[] = [];
    const seen = conflict.map((members) => {
      let first = members[0] as number;
      let last = first;
      for (const op of members) {
        if ((end[op] as number) < (end[first] as number)) first = op;
        if ((start[op] as number) > (start[last] as number)) last = op;
      }
      rows.push(...this.#chainTo(first), ...this.#chainTo(last));
      const value = (this.#from[last] || this.#to[last]) as number;
      // The initial value was there before any operation.
      const from = this.#from[first] === this.#initial ? -1 : (start[first] as number);
      return {
        value: this.#show(value),
        start: from,
        end: from === -1 ? -1 : (end[first] as number),
      };
    });
    const [one, other] = seen as [Seen, Seen];
    return this.#refute(rows, whatCameBack(one, other));
  }

  /** Only an operation that saw a crashed operation's value proves that it happened, so include that one. */
  #refute(rows: readonly number[], why: string): FastResult {
    const all = new Set<number>();
    for (const row of rows) {
      for (let op = row; op !== NONE && !all.has(op); op = this.#seenBy[op] as number) {
        all.add(op);
        if (this.#history.end[op] !== NEVER) break;
      }
    }
    return violation(this.#history, all, why);
  }

  #show(value: number): string {
    return canonicalText(this.#history.dictionaries.values.at(value));
  }
}
