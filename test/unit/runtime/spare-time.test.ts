import { setTimeout } from 'node:timers/promises';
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
  await setTimeout(500);
  expect(spareTime.hasSome).toBe(true);
});

test('time for flushes is not work', () => {
  const spareTime = new SpareTime();
  work(30);
  spareTime.waited(60_000);
  expect(spareTime.hasSome).toBe(true);
});

/** Another thread does twenty flushes, while this one does something else. */
async function handOver(spareTime: SpareTime, meanwhile: () => unknown): Promise<void> {
  for (let count = 0; count < 20; count++) {
    const ended = spareTime.handedOver();
    await meanwhile();
    ended();
  }
}

/** How many flushes a thread does itself, although it works all the time. */
function ownFlushes(spareTime: SpareTime): number {
  let count = 0;
  for (; count < 100; count++) {
    // The first look ends the time in which the thread has slept.
    for (let look = 0; look < 2 && spareTime.hasSome; look++) work(11);
    if (!spareTime.hasSome) break;
    spareTime.flushed(0);
  }
  return count;
}

test('a busy thread that only sleeps during the flushes of another one does the next ones itself', async () => {
  const spareTime = new SpareTime();
  await handOver(spareTime, () => setTimeout(20));
  expect(ownFlushes(spareTime)).toBe(12);
  await handOver(spareTime, () => work(1));
  expect(ownFlushes(spareTime)).toBe(0);
});
