/** Observes which servers serve under patterns of failures, and stores the result with its report. */

import { register } from '../../../workloads/register/workload.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { createRunDirectory, type RunDirectory } from '../../harness/store/store.ts';
import type { WorldObservations } from '../../harness/tolerance/compare.ts';
import type { ToleranceTable } from '../../harness/tolerance/judge-tolerance.ts';
import type { Outcome } from '../../harness/tolerance/observation.ts';
import { nodeIdsOf } from '../../harness/tolerance/pattern.ts';
import type { JobCommands } from '../../jobs/stored/portfolio-summary.ts';
import { saveFailures } from '../../jobs/stored/save-failures.ts';
import { summarizeMany } from '../../jobs/stored/save-many.ts';
import { pathsOf } from '../../jobs/stored/save-run.ts';
import { saveJobResult } from '../../jobs/stored/stored-reports.ts';
import { exitCodeOf } from '../../jobs/summary/exit-code.ts';
import { describeEnvironment } from '../../jobs/summary/host.ts';
import type { Summary } from '../../jobs/summary/summary.ts';
import type { JobContext } from '../../jobs/tasks/job-context.ts';
import { Triage } from '../../jobs/tasks/triage.ts';
import { LARGEST_SIZE, observeTolerance, type ToleranceRequest } from './ensembles.ts';
import { NO_SELF_CHECK, type PatternPlansRequest, runPatternPlans } from './pattern-runs.ts';

export async function runTolerance(
  request: ToleranceRequest,
  { command, argumentsFor }: JobCommands,
  context: JobContext,
): Promise<{ readonly summary: Summary; readonly tables: readonly ToleranceTable[] }> {
  const { seed, zoo, sizes = nodeIdsOf(LARGEST_SIZE) } = request;
  const startedMs = Date.now();
  const directory = createRunDirectory(context.out, 'tolerance', startedMs);
  const triage = new Triage(argumentsFor, context);
  const { seen, judged, failed } = await observeTolerance(request, triage.context);
  const runs = { results: failed.map((run) => run.result), kept: failed, otherReasons: [] };
  const triaged = await triage.finish({ ...NO_SELF_CHECK, ...runs, isInterrupted: false });
  const { failures } = saveFailures(directory, triaged);
  const next = [...failures.slice(0, 1).map((group) => group.command), command];
  const result = {
    name: 'tolerance',
    ...judged,
    ...{ sizes, seed, zoo, commit: context.commit },
    date: new Date(startedMs).toISOString(),
    durationMs: Date.now() - startedMs,
    environment: describeEnvironment(),
    replay: next,
    failures,
  };
  saveObservations(directory, seen);
  saveJobResult(directory, 'tolerance', result);
  const { verdict, sentence, reasons, tables } = judged;
  const observations = seen.flatMap((world) => world.observations);
  const count = (wanted: Outcome): number =>
    observations.flatMap(({ groups }) => groups).filter(({ outcome }) => outcome === wanted).length;
  const summary: Summary = {
    ...{ verdict, sentence, reasons, seed, planHash: null, traceHash: null },
    counts: {
      patterns: observations.length,
      served: count('served'),
      refused: count('refused'),
      unclear: count('unclear'),
    },
    exitCode: context.signal.aborted ? ExitCode.interrupted : exitCodeOf(verdict),
    paths: pathsOf(directory, {}),
    ...(failures.length > 0 && { failures, remarks: [] }),
    next,
  };
  return { summary, tables };
}

/** Runs the patterns under the workload `register`, with all checkers. */
export async function runTolerancePlans(
  request: Omit<PatternPlansRequest, 'workload'>,
  { command, argumentsFor }: JobCommands,
  context: JobContext,
): Promise<Summary> {
  const [name, startedMs] = ['tolerance-plans', Date.now()];
  const directory = createRunDirectory(context.out, name, startedMs);
  const triage = new Triage(argumentsFor, context);
  const many = await triage.finish(
    await runPatternPlans({ ...request, workload: register }, triage.context),
  );
  const asked = { name, seed: request.seed, commit: context.commit, startedMs, again: [command] };
  return summarizeMany(directory, asked, many);
}

export function saveObservations(
  directory: RunDirectory,
  seen: readonly WorldObservations[],
): void {
  const lines = seen.flatMap(({ world, observations }) =>
    observations.map((observation) => `${toJson({ world, ...observation })}\n`),
  );
  directory.write('observations.ndjson', lines.join(''));
}
