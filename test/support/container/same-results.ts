/** A plan whose results are the same in every world, and their comparison. */
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type { World } from '../../../src/harness/interfaces/world.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import type { RunOutcome } from '../../../src/harness/run/one-run.ts';
import { runPlan } from '../../../src/harness/run/one-run.ts';
import { workloads } from '../../../workloads/index.ts';

export const settings = { now: () => Date.now(), commit: null };
export const SEED = '5eed';

export function workloadNamed(name: string): Workload {
  return workloads.get(name) as Workload;
}

export function runIn(world: World, plan: Plan): Promise<RunOutcome> {
  return new Promise((ended) => {
    runPlan(plan, world, workloadNamed(plan.workload), settings, ended);
  });
}

/** One client: nothing is concurrent, so that only the servers decide what it sees. */
export function firstOperations(count: number): Plan {
  const plan = generatePlan({
    seed: SEED,
    workload: workloadNamed('register'),
    nemesis: [],
    nodes: 3,
    concurrency: 1,
    timeLimitMs: 60_000,
    world: 'process',
  });
  const clients = plan.clients.map(({ id, ops }) => ({ id, ops: ops.slice(0, count) }));
  return { ...plan, clients };
}

/** What clients saw, without what depends on elections and time: zxids, sessions, servers. */
export function resultsOf({ recording }: RunOutcome): unknown[] {
  return recording.history
    .filter(({ process, type }) => process !== 'nemesis' && type !== 'invoke')
    .map(({ op, f, key, type, value, error }) => ({
      op,
      f,
      key,
      type,
      value: plain(value),
      error,
    }));
}

function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const rest: Record<string, unknown> = {};
  for (const [name, part] of Object.entries(value)) if (!/zxid/.test(name)) rest[name] = part;
  return rest;
}

/** The messages that the tap saw between the servers. */
export function lookedOnWires({ result }: RunOutcome): number {
  return result.checks.find(({ checker }) => checker === 'wire-conformance')?.looked ?? 0;
}
