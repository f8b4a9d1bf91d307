/** Simulated runs of test files, without the command line. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as checker from '../../../src/api/checker.ts';
import * as harness from '../../../src/api/harness.ts';
import * as services from '../../../src/api/services.ts';
import type { PlanOptions } from '../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { inNewTurn } from '../../../src/harness/world/programs/simulate.ts';
import type { SimulationRun } from '../../../src/jobs/engine/engine.ts';
import { programEngine } from '../../../src/jobs/engine/program-engine.ts';
import { applications, fileOf } from '../harness/zookeeper-applications.ts';

export type Simulator = (seed: string, options?: Partial<PlanOptions>) => Promise<SimulationRun>;

const examples = join(import.meta.dirname, '../../../examples');
const aliases = new Map<string, string | object>([
  ['umpire/assert', join(examples, '../src/assertions/assertions.ts')],
  ['umpire/harness', harness],
  ['umpire/checker', checker],
  ['umpire/services', services],
]);
const nodeFaults = ['kill', 'pause', 'partition-one', 'power-loss'];
const serviceFaults = ['cut', 'delay', 'expire', 'lose-reply', 'lose-renewal', 'kill', 'outage'];
const allFaults = [...nodeFaults, ...serviceFaults.map((fault) => `zk-${fault}`)];

export async function workloadIn(file: string, name?: string): Promise<Workload> {
  const exports = await import(pathToFileURL(file).href);
  return exports.workload ?? exports.workloads.find((one: Workload) => one.name === name);
}

/** For `runSimulated`, which needs a turn of its own for it. */
export async function simulatedWorkload(file: string, name?: string): Promise<Workload> {
  const workload = await workloadIn(file, name);
  return programEngine(file, [workload], aliases).workloads.get(workload.name) as Workload;
}

/** Nodes, clients and the time limit default to those of `umpire test`. `name` selects among several workloads. */
export async function simulatorOf(
  file: string,
  nemesis: readonly string[],
  name?: string,
  change = (plan: Plan): Plan => plan,
): Promise<Simulator> {
  const workload = await workloadIn(file, name);
  const engine = programEngine(file, [workload], aliases);
  const usual = { workload, nemesis, nodes: 3, concurrency: 5, timeLimitMs: 10_000 };
  return (seed, options) => {
    const plan = change(engine.generatePlan({ ...usual, ...options, seed, world: 'simulation' }));
    return inNewTurn(() => engine.simulate({ plan, keep: 'never' })).then((run) => ({
      ...run,
      plan,
    }));
  };
}

/** In the idle time after the final reads, a system with `role` is asked thousands of times. Most tests do not look at it. */
export function withoutIdleTime(plan: Plan): Plan {
  const { idleMs: _, minIdleMs: __, ...final } = plan.final;
  return { ...plan, final };
}

/** For plans that a test has changed. The runs keep their recordings. */
export async function planSimulator(file: string, name: string) {
  const engine = programEngine(file, [await workloadIn(file, name)], aliases);
  return (plan: Plan, task = {}) =>
    inNewTurn(() => engine.simulate({ plan, keep: 'always', ...task }));
}

export const storeSimulator = (): Promise<Simulator> =>
  simulatorOf(join(examples, 'key-value-store/umpire.ts'), nodeFaults);

export const applicationSimulator = (folder: string, name = 'mended'): Promise<Simulator> =>
  simulatorOf(fileOf(folder), allFaults, name);

/** Short runs under one fault each. The number of a run decides its seed, program and fault: even ones run the store. */
export async function shortRuns(): Promise<(number: number) => Promise<SimulationRun>> {
  const store = await storeSimulator();
  const others = await Promise.all(applications.map(({ name }) => applicationSimulator(name)));
  return (number) => {
    const inTurn = <T>(all: readonly T[]): T => all[Math.floor(number / 2) % all.length] as T;
    const [run, faults] = number % 2 === 0 ? [store, nodeFaults] : [inTurn(others), allFaults];
    return run(number.toString(16), {
      nemesis: [inTurn(faults)],
      concurrency: 2,
      timeLimitMs: 1500,
      faultLengthMs: 300,
    });
  };
}
