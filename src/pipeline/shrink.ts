/** Finds the smallest plan that still fails in the same way, and stores its run. */
import { basename, resolve } from 'node:path';
import { isBuilt } from '../build/installation.ts';
import type { Plan } from '../harness/index.ts';
import type { Likelihood } from '../harness/result.ts';
import { carryOut } from '../harness/runner/carry-out.ts';
import { type FinishedRun, openPool, type RunContext } from '../harness/runner/context.ts';
import type { ShrinkTask } from '../harness/runner/engine.ts';
import { runAll } from '../harness/runner/run-all.ts';
import type { RealWorldName } from '../harness/runner/testbed.ts';
import {
  type FailedRun,
  type ShrinkResult,
  shrinkSlowly,
  signatureOf,
} from '../harness/shrink/shrink.ts';
import { createRunDirectory } from '../harness/store/store.ts';
import type { WorldName } from '../harness/world/world.ts';
import { plural } from '../report/format.ts';
import type { PipelineContext } from './context.ts';
import { UsageError } from './errors.ts';
import { shownPath } from './host.ts';
import type { StoredPlan } from './replay.ts';
import { isOfUser, summarizeRun } from './stored/save-run.ts';
import { describeShrunk, nothingToShrink, regressionOf, sizeOf } from './stored/shrunk.ts';
import { loadRun } from './stored/stored-run.ts';
import type { Summary } from './summary.ts';
import { prepareToRun } from './systems/plan-system.ts';

const DEFAULT_BUDGET_MS = 60_000;
/** Real servers take their time. */
const DEFAULT_REAL_BUDGET_MS = 300_000;
/** On real servers a plan that can fail does not fail every time. */
const TRIES = 2;
/** So many runs without the violation show that the plan seldom fails. */
const FIRST_RUNS = 6;

export async function shrink(
  { path, plan, earlier }: StoredPlan,
  askedMs: number | undefined,
  given: PipelineContext,
): Promise<Summary> {
  // Systems of this project fail in simulation too, where a run takes no time.
  const asked = isOfUser(plan) ? (earlier?.world as WorldName | undefined) : 'simulation';
  const { context, world } = await prepareToRun(plan, path, asked, given);
  const shrunk =
    world === 'simulation'
      ? await shrinkInSimulation({ plan, budgetMs: askedMs ?? DEFAULT_BUDGET_MS }, context)
      : await shrinkForReal(path, world, askedMs ?? DEFAULT_REAL_BUDGET_MS, context);
  context.progress.line(describeShrunk(plan, shrunk, context.signal.aborted));
  const run = shrunk.run ?? (await carryOut(shrunk.plan, 'simulation', context));
  const { likelihood } = shrunk;
  const result = { ...run.result, ...(likelihood === undefined ? {} : { likelihood }) };
  const directory = createRunDirectory(
    context.out,
    `shrink-${basename(resolve(path))}`,
    Date.now(),
  );
  const summary = summarizeRun(directory, { ...run, result }, context);
  if (isOfUser(plan) || isBuilt || result.verdict !== 'violation') return summary;
  const regression = directory.write('regression.json', regressionOf(run.plan, result));
  return { ...summary, paths: { ...summary.paths, regression: shownPath(regression) } };
}

type Shrunk = ShrinkResult & { readonly run?: FinishedRun; readonly likelihood?: Likelihood };

export async function shrinkInSimulation(task: ShrinkTask, context: RunContext): Promise<Shrunk> {
  const { plan } = task;
  context.progress.update(`shrinking ${sizeOf(plan)}`);
  const pool = await openPool(context, plan.zoo, 1);
  try {
    const shrunk = await pool.call('shrink', task);
    if (shrunk.first.verdict !== 'violation') throw nothingToShrink(shrunk.first, 'in simulation');
    return shrunk;
  } finally {
    await pool.close();
  }
}

async function shrinkForReal(
  path: string,
  world: RealWorldName,
  budgetMs: number,
  context: RunContext,
): Promise<Shrunk> {
  const { plan, result, recording } = loadRun(path);
  const { signal, progress } = context;
  if (result.verdict !== 'violation') throw nothingToShrink(result, 'in its first run');
  const signature = signatureOf(result);
  const deadline = Date.now() + budgetMs;
  let smallest: FinishedRun | undefined;
  let runs = 0;
  const fails = async (candidate: Plan): Promise<FailedRun | undefined> => {
    const tries = Array.from({ length: TRIES }, () => ({ plan: candidate }));
    for await (const run of runAll(tries, { world }, context)) {
      runs++;
      if (signatureOf(run.result) !== signature) continue;
      progress.line(`still fails with ${sizeOf(candidate)}`);
      smallest = run;
      return { result: run.result, history: run.recording.history };
    }
    return undefined;
  };
  const mayGoOn = (): boolean =>
    Date.now() < deadline && !signal.aborted && (smallest !== undefined || runs < FIRST_RUNS);
  const first = { result, history: recording.history };
  const shrunk = await shrinkSlowly(plan, first, fails, mayGoOn);
  if (smallest !== undefined) return { ...shrunk, run: smallest };
  signal.throwIfAborted();
  throw new UsageError({
    code: 'not-repeatable',
    what: `The violation did not come back in ${plural(runs, 'run')} of the plan.`,
    why: 'On real servers the same plan leads to another interleaving each time.',
    next: 'Use a run with a violation that comes back more often.',
  });
}
