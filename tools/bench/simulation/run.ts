/**
 * The runs that `main.ts` measures. Prints the simulated seconds for each second of processor time, by variant. The variants
 * take turns with each plan, so that all of them see the same machine.
 */

import { usualFaults } from '../../../src/harness/generate/phase-table.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { runSimulated, traceHashOf } from '../../../src/harness/run/one-run.ts';
import { possibleFaults } from '../../../src/jobs/plans/plan-run.ts';
import { plansOf } from '../../../src/jobs/plans/portfolio.ts';
import { workloads } from '../../../workloads/index.ts';

/** Simulated seconds for each second of processor time. */
export interface Speeds {
  readonly unjudged: number;
  readonly withoutConformance: number;
  readonly judged: number;
}

const SERVERS = 3;
const CLIENTS = 4;
const settings = { now: () => Date.now(), commit: null };

function withoutConformance({ system, ...workload }: Workload): Workload {
  const observers = system.observers.map(({ checkers = [], ...observer }) => ({
    ...observer,
    checkers: checkers.filter(({ name }) => name !== 'conformance'),
  }));
  return { ...workload, system: { ...system, observers } };
}

const simulate = (plan: Plan, workload: Workload): number =>
  runSimulated(plan, workload, settings).recording.durationNs / 1e9;

/** Also that of the threads that collect garbage. */
function cpuSecondsOf(work: () => unknown): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

const [warmUp = 0, counted = 0] = process.argv.slice(2).map(Number);
const plans = plansOf(
  {
    ...{ seed: '5eed', nodes: SERVERS, concurrency: CLIENTS },
    workloads: [...workloads.keys()],
    nemesis: possibleFaults(usualFaults, SERVERS),
  },
  [...workloads.values()],
);
// One plan for each fault is drawn, so that a short round also notices a fault that cannot be simulated.
for (let index = 0; index < plans.coverage; index++) plans.planAt(index);
const nothing = { simulated: 0, unjudged: 0, withoutConformance: 0, judged: 0 };
const seconds = { ...nothing };
for (let index = 0; index < warmUp + counted; index++) {
  if (index === warmUp) Object.assign(seconds, nothing);
  // The first plans have one fault each. Most plans of the default job have several.
  const plan = plans.planAt(plans.coverage + index);
  const workload = workloads.get(plan.workload) as Workload;
  seconds.unjudged += cpuSecondsOf(() => traceHashOf(plan, workload, settings));
  seconds.withoutConformance += cpuSecondsOf(() => simulate(plan, withoutConformance(workload)));
  seconds.judged += cpuSecondsOf(() => {
    seconds.simulated += simulate(plan, workload);
  });
}
const speedOf = (spent: number): number => seconds.simulated / spent;
const speeds: Speeds = {
  unjudged: speedOf(seconds.unjudged),
  withoutConformance: speedOf(seconds.withoutConformance),
  judged: speedOf(seconds.judged),
};
console.log(JSON.stringify(speeds));
