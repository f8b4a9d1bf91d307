/** A decided run ends early, and its first lines lead to the cause. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulatorOf } from '../../support/programs/test-files.ts';

const FILE = join(import.meta.dirname, '../../support/programs/early-end/umpire.mjs');
const LIMIT_MS = 90_000;

async function runOf(name, nemesis = ['pause'], options = {}) {
  const run = await simulatorOf(FILE, nemesis, name);
  const sizes = { nodes: 1, concurrency: 1, timeLimitMs: LIMIT_MS, hasPhases: true };
  const { result } = await run('1', { ...sizes, file: FILE, ...options });
  return { ...result, share: (result.faults.at(-1)?.requested ?? 0) / (LIMIT_MS * 1e6) };
}

test.each([
  ['asserts', /^Assertion broken/],
  ['ids', /^Duplicate: the id 1/],
  ['repeats', /^Duplicate: add 5 /],
  ['loses', /^Acknowledged write lost: 1 of/],
])('the run of %s ends early', async (name, sentence) => {
  const result = await runOf(name);
  expect(result.sentence).toMatch(sentence);
  expect(result.share).toBeLessThan(0.8);
});

test('a system that only lags gets the whole run', async () => {
  const { verdict, sentence, share } = await runOf('lags');
  expect(verdict, sentence).toBe('pass');
  expect(share).toBeGreaterThan(0.8);
});

test('an early end is never a pass', async () => {
  const { verdict, sentence } = await runOf('forgets');
  expect([verdict, sentence]).toEqual(['unknown', expect.stringContaining('stopped early')]);
});

const SHORT = { timeLimitMs: 4000, hasPhases: false };

test('a check that asserts gets the operation at which it begins to fail', async () => {
  const { reasons } = await runOf('answers', ['pause'], SHORT);
  expect(reasons.join('\n')).toMatch(/clients saw: client 0: generate 5 → 1, ok/);
});

test('a write that a later restart repeats names that restart', async () => {
  const { reasons } = await runOf('repeats-at-start', ['kill'], SHORT);
  expect(reasons[2]).toMatch(/kill.* affected node 1/);
});

test('each kind of anomaly is counted, and the checker says what it checks', async () => {
  const { reasons } = await runOf('loses-and-repeats', ['pause'], SHORT);
  expect(reasons.join('\n')).toMatch(
    /which checks that each element .*; it found \d+ × element-twice, 1 × element-lost/,
  );
});

test('a draw function that fails during the run is named, and is no violation', async () => {
  const { verdict, sentence } = await runOf('draw-fails', ['pause'], {
    ...SHORT,
    timeLimitMs: 20_000,
  });
  expect(verdict).toBe('harness-error');
  expect(sentence).toContain('draw() of the workload draw-fails failed: too far');
});
