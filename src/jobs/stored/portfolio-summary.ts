/** `summary.json`: many simulated runs in a few numbers, small enough to be kept beside the sources. */

import { commandLine, readVersion } from '../../build/installation.ts';
import { hasCounted, RESULT_VERSION, type RunResult } from '../../harness/interfaces/result.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import type { RunDirectory } from '../../harness/store/store.ts';
import type { ManyRuns } from '../runs/many-runs.ts';
import type { Summary } from '../summary/summary.ts';
import { countsOf } from './save-run.ts';

const LISTED_MAX = 100;

export interface JobCommands {
  /** The command that runs the job again. */
  readonly command: string;
  readonly argumentsFor: ArgumentsFor;
}

export function writePortfolioSummary(
  directory: RunDirectory,
  ...about: Parameters<typeof portfolioSummary>
): void {
  directory.write('summary.json', `${JSON.stringify(portfolioSummary(...about), null, 1)}\n`);
}

function portfolioSummary(
  { portfolio = [], nondeterministic }: ManyRuns,
  { verdict, sentence }: Pick<Summary, 'verdict' | 'sentence'>,
  job: JobCommands,
  { commit, startedMs }: { readonly commit: string | null; readonly startedMs: number },
): Record<string, unknown> {
  const results = portfolio.map(({ result }) => result);
  const simulatedMs = portfolio.map((run) => run.simulatedMs);
  const { ok, fail, info, operations } = countsOf(results);
  const bad = portfolio.filter(({ result }) => isFailure(result));
  return {
    v: RESULT_VERSION,
    date: new Date(startedMs).toISOString().slice(0, 10),
    verdict,
    sentence,
    umpire: readVersion(),
    commit,
    command: job.command,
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
    failures: bad.slice(0, LISTED_MAX).map(({ result }) => ({
      verdict: result.verdict,
      sentence: result.sentence,
      seed: result.seed,
      again: commandLine('replay', job.argumentsFor(result)),
    })),
    failuresNotListed: Math.max(0, bad.length - LISTED_MAX),
  };
}

function verifiedFaults({ faults }: RunResult): string[] {
  return faults.filter(hasCounted).map(({ kind }) => kind);
}

function countBy(
  results: readonly RunResult[],
  keysOf: (result: RunResult) => readonly string[],
): Record<string, number> {
  const counts = new Map<string, number>();
  for (const key of results.flatMap(keysOf)) counts.set(key, (counts.get(key) ?? 0) + 1);
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
}
