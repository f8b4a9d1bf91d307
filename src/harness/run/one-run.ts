/**
 * One run from plan to result. `runPlan` works in any world and calls back; `runSimulated` makes a
 * simulated world, lets its time pass and returns.
 */

import { nodeWordOf } from '../../base/node-word.ts';
import { commandLine } from '../../build/installation.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { Fingerprint } from '../interfaces/machines.ts';
import type { MakeServer } from '../interfaces/nodes.ts';
import { systemMeasures } from '../interfaces/observer.ts';
import { NO_GAPS } from '../interfaces/primitives.ts';
import { RESULT_VERSION, type RunResult, type Verdict } from '../interfaces/result.ts';
import type { Runnable } from '../interfaces/runnable.ts';
import type { Abilities, World, WorldName } from '../interfaces/world.ts';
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
import { collectExits } from '../world/shared/listeners.ts';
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
  /** See `Preparation.filesFolder`. */
  readonly filesFolder?: string | undefined;
  /** Gets the function that judges a run of `runPlan`, when the world has stopped. Default: it is called at once. */
  readonly onStopped?: ((judge: () => void) => void) | undefined;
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
  workload: Runnable,
  settings: RunSettings,
  done: (outcome: RunOutcome) => void,
): () => RunStatus {
  const startedMs = settings.now();
  const { onStopped = (judgeRun) => judgeRun() } = settings;
  const finish = (recording: Recording, fingerprint: Fingerprint): void => {
    const ended = { world, recording, fingerprint };
    onStopped(() => done(outcomeOf(plan, workload, ended, settings, startedMs)));
  };
  return interpret(plan, world, workload, finish, settings);
}

/** A run before it is judged. */
interface Ended {
  readonly world: Abilities;
  readonly recording: Recording;
  readonly fingerprint: Fingerprint;
  /** Why the run did not reach its end. Its recording then has only the exits. */
  readonly failure?: string | undefined;
}

function outcomeOf(
  plan: Plan,
  workload: Runnable,
  ended: Ended,
  settings: RunSettings,
  startedMs: number,
): RunOutcome {
  const { recording, failure } = ended;
  if (failure !== undefined) return brokenRun(plan, ended, failure, settings, startedMs);
  const judgement = judge(plan, workload, recording, settings.now);
  const result = resultOf(plan, ended, judgement, settings, startedMs);
  const system = plan.system ?? workload.system.name;
  const { evidence, checks } = judgement;
  const measures = recording.isInterrupted
    ? undefined
    : systemMeasures(workload.system, evidence, checks);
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
  workload: Runnable,
  settings: SimulatedSettings,
): RunOutcome {
  const startedMs = settings.now();
  return outcomeOf(plan, workload, simulate(plan, workload, settings), settings, startedMs);
}

/** Runs a plan without judging it and returns its trace hash, or null if the run does not end. */
export function traceHashOf(
  plan: Plan,
  workload: Runnable,
  settings: SimulatedSettings,
): string | null {
  const { fingerprint, failure } = simulate(plan, workload, settings);
  return failure === undefined ? fingerprint.traceHash : null;
}

function simulate(plan: Plan, workload: Runnable, settings: SimulatedSettings): Ended {
  const { makeServer, maxEvents, stepLimitMs = STEP_LIMIT_MS } = settings;
  const { forks, watch, recorder, wrap, signal } = settings;
  if (workload.kind === 'search') return search(new SearchRun(plan, workload), stepLimitMs);
  const { system } = workload;
  const limit = maxEvents === undefined ? {} : { maxEvents };
  const simulation =
    system.nodes.simulate?.(plan, recorder) ??
    new SimulationWorld({ plan, system, makeServer, watch, recorder, ...limit });
  const world: World = wrap?.(simulation) ?? simulation;
  const exits = collectExits(world);
  let ended: Ended | undefined;
  const finish = (recording: Recording, fingerprint: Fingerprint): void => {
    ended = { world, recording, fingerprint };
  };
  interpret(plan, world, workload, finish, { signal, forks });

  const { machines } = simulation;
  const driven = {
    drive: machines.drive,
    nowNs: () => world.nowNs(),
    isResumable: machines.kind !== 'programs',
  };
  const failure = driveWatched(driven, () => ended !== undefined, stepLimitMs);
  // A recorder cannot begin again. Its run repeats one that has been adjusted already.
  if (machines.kind === 'programs' && machines.needsNewRun() && recorder === undefined)
    return simulate(plan, workload, settings);
  if (ended !== undefined) return ended;
  return {
    world,
    recording: { ...emptyRecording(world.name), exits, durationNs: world.nowNs() },
    fingerprint: machines.fingerprint(),
    failure: failure ?? 'the run did not end',
  };
}

function search(run: SearchRun, stepLimitMs: number): Ended {
  const failure = driveWatched(run, () => run.isDone, stepLimitMs);
  const fingerprint = { traceHash: run.traceHash() };
  const empty = emptyRecording(run.name);
  if (failure !== undefined) return { world: run, recording: empty, fingerprint, failure };
  const recording: Recording = {
    ...empty,
    history: [
      { index: 0, time: 0, process: 'nemesis', type: 'info', f: 'search', value: run.searched },
    ],
    workloadNs: [0, 1],
  };
  return { world: run, recording, fingerprint };
}

function emptyRecording(world: WorldName): Recording {
  return {
    isSimulated: world === 'simulation',
    history: [],
    events: new Map(),
    files: new Map(),
    faults: [],
    unavailable: [],
    exits: [],
    logs: new Map(),
    problems: [],
    maxLagMs: 0,
    workloadNs: [0, 0],
    durationNs: 0,
  };
}

/** The result of a run that did not reach its end: it proves nothing, but gives the reason. */
function brokenRun(
  plan: Plan,
  ended: Ended,
  reason: string,
  settings: RunSettings,
  startedMs: number,
): RunOutcome {
  const recording: Recording = { ...ended.recording, problems: [reason] };
  const crash = recording.exits.find((exit) => exit.isCrash);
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
  const result = resultOf(plan, ended, judgement, settings, startedMs);
  return { plan, result, evidence, recording };
}

/** The result of a run of which nothing is known, because it never began or its worker is gone. */
export function lostRun(
  plan: Plan,
  name: WorldName,
  reason: string,
  commit: string | null,
): RunOutcome {
  const ended: Ended = {
    world: {
      name,
      primitives: NO_GAPS,
      machines: { kind: name === 'simulation' ? 'cores' : 'real' },
    },
    recording: emptyRecording(name),
    fingerprint: { traceHash: null },
  };
  return brokenRun(plan, ended, reason, { now: () => Date.now(), commit }, Date.now());
}

function resultOf(
  plan: Plan,
  { world, recording, fingerprint }: Ended,
  judgement: Judgement,
  settings: RunSettings,
  startedMs: number,
): RunResult {
  const { now, commit } = settings;
  const { traceHash, environment } = fingerprint;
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
    traceHash,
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
    ...(environment && { environment }),
  };
}

function notInjectedIn(world: Abilities, nodes: number): Readonly<Record<string, string>> {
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
