/** An epoch ends when the counter of its zxids is used up. Then the leader steps down, and the ensemble goes on in the next one. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { workloads } from '../../workloads/index.ts';

test('epochs of 40 transactions, with faults, judged by all checkers', () => {
  const workload = workloads.get('register') as Workload;
  const plan = generatePlan({
    ...{ seed: '40e', workload, nemesis: ['partition-one', 'kill'], nodes: 3, concurrency: 4 },
    ...{ timeLimitMs: 12_000, world: 'simulation' },
  });
  const cluster = { ...plan.cluster, txnsPerEpoch: 40 };
  const settings = { now: () => Date.now(), commit: null };
  const { result, recording } = runSimulated({ ...plan, cluster }, workload, settings);
  expect([result.verdict, ...result.reasons].join('\n')).toBe('pass');
  const ends = [...recording.events.values()]
    .flat()
    .filter(({ cause }) => cause?.code === 'zxids-used-up');
  expect(ends.length).toBeGreaterThan(2);
});
