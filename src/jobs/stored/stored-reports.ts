/** Writes reports from stored files alone. The first reports of a job are written in this way too, so `report` gives the same ones. */

import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { umpireVersion } from '../../build/umpire-version.ts';
import type { Verdict } from '../../checker/verdict.ts';
import type { ProtocolView } from '../../harness/interfaces/protocol-view.ts';
import {
  RESULT_VERSION,
  type ResultKind,
  type RunResult,
} from '../../harness/interfaces/result.ts';
import type { SystemTraits } from '../../harness/interfaces/traits.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { followLatest } from '../../harness/store/latest-run.ts';
import { upgradeChecks } from '../../harness/store/migrations/result.ts';
import { keepEarlier, partsOfRun, RunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { damaged } from '../../harness/support/stored-format.ts';
import {
  REPORT_FILES,
  writeComparisonReports,
  writePortfolioReports,
  writeRunReports,
  writeToleranceReports,
} from '../../report/index.ts';
import { withPresentPaths } from './save-run.ts';
import { readComparison, readJob, readTolerance } from './stored-jobs.ts';
import { readReportInput } from './stored-run.ts';

export interface WrittenReport {
  /** The path of the HTML file. */
  readonly report: string;
  readonly verdict: Verdict;
  /** What the report lacks. */
  readonly gap?: string | undefined;
}

/** What the reports need from the system, because it is not in the stored files. */
type Known = Pick<SystemTraits, 'properties' | 'protocol'>;

/** Stores the result of many runs, and writes its reports. The other files that the reports read must be stored already. */
export function saveJobResult(
  directory: RunDirectory,
  kind: Exclude<ResultKind, 'run' | 'check'>,
  result: object,
  protocol?: ProtocolView,
): void {
  const stored = { v: RESULT_VERSION, kind, umpireVersion: umpireVersion(), ...result };
  directory.write('result.json', `${toJson(stored, 1)}\n`);
  writeStoredReports(directory, protocol === undefined ? {} : { protocol });
}

/** Writes the reports of the `result.json` in this directory, whichever command has stored it. */
function writeStoredReports(directory: RunDirectory, known: Known): WrittenReport {
  const { properties, protocol } = known;
  const { path } = directory;
  const result = directory.readResult();
  const { kind, verdict } = result;
  const completed = <Part extends { readonly result: RunResult }>(part: Part): Part => ({
    ...part,
    result: upgradeChecks(part.result, properties),
  });
  switch (kind) {
    case 'run':
    case 'check': {
      // `check` stores its result in `RUN/checks/TIME`.
      const run = kind === 'check' ? new RunDirectory(join(path, '../..')) : directory;
      const input = withPresentPaths(run, readReportInput(run, directory));
      return { verdict, report: writeRunReports(path, completed({ ...input, protocol })) };
    }
    case 'job': {
      const { input, gap } = readJob(directory, result);
      // The first reports of such a job show more than these can.
      if (gap !== undefined) for (const name of REPORT_FILES) keepEarlier(directory.file(name));
      const rows = input.rows.map(completed);
      const focus = input.focus && completed({ ...input.focus, protocol });
      const report = writePortfolioReports(path, { ...input, rows, ...(focus && { focus }) });
      return { verdict, gap, report };
    }
    case 'tolerance':
      return { verdict, report: writeToleranceReports(path, readTolerance(directory, result)) };
    case 'comparison': {
      const input = readComparison(directory, result);
      const systems = input.systems.map(completed);
      return { verdict, report: writeComparisonReports(path, { ...input, systems }) };
    }
    default:
      throw damaged(directory.file('result.json'), `kind: ${toJson(kind)} is not known`);
  }
}

/**
 * Writes the reports of all results in and below a directory. Returns those that are not part of another one: one for a run or
 * a job, and several for `zoo run` or a whole store.
 */
export function writeAllReports(given: string, known: Known = {}): WrittenReport[] {
  const path = followLatest(given);
  const stats = statSync(path, { throwIfNoEntry: false });
  const isOfRun = ['plan.json', 'result.json', ...REPORT_FILES].includes(basename(path));
  const folder = stats?.isFile() === true && isOfRun ? dirname(path) : path;
  const written =
    stats?.isDirectory() || folder !== path ? writeBelow(realpathSync(folder), known) : [];
  if (written.length > 0) return written;
  throw new HarnessError(
    'run-missing',
    `${path} ${stats === undefined ? 'does not exist' : 'holds no result.json'}`,
    'name the directory of a finished run or job, such as store/latest',
  );
}

/** Links are not followed, so that `latest` does not count twice. */
function writeBelow(path: string, known: Known): WrittenReport[] {
  const hasResult = existsSync(join(path, 'result.json'));
  const own = hasResult ? writeStoredReports(new RunDirectory(path), known) : undefined;
  const isRun = existsSync(join(path, 'plan.json'));
  const inner = readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !(isRun && partsOfRun.has(entry.name)))
    .flatMap(({ name }) => writeBelow(join(path, name), known));
  return own === undefined ? inner : [own];
}
