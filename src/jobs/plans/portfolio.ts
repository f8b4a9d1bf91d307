/** The plans of many simulated runs: first every fault alone under a few workloads, then swarms of faults. */

import { type Prng, prngStream } from '../../base/prng.ts';
import { generatePlan, type PlanOptions } from '../../harness/generate/generator.ts';
import { BEST_NODES } from '../../harness/generate/phase-table.ts';
import { actionsOf, minNodesOf } from '../../harness/interfaces/fault-kind.ts';
import { plainScenario } from '../../harness/interfaces/scenario.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import { type FaultKinds, faultKindsOf, laneOf, lanes } from '../../harness/nemesis/faults.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { possibleFaults, type RunRequest } from './plan-run.ts';
import { admittedFaults, scenarioAt, scenariosOf } from './scenario-turns.ts';

const DEFAULT_NODES = 3;
const DEFAULT_TIME_LIMIT_MS = 5_000;
const WORKLOADS_PER_FAULT = 3;
/** Of so many swarms, one has the plain scenario. */
const PLAIN_EVERY = 3;
const SWARMS_PER_SINGLE = 4;

/**
 * Every third plan is long and calm: as many operations, and four times the time. So faults last longer than all
 * timeouts, and the ensemble has quiet periods.
 */
const CALM = 4;
function drawPace(
  prng: Prng,
  timeLimitMs: number | undefined,
): Pick<PlanOptions, 'timeLimitMs' | 'calm'> {
  if (timeLimitMs !== undefined) return { timeLimitMs };
  if (!prng.chance(333)) return { timeLimitMs: DEFAULT_TIME_LIMIT_MS };
  return { timeLimitMs: CALM * DEFAULT_TIME_LIMIT_MS, calm: CALM };
}

/** The plans of a portfolio, by their number. The number and the request decide everything about a plan. */
export interface PortfolioPlans {
  /** So many plans at the beginning have one fault each. Together they try every fault. */
  readonly coverage: number;
  /** How many runs the request asks for, without a budget of time. */
  readonly total: number;
  planAt(index: number): Plan;
  /** True if this plan runs a second time, for its trace. */
  isTwice(index: number): boolean;
  /** True if the report shows this run also after a pass. */
  isShown(index: number): boolean;
}

export function plansOf(request: RunRequest, named: readonly Workload[]): PortfolioPlans {
  const workloads = turnsOf(request, named);
  const coverage = coverageSize(request, workloads);
  return {
    coverage,
    total: request.maxRuns ?? coverage,
    planAt: (index) =>
      index < coverage
        ? coveragePlan(request, workloads, index)
        : swarmPlan(request, workloads, index - coverage),
    isTwice: (index) => isRunTwice(request, index),
    isShown: (index) => index === (coverage === 1 ? 0 : coverage),
  };
}

/** `id` is the part of a run's seed after the request's seed and a dash. Returns undefined if no plan has it. */
export function planWithId(
  request: RunRequest,
  named: readonly Workload[],
  id: string,
): Plan | undefined {
  const workloads = turnsOf(request, named);
  const number = Number.parseInt(id, 16);
  const swarm = number - workloads.length * request.nemesis.length;
  if (id === `0${number.toString(16)}`) return coveragePlan(request, workloads, number);
  return id === number.toString(16) && swarm >= 0
    ? swarmPlan(request, workloads, swarm)
    : undefined;
}

export function isRunTwice({ seed, twicePerMille = 0 }: RunRequest, index: number): boolean {
  return prngStream(`${seed}-${index.toString(16)}`, 'portfolio/twice').chance(twicePerMille);
}

/** The workloads in the order in which they take turns, each as often as its share says. */
function turnsOf({ seed }: RunRequest, workloads: readonly Workload[]): readonly Workload[] {
  const shareOf = ({ name, system }: Workload): number => system.traits?.shares?.get(name) ?? 1;
  const turns = workloads.flatMap((workload) => Array(shareOf(workload)).fill(workload));
  return workloads.length === 1 ? workloads : prngStream(seed, 'portfolio/turns').shuffle(turns);
}

/** Where a number of runs has to leave room for features, each fault is alone only once. */
function plansPerFault(request: RunRequest, workloads: readonly Workload[]): number {
  const hasFeatures = workloads.some(({ system }) => scenariosOf(request, system).length > 0);
  return hasFeatures && request.maxRuns !== undefined
    ? 1
    : Math.min(WORKLOADS_PER_FAULT, workloads.length);
}

function coverageSize(request: RunRequest, workloads: readonly Workload[]): number {
  return request.nemesis.length * plansPerFault(request, workloads);
}

/**
 * Every fault alone, each under a few workloads. The seed decides which workloads, so that over many seeds
 * all pairs occur. A fault that needs more servers gets them.
 */
function coveragePlan(request: RunRequest, workloads: readonly Workload[], index: number): Plan {
  const { nemesis, nodes, timeLimitMs } = request;
  // The number of runs must not change a plan, because its seed alone has to give it again.
  const perFault = plansPerFault({ ...request, maxRuns: 1 }, workloads);
  const [round, place] = [
    Math.floor(index / (perFault * nemesis.length)),
    index % (perFault * nemesis.length),
  ];
  const first = prngStream(request.seed, 'portfolio/coverage').int(0, workloads.length - 1);
  const fault = nemesis[Math.floor(place / perFault)] as string;
  const workload = workloads[(first + place + round) % workloads.length] as Workload;
  const minNodes = minNodesOf(faultKindsOf(workload.system).get(fault));
  const bestNodes = BEST_NODES[fault] ?? DEFAULT_NODES;
  // The leading 0 keeps these seeds apart from those of the swarms.
  const seed = `${request.seed}-0${index.toString(16)}`;
  return generatePlan(
    {
      ...request,
      ...drawPace(prngStream(seed, 'portfolio/pace'), timeLimitMs),
      seed,
      workload,
      nemesis: [fault],
      nodes: nodes ?? workload.system.nodes.count ?? Math.max(bestNodes, minNodes),
      world: 'simulation',
    },
    plainScenario,
  );
}

/**
 * One or two kinds of most lanes, so that faults of the network, of servers and of clients meet. Kinds that need the same of
 * a world differ little, so they take turns: three kinds of wrong clocks are as frequent as one kind of pause.
 */
function drawKinds(able: readonly string[], faultKinds: FaultKinds, prng: Prng): readonly string[] {
  const drawn = lanes.flatMap((lane) => {
    const ofLane = able.filter((name) => laneOf(faultKinds.get(name)) === lane);
    const needsOf = (name: string): string => `${actionsOf(faultKinds.get(name))}`;
    const byNeeds = new Map(prng.shuffle(ofLane).map((name) => [needsOf(name), name]));
    return prng.shuffle([...byNeeds.values()]).slice(0, prng.pick([0, 1, 1, 2]));
  });
  return drawn.length === 0 ? [prng.pick(able.length === 0 ? ['none'] : able)] : drawn;
}

/** Of four or five servers some may be observers, so that three vote. */
function drawObservers(nodes: number, prng: Prng): number {
  return nodes > 3 && prng.chance(400) ? nodes - 3 : 0;
}

/** The `index`th plan with several faults; three servers mostly, sometimes one, four or five. */
export function swarmPlan(
  request: RunRequest,
  workloads: readonly Workload[],
  index: number,
): Plan {
  const { nemesis, timeLimitMs } = request;
  const seed = `${request.seed}-${(index + workloads.length * nemesis.length).toString(16)}`;
  const prng = prngStream(seed, 'portfolio');
  const next = workloads[index % workloads.length] as Workload;
  const turn = index - Math.ceil(index / PLAIN_EVERY);
  const scenario =
    index % PLAIN_EVERY === 0
      ? plainScenario
      : scenarioAt(scenariosOf(request, next.system), request.seed, turn);
  const suited = workloads.filter(
    ({ name, system }) => system.name === next.system.name && scenario.workloads?.includes(name),
  );
  const workload = suited.length === 0 ? next : prng.pick(suited);
  const nodes = request.nodes ?? workload.system.nodes.count ?? prng.pick(scenario.nodes);
  const kinds = faultKindsOf(workload.system);
  const able = possibleFaults(admittedFaults(scenario, nemesis, workload.system), nodes, kinds);
  return generatePlan(
    {
      ...request,
      ...drawPace(prngStream(seed, 'portfolio/pace'), timeLimitMs),
      seed,
      workload,
      nemesis: drawKinds(able, kinds, prng),
      nodes,
      observers: request.observers ?? drawObservers(nodes, prngStream(seed, 'portfolio/observers')),
      world: 'simulation',
    },
    scenario,
  );
}

/**
 * The plans of a portfolio without end, in an order in which the first ones differ much: swarms, and in between
 * single faults in random order.
 */
export function* portfolioPlans(
  asked: RunRequest,
  named: readonly Workload[],
): Generator<Plan, never> {
  const request = { ...asked, maxRuns: Number.POSITIVE_INFINITY };
  const every = named.some(({ system }) => scenariosOf(request, system).length > 0)
    ? SWARMS_PER_SINGLE
    : 1;
  const workloads = turnsOf(request, named);
  const prng = prngStream(request.seed, 'portfolio/order');
  const coverage = Array.from({ length: coverageSize(request, workloads) }, (_, index) => index);
  const singles = prng.shuffle(coverage);
  for (let index = 0; ; index++) {
    yield swarmPlan(request, workloads, index);
    const single = index % every === 0 ? singles[index / every] : undefined;
    if (single !== undefined) yield coveragePlan(request, workloads, single);
  }
}
