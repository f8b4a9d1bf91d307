/** `umpire shrink`: the smallest plan that still fails in the same way, in the world where the run took place. */

import { basename, resolve } from 'node:path';
import { isBuilt } from '../../../build/installation.ts';
import type { Plan } from '../../../harness/index.ts';
import { ExitCode, type Likelihood } from '../../../harness/result.ts';
import { carryOut } from '../../../harness/runner/carry-out.ts';
import { type FinishedRun, openPool, type RunContext } from '../../../harness/runner/context.ts';
import { checkRunnable } from '../../../harness/runner/plan-mistakes.ts';
import type { RealWorldName } from '../../../harness/runner/testbed.ts';
import {
  type FailedRun,
  type ShrinkResult,
  shrinkSlowly,
  signatureOf,
} from '../../../harness/shrink/shrink.ts';
import { createRunDirectory } from '../../../harness/store/store.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import type { WorldName } from '../../../harness/world/world.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { shownPath } from '../../../pipeline/host.ts';
import {
  describeShrunk,
  nothingToShrink,
  regressionOf,
  sizeOf,
} from '../../../pipeline/stored/shrunk.ts';
import { loadRun } from '../../../pipeline/stored/stored-run.ts';
import { contextFor, worldOfImage } from '../../../pipeline/systems/system-file.ts';
import { plural } from '../../../report/format.ts';
import { maelstrom } from '../../../systems/maelstrom/system.ts';
import { parseDuration } from '../../shared/arguments.ts';
import { printSummary, summarizeRun } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import { workloadOf } from '../../shared/stored/other-version.ts';
import type { ConsentOptions } from '../../shared/stored/plan-consent.ts';
import { maelstromContext, shrinkMaelstrom } from '../maelstrom/maelstrom-command.ts';
import { readReplayed } from '../replay/replay-command.ts';

export interface ShrinkOptions extends ConsentOptions {
  readonly budget?: string;
}

const DEFAULT_BUDGET_MS = 60_000;
/** Real servers take their time. */
const DEFAULT_REAL_BUDGET_MS = 300_000;
/** On real servers a plan that can fail does not fail every time. */
const TRIES = 2;
/** So many runs without the violation show that the plan seldom fails. */
const FIRST_RUNS = 6;

export async function shrinkCommand(
  path: string,
  options: ShrinkOptions,
  shell: Shell,
): Promise<number> {
  const { plan, earlier } = await readReplayed(path, options, shell);
  const isMaelstrom = plan.system === maelstrom.name;
  // Systems of this project fail in simulation too, where a run takes no time.
  const isOwn = plan.file === undefined && !isMaelstrom;
  const world = isOwn
    ? 'simulation'
    : (earlier?.world ?? (await worldOfImage(plan, path)) ?? 'process');
  const budgetMs =
    options.budget === undefined
      ? world === 'simulation'
        ? DEFAULT_BUDGET_MS
        : DEFAULT_REAL_BUDGET_MS
      : parseDuration(options.budget, '--budget');
  await enterWorld(world as WorldName, plan.running);
  if (isMaelstrom && world === 'simulation') {
    return await shrinkMaelstrom(path, plan, budgetMs, shell);
  }
  const context = isMaelstrom
    ? await maelstromContext(plan, 'process', shell)
    : await contextFor(plan, path, shell);
  checkRunnable(plan, await workloadOf(plan, context.testbed));
  const shrunk =
    world === 'simulation'
      ? await shrinkInSimulation(plan, budgetMs, context)
      : await shrinkForReal(path, world as RealWorldName, budgetMs, context);
  if (shrunk === undefined) return ExitCode.interrupted;
  shell.progress.line(describeShrunk(plan, shrunk, shell.signal.aborted));
  const run = shrunk.run ?? (await carryOut(shrunk.plan, 'simulation', context));
  const { likelihood } = shrunk;
  const result = { ...run.result, ...(likelihood === undefined ? {} : { likelihood }) };
  const directory = createRunDirectory(
    shell.options.out,
    `shrink-${basename(resolve(path))}`,
    Date.now(),
  );
  const summary = summarizeRun(directory, { ...run, result }, shell.signal.aborted);
  const isRegression = isOwn && !isBuilt && result.verdict === 'violation';
  if (!isRegression) return printSummary(shell, summary);
  const regression = directory.write('regression.json', regressionOf(run.plan, result));
  const paths = { ...summary.paths, regression: shownPath(regression) };
  return printSummary(shell, { ...summary, paths });
}

type Shrunk = ShrinkResult & { readonly run?: FinishedRun; readonly likelihood?: Likelihood };

/** Undefined after an interrupt. */
async function shrinkInSimulation(
  plan: Plan,
  budgetMs: number,
  context: RunContext,
): Promise<Shrunk | undefined> {
  context.progress.update(`shrinking ${sizeOf(plan)}`);
  const pool = await openPool(context, plan.zoo, 1);
  try {
    const shrunk = await pool.call('shrink', { plan, budgetMs });
    if (shrunk.first.verdict !== 'violation') throw nothingToShrink(shrunk.first, 'in simulation');
    return shrunk;
  } catch (error) {
    if (!context.signal.aborted) throw error;
    return undefined;
  } finally {
    await pool.close();
  }
}

async function shrinkForReal(
  path: string,
  world: RealWorldName,
  budgetMs: number,
  context: RunContext,
): Promise<Shrunk | undefined> {
  const { plan, result, recording } = loadRun(path);
  const { signal, progress } = context;
  if (result.verdict !== 'violation') throw nothingToShrink(result, 'in its first run');
  const signature = signatureOf(result);
  const deadline = Date.now() + budgetMs;
  let smallest: FinishedRun | undefined;
  let runs = 0;
  const fails = async (candidate: Plan): Promise<FailedRun | undefined> => {
    for (let turn = 0; turn < TRIES && !signal.aborted; turn++) {
      runs++;
      const run = await carryOut(candidate, world, context);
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
  if (signal.aborted) return undefined;
  throw new UsageError({
    code: 'not-repeatable',
    what: `The violation did not come back in ${plural(runs, 'run')} of the plan.`,
    why: 'On real servers the same plan leads to another interleaving each time.',
    next: 'Use a run with a violation that comes back more often.',
  });
}
