/** Large values reach the limits in bytes: on real servers for the memory, and in simulation under crashes. */

import { expect, onTestFinished, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { bundleServer } from '../../src/build/bundle.ts';
import { zk } from '../../src/client/core/zk.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import type { Evidence } from '../../src/systems/zookeeper/facts/evidence.ts';
import { Ensemble } from '../../tools/bench/large/servers.ts';
import { workloads } from '../../workloads/index.ts';
import { sized } from '../support/setup/size.ts';

const value = new Uint8Array(500_000);

const WRITES = sized(100, 2000);

test('writes of 500 kB with a joining follower need at most 400 MB on each server', async () => {
  const roles = ['participant', 'participant', 'participant'];
  const ensemble = await Ensemble.make('umpire', await bundleServer({}), roles);
  onTestFinished(() => ensemble.remove());
  await Promise.all([ensemble.start(1), ensemble.start(2)]);
  const { clientPort } = await ensemble.leader();
  const client = await ZooKeeper.connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 40_000 });
  onTestFinished(() => client.close());
  const write = async (count: number): Promise<void> => {
    for (let done = 0; done < count; done++) await client.setData('/', value);
  };
  await write(0.6 * WRITES);
  await Promise.all([ensemble.start(3), write(0.2 * WRITES), write(0.2 * WRITES)]);
  for (const number of [1, 2, 3]) expect(ensemble.peakBytes([number])).toBeLessThan(400e6);
});

test('the model explains synchronizations from a window that is limited by bytes', () => {
  const register = workloads.get('register') as Workload;
  const workload: Workload = {
    ...register,
    *operation(...args) {
      yield* zk.setData('/', value);
      return yield* register.operation(...args);
    },
  };
  let count = 0;
  for (const seed of sized(['b1'], ['b1', 'b2'])) {
    const plan = generatePlan({
      ...{ seed, workload, nemesis: ['kill', 'power-loss'], nodes: 3 },
      ...{ concurrency: 2, timeLimitMs: 8000, world: 'simulation' },
    });
    const cluster = { ...plan.cluster, commitLogCount: 500 };
    const settings = { now: () => Date.now(), commit: null };
    const { result, recording } = runSimulated({ ...plan, cluster }, workload, settings);
    expect([seed, result.verdict, ...result.reasons].join('\n')).toBe(`${seed}\npass`);
    const events = [...(recording.events as Evidence['events']).values()].flat();
    count += events.filter(({ args }) => 'windowStart' in args).length;
  }
  expect(count).toBeGreaterThan(0);
});
