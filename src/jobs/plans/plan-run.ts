/** Turns a request into a plan that this host can carry out. */

import { commandLine } from '../../build/installation.ts';
import type { PlanOptions } from '../../harness/generate/generator.ts';
import { isUsualOnlyInSimulation } from '../../harness/generate/phase-table.ts';
import { PHASES_MS } from '../../harness/generate/phases.ts';
import {
  conditionOf,
  type FaultKind,
  hasCondition,
  hasTag,
} from '../../harness/interfaces/fault-kind.ts';
import { sparedNodes } from '../../harness/interfaces/node-kinds.ts';
import { reportsRoles } from '../../harness/interfaces/roles.ts';
import type { System } from '../../harness/interfaces/system.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import {
  type FaultKinds,
  faultKinds,
  faultKindsOf,
  whyNotInjectable,
  whyNotWithModule,
  whyNotWithNodes,
} from '../../harness/nemesis/faults.ts';
import {
  describeGaps,
  type FaultRequest,
  namedKinds,
  titleOf,
} from '../../harness/nemesis/named-faults.ts';
import { controlsDisks } from '../../harness/plan/behaviour.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { describeWorld, type RunContext } from '../engine/run-context.ts';
import { abilitiesOf, worldWithFaults } from './other-world.ts';

const DEFAULT_NODES = 3;
const DEFAULT_TIME_LIMIT_MS = 10_000;

type DrawnFrom = Omit<PlanOptions, 'workload' | 'world' | 'nodes' | 'timeLimitMs' | 'nemesis'>;

/** The input for drawing one or many plans. It includes all options of plans. */
export interface RunRequest extends DrawnFrom, FaultRequest {
  /** Names. */
  readonly workloads: readonly string[];
  /** The user has named or written the workloads, so each of them has to run. */
  readonly areWorkloadsRequired?: boolean;
  readonly nodes?: number | undefined;
  readonly timeLimitMs?: number | undefined;
  /** Time for more runs with new seeds. */
  readonly budgetMs?: number | undefined;
  /** So many runs. If there is a budget too, the runs end with the one that is reached first. */
  readonly maxRuns?: number | undefined;
  /** The share of simulated runs, per mille, that run a second time, to compare the traces. */
  readonly twicePerMille?: number | undefined;
  /** Only the runs of a portfolio whose number, from 0, is `index` more than a multiple of `count`. */
  readonly shard?: Shard | undefined;
}

export interface Shard {
  /** From 0. */
  readonly index: number;
  readonly count: number;
}

export function isSingleRun({ workloads, maxRuns, budgetMs }: RunRequest): boolean {
  return workloads.length === 1 && (maxRuns ?? budgetMs) === undefined;
}

/** The faults that are possible with this number of servers. */
export function possibleFaults(
  nemesis: readonly string[],
  nodes: number,
  kinds: FaultKinds = faultKinds,
): string[] {
  return nemesis.filter((name) => {
    const kind = kinds.get(name);
    return kind === undefined || whyNotWithNodes(kind, nodes) === undefined;
  });
}

/**
 * Rejects with a HarnessError if a fault or family that the request names cannot run in one of its workloads. Otherwise it
 * reports the kinds that plans will leave out. Call it once, before the first plan. Nothing is started.
 */
export async function checkFaults(
  request: RunRequest,
  world: WorldName,
  context: RunContext,
): Promise<void> {
  const { workloads } = await context.testbed.importEngine([]);
  const asked = new Set<System>();
  const lines = new Set<string>();
  for (const name of request.workloads) {
    const { system, script } = workloads.get(name) as Workload;
    if (script === undefined && asked.has(system)) continue;
    if (script === undefined) asked.add(system);
    const { gaps } = await fitFaults(request, name, world, context);
    for (const text of describeGaps(gaps)) lines.add(`left out: ${text}`);
  }
  // The user of a test file has not asked for these faults. The report lists them.
  for (const line of lines)
    context.progress[request.file === undefined ? 'line' : 'detail']?.(line);
}

/** Draws a plan from the kinds that can run here. It rejects as `checkFaults` does, for this workload. */
export async function planRun(
  request: RunRequest,
  workload: string,
  world: WorldName,
  context: RunContext,
): Promise<Plan> {
  const { draw, kinds } = await fitFaults(request, workload, world, context);
  const plan = draw();
  if (!isSingleRun(request) || request.namedFaults === undefined) return plan;
  for (const [name, members] of namedKinds(request, kinds)) {
    if (members.some((one) => plan.faults.some(({ kind }) => kind === one.name))) continue;
    throw new HarnessError(
      'fault-not-injectable',
      `${titleOf(name, kinds)} does not fit into a run of ${plan.knobs.timeLimitMs / 1000} s.`,
      'Raise --time-limit, or lower --fault-length and --nemesis-interval.',
      'Other faults take up all the time.',
    );
  }
  return plan;
}

/** The kinds that cannot run, with the reason. */
type Gaps = ReadonlyMap<string, string>;

async function fitFaults(
  request: RunRequest,
  name: string,
  world: WorldName,
  context: RunContext,
): Promise<{ readonly kinds: FaultKinds; readonly gaps: Gaps; draw(): Plan }> {
  const { zoo = [] } = request;
  // In simulation only the run itself has the known bugs, not the drawing of its plan.
  const engine = await context.testbed.importEngine(world === 'simulation' ? [] : zoo);
  const workload = engine.workloads.get(name) as Workload;
  const { nodes = workload.system.nodes.count ?? DEFAULT_NODES } = request;
  const kinds = faultKindsOf(workload.system);
  // The workloads of one request may have different systems, each with faults of its own.
  const known = request.nemesis.flatMap((one) => kinds.get(one) ?? []);
  if (known.length === 0 && request.nemesis.length > 0) {
    throw new HarnessError(
      'fault-of-other-system',
      `The system of the workload ${name} has no fault ${request.nemesis.join(' or ')}.`,
      'Add it to `faults` of that system, or choose another workload with --workload.',
    );
  }
  const hasPhases = request.hasPhases === true && workload.script === undefined;
  const { timeLimitMs = hasPhases ? PHASES_MS : DEFAULT_TIME_LIMIT_MS } = request;
  const options = { ...request, workload, world, nodes, timeLimitMs };
  // Without a script, only the cluster of this plan is used, so it needs few operations.
  const faultless = engine.generatePlan({
    ...options,
    nemesis: [],
    ...(hasPhases && { timeLimitMs: 1 }),
  });
  if (faultless.faults.length > 0) {
    // The workload has a script.
    await requireInjectable(faultless, world, context);
    return { kinds, gaps: new Map(), draw: () => faultless };
  }
  const named = namedKinds(request, kinds);
  const takesAll = world === 'simulation' || named.size > 0 || request.isNemesisChosen === true;
  // Only a power loss shows a missing fsync, so the default run has it wherever the host can inject it.
  const isPromised = (kind: FaultKind): boolean => hasPhases && hasTag(kind, 'stops');
  const isSurvivable = (kind: FaultKind): boolean =>
    !hasCondition(kind, 'call-limit') ||
    workload.limits?.progress?.callMs !== undefined ||
    named.has(kind.name);
  const wanted = known
    .filter((kind) => takesAll || !isUsualOnlyInSimulation(kind) || isPromised(kind))
    .filter(isSurvivable);
  const keepsPorts = world === 'process' && !takesAll && workload.system.client.kind !== 'command';
  const settings = {
    ...request.settings,
    ...(keepsPorts && request.file && { keepsClientPorts: 1 }),
  };
  const cluster = { ...faultless.cluster, ...settings };
  const required = hasPhases ? partitionsToRequire(workload.system, nodes, wanted) : named;
  const gaps = await findGaps({ ...faultless, cluster }, world, wanted, required, context);
  const nemesis = wanted.map((kind) => kind.name).filter((one) => !gaps.has(one));
  return { kinds, gaps, draw: () => engine.generatePlan({ ...options, settings, nemesis }) };
}

/** Nodes that elect a leader among themselves must not pass a default run that could not separate them. */
function partitionsToRequire(
  system: System,
  nodes: number,
  wanted: readonly FaultKind[],
): ReadonlyMap<string, readonly FaultKind[]> {
  const mayTalk = system.nodes.kind !== 'module' || Object.keys(system.ports).length > 0;
  const isReplicated = nodes > 1 && mayTalk && reportsRoles(system) && system.uses === undefined;
  const partitions = wanted.filter(({ family }) => family === 'partition');
  return new Map(isReplicated && partitions.length > 0 ? [['partition', partitions]] : []);
}

/** Rejects with a HarnessError if this host cannot inject a fault of the plan. Nothing is started. */
export async function requireInjectable(
  plan: Plan,
  world: WorldName,
  context: RunContext,
): Promise<void> {
  if (world !== 'simulation' && controlsDisks(plan.behaviour)) {
    throw new HarnessError(
      'behaviour-needs-simulation',
      'This behaviour cannot run on real servers.',
      'Use --world simulation.',
      'It begins with data on the disks, or decides when they complete.',
    );
  }
  if (world !== 'simulation' && plan.search !== undefined) {
    throw new HarnessError(
      'search-needs-simulation',
      'A search cannot run on real servers.',
      'Use --world simulation.',
      'It decides the outcome of each file operation and each frame.',
    );
  }
  const nemesis = plan.faults.map(({ kind }) => kind);
  await injectableFaults(
    plan,
    world,
    true,
    nemesis,
    context,
    faultKindsOf(await systemOf(plan, context)),
  );
}

/**
 * The faults that this host can inject into the servers of the plan. If they are required and one cannot be injected, it
 * rejects with a HarnessError. Nothing is started.
 */
export async function injectableFaults(
  plan: Plan,
  world: WorldName,
  areRequired: boolean,
  nemesis: readonly string[],
  context: RunContext,
  kinds: FaultKinds = faultKinds,
): Promise<readonly string[]> {
  const wanted = nemesis.flatMap((name) => kinds.get(name) ?? []);
  const named = new Map(areRequired ? wanted.map((kind) => [kind.name, [kind]]) : []);
  const gaps = await findGaps(plan, world, wanted, named, context);
  return nemesis.filter((name) => !gaps.has(name));
}

async function systemOf({ workload }: Plan, { testbed }: RunContext): Promise<System> {
  return ((await testbed.importEngine([])).workloads.get(workload) as Workload).system;
}

/** Rejects if all kinds of one entry of `named` have a gap. */
async function findGaps(
  plan: Plan,
  world: WorldName,
  wanted: readonly FaultKind[],
  named: ReadonlyMap<string, readonly FaultKind[]>,
  context: RunContext,
): Promise<Gaps> {
  const { nodes } = plan.cluster;
  const system = await systemOf(plan, context);
  const abilities = await abilitiesOf(world, plan, system, context);
  const exposed = nodes - sparedNodes(system, nodes).length;
  const whyTooFewExposed = (kind: FaultKind): string | undefined => {
    const least = conditionOf(kind, 'exposed-nodes')?.least;
    if (least === undefined || exposed >= least) return undefined;
    return `it needs ${least} nodes that faults may target, and ${system.name} has ${exposed}: raise --nodes`;
  };
  const whyNot = (kind: FaultKind): string | undefined =>
    whyNotWithModule(kind, system) ??
    whyNotInjectable(kind, abilities, nodes) ??
    whyTooFewExposed(kind);
  const gaps = new Map<string, string>();
  for (const kind of wanted) {
    const why = whyNot(kind);
    if (why !== undefined) gaps.set(kind.name, why);
  }
  for (const [name, members] of named) {
    if (!members.every((kind) => gaps.has(kind.name))) continue;
    const other = await worldWithFaults(plan, system, [...named.values()], context);
    const instead = other === undefined || other === world ? '' : `, or use --world ${other}`;
    throw new HarnessError(
      'fault-not-injectable',
      `${titleOf(name, faultKindsOf(system))} cannot be injected in ${world === 'simulation' ? 'the simulation' : describeWorld(world)} here.`,
      `Leave it out${plan.file === undefined ? '' : ` with --without ${name}`}${instead}. See: ${commandLine('doctor')}`,
      [...new Set(members.map((kind) => gaps.get(kind.name)))].join('; '),
    );
  }
  return gaps;
}
