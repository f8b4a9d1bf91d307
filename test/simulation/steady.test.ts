/** The verdicts of the steady run. Faults of the simulation stand in for a host that stalls, and for a bug. */
import { expect, test } from 'vitest';
import { derivedGoals } from '../../src/harness/interfaces/workload-goals.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { steadyScenario } from '../../src/systems/zookeeper/scenarios/production.ts';
import { toldOf } from '../support/harness/told.ts';

const draw = { seed: '1', workloads: engine.workloads, world: 'process' };
const scenario = steadyScenario({ seed: '1', nemesis: [] });
const workload = engine.workloads.get('steady');

/** Each busy client writes twice a second for 12 s. */
function simulate(script, { knobs, open = workload.system.client.open } = {}) {
  const plan = planOf({ ...scenario, script, knobs: { ...scenario.knobs, ...knobs } }, draw);
  const write = { f: 'writes', value: { requests: 1, depth: 1 }, after: 500 };
  const clients = plan.clients.map(({ id, node, ops }) => {
    const length = ops.length === 0 ? 0 : 24;
    return { id, node, ops: Array.from({ length }, (_, at) => ({ ...write, id: `c${id}-${at}` })) };
  });
  const client = { ...workload.system.client, open };
  const tested = { ...workload, system: { ...workload.system, client } };
  const { result } = runSimulated({ ...plan, clients }, tested, { now: () => 0, commit: null });
  return { result, kept: result.checks.find(({ checker }) => checker === 'kept-connections') };
}

test('a run with too little traffic keeps its connections, and is not exercised', () => {
  const { result, kept } = simulate([]);
  expect([kept.verdict, result.verdict, result.sentence]).toEqual([
    'pass',
    'not-exercised',
    expect.stringContaining('passed clientCreditBytes with small answers 3 times'),
  ]);
});

test('the operations of the plan pass each default limit, but not without those of one client', () => {
  const plan = planOf(scenario, draw);
  const history = plan.clients.flatMap(({ id, ops }) =>
    ops.map((op) => ({ ...op, type: 'ok', client: id })),
  );
  const countsOf = (entries) =>
    derivedGoals(workload, { plan, history: entries }).map(({ count }) => count);
  expect(new Set(countsOf(history))).toEqual(new Set([3]));
  expect(new Set(countsOf(history.filter(({ client }) => client !== 1)))).toEqual(new Set([0]));
});

test.each([
  ['violation', /closed it and reported no reason/, { fault: 'kill', target: 'follower' }],
  ['unknown', /idle client heard nothing from server 2/, { fault: 'pause', target: 2 }],
  [
    'unknown',
    /a flush of server \d took/,
    { fault: 'slow-disk', target: [1, 2, 3], params: { delayMs: 7500 } },
  ],
])('a lost connection is judged as %s: %s', (verdict, summary, step) => {
  const { kept } = simulate([{ ...step, atMs: 3000, forMs: 8000 }]);
  expect([kept.verdict, kept.summary]).toEqual([verdict, expect.stringMatching(summary)]);
});

test('an operation that times out while its server is slow is undecided', () => {
  const pause = { fault: 'pause', target: 2, atMs: 3000, forMs: 2000 };
  const { kept } = simulate([pause], { knobs: { operationTimeoutMs: 1000 } });
  expect([kept.verdict, kept.summary]).toEqual([
    'unknown',
    expect.stringContaining('host was slow'),
  ]);
});

test('a client that gets no credit back stops sending, and that is a violation', () => {
  const open = (options, observed, cluster) => {
    const core = workload.system.client.open(options, observed, {
      ...cluster,
      highWaterBytes: 20_000,
    });
    const step = core.step.bind(core);
    return Object.assign(core, {
      step: (event, effects) => event.type === 'bytes-drained' || step(event, effects),
    });
  };
  const { result } = simulate([], { open });
  expect([result.verdict, toldOf(result)]).toEqual([
    'violation',
    expect.stringContaining('it had stopped sending its requests'),
  ]);
});
