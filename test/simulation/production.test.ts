/** The main job's plans for servers that are set up as in production. The job itself runs them on real servers. */
import { expect, test } from 'vitest';
import { runPlan, runSimulated } from '../../src/harness/run/one-run.ts';
import { SimulationWorld } from '../../src/harness/world/simulation/simulation-world.ts';
import { judgeMany } from '../../src/jobs/runs/many-runs.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import {
  ensembleScenario,
  restartsScenario,
} from '../../src/systems/zookeeper/scenarios/production.ts';

const draw = { seed: '1', workloads: engine.workloads, world: 'process' };
const request = { seed: '1', nemesis: ['kill', 'pause', 'power-loss'] };
const simulate = (plan, wrap = (world) => world) =>
  runSimulated(plan, engine.workloads.get('production'), { now: () => 0, commit: null, wrap });
const kindsOf = (scenario) => planOf(scenario, draw).faults.map(({ kind }) => kind);

test('a host that cannot mount disks kills its server instead, and says why', () => {
  const listed = restartsScenario(request, 'no FUSE');
  expect([...new Set(kindsOf(listed))]).toEqual(['kill', 'pause']);
  expect(listed.note).toBe('Real servers lost no power, and their disks did not fail: no FUSE.');
  expect(kindsOf(ensembleScenario(request, 'no FUSE'))).toEqual(['kill', 'kill']);
});

/** One write for each pause. Each of them but the first has a fault of this kind. */
function boundPlan(kind, pausesMs) {
  const plan = planOf(restartsScenario({ ...request, nemesis: [] }), draw);
  const write = { f: 'write', key: '/production', value: { bytes: 10 } };
  const ops = [...pausesMs, ...Array(400).fill(100)].map((after, index) => ({
    ...write,
    after,
    id: `c0-${index}`,
  }));
  const faults = ops.slice(1, pausesMs.length).map(({ id }, index) => ({
    ...{ id: `f${index + 1}`, kind, start: { on: 'operation', operation: id, atMs: 0 } },
    ...{ target: { pick: 'all' }, params: {}, end: { on: 'time', afterMs: 250 } },
  }));
  return { ...plan, clients: [{ id: 0, ops }], faults };
}

test('a slow client gets all of these faults, long after the time limit', () => {
  const { result } = simulate(boundPlan('pause', [0, 15_000, 15_000, 15_000]));
  expect([result.verdict, result.faults.length], result.sentence).toEqual(['pass', 3]);
});

test('after the time limit, the status says what the run waits for', () => {
  const plan = boundPlan('pause', [0, 15_000]);
  const workload = engine.workloads.get('production');
  const world = new SimulationWorld({ plan, system: workload.system });
  const status = runPlan(plan, world, workload, { now: () => 0, commit: null }, () => {});
  const awaited = [3, 10].map((seconds) => {
    world.drive(() => world.nowNs() > seconds * 1e9);
    return status().waitingFor;
  });
  expect(awaited).toEqual([undefined, 'the remaining faults']);
});

test('a run that stalls before one of these faults is not exercised, and no other run makes up for it', () => {
  const { result } = simulate(boundPlan('pause', [0, 0, 30_000]));
  expect([result.verdict, result.sentence]).toEqual([
    'not-exercised',
    expect.stringContaining('f2 (pause) never began'),
  ]);
  const results = [result, simulate(boundPlan('pause', [0, 0])).result];
  const many = { results, selfCheck: [], goals: [], nondeterministic: [], otherReasons: [] };
  expect([results[1].verdict, judgeMany(many).verdict]).toEqual(['pass', 'not-exercised']);
});

test('a fault whose operation is not in the plan has not struck where it should', () => {
  const plan = boundPlan('pause', [0, 0]);
  const start = { on: 'operation', operation: 'c9', atMs: 500 };
  const { result } = simulate({ ...plan, faults: [{ ...plan.faults[0], start }] });
  expect([result.verdict, result.sentence]).toEqual([
    'not-exercised',
    expect.stringContaining('f1 (pause) waits for "c9", which is not an operation of the plan'),
  ]);
});

/** The disk of a real world reports whether a fault has met the server. Here that takes each fault so long. */
function meetingAfter(delaysMs) {
  return (world) => {
    const inject = world.inject.bind(world);
    let metNs = 0;
    const disks = {
      beginWorkload() {},
      survivorsOfErrors: () => [],
      whyUnmet: () => (world.nowNs() < metNs ? 'no write' : undefined),
    };
    return Object.assign(world, {
      inject(injection) {
        if (injection.action === 'fail-disk') metNs = world.nowNs() + delaysMs.shift() * 1e6;
        return inject(injection);
      },
      machines: { ...world.machines, kind: 'real', disks },
    });
  };
}

test('a disk fails until a slow server has met the failure', () => {
  const { result } = simulate(boundPlan('disk-full', [0, 0]), meetingAfter([2000]));
  expect(result.verdict, result.sentence).toBe('pass');
  const [{ applied, healed }] = result.faults;
  expect((healed - applied) / 1e9).toBeCloseTo(2, 0);
});

test('each of these faults has to meet the server, and not only one of its kind', () => {
  const { result } = simulate(boundPlan('disk-full', [0, 0, 3000]), meetingAfter([0, Infinity]));
  expect([result.verdict, result.sentence]).toEqual([
    'not-exercised',
    expect.stringContaining('f2 (disk-full) did not count: no write'),
  ]);
});

test('a run that misses an owed goal of its workload is not exercised', () => {
  const goals = [{ kind: 'derived', goalsIn: () => [{ name: 'a purge', isOwed: true, count: 0 }] }];
  const workload = { ...engine.workloads.get('production'), goals };
  const { result } = runSimulated(boundPlan('pause', [0, 0]), workload, {
    now: () => 0,
    commit: null,
  });
  expect([result.verdict, result.sentence]).toEqual([
    'not-exercised',
    expect.stringContaining('a purge'),
  ]);
});

test('a request without faults gets none', () => {
  for (const make of [restartsScenario, ensembleScenario])
    expect(kindsOf(make({ ...request, nemesis: [] }))).toEqual([]);
});

test('each fault begins with its operation, and the plan also passes in simulation', () => {
  const plan = planOf(restartsScenario(request, 'no FUSE'), draw);
  const { result, recording } = simulate(plan);
  expect(result.verdict, result.sentence).toBe('pass');
  const stops = result.faults.map(({ evidence }) => evidence).slice(-3, -1);
  expect(stops).toEqual(['server 1 dead', 'server 1 dead (planned as a clean stop)']);
  const begunNs = (id) => recording.history.find(({ op }) => op === id).time;
  expect(result.faults.map(({ requested }) => requested)).toEqual(
    plan.faults.map(({ start }) => begunNs(start.operation) + start.atMs * 1e6),
  );
});
