/** Runs a single plan. It always has a result, also after an interrupt. */

import type { WorldName } from '../../harness/interfaces/world.ts';
import { INTERRUPTED } from '../../harness/judge/judge.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { lostRun } from '../../harness/run/one-run.ts';
import type { Engine } from '../engine/engine.ts';
import { describeNodes, type FinishedRun, type RunContext } from '../engine/run-context.ts';
import type { WorkerPool } from '../engine/worker-pool.ts';
import { type RunAllOptions, runAll } from './run-all.ts';
import type { RunGroup } from './run-group.ts';

export function carryOut(
  plan: Plan,
  world: WorldName,
  context: RunContext,
  group?: RunGroup,
): Promise<FinishedRun> {
  const { workload, seed } = plan;
  const subject = plan.search?.name ?? describeNodes(plan);
  if (world === 'simulation')
    context.progress.update(`simulation  ${workload}, ${subject}, seed ${seed}`);
  return runOne(plan, { world, group }, context);
}

export function simulateIn(
  pool: WorkerPool<Engine>,
  plan: Plan,
  context: RunContext,
): Promise<FinishedRun> {
  return runOne(plan, { world: 'simulation', pool }, context);
}

async function runOne(
  plan: Plan,
  options: RunAllOptions,
  context: RunContext,
): Promise<FinishedRun> {
  for await (const run of runAll([{ plan }], options, context)) return run;
  const lost = lostRun(plan, options.world, 'it was interrupted', context.commit);
  const result = { ...lost.result, verdict: 'unknown', sentence: INTERRUPTED } as const;
  return { plan, result, recording: { ...lost.recording, isInterrupted: true } };
}
