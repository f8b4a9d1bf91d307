import { afterEach, expect, test, vi } from 'vitest';
import { Meter } from '../../../../src/jobs/engine/meter.ts';
import { contextFor } from '../../../../src/jobs/engine/run-context.ts';

afterEach(() => vi.useRealTimers());

function open(total, leastMs) {
  const shares = [];
  const progress = { update: (_, { share }) => shares.push(share), line() {} };
  const meter = new Meter(contextFor({}, { progress }), total, leastMs);
  return { meter, shares, update: (share) => meter.context.progress.update('', { share }) };
}

test('the share of a step counts by its weight, and never falls', () => {
  const { meter, shares, update } = open(4);
  meter.step(1);
  update(0.5);
  meter.step(3);
  for (const share of [undefined, 0.5, 0.25, 1]) update(share);
  meter.step();
  update(1);
  expect(shares).toEqual([0.125, 0.25, 0.625, 0.625, 1, 1]);
});

test('a job with a budget is not done before its time is over', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const { meter, shares, update } = open(1, 10_000);
  meter.step();
  vi.advanceTimersByTime(2_500);
  update(1);
  expect(shares).toEqual([0.25]);
});

test('a caller that has only update and line gets no details', () => {
  const lines = [];
  const progress = { update() {}, line: (text) => lines.push(text) };
  const { context } = new Meter(contextFor({}, { progress }), 1);
  context.progress.detail('detail');
  context.progress.line('line');
  expect(lines).toEqual(['line']);
});

test('a timed step follows its work, and is never ahead of its expected time', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const { meter, shares } = open(20_000);
  const { progress } = meter.timedStep(10_000);
  vi.advanceTimersByTime(2_000);
  progress.update('', { share: 0.9 });
  vi.advanceTimersByTime(20_000);
  progress.update('', { share: 0.5 });
  expect(shares).toEqual([0.1, 0.25]);
});
