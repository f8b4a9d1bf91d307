/**
 * Real processes on a real disk: servers are killed with SIGKILL under load, one at a time or all at
 * once. Nothing acknowledged may be lost, and every restart must serve.
 */

import { expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Plan, PlanFault } from '../../src/harness/plan/plan.ts';
import type { RunOutcome } from '../../src/harness/run/one-run.ts';
import { runPlan } from '../../src/harness/run/one-run.ts';
import { ProcessWorld } from '../../src/harness/world/process/process-world.ts';
import { umpireProcesses } from '../../src/systems/zookeeper/system.ts';
import { workloads } from '../../workloads/index.ts';
import { decided } from '../support/harness/decided.ts';
import { timed } from '../support/harness/fault-timing.ts';
import { sized } from '../support/setup/size.ts';

function planWith(kind: 'kill' | 'kill-all', count: number, periodMs: number): Plan {
  const workload = workloads.get('register');
  if (workload === undefined) throw new Error('there is no register workload');
  const plan = generatePlan({
    seed: `4b111${count}`,
    workload,
    nemesis: ['none'],
    nodes: 3,
    concurrency: 5,
    timeLimitMs: count * periodMs + 2000,
    world: 'process',
  });
  const faults = Array.from({ length: count }, (_, index): PlanFault => {
    const target = kind === 'kill' ? { pick: index % 2 === 0 ? 'leader' : 'any' } : { pick: 'all' };
    return {
      id: `f${index}`,
      kind,
      target: target as PlanFault['target'],
      params: {},
      ...timed(1000 + index * periodMs, 300),
    };
  });
  return { ...plan, faults };
}

async function run(plan: Plan): Promise<RunOutcome> {
  const world = new ProcessWorld({
    cluster: plan.cluster,
    seed: plan.seed,
    system: umpireProcesses(await bundleServer({})),
  });
  const workload = workloads.get(plan.workload);
  if (workload === undefined) throw new Error(`there is no workload ${plan.workload}`);
  const settings = { now: () => Date.now(), commit: null };
  return await new Promise((done) => runPlan(plan, world, workload, settings, done));
}

function expectNothingLost({ result }: RunOutcome, kills: number): void {
  expect(
    result.faults.filter(
      ({ verified, healVerified }) => verified !== undefined && healVerified !== undefined,
    ),
  ).toHaveLength(kills);
  const acknowledged = result.checks.find(({ checker }) => checker === 'durability');
  expect(acknowledged?.looked).toBeGreaterThan(kills);
  expect(`${result.verdict}: ${result.sentence}`).toMatch(/^pass/);
}

test.each([
  ['kill', sized(2, 50), 3500],
  ['kill-all', sized(1, 20), 5500],
])('%s, %i times', async (kind, count, periodMs) => {
  const plan = planWith(kind, count, periodMs);
  const outcome = await decided(
    () => run(plan),
    ({ result }) => result.verdict === 'unknown',
  );
  expectNothingLost(outcome, count);
});
