/** Whole runs of Umpire's servers under real disk faults. They pass, but not if a system call for flushes is removed. */

import { describe, expect, test } from 'vitest';
import type { SourcePatch } from '../../src/build/bundle.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runPlan } from '../../src/harness/run/one-run.ts';
import { bundleOnce } from '../../src/harness/support/bundles.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { umpireProcesses } from '../../src/systems/zookeeper/system.ts';
import { workloads } from '../../workloads/index.ts';
import { cannotMount } from '../support/disk/disks.ts';
import { decidedResult } from '../support/harness/decided.ts';
import { sized } from '../support/setup/size.ts';

async function run(
  name: string,
  faults: readonly string[],
  patches: readonly SourcePatch[],
): Promise<RunResult> {
  const system = umpireProcesses(
    await bundleOnce({ name, entryPoint: 'src/server/main.ts', patches: () => patches }),
  );
  // In a script each fault meets servers that work. A drawn one may meet a server that still recovers.
  const script = faults.map((fault) => ({
    fault,
    ...(fault.endsWith('-all') ? {} : { target: 'leader' }),
    forMs: 1500,
  }));
  const workload = { ...workloads.get('counter'), script } as Workload;
  const plan = generatePlan({
    seed: '5eed',
    workload,
    nemesis: [],
    nodes: 3,
    concurrency: 2,
    timeLimitMs: sized(4000, 10_000),
    world: 'process',
  });
  return await decidedResult(
    () =>
      new Promise<RunResult>((done) => {
        const world = new ProcessWorld({ system, cluster: plan.cluster, seed: plan.seed });
        runPlan(plan, world, workload, { now: Date.now }, ({ result }) => done(result));
      }),
  );
}

describe.skipIf(cannotMount)('three servers', () => {
  test('pass power losses, and full, failing and slow disks', async () => {
    const faults = ['slow-disk', 'disk-error', 'disk-full', 'power-loss', 'power-loss-all'];
    const { verdict, sentence } = await run('correct', faults, []);
    expect(verdict, sentence).toBe('pass');
  });

  // removed-flushes.test.ts removes the other system calls.
  test('fail without fsync', async () => {
    const file = 'src/server/runtime/disk/files.ts';
    const patch = { file, find: 'await handle.sync();', replacement: '' };
    const { verdict, sentence } = await run('fsync', ['power-loss-all'], [patch]);
    expect(verdict, sentence).toBe('violation');
  });
});
