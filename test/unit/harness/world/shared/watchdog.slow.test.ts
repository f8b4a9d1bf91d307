import { expect, test } from 'vitest';
import { generatePlan } from '../../../../../src/harness/generate/generator.ts';
import { runSimulated } from '../../../../../src/harness/run/one-run.ts';
import { driveWatched } from '../../../../../src/harness/world/shared/watchdog.ts';
import { counter } from '../../../../../workloads/counter/workload.ts';

test('a core with an endless loop ends its run, and the next run has its usual trace', () => {
  const size = { nodes: 3, concurrency: 2, timeLimitMs: 500 };
  const plan = generatePlan({
    seed: '1',
    workload: counter,
    nemesis: [],
    world: 'simulation',
    ...size,
  });
  const settings = { now: Date.now, commit: null };
  const before = runSimulated(plan, counter, settings).result;
  const makeServer = () => ({
    step() {
      for (;;);
    },
  });
  const { result } = runSimulated(plan, counter, { ...settings, makeServer, stepLimitMs: 100 });
  expect(result.verdict).toBe('harness-error');
  expect(result.sentence).toMatch(/did not return for 100 ms of real time, at \d+ ms of simulated/);
  expect(runSimulated(plan, counter, settings).result.traceHash).toBe(before.traceHash);
});

test('many slow steps are no endless loop', () => {
  let steps = 0;
  const drive = (isDone) => {
    for (; !isDone(); steps++) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  };
  const world = { isResumable: true, nowNs: () => 0, drive };
  expect(driveWatched(world, () => steps === 60, 5000)).toBeUndefined();
});
