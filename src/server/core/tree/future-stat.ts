/**
 * The stat of a node as it will be after transactions that are not applied yet: the 15 ints that the digest of the
 * node sums up, in that order. Most fields only pass from one state of the node to the next, and a bigint is slow to
 * make and to write. A field becomes a value when it is read.
 */
import { type Halves, halvesOf, longOf } from '../../../base/long.ts';
import type { PersistedStat } from '../snapshot-port.ts';
import { Place, sumOfCreated, sumOfInt } from './stat-sum.ts';

/** What a transaction writes into the stats that it changes. */
export interface Stamp {
  readonly zxid: Halves;
  readonly timeMs: Halves;
}

export function stampOf(zxid: bigint, timeMs: bigint): Stamp {
  return { zxid: halvesOf(zxid), timeMs: halvesOf(timeMs) };
}

export class FutureStat implements PersistedStat {
  readonly #ints: readonly number[];
  /** See `stat-sum.ts`. */
  readonly sum: number;

  constructor(ints: readonly number[], sum: number) {
    this.#ints = ints;
    this.sum = sum;
  }

  static created({ zxid, timeMs }: Stamp, owner: bigint): FutureStat {
    const session = halvesOf(owner);
    const ints = [
      zxid.high,
      zxid.low,
      zxid.high,
      zxid.low,
      zxid.high,
      zxid.low,
      timeMs.high,
      timeMs.low,
      timeMs.high,
      timeMs.low,
      0,
      0,
      0,
      session.high,
      session.low,
    ];
    return new FutureStat(ints, sumOfCreated(zxid, timeMs, session));
  }

  /** After a write of the data. */
  modified({ zxid, timeMs }: Stamp, version: number): FutureStat {
    const ints = this.#ints.slice();
    const change =
      putLong(ints, Place.mzxid, zxid) ^
      putLong(ints, Place.mtime, timeMs) ^
      putInt(ints, Place.version, version);
    return new FutureStat(ints, this.sum ^ change);
  }

  /** After a change of the children. */
  withChildren({ zxid }: Stamp, cversion: number): FutureStat {
    const ints = this.#ints.slice();
    const change = putLong(ints, Place.pzxid, zxid) ^ putInt(ints, Place.cversion, cversion);
    return new FutureStat(ints, this.sum ^ change);
  }

  withAversion(aversion: number): FutureStat {
    const ints = this.#ints.slice();
    return new FutureStat(ints, this.sum ^ putInt(ints, Place.aversion, aversion));
  }

  #int(at: number): number {
    return this.#ints[at] as number;
  }
  #long(at: number): bigint {
    return longOf(this.#int(at), this.#int(at + 1));
  }
  get czxid(): bigint {
    return this.#long(Place.czxid);
  }
  get mzxid(): bigint {
    return this.#long(Place.mzxid);
  }
  get pzxid(): bigint {
    return this.#long(Place.pzxid);
  }
  get ctime(): bigint {
    return this.#long(Place.ctime);
  }
  get mtime(): bigint {
    return this.#long(Place.mtime);
  }
  get version(): number {
    return this.#int(Place.version);
  }
  get cversion(): number {
    return this.#int(Place.cversion);
  }
  get aversion(): number {
    return this.#int(Place.aversion);
  }
  /** Also true for containers and nodes with a TTL. Faster than `ephemeralOwner`. */
  get hasOwner(): boolean {
    return this.#int(Place.owner) !== 0 || this.#int(Place.owner + 1) !== 0;
  }
  get ephemeralOwner(): bigint {
    return this.#long(Place.owner);
  }
}

/** Writes a field, and returns what that changes in the sum. */
function putInt(ints: number[], place: number, int: number): number {
  const change = (ints[place] as number) ^ int;
  ints[place] = int;
  return sumOfInt(place, change);
}

function putLong(ints: number[], place: number, { high, low }: Halves): number {
  return (ints[place] === high ? 0 : putInt(ints, place, high)) ^ putInt(ints, place + 1, low);
}
