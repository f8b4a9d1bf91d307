/** Finds the smallest plan that still fails in the same way, and stores its run. */

import { basename, resolve } from 'node:path';
import { counted } from '../../base/counted.ts';
import { isBuilt } from '../../build/installation.ts';
import type { Plan, WorldName } from '../../harness/doors/basics.ts';
import { type FailedRun, shrinkSlowly, signatureOf } from '../../harness/doors/judging.ts';
import { createRunDirectory, shellWord } from '../../harness/doors/store.ts';
import type { FinishedRun, RunContext } from '../engine/run-context.ts';
import type { RealWorldName } from '../engine/testbed.ts';
import { runAll } from '../runs/run-all.ts';
import { summarizeRun } from '../stored/save-run.ts';
import type { ShrunkRun } from '../stored/shrunk.ts';
import { describeShrunk, nothingToShrink, sizeOf } from '../stored/shrunk.ts';
import { loadRun } from '../stored/stored-run.ts';
import { UsageError } from '../summary/errors.ts';
import { shownPath } from '../summary/host.ts';
import type { Summary } from '../summary/summary.ts';
import type { JobHost } from './job-context.ts';
import { prepareToRun } from './plan-system.ts';
import type { StoredPlan } from './replay.ts';
import { shrinkInSimulation, TIMER_MAX_MS } from './shrink-plan.ts';

const DEFAULT_BUDGET_MS = 60_000;
/** Real servers take their time. */
const DEFAULT_REAL_BUDGET_MS = 300_000;
/** On real servers a plan that can fail does not fail every time. */
const TRIES = 2;
/** So many runs without the violation show that the plan seldom fails. */
const FIRST_RUNS = 6;

export async function shrink(
  stored: StoredPlan,
  askedMs: number | undefined,
  given: JobHost,
): Promise<Summary> {
  const { path, plan, earlier, drawn, source } = stored;
  const asked = source.shrinksIn ?? ((drawn ?? earlier)?.world as WorldName | undefined);
  const { context, world } = await prepareToRun(stored, asked, given);
  const shrunk =
    world === 'simulation'
      ? await shrinkInSimulation(plan, askedMs ?? DEFAULT_BUDGET_MS, context)
      : await shrinkForReal(stored, world, askedMs ?? DEFAULT_REAL_BUDGET_MS, context);
  context.progress.line(describeShrunk(plan, shrunk, context.signal.aborted));
  const { run } = shrunk;
  const { result } = run;
  const directory = createRunDirectory(
    context.out,
    `shrink-${basename(resolve(path))}`,
    Date.now(),
  );
  const summary = summarizeRun(directory, run, context);
  if (plan.file !== undefined && plan.running === undefined && result.verdict === 'violation')
    return { ...summary, regressionTest: regressionTest(plan.file, summary, world) };
  const regressionOf = context.testbed.traits?.regressionOf;
  if (regressionOf === undefined || isBuilt || result.verdict !== 'violation') return summary;
  const regression = directory.write('regression.json', regressionOf(run.plan, result));
  return { ...summary, paths: { ...summary.paths, regression: shownPath(regression) } };
}

/** A store is seldom committed, so the plan is copied out of it. */
function regressionTest(
  file: string,
  { paths, seed }: Summary,
  world: WorldName,
): readonly string[] {
  const plan = `regression-${seed}.json`;
  const options = `{ plan: '${plan}', world: '${world}', signal }`;
  return [
    `// First: cp ${shellWord(paths.plan ?? '')} ${plan}`,
    "import { runTestFile } from 'umpire/harness';",
    "import { test } from 'vitest';",
    `test('${plan}', ({ signal }) => runTestFile(${JSON.stringify(file)}, ${options}), 120_000);`,
  ];
}

/** A seed has no stored run, so its plan runs until it fails. */
async function firstRunOf(
  { path, plan, drawn }: StoredPlan,
  world: RealWorldName,
  context: RunContext,
): Promise<FinishedRun | undefined> {
  if (drawn === undefined) return loadRun(path);
  const tries = Array.from({ length: FIRST_RUNS }, () => ({ plan }));
  for await (const run of runAll(tries, { world }, context))
    if (run.result.verdict === 'violation') return run;
  return undefined;
}

async function shrinkForReal(
  stored: StoredPlan,
  world: RealWorldName,
  budgetMs: number,
  given: RunContext,
): Promise<ShrunkRun> {
  // The run that is under way at the end of the budget is interrupted.
  const late = AbortSignal.timeout(Math.min(TIMER_MAX_MS, Math.ceil(budgetMs)));
  const context = { ...given, signal: AbortSignal.any([given.signal, late]) };
  const giveUp = (runs: number): UsageError => {
    given.signal.throwIfAborted();
    return late.aborted ? outOfBudget(budgetMs) : notRepeatable(runs);
  };
  const failed = await firstRunOf(stored, world, context);
  if (failed === undefined) throw giveUp(FIRST_RUNS);
  const { plan, result, recording } = failed;
  const { signal, progress } = context;
  if (result.verdict !== 'violation') throw nothingToShrink(result, 'in its first run');
  const signature = signatureOf(result);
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
  const mayGoOn = (): boolean => !signal.aborted && (smallest !== undefined || runs < FIRST_RUNS);
  const first = { result, history: recording.history };
  const shrunk = await shrinkSlowly(plan, first, fails, mayGoOn);
  if (smallest !== undefined)
    return { ...shrunk, isMinimal: shrunk.isMinimal && !signal.aborted, run: smallest };
  throw giveUp(runs);
}

function outOfBudget(budgetMs: number): UsageError {
  return new UsageError({
    code: 'budget-too-small',
    what: `The violation did not come back within the budget of ${budgetMs / 1000} s.`,
    why: 'On real servers each try is a whole run.',
    next: 'Raise --budget.',
  });
}

function notRepeatable(runs: number): UsageError {
  return new UsageError({
    code: 'not-repeatable',
    what: `The violation did not come back in ${counted(runs, 'run')} of the plan.`,
    why: 'On real servers the same plan leads to another interleaving each time.',
    next: 'Use a run with a violation that comes back more often.',
  });
}
