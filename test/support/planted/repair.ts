/** Finds and shrinks a new plan for a planted bug. Every choice comes from a seed, so the speed of the host changes no result. */

import { prngStream } from '../../../src/base/prng.ts';
import { defaultRequest } from '../../../src/cli/shared/stored/kill-matrix.ts';
import { generatePlan, type PlanOptions } from '../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { startingAt } from '../../../src/harness/plan/plan-fault.ts';
import { type ShrinkResult, shrinkPlan } from '../../../src/harness/shrink/shrink.ts';
import { endlessPlans } from '../../../src/main-job/list/default-plans.ts';
import { simulatorWith, workloads } from './patched-engine.ts';
import { type PlantedBug, presentEnding, type Trial, trialOf } from './planted-bugs.ts';

export interface RepairOptions {
  readonly seed: string;
  /** The search gives up after so many plans. */
  readonly runs: number;
  /** The shrinker stops after so many plans. */
  readonly shrinkRuns: number;
  /** Called before each plan of the search, with the number of those before it. */
  readonly onTurn?: (turn: number) => void;
  /** Gets each plan of the search that fails on the present code too. */
  readonly onViolation?: (plan: Plan, sentence: string) => void;
}

export interface Repair extends ShrinkResult {
  /** The plan before it was shrunk, and its place in the search. */
  readonly found: Plan;
  readonly runs: number;
}

/** A search begins with so many seeds for the old plan. That is enough after most changes of timing. */
const SEEDS_FIRST = 40;
/** After that, one of so many plans is a plan of the main job. The others are variants of the old plan. */
const JOB_PLAN_EVERY = 3;

/** `others` are stored plans that may show the bug as they are. Returns undefined if no plan of the search shows it. */
export function repair(
  bug: PlantedBug,
  others: readonly Plan[],
  options: RepairOptions,
): Repair | undefined {
  const trial = trialOf(bug);
  const shared = others.find((plan) => trial(plan).flaw === undefined);
  if (shared !== undefined) {
    const runs = others.indexOf(shared) + 1;
    return { plan: shared, found: shared, runs, tries: 0, isMinimal: true };
  }
  const jobPlans = endlessPlans(defaultRequest(options.seed), workloads);
  let parent = bug.plan;
  let parentTurn = 0;
  let fewestReasons: number | undefined;
  for (let turn = 0; turn < options.runs; turn++) {
    options.onTurn?.(turn);
    const seed = `${options.seed}-${turn.toString(16)}`;
    let plan: Plan;
    if (parent === undefined || (turn > SEEDS_FIRST && turn % JOB_PLAN_EVERY === 0)) {
      plan = jobPlans.next().value;
    } else if (turn === 0) plan = parent;
    else if (turn <= SEEDS_FIRST && fewestReasons === undefined) plan = { ...parent, seed };
    else plan = variantOf(parent, seed, turn === parentTurn + 1);
    if (others.some(({ seed }) => seed === plan.seed)) continue;
    const { run, flaw } = trial(plan);
    if (flaw === undefined) {
      const runs = others.length + turn + 1;
      return { ...shrink(bug, plan, trial, options.shrinkRuns), found: plan, runs };
    }
    if (bug.kind === 'zoo' || run.result.verdict !== 'violation') continue;
    // The plan shows the bug, but misses goals without it. The search goes on from the plan that misses the fewest.
    const { verdict, reasons, sentence } = presentEnding(bug, plan).result;
    if (verdict === 'violation') options.onViolation?.(plan, sentence);
    if (verdict !== 'not-exercised' || reasons.length >= (fewestReasons ?? Infinity)) continue;
    parent = plan;
    parentTurn = turn;
    fewestReasons = reasons.length;
  }
  return undefined;
}

/**
 * Keeps the cluster, the knobs and the faults, on which most rare bugs depend. The gentle variant takes the first of each choice,
 * and so only adds operations after the heal.
 */
function variantOf(plan: Plan, seed: string, isGentle: boolean): Plan {
  const prng = prngStream(seed, 'variant');
  const choose = <T>(...all: [T, ...T[]]): T => (isGentle ? all[0] : prng.pick(all));
  // A goal may need more operations. Drawn ones come after the heal, behind the old ones, before them, or in their place.
  const place = choose('last', 'next', 'first', 'instead');
  const delayMs = place === 'first' ? prng.int(2000, 8000) : choose(0, 0, prng.int(500, 3000));
  const timeLimitMs = plan.knobs.timeLimitMs + delayMs + choose(0, 0, 2000, 6000);
  const options = {
    ...({ seed, timeLimitMs, world: 'simulation', nemesis: [], calm: choose(1, 4) } as const),
    workload: workloads.get(plan.workload) as Workload,
    nodes: plan.cluster.nodes,
  };
  const drawn = withClientsOf(plan, options);
  const later = <T extends { readonly at?: number }>(step: T): T =>
    step.at === undefined ? step : { ...step, at: step.at + delayMs };
  const hasNewClients = place === 'instead' || plan.clients.length === 0 || choose(false, true);
  const start = place === 'last' ? { at: timeLimitMs } : {};
  const count = place === 'first' ? prng.int(6, 12) : undefined;
  const clients = drawn.clients.flatMap(({ ops, ...client }) => {
    const old = place === 'instead' ? undefined : plan.clients.find(({ id }) => id === client.id);
    if (old === undefined && !hasNewClients) return [];
    const own = old?.ops.map(later) ?? [];
    // Values that must be unique come from the ids.
    const added = ops
      .filter(({ id }) => !own.some((op) => op.id === id))
      .slice(0, count)
      .map((op, index) => (index === 0 ? { ...op, ...start } : op));
    const all = place === 'first' ? [...added, ...own] : [...own, ...added];
    return [{ ...client, ...old, ops: all }];
  });
  return {
    ...plan,
    seed: choose(plan.seed, plan.seed, seed),
    workloadParams: (place === 'instead' ? drawn : plan).workloadParams,
    knobs: { ...plan.knobs, timeLimitMs },
    clients,
    faults: plan.faults.map((fault) => startingAt(fault, later({ at: fault.start.atMs }).at)),
  };
}

/** Draws a plan that has all clients of `plan`. A workload may have several clients for each unit of concurrency. */
function withClientsOf(plan: Plan, options: Omit<PlanOptions, 'concurrency'>): Plan {
  const lastId = Math.max(0, ...plan.clients.map(({ id }) => id));
  for (let concurrency = 2; ; concurrency++) {
    const drawn = generatePlan({ ...options, concurrency });
    if (concurrency > lastId || drawn.clients.some(({ id }) => id >= lastId)) return drawn;
  }
}

function shrink(
  { kind, patches }: PlantedBug,
  plan: Plan,
  trial: (plan: Plan) => Trial,
  limit: number,
): ShrinkResult {
  let tries = 0;
  const shows = (candidate: Plan) => {
    tries++;
    const { run, flaw } = trial(candidate);
    return flaw === undefined ? run : undefined;
  };
  // Most operations of a drawn plan never begin. The shrinker cuts them off at the violation, but the run without the bug may
  // need more than that to pass.
  const histories = [patches, []].flatMap((some) => simulatorWith(some)(plan, false).history);
  const begun = new Set(histories.map(({ op }) => op));
  const clients = plan.clients.map((client) => {
    const count = client.ops.findLastIndex(({ id }) => begun.has(id)) + 1;
    // A client that has no next operation ends earlier.
    return { ...client, ops: client.ops.slice(0, count + 1) };
  });
  const start = shows({ ...plan, clients }) === undefined ? plan : { ...plan, clients };
  // A plan of the zoo keeps the rest. It then serves many entries, and outlasts more changes of timing.
  if (kind === 'zoo') return { plan: start, tries, isMinimal: true };
  return shrinkPlan(start, trial(start).run, shows, () => tries <= limit);
}
