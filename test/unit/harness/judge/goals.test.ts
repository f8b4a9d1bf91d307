import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { redis } from '../../../../src/api/services.ts';
import { faultNotes } from '../../../../src/harness/judge/fault-notes.ts';
import { goalsOf, workAtStake } from '../../../../src/harness/judge/goals.ts';
import { timed } from '../../../support/harness/fault-timing.ts';

const plan = { cluster: { nodes: 2 }, clients: [{}] };
const faultOf = (kind, nodes) => ({
  kind,
  nodes,
  applied: 10,
  verified: 11,
  healRequested: 20,
  overlappedOperations: 1,
});

test.each([
  ['kill-all', [1, 2], 5, 1],
  ['kill-all', [1, 2], 25, 0],
  ['partition-one', [1], 15, 1],
  ['partition-one', [1], 25, 0],
])('under %s of %j, a first success at %i counts %i', (kind, nodes, time, count) => {
  const history = [
    { process: 0, type: 'fail', time: 1 },
    { process: 0, type: 'ok', time },
  ];
  expect(workAtStake(plan, { history, faults: [faultOf(kind, nodes)] })).toMatchObject([
    { isOwed: true, count },
  ]);
});

test('a pass names what one of several services did not get', () => {
  const uses = { db: redis(), queue: redis() };
  const system = defineSystem({ name: 'a', ports: { a: 1 }, uses, program() {}, open() {} });
  const workload = defineWorkload(system, { name: 'a', draw() {}, operations: {}, check() {} });
  const planned = [
    { id: '1', kind: 'db-kill', params: {}, ...timed(0, 20_000) },
    { id: '2', kind: 'queue-kill', params: {}, ...timed(0, 500) },
    { id: '3', kind: 'queue-sigterm', params: {}, ...timed(0, 50) },
  ];
  const faults = planned.map(({ id, kind }) => ({
    ...faultOf(kind, []),
    id,
    overlappedOperations: id === '3' ? 0 : 1,
  }));
  const evidence = {
    plan: { ...plan, faults: planned, phases: [], omitted: ['db-kill, db-pause', 'queue-kill'] },
    history: [],
    faults,
    isSimulated: true,
  };
  const notes = faultNotes(evidence, workload).join('\n');
  expect(notes).toContain('this short run had no time for: db-pause. ');
  expect(notes).toContain('no time for a long outage of queue.');
  expect(notes).toMatch(/^queue-sigterm did not overlap any operation/m);
});

test('a pass names the connection faults that clients from `open` have escaped', () => {
  const system = defineSystem({ name: 'a', ports: { a: 1 }, program() {}, open() {} });
  const workload = defineWorkload(system, { name: 'a', draw() {}, operations: {}, check() {} });
  const faults = [faultOf('late-reply', [1])];
  const notesWith = (cluster, history) =>
    faultNotes({ plan: { cluster, faults: [], phases: [] }, history, faults }, workload).join();
  const timedOut = { process: 0, type: 'info', error: 'timeout', endsClient: true };
  expect(notesWith({ nodes: 2 }, [])).not.toContain('client');
  expect(notesWith({ nodes: 2, keepsClientPorts: 1 }, [])).toContain('connection of a client');
  expect(notesWith({ nodes: 2 }, [timedOut])).toContain('used again after a timeout');
});

test('the goal of a fault that overlapped no operation says so', () => {
  const system = defineSystem({ name: 'a', ports: { a: 1 }, program() {}, open() {} });
  const workload = defineWorkload(system, { name: 'a', draw() {}, operations: {}, check() {} });
  const faults = [{ ...faultOf('kill', [1]), overlappedOperations: 0, params: {}, ...timed(0) }];
  const evidence = { plan: { ...plan, clients: [], final: {}, faults }, history: [], faults };
  expect(goalsOf(workload, { history: [], faults }, evidence)).toContainEqual({
    name: 'fault kill verified and met operations',
    isOwed: true,
    count: 0,
    detail: 'it did not overlap any operation',
  });
});

test('a fault that cannot apply to a service is left out, unless no fault has met that service', () => {
  const system = defineSystem({
    name: 'a',
    ports: { a: 1 },
    uses: { db: redis() },
    program() {},
    open() {},
  });
  const workload = defineWorkload(system, { name: 'a', draw() {}, operations: {}, check() {} });
  const missed = { kind: 'db-power-loss', isMissed: true, evidence: 'db had written nothing' };
  const missedGoals = (faults) => {
    const planned = faults.map((fault) => ({ ...fault, ...timed(0) }));
    const evidence = {
      plan: { ...plan, clients: [], final: {}, faults: planned },
      history: [],
      faults: [],
    };
    const goals = goalsOf(workload, { history: [], faults }, evidence);
    return goals.filter(({ isOwed, count }) => isOwed && count === 0).length;
  };
  expect(missedGoals([missed, faultOf('db-kill', [])])).toBe(0);
  expect(missedGoals([missed, faultOf('kill', [1])])).toBe(1);
  expect(faultNotes({ plan, history: [], faults: [missed, { ...missed }] }, workload)).toEqual([
    'db-power-loss was not tested: db had written nothing',
  ]);
});
