import { expect, test } from 'vitest';
import { Polling } from '../../../src/server/runtime/polling.ts';

/** Work of 0.01 ms comes `count` times, each `gapMs` after the last one. Returns how often polling followed. */
function pollsOf(polling: Polling, count: number, gapMs: (index: number) => number, isOne = true) {
  let nowMs = 0;
  let polls = 0;
  for (let index = 0; index < count; index++) {
    nowMs += gapMs(index);
    polling.worked(nowMs, nowMs + 0.01, isOne);
    nowMs += 0.01;
    if (polling.goesOn) polls++;
  }
  return { polls, nowMs };
}

test('polling begins after eight quick requests, and ends a tenth of a millisecond after the last', () => {
  const polling = new Polling(2);
  const { polls, nowMs } = pollsOf(polling, 100, () => 0.05);
  expect(polls).toBe(92);
  expect(polling.looked(nowMs + 0.06)).toBeCloseTo(0.06);
  expect(polling.goesOn).toBe(true);
  expect(polling.looked(nowMs + 0.11)).toBeCloseTo(0.05);
  expect(polling.goesOn).toBe(false);
});

test('it also ends if the clock stands still', () => {
  const polling = new Polling(2);
  const { nowMs } = pollsOf(polling, 100, () => 0);
  let looks = 0;
  for (; polling.goesOn && looks < 10_000; looks++) polling.looked(nowMs);
  expect(looks).toBe(500);
});

test('one slow request in twenty does not end it', () => {
  const { polls } = pollsOf(new Polling(2), 100, (index) => (index % 20 === 0 ? 5 : 0.05));
  expect(polls).toBe(92);
});

test.each([
  ['a client on another machine', 2, () => 0.2, true],
  ['requests of which each third is slow', 2, (index: number) => (index % 3 ? 0.05 : 1), true],
  ['several clients at once', 2, () => 0.05, false],
  ['one processor', 1, () => 0.05, true],
])('there is no polling with %s', (_, processorCount, gapMs, isOne) => {
  expect(pollsOf(new Polling(processorCount), 100, gapMs, isOne).polls).toBe(0);
});
