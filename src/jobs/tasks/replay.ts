/**
 * Runs a stored plan again. A simulation gives the same trace, bit by bit, or says that it did not. Real servers get the same
 * operations and faults, and the summary says how often the verdict came back.
 */

import { basename, resolve } from 'node:path';
import { mergeVerdicts } from '../../checker/verdict.ts';
import { ExitCode, type RunResult } from '../../harness/interfaces/result.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import { signatureOf } from '../../harness/shrink/shrink.ts';
import { upgradeChecks } from '../../harness/store/migrations/result.ts';
import { createRunDirectory, type RunDirectory } from '../../harness/store/store.ts';
import { changedVersions } from '../../harness/world/programs/versions.ts';
import { mayStop } from '../engine/debugging.ts';
import { Meter } from '../engine/meter.ts';
import { type DebugRequest, describeWorld, type FinishedRun } from '../engine/run-context.ts';
import type { RealWorldName } from '../engine/testbed.ts';
import { carryOut } from '../runs/carry-out.ts';
import { runAll } from '../runs/run-all.ts';
import { summarizeRun } from '../stored/save-run.ts';
import { UsageError } from '../summary/errors.ts';
import { exitCodeOf } from '../summary/exit-code.ts';
import type { Summary } from '../summary/summary.ts';
import { unjudgedFinding } from '../summary/unjudged.ts';
import type { JobContext, JobHost } from './job-context.ts';
import { type FoundPlan, prepareToRun } from './plan-system.ts';

/** Real servers repeat a violation in some runs only. */
const TIMES_AFTER_VIOLATION = 10;
/** Unless their number is given, the runs of a stored plan end within about this time. */
const REPEATS_MS = 60_000;

export interface StoredPlan extends FoundPlan {
  /** The result of its first run, if it is known. */
  readonly earlier: RunResult | undefined;
  /** Says that other code stored the plan. Undefined if this code did. */
  readonly otherVersion: string | undefined;
  /** Present if the plan can be named without the store: by its seed, or as a regression plan in the project. */
  readonly argumentsFor?: ArgumentsFor;
  /** Present if the plan was drawn again from its seed. */
  readonly drawn?: {
    readonly world: WorldName;
    /** Says that the plan does not have the hash that was given with the seed. */
    readonly mismatch: string | undefined;
  };
}

export interface ReplayRequest {
  /** Default: where the plan ran, or a world that fits it. */
  readonly world: WorldName | undefined;
  /** The number of runs on real servers. */
  readonly times: number | undefined;
  readonly debug?: DebugRequest | undefined;
}

export async function replay(
  stored: StoredPlan,
  request: ReplayRequest,
  given: JobHost,
): Promise<Summary> {
  const { path, plan, earlier, drawn } = stored;
  const asked = request.world ?? ((drawn ?? earlier)?.world as WorldName | undefined);
  stored.source.requireReplay?.(plan, asked);
  const { world, ...prepared } = await prepareToRun(stored, asked, given);
  const context = { ...prepared.context, debug: request.debug };
  if (world !== 'simulation' && mayStop(request.debug?.debugging)) {
    throw new UsageError({
      code: 'debugger-needs-simulation',
      what: `A debugger cannot stop a run in ${describeWorld(world)}.`,
      why: 'The other nodes and the faults would go on in real time.',
      next: 'Find the failure with --world simulation, and replay that run. --logs works in every world.',
    });
  }
  const directory = createRunDirectory(
    context.out,
    `replay-${basename(resolve(path))}`,
    Date.now(),
  );
  directory.writePlan(plan);
  const properties = context.testbed.traits?.properties;
  const known = { ...stored, earlier: earlier && upgradeChecks(earlier, properties) };
  const summary =
    world === 'simulation'
      ? await replayInSimulation(known, directory, context)
      : await replayOnRealServers(known, world, request.times, directory, context);
  if (drawn?.mismatch === undefined) return summary;
  if (summary.exitCode !== ExitCode.pass)
    return { ...summary, reasons: [...summary.reasons, drawn.mismatch] };
  const verdict = 'not-exercised';
  const sentence = `The run was not repeated, and another plan passed. ${drawn.mismatch}`;
  return { ...summary, verdict, sentence, exitCode: ExitCode[verdict] };
}

async function replayInSimulation(
  { plan, earlier, otherVersion, argumentsFor }: StoredPlan,
  directory: RunDirectory,
  context: JobContext,
): Promise<Summary> {
  const { progress, signal } = context;
  const missed = context.testbed.traits?.simulationMisses?.(plan);
  if (missed !== undefined) progress.line(missed);
  const usesPdb = context.debug?.debugging.usesPdb === true;
  const finished = await carryOut(plan, 'simulation', context);
  // No other run has the trace of one with pdb.
  const run = usesPdb ? { ...finished, result: { ...finished.result, traceHash: null } } : finished;
  const saved = summarizeRun(directory, run, context, argumentsFor);
  const summary = { ...saved, reasons: saved.reasons.concat(otherVersion ?? []) };
  const { traceHash } = run.result;
  if (earlier?.world !== 'simulation' || earlier.traceHash === null || signal.aborted)
    return summary;
  if (usesPdb) {
    progress.line(
      'pdb runs inside of the program, so from that time on this run may differ from the stored one',
    );
    return summary;
  }
  // A run that broke off has no whole trace, and has not loaded all of its files.
  if (run.result.verdict === 'harness-error' && earlier.verdict !== 'harness-error') return summary;
  const versions = changedVersions(earlier.environment, run.result.environment);
  for (const { name, change } of versions)
    progress.line(`not as in the stored run: ${name} (${change})`);
  if (traceHash === earlier.traceHash) {
    progress.line(`REPLAYED bit by bit, trace ${traceHash}`);
    return summary;
  }
  // Other sources or an edited plan may give another trace. The same plan with the same sources must not.
  const changes = [
    ...versions.map(({ name }) => name),
    ...(otherVersion === undefined ? [] : ['the sources']),
    ...(earlier.planHash === run.result.planHash ? [] : ['the plan']),
  ];
  const isNondeterministic = changes.length === 0;
  const reason = isNondeterministic
    ? 'one plan gave two traces with the same sources. If your test file reads environment variables, check that they are the same'
    : `${changes.join(' and ')} changed`;
  const words = `${isNondeterministic ? '' : 'as expected, '}NOT the same trace`;
  progress.line(`${words}: ${earlier.traceHash} then, ${traceHash} now; ${reason}`);
  const exitCode = exitCodeOf(run.result.verdict, isNondeterministic);
  return { ...summary, exitCode, reasons: [...summary.reasons, reason] };
}

async function replayOnRealServers(
  { plan, earlier, drawn, argumentsFor }: StoredPlan,
  world: RealWorldName,
  askedTimes: number | undefined,
  directory: RunDirectory,
  context: JobContext,
): Promise<Summary> {
  const { progress, signal } = context;
  const runs: FinishedRun[] = [];
  // A seed does not say how its run ended, so its plan runs until it fails.
  const stopsAtFailure = drawn !== undefined && askedTimes === undefined;
  const times =
    askedTimes ?? (stopsAtFailure || earlier?.verdict === 'violation' ? TIMES_AFTER_VIOLATION : 1);
  const tasks = Array.from({ length: times }, () => ({ plan }));
  const meter = new Meter(context, times);
  const endMs = Date.now() + REPEATS_MS;
  const hasTimeLimit = askedTimes === undefined && !stopsAtFailure;
  meter.step();
  for await (const run of runAll(tasks, { world }, meter.context)) {
    meter.step();
    runs.push(run);
    progress.line(`run ${runs.length} of ${times}: ${run.result.verdict}. ${run.result.sentence}`);
    if (stopsAtFailure && isFailure(run.result)) break;
    if (hasTimeLimit && Date.now() + run.result.durationMs > endMs) break;
  }
  if (runs.length === 0) signal.throwIfAborted();
  const results = runs.map(({ result }) => result);
  const worst = mergeVerdicts(results.map((result) => result.verdict));
  const violations = results.filter((result) => result.verdict === 'violation').length;
  // A run that passed has no finding that could come back.
  const wanted = earlier?.verdict === 'violation' ? signatureOf(earlier) : undefined;
  const repeated = results.filter((result) => signatureOf(result) === wanted).length;
  const words =
    `RE-RUN in ${describeWorld(world)} (not the same interleaving): ${violations} of ${runs.length} ` +
    `violated${wanted === undefined ? '' : `, ${repeated} with the same finding`}.`;
  const isCut = hasTimeLimit && runs.length < times && !signal.aborted;
  const more = isCut
    ? ['no more runs fit into a minute: shrink the run first, or give --times']
    : [];
  const shown = runs.find(({ result }) => result.verdict === worst) as FinishedRun;
  const summary = summarizeRun(directory, shown, context, argumentsFor);
  const verdict = 'not-exercised';
  const isUnexercised = summary.exitCode === ExitCode[verdict];
  const hasNoFinding = isUnexercised || summary.exitCode === ExitCode.pass;
  const sentence = hasNoFinding && earlier ? unjudgedFinding(earlier, results) : undefined;
  // Another try could reach a goal that this one has missed, but it could not test the violation either.
  const missed = isUnexercised && sentence !== undefined ? [summary.sentence] : [];
  return {
    ...summary,
    ...(sentence === undefined ? {} : { verdict, sentence, exitCode: ExitCode[verdict] }),
    reasons: [words, ...more, ...missed, ...summary.reasons],
    counts: { ...summary.counts, replays: runs.length, violations },
  };
}
