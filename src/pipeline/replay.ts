/**
 * Runs a stored plan again. A simulation gives the same trace, bit by bit, or says that it did not. Real servers get the same
 * operations and faults, and the summary says how often the verdict came back.
 */

import { basename, resolve } from 'node:path';
import { mergeVerdicts } from '../checker/verdict.ts';
import type { Plan, RunResult } from '../harness/index.ts';
import { isFailure } from '../harness/judge/failure-groups.ts';
import type { ArgumentsFor } from '../harness/plan/printed-seed.ts';
import { ExitCode } from '../harness/result.ts';
import { carryOut } from '../harness/runner/carry-out.ts';
import { describeWorld, type FinishedRun } from '../harness/runner/context.ts';
import { Meter } from '../harness/runner/meter.ts';
import { worldOfProcesses } from '../harness/runner/other-world.ts';
import { runAll } from '../harness/runner/run-all.ts';
import type { RealWorldName } from '../harness/runner/testbed.ts';
import { signatureOf } from '../harness/shrink/shrink.ts';
import { createRunDirectory, type RunDirectory } from '../harness/store/store.ts';
import { changedVersions } from '../harness/world/programs/versions.ts';
import type { WorldName } from '../harness/world/world.ts';
import { isProduction } from '../systems/zookeeper/nodes/cluster.ts';
import type { PipelineContext } from './context.ts';
import { UsageError } from './errors.ts';
import { exitCodeOf } from './exit-code.ts';
import { isOfUser, summarizeRun } from './stored/save-run.ts';
import type { Summary } from './summary.ts';
import { prepareToRun } from './systems/plan-system.ts';
import { unjudgedFinding } from './unjudged.ts';

/** Real servers repeat a violation in some runs only. */
const TIMES_AFTER_VIOLATION = 10;

export interface StoredPlan {
  /** The plan's file, the directory of its run, or the seed that gave it. */
  readonly path: string;
  readonly plan: Plan;
  /** The result of its first run, if it is known. */
  readonly earlier: RunResult | undefined;
  /** Says that other code stored the plan. Undefined if this code did. */
  readonly otherVersion: string | undefined;
  /** Present if the plan was drawn again from its seed. */
  readonly drawn?: {
    readonly world: WorldName;
    readonly argumentsFor: ArgumentsFor;
    /** Says that the plan does not have the hash that was given with the seed. */
    readonly mismatch: string | undefined;
  };
}

export interface ReplayRequest {
  /** Default: where the plan ran, or a world that fits it. */
  readonly world: WorldName | undefined;
  /** The number of runs on real servers. */
  readonly times: number | undefined;
}

export async function replay(
  stored: StoredPlan,
  request: ReplayRequest,
  given: PipelineContext,
): Promise<Summary> {
  const { path, plan, earlier, drawn } = stored;
  const asked = request.world ?? ((drawn ?? earlier)?.world as WorldName | undefined);
  if (asked === 'simulation' && plan.system !== undefined && !isOfUser(plan)) {
    throw new UsageError({
      code: 'system-not-here',
      what: `The plan is for the system ${plan.system}, which cannot be simulated.`,
      next: `Use --world ${worldOfProcesses()}.`,
    });
  }
  const { context, world } = await prepareToRun(plan, path, asked, given);
  const directory = createRunDirectory(
    context.out,
    `replay-${basename(resolve(path))}`,
    Date.now(),
  );
  directory.writePlan(plan);
  const summary =
    world === 'simulation'
      ? await replayInSimulation(stored, directory, context)
      : await replayOnRealServers(stored, world, request.times, directory, context);
  if (drawn?.mismatch === undefined) return summary;
  if (summary.exitCode !== ExitCode.pass)
    return { ...summary, reasons: [...summary.reasons, drawn.mismatch] };
  const verdict = 'not-exercised';
  const sentence = `The run was not repeated, and another plan passed. ${drawn.mismatch}`;
  return { ...summary, verdict, sentence, exitCode: ExitCode[verdict] };
}

async function replayInSimulation(
  { plan, earlier, otherVersion, drawn }: StoredPlan,
  directory: RunDirectory,
  context: PipelineContext,
): Promise<Summary> {
  const { progress, signal } = context;
  if (isProduction(plan.cluster))
    progress.line(
      'This plan is for real files, sockets, TLS and HTTP. A simulation tests only the core.',
    );
  const run = await carryOut(plan, 'simulation', context);
  const saved = summarizeRun(directory, run, context, drawn?.argumentsFor);
  const summary = { ...saved, reasons: saved.reasons.concat(otherVersion ?? []) };
  const { traceHash } = run.result;
  if (earlier?.world !== 'simulation' || earlier.traceHash === null || signal.aborted)
    return summary;
  const versions = changedVersions(earlier.environment, run.result.environment);
  for (const version of versions) progress.line(`not as in the stored run: ${version}`);
  if (traceHash === earlier.traceHash) {
    progress.line(`REPLAYED bit by bit, trace ${traceHash}`);
    return summary;
  }
  // Other sources or an edited plan may give another trace. The same plan with the same sources must not.
  const changes = [
    ...versions,
    ...(otherVersion === undefined ? [] : ['the sources']),
    ...(earlier.planHash === run.result.planHash ? [] : ['the plan']),
  ];
  const isNondeterministic = changes.length === 0;
  const reason = isNondeterministic
    ? 'one plan gave two traces with the same sources'
    : `${changes.join(' and ')} changed`;
  progress.line(`NOT the same trace: ${earlier.traceHash} then, ${traceHash} now; ${reason}`);
  const exitCode = exitCodeOf(run.result.verdict, isNondeterministic);
  return { ...summary, exitCode, reasons: [...summary.reasons, reason] };
}

async function replayOnRealServers(
  { plan, earlier, drawn }: StoredPlan,
  world: RealWorldName,
  askedTimes: number | undefined,
  directory: RunDirectory,
  context: PipelineContext,
): Promise<Summary> {
  const { progress, signal } = context;
  const runs: FinishedRun[] = [];
  // A seed does not say how its run ended, so its plan runs until it fails.
  const stopsAtFailure = drawn !== undefined && askedTimes === undefined;
  const times =
    askedTimes ?? (stopsAtFailure || earlier?.verdict === 'violation' ? TIMES_AFTER_VIOLATION : 1);
  const tasks = Array.from({ length: times }, () => ({ plan }));
  const meter = new Meter(context, times);
  meter.step();
  for await (const run of runAll(tasks, { world }, meter.context)) {
    meter.step();
    runs.push(run);
    progress.line(`run ${runs.length} of ${times}: ${run.result.verdict}. ${run.result.sentence}`);
    if (stopsAtFailure && isFailure(run.result)) break;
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
  progress.line(words);
  const shown = runs.find(({ result }) => result.verdict === worst) as FinishedRun;
  const summary = summarizeRun(directory, shown, context, drawn?.argumentsFor);
  const isGreen = summary.exitCode === ExitCode.pass;
  const sentence = isGreen && earlier !== undefined ? unjudgedFinding(earlier, results) : undefined;
  const verdict = 'not-exercised';
  return {
    ...summary,
    ...(sentence === undefined ? {} : { verdict, sentence, exitCode: ExitCode[verdict] }),
    reasons: [words, ...summary.reasons],
    counts: { ...summary.counts, replays: runs.length, violations },
  };
}
