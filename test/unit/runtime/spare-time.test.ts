import { expect, test } from 'vitest';
import { SpareTime } from '../../../src/server/runtime/spare-time.ts';

function work(ms: number): void {
  const endMs = process.cpuUsage().user / 1000 + ms;
  while (process.cpuUsage().user / 1000 < endMs);
}

test('a thread that works all the time has none to spare, until it waits again', async () => {
  const spareTime = new SpareTime();
  expect(spareTime.hasSome).toBe(true);
  work(30);
  expect(spareTime.hasSome).toBe(false);
  await new Promise((waited) => {
    setTimeout(waited, 500);
  });
  expect(spareTime.hasSome).toBe(true);
});

test('time for flushes is not work', () => {
  const spareTime = new SpareTime();
  work(30);
  spareTime.waited(60_000);
  expect(spareTime.hasSome).toBe(true);
});
