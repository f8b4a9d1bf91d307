/** Finds the smallest plan that still fails in the same way, and stores its run. */

import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { counted } from '../../base/counted.ts';
import { messageOf } from '../../base/thrown.ts';
import { isBuilt } from '../../build/installation.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { isTimed, type Plan } from '../../harness/plan/plan.ts';
import { planHash } from '../../harness/plan/plan-hash.ts';
import { narrow, withFaults } from '../../harness/shrink/narrow.ts';
import { failsAlike } from '../../harness/shrink/shrink.ts';
import { createRunDirectory, RunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import type { FinishedRun, RunContext } from '../engine/run-context.ts';
import type { RealWorldName } from '../engine/testbed.ts';
import { requireInjectable } from '../plans/plan-run.ts';
import { runAll } from '../runs/run-all.ts';
import { SideBySide } from '../runs/side-by-side.ts';
import { countsOf, summarizeRun } from '../stored/save-run.ts';
import {
  describeShrunk,
  nothingToShrink,
  type Regression,
  type ShrunkRun,
} from '../stored/shrunk.ts';
import { loadRun } from '../stored/stored-run.ts';
import { shownPath } from '../summary/host.ts';
import type { Summary } from '../summary/summary.ts';
import type { JobHost } from './job-context.ts';
import { prepareToRun } from './plan-system.ts';
import type { StoredPlan } from './replay.ts';
import { shrinkInSimulation, TIMER_MAX_MS } from './shrink-plan.ts';
import { failedOf, HOPELESS_RUNS, shrinkForReal } from './shrink-real.ts';

const DEFAULT_BUDGET_MS = 60_000;
/** The default budget of a simulation holds at least so many whole runs, however busy the machine is. */
const RUNS_MIN = 8;
/** Real servers take their time. */
const DEFAULT_REAL_BUDGET_MS = 300_000;
/** The share of the budget in which a failure of real nodes may show in simulation too, and the seeds that it gets there. */
const SIMULATED_SHARE = 0.15;
const SIMULATED_SEEDS = 3;

export interface ShrinkRequest {
  readonly budgetMs?: number | undefined;
  /** Default: where the plan ran, or the simulation if it also fails there. */
  readonly world?: WorldName | undefined;
}

/** `first` is the run that was shrunk. Without `shrunk`, its violation did not come back in so many runs. */
interface Attempt {
  readonly first: FinishedRun | undefined;
  readonly shrunk: ShrunkRun | undefined;
  readonly runs: number;
}

export async function shrink(
  stored: StoredPlan,
  { budgetMs, world: chosen }: ShrinkRequest,
  given: JobHost,
): Promise<Summary> {
  const { path, plan, earlier, drawn, source } = stored;
  const asked = source.shrinksIn ?? chosen ?? ((drawn ?? earlier)?.world as WorldName | undefined);
  const { context, world } = await prepareToRun(stored, asked, given);
  const maySimulate = plan.file !== undefined && (chosen ?? plan.running) === undefined;
  const attempt =
    world === 'simulation'
      ? { first: undefined, shrunk: await simulated(plan, budgetMs, context), runs: 0 }
      : await real(stored, world, budgetMs ?? DEFAULT_REAL_BUDGET_MS, maySimulate, context);
  const { first, shrunk } = attempt;
  if (shrunk === undefined) return withoutResult(stored, attempt, context);
  context.progress.line(describeShrunk(plan, shrunk, context.signal.aborted, first?.result));
  const { run } = shrunk;
  if (
    first !== undefined &&
    !shrunk.isMinimal &&
    run.result.faults.length >= first.result.faults.length
  )
    context.progress.line('no fault could be left out in that time: raise --budget');
  const result = { ...run.result, shrunkFrom: earlier?.planHash ?? planHash(plan) };
  const directory = createRunDirectory(
    context.out,
    `shrink-${basename(resolve(path))}`,
    Date.now(),
  );
  const summary = summarizeRun(directory, { ...run, result }, context);
  if (plan.file !== undefined && plan.running === undefined && result.verdict === 'violation') {
    const kept = shrunk.regression ?? (await regressionOfSimulated(plan, shrunk, context));
    return { ...summary, regressionTest: saveRegression(directory, plan.file, kept) };
  }
  const regressionOf = context.testbed.traits?.regressionOf;
  if (regressionOf === undefined || isBuilt || result.verdict !== 'violation') return summary;
  const regression = directory.write('regression.json', regressionOf(run.plan, result));
  return { ...summary, paths: { ...summary.paths, regression: shownPath(regression) } };
}

/** A minimal plan has too few operations to pass after a fix. So its faults get the whole load of the clients again. */
async function regressionOfSimulated(
  whole: Plan,
  { run, first = run.result }: ShrunkRun,
  context: RunContext,
): Promise<Regression> {
  if (!isTimed(whole) || run.plan.cases?.first !== undefined) return run;
  const faults = whole.faults.filter(({ id }) => run.plan.faults.some((one) => one.id === id));
  const found = await firstFailing([withFaults(whole, faults)], run.result, context);
  return found ?? { plan: whole, result: first };
}

/** Returns the lines of a test. The result tells a replay the world and the finding. Its trace would change with any fix. */
function saveRegression(
  directory: RunDirectory,
  file: string,
  { plan, result }: Regression,
): readonly string[] {
  const own = new RunDirectory(directory.file('regression'));
  own.writePlan(plan);
  own.writeResult({ ...result, traceHash: null, replay: [] });
  const name = unusedRegressionName();
  return [
    `// First: cp -R ${shellWord(shownPath(own.path))} ${name}`,
    "import { runTestFile } from 'umpire/harness';",
    "import { test } from 'vitest';",
    `test('${name}', { timeout: 300_000 }, async ({ signal }) => {`,
    `  await runTestFile(${JSON.stringify(file)}, { plan: '${name}', signal });`,
    '});',
  ];
}

/** `cp -R` would put the plan inside a folder that exists already, where no replay finds it. */
function unusedRegressionName(): string {
  let number = 1;
  while (existsSync(`regression-${number}`)) number++;
  return `regression-${number}`;
}

const simulated = (
  plan: Plan,
  budgetMs: number | undefined,
  context: RunContext,
): Promise<ShrunkRun> =>
  shrinkInSimulation(plan, budgetMs ?? DEFAULT_BUDGET_MS, context, {
    runsMin: budgetMs === undefined ? RUNS_MIN : 0,
  });

/** The run that is under way at the end of the time is interrupted. */
function within(limitMs: number, context: RunContext): RunContext {
  const late = AbortSignal.timeout(Math.min(TIMER_MAX_MS, Math.ceil(limitMs)));
  return { ...context, signal: AbortSignal.any([context.signal, late]) };
}

async function real(
  stored: StoredPlan,
  world: RealWorldName,
  budgetMs: number,
  maySimulate: boolean,
  given: RunContext,
): Promise<Attempt> {
  const endMs = Date.now() + budgetMs;
  const context = within(budgetMs, given);
  let first: FinishedRun | undefined = stored.drawn ? undefined : loadRun(stored.path);
  let runs = 0;
  // A seed has no stored run, so its plan runs until it fails.
  const tries = Array(first === undefined ? HOPELESS_RUNS : 0).fill({ plan: stored.plan });
  for await (const run of runAll<{ plan: Plan }>(tries, { world }, context)) {
    runs++;
    if (run.result.verdict === 'violation') first = run;
    if (first !== undefined) break;
  }
  if (first === undefined) return { first, shrunk: undefined, runs };
  if (first.result.verdict !== 'violation') throw nothingToShrink(first.result, 'in its first run');
  const exact =
    maySimulate && (await failingSimulation(first, within(SIMULATED_SHARE * budgetMs, context)));
  if (exact) {
    given.progress.line('it also fails in simulation, where it repeats exactly');
    const leftMs = Math.min(DEFAULT_BUDGET_MS, endMs - Date.now());
    const shrunk = await shrinkInSimulation(exact.plan, leftMs, given);
    return { first, shrunk: { ...shrunk, regression: exact }, runs };
  }
  const nodes = new SideBySide(world, first.result, context);
  const shrunk = await shrinkForReal(first, nodes, endMs, context);
  return { first, shrunk, runs: runs + nodes.runs };
}

/** Returns a short plan that fails in the same way in simulation, if one is found. It prints why a plan cannot be simulated. */
export async function failingSimulation(
  first: FinishedRun,
  context: RunContext,
): Promise<Regression | undefined> {
  const batch = narrow({ plan: first.plan, run: failedOf(first) }).next().value ?? [];
  const plans: Plan[] = [];
  const refusals = new Set<string>();
  for (const plan of batch) {
    try {
      await requireInjectable(plan, 'simulation', context);
      plans.push(plan);
    } catch (error) {
      const hasCause = error instanceof HarnessError && error.why !== undefined;
      refusals.add(hasCause ? `${error.message} ${error.why}` : messageOf(error));
    }
  }
  for (const refusal of refusals) context.progress.line(`not tried in simulation: ${refusal}`);
  context.progress.update('trying whether it also fails in simulation');
  // The plan without faults is the least likely one.
  const ordered = plans.toSorted(
    (a, b) => Number(a.faults.length === 0) - Number(b.faults.length === 0),
  );
  return await firstFailing(ordered, first.result, context);
}

/** Simulates the plans, and then those with faults again with other seeds. */
async function firstFailing(
  plans: readonly Plan[],
  first: RunResult,
  context: RunContext,
): Promise<Regression | undefined> {
  const reseeded = Array.from({ length: SIMULATED_SEEDS - 1 }, (_, turn) =>
    plans
      .filter(({ faults }) => faults.length > 0)
      .map((plan) => ({ ...plan, seed: `${plan.seed}-${turn + 1}` })),
  );
  const tasks = [...plans, ...reseeded.flat()].map((plan) => ({ plan, keep: 'never' as const }));
  for await (const { plan, result } of runAll(tasks, { world: 'simulation' }, context)) {
    if (failsAlike(result, first)) return { plan, result };
    if (result.verdict === 'harness-error') {
      context.progress.line(`the simulation was given up: ${result.sentence}`);
      break;
    }
  }
  return undefined;
}

function withoutResult(
  { plan, path }: StoredPlan,
  { first, runs }: Attempt,
  { signal }: RunContext,
): Summary {
  signal.throwIfAborted();
  const sentence =
    runs === 0
      ? 'Nothing was shrunk: the budget ran out before the first run finished.'
      : `Nothing was shrunk: in ${counted(runs, 'run')}, no smaller plan was confirmed to fail.`;
  const reasons = [
    ...(first === undefined ? [] : [`the stored violation stands. ${first.result.sentence}`]),
    'real nodes interleave differently in each run. Raise --budget, or shrink another run that has failed',
  ];
  const paths = first === undefined ? {} : { directory: shownPath(path) };
  return {
    ...{ verdict: 'unknown', exitCode: ExitCode.unknown, sentence, reasons, paths, next: [] },
    ...{ seed: plan.seed, planHash: null, traceHash: null, counts: { ...countsOf([]), runs } },
  };
}
