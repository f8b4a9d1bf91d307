import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import {
  type Balancer,
  type Candidate,
  consistentHash,
  leastActive,
  roundRobin,
  weightedRandom,
} from '../../../../src/api/discovery.ts';
import { prngStream } from '../../../../src/base/prng.ts';

const provider = (name: string, weight = 1, active = 0): Candidate => ({
  address: name,
  weight,
  active,
});

/** How many of so many calls go to each provider. */
function spread(
  balance: Balancer,
  candidates: readonly Candidate[],
  calls: number,
): Record<string, number> {
  const prng = prngStream('balance', 'spread');
  const random = (): number => prng.int(0, 999_999) / 1e6;
  const counts: Record<string, number> = {};
  for (let call = 0; call < calls; call++) {
    const { address } = balance(candidates, { key: `key-${call}`, random });
    counts[address] = (counts[address] ?? 0) + 1;
  }
  return counts;
}

function expectShares(counts: Record<string, number>, shares: Record<string, number>): void {
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  for (const [name, share] of Object.entries(shares)) {
    expect((counts[name] ?? 0) / total, name).toBeGreaterThan(share - 0.03);
    expect((counts[name] ?? 0) / total, name).toBeLessThan(share + 0.03);
  }
}

describe('weightedRandom', () => {
  const [a, b, c] = [provider('a', 5), provider('b', 3), provider('c', 2)];

  test('shares the calls by weight', () => {
    expectShares(spread(weightedRandom(), [a, b, c], 10_000), { a: 0.5, b: 0.3, c: 0.2 });
  });

  test('shares the calls of a provider that has left by the weights of the others', () => {
    expectShares(spread(weightedRandom(), [b, c], 10_000), { b: 0.6, c: 0.4 });
  });

  test('chooses by the random number alone, also at its ends', () => {
    const choose = (random: number): string =>
      weightedRandom()([a, b, c], { random: () => random }).address;
    expect([0, 0.499, 0.5, 0.799, 0.8, 0.9999999].map(choose).join('')).toBe('aabbcc');
  });
});

describe('roundRobin', () => {
  const order = (balance: Balancer, candidates: readonly Candidate[], calls: number): string =>
    Array.from({ length: calls }, () => balance(candidates, { random: () => 0 }).address).join('');

  test('takes turns by weight, without bursts', () => {
    const candidates = [provider('a', 5), provider('b'), provider('c')];
    expect(order(roundRobin(), candidates, 14)).toBe('aabacaaaabacaa');
  });

  test('goes on by weight when a provider leaves and comes back', () => {
    const balance = roundRobin();
    const [a, b, c] = [provider('a', 2), provider('b'), provider('c')];
    order(balance, [a, b, c], 7);
    expectShares(spread(balance, [a, b], 3000), { a: 2 / 3, b: 1 / 3 });
    expectShares(spread(balance, [a, b, c], 4000), { a: 1 / 2, b: 1 / 4, c: 1 / 4 });
  });
});

describe('leastActive', () => {
  test('chooses the provider with the fewest open calls', () => {
    const candidates = [provider('a', 9, 2), provider('b', 1, 1), provider('c', 9, 3)];
    expect(spread(leastActive(), candidates, 100)).toEqual({ b: 100 });
    expect(spread(leastActive(), [candidates[0] as Candidate, provider('c', 9, 3)], 100)).toEqual({
      a: 100,
    });
  });

  test('breaks ties by weight', () => {
    const candidates = [provider('a', 3, 1), provider('b', 1, 1), provider('c', 9, 2)];
    expectShares(spread(leastActive(), candidates, 10_000), { a: 0.75, b: 0.25, c: 0 });
  });
});

describe('consistentHash', () => {
  const all = Array.from({ length: 5 }, (_, index) => provider(`10.0.0.${index + 1}:20880`));
  const keys = Array.from({ length: 5000 }, (_, index) => `customer-${index}`);
  const choices = (candidates: readonly Candidate[]): string[] => {
    const balance = consistentHash();
    return keys.map((key) => balance(candidates, { key, random: () => 0 }).address);
  };

  test('gives every provider a fair share', () => {
    const counts = spread(consistentHash(), all, 10_000);
    expect(Object.keys(counts)).toHaveLength(5);
    expect(Math.min(...Object.values(counts))).toBeGreaterThan(1400);
    expect(Math.max(...Object.values(counts))).toBeLessThan(2700);
  });

  test('moves only the keys of the provider that leaves', () => {
    const before = choices(all);
    const gone = all[2] as Candidate;
    const after = choices(all.filter((one) => one !== gone));
    const moved = before.filter((address, index) => address !== after[index]);
    expect(moved.length).toBeGreaterThan(500);
    expect(new Set(moved)).toEqual(new Set([gone.address]));
  });

  /** Dubbo's rule in the plainest way: all points of all providers on one sorted circle. */
  test('chooses as Dubbo does', () => {
    const number = (text: string, at: number): number =>
      createHash('md5').update(text).digest().readUInt32LE(at);
    const circle = all
      .flatMap(({ address }) =>
        Array.from({ length: 160 }, (_, index) => ({
          address,
          point: number(`${address}${Math.floor(index / 4)}`, 4 * (index % 4)),
        })),
      )
      .sort((a, b) => a.point - b.point);
    const expected = keys.map((key) => {
      const at = number(key, 0);
      return (circle.find(({ point }) => point >= at) ?? circle[0])?.address;
    });
    expect(choices(all)).toEqual(expected);
  });

  test('needs a key', () => {
    expect(() => consistentHash()(all, { random: () => 0 })).toThrow(/give call\(\) a key/);
  });
});
