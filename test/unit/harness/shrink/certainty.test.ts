import { expect, test } from 'vitest';
import type { Certainty, RunResult } from '../../../../src/harness/interfaces/result.ts';
import type { Fork } from '../../../../src/harness/plan/fork.ts';
import { certainties, describeCertainty } from '../../../../src/harness/shrink/certainty.ts';

const anomaly = { kind: 'lost', message: 'it is lost', entries: [], time: 9e9 };
const result = {
  seed: '5eed',
  checks: [{ checker: 'one', verdict: 'violation', anomalies: [anomaly] }],
  faults: [
    { requested: 1e9, applied: 1e9 },
    { requested: 4e9, applied: 4.002e9 },
    { requested: 11e9, applied: 11e9 },
  ],
} as unknown as RunResult;

/** What is known after each fork. */
const search = (fails: (fork: Fork) => boolean) => [...certainties(result, 12e9, fails)];

test.each([
  [4.001e9, '4.002 s', 12],
  [1e9 + 1, '1.000 s', 20],
])('the moment of a fault takes few forks: %d', (momentNs, text, forks) => {
  const known = search(({ time }) => time >= momentNs);
  expect(describeCertainty(known.at(-1) as Certainty)).toBe(
    `the failure became certain at ${text}: 10 of 10 reruns from then on fail`,
  );
  expect(known).toHaveLength(forks);
});

test.each([
  [4.004e9, '4.004 s'],
  [4.8e9, '4.001 s'],
])('a moment inside a fault that is applied at %d agrees with its date', (applied, text) => {
  const certainty = { time: 4.001e9, curve: [{ time: 4.001e9, failed: 10, runs: 10 }] };
  expect(describeCertainty(certainty, [{ requested: 4e9, applied }])).toContain(`at ${text}:`);
});

test.each([0.3e9, 2.5e9, 6.789e9, 10e9])('another moment is found within 10 ms: %d', (momentNs) => {
  const { time } = search((fork) => fork.time >= momentNs).at(-1) as Certainty;
  expect(time).toBeGreaterThanOrEqual(momentNs);
  expect(time).toBeLessThanOrEqual(momentNs + 10e6);
});

test('a time at which the first forks failed by chance is given up', () => {
  let luckyForks = 4;
  const known = search(({ time }) => time >= 6e9 || (time > 4e9 && luckyForks-- > 0));
  expect(known.some((one) => one?.time === 4.002e9 + 1000)).toBe(true);
  expect(known.at(-1)?.time).toBeGreaterThanOrEqual(6e9);
});

test.each([true, false])('there is no moment if every fork gives %s', (isFailed) => {
  expect(new Set(search(() => isFailed))).toEqual(new Set([undefined]));
});

test('a search that is cut short names a span of at most a second', () => {
  const first = search(({ time }) => time >= 6.789e9).find(Boolean) as Certainty;
  expect(describeCertainty(first)).toBe(
    'the failure became certain between 6.501 s and 7.126 s: 4 of 4 later reruns fail',
  );
});
