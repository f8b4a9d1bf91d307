/**
 * One run from plan to result. `runPlan` works in any world and calls back; `runSimulated` makes a
 * simulated world, lets its time pass and returns.
 */

import { nodeWordOf } from '../../base/node-word.ts';
import { commandLine } from '../../build/installation.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { NO_GAPS } from '../interfaces/primitives.ts';
import { RESULT_VERSION, type RunResult, type Verdict } from '../interfaces/result.ts';
import type { MakeServer } from '../interfaces/system-capabilities.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { World, WorldName } from '../interfaces/world.ts';
import { type Judgement, judge } from '../judge/judge.ts';
import { drivenIn } from '../judge/lockstep.ts';
import { withPlantedBugs } from '../judge/planted-bugs.ts';
import type { MessageRecorder } from '../messages/message-trace.ts';
import { faultKinds, whyNotInjectable } from '../nemesis/faults.ts';
import type { Fork } from '../plan/fork.ts';
import type { Plan } from '../plan/plan.ts';
import { hashesOf } from '../plan/printed-seed.ts';
import type { Recording } from '../recording/recording.ts';
import { SearchRun } from '../search/search-run.ts';
import { driveWatched, STEP_LIMIT_MS } from '../world/shared/watchdog.ts';
import { SimulationWorld, type WireWatcher } from '../world/simulation/simulation-world.ts';
import { interpret } from './interpreter.ts';
import type { RunStatus } from './run-status.ts';

/** Facts that a plan does not contain. */
export interface RunSettings {
  /** Wall milliseconds; for dates and costs, never for decisions. */
  readonly now: () => number;
  readonly commit: string | null;
  /** Commands that run it again; `undefined` takes the usual ones. */
  readonly replay?: readonly string[];
  /** Ends the run early with the verdict `unknown`. The history and the logs so far are kept. */
  readonly signal?: AbortSignal;
}

export interface RunOutcome {
  readonly plan: Plan;
  readonly result: RunResult;
  readonly evidence: Evidence;
  readonly recording: Recording;
}

/** Returns a function that reports how far the run is. */
export function runPlan(
  plan: Plan,
  world: World,
  workload: Workload,
  settings: RunSettings,
  done: (outcome: RunOutcome) => void,
): () => RunStatus {
  const startedMs = settings.now();
  const finish = (recording: Recording): void =>
    done(outcomeOf(plan, world, workload, recording, settings, startedMs));
  return interpret(plan, world, workload, finish, settings.signal);
}

function outcomeOf(
  plan: Plan,
  world: RunFacts,
  workload: Workload,
  recording: Recording,
  settings: RunSettings,
  startedMs: number,
): RunOutcome {
  const judgement = judge(plan, workload, recording, settings.now);
  const result = resultOf(plan, world, recording, judgement, settings, startedMs);
  const system = plan.system ?? workload.system.name;
  const { evidence, checks } = judgement;
  const measures = recording.isInterrupted
    ? undefined
    : workload.system.measure?.(evidence, checks);
  const measured = measures === undefined ? {} : { measures };
  return { plan, result: { ...result, system, ...measured }, evidence, recording };
}

export interface SimulatedSettings extends RunSettings {
  /** Replaces the system's own servers. */
  readonly makeServer?: MakeServer;
  readonly maxEvents?: number;
  /** One step counts as an endless loop after so much real time. Default: 30 seconds. */
  readonly stepLimitMs?: number;
  /** At each of these points the run goes on with other randomness. */
  readonly forks?: readonly Fork[];
  readonly watch?: WireWatcher;
  readonly recorder?: MessageRecorder;
  /** Wraps the world. The self-check uses this to break the harness on purpose. */
  readonly wrap?: (world: World) => World;
}

/** Runs a plan in a simulated world, and judges it. */
export function runSimulated(
  plan: Plan,
  workload: Workload,
  settings: SimulatedSettings,
): RunOutcome {
  const startedMs = settings.now();
  const { world, end } = simulate(plan, workload, settings);
  if (typeof end === 'string') return brokenRun(plan, world, end, settings, startedMs);
  const outcome = outcomeOf(plan, world, workload, end.recording, settings, startedMs);
  return { ...outcome, result: { ...outcome.result, traceHash: end.traceHash } };
}

/** Runs a plan without judging it and returns its trace hash, or null if the run does not end. */
export function traceHashOf(
  plan: Plan,
  workload: Workload,
  settings: SimulatedSettings,
): string | null {
  const { end } = simulate(plan, workload, settings);
  return typeof end === 'string' ? null : end.traceHash;
}

interface Simulated {
  readonly world: RunFacts;
  /** A text says why the run did not end. */
  readonly end: { readonly recording: Recording; readonly traceHash: string | null } | string;
}

function simulate(
  plan: Plan,
  workload: Workload,
  {
    makeServer,
    maxEvents,
    stepLimitMs = STEP_LIMIT_MS,
    forks,
    watch,
    recorder,
    wrap,
    signal,
  }: SimulatedSettings,
): Simulated {
  if (plan.search !== undefined) return search(new SearchRun(plan, workload), stepLimitMs);
  const { system } = workload;
  const limit = maxEvents === undefined ? {} : { maxEvents };
  const simulation =
    system.simulation?.(plan, recorder) ??
    new SimulationWorld({ plan, system, makeServer, watch, recorder, ...limit });
  const world: World = wrap?.(simulation) ?? simulation;
  let end: Simulated['end'] | undefined;
  const finish = (recording: Recording): void => {
    end = { recording, traceHash: world.traceHash() };
  };
  interpret(plan, world, workload, finish, signal, forks);
  const failure = driveWatched(simulation, () => end !== undefined, stepLimitMs);
  return { world, end: end ?? failure ?? 'the run did not end' };
}

function search(run: SearchRun, stepLimitMs: number): Simulated {
  const failure = driveWatched(run, () => run.isDone, stepLimitMs);
  const recording: Recording = {
    ...emptyRecording(run),
    history: [
      { index: 0, time: 0, process: 'nemesis', type: 'info', f: 'search', value: run.searched },
    ],
    workloadNs: [0, 1],
  };
  return { world: run, end: failure ?? { recording, traceHash: run.traceHash() } };
}

function emptyRecording(world: RunFacts): Recording {
  return {
    isSimulated: world.name === 'simulation',
    history: [],
    events: new Map(),
    files: new Map(),
    faults: [],
    unavailable: [],
    exits: world.exits(),
    logs: new Map(),
    problems: [],
    maxLagMs: 0,
    workloadNs: [0, 0],
    durationNs: world.nowNs(),
  };
}

/** The facts about the world in a result. */
export type RunFacts = Pick<
  World,
  'name' | 'primitives' | 'exits' | 'nowNs' | 'traceHash' | 'environment'
>;

/** The result of a run that did not reach its end: it proves nothing, but gives the reason. */
export function brokenRun(
  plan: Plan,
  world: RunFacts,
  reason: string,
  settings: RunSettings,
  startedMs: number,
): RunOutcome {
  const recording: Recording = { ...emptyRecording(world), problems: [reason] };
  const crash = world.exits().find((exit) => exit.isCrash);
  const verdict: Verdict = 'harness-error';
  const { isSimulated } = recording;
  const evidence: Evidence = { plan, isSimulated, history: [], events: new Map() };
  const reasons =
    crash === undefined ? [reason] : [reason, `${nodeWordOf(plan)} ${crash.node}: ${crash.reason}`];
  const judgement: Judgement = {
    verdict,
    sentence: `The run proves nothing: ${reason}`,
    reasons,
    checks: [] as readonly CheckResult[],
    goals: [],
    faults: [],
    evidence,
    checkMs: {},
  };
  const result = resultOf(plan, world, recording, judgement, settings, startedMs);
  return { plan, result, evidence, recording };
}

/** The result of a run of which nothing is known, because it never began or its worker is gone. */
export function lostRun(
  plan: Plan,
  name: WorldName,
  reason: string,
  commit: string | null,
): RunOutcome {
  const world = {
    name,
    primitives: NO_GAPS,
    exits: () => [],
    nowNs: () => 0,
    traceHash: () => null,
  };
  return brokenRun(plan, world, reason, { now: () => Date.now(), commit }, Date.now());
}

function resultOf(
  plan: Plan,
  world: RunFacts,
  recording: Recording,
  judgement: Judgement,
  settings: RunSettings,
  startedMs: number,
): RunResult {
  const { now, commit } = settings;
  const { behaviour } = plan;
  const chooser = behaviour ? `${behaviour.model}-model` : plan.search?.name.replace('/', '-');
  const nemesis = chooser ? [chooser] : [...new Set(plan.faults.map((fault) => fault.kind))].sort();
  const name = [
    ...(plan.system === undefined ? [] : [plan.system]),
    plan.workload,
    nemesis.length === 1 ? nemesis[0] : `${nemesis.length}-faults`,
    plan.seed,
  ];
  return {
    v: RESULT_VERSION,
    name: name.join('-'),
    verdict: judgement.verdict,
    ...withPlantedBugs(judgement, plan.zoo),
    ...(plan.zoo === undefined ? {} : { plantedBugs: plan.zoo }),
    world: world.name,
    workload: plan.workload,
    nemesis: nemesis.length === 0 ? ['none'] : nemesis,
    nodes: plan.cluster.nodes,
    seed: plan.seed,
    ...hashesOf(plan),
    traceHash: world.traceHash(),
    commit,
    date: new Date(startedMs).toISOString(),
    durationMs: Math.round(now() - startedMs),
    counts: countsOf(recording),
    checks: judgement.checks,
    ...(judgement.notJudged === undefined ? {} : { notJudged: judgement.notJudged }),
    faults: judgement.faults,
    goals: judgement.goals,
    ...(behaviour && { driven: [drivenIn(judgement.evidence, behaviour, world.name)] }),
    notInjected: chooser === undefined ? notInjectedIn(world, plan.cluster.nodes) : {},
    replay: settings.replay ?? [commandLine('replay', 'store/latest/plan.json')],
    checkMs: judgement.checkMs,
    ...(world.environment === undefined ? {} : { environment: world.environment() }),
  };
}

export function notInjectedIn(world: RunFacts, nodes: number): Readonly<Record<string, string>> {
  const reasons: Record<string, string> = {};
  for (const kind of faultKinds.values()) {
    const reason = whyNotInjectable(kind, world, nodes);
    if (reason !== undefined) reasons[kind.name] = reason;
  }
  return reasons;
}

function countsOf(recording: Recording): RunResult['counts'] {
  const counts = new Map<string, { ok: number; fail: number; info: number }>();
  for (const { process, type, f } of recording.history) {
    if (process === 'nemesis' || type === 'invoke') continue;
    const count = counts.get(f) ?? { ok: 0, fail: 0, info: 0 };
    counts.set(f, count);
    count[type]++;
  }
  return Object.fromEntries(counts);
}
