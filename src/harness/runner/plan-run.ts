/** Turns a request into a plan that this host can carry out. */

import { commandLine } from '../../build/installation.ts';
import type { PlanOptions } from '../generate/generator.ts';
import { HarnessError } from '../harness-error.ts';
import { type FaultKinds, faultKinds, faultKindsOf, whyNotInjectable } from '../nemesis/faults.ts';
import type { Plan } from '../plan/plan.ts';
import type { Workload } from '../workload.ts';
import { diskActions } from '../world/real/real-disks.ts';
import type { World, WorldName } from '../world/world.ts';
import { describeWorld, type RunContext } from './context.ts';
import { worldWithFaults } from './other-world.ts';

const DEFAULT_NODES = 3;
const DEFAULT_TIME_LIMIT_MS = 10_000;

type DrawnFrom = Omit<PlanOptions, 'workload' | 'world' | 'nodes' | 'timeLimitMs'>;

/** The input for drawing one or many plans. It includes all options of plans. */
export interface RunRequest extends DrawnFrom {
  /** Names. */
  readonly workloads: readonly string[];
  /** The user has named or written the workloads, so each of them has to run. */
  readonly areWorkloadsRequired?: boolean;
  /** True if each fault was named. Then an unsupported fault is an error and is not skipped. */
  readonly isNemesisOwed: boolean;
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

/** The faults that are possible with this number of servers. */
export function possibleFaults(
  nemesis: readonly string[],
  nodes: number,
  kinds: FaultKinds = faultKinds,
): string[] {
  return nemesis.filter((name) => {
    const { minNodes = 1, needsOddNodes = false } = kinds.get(name) ?? {};
    return minNodes <= nodes && !(needsOddNodes && nodes % 2 === 0);
  });
}

export async function planRun(
  request: RunRequest,
  workload: string,
  world: WorldName,
  context: RunContext,
): Promise<Plan> {
  const { zoo = [], nodes = DEFAULT_NODES, timeLimitMs = DEFAULT_TIME_LIMIT_MS } = request;
  // In simulation only the run itself has the known bugs, not the drawing of its plan.
  const engine = await context.testbed.importEngine(world === 'simulation' ? [] : zoo);
  const found = engine.workloads.get(workload) as Workload;
  const kinds = faultKindsOf(found.system);
  // The workloads of one request may have different systems, each with faults of its own.
  const known = request.nemesis.filter((name) => kinds.has(name));
  if (known.length === 0 && request.nemesis.length > 0) {
    throw new HarnessError(
      'fault-of-other-system',
      `The system of the workload ${workload} has no fault ${request.nemesis.join(' or ')}.`,
      'Add it to `faults` of that system, or choose another workload with --workload.',
    );
  }
  const options = {
    ...request,
    workload: found,
    world,
    nodes,
    timeLimitMs,
    nemesis: possibleFaults(known, nodes, kinds),
  };
  if (world === 'simulation' && context.testbed.programWorld === undefined)
    return engine.generatePlan(options);
  const faultless = engine.generatePlan({ ...options, nemesis: [] });
  if (faultless.faults.length > 0) {
    // The workload has a script.
    await requireInjectable(faultless, world, context);
    return faultless;
  }
  const isAsked =
    world === 'simulation' || request.isNemesisOwed || request.isNemesisChosen === true;
  const nemesis = await injectableFaults(
    faultless,
    world,
    request.isNemesisOwed,
    options.nemesis.filter((name) => isAsked || !isRealOnRequest(name)),
    context,
    kinds,
  );
  return engine.generatePlan({ ...options, nemesis });
}

/** True for the usual faults of a simulation that real nodes get only if they are asked for. */
function isRealOnRequest(name: string): boolean {
  const { needs = [] } = faultKinds.get(name) ?? {};
  return name === 'slow-links' || needs.some((action) => diskActions.includes(action));
}

/** Rejects with a HarnessError if this host cannot inject a fault of the plan. Nothing is started. */
export async function requireInjectable(
  plan: Plan,
  world: WorldName,
  context: RunContext,
): Promise<void> {
  const { workloads } = await context.testbed.importEngine([]);
  const kinds = faultKindsOf(workloads.get(plan.workload)?.system ?? {});
  await injectableFaults(
    plan,
    world,
    true,
    plan.faults.map(({ kind }) => kind),
    context,
    kinds,
  );
}

/**
 * The faults that this host can inject into the servers of the plan. If they are owed and one cannot be injected, it
 * rejects with a HarnessError. Nothing is started.
 */
export async function injectableFaults(
  plan: Plan,
  world: WorldName,
  isOwed: boolean,
  nemesis: readonly string[],
  context: RunContext,
  kinds: FaultKinds = faultKinds,
): Promise<readonly string[]> {
  const asked =
    world === 'simulation'
      ? await context.testbed.programWorld?.(plan)
      : await context.testbed.makeWorld(world, plan, (text) => context.progress.line(text));
  if (asked === undefined) return nemesis;
  const wanted = nemesis.flatMap((name) => kinds.get(name) ?? []);
  const refused = wanted.flatMap((kind) => {
    const reason = whyNotInjectable(kind, asked, plan.cluster.nodes);
    return reason === undefined ? [] : { name: kind.name, reason };
  });
  if (world !== 'simulation') await stop(asked);
  const [first] = refused;
  if (first !== undefined && isOwed) {
    const other = await worldWithFaults(plan, wanted, context.testbed);
    throw notInjectable(first.name, world, first.reason, other);
  }
  return nemesis.filter((name) => !refused.some((one) => one.name === name));
}

function notInjectable(
  fault: string,
  world: WorldName,
  reason: string,
  other: WorldName | undefined,
): HarnessError {
  return new HarnessError(
    'fault-not-injectable',
    `The fault ${fault} cannot be injected in ${world === 'simulation' ? 'the simulation' : describeWorld(world)} here.`,
    `Leave it out${other === undefined ? '' : `, or use --world ${other}`}. See: ${commandLine('doctor')}`,
    reason,
  );
}

function stop(world: World): Promise<void> {
  return new Promise((resolve) => world.stop(() => resolve()));
}
