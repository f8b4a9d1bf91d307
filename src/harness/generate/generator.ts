/**
 * From a seed to a plan. Everything is drawn here and written down: operations, faults with their times and
 * parameters, and the knobs of the run. In simulation the knobs swarm (latencies, limits, snapshot
 * intervals differ from seed to seed), because diversity finds more than repetition; on real processes
 * they are fixed at what a host can keep.
 */

import { type Prng, prngStream } from '../../base/prng.ts';
import { conditionOf, type DrawContext, type FaultKind, hasTag } from '../interfaces/fault-kind.ts';
import { sparedNodes } from '../interfaces/node-kinds.ts';
import { observerOf } from '../interfaces/observer.ts';
import { clusterFor, type Triggers } from '../interfaces/planner.ts';
import { backgroundOf } from '../interfaces/processes.ts';
import { askedRolesOf, reportsRoles } from '../interfaces/roles.ts';
import { asWorkload, type Runnable } from '../interfaces/runnable.ts';
import type { Overrides, Scenario, ScenarioDraw } from '../interfaces/scenario.ts';
import type { System } from '../interfaces/system.ts';
import {
  hasTrialReads,
  type Limits,
  operationsOf,
  type Workload,
  type WorkloadParams,
} from '../interfaces/workload.ts';
import type { WorldName } from '../interfaces/world.ts';
import { faultKindsOf, laneOf, lanes, leavesAlive } from '../nemesis/faults.ts';
import {
  canDepose,
  MIN_SERVING_LIMIT_MS,
  reserveForWaits,
  waitsForSystem,
  withLongFaults,
} from '../nemesis/long-faults.ts';
import { operationCountOf } from '../plan/operations.ts';
import {
  type ClusterSpec,
  type FaultTarget,
  heartbeatMsOf,
  PLAN_VERSION,
  type Plan,
  type PlanClient,
  type PlanFault,
  type PlanKnobs,
  type PlanOperation,
  type RunningCluster,
  type SimulationKnobs,
} from '../plan/plan.ts';
import type { Trigger } from '../plan/plan-fault.ts';
import { drawPhases } from './phases.ts';
import {
  checkOperations,
  type PlannedScript,
  planScript,
  withAwaitedOperations,
} from './script.ts';
import { sparingNodes } from './spare-nodes.ts';

/** The options of `generatePlan`. */
export interface PlanOptions {
  /** Hex text. */
  readonly seed: string;
  readonly workload: Runnable;
  /** Names of the fault table, or of the system's own faults. */
  readonly nemesis: readonly string[];
  /** The user has chosen `nemesis`. It then replaces the script of the workload. */
  readonly isNemesisChosen?: boolean;
  /** Names of faults whose steps are left out of the workload's script. */
  readonly without?: readonly string[];
  /** The faults run in phases, some with long faults. Otherwise all kinds are mixed for the whole time. */
  readonly hasPhases?: boolean;
  readonly nodes: number;
  /** See `ClusterSpec`; only where the system has them. */
  readonly observers?: number;
  readonly concurrency: number;
  readonly timeLimitMs: number;
  readonly world: WorldName;
  /** Milliseconds from the begin of a fault to its end, and to the next one, on average; default: as many as fit. */
  readonly nemesisIntervalMs?: number;
  /** Every fault lasts so many milliseconds. `nemesisIntervalMs` then sets only the gaps. */
  readonly faultLengthMs?: number;
  /** Replaces the failover time that the system states. */
  readonly failoverMs?: number | 'never';
  /** Simulated clusters draw the rare ones of their `Planner.settings` too. */
  readonly hasRareSettings?: boolean;
  /** Parameters of the cluster that replace the drawn ones. */
  readonly settings?: Partial<ClusterSpec> | undefined;
  /** Operations come so many times more rarely than the workload draws them; default: 1. */
  readonly calm?: number;
  readonly zoo?: readonly string[];
  /** See `Plan`. */
  readonly system?: string;
  readonly systemFolder?: string;
  readonly file?: string;
  readonly running?: RunningCluster;
}

/** The cases may take this share of the time limit, on top of it. */
const CASES_SHARE = 2 / 3;
const MODES_EVERY_MS = 1000;
/** It outlasts a sweep that runs every 15 minutes. */
const DEFAULT_IDLE_MS = 16 * 60_000;
/** So a default run outlasts a sweep after five minutes, even if its idle time is expensive. */
const IDLE_PER_TIME_LIMIT = 4;
/** A round trip to a database in the same data centre takes under a millisecond. A slower link is a fault. */
const DATABASE_LATENCY_MS = [0.05, 0.45] as const;

/** All plans come from here. The members of `scenario` replace options, and parts that would be drawn. */
export function generatePlan(asked: PlanOptions, scenario?: Scenario): Plan {
  const { seed, workload, nodes, world, zoo } = asked;
  const { system } = workload;
  const { limits, final } = asWorkload(workload) ?? {};
  const stream = (label: string): Prng => prngStream(seed, label);
  const isSimulated = world === 'simulation';
  const knobPrng = isSimulated && scenario?.isSteady !== true ? stream('knobs') : undefined;
  const prng = stream(scenario?.stream ?? 'feature');
  const drawnCluster = drawCluster(asked, scenario, knobPrng, prng);
  const draw = { ...asked, prng, cluster: drawnCluster };
  const script = scriptOf(asked, scenario, draw);
  const options = withSizes(asked, scenario, draw);
  const { concurrency, calm = 1 } = options;
  const timeLimitMs =
    scenario?.timeLimitMs === undefined
      ? Math.max(options.timeLimitMs, script?.lengthMs ?? 0)
      : options.timeLimitMs;
  const kinds = (
    script?.faults.map(({ kind }) => kind) ?? [...options.nemesis, ...(scenario?.faults ?? [])]
  )
    .map((name) => kindNamed(name, system))
    .filter(({ family }) => family !== 'none');
  const settings = kinds.flatMap((kind) => conditionOf(kind, 'setting') ?? []);
  const needed = Object.fromEntries(settings.map(({ name }) => [name, 1]));
  const cluster = { ...needed, ...drawnCluster };
  const knobs = knobPrng ? drawKnobs(knobPrng, cluster, timeLimitMs) : fixedKnobs(timeLimitMs);
  const drawing = { nodes, sessionTimeoutMs: knobs.sessionTimeoutMs };
  const mix = (mixed: readonly FaultKind[], lengthMs: number, round = 0): readonly PlanFault[] => {
    const own = round === 0 ? stream : (label: string): Prng => stream(`${round}/${label}`);
    const short = drawFaults(mixed, {
      timeLimitMs: lengthMs,
      intervalMs: scenario?.nemesisIntervalMs ?? options.nemesisIntervalMs,
      lengthMs: options.faultLengthMs ?? scenario?.faultLengthMs,
      triggers: isSimulated ? system.planner?.triggers : loggedTriggers(options),
      draw: drawing,
      stream: own,
    });
    return withFailovers(short, { ...options, timeLimitMs: lengthMs }, own('failovers'));
  };
  const hasPhases = options.hasPhases === true && script === undefined && kinds.length > 0;
  const cases = hasPhases ? casesOf(workload, kinds, timeLimitMs) : undefined;
  const phased = hasPhases
    ? drawPhases({
        ...{ timeLimitMs, mix, draw: drawing, prng: stream('phases') },
        kinds: sparingNodes(kinds, system, nodes),
        mayTalk: Object.keys(system.ports).length > 0 || system.nodes.kind !== 'module',
        hasFollowers: nodes > 1 && reportsRoles(system),
        hasCases: cases !== undefined,
        hasSpareServices: system.nodes.kind === 'compose',
      })
    : undefined;
  const faults =
    script?.faults ?? phased?.faults ?? mix(sparingNodes(kinds, system, nodes), timeLimitMs);
  const owesFailover = script === undefined && mustFailOver(options, faults);
  const progressMs = progressLimitOf(options);
  // One of two nodes is no majority, so a safe system may have to wait for the other.
  const failoverProgressMs =
    reportsRoles(system) &&
    (limits?.progress?.failoverMs ?? (nodes - sparedNodes(system, nodes).length > 2 && progressMs));
  const waits = (phased?.phases.length ?? 0) + (progressMs === undefined ? 0 : 1);
  const reserveMs =
    faults.some(waitsForSystem) || waits > 0
      ? reserveForWaits(
          faults,
          faultKindsOf(system),
          meanPauseMs(options),
          waits,
          Math.max(progressMs ?? 0, Number(failoverProgressMs) || 0),
        )
      : 0;
  // Enough operations for faults that had to wait, and for the recovery.
  const opsForMs = Math.ceil((timeLimitMs * 1.5) / calm) + 4000 + reserveMs;
  const params = { concurrency, nodes, timeLimitMs: opsForMs, prng: stream };
  const { clients: busy, workloadParams: drawnParams } = clientsOf(workload, params);
  const drawn = {
    clients: calm === 1 ? busy : busy.map((client) => calmed(client, calm)),
    workloadParams: drawnParams,
  };
  const { clients: described, workloadParams } = {
    ...drawn,
    ...scenario?.operations?.(drawn, draw),
  };
  const clients = described.map((client) =>
    withAwaitedOperations(
      client,
      faults,
      operationsOf({ seed, cluster }, client, asWorkload(workload) ?? {}),
    ),
  );
  checkOperations(faults, clients);
  const plan = withoutUndefined<Plan>({
    v: PLAN_VERSION,
    seed,
    workload: workload.name,
    workloadParams,
    cluster,
    background: system.background && backgroundOf(system).map(({ name }) => name),
    knobs: {
      ...knobs,
      timeLimitMs: phased?.lengthMs ?? knobs.timeLimitMs,
      operationTimeoutMs: limits?.timeoutMs ?? knobs.operationTimeoutMs,
      ...(progressMs === undefined ? {} : { progressMs }),
      ...(typeof failoverProgressMs === 'number' && { failoverProgressMs }),
      ...scenario?.knobs,
      simulation: {
        ...knobs.simulation,
        ...(system.uses && { databaseLatencyMs: DATABASE_LATENCY_MS }),
        ...scenario?.simulation,
      },
    },
    clients,
    faults,
    cases,
    phases: phased?.phases,
    omitted: phased?.omitted.length ? phased.omitted : undefined,
    behaviour: scenario?.behaviour,
    search: scenario?.search,
    final: withoutUndefined<Plan['final']>({
      settleMs: 2 * heartbeatMsOf(cluster),
      timeoutMs: Math.max(
        60_000,
        progressMs ?? 0,
        ...faults.flatMap(({ start }) => start.servingWithinMs ?? []),
      ),
      ...(knobPrng && system.planner?.ending?.(cluster, params, stream('end'))),
      quietMs: final === undefined || hasTrialReads(final) ? undefined : final.quietMs,
      ...(isSimulated && idleTimeOf(limits?.idleMs, timeLimitMs)),
      ...scenario?.final,
    }),
    modesEveryMs: scenario?.modesEveryMs,
    ...(owesFailover && { modesEveryMs: MODES_EVERY_MS, owesFailover }),
    visitsOldLeaders: mayFailOver(options, faults) || undefined,
    goals: scenario?.goals,
    system: options.system,
    systemFolder: options.systemFolder,
    file: options.file,
    running: options.running,
    zoo: zoo?.length === 0 ? undefined : zoo,
  });
  const isTuned = scenario !== undefined && scenario.skipsTuning !== true;
  return (isTuned ? system.planner?.tune?.(plan) : undefined) ?? plan;
}

/** Only the calls to a service whose protocol is known show the steps of a request. */
function casesOf(
  runnable: Runnable,
  kinds: readonly FaultKind[],
  timeLimitMs: number,
): Plan['cases'] {
  const { uses = {}, nodes } = runnable.system;
  const hasSteps =
    Object.values(uses).some(({ showsCalls }) => showsCalls) ||
    (nodes.kind === 'compose' && Boolean(nodes.databases?.size));
  if (!hasSteps || asWorkload(runnable)?.clients?.requests === undefined) return undefined;
  return { limitMs: Math.ceil(CASES_SHARE * timeLimitMs), faults: kinds.map(({ name }) => name) };
}

function idleTimeOf(
  idleMs: Limits['idleMs'],
  timeLimitMs: number,
): Overrides<Pick<Plan['final'], 'idleMs' | 'minIdleMs'>> {
  if (idleMs !== 'default') return { idleMs };
  return { idleMs: DEFAULT_IDLE_MS, minIdleMs: IDLE_PER_TIME_LIMIT * timeLimitMs };
}

/** Only a workload has clients. The scenario has the behaviour of a lockstep run, or the name of a search. */
function clientsOf(runnable: Runnable, params: WorkloadParams): ReturnType<Workload['plan']> {
  return asWorkload(runnable)?.plan(params) ?? { clients: [], workloadParams: {} };
}

function withoutUndefined<T>(members: Overrides<T>): T {
  return Object.fromEntries(
    Object.entries(members).filter(([, value]) => value !== undefined),
  ) as T;
}

/** Without `knobPrng`, the system draws nothing. `prng` is the scenario's stream. */
function drawCluster(
  options: PlanOptions,
  scenario: Scenario | undefined,
  knobPrng: Prng | undefined,
  prng: Prng,
): ClusterSpec {
  const { seed, nodes, workload, hasRareSettings = false } = options;
  const { system } = workload;
  const { observers = options.observers, settings } = scenario ?? {};
  return withoutUndefined<ClusterSpec>({
    ...clusterFor(system, nodes, knobPrng),
    ...(knobPrng && system.planner?.settings?.(prngStream(seed, 'settings'), hasRareSettings)),
    ...(observers !== undefined && observers > 0 && system.planner?.nonVoters?.(observers)),
    ...options.settings,
    ...(typeof settings === 'function' ? settings(prng, nodes) : settings),
  });
}

function withSizes(
  options: PlanOptions,
  scenario: Scenario | undefined,
  draw: ScenarioDraw,
): PlanOptions {
  const { concurrency = options.concurrency, timeLimitMs: own, calm = 1 } = scenario ?? {};
  if (own === undefined) return { ...options, concurrency };
  return { ...options, concurrency, calm, timeLimitMs: typeof own === 'number' ? own : own(draw) };
}

/** Returns undefined if the faults are drawn. */
function scriptOf(
  { workload, isNemesisChosen, without = [], seed, nodes, failoverMs: askedMs }: PlanOptions,
  scenario: Scenario | undefined,
  draw: ScenarioDraw,
): PlannedScript | undefined {
  const script = scenario?.script;
  const own = typeof script === 'function' ? script(draw) : script;
  if (own?.length === 0) return { faults: [], lengthMs: 0 };
  const steps = own ?? (isNemesisChosen === true ? undefined : asWorkload(workload)?.script);
  if (steps === undefined) return undefined;
  const { system } = workload;
  const failoverMs = askedMs ?? askedRolesOf(system)?.failoverMs;
  const planned = planScript(steps, {
    hasRoles: system.roles?.kind !== 'equal',
    seed,
    nodes,
    kinds: faultKindsOf(system),
    background: backgroundOf(system).map(({ name }) => name),
    acts: Object.values({
      ...system.planner?.triggers,
      ...observerOf(system, 'logs')?.steps,
    }).flat(),
    sessionTimeoutMs: fixedKnobs(0).sessionTimeoutMs,
    servingWithinMs: Math.max(
      MIN_SERVING_LIMIT_MS,
      typeof failoverMs === 'number' ? 2 * failoverMs : 0,
    ),
  });
  return { ...planned, faults: planned.faults.filter(({ kind }) => !without.includes(kind)) };
}

function mayFailOver(
  { workload: { system }, nodes, failoverMs }: PlanOptions,
  faults: readonly PlanFault[],
): boolean {
  const hasRoles = reportsRoles(system);
  const timeMs = askedRolesOf(system)?.failoverMs;
  if (nodes < 2 || (failoverMs ?? timeMs) === 'never') return false;
  return faults.some(
    ({ kind, end }) => (hasRoles || end.on === 'failover') && leavesAlive(kindNamed(kind, system)),
  );
}

function withFailovers(
  drawn: readonly PlanFault[],
  { nodes, timeLimitMs, nemesisIntervalMs, faultLengthMs, failoverMs, workload }: PlanOptions,
  prng: Prng,
): readonly PlanFault[] {
  const roles = askedRolesOf(workload.system);
  if (roles === undefined) return drawn;
  const isGapSet = nemesisIntervalMs !== undefined;
  const isLengthSet = isGapSet || faultLengthMs !== undefined;
  const timeMs = failoverMs ?? roles.failoverMs;
  const hasRoles = roles.kind === 'reported';
  return withLongFaults(
    drawn,
    { hasRoles, timeMs, nodes, timeLimitMs, isLengthSet, isGapSet, prng },
    faultKindsOf(workload.system),
  );
}

function mustFailOver(
  { workload: { system }, nodes, failoverMs }: PlanOptions,
  faults: readonly PlanFault[],
): boolean {
  const hasRoles = reportsRoles(system);
  const timeMs = askedRolesOf(system)?.failoverMs;
  if (!hasRoles || nodes < 2 || (failoverMs ?? timeMs) === 'never') return false;
  return faults.some(({ kind }) => canDepose(kind, nodes, faultKindsOf(system)));
}

/** The default leaves time for the backoff of a client library, for a failover, and for a few calls that time out. */
function progressLimitOf({ workload, failoverMs }: PlanOptions): number | undefined {
  const { system } = workload;
  const { progress, timeoutMs = 0 } = asWorkload(workload)?.limits ?? {};
  if (progress === undefined) return undefined;
  const timeMs = failoverMs ?? askedRolesOf(system)?.failoverMs;
  const recoveryMs = typeof timeMs === 'number' ? 2 * timeMs : 0;
  const callMs = Math.max(timeoutMs, progress.callMs ?? 0);
  return progress.withinMs ?? Math.max(MIN_SERVING_LIMIT_MS, recoveryMs, 3 * callMs);
}

/** The time between two operations of the workload's slowest client, from a short sample. */
function meanPauseMs({ workload, seed, concurrency, nodes }: PlanOptions): number {
  const timeLimitMs = 2000;
  const prng = (label: string): Prng => prngStream(seed, label);
  const { clients } = clientsOf(workload, { concurrency, nodes, timeLimitMs, prng });
  return timeLimitMs / Math.min(...clients.map(operationCountOf));
}

function calmed({ ops, ...client }: PlanClient, calm: number): PlanClient {
  const rarer = ({ after = 0, ...op }: PlanOperation) =>
    Object.assign(op, { after: Math.round(after * calm) });
  return { ...client, ops: ops.map(rarer) };
}

function kindNamed(name: string, system: System): FaultKind {
  const kind = faultKindsOf(system).get(name);
  if (kind === undefined) throw new Error(`no fault is called ${name}`);
  return kind;
}

function drawKnobs(prng: Prng, cluster: ClusterSpec, timeLimitMs: number): PlanKnobs {
  const simulation: SimulationKnobs = {
    networkLatencyMs: prng.pick([
      [0.05, 0.5],
      [0.2, 3],
      [1, 15],
      [0.1, 40],
    ] as const),
    diskLatencyMs: prng.pick([
      [0.05, 0.5],
      [0.5, 8],
      [5, 30],
      [0.2, 80],
    ] as const),
    splitPerMille: prng.pick([0, 20, 200]),
    tornPerMille: prng.pick([100, 300]),
    lostPerMille: prng.pick([300, 600]),
  };
  return {
    sessionTimeoutMs: heartbeatMsOf(cluster) * prng.int(4, 12),
    operationTimeoutMs: 5000,
    timeLimitMs,
    simulation,
  };
}

function fixedKnobs(timeLimitMs: number): PlanKnobs {
  return {
    sessionTimeoutMs: 4000,
    operationTimeoutMs: 5000,
    timeLimitMs,
    simulation: {
      networkLatencyMs: [0.2, 3],
      diskLatencyMs: [0.5, 8],
      splitPerMille: 20,
      tornPerMille: 300,
      lostPerMille: 300,
    },
  };
}

/**
 * Faults of the network, of servers and of clients may overlap. Two faults of the same lane never overlap, so that
 * each can be verified: a probe cannot see which of two faults stopped a server.
 */
function drawFaults(kinds: readonly FaultKind[], run: FaultDraw): PlanFault[] {
  const faults: PlanFault[] = [];
  for (const lane of lanes) {
    const own = kinds.filter((kind) => laneOf(kind) === lane);
    if (own.length === 0) continue;
    faults.push(...drawLane(own, run, run.stream(`faults/${lane}`), faults.length));
  }
  return faults;
}

interface FaultDraw {
  readonly timeLimitMs: number;
  readonly intervalMs: number | undefined;
  readonly lengthMs: number | undefined;
  /** Absent where faults strike by time alone. */
  readonly triggers: Triggers | undefined;
  readonly draw: DrawContext;
  readonly stream: (label: string) => Prng;
}

const FREQUENT_WITHIN_MS = 1000;
const RARE_WITHIN_MS = 3000;

function drawTrigger(
  { frequent, rare }: Triggers,
  prng: Prng,
  shareMs: number,
): Trigger | undefined {
  if (!prng.chance(450)) return undefined;
  const isRare = prng.chance(600) || frequent.length === 0;
  const act = prng.pick(isRare ? rare : frequent);
  const nth = prng.int(1, isRare ? 3 : prng.pick([3, 30]));
  const limitMs = isRare ? RARE_WITHIN_MS : FREQUENT_WITHIN_MS;
  return { act, nth, withinMs: Math.min(limitMs, Math.floor(shareMs / 3)) };
}

const singles: ReadonlySet<string> = new Set(['leader', 'follower', 'any']);

/** Where events come from logs, as those of foreign servers. */
function loggedTriggers({ system, workload }: PlanOptions): Triggers | undefined {
  const loggedSteps = observerOf(workload.system, 'logs')?.steps;
  if (system === undefined || loggedSteps === undefined) return undefined;
  return { frequent: [], rare: [...new Set(Object.values(loggedSteps))] };
}

/** The node that has just taken a protocol step, or the one that it talks to, is often the one whose loss matters now. */
function aimed(target: FaultTarget, prng: Prng): FaultTarget {
  const isSingle = 'pick' in target && singles.has(target.pick);
  if (!isSingle) return target;
  if (prng.chance(600)) return { pick: 'reporter' };
  return prng.chance(500) ? { pick: 'partner' } : target;
}

const MIN_HOLD_MS = 400;

function drawLane(
  lane: readonly FaultKind[],
  { timeLimitMs, intervalMs, lengthMs, triggers, draw, stream }: FaultDraw,
  prng: Prng,
  firstId: number,
): PlanFault[] {
  const faults: PlanFault[] = [];
  // Every kind must fit in once, however short the run is.
  const shareMs = Math.max(1200, Math.floor((timeLimitMs - 1000) / lane.length));
  const least = (intervalMs ?? lengthMs) === undefined ? lane.length : 1;
  const nearInterval = (ms: number): number => prng.int(Math.round(ms / 2), Math.round(1.5 * ms));
  let queue: FaultKind[] = [];
  let atMs = prng.int(300, 1500);
  while (faults.length < least || atMs < timeLimitMs - 2000) {
    if (queue.length === 0) queue = prng.shuffle(lane);
    const kind = queue.shift() as FaultKind;
    const maxHoldMs = Math.max(MIN_HOLD_MS, Math.min(kind.maxHoldMs, Math.floor(shareMs / 2)));
    const holdMs =
      lengthMs ??
      (intervalMs === undefined ? prng.int(MIN_HOLD_MS, maxHoldMs) : nearInterval(intervalMs));
    const { target, params } = kind.draw(prng, draw);
    const when = triggers === undefined ? undefined : drawTrigger(triggers, prng, shareMs);
    const id = `f${firstId + faults.length + 1}`;
    faults.push({
      id,
      kind: kind.name,
      target: when === undefined ? target : aimed(target, stream(`aim/${id}`)),
      params,
      start: {
        ...(when === undefined ? { on: 'time' } : { on: 'event', when }),
        atMs,
        ...(hasTag(kind, 'alone') && { servingWithinMs: MIN_SERVING_LIMIT_MS }),
      },
      end: { on: 'time', afterMs: holdMs },
      ...(hasTag(kind, 'slow-steps') && { stopsClock: true }),
    });
    // After a short gap, the next fault begins while the ensemble still recovers from this one.
    const gapMs =
      intervalMs === undefined
        ? prng.int(20, prng.pick([200, Math.max(300, Math.floor(shareMs / 3))]))
        : nearInterval(intervalMs);
    atMs += holdMs + gapMs + Math.floor((when?.withinMs ?? 0) / 2);
  }
  return faults;
}
