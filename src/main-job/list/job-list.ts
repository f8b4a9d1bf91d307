/** The list of the main job's work. The request decides it, and the speed of the machine does not. */

import { faultPatternsWithLeader } from '../../../spec/models/quorum.ts';
import { prngStream } from '../../base/prng.ts';
import { generatePlan } from '../../harness/generate/generator.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { familyOf, faultKinds, laneOf } from '../../harness/nemesis/faults.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { crashPatterns, type Pattern } from '../../harness/tolerance/pattern.ts';
import { fitsPlan, scenarioAt, scenariosOf } from '../../jobs/plans/scenario-turns.ts';
import { REAL_SIZES, SIMULATED_SIZES } from '../../systems/zookeeper/claims.ts';
import { aimedScenarios, mixedScenario } from '../../systems/zookeeper/scenarios/aimed.ts';
import {
  type ListedBehaviour,
  listBehaviours,
} from '../../systems/zookeeper/scenarios/behaviours.ts';
import { capScenario } from '../../systems/zookeeper/scenarios/cap.ts';
import {
  type Draw,
  idOf,
  isOfGroup,
  type JobRequest,
  type JobScenario,
  planOf,
  type ScenarioPlan,
  seedOf,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';
import {
  ensembleScenario,
  restartsScenario,
  steadyScenario,
} from '../../systems/zookeeper/scenarios/production.ts';
import { wordOf } from '../../systems/zookeeper/scenarios/quorum-patterns.ts';
import { toleranceScenario } from '../../systems/zookeeper/scenarios/tolerance.ts';
import { type Ensemble, ensemblesFor } from '../tolerance/ensembles.ts';
import { generatedSlice, searchSlice } from './searched.ts';

const MODEL_FAULTS = ['partition-datacenters', 'kill', 'pause'];
const MS_PER_KIND = 5000;
const FEATURE_EVERY = 3;

/** Runs whose plans come from the CAP model or aim at one situation. */
export function aimedRuns(request: JobRequest, draw: Draw): ScenarioPlan[] {
  const { isFromModel = false, nemesis } = request;
  const isSimulated = draw.world === 'simulation';
  const planned = (...scenarios: readonly JobScenario[]): ScenarioPlan[] =>
    scenarios.map((scenario) => ({ scenario, plan: planOf(scenario, draw, request) }));
  const isAsked = ({ plan }: ScenarioPlan): boolean =>
    plan.faults.every(({ kind }) => nemesis.includes(kind));
  // The mixed plan already cuts off a minority of three real servers.
  const capSizes = isSimulated ? SIMULATED_SIZES : isFromModel ? REAL_SIZES : [4];
  const fromModels = planned(...capSizes.map((nodes) => capScenario(draw, nodes))).filter(isAsked);
  if (isFromModel) return fromModels;
  const own = isSimulated
    ? planned(...aimedScenarios).filter(isAsked)
    : planned(restartsScenario(request), ensembleScenario(request), steadyScenario(request));
  return [...planned(mixedScenario), ...fromModels, ...own];
}

/** The behaviours have crashes, cuts and timeouts, so they run only if the request allows such faults. */
function behavioursOf({ nemesis, maxRuns }: JobRequest, draw: Draw): ListedBehaviour[] {
  return MODEL_FAULTS.every((kind) => nemesis.includes(kind)) ? listBehaviours(draw, maxRuns) : [];
}

/** The runs in lockstep: a walk of ZAB, the duel of Paxos, and the others in an order from the seed. Each is drawn when it is called for. */
export function lockstepRuns(request: JobRequest, draw: Draw): (() => ScenarioPlan)[] {
  const all = prngStream(draw.seed, 'job/behaviours').shuffle(behavioursOf(request, draw));
  const first = (['zab', 'duel'] as const).flatMap(
    (group) => all.find(({ id }) => isOfGroup(group, id)) ?? [],
  );
  return [...new Set([...first, ...all])].map((listed) => () => {
    const scenario = listed.draw();
    return { scenario, plan: planOf(scenario, draw, request) };
  });
}

/** The runs on real servers, other than those of the patterns. A plan is the same in all real worlds. */
export function realList(
  request: JobRequest,
  workloads: Draw['workloads'],
): { readonly listed: readonly ScenarioPlan[]; readonly driven: readonly ScenarioPlan[] } {
  const { seed, zoo = [], isShort = false } = request;
  const draw: Draw = { seed, zoo, workloads, world: 'process' };
  const driven = lockstepRuns(request, draw).slice(0, isShort ? 2 : undefined);
  return {
    listed: aimedRuns(request, draw).filter(
      ({ scenario }) => !isShort || !isOfGroup('production', scenario.id),
    ),
    driven: driven.map((drawRun) => drawRun()),
  };
}

/** Returns a note if the request lacks faults that plans from models have. */
export function missingModelFaults({ nemesis }: JobRequest): string[] {
  const missing = MODEL_FAULTS.filter((kind) => !nemesis.includes(kind));
  if (missing.length === 0) return [];
  return [
    `Plans from models that need ${missing.join(' or ')} did not run: --nemesis leaves that out.`,
  ];
}

export function familiesOf(nemesis: readonly string[]): string[] {
  return [...new Set(nemesis.map(familyOf))].filter((family) => family !== 'none');
}

export interface GridCell {
  readonly workload: string;
  readonly families: readonly string[];
  readonly draw: () => Plan;
}

/**
 * Plans in which each workload meets each family of faults. A plan has one family that strikes the servers' processes and one
 * other. The kinds of a family take turns, and so do the features. A plan is drawn when it is called for.
 */
export function gridCells(request: JobRequest, draw: Draw): GridCell[] {
  const prng = prngStream(draw.seed, 'grid/turns');
  const families = familiesOf(request.nemesis).map((family) =>
    prng.shuffle(request.nemesis.filter((kind) => familyOf(kind) === family)),
  );
  const ofProcesses = families.filter((kinds) =>
    kinds.some((kind) => laneOf(faultKinds.get(kind)) === 'process'),
  );
  const others = families.filter((kinds) => !ofProcesses.includes(kinds));
  const names = [...request.workloads, 'mixed'];
  const kindsAt = (turn: number, kinds: readonly string[] = []): readonly string[] => {
    const count = Math.ceil(kinds.length / names.length);
    return Array.from(
      { length: count },
      (_, place) => kinds[(turn * count + place) % kinds.length] as string,
    );
  };
  const length = Math.max(ofProcesses.length, others.length);
  const cells = names.flatMap((name, turn) =>
    Array.from({ length }, (_, place) => ({
      workload: draw.workloads.get(name) as Workload,
      pair: [kindsAt(turn, ofProcesses[place]), kindsAt(turn, others[(place + turn) % length])],
    })),
  );
  const planAt = ({ workload, pair }: (typeof cells)[0], index: number): Plan => {
    const seed = seedOf(draw, idOf('grid', index));
    const nemesis = pair.flat();
    const longest = Math.max(...pair.map((kinds) => kinds.length));
    const { concurrency, timeLimitMs = MS_PER_KIND * longest } = request;
    // More kinds take more time, in which the clients do as many operations as in other runs.
    const calm = request.timeLimitMs === undefined ? longest : 1;
    const nodes = familiesOf(nemesis).includes('partition')
      ? prngStream(seed, 'grid').pick([3, 4, 5])
      : 3;
    const options = { ...draw, seed, workload, nemesis, nodes, concurrency, timeLimitMs, calm };
    const { system } = workload;
    const features = index % FEATURE_EVERY === 0 ? scenariosOf(request, system) : [];
    const fitting = features.filter((scenario) => fitsPlan(scenario, nodes, nemesis, system));
    return generatePlan(options, scenarioAt(fitting, draw.seed, index / FEATURE_EVERY));
  };
  return cells.map((cell, index) => ({
    workload: cell.workload.name,
    families: familiesOf(cell.pair.flat()),
    draw: () => planAt(cell, index),
  }));
}

/** Every subset of crashed servers, and every cut into two sides with the leader on either. */
function simulatedPatterns({ nemesis }: JobRequest, size: number): Pattern[] {
  const families = familiesOf(nemesis);
  const cuts = [...faultPatternsWithLeader(size)].filter(
    ({ crashed, groups }) => crashed.length === 0 && groups.length === 2,
  );
  return [
    ...(families.includes('crash') ? crashPatterns(size) : []),
    ...(families.includes('partition') ? cuts : []),
  ];
}

/** Each number of crashes, with and without the leader, up to the first that the model does not tolerate. */
export function realPatterns({ nemesis }: JobRequest, size: number): Pattern[] {
  if (!familiesOf(nemesis).includes('crash')) return [];
  const crashes = [...faultPatternsWithLeader(size)].filter(({ groups }) => groups.length === 1);
  const fatal = crashes.find((pattern) => wordOf()(pattern).length === 0)?.crashed.length ?? size;
  return crashes.filter(({ crashed }) => crashed.length <= fatal);
}

/** The runs in which the job observes patterns of the quorum model. */
export function jobEnsembles(request: JobRequest, world: WorldName): Ensemble[] {
  if (world === 'simulation')
    return SIMULATED_SIZES.flatMap((size) => ensemblesFor(simulatedPatterns(request, size), world));
  const all = REAL_SIZES.flatMap((size) => ensemblesFor(realPatterns(request, size), world));
  if (request.isShort !== true) return all;
  // The short job only crashes the leader, alone and with others. These runs have seeds of their own.
  return all.map(({ patterns, index }) => ({
    patterns: patterns.filter(({ crashed, leader = 0 }) => crashed.includes(leader)),
    index: index + 1,
  }));
}

/** The plan with this seed among those that the job lists for a world, in either size. The random plans are not listed. */
export function listedPlan(request: JobRequest, draw: Draw, seed: string): Plan | undefined {
  const index = Number.parseInt(seed.slice(seedOf(draw, '000').length), 16);
  if (seed === seedOf(draw, idOf('search', index))) return searchSlice(request, draw).planAt(index);
  if (seed === seedOf(draw, idOf('generated', index)))
    return generatedSlice(request, draw).planAt(index);
  const behaviour = behavioursOf(request, draw).find(({ id }) => seedOf(draw, id) === seed);
  if (behaviour !== undefined) return planOf(behaviour.draw(), draw, request);
  const grid = draw.world === 'simulation' && !request.isFromModel ? gridCells(request, draw) : [];
  const cell = grid.find((_, index) => seedOf(draw, idOf('grid', index)) === seed);
  if (cell !== undefined) return cell.draw();
  const tolerance = [false, true]
    .flatMap((isShort) => jobEnsembles({ ...request, isShort }, draw.world))
    .map(({ patterns, index }) => toleranceScenario(patterns, index, draw))
    .find(({ id }) => seedOf(draw, id) === seed);
  if (tolerance !== undefined) return planOf(tolerance, draw);
  return aimedRuns(request, draw).find(({ plan }) => plan.seed === seed)?.plan;
}
