/** The plans of the main job, in the simulator. */

import { expect, test } from 'vitest';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { coverageOf } from '../../src/harness/judge/coverage.ts';
import { goalNames } from '../../src/harness/judge/goals.ts';
import { judge } from '../../src/harness/judge/judge.ts';
import { checkPlan } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { defaultPlanCount, endlessPlans } from '../../src/main-job/list/default-plans.ts';
import { familiesOf, gridCells } from '../../src/main-job/list/job-list.ts';
import { lockstep } from '../../src/systems/zookeeper/lockstep/workload.ts';
import { aimedScenarios, mixedScenario } from '../../src/systems/zookeeper/scenarios/aimed.ts';
import { capScenario } from '../../src/systems/zookeeper/scenarios/cap.ts';
import { features } from '../../src/systems/zookeeper/scenarios/features.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { search } from '../../src/systems/zookeeper/searches.ts';
import { workloads } from '../../workloads/index.ts';
import { mixed } from '../../workloads/mixed/workload.ts';
import { tolerance } from '../../workloads/tolerance/workload.ts';

const draw = {
  seed: '5eed',
  world: 'simulation',
  workloads: new Map([...workloads, ...Object.entries({ mixed, lockstep, search, tolerance })]),
};
const request = { workloads: ['lock', 'counter'], nemesis: usualFaults, concurrency: 2 };

const planned = (scenario) => ({ ...scenario, plan: planOf(scenario, draw) });

function passing(plan) {
  expect(checkPlan(plan)).toHaveProperty('plan');
  const run = runSimulated(plan, draw.workloads.get(plan.workload), {
    now: Date.now,
    commit: null,
  });
  expect(`${run.result.verdict} ${run.result.sentence}`).toMatch(/^pass/);
  return run;
}

test.each([
  [3, 2, 0],
  [4, 4, 1],
])(
  '%i servers refuse the %i requests that the CAP model refuses',
  (nodes, refusals, evenSplits) => {
    const { plan, model } = planned(capScenario(draw, nodes));
    const run = passing(plan);
    const steps = model.compare(run);
    expect(steps.filter(({ isFollowed }) => !isFollowed)).toEqual([]);
    expect(steps.filter((step) => step.model.endsWith('refused'))).toHaveLength(refusals);
    expect(run.result.measures).toMatchObject({ minorityAcks: 0, evenSplits });
    expect(run.result.measures.minorityWrites).toBeGreaterThan(0);
    // Without the fault, the cut, its four requests and the heal differ from the model.
    const uncut = model.compare(passing({ ...plan, faults: [] }));
    expect(uncut.filter(({ isFollowed }) => !isFollowed)).toHaveLength(6);
  },
);

test('each part of the mixed workload meets each fault, and is judged by its own checkers', () => {
  const plan = planOf(mixedScenario, draw, request);
  const { result, recording } = passing(plan);
  const met = coverageOf([result]).filter(({ verified }) => verified > 0);
  expect(met.map(({ workload, family }) => `${workload} ${family}`)).toEqual(
    ['bulk', 'counter', 'lock', 'register', 'registration'].flatMap((workload) =>
      ['clock', 'crash', 'partition'].map((family) => `${workload} ${family}`),
    ),
  );
  const read = recording.history.findLast(
    ({ type, f, key }) => type === 'ok' && f === 'read' && key === 'counter',
  );
  const history = recording.history.with(read.index, { ...read, value: 0 });
  const failed = judge(plan, mixed, { ...recording, history }, Date.now).checks.filter(
    ({ verdict }) => verdict !== 'pass',
  );
  expect(failed.map(({ checker }) => checker)).toEqual(['counter.linearizability']);
  expect(failed[0].anomalies[0].entries).toContain(read.index);
});

test('each goal of a scenario is a goal of the system', () => {
  const goals = [...features, ...aimedScenarios].flatMap((scenario) => scenario.goals ?? []);
  expect(goals).not.toEqual([]);
  expect(goalNames(workloads.values())).toEqual(expect.arrayContaining(goals));
});

test('the grid plans every kind of fault, and every family for each workload', () => {
  const plans = gridCells(request, draw).map((cell) => cell.draw());
  for (const name of request.workloads) {
    const own = plans.filter(({ workload }) => workload === name).flatMap(({ faults }) => faults);
    expect(familiesOf(own.map(({ kind }) => kind)).sort()).toEqual(familiesOf(usualFaults).sort());
  }
  const kinds = plans.flatMap(({ faults }) => faults.map(({ kind }) => kind));
  expect(new Set(['none', ...kinds])).toEqual(new Set(usualFaults));
});

test('the search for a planted bug gets all plans of the job, and then more', () => {
  const asked = { ...request, seed: draw.seed, maxRuns: 2, isNemesisChosen: true };
  const count = defaultPlanCount(asked, draw.workloads);
  const plans = endlessPlans(asked, draw.workloads);
  const seeds = Array.from({ length: count + 3 }, () => plans.next().value.seed);
  const listed = [
    ...gridCells(asked, draw).map((cell) => cell.draw()),
    planOf(mixedScenario, draw, asked),
  ];
  expect(seeds.slice(0, count)).toEqual(expect.arrayContaining(listed.map(({ seed }) => seed)));
  expect(seeds.slice(0, count)).toContain('5eed-00a1');
  expect(new Set(seeds).size).toBe(count + 3);
});
