/**
 * Keeps the last committed transactions in memory, so that a learner can be brought up to date by DIFF. A
 * gap would lose transactions (ZOOKEEPER-4925), so zxids within an epoch are consecutive.
 *
 * Their bytes are copied into memory that is used again and again. If the arrays themselves were kept, all of them would
 * live long enough to reach the old generation, and the garbage collector would have to search it many times a second.
 * Upstream: ZKDatabase.committedLog.
 */

import { assert } from '../../../base/assert.ts';
import { type Halves, halvesOf } from '../../../base/long.ts';
import { type Zxid, zxidOf } from '../../../wire/zxid.ts';
import { defaultThresholds } from '../context/thresholds.ts';

export interface CommittedTxn {
  readonly zxid: Zxid;
  /** Header, record and digest, as logged. */
  readonly bytes: Uint8Array;
}

export class CommittedLog {
  readonly #limit: number;
  /** The older block is emptied when the newer one has as many transactions as `entries` may return, or is full. */
  #older: Block;
  #newer: Block;
  /** How many transactions `entries` returns at most. Above twice the limit it falls back to the limit. */
  #count = 0;
  /** Epoch and counter of the last transaction. */
  #last: Halves | undefined;
  #isLimitedByBytes = false;

  constructor(limit: number, { windowBlockBytes } = defaultThresholds) {
    this.#older = new Block(windowBlockBytes);
    this.#newer = new Block(windowBlockBytes);
    this.#limit = limit;
  }

  /** True if a block was full since the last `reset`. Then the number of transactions alone does not give the window. */
  get isLimitedByBytes(): boolean {
    return this.#isLimitedByBytes;
  }

  reset(entries: readonly CommittedTxn[]): void {
    this.#older.clear();
    this.#newer.clear();
    this.#count = 0;
    this.#last = undefined;
    this.#isLimitedByBytes = false;
    for (const entry of entries) this.add(entry);
  }

  add({ zxid, bytes }: CommittedTxn): void {
    const last = this.#last;
    const next = halvesOf(zxid);
    if (last !== undefined) {
      const isNext =
        next.high > last.high || (next.high === last.high && next.low === ((last.low + 1) | 0));
      assert(isNext, 'the committed log has no hole', { last, next });
    }
    this.#last = next;
    if (this.#limit === 0) return;
    this.#count = this.#count === 2 * this.#limit ? this.#limit : this.#count + 1;
    const isFull = !this.#newer.hasRoom(bytes.length);
    this.#isLimitedByBytes ||= isFull;
    if (isFull || this.#newer.count === 2 * this.#limit) {
      const emptied = this.#older;
      emptied.clear();
      this.#older = this.#newer;
      this.#newer = emptied;
    }
    this.#newer.add(next, bytes);
  }

  /** Oldest first. The bytes are not copied, and never change. */
  get entries(): readonly CommittedTxn[] {
    const kept = [...this.#older.entries(), ...this.#newer.entries()];
    return kept.slice(Math.max(0, kept.length - this.#count));
  }
}

const FIRST_BLOCK_BYTES = 4096;
/** A block that has become larger keeps its memory when it is emptied only if it has used half of it. */
const KEPT_BYTES = 1024 * 1024;

/** Transactions, one behind the other. */
class Block {
  count = 0;
  #bytes = new Uint8Array(0);
  #sizeBytes = 0;
  /** `entries` has returned views of the memory, so it must not be used again. */
  #isShared = false;
  /** Of each transaction: where it ends, and the halves of its zxid. What lies behind `count` is old. */
  readonly #ends: number[] = [];
  readonly #epochs: number[] = [];
  readonly #counters: number[] = [];
  readonly #maxBytes: number;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  hasRoom(sizeBytes: number): boolean {
    return this.#sizeBytes + sizeBytes <= this.#maxBytes;
  }

  add({ high, low }: Halves, bytes: Uint8Array): void {
    const end = this.#sizeBytes + bytes.length;
    if (end > this.#bytes.length) {
      const larger = new Uint8Array(
        Math.max(end, Math.min(2 * end, this.#maxBytes), FIRST_BLOCK_BYTES),
      );
      larger.set(this.#bytes.subarray(0, this.#sizeBytes));
      this.#bytes = larger;
    }
    this.#bytes.set(bytes, this.#sizeBytes);
    this.#sizeBytes = end;
    this.#ends[this.count] = end;
    this.#epochs[this.count] = high;
    this.#counters[this.count] = low;
    this.count++;
  }

  clear(): void {
    const isOversized = this.#bytes.length > Math.max(KEPT_BYTES, 2 * this.#sizeBytes);
    if (this.#isShared || isOversized) this.#bytes = new Uint8Array(0);
    this.#isShared = false;
    this.count = 0;
    this.#sizeBytes = 0;
  }

  entries(): CommittedTxn[] {
    this.#isShared = true;
    return this.#ends.slice(0, this.count).map((end, index) => ({
      zxid: zxidOf(this.#epochs[index] as number, this.#counters[index] as number),
      bytes: this.#bytes.subarray(index === 0 ? 0 : this.#ends[index - 1], end),
    }));
  }
}
