/** Stores a run that is judged by itself. A simulated violation of a test file is shrunk before it is printed. */

import { counted } from '../../base/counted.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import { violationsIn } from '../../checker/findings.ts';
import { failedCaseOf } from '../../harness/judge/cases.ts';
import { faultsReasonOf } from '../../harness/judge/finding-text.ts';
import { faultKindsOf } from '../../harness/nemesis/faults.ts';
import { withNamedFaults } from '../../harness/nemesis/named-faults.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import { describeLikelihood } from '../../harness/shrink/likelihood.ts';
import { RunDirectory } from '../../harness/store/store.ts';
import { writeRunReports } from '../../report/index.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import type { RunRequest } from '../plans/plan-run.ts';
import { workloadsOf } from '../plans/series.ts';
import { saveFinished, summarizeRun } from '../stored/save-run.ts';
import { describeShrunk } from '../stored/shrunk.ts';
import { readReportInput } from '../stored/stored-run.ts';
import { shownPath } from '../summary/host.ts';
import type { Summary } from '../summary/summary.ts';
import type { JobContext } from './job-context.ts';
import { DEFAULT_SHRINK_MS, isShrinkable, shrinkFailure } from './triage.ts';

const KINDS_NAMED_MAX = 3;

/** The run must have had each fault that the user has named. */
export async function summarizeOne(
  { request, argumentsFor }: { readonly request: RunRequest; readonly argumentsFor: ArgumentsFor },
  directory: RunDirectory,
  run: FinishedRun,
  context: JobContext,
): Promise<Summary> {
  const systems = (await workloadsOf(request, context)).map(({ system }) => system);
  const result = withNamedFaults(request, run.result, faultKindsOf(...systems));
  const summary = summarizeRun(directory, { ...run, result }, context, argumentsFor);
  return await withShrunkRun(summary, directory, run, context);
}

async function withShrunkRun(
  summary: Summary,
  directory: RunDirectory,
  run: FinishedRun,
  context: JobContext,
): Promise<Summary> {
  const { plan, result, recording } = run;
  const { progress, signal, testbed, triage } = context;
  const budgetMs = triage.shrinkMs ?? (plan.file === undefined ? 0 : DEFAULT_SHRINK_MS);
  if (!isShrinkable(result) || budgetMs === 0 || signal.aborted) return summary;
  if (failedCaseOf(result.checks, recording) !== undefined) return summary;
  progress.line(`Found a violation. Shrinking it now (Ctrl-C stops shrinking): ${result.sentence}`);
  const shrunk = await shrinkFailure(run, budgetMs, context, triage.shrinkMs === undefined);
  if (shrunk === undefined) return summary;
  progress.line(describeShrunk(plan, shrunk, signal.aborted));

  const folder = new RunDirectory(directory.file('shrunk'));
  const saved = saveFinished(folder, shrunk.run, { traits: testbed.traits });
  // The reports of the whole run now lead to the shrunk run.
  const protocol = testbed.traits?.protocol;
  writeRunReports(directory.path, { ...readReportInput(directory), protocol });
  const word = nodeWordOf(plan);
  const needs = describeLikelihood(saved, word);
  const paths = { ...summary.paths, shrunk: shownPath(folder.file('report.html')) };
  // The budget may have ended before the faults were tried.
  if (needs.length === 0 && saved.faults.length > 0) {
    const left = counted(saved.faults.length, 'fault');
    const kinds = [...new Set(saved.faults.map(({ kind }) => kind))];
    const named = kinds.length <= KINDS_NAMED_MAX ? ` (${kinds.join(', ')})` : '';
    const unknown = `not known: the budget ran out with ${left} left${named}, before Umpire had tried to remove each one. Raise --shrink-budget`;
    return { ...summary, needs: [unknown], paths };
  }
  // Faults that only overlapped the example may be innocent. The shrunk run has an example of its own.
  const queries = shrunk.run.recording.messageTrace?.queries ?? [];
  const rows =
    queries.length === 0
      ? 'the `needs` line describes'
      : 'the `needs` and `queries` lines describe';
  const how = saved.sentence === result.sentence ? 'in the same way' : `with: ${saved.sentence}`;
  const instead = `${rows} the shrunk run, which fails ${how}`;
  const overlaps = faultsReasonOf(violationsIn(result.checks), recording, word);
  return {
    ...summary,
    reasons: summary.reasons.map((reason) => (reason === overlaps ? instead : reason)),
    needs: needs.length > 0 ? needs : ['no fault is needed: the shrunk run has none'],
    queries,
    paths,
  };
}
