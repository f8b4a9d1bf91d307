/** Learners far behind their leader get its log instead of a snapshot, under crashes. */

import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { workloads } from '../../workloads/index.ts';
import { sized } from '../support/setup/size.ts';

const workload = workloads.get('register') as Workload;
const seeds = Array.from({ length: sized(6, 24) }, (_, index) => `d1f${index.toString(16)}`);

/** The events of each server. `snapshotSizeFactor`: a leader sends its log if that is smaller than so many snapshots. */
function run(seed: string, timeLimitMs: number, snapshotSizeFactor: number) {
  const plan = generatePlan({
    ...{ seed, workload, nemesis: ['kill', 'power-loss', 'partition-one', 'kill-all'], nodes: 3 },
    ...{ concurrency: 4, timeLimitMs, world: 'simulation' },
  });
  const cluster = { ...plan.cluster, commitLogCount: 3, snapCount: 60, snapshotSizeFactor };
  const settings = { now: () => Date.now(), commit: null };
  const { result, recording } = runSimulated({ ...plan, cluster }, workload, settings);
  expect([seed, result.verdict, ...result.reasons].join('\n')).toBe(`${seed}\npass`);
  return [...(recording.events as Evidence['events']).values()];
}

test('the log of the leader brings learners up to date', () => {
  let count = 0;
  for (const seed of seeds) {
    for (const { act, args } of run(seed, 8000, 100).flat()) {
      if (act === 'SyncChosen' && args.history !== undefined) count++;
    }
  }
  expect(count).toBeGreaterThan(seeds.length);
});

test('a server whose log begins with the snapshot of an earlier leader brings learners up to date', () => {
  let count = 0;
  for (const seed of seeds) {
    for (const events of run(seed, 12_000, 0.33)) {
      const installed = events.findIndex(({ act }) => act === 'SnapshotInstalled');
      if (installed < 0) continue;
      count += events.slice(installed).filter(({ act }) => act === 'SyncChosen').length;
    }
  }
  expect(count).toBeGreaterThan(seeds.length / 2);
});
