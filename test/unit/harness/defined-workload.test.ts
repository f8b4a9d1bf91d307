/** The members of `defineWorkload`, and the start and the end of its runs. */
import { describe, expect, test, vi } from 'vitest';
import { checkSetFull, checkStats, compose, registerModel } from '../../../src/api/checker.ts';
import { defineSystem, defineWorkload, Refused } from '../../../src/api/harness.ts';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import type { RunOutcome } from '../../../src/harness/run/one-run.ts';
import { MockCluster, mockSystem } from '../../support/harness/mock-cluster.ts';

interface Changes {
  readonly read?: (node: number, elements: number[], cluster: MockCluster) => unknown;
  readonly workload?: object;
  readonly system?: object;
  readonly interruptMs?: number;
}

async function run({ read = (_, all) => all, ...changes }: Changes): Promise<RunOutcome> {
  const cluster = new MockCluster();
  cluster.leader = 2;
  const elements: number[] = [];
  const workload = defineWorkload(
    defineSystem({ ...mockSystem, role: cluster.role, ...changes.system }),
    {
      name: 'set',
      draw: (_, id) => ({ f: 'add', value: id }),
      pauseMs: 200,
      final: [{ f: 'read' }],
      operations: {
        add: (_, { value }) => void elements.push(value),
        read: (node) => read(node, elements, cluster),
        ...(changes.workload !== undefined && 'final' in changes.workload
          ? { drain: () => elements.splice(0) }
          : {}),
      },
      check: checkSetFull,
      ...changes.workload,
    },
  );
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 1000 };
  const plan = generatePlan({ seed: '1', workload, nemesis: [], world: 'process', ...size });
  const interrupt = new AbortController();
  cluster.schedule(changes.interruptMs ?? Infinity, () => interrupt.abort());
  return await cluster.run(plan, workload, interrupt.signal);
}

const verdictOf = async (changes: Changes): Promise<string> => (await run(changes)).result.verdict;

function raise(error: Error): never {
  throw error;
}

describe('final reads', () => {
  const lagging = (untilMs: number, slow = 3): Changes => ({
    read: (node, all, { nowMs }) => (node === slow && nowMs < untilMs ? all.slice(0, 3) : all),
  });

  test('wait for a replica that lags, and only the last ones are recorded', async () => {
    const { result } = await run(lagging(20_000));
    expect(result).toMatchObject({ verdict: 'pass', counts: { read: { ok: 3 } } });
  });

  test('wait as long as the workload says', async () => {
    expect(await verdictOf(lagging(80_000))).toBe('violation');
    expect(await verdictOf({ ...lagging(80_000), workload: { catchUpMs: 90_000 } })).toBe('pass');
  });

  test('do not wait for replicas that differ only in their order', async () => {
    const { recording } = await run({ read: (node, all) => (node === 1 ? all.toReversed() : all) });
    expect(recording.durationNs).toBeLessThan(5e9);
  });

  test('are not tried in advance if they may change the data', async () => {
    const { recording } = await run({ workload: { final: [{ f: 'drain' }], check: checkStats } });
    const drained = recording.history.find(({ f, type }) => f === 'drain' && type === 'ok');
    expect(drained?.value).toContain(1);
  });

  test.each([
    ['may be refused by replicas', 2, new Refused('replica'), 'pass'],
    ['may not be refused by all nodes', 0, new Refused('replica'), 'unknown'],
    ['may not fail in another way', 2, new Error('broken'), 'violation'],
  ])('%s', async (_, answering, error, verdict) => {
    const { result } = await run({
      read: (node, all) => (node === answering ? all : raise(error)),
    });
    expect(result.verdict).toBe(verdict);
    expect(result.reasons.join().includes('a node answered the final read')).toBe(answering === 0);
  });
});

test('the timeout of operations can be set', async () => {
  const read: Changes['read'] = (_, all, cluster) =>
    new Promise((done) => cluster.schedule(6000, () => done(all)));
  expect((await run({ read })).result.sentence).toContain('set `timeoutMs`');
  expect(await verdictOf({ read, workload: { timeoutMs: 7000 } })).toBe('pass');
});

test('setup begins with the leader and goes on to a node that takes it', async () => {
  const setup = vi.fn((node: number) => node === 1 || raise(new Error('read-only')));
  expect(await verdictOf({ workload: { setup } })).toBe('pass');
  expect(setup.mock.calls.flat()).toEqual([2, 3, 1]);
});

test.each([
  ['a list', [checkStats, checkSetFull]],
  ['compose', compose({ stats: checkStats, set: checkSetFull })],
])('%s runs several checks', async (_, check) => {
  const { result } = await run({ workload: { check } });
  expect(result.verdict).toBe('pass');
  expect(result.checks.map(({ checker }) => checker)).toEqual(
    expect.arrayContaining(['stats', 'set-full']),
  );
  expect(await verdictOf({ workload: { check }, read: () => [] })).toBe('violation');
});

test('a check without a result is no pass', async () => {
  expect(await verdictOf({ workload: { check: compose({}) } })).toBe('unknown');
});

test.each([
  { check: [] },
  { check: { set: checkSetFull } },
  { timeoutMs: '30s' },
  { catchUpMs: -1 },
])('%o is refused', async (workload) => {
  await expect(run({ workload })).rejects.toThrow(
    `\`${Object.keys(workload)}\` of the workload set`,
  );
});

test.each([
  [{ system: { tickTime: 1 } }, /system mock .* `tickTime`/, /There are: name, ports/],
  [{ workload: { finals: [] } }, /workload set .* `finals`/, /Did you mean `final`\?/],
  [{ workload: { final: [], catchUpMs: 1 } }, /`catchUpMs` .* no effect/, /Add final/],
])('a property that the run would ignore is refused: %j', async (changes, message, advice) => {
  await expect(run(changes)).rejects.toMatchObject({
    message: expect.stringMatching(message),
    advice: expect.stringMatching(advice),
  });
});

test('a misspelt option of a checker is refused', () => {
  expect(() => checkSetFull([], { isLinearisable: true })).toThrow('mean `isLinearizable`?');
  expect(() => registerModel({ initial: 0 })).toThrow('unknown name `initial`');
});

test('an interrupted run keeps its history and logs, and is not judged', async () => {
  const { result, recording } = await run({ interruptMs: 900 });
  expect(result).toMatchObject({ verdict: 'unknown', checks: [] });
  expect(result.counts.add?.ok).toBeGreaterThan(5);
  expect(recording.logs.get(1)).toEqual(['a warning of node 1']);
});
