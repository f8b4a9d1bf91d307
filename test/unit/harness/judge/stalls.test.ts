import assert from 'node:assert';
import { expect, test } from 'vitest';
import { registerModel } from '../../../../src/checker/models/register.ts';
import { defineSystem } from '../../../../src/harness/define/define-system.ts';
import { defineWorkload } from '../../../../src/harness/define/define-workload.ts';
import { judge } from '../../../../src/harness/judge/judge.ts';
import { zookeeperCheckers } from '../../../../src/systems/zookeeper/checkers/checkers.ts';

const system = defineSystem({
  name: 'a',
  ports: { client: 1 },
  program: () => ({ command: ['true'] }),
  open() {},
});
const workload = defineWorkload(system, {
  name: 'register',
  draw: () => ({ f: 'read' }),
  operations: { read() {}, write() {} },
  check: registerModel(),
});
const plan = {
  cluster: { nodes: 1 },
  clients: [],
  faults: [],
  final: {},
  knobs: { operationTimeoutMs: 5000 },
};

/** A write of 1 and a read, in a run with a stall. */
function judged({ read = 1, checkers = workload.checkers, ...more } = {}) {
  const history = [
    ['invoke', 'write', 1],
    ['ok', 'write', 1],
    ['invoke', 'read'],
    ['ok', 'read', read],
  ].map(([type, f, value], index) => ({ index, time: index * 1e9, process: 0, type, f, value }));
  const recording = {
    ...{ history, events: new Map([[1, []]]), files: new Map(), faults: [], exits: [] },
    ...{ unavailable: [], problems: [], maxLagMs: 1300, workloadNs: [1, 9], ...more },
  };
  return judge(plan, { ...workload, checkers }, recording, () => 0);
}

test('checks of the order of events keep their verdict after a stall, with a note', () => {
  expect(judged()).toMatchObject({
    verdict: 'pass',
    reasons: ["Umpire's own process was stalled for 1300 ms"],
  });
  expect(judged({ read: 2 }).verdict).toBe('violation');
});

test('a stall takes away the violation of a check that measures time, and no other', () => {
  const verdictOf = (check, maxLagMs) => {
    const own = defineWorkload(system, { name: 'own', draw() {}, operations: {}, check });
    return judged({ checkers: own.checkers, maxLagMs }).verdict;
  };
  const isFast = ([{ invoke, completion }]) => assert(completion.time - invoke.time < 1e8);
  expect([0, 1300].map((lagMs) => verdictOf(isFast, lagMs))).toEqual(['violation', 'unknown']);
  expect(verdictOf(([{ f }]) => assert.equal(f, 'read'), 1300)).toBe('violation');
});

test("a checker without the mark makes the run unknown, and none of ZooKeeper's has it", () => {
  const checkers = workload.checkers.map((one) => ({ ...one, toleratesStalls: undefined }));
  expect(judged({ checkers }).sentence).toMatch(/^Undecided: Umpire's own process was stalled/);
  expect(judged({ checkers, maxLagMs: 900 }).verdict).toBe('pass');
  expect(zookeeperCheckers.filter((one) => one.toleratesStalls)).toEqual([]);
});

test('what a stalled run has not exercised comes before the stall', () => {
  const faults = [{ id: 'f1', kind: 'kill', nodes: [], requested: 1, evidence: 'no time' }];
  expect(judged({ faults }).sentence).toMatch(
    /^Undecided: fault f1 .* was not applied.* was stalled/,
  );
});

test('a wait that ran out is a violation, unless a long stall came after the heal', () => {
  const unavailable = [{ phase: 'final', message: 'node 1 did not serve', time: 9 }];
  expect(judged({ unavailable, maxLagMs: 70_000, finalLagMs: 1300 }).verdict).toBe('violation');
  expect(judged({ unavailable, maxLagMs: 70_000, finalLagMs: 70_000 }).sentence).toMatch(
    /^Undecided: .*did not serve.* was stalled/,
  );
});
