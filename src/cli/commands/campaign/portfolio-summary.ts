/** `summary.json`: many simulated runs in a few numbers, small enough to be kept beside the sources. */

import type { RunResult } from '../../../harness/index.ts';
import { RESULT_VERSION } from '../../../harness/result.ts';
import type { ManyRuns } from '../../../harness/runner/many-runs.ts';
import type { RunDirectory } from '../../../harness/store/store.ts';
import type { Summary } from '../../../pipeline/summary.ts';
import { countsOf } from '../../shared/output/outcome.ts';
import { commandWithOptions } from '../../shared/run-options.ts';
import { readVersion } from '../../shared/shell.ts';
import { type CampaignRunOptions, campaignCommandLine } from './campaign-runs.ts';

const LISTED_MAX = 100;

export interface SummarizedPortfolio {
  /** With the seed. */
  readonly options: CampaignRunOptions;
  readonly commit: string | null;
  readonly startedMs: number;
}

export function writePortfolioSummary(
  directory: RunDirectory,
  ...about: Parameters<typeof portfolioSummary>
): void {
  directory.write('summary.json', `${JSON.stringify(portfolioSummary(...about), null, 1)}\n`);
}

export function portfolioSummary(
  { portfolio = [], nondeterministic }: ManyRuns,
  { verdict, sentence }: Pick<Summary, 'verdict' | 'sentence'>,
  { options, commit, startedMs }: SummarizedPortfolio,
): Record<string, unknown> {
  const results = portfolio.map(({ result }) => result);
  const simulatedMs = portfolio.map((run) => run.simulatedMs);
  const { ok, fail, info, operations } = countsOf(results);
  const bad = portfolio.filter(({ result }) => !isGood(result));
  return {
    v: RESULT_VERSION,
    date: new Date(startedMs).toISOString().slice(0, 10),
    verdict,
    sentence,
    umpire: readVersion(),
    commit,
    command: isPortfolio(options) ? commandWithOptions(options) : campaignCommandLine(options),
    runs: results.length,
    verdicts: countBy(results, ({ verdict: one }) => [one]),
    operations: { all: operations, ok, fail, info },
    faultsVerified: countBy(results, verifiedFaults),
    runsWithVerifiedFault: results.filter((result) => verifiedFaults(result).length > 0).length,
    simulatedSeconds: {
      all: Math.round(simulatedMs.reduce((sum, ms) => sum + ms, 0) / 1000),
      shortestRun: simulatedMs.reduce((least, ms) => Math.min(least, ms), Infinity) / 1000,
    },
    ranTwice: portfolio.filter(({ secondTraceHash }) => secondTraceHash !== undefined).length,
    differentTraces: nondeterministic,
    failures: bad.slice(0, LISTED_MAX).map(({ index, result }) => ({
      verdict: result.verdict,
      sentence: result.sentence,
      seed: result.seed,
      again: oneRunCommand(options, index),
    })),
    failuresNotListed: Math.max(0, bad.length - LISTED_MAX),
  };
}

const isPortfolio = ({ tolerance }: CampaignRunOptions): boolean => tolerance === undefined;

/** Repeats one run of a portfolio: it is the only one in its shard. Patterns can only be repeated together. */
export function oneRunCommand(options: CampaignRunOptions, index: number): string {
  if (!isPortfolio(options)) return campaignCommandLine(options);
  const count = Math.max(Number(options.runs ?? 0), index + 1);
  // A part of a job has a number of runs, and no budget.
  const { shard: _, budget: __, ...whole } = options;
  return commandWithOptions({ ...whole, runs: String(count), shard: `${index + 1}/${count}` });
}

const isGood = ({ verdict }: RunResult): boolean =>
  verdict === 'pass' || verdict === 'not-exercised';

function verifiedFaults({ faults }: RunResult): string[] {
  return faults.filter(({ verified }) => verified !== undefined).map(({ kind }) => kind);
}

function countBy(
  results: readonly RunResult[],
  keysOf: (result: RunResult) => readonly string[],
): Record<string, number> {
  const counts = new Map<string, number>();
  for (const key of results.flatMap(keysOf)) counts.set(key, (counts.get(key) ?? 0) + 1);
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}
