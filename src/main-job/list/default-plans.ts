/**
 * The numbered list of the main job's simulated runs. The short job is its beginning, the full job all of it, and a budget goes on
 * after it. The job and the commands that measure it both take their plans from here.
 */

import { prngStream } from '../../base/prng.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import { coverageOf } from '../../harness/judge/coverage.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { Pattern } from '../../harness/tolerance/pattern.ts';
import { portfolioPlans } from '../../jobs/plans/portfolio.ts';
import { REAL_SIZES } from '../../systems/zookeeper/claims.ts';
import { mixedScenario } from '../../systems/zookeeper/scenarios/aimed.ts';
import type {
  Draw,
  JobRequest,
  JobScenario,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { tolerancePlan } from '../tolerance/ensembles.ts';
import { aimedRuns, type GridCell, gridCells, jobEnsembles, lockstepRuns } from './job-list.ts';
import { generatedSlice, type Slice, searchSlice } from './searched.ts';

export interface DrawnRun {
  readonly plan: Plan;
  readonly scenario?: JobScenario;
  /** Present if the run observes patterns of the quorum model. */
  readonly patterns?: readonly Pattern[];
}

interface Part {
  readonly name: string;
  /** The usual time of one run, in those of a random plan. */
  readonly weight: number;
  /** So many runs follow each other in one turn. Default: 1. */
  readonly perTurn?: number;
  /** True if it is chance whether a run reaches its goals. */
  readonly isByChance?: true;
}

/** Runs must be drawn once each, in the order of the list. */
export interface ListedRun {
  readonly part: Part;
  readonly draw: () => DrawnRun;
}

/** The short job has the first `short` runs. */
type Share = readonly [part: Part, runs: readonly ListedRun['draw'][], short: number];

const RANDOM_PLANS = 100;
/** So many random plans have each scenario about seven times. */
const AIMING_PLANS = 300;
const GRID: Part = { name: 'workloads × faults', weight: 1, isByChance: true };
const MORE: Part = { name: 'more plans', weight: 1, isByChance: true };

export class SimulatedList {
  readonly short: readonly ListedRun[];
  readonly #request: JobRequest;
  readonly #draw: Draw;
  readonly #shares: readonly Share[];
  readonly #random: Generator<Plan, never>;
  readonly #searches: Slice;
  readonly #generated: ReturnType<typeof generatedSlice>;

  constructor(request: JobRequest, workloads: Draw['workloads']) {
    const { seed, zoo = [] } = request;
    const draw: Draw = { seed, zoo, workloads, world: 'simulation' };
    this.#request = request;
    this.#draw = draw;
    this.#random = randomPlans(request, workloads);
    this.#searches = searchSlice(request, draw);
    this.#generated = generatedSlice(request, draw);
    this.#shares = sharesOf(request, draw, this.#random, this.#searches, this.#generated);
    this.short = inTurns(this.#shares.map(([part, runs, short]) => [part, runs.slice(0, short)]));
  }

  /** The runs that the full job has after those of the short one. */
  rest(): readonly ListedRun[] {
    return inTurns(this.#shares.map(([part, runs, short]) => [part, runs.slice(short)] as const));
  }

  /**
   * The full job ends with a run for each pair of workload and family of faults that its other runs have not verified, and with more
   * random plans for the goals that they have missed.
   */
  completing(results: readonly RunResult[]): readonly ListedRun[] {
    const { isFromModel, isNemesisChosen, workloads } = this.#request;
    if (isFromModel === true || isNemesisChosen === true) return [];
    const met = coverageOf(results).filter(({ verified }) => verified > 0);
    const isNeeded = ({ workload, families }: GridCell): boolean =>
      workloads.includes(workload) &&
      families.some(
        (family) => !met.some((cell) => cell.workload === workload && cell.family === family),
      );
    const cells = gridCells(this.#request, this.#draw).filter(isNeeded);
    return [...cells.map((cell) => ({ part: GRID, draw: runOf(cell) })), ...this.#aiming(results)];
  }

  /** A plan that aims at a goal may miss it by chance, and the job has only two or three such plans. */
  #aiming(results: readonly RunResult[]): ListedRun[] {
    const goals = results.flatMap((result) => result.goals);
    const missed = new Set(goals.map(({ name }) => name));
    for (const { name, count } of goals) if (count > 0) missed.delete(name);
    if (missed.size === 0) return [];
    return Array.from({ length: AIMING_PLANS }, () => this.#random.next().value)
      .filter((plan) => plan.goals?.some((name) => missed.has(name)))
      .map((plan) => ({ part: MORE, draw: () => ({ plan }) }));
  }

  /** Yields `first`, and then the runs after the full job, without end. Their three kinds get about the same time. */
  *more(first: readonly ListedRun[]): Generator<ListedRun, never> {
    yield* first;
    const [searches, generated] = [this.#searches, this.#generated];
    for (let turn = 0; ; turn++) {
      const plans = [
        ...[0, 1].map(() => this.#random.next().value),
        generated.planAt(generated.count + turn),
        searches.planAt(searches.count + turn),
      ];
      for (const plan of plans) if (plan) yield { part: MORE, draw: () => ({ plan }) };
    }
  }
}

/** The parts that find most bugs come first. The seed decides which runs of a part the short job has. */
function sharesOf(
  request: JobRequest,
  draw: Draw,
  random: Generator<Plan, never>,
  searches: Slice,
  generated: ReturnType<typeof generatedSlice>,
): Share[] {
  const { isFromModel = false, isNemesisChosen = false } = request;
  const prng = prngStream(draw.seed, 'job/shares');
  const aimed = aimedRuns(request, draw);
  const ofCap = aimed.filter(({ scenario }) => scenario.model !== undefined);
  const mixed = aimed.filter(({ scenario }) => scenario === mixedScenario);
  const others = aimed.filter((run) => !ofCap.includes(run) && !mixed.includes(run));
  const tolerance = jobEnsembles(request, 'simulation').map((ensemble) => ({
    plan: tolerancePlan(ensemble, draw),
    patterns: ensemble.patterns,
  }));
  const drawn = (runs: readonly DrawnRun[]): Share[1] => runs.map((run) => () => run);
  const countSmall = (runs: readonly DrawnRun[]): number =>
    runs.filter(({ plan }) => REAL_SIZES.some((size) => size === plan.cluster.nodes)).length;
  const grid = isFromModel || !isNemesisChosen ? [] : gridCells(request, draw).map(runOf);
  const length = isFromModel ? 0 : RANDOM_PLANS;
  const randoms = Array.from({ length }, () => () => ({ plan: random.next().value }));
  // Only the last two parts are certain to have each fault that the user has named.
  const ifChosen = isNemesisChosen ? Infinity : 0;
  return [
    [{ name: 'random plans', weight: 1, perTurn: 4, isByChance: true }, randoms, 50],
    [{ name: 'programs and runtime', weight: 1.5 }, runsOf(generated), generated.firstTurn + 1],
    [{ name: 'searches', weight: 3 }, prng.shuffle(runsOf(searches)), 3],
    [{ name: 'model plans', weight: 1 }, drawn(ofCap), countSmall(ofCap)],
    [{ name: 'behaviours in lockstep', weight: 0.2 }, lockstepRuns(request, draw), 16],
    [{ name: 'tolerance', weight: 0.7 }, drawn(tolerance), countSmall(tolerance)],
    [{ name: 'scenarios', weight: 1, isByChance: true }, drawn(prng.shuffle(others)), 3],
    [{ name: 'mixed workloads', weight: 8 }, drawn(mixed), ifChosen],
    [GRID, grid, ifChosen],
  ];
}

function inTurns(parts: readonly (readonly [Part, Share[1]])[]): ListedRun[] {
  return parts
    .flatMap(([part, runs]) =>
      runs.map((draw, place) => ({ part, draw, turn: Math.floor(place / (part.perTurn ?? 1)) })),
    )
    .sort((a, b) => a.turn - b.turn);
}

const runOf = (cell: GridCell) => (): DrawnRun => ({ plan: cell.draw() });

function runsOf({ count, planAt }: Slice): ListedRun['draw'][] {
  return Array.from({ length: count }, (_, index) => () => ({ plan: planAt(index) as Plan }));
}

function randomPlans(request: JobRequest, workloads: Draw['workloads']): Generator<Plan, never> {
  const named = request.workloads.map((name) => workloads.get(name) as Workload);
  return portfolioPlans(request, named);
}

/** The plans of the whole list, without end. */
export function* endlessPlans(
  request: JobRequest,
  workloads: Draw['workloads'],
): Generator<Plan, never> {
  const list = new SimulatedList(request, workloads);
  for (const { draw } of list.short) yield draw().plan;
  const later = list.more(list.rest());
  for (;;) yield later.next().value.draw().plan;
}

export function defaultPlanCount(request: JobRequest, workloads: Draw['workloads']): number {
  const list = new SimulatedList(request, workloads);
  return list.short.length + (request.isShort === true ? 0 : list.rest().length);
}

/** The job's plans. With `maxRuns`, there are so many random plans and no others. */
export function defaultPlans(request: JobRequest, workloads: Draw['workloads']): Plan[] {
  const [plans, length] =
    request.maxRuns === undefined
      ? [endlessPlans(request, workloads), defaultPlanCount(request, workloads)]
      : [randomPlans(request, workloads), request.maxRuns];
  return Array.from({ length }, () => plans.next().value);
}
