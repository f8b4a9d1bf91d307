/** Shrinking in a worker: its explanation, and its budget. */
import { beforeAll, expect, test } from 'vitest';
import { bundleServer } from '../../src/build/bundle.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { describeLikelihood } from '../../src/harness/shrink/likelihood.ts';
import { HarnessError } from '../../src/harness/support/harness-error.ts';
import { contextFor, type RunContext } from '../../src/jobs/engine/run-context.ts';
import { simulationTestbed } from '../../src/jobs/engine/testbed.ts';
import { failingSimulation } from '../../src/jobs/tasks/shrink.ts';
import { shrinkInSimulation } from '../../src/jobs/tasks/shrink-plan.ts';
import { counter } from '../../workloads/counter/workload.ts';
import { timed } from '../support/harness/fault-timing.ts';

let context: RunContext;

beforeAll(async () => {
  const file = await bundleServer({ entryPoint: 'test/support/harness/own-engine.ts' });
  context = contextFor(simulationTestbed(file));
});

function planOf(workload: string): Plan {
  const size = { nodes: 1, concurrency: 1, timeLimitMs: 1000 };
  const drawn = generatePlan({
    seed: '5eed',
    workload: counter,
    nemesis: ['none'],
    world: 'simulation',
    ...size,
  });
  const faults = ['kill', 'pause'].map((kind, index) => ({
    ...{ id: kind, kind, ...timed(100 + 500 * index, 100) },
    ...{ target: { nodes: [1] }, params: {} },
  }));
  return { ...drawn, workload, faults };
}

test('a shrunk run names the fault that it needs, and became certain at it', async () => {
  const { run, isMinimal } = await shrinkInSimulation(planOf('hates-pauses'), 600_000, context);
  const { faults, certainty } = run.result;
  expect([isMinimal, faults.map(({ id }) => id)]).toEqual([true, ['pause']]);
  expect(certainty?.time).toBe((faults[0]?.applied as number) + 1000);
  expect(describeLikelihood(run.result, 'server')).toEqual([
    expect.stringMatching(/^pause of server 1 at \S+ s is needed: 0 of 10 runs fail without it$/),
    'with it, 10 of 10 runs with other seeds fail',
    expect.stringMatching(
      /^the failure became certain at \S+ s: 10 of 10 reruns from then on fail$/,
    ),
  ]);
});

test('a candidate that never ends is given up with the budget', async () => {
  const { run, isMinimal } = await shrinkInSimulation(
    planOf('endless-without-faults'),
    2000,
    context,
  );
  expect([isMinimal, run.result.verdict]).toEqual([false, 'violation']);
});

test('an interrupt keeps the smallest plan so far', async () => {
  const interrupt = new AbortController();
  const update = (text: string) => text.startsWith('shrinking: 1 fault') && interrupt.abort();
  const watched = { ...context, signal: interrupt.signal, progress: { update, line() {} } };
  const { run, isMinimal } = await shrinkInSimulation(planOf('hates-pauses'), 600_000, watched);
  expect([isMinimal, run.result.verdict]).toEqual([false, 'violation']);
  expect(run.plan.faults.map(({ id }) => id)).toEqual(['pause']);
});

/** The lines that the user sees while a failure of real nodes is tried in simulation. */
async function linesOfSimulating(workload: string, testbed = context.testbed): Promise<string[]> {
  const lines: string[] = [];
  const progress = { update() {}, line: (text: string) => lines.push(text) };
  const result = { verdict: 'violation', faults: [], checks: [] };
  const first = { plan: planOf(workload), result, recording: { history: [] } };
  expect(await failingSimulation(first, { ...context, testbed, progress })).toBeUndefined();
  return lines;
}

test('a test that cannot be simulated says why it is shrunk on real nodes', async () => {
  const refusal = new HarnessError('no-such-world', 'It cannot run.', 'Use another.', 'It has C.');
  const testbed = { ...context.testbed, programWorld: () => Promise.reject(refusal) };
  expect(await linesOfSimulating('own-counter', testbed)).toEqual([
    'not tried in simulation: It cannot run. It has C.',
  ]);
});

test('a simulation that ends in a harness error says so', async () => {
  expect(await linesOfSimulating('fatal-checker')).toEqual([
    expect.stringMatching(/^the simulation was given up: .*a worker exited with code 7/),
  ]);
});
