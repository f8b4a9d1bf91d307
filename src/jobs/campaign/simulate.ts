/** Campaigns of simulated runs: what the coordinator does, and what each worker does. */

import { formatCount } from '../../base/counted.ts';
import type { RunContext } from '../engine/run-context.ts';
import type { Testbed } from '../engine/testbed.ts';
import type { RunRequest } from '../plans/plan-run.ts';
import { seriesOf } from '../plans/series.ts';
import { codeVersion } from '../runs/code-version.ts';
import type { ManyRuns } from '../runs/many-runs.ts';
import {
  type NumberedPlans,
  NumberedRunner,
  type RepeatedRuns,
  repeatForReport,
} from '../runs/numbered-runs.ts';
import { judgePortfolio } from '../runs/run-series.ts';
import type { KeptRun, PortfolioRun } from '../runs/tally.ts';
import { coordinate } from './coordinator.ts';
import { appendRuns, type CampaignFiles, readRuns } from './files.ts';
import type { CampaignRedis } from './redis.ts';
import { type WorkerOptions, work } from './worker.ts';

/** What a campaign consists of. Request and code decide all of it, so that every machine has the same. */
export interface CampaignRuns {
  readonly plans: NumberedPlans;
  /** Default: that of the context. */
  readonly testbed?: Testbed;
  /** Known bugs that the simulated servers contain. */
  readonly zoo: readonly string[] | undefined;
  /** `failed`: runs without a result, with the reason. */
  judge(
    runs: readonly PortfolioRun[],
    kept: readonly KeptRun[],
    failed: ReadonlyMap<number, string>,
  ): Promise<ManyRuns>;
}

/** The runs that `runMany` does in one process. */
export async function portfolioRuns(
  request: RunRequest,
  context: RunContext,
): Promise<CampaignRuns> {
  return {
    plans: await seriesOf(request, 'simulation', context),
    testbed: context.testbed,
    zoo: request.zoo,
    judge: (runs, kept, failed) => judgePortfolio(request, runs, kept, context, failed),
  };
}

export interface CampaignWatcher {
  /** Results as they come; first those that were saved before. */
  add(runs: readonly PortfolioRun[], total: number): void;
  /** Called about twice a second. */
  show(workers: number | undefined): void;
}

export interface ConductedCampaign {
  readonly many: ManyRuns;
  /** Numbers of runs that have no result, with the reason. */
  readonly failed: ReadonlyMap<number, string>;
}

/** Has all missing runs done by workers until `stop` aborts, and judges all of them together. */
export async function conduct(
  { campaign, directory }: CampaignFiles,
  campaignRuns: CampaignRuns,
  batchSize: number,
  redis: CampaignRedis,
  watcher: CampaignWatcher,
  context: RunContext,
  stop = context.signal,
): Promise<ConductedCampaign> {
  const { signal, progress } = context;
  const { plans, judge } = campaignRuns;
  const runs = readRuns<PortfolioRun>(directory);
  watcher.add(runs, plans.total);
  const missing = new Set(Array.from({ length: plans.total }, (_, index) => index));
  for (const { index } of runs) missing.delete(index);
  const failed = await coordinate<PortfolioRun>(redis, {
    ...{ campaign, missing, batchSize, signal: stop },
    say: (line) => progress.line(line),
    save(results) {
      appendRuns(directory, results);
      runs.push(...results);
      watcher.add(results, plans.total);
    },
    progress: ({ workers }) => watcher.show(workers),
  });
  const repeated = signal.aborted ? undefined : await repeat(runs, campaignRuns, context);
  return { many: await judge(repeated?.runs ?? runs, repeated?.kept ?? [], failed), failed };
}

/** Undefined if the signal aborts meanwhile. */
async function repeat(
  runs: readonly PortfolioRun[],
  campaignRuns: CampaignRuns,
  context: RunContext,
): Promise<RepeatedRuns | undefined> {
  const runner = await openRuns(campaignRuns, context);
  try {
    return await repeatForReport(runs, campaignRuns.plans, runner);
  } catch (error) {
    if (context.signal.aborted) return undefined;
    throw error;
  } finally {
    await runner.close();
  }
}

export type AssistOptions = Pick<WorkerOptions, 'concurrency' | 'leaseMs' | 'open' | 'codeFor'>;

/** Does the runs of one campaign, one at a time. */
export function openRuns(
  { plans, zoo, testbed }: CampaignRuns,
  context: RunContext,
): Promise<NumberedRunner> {
  const { commit, signal, progress } = context;
  const own = { commit, signal, progress, testbed: testbed ?? context.testbed };
  return NumberedRunner.open(plans, zoo, own);
}

/** Does runs of every campaign in this Redis that has the same code, until the signal aborts. */
export async function assist(
  redis: CampaignRedis,
  options: AssistOptions,
  context: RunContext,
): Promise<void> {
  const { signal, progress, commit } = context;
  await work(redis, {
    ...{ code: await codeVersion(context), commit, signal, ...options },
    say: (line) => progress.line(line),
    progress: ({ id }, runs) =>
      progress.update(`campaign ${id} · ${formatCount(runs)} runs done here`),
  });
}
