/** All clients of some simulated plans have a chroot. The checkers compare what they see with the disks of the servers. */
import { expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { drawSettings } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { workloads } from '../../workloads/index.ts';

test('some plans have one', () => {
  const drawn = Array.from({ length: 200 }, (_, seed) =>
    drawSettings(prngStream(`${seed}`, 'settings'), false),
  );
  const count = drawn.filter(({ clientsHaveChroot }) => clientsHaveChroot === 1).length;
  expect(count).toBeGreaterThan(5);
  expect(count).toBeLessThan(50);
});

test.each(['register', 'tree'])('%s passes, and its writes are found on the disks', (name) => {
  const workload = workloads.get(name) as Workload;
  const plan = generatePlan({
    ...{ seed: 'c1', workload, nemesis: ['kill'], nodes: 3, concurrency: 4 },
    ...{ timeLimitMs: 4000, world: 'simulation' },
  });
  const cluster = { ...plan.cluster, clientsHaveChroot: 1 };
  const settings = { now: () => Date.now(), commit: null };
  const { result } = runSimulated({ ...plan, cluster }, workload, settings);
  expect(result).toMatchObject({ verdict: 'pass' });
  const durability = result.checks.find(({ checker }) => checker === 'durability');
  expect(durability?.looked).toBeGreaterThan(0);
});
