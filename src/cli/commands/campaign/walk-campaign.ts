/**
 * Campaigns of random walks through a model. Each run takes a thousand walks, with a seed of its own. So the result is the same
 * whichever worker did which run.
 */

import type { RunResult } from '../../../../spec/kernel/check.ts';
import type { Model, Run, Spec } from '../../../../spec/kernel/model.ts';
import { counted, formatCount } from '../../../base/counted.ts';
import { commandLine } from '../../../build/installation.ts';
import { mergeVerdicts, type Verdict } from '../../../checker/verdict.ts';
import { ExitCode, RESULT_VERSION } from '../../../harness/interfaces/result.ts';
import { bundleOnce } from '../../../harness/support/bundles.ts';
import type { Numbered } from '../../../jobs/campaign/campaign.ts';
import { coordinate } from '../../../jobs/campaign/coordinator.ts';
import { appendRuns, type CampaignFiles, readRuns } from '../../../jobs/campaign/files.ts';
import type { CampaignRedis } from '../../../jobs/campaign/redis.ts';
import type { Runner } from '../../../jobs/campaign/worker.ts';
import { WorkerPool } from '../../../jobs/engine/worker-pool.ts';
import { withoutResult } from '../../../jobs/runs/run-series.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { exitCodeOf } from '../../../jobs/summary/exit-code.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';
import { parseSpecRequest, type SpecOptions } from '../spec/spec-request.ts';
import type { SpecFunctions } from '../spec/spec-tasks.ts';
import { renderViolation } from '../spec/spec-text.ts';

/** Options of `campaign` that `spec` has too, and the explanations. */
export const walkOptions = {
  model: [
    '--model <name>',
    'instead of workloads, take 1000 random walks through this model in each run',
  ],
  scope: ['--scope <sizes>', 'model size, such as servers=2,txns=1'],
  steps: ['--steps <count>', 'maximum number of steps in a walk; default: 100'],
  from: ['--from <start>', 'named state of the model where walks begin'],
} as const;

export type WalkOptions = Pick<SpecOptions, 'scope' | 'steps' | 'from' | 'seed'> & {
  readonly model?: string;
  readonly runs?: string;
};

const WALKS = 1_000;
const DEFAULT_RUNS = '1000';
const MOST_RUNS = 1_000_000;

export interface WalkPlan {
  readonly model: Model;
  readonly total: number;
  runAt(index: number): Run;
  /** The command that repeats a run here. */
  commandFor(index: number): string;
}

export interface WalkedRun extends Numbered {
  /** Of all walks together. */
  readonly steps: number;
  /** Of the longest walk. */
  readonly depth: number;
  /** Each property that a walk broke, with the way there, as text. */
  readonly violations: readonly string[];
}

export function walkPlan(options: WalkOptions): WalkPlan {
  const { model: name, runs = DEFAULT_RUNS, seed = '', ...sizes } = options;
  const foreign = Object.keys(sizes).find((option) => !(option in walkOptions));
  if (foreign !== undefined) {
    throw new UsageError({
      code: 'wrong-usage',
      what: `--model has no use for the option ${foreign}.`,
      why: 'Its runs are walks through a model, without servers and faults.',
      next: 'Leave it out. --scope, --steps, --from, --seed and --runs are possible.',
    });
  }
  const seedAt = (index: number): string => `${seed}-${index.toString(16)}`;
  const specOptions = { ...sizes, simulate: true, walks: `${WALKS}` };
  const request = parseSpecRequest(name, { ...specOptions, seed });
  if (request.type !== 'one') throw new Error('random walks are one run of one model');
  const { model, run } = request;
  const flags = Object.entries(sizes).map(([option, value]) => ` --${option} ${value}`);
  return {
    model,
    total: parseCount(runs, '--runs', 1, MOST_RUNS),
    runAt: (index) => ({
      ...run,
      walks: { ...(run.walks as NonNullable<Run['walks']>), seed: seedAt(index) },
    }),
    commandFor: (index) =>
      commandLine('spec', `${model.name} --simulate --seed ${seedAt(index)}${flags.join('')}`),
  };
}

/** `spec`: that of the model in this scope. */
export function walkedRun(index: number, spec: Spec<object>, result: RunResult): WalkedRun {
  const { generated, depth, violations } = result;
  return {
    ...{ index, steps: generated, depth },
    violations: violations.map((one) => renderViolation(spec, one, 'violated:').join('\n')),
  };
}

export async function openWalks(plan: WalkPlan, signal: AbortSignal): Promise<Runner> {
  const file = await bundleOnce({
    name: 'spec',
    entryPoint: 'src/cli/commands/spec/spec-worker.ts',
  });
  const pool = new WorkerPool<SpecFunctions>({ file, size: 1, signal });
  const { model } = plan;
  return {
    async run(index) {
      const answer = await pool.call('check', {
        ...{ type: 'run', model: model.name, run: plan.runAt(index) },
      });
      if (answer.type !== 'ran') throw new Error('the worker has tried a mutant');
      return walkedRun(index, model.define(answer.result.scope), answer.result);
    },
    close: () => pool.close(),
  };
}

export function describeWorkers(count: number | undefined): string {
  return count === undefined ? 'uncounted workers' : counted(count, 'worker');
}

/** Has all missing runs done by workers, prints what they found, and returns the exit code. */
export async function conductWalks(
  { campaign, directory }: CampaignFiles,
  batchSize: number,
  redis: CampaignRedis,
  again: string,
  shell: Shell,
): Promise<number> {
  const { progress, signal } = shell;
  const plan = walkPlan(campaign.options);
  const { model, total } = plan;
  const runs = readRuns<WalkedRun>(directory);
  const missing = new Set(Array.from({ length: total }, (_, index) => index));
  for (const { index } of runs) missing.delete(index);
  const stop = new AbortController();
  const failed = await coordinate<WalkedRun>(redis, {
    ...{ campaign, missing, batchSize, signal: AbortSignal.any([signal, stop.signal]) },
    say: (line) => progress.line(line),
    save(results) {
      appendRuns(directory, results);
      runs.push(...results);
      for (const { index } of results.filter(({ violations }) => violations.length > 0)) {
        progress.line(`✕ ${plan.commandFor(index)}`);
        if (shell.triage.failsFast === true) stop.abort();
      }
    },
    progress: ({ workers }) => {
      const broken = runs.filter(({ violations }) => violations.length > 0).length;
      progress.update(
        `${formatCount(runs.length)} of ${counted(total, 'run')} · ${describeWorkers(workers)}`,
        { share: runs.length / total, failures: broken },
      );
    },
  });
  const lost = withoutResult(total, runs.length, failed);
  const first = runs
    .filter(({ violations }) => violations.length > 0)
    .sort((one, other) => one.index - other.index)[0];
  const found: readonly Verdict[] = first === undefined ? ['pass'] : ['violation'];
  const verdict = mergeVerdicts([...found, ...lost.map(([why]) => why)]);
  const walks = runs.length * WALKS;
  const steps = runs.reduce((sum, run) => sum + run.steps, 0);
  const depth = runs.reduce((most, run) => Math.max(most, run.depth), 0);
  const result = { verdict, model: model.name, runs: runs.length, walks, steps, depth };
  directory.write(
    'summary.json',
    `${JSON.stringify({ v: RESULT_VERSION, ...result, first }, undefined, 1)}\n`,
  );
  shell.print(
    `${model.name}  ${counted(walks, 'walk')}, ${counted(steps, 'step')}, ${formatCount(depth)} in the longest: ${verdict}`,
  );
  for (const text of first?.violations ?? []) shell.print(text);
  for (const [, why] of lost) shell.print(why);
  if (first !== undefined) shell.print(`next  ${plan.commandFor(first.index)}`);
  if (signal.aborted) shell.print(`next  ${again}`);
  shell.printJson(result);
  return signal.aborted ? ExitCode.interrupted : exitCodeOf(verdict);
}
