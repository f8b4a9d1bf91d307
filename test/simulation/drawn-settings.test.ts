/**
 * Each scenario, drill and model plan passes with each setting that its plans may draw. The settings come from the plans of many
 * seeds, so a new one needs no line here. The small size takes the rare settings, which a job would meet last.
 */
import { expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { swarmPlan } from '../../src/jobs/plans/portfolio.ts';
import { jobEnsembles, lockstepRuns } from '../../src/main-job/list/job-list.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { SIMULATED_SIZES } from '../../src/systems/zookeeper/claims.ts';
import { aimedScenarios, mixedScenario } from '../../src/systems/zookeeper/scenarios/aimed.ts';
import { capScenario } from '../../src/systems/zookeeper/scenarios/cap.ts';
import { features } from '../../src/systems/zookeeper/scenarios/features.ts';
import { compareWithModel, planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { toleranceScenario } from '../../src/systems/zookeeper/scenarios/tolerance.ts';
import { workloads } from '../../workloads/index.ts';
import { sized } from '../support/setup/size.ts';

const first = Number(process.env.UMPIRE_TEST_SEED) >>> 0;
const seeds = Array.from({ length: sized(40, 150) }, (_, at) => (1000 * first + at).toString(16));
const request = { nemesis: usualFaults, concurrency: 3 };
const drawOf = (seed) => ({ seed, world: 'simulation', workloads: engine.workloads });

function settingsOf({ cluster, knobs, final }) {
  const all = Object.entries({ ...cluster, ...knobs.simulation, ...final });
  return all.map(([name, value]) => sized(name, `${name}=${value}`));
}

/** Draws few runs that together have each wanted setting: at least one, and in the small size at most `small`. */
function covering(draw, small) {
  const settings = seeds.map((seed, at) => settingsOf(draw(seed, at).plan));
  const all = settings.flat();
  const share = (one) => all.filter((other) => other === one).length / seeds.length;
  const wanted = new Set([...new Set(all)].filter((one) => share(one) < sized(0.15, 1)));
  const chosen = [];
  do {
    const gains = settings.map((own) => own.filter((one) => wanted.has(one)).length);
    chosen.push(gains.indexOf(Math.max(...gains)));
    for (const one of settings[chosen.at(-1)]) wanted.delete(one);
  } while (wanted.size > 0 && chosen.length < sized(small, Infinity));
  return chosen.map((at) => draw(seeds[at], at));
}

function expectPassing(runs) {
  for (const { plan, scenario } of runs) {
    const run = runSimulated(plan, engine.workloads.get(plan.workload), {
      now: Date.now,
      commit: null,
    });
    const { verdict, sentence } = run.result;
    const about = `${sentence}\n${JSON.stringify(plan)}`;
    // A job requires no goal of a single random plan.
    expect.soft(scenario ? ['pass'] : ['pass', 'not-exercised'], about).toContain(verdict);
    const steps = scenario ? compareWithModel(scenario, run).flatMap((one) => one.steps) : [];
    expect
      .soft(
        steps.filter(({ isFollowed }) => !isFollowed),
        about,
      )
      .toEqual([]);
  }
}

const ensembles = jobEnsembles(request, 'simulation').slice(0, sized(1, Infinity));
const scenarios = [
  ...[mixedScenario, ...aimedScenarios].map((scenario) => () => scenario),
  ...SIMULATED_SIZES.map((nodes) => (draw) => capScenario(draw, nodes)),
  ...ensembles.map(
    ({ patterns, index }) =>
      (draw) =>
        toleranceScenario(patterns, index, draw),
  ),
];

test.each(scenarios.map((scenarioOf) => ({ ...scenarioOf(drawOf('1')), scenarioOf })))(
  'the scenario $id, $name, passes with each drawn setting',
  ({ scenarioOf }) => {
    const draw = (seed) => {
      const scenario = scenarioOf(drawOf(seed));
      return { scenario, plan: planOf(scenario, drawOf(seed), request) };
    };
    expectPassing(covering(draw, 3));
  },
);

test.each([...new Set(features)].map((feature) => [feature.name, feature]))(
  'the random plans with "%s" pass with each drawn setting',
  (_, feature) => {
    const only = [...workloads.values()].map((workload) => ({
      ...workload,
      system: { ...workload.system, planner: { ...workload.system.planner, features: [feature] } },
    }));
    const draw = (seed, at) => {
      const asked = { ...request, seed, hasRareSettings: sized(false, at % 4 === 0) };
      // Every third plan has no feature.
      return { plan: swarmPlan(asked, only, 3 * at + 1) };
    };
    expectPassing(covering(draw, 1));
  },
);

test('a behaviour in lockstep draws no setting', () => {
  const [one, other] = seeds
    .slice(0, 2)
    .map((seed) => lockstepRuns(request, drawOf(seed))[1]().plan);
  expect([one.cluster, one.knobs]).toEqual([other.cluster, other.knobs]);
});
