/**
 * Checks that the harness notices errors. Known bugs must be caught, a fault injector that does nothing must
 * end as harness-error, and one seed must give one trace.
 */

import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { Engine } from '../engine/engine.ts';
import { inOrder } from '../engine/in-order.ts';
import { cores, type FinishedRun, type RunContext } from '../engine/run-context.ts';
import type { WorkerPool } from '../engine/worker-pool.ts';
import { planRun } from '../plans/plan-run.ts';
import { catchBug, type KnownBug } from './known-bug.ts';
import { type RunTask, runAll } from './run-all.ts';

export interface CheckedItem {
  readonly name: string;
  readonly passed: boolean;
  readonly text: string;
  /** It asks whether one seed gives one trace. */
  readonly isAboutTraces: boolean;
  /** The run that shows it. */
  readonly run?: FinishedRun;
}

export interface SelfCheck {
  readonly items: readonly CheckedItem[];
  readonly isNondeterministic: boolean;
}

/** The runs of the self-check. The workloads are names from the testbed. */
export interface SelfCheckRuns {
  readonly bugs: readonly KnownBug[];
  /** Under an injector that does nothing. */
  readonly inertWorkload: string;
  /** Twice, for its trace. */
  readonly tracedWorkload: string;
}

/** `pool`: workers without known bugs. */
export async function selfCheck(
  { bugs, inertWorkload, tracedWorkload }: SelfCheckRuns,
  pool: WorkerPool<Engine>,
  context: RunContext,
): Promise<SelfCheck> {
  const items: CheckedItem[] = [];
  const say = (text: string): void =>
    context.progress.update(`self-check: ${text}`, { share: items.length / (bugs.length + 1) });
  say(bugs.map(({ id }) => id).join(', '));
  const check = async (bug: KnownBug): Promise<CheckedItem> => {
    const { isCaught, text, run } = await catchBug(bug, 'simulation', context);
    say(`${bug.id}: ${isCaught ? 'caught' : 'NOT caught'}`);
    return { name: bug.id, passed: isCaught, text, isAboutTraces: false, ...(run && { run }) };
  };
  for await (const item of inOrder(bugs, cores, check)) items.push(item);
  items.sort((a, b) => (a.name < b.name ? -1 : 1));
  say('a fault injector that does nothing');
  const [inert, twice] = await Promise.all([
    checkInert(inertWorkload, pool, context),
    checkTwice(tracedWorkload, pool, context),
  ]);
  items.push(inert, twice);
  return { items, isNondeterministic: !twice.passed };
}

function checkPlan(
  workload: string,
  nemesis: readonly string[],
  nodes: number,
  context: RunContext,
): Promise<Plan> {
  const request = {
    seed: '5eed',
    workloads: [workload],
    nemesis,
    namedFaults: nemesis,
    nodes,
    concurrency: 4,
    timeLimitMs: 4_000,
  };
  return planRun(request, workload, 'simulation', context);
}

/** Rejects when the context's signal aborts. */
async function simulate(
  tasks: readonly RunTask[],
  pool: WorkerPool<Engine>,
  context: RunContext,
): Promise<RunResult[]> {
  const results: RunResult[] = [];
  const brief = tasks.map((task) => ({ ...task, keep: 'never' as const }));
  for await (const { result } of runAll(brief, { world: 'simulation', pool }, context))
    results.push(result);
  context.signal.throwIfAborted();
  return results;
}

async function checkInert(
  workload: string,
  pool: WorkerPool<Engine>,
  context: RunContext,
): Promise<CheckedItem> {
  const plan = await checkPlan(workload, ['partition-one', 'kill'], 3, context);
  const [result] = (await simulate([{ plan, isInert: true }], pool, context)) as [RunResult];
  // A run that threw is a harness error too, but it has no trace.
  const passed = result.verdict === 'harness-error' && result.traceHash !== null;
  return {
    name: 'injector that does nothing',
    passed,
    isAboutTraces: false,
    text: passed
      ? `noticed: ${result.reasons[0] ?? result.sentence}`
      : `NOT noticed: the verdict was ${result.verdict}`,
  };
}

async function checkTwice(
  workload: string,
  pool: WorkerPool<Engine>,
  context: RunContext,
): Promise<CheckedItem> {
  const plan = await checkPlan(workload, ['partition-halves', 'kill', 'pause'], 5, context);
  const results = await simulate([{ plan }, { plan }], pool, context);
  const hashes = results.map(({ traceHash }) => traceHash);
  const passed = hashes[0] !== null && hashes[0] === hashes[1];
  return {
    name: 'one seed, one trace',
    passed,
    isAboutTraces: true,
    text: passed
      ? `seed ${plan.seed} gave trace ${hashes[0]?.slice(0, 16)} twice`
      : `seed ${plan.seed} gave ${hashes[0]} and ${hashes[1]}`,
  };
}
