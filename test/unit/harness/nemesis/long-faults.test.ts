/** Faults against a system with slow failure detection last long enough for a failover. */
import { expect, test } from 'vitest';
import { checkSetFull } from '../../../../src/api/checker.ts';
import { defineSystem, defineWorkload, Refused } from '../../../../src/api/harness.ts';
import { parseTiming } from '../../../../src/cli/shared/fault-timing.ts';
import type { PlanOptions } from '../../../../src/harness/generate/generator.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import type { FaultRecord } from '../../../../src/harness/interfaces/result.ts';
import type { Workload } from '../../../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';
import type { RunOutcome } from '../../../../src/harness/run/one-run.ts';
import type { FailedRun } from '../../../../src/harness/shrink/shrink.ts';
import { formatPlan, parsePlan } from '../../../../src/harness/store/plan-file.ts';
import { MockCluster, mockSystem } from '../../../support/harness/mock-cluster.ts';
import { shrinkSlowly } from '../../../support/harness/shrink-slowly.ts';

interface Store {
  /** A leader that is cut off acknowledges writes, and a failover loses them. */
  readonly isAsynchronous?: boolean;
  readonly failoverMs?: number;
  /** Every operation fails for so long after a fault, although all nodes report their roles. */
  readonly recoveryMs?: number;
  readonly capacity?: number;
  readonly pauseMs?: number;
  readonly system?: object;
}

function mock({
  isAsynchronous = false,
  failoverMs = 30_000,
  recoveryMs = 0,
  capacity = Infinity,
  pauseMs = 200,
  system,
}: Store): [Workload, MockCluster] {
  const cluster = new MockCluster();
  const copied: number[] = [];
  const uncopied: number[] = [];
  cluster.failoverMs = failoverMs;
  cluster.onFailover = () => uncopied.splice(0);
  const workload = defineWorkload(defineSystem({ ...mockSystem, role: cluster.role, ...system }), {
    name: 'set',
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs,
    final: [{ f: 'read' }],
    operations: {
      add(node, { value }) {
        if (cluster.nowMs < cluster.disturbedMs + recoveryMs) throw new Error('recovering');
        if (copied.length >= capacity) throw new Refused('full');
        if (node !== cluster.leader) throw new Refused('replica');
        if (cluster.isReachable(node)) copied.push(...uncopied.splice(0), value);
        else if (isAsynchronous) uncopied.push(value);
        else throw new Error('not replicated');
      },
      read: () => [...copied, ...uncopied],
    },
    check: checkSetFull,
  });
  return [workload, cluster];
}

function planOf(store: Store, options: Partial<PlanOptions> = {}): Plan {
  const [workload] = mock(store);
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 10_000 };
  return generatePlan({
    seed: '1',
    workload,
    nemesis: ['partition-one'],
    world: 'process',
    ...size,
    ...options,
  });
}

function run(
  store: Store,
  options: Partial<PlanOptions> = {},
  plan = planOf(store, options),
): Promise<RunOutcome> {
  const [workload, cluster] = mock(store);
  return cluster.run(plan, workload);
}

const secondsOf = ({ applied = 0, healed = 0 }: FaultRecord): number => (healed - applied) / 1e9;
const longest = ({ result }: RunOutcome): number => Math.max(...result.faults.map(secondsOf));

test.each(['partition-one', 'partition-halves', 'kill', 'pause'])(
  '%s is held until another node leads',
  async (kind) => {
    const sound = await run({}, { nemesis: [kind] });
    expect(sound.result.sentence).toMatch(/0 violations.* 1 with a failover/);
    expect(longest(sound)).toBeLessThan(37);
    expect(sound.result.faults).toHaveLength(sound.plan.faults.length);
  },
);

test('a loss at a failover is found, and its stored plan shrinks to one write and one fault', async () => {
  const store = { isAsynchronous: true };
  const fails = async (plan: Plan): Promise<FailedRun | undefined> => {
    const { result, recording } = await run(store, {}, parsePlan(formatPlan(plan, null), 'plan'));
    return result.verdict === 'violation' ? { result, history: recording.history } : undefined;
  };
  const drawn = planOf(store, { nemesis: ['partition-one', 'kill'], seed: '2' });
  const first = await fails(drawn);
  expect(first?.result.sentence).toContain('lost');
  const { plan } = await shrinkSlowly(drawn, first as FailedRun, fails, () => true);
  expect(plan.faults).toHaveLength(1);
  expect(plan.clients.flatMap(({ ops }) => ops)).toHaveLength(1);
});

test.each([0, 20, 300])(
  'clients with pauses of %d ms work through the longest hold',
  async (pauseMs) => {
    const outcome = await run(
      { pauseMs, failoverMs: Infinity },
      { concurrency: 1, timeLimitMs: 2000 },
    );
    expect(longest(outcome)).toBeGreaterThan(90);
    const adds = outcome.recording.history.filter(({ f }) => f === 'add');
    const seconds = new Set(adds.map(({ time }) => Math.floor(time / 1e9)));
    expect(seconds.size).toBeGreaterThan(outcome.recording.workloadNs[1] / 1e9);
  },
);

test('a leader that never changed is no pass, and the advice helps', async () => {
  const slow = { failoverMs: 120_000, pauseMs: 500 };
  const { verdict, sentence } = (await run(slow)).result;
  expect(verdict).toBe('not-exercised');
  const [, failoverTime = ''] = /the leader changed .* --failover-time (\d+s)/.exec(sentence) ?? [];
  expect(
    (await run(slow, parseTiming({ failoverTime }, undefined) as PlanOptions)).result.verdict,
  ).toBe('pass');
});

test.each([
  ['a fixed leader', { failoverMs: 'never' }, 0],
  ['equal nodes', { role: async () => 'equal' }, 0],
  ['equal nodes and a stated time', { role: async () => 'equal', failoverMs: 20_000 }, 20],
])('a system with %s owes no failover', async (_, system, seconds) => {
  const outcome = await run({ system, failoverMs: Infinity });
  expect(outcome.result.verdict).toBe('pass');
  expect(longest(outcome)).toBeGreaterThan(seconds);
  expect(longest(outcome)).toBeLessThan(seconds + 7);
});

test('some gaps last until clients succeed again', async () => {
  const nemesis = ['partition-one', 'partition-one-way', 'kill', 'kill-all', 'pause'];
  const { plan, result, recording } = await run(
    { recoveryMs: 8000, failoverMs: 5000 },
    { nemesis },
  );
  expect(result.verdict, result.sentence).toBe('pass');
  expect(result.reasons).toEqual([
    expect.stringMatching(/^the data was watched for \d+ s after the last operation/),
    expect.stringMatching(/^two leaders at the same time were not checked/),
  ]);
  const waiting = result.faults.filter(({ id }) =>
    plan.faults.some((one) => one.id === id && one.start.servingWithinMs),
  );
  expect(waiting.length).toBeGreaterThan(2);
  for (const { requested } of waiting) {
    const last = recording.history.findLast(
      ({ f, type, time }) => f === 'add' && type !== 'invoke' && time < requested,
    );
    expect(last?.error).not.toBe('recovering');
  }
});

test('a system that rightly refuses every operation counts as serving', async () => {
  const { recording } = await run({ capacity: 1, failoverMs: 1000 });
  expect(recording.workloadNs[1]).toBeLessThan(30e9);
});

test('set lengths and gaps are kept', async () => {
  const timing = (faultLength: string) =>
    parseTiming({ faultLength, nemesisInterval: '20' }, undefined) as PlanOptions;
  const short = await run({}, timing('12s'));
  expect(short.result.sentence).toMatch(/the leader changed .* raise --fault-length/);
  const [first, second] = short.result.faults as [FaultRecord, FaultRecord];
  expect(secondsOf(first)).toBeCloseTo(12, 1);
  expect(second.requested - first.requested).toBeGreaterThan(22e9);
  expect((await run({}, timing('35s'))).result.verdict).toBe('pass');
  expect(() => parseTiming({ faultLength: '35s' }, 10_000)).toThrow('does not fit');
});
