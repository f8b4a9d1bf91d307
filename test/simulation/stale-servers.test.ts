/** The main job's plans in which clients meet a server whose data is no longer valid. */

import { expect, test } from 'vitest';
import { observersExcept } from '../../src/harness/interfaces/observer.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { aimedRuns } from '../../src/main-job/list/job-list.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { Bystanders } from '../../src/systems/zookeeper/nodes/operator/bystanders.ts';
import type { Draw } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { workloads } from '../../workloads/index.ts';

const draw: Draw = { seed: '1', workloads: engine.workloads, world: 'simulation' };
const plansUnder = (nemesis: string[]): Plan[] =>
  aimedRuns({ seed: '1', nemesis, maxRuns: 0 }, draw)
    .map(({ plan }) => plan)
    .filter(({ seed }) => seed.startsWith('1-007'));
const plans = plansUnder(['kill', 'partition-one']);

function run(plan: Plan, workload = workloads.get(plan.workload) as Workload) {
  return runSimulated(plan, workload, { now: () => 0, commit: null }).result;
}

const countOf = (plan: Plan, goal: string): number | undefined =>
  run(plan).goals.find(({ name }) => name === goal)?.count;

test.each([
  [0, 'deposed leader asked for a session that it never saw'],
  [1, 'reads served over an uncommitted log after a failed synchronization'],
])('plan %i passes and reaches "%s", but not with its first fault alone', (index, goal) => {
  const plan = plans[index] as Plan;
  const { verdict, goals } = run(plan);
  expect(verdict).toBe('pass');
  expect(goals.find(({ name }) => name === goal)?.count).toBeGreaterThan(0);
  expect(countOf({ ...plan, faults: plan.faults.slice(0, 1) }, goal)).toBe(0);
});

test('without faults only the three drills remain, and they pass', () => {
  expect(plansUnder([]).map((plan) => [plan.cluster.restores, run(plan).verdict])).toEqual([
    [1, 'pass'],
    [undefined, 'pass'],
    [undefined, 'pass'],
  ]);
});

test('a session that outlives the restore fails the drill', () => {
  const counter = workloads.get('counter') as Workload;
  const drill = () => ({
    name: 'restore',
    *run(world) {
      const bystanders = new Bystanders(world, '/');
      bystanders.add(1, 1000);
      yield* bystanders.ready();
      return yield* bystanders.ended();
    },
  });
  const observers = [
    ...observersExcept(counter.system, 'drill'),
    { kind: 'drill', drillOf: drill },
  ];
  expect(
    run(plans[2] as Plan, { ...counter, system: { ...counter.system, observers } }).sentence,
  ).toContain('a client of server 1 kept its session through the restore');
});
