/** Counters that have to be right in the end: histories drawn with known sums, and each way to be wrong. */
import { describe, expect, test } from 'vitest';
import { type Prng, prngStream } from '../../../../src/base/prng.ts';
import type { HistoryEntry, Operation } from '../../../../src/checker/history.ts';
import { checkGCounter, checkPnCounter } from '../../../../src/checker/jepsen/final-counter.ts';
import { reachableSums } from '../../../../src/checker/jepsen/reachable-sums.ts';
import { pairOperations } from '../../../../src/checker/pairing.ts';
import { Clients } from './clients.ts';

type Line = readonly [process: number, type: HistoryEntry['type'], f: string, value?: unknown];

const operations = (...lines: readonly Line[]): readonly Operation[] =>
  pairOperations(
    lines.map(([process, type, f, value], index) => {
      return { index, time: index * 1e6, process, type, f, value };
    }),
  );

/** 10 is certain, and +3, -5 and +3 are possible. The first read is not a final one. */
const withFinalRead = (value: unknown): readonly Operation[] =>
  operations(
    [0, 'invoke', 'add', 12],
    [0, 'ok', 'add', 12],
    [0, 'invoke', 'add', 100],
    [0, 'fail', 'add', 100],
    [1, 'invoke', 'read'],
    [1, 'ok', 'read', 77],
    [1, 'invoke', 'add', -2],
    [1, 'ok', 'add', -2],
    [2, 'invoke', 'add', 3],
    [2, 'info', 'add', 3],
    [3, 'invoke', 'add', -5],
    [4, 'invoke', 'add', 3],
    [1, 'invoke', 'read'],
    [1, 'ok', 'read', value],
  );

describe('final reads', () => {
  test('any subset of the adds without an answer may count, and nothing else', () => {
    const allowed = Array.from({ length: 30 }, (_, value) => value).filter(
      (value) => checkPnCounter(withFinalRead(value)).verdict === 'pass',
    );
    expect(allowed).toEqual([5, 8, 10, 11, 13, 16]);
  });

  test('the message names the read and the possible sums', () => {
    const { summary, anomalies } = checkPnCounter(withFinalRead(12));
    expect(summary).toBe(
      'read by process 1 at 0.013 s got 12; the acknowledged adds sum to 10, and with some of the 3 ' +
        'adds that got no response, the sum may be some from 5 to 16 (1 × impossible-sum)',
    );
    expect(anomalies[0]?.entries).toEqual([12, 13]);
  });

  test.each([null, 10.5])('%j is not a sum', (value) => {
    expect(checkPnCounter(withFinalRead(value)).verdict).toBe('violation');
  });

  test('a g-counter only grows', () => {
    const { verdict, summary } = checkGCounter(withFinalRead(10));
    expect(verdict).toBe('unknown');
    expect(summary).toContain('entry 6: add of a g-counter takes a natural number, not -2');
  });

  test('without a final read nothing was judged', () => {
    expect(checkPnCounter(withFinalRead(10).slice(0, -1)).verdict).toBe('not-exercised');
    const isFinal = ({ invoke }: Operation): boolean => invoke.index === 4;
    expect(checkPnCounter(withFinalRead(10), { isFinal }).verdict).toBe('violation');
  });
});

describe('reachable sums', () => {
  test('they are the sums of all subsets, tried one by one', () => {
    const prng = prngStream('counter', 'sums');
    for (let round = 0; round < 500; round++) {
      const largest = prng.pick([2, 5, 40]);
      const others = Array.from({ length: prng.int(0, 8) }, () => prng.int(-largest, largest));
      const sums = new Set([7]);
      for (const other of others) for (const sum of [...sums]) sums.add(sum + other);
      const found = reachableSums(7, others);
      const values = Array.from({ length: 670 }, (_, at) => at - 330);
      const wrong = values.filter((value) => found.has(value) !== sums.has(value));
      expect(wrong, `7 and some of ${others}`).toEqual([]);
    }
  });

  test('they are text with few ranges, and a hull with many', () => {
    expect(reachableSums(10, [1, 1, 5]).text()).toBe('10 to 12 or 15 to 17');
    expect(reachableSums(0, [5, 10]).text()).toBe('0 to 15 in steps of 5');
    expect(reachableSums(0, [1, 10, 100]).text()).toBe(
      '0 or 1 or 10 or 11 or 100 or 101 or 110 or 111',
    );
  });

  test('100 000 adds without an answer take a moment, and too many sums stay open', () => {
    const many = Array.from({ length: 100_000 }, (_, at) => (at % 10) - 5);
    const sums = reachableSums(0, many);
    expect([sums.has(100_000), sums.has(100_001), sums.has(-150_000)]).toEqual([true, false, true]);
    const sparse = reachableSums(
      0,
      Array.from({ length: 30 }, (_, at) => 3 ** at),
    );
    expect(sparse.has(2)).toBeUndefined();
    expect(sparse.has(-1)).toBe(false);
  });
});

describe('a simulated counter', () => {
  /** All amounts are multiples of 3, so that no sum is next to another one. */
  const draw = (prng: Prng, isRight: boolean): readonly Operation[] => {
    const clients = new Clients(prng, 6);
    let sum = 0;
    clients.run(prng.int(5, 200), () => {
      if (prng.chance(300)) return { f: 'read', handle: () => prng.int(0, sum + 100) };
      const value = 3 * prng.int(-9, 9);
      const isRefused = prng.chance(100);
      const handle = (): void => {
        if (!isRefused) sum += value;
      };
      return { f: 'add', value, isRefused, handle };
    });
    clients.ask({ f: 'read', handle: () => (isRight ? sum : sum + prng.pick([-1, 1])) });
    return pairOperations(clients.entries);
  };

  test.each([
    [true, 'pass'],
    [false, 'violation'],
  ])('the last read is right: %j', (isRight, verdict) => {
    for (let at = 0; at < 500; at++) {
      const operations = draw(prngStream('counter', `${at}`), isRight);
      const isFinal = (read: Operation): boolean => read === operations.at(-1);
      const result = checkPnCounter(operations, { isFinal });
      expect(result.verdict, `history ${at}: ${result.summary}`).toBe(verdict);
    }
  });
});
