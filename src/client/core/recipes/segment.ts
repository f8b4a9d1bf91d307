/**
 * Segments: blocks of numbers that are taken from one counter by a compare-and-set each. A client that has a block
 * gives its numbers out without the ensemble.
 * Upstream: the segment mode of Leaf.
 */

import { type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { Program } from '../program.ts';
import type { Zk } from '../zk.ts';
import { counterValue } from './counter.ts';
import { requireComparable } from './counter-end.ts';
import { hasCode, retried } from './retry.ts';

/** The numbers from `first` to `last`, both included. */
export interface Segment {
  readonly first: number;
  readonly last: number;
  /** The zxid of the compare-and-set. */
  readonly zxid: Zxid;
}

/**
 * Takes the next `size` numbers of the counter at `path`, which must exist. An empty node counts as 0, so that the first
 * number is 1. If an answer was lost, its block may be lost too, and the next one is taken.
 */
export function* takeSegment(zk: Zk, path: string, size: number): Program<Segment> {
  if (!Number.isSafeInteger(size) || size < 1) {
    throw new RangeError(`a segment has a whole number of ids, at least one, not ${size}`);
  }
  return yield* retried(zk, function* () {
    for (;;) {
      const { data, stat } = yield* zk.getData(path);
      requireComparable(path, stat.version);
      const before = counterValue(data);
      const last = before + size;
      if (!Number.isSafeInteger(last)) throw new RangeError(`the counter ${path} is used up`);
      try {
        const { stat: written } = yield* zk.setData(path, String(last), stat.version);
        return { first: before + 1, last, zxid: zxidFrom(written.mzxid) };
      } catch (error) {
        if (!hasCode(error, 'BadVersion')) throw error;
      }
    }
  });
}
