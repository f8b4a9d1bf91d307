import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { prngStream } from '../../../src/base/prng.ts';
import { TransientMap } from '../../../src/base/transient-map.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as (options?: { readonly type: 'minor' }) => void;

describe('a transient map', () => {
  it('has the entries of a Map, in the same order', () => {
    const prng = prngStream('5eed', 'transient-map');
    const map = new TransientMap<number, number>();
    const expected = new Map<number, number>();
    const removals: Array<readonly [boolean, boolean]> = [];
    for (let turn = 0; turn < 10_000; turn++) {
      const key = prng.int(0, 50);
      if (prng.chance(500)) {
        map.set(key, turn);
        expected.set(key, turn);
      } else {
        removals.push([map.delete(key), expected.delete(key)]);
      }
      if (turn % 100 === 0) expect([...map]).toEqual([...expected]);
    }
    expect(removals.every(([actual, wanted]) => actual === wanted)).toBe(true);
    for (const key of [0, 1, 2, 3, 99]) {
      expect(map.get(key)).toBe(expected.get(key));
      expect(map.has(key)).toBe(expected.has(key));
    }
    expect([...map.keys()]).toEqual([...expected.keys()]);
    expect([...map.values()]).toEqual([...expected.values()]);
    expect(map.size).toBe(expected.size);
    map.clear();
    expect([...map]).toEqual([]);
  });

  it('does not keep removed entries until all memory is collected', () => {
    const usedMb = (): number => {
      collect({ type: 'minor' });
      return process.memoryUsage().heapUsed / 2 ** 20;
    };
    const map = new TransientMap<number, readonly number[]>();
    map.set(-1, []);
    // The first table reaches the old generation.
    collect();
    collect();
    const beforeMb = usedMb();
    for (let key = 0; key < 40_000; key++) {
      map.set(key, new Array<number>(100).fill(key));
      map.delete(key - 100);
      if (key % 1000 === 0) collect({ type: 'minor' });
    }
    // A Map keeps 25 MB here.
    expect(usedMb() - beforeMb).toBeLessThan(8);
  });
});
