/** The main job's plans for servers that are set up as in production. The job itself runs them on real servers. */
import { expect, test } from 'vitest';
import { engine } from '../../src/cli/shared/systems/engine.ts';
import { runSimulated } from '../../src/harness/index.ts';
import { ensembleRun, restartsRun } from '../../src/systems/zookeeper/job/production-plans.ts';

const draw = { seed: '1', workloads: engine.workloads, world: 'process' };
const request = { nemesis: ['kill', 'pause', 'power-loss'] };
const simulate = (plan) =>
  runSimulated(plan, engine.workloads.get('production'), { now: () => 0, commit: null });
const kindsOf = ({ plan }) => [...new Set(plan.faults.map(({ kind }) => kind))];

test('a host that cannot mount disks kills its server instead, and says why', () => {
  const listed = restartsRun(draw, request, 'no FUSE');
  expect(kindsOf(listed)).toEqual(['kill', 'pause']);
  expect(listed.note).toBe('Real servers lost no power, and their disks did not fail: no FUSE.');
  const { faults } = ensembleRun(draw, request, 'no FUSE').plan;
  expect(faults.map(({ kind }) => kind)).toEqual(['kill', 'kill']);
});

test('a run is not exercised if it ends before one of these faults', () => {
  const { plan } = restartsRun(draw, { nemesis: ['kill'] }, 'no FUSE');
  const [first, second] = plan.faults;
  const [client] = plan.clients;
  const ops = client.ops.map((op) => (op.id === second.during ? { ...op, after: 600_000 } : op));
  const late = { ...plan, clients: [{ ...client, ops }], faults: [first, second] };
  const { result } = simulate(late);
  expect([result.verdict, result.sentence]).toEqual([
    'not-exercised',
    expect.stringContaining('not f2'),
  ]);
});

test('a request without faults gets none', () => {
  for (const make of [restartsRun, ensembleRun])
    expect(make(draw, { nemesis: [] }).plan.faults).toEqual([]);
});

test('each fault begins with its operation, and the plan also passes in simulation', () => {
  const { plan } = restartsRun(draw, request, 'no FUSE');
  const { result, recording } = simulate(plan);
  expect(result.verdict, result.sentence).toBe('pass');
  const begunNs = (id) => recording.history.find(({ op }) => op === id).time;
  expect(result.faults.map(({ requested }) => requested)).toEqual(
    plan.faults.map(({ during, at = 0 }) => begunNs(during) + at * 1e6),
  );
});
