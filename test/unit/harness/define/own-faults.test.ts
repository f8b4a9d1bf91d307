/** Faults of one's own, and scripts of faults, on a cluster in virtual time. */
import { expect, test } from 'vitest';
import { checkSetFull } from '../../../../src/api/checker.ts';
import {
  defineFault,
  defineSystem,
  defineWorkload,
  type FaultDefinition,
  type ScriptStep,
} from '../../../../src/api/harness.ts';
import { parseRunOptions } from '../../../../src/cli/shared/run-options.ts';
import type { PlanOptions } from '../../../../src/harness/generate/generator.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../../src/harness/interfaces/workload.ts';
import { faultKindsOf } from '../../../../src/harness/nemesis/faults.ts';
import type { Plan } from '../../../../src/harness/plan/plan.ts';
import type { RunOutcome } from '../../../../src/harness/run/one-run.ts';
import type { FailedRun } from '../../../../src/harness/shrink/shrink.ts';
import { formatPlan, parsePlan } from '../../../../src/harness/store/plan-file.ts';
import { NodeStarts } from '../../../../src/harness/world/shared/node-starts.ts';
import { timed } from '../../../support/harness/fault-timing.ts';
import { MockCluster, mockSystem } from '../../../support/harness/mock-cluster.ts';
import { shrinkSlowly } from '../../../support/harness/shrink-slowly.ts';

interface Case {
  readonly fault?: Partial<FaultDefinition>;
  readonly script?: readonly ScriptStep[];
  /** The store loses writes while the fault holds. */
  readonly isLossy?: boolean;
  readonly system?: object;
  readonly options?: Partial<PlanOptions>;
}

/** The fault `drain` takes a second to start. */
function workloadOf(
  { fault, script, isLossy, system: members }: Case,
  cluster = new MockCluster(),
): Workload {
  let isOn = false;
  const values: number[] = [];
  const drain = defineFault({
    name: 'drain',
    draw: (random) => ({ depth: random.int(1, 9) }),
    async start() {
      await new Promise<void>((wake) => cluster.schedule(1000, wake));
      isOn = true;
    },
    heal() {
      isOn = false;
    },
    verify: () => isOn,
    timeoutMs: 2000,
    ...fault,
  });
  const system = defineSystem({
    ...mockSystem,
    role: cluster.role,
    failoverMs: 'never',
    faults: [drain],
    ...members,
  });
  return defineWorkload(system, {
    name: 'set',
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 200,
    final: [{ f: 'read' }],
    operations: {
      add(_, { value }) {
        if (!(isOn && isLossy)) values.push(value);
      },
      read: () => [...values],
    },
    check: checkSetFull,
    ...(script && { script }),
  });
}

function planOf(given: Case): Plan {
  const size = { nodes: 3, concurrency: 2, timeLimitMs: 6000 };
  const plan = generatePlan({
    seed: '1',
    workload: workloadOf(given),
    nemesis: ['drain'],
    world: 'process',
    ...size,
    ...given.options,
  });
  return parsePlan(formatPlan(plan, null), 'the plan');
}

function run(given: Case, plan = planOf(given)): Promise<RunOutcome> {
  const cluster = new MockCluster();
  return cluster.run(plan, workloadOf(given, cluster));
}

const never = (): Promise<never> => new Promise(() => {});
const broken = (): never => {
  throw new Error('no such port');
};

test.each<[Partial<FaultDefinition>, string]>([
  [{ start() {} }, 'verify() was still false 2000 ms after start()'],
  [{ heal() {} }, 'verify() was still true 2000 ms after heal()'],
  [{ start: broken }, 'start() failed: no such port'],
  [{ heal: broken }, 'heal() failed: no such port'],
  [{ verify: broken }, 'verify() still failed 2000 ms after start(): no such port'],
  [{ start: never }, 'start() did not finish within 2000 ms'],
  [{ heal: never }, 'heal() did not finish within 2000 ms'],
  [{ verify: never }, 'verify() had not returned'],
  [{ verify: () => 'yes' as never }, 'must return true or false'],
  [{ start: ({ node, startNode }) => startNode(node) }, 'has not stopped server'],
  [{ start: ({ stopNode }) => stopNode(1 as never) }, '1 is not a node'],
])('a broken fault is a harness error: %o, %s', async (fault, text) => {
  const { result } = await run({ fault, script: [{ fault: 'drain' }] });
  expect(result.verdict).toBe('harness-error');
  expect(result.sentence).toContain(text);
});

test.each([true, false])(
  'with isAlone %s, a drawn fault keeps clear of partitions or meets them',
  async (isAlone) => {
    const { result } = await run({
      fault: { isAlone },
      options: { nemesis: ['drain', 'partition-one'] },
    });
    expect(result.verdict).toBe('pass');
    const isApart = result.faults.every(
      ({ requested }, index) => requested >= (result.faults[index - 1]?.healVerified ?? 0),
    );
    expect(isApart).toBe(isAlone);
  },
);

test('an own fault is drawn by default, unless it is on request', () => {
  const drawn = (isOnRequest: boolean, options = {}): readonly string[] =>
    parseRunOptions(options, faultKindsOf(workloadOf({ fault: { isOnRequest } }).system)).nemesis;
  expect(drawn(false)).toContain('drain');
  expect(drawn(true)).not.toContain('drain');
  expect(drawn(true, { nemesis: 'drain' })).toEqual(['drain']);
});

test.each<Case>([
  { options: { nemesis: ['drain', 'kill', 'partition-one'] } },
  {
    script: [
      { fault: 'kill' },
      { fault: 'pause', during: [{ fault: 'drain' }] },
      { fault: 'kill' },
    ],
  },
])('a stored plan shrinks to the own fault that loses a write: %j', async (faults) => {
  const given = { ...faults, isLossy: true };
  const fails = async (plan: Plan): Promise<FailedRun | undefined> => {
    const { result, recording } = await run(given, plan);
    return result.verdict === 'violation' ? { result, history: recording.history } : undefined;
  };
  const whole = planOf(given);
  const { plan } = await shrinkSlowly(whole, (await fails(whole)) as FailedRun, fails, () => true);
  expect(plan.faults).toMatchObject([{ kind: 'drain', params: { depth: expect.any(Number) } }]);
  expect(plan.clients.flatMap(({ ops }) => ops).length).toBeLessThanOrEqual(2);
});

test('a script keeps its order, overlaps, targets and lengths, also beyond the time limit', async () => {
  const { result } = await run({
    script: [
      { fault: 'drain', target: 'leader', forMs: 100 },
      {
        fault: 'kill',
        target: 2,
        afterMs: 0,
        awaitsService: false,
        during: [{ fault: 'pause', target: 3, forMs: 30_000 }],
      },
      {
        fault: 'partition-one',
        target: [1, 3],
        forMs: 500,
        during: [{ fault: 'drain', target: 2, afterMs: 200 }],
      },
    ],
  });
  expect(result.verdict).toBe('pass');
  const steps = result.faults.flatMap(({ kind, nodes, verified = 0, healed = 0 }) => [
    { time: verified, text: `+${kind} ${nodes}` },
    { time: healed, text: `-${kind}` },
  ]);
  expect(
    steps
      .sort((a, b) => a.time - b.time)
      .map(({ text }) => text)
      .join(' '),
  ).toBe(
    '+drain 1 -drain +kill 2 +pause 3 -pause -kill +partition-one 1,3 +drain 2 -partition-one -drain',
  );
  const lengthsMs = result.faults.map(({ verified = 0, healRequested = 0 }) =>
    Math.round((healRequested - verified) / 1e6),
  );
  expect([lengthsMs[0], lengthsMs[2]]).toEqual([100, 30_000]);
});

test('a node that a fault leaves down runs again for the next step', async () => {
  const seen: boolean[] = [];
  const cluster = new MockCluster();
  const fault: Partial<FaultDefinition> = {
    async start({ node, stopNode }) {
      seen.push(cluster.isReachable(node.id));
      await stopNode(node);
    },
    verify: ({ node }) => !cluster.isReachable(node.id),
  };
  const given = {
    fault,
    script: [
      { fault: 'drain', target: 2 },
      { fault: 'drain', target: 2 },
    ],
  };
  const { result } = await cluster.run(planOf(given), workloadOf(given, cluster));
  expect([result.verdict, ...seen]).toEqual(['pass', true, true]);
});

test.each([
  [1500, 'faults verified'],
  [9000, 'start() failed: no such port'],
])('a drawn fault waits at most 2 s for a node that starts in %i ms: %s', async (startMs, text) => {
  const cluster = new MockCluster();
  const isUp = (): boolean => cluster.nowMs >= cluster.disturbedMs + startMs;
  let isOn = false;
  const turn = (): void => {
    isOn = isUp() ? !isOn : broken();
  };
  const given: Case = {
    fault: { start: turn, heal: turn, verify: () => isOn },
    system: { role: async () => (isUp() ? 'equal' : undefined) },
  };
  const common = { target: { nodes: [2] }, params: {}, ...timed(0, 500) };
  const faults = ['kill', 'drain'].map((kind) => ({ ...common, id: kind, kind }));
  const { result } = await cluster.run({ ...planOf(given), faults }, workloadOf(given, cluster));
  expect(result.sentence).toContain(text);
});

const lasting = { heal: undefined as never };

test('a lasting fault that changes nothing does not pass', async () => {
  const { result } = await run({ fault: { ...lasting, start() {}, verify: () => true } });
  expect(result.verdict).toBe('not-exercised');
  expect(result.sentence).toContain('verify() was true before start()');
});

test('a lasting fault that strikes a node twice counts once', async () => {
  const step = { fault: 'drain', target: 2 };
  const { result } = await run({ fault: lasting, script: [step, step] });
  expect(result.sentence).toContain(', 1 fault verified');
});

test.each(['leader', 'follower'] as const)('the target %s needs `role`', (target) => {
  const system = { role: undefined };
  expect(() => planOf({ system, script: [{ fault: 'kill', target }] })).toThrow('has no `role`');
  expect(() => planOf({ system, fault: { target } })).toThrow('has no `role`');
  expect(planOf({ system, script: [{ fault: 'kill' }] }).faults).toHaveLength(1);
});

test('the sentence of a loss has one count, and calls an element so', async () => {
  const { result } = await run({ isLossy: true, script: [{ fault: 'drain' }] });
  expect(
    result.reasons
      .slice(0, 2)
      .join()
      .match(/\d+ of \d+/g),
  ).toHaveLength(1);
  expect(result.reasons[1]).toMatch(/^on node \d, element \d+ is lost/);
});

test('timed steps begin at their times or with their operations, in any order', async () => {
  const withOperation = 'c0-20';
  const { result, recording } = await run({
    script: [
      { fault: 'kill', target: 1, withOperation, forMs: 100 },
      { fault: 'pause', target: 2, atMs: 700, forMs: 100 },
    ],
  });
  const begunNs = recording.history.find(({ op }) => op === withOperation)?.time;
  expect(result.faults.map(({ kind, requested }) => [kind, requested])).toEqual([
    ['pause', recording.workloadNs[0] + 700e6],
    ['kill', begunNs],
  ]);
  expect(() => planOf({ script: [{ fault: 'kill', atMs: 1 }, { fault: 'kill' }] })).toThrow(
    'step 2 of the script is not timed',
  );
});

test('chosen faults replace the script', () => {
  const { faults } = planOf({ script: [{ fault: 'kill' }], options: { isNemesisChosen: true } });
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['drain']));
});

test.each<[unknown, string]>([
  ['kill', 'step 1 of the script has no name'],
  [{ fault: 'kil' }, 'unknown fault `kil`'],
  [{ fault: 'kill', for: 5 }, 'unknown member `for`'],
  [{ fault: 'kill', forMs: '5s' }, '`forMs` "5s"'],
  [
    { fault: 'kill', during: [{ fault: 'pause', target: 4 }] },
    'step 1.1 of the script has the target 4',
  ],
  [{ fault: 'kill', during: [] }, 'is not a list'],
  [{ fault: 'kill', forMs: 5, during: [{ fault: 'pause', afterMs: 5 }] }, 'ends before step 1.1'],
  [{ fault: 'kill', target: 1, during: [{ fault: 'pause', target: [1, 2] }] }, 'step 1 keeps down'],
  [{ fault: 'power-loss-all', during: [{ fault: 'pause' }] }, 'step 1 keeps down'],
  [{ fault: 'kill-all', target: 1 }, 'chooses its own'],
  [{ fault: 'partition-one', target: 'all' }, 'at all nodes'],
  [{ fault: 'slow-links', params: { delay: 100 } }, 'unknown parameter `delay`'],
  [{ fault: 'damage-flip', params: { file: 1 } }, '`file` 1'],
  [{ fault: 'damage-wipe', params: { file: 'wal' } }, 'unknown parameter `file`'],
  [{ fault: 'lossy-links', params: { percent: 100 } }, '`percent` 100'],
  [{ fault: 'partition-one-way', params: { direction: 'up' } }, '`direction` "up"'],
  [{ fault: 'drain', params: { list: [] } }, 'not an object of numbers'],
  [{ fault: 'slow-links', during: [{ fault: 'partition-one' }] }, 'cannot be verified together'],
  [{ fault: 'kill', atMs: -1 }, '`atMs` -1'],
  [{ fault: 'kill', atMs: 5, afterMs: 5 }, 'has both `afterMs` and `atMs`'],
  [{ fault: 'kill', during: [{ fault: 'drain', atMs: 5 }] }, 'step 1.1 of the script is timed'],
  [{ fault: 'kill', when: { act: 'Elected' } }, 'the system reports no protocol steps'],
  [{ fault: 'kill', target: 'reporter' }, 'has the target "reporter"'],
  [{ fault: 'kill', withOperation: 'c9' }, 'no client has this operation'],
  [{ fault: 'partition-datacenters', params: { groups: '1|4' } }, '`groups` "1|4"'],
  [{ fault: 'partition-datacenters', params: { groups: '1 2|2' } }, '`groups` "1 2|2"'],
])('the step %j is refused: %s', (step, text) => {
  expect(() => planOf({ script: [step as ScriptStep] })).toThrow(text);
});

test.each<[object, string]>([
  [{ name: 'partition' }, 'Umpire uses this name'],
  [{ name: 'a,b' }, 'letters, digits and dashes'],
  [{ verify: undefined }, 'has no `verify`'],
  [{ heal: true }, 'is not a function'],
  [{ draw: broken }, 'draw() of the fault drain failed'],
])('the definition %o is refused: %s', (fault, text) => {
  expect(() => planOf({ fault })).toThrow(text);
});

test('a program learns its start, keeps its variant, and gets only changed files again', () => {
  const starts = new NodeStarts(({ count, variant = 'old' }) => ({
    command: [`${count}`],
    files: { same: '', variant },
  }));
  expect([starts.next(), starts.next('new'), starts.next()]).toEqual([
    { command: ['1'], files: {} },
    { command: ['2'], files: { variant: 'new' } },
    { command: ['3'], files: {} },
  ]);
});

test('a program that ignores its start is made once', () => {
  let calls = 0;
  const starts = new NodeStarts(() => ({ command: [`${++calls}`] }));
  starts.next();
  expect(starts.next().command).toEqual(['1']);
});
