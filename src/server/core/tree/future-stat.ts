/**
 * The stat of a node as it will be after transactions that are not applied yet. It has the fields that a later transaction
 * reads or changes, and the sum of all fields for the digest. A long is kept as two ints, because a bigint is slow to make.
 *
 * The functions name each field: this is several times as fast as `...`.
 */
import { type Halves, halvesOf, longOf } from '../../../base/long.ts';
import { Place, sumOfCreated, sumOfInt, sumOfLong } from './stat-sum.ts';

/** What a transaction writes into the stats that it changes. */
export interface Stamp {
  readonly zxid: Halves;
  readonly timeMs: Halves;
}

export function stampOf(zxid: bigint, timeMs: bigint): Stamp {
  return { zxid: halvesOf(zxid), timeMs: halvesOf(timeMs) };
}

export interface FutureStat {
  /** See `stat-sum.ts`. */
  readonly sum: number;
  readonly mzxidHigh: number;
  readonly mzxidLow: number;
  readonly mtimeHigh: number;
  readonly mtimeLow: number;
  readonly pzxidHigh: number;
  readonly pzxidLow: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  readonly ephemeralOwner: bigint;
}

export const mtimeOf = (stat: FutureStat): bigint => longOf(stat.mtimeHigh, stat.mtimeLow);
export const pzxidOf = (stat: FutureStat): bigint => longOf(stat.pzxidHigh, stat.pzxidLow);

export function afterCreation({ zxid, timeMs }: Stamp, owner: bigint): FutureStat {
  const { high, low } = halvesOf(owner);
  const ownerSum = sumOfLong(Place.owner, high, low);
  return {
    sum: sumOfCreated(zxid.high, zxid.low, timeMs.high, timeMs.low) ^ ownerSum,
    mzxidHigh: zxid.high,
    mzxidLow: zxid.low,
    mtimeHigh: timeMs.high,
    mtimeLow: timeMs.low,
    pzxidHigh: zxid.high,
    pzxidLow: zxid.low,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: owner,
  };
}

export function afterSetData(stat: FutureStat, stamp: Stamp, version: number): FutureStat {
  const { zxid, timeMs } = stamp;
  const change =
    sumOfLong(Place.mzxid, stat.mzxidHigh ^ zxid.high, stat.mzxidLow ^ zxid.low) ^
    sumOfLong(Place.mtime, stat.mtimeHigh ^ timeMs.high, stat.mtimeLow ^ timeMs.low) ^
    sumOfInt(Place.version, stat.version ^ version);
  return {
    sum: stat.sum ^ change,
    mzxidHigh: zxid.high,
    mzxidLow: zxid.low,
    mtimeHigh: timeMs.high,
    mtimeLow: timeMs.low,
    pzxidHigh: stat.pzxidHigh,
    pzxidLow: stat.pzxidLow,
    version,
    cversion: stat.cversion,
    aversion: stat.aversion,
    ephemeralOwner: stat.ephemeralOwner,
  };
}

/** After a child was created or deleted. */
export function afterChild(stat: FutureStat, { zxid }: Stamp, cversion: number): FutureStat {
  const change =
    sumOfLong(Place.pzxid, stat.pzxidHigh ^ zxid.high, stat.pzxidLow ^ zxid.low) ^
    sumOfInt(Place.cversion, stat.cversion ^ cversion);
  return {
    sum: stat.sum ^ change,
    mzxidHigh: stat.mzxidHigh,
    mzxidLow: stat.mzxidLow,
    mtimeHigh: stat.mtimeHigh,
    mtimeLow: stat.mtimeLow,
    pzxidHigh: zxid.high,
    pzxidLow: zxid.low,
    version: stat.version,
    cversion,
    aversion: stat.aversion,
    ephemeralOwner: stat.ephemeralOwner,
  };
}

export function afterSetAcl(stat: FutureStat, aversion: number): FutureStat {
  return { ...stat, sum: stat.sum ^ sumOfInt(Place.aversion, stat.aversion ^ aversion), aversion };
}
