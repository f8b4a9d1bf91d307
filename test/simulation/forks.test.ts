/** A fork repeats a run up to a time and goes on with other randomness, in every simulated world. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { generatePlan, type PlanOptions } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { DrivenWorld, World } from '../../src/harness/interfaces/world.ts';
import type { Fork } from '../../src/harness/plan/fork.ts';
import type { Plan, PlanFault } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { inNewTurn } from '../../src/harness/world/programs/simulate.ts';
import { defaultParams } from '../../src/systems/maelstrom/params.ts';
import { makeWorkloads } from '../../src/systems/maelstrom/workloads/index.ts';
import { counter } from '../../workloads/counter/workload.ts';
import { registryDiscovery } from '../../workloads/discovery/registry-workload.ts';
import { timed } from '../support/harness/fault-timing.ts';
import { fileOf } from '../support/harness/zookeeper-applications.ts';
import { pairs } from '../support/maelstrom/nodes.ts';
import { simulatedWorkload } from '../support/programs/test-files.ts';

function planOf(workload: Workload, more: Partial<PlanOptions> = {}): Plan {
  const size = { nodes: 3, concurrency: 2, timeLimitMs: 1500, ...more };
  return generatePlan({ seed: '5eed', workload, nemesis: ['none'], world: 'simulation', ...size });
}

/** `hashAtNs`: when to read the trace hash, before all else that happens then. */
function run(plan: Plan, workload: Workload, forks: readonly Fork[] = [], hashAtNs = 0) {
  let hash: string | null = null;
  const wrap = (world: World): World => {
    world.schedule(hashAtNs / 1e6, () => {
      hash = (world as DrivenWorld).machines.fingerprint().traceHash;
    });
    return world;
  };
  const settings = { now: () => 0, commit: null, forks, wrap };
  return inNewTurn(() => ({ ...runSimulated(plan, workload, settings), hash }));
}

const node = pairs.find(({ workload }) => workload === 'lin-kv')?.right;
const store = join(import.meta.dirname, '../../examples/key-value-store/umpire.ts');

test.each<[string, () => Workload | Promise<Workload>]>([
  ['ZooKeeper', () => counter],
  ['the registry', () => registryDiscovery],
  ['Maelstrom', () => makeWorkloads({ ...defaultParams, bin: '' }, node).get('lin-kv') as Workload],
  ['a program', () => simulatedWorkload(store)],
  ['a program with a service', () => simulatedWorkload(fileOf('leader'), 'mended')],
])('%s: the run is the same up to the fork, and then depends on its seed', async (_, load) => {
  const workload = await load();
  const plan = planOf(workload);
  const time = (await run(plan, workload)).recording.workloadNs[0] + 500e6;
  const plain = await run(plan, workload, [], time);
  const forked = [];
  for (const seed of ['a', 'a', 'b'])
    forked.push(await run(plan, workload, [{ time, seed }], time));
  const before = ({ recording }: typeof plain) =>
    recording.history.filter((one) => one.time < time);
  for (const one of forked) {
    expect(one.hash).toBe(plain.hash);
    expect(before(one)).toEqual(before(plain));
    expect(one.recording.problems).toEqual([]);
  }
  const [a, again, b] = forked.map(({ result }) => result.traceHash);
  expect(again).toBe(a);
  expect(new Set([plain.result.traceHash, a, b]).size).toBe(3);
});

describe.each<[string, Partial<PlanFault>]>([
  ['drawn', {}],
  ['waiting for service', { start: { on: 'time', atMs: 150, servingWithinMs: 9000 } }],
  ['scripted', { start: { on: 'script', atMs: 1200 }, end: { on: 'script', afterMs: 400 } }],
  [
    'held for a failover',
    { end: { on: 'failover', afterMs: 400, withinMs: 9000, leaderlessMs: 100 } },
  ],
])('a later fault that is %s', (_, members) => {
  const kill = { kind: 'kill', target: { nodes: [1] }, params: {} };
  const faults = [
    { ...kill, id: 'early', ...timed(100, 400) },
    { ...kill, id: 'waiting for its lane', ...timed(140, 400) },
    { ...kill, id: 'late', ...timed(1200, 400), ...members },
  ];
  const plan = { ...planOf(counter), faults };

  test('is left out if the fork ends the faults, and the open one is healed', async () => {
    const plain = await run(plan, counter);
    const time = plain.recording.workloadNs[0] + 300e6;
    const { result, recording } = await run(plan, counter, [{ time, seed: 'a', endsFaults: true }]);
    expect(plain.result.faults.map(({ id }) => id)).toEqual(expect.arrayContaining(['late']));
    const planned = result.faults.filter(({ id }) => id !== 'last');
    expect(planned).toMatchObject([{ id: 'early', healVerified: expect.any(Number) }]);
    expect(result.verdict).toMatch(/pass|not-exercised/);
    expect(recording.workloadNs[1] - recording.workloadNs[0]).toBeLessThan(10e9);
  });
});
