import { describe, expect, test } from 'vitest';
import { sleep } from '../../src/base/task.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import type { World } from '../../src/harness/interfaces/world.ts';
import { judge } from '../../src/harness/judge/judge.ts';
import { faultKinds } from '../../src/harness/nemesis/faults.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import {
  type RunOutcome,
  runSimulated,
  type SimulatedSettings,
} from '../../src/harness/run/one-run.ts';
import { type FailedRun, shrinkPlan, signatureOf } from '../../src/harness/shrink/shrink.ts';
import { canBeSimulated } from '../../src/jobs/plans/other-world.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { workloads } from '../../workloads/index.ts';
import { timed } from '../support/harness/fault-timing.ts';
import { sized } from '../support/setup/size.ts';
import { crashingAtCommit, spinning, unreachable, withoutFlush } from './broken-servers.ts';

const settings: SimulatedSettings = {
  now: () => Date.now(),
  commit: null,
};

const workloadOf = (plan: Plan): Workload => workloads.get(plan.workload) as Workload;

function planOf(workload: string, nemesis: readonly string[], seed = '5eed', nodes = 3): Plan {
  return generatePlan({
    seed,
    workload: workloads.get(workload) as Workload,
    nemesis,
    nodes,
    concurrency: 4,
    timeLimitMs: sized(3000, 6000),
    world: 'simulation',
  });
}

function run(plan: Plan, changed: Partial<SimulatedSettings> = {}): RunOutcome {
  return runSimulated(plan, workloadOf(plan), { ...settings, ...changed });
}

const explain = ({ result }: RunOutcome): string => [result.verdict, ...result.reasons].join('\n');

test.each(['register', 'tree', 'registration'])(
  'a broken history is an error of the harness: %s',
  (name) => {
    const plan = planOf(name, ['none']);
    const { recording } = run(plan);
    const history = recording.history.map((entry) => ({ ...entry, time: entry.time + 0.5 }));
    const judged = judge(plan, workloadOf(plan), { ...recording, history }, () => 0);
    expect(judged).toMatchObject({ verdict: 'harness-error', checks: [] });
    expect(judged.sentence).toContain(
      'a broken history (history entry 0: its time is not an integer)',
    );
  },
);

test('a result must not replace a field of its history entry', () => {
  const plan = planOf('register', ['none']);
  const register = workloadOf(plan);
  const workload: Workload = {
    ...register,
    *operation(op, context) {
      return { ...(yield* register.operation(op, context)), index: 7 };
    },
  };
  const { verdict, sentence } = runSimulated(plan, workload, settings).result;
  expect(verdict).toBe('harness-error');
  expect(sentence).toContain('its result has the field "index"');
});

describe('the unpatched server passes', () => {
  test.each([...workloads.keys()])('%s without faults, and everything was looked at', (name) => {
    const outcome = run(planOf(name, ['none']));
    expect(explain(outcome)).toBe('pass');
    expect(outcome.result.checks.length).toBeGreaterThan(5);
    for (const check of outcome.result.checks)
      expect(check.looked, check.checker).toBeGreaterThan(0);
  });

  // The main job injects and verifies each of the usual faults.
  const unusual = [...faultKinds.keys()].filter(
    (name) => !usualFaults.includes(name) && canBeSimulated(planOf('register', [name]), zookeeper),
  );

  test.each(unusual)('register under %s', (name) => {
    const outcome = run(planOf('register', [name]));
    expect(explain(outcome)).toBe('pass');
    expect(outcome.result.faults.length).toBeGreaterThan(0);
    for (const fault of outcome.result.faults) {
      const steps = [fault.requested, fault.applied, fault.verified, fault.healed];
      expect(steps.every((time) => time !== undefined)).toBe(true);
      expect(fault.healVerified).toBeDefined();
    }
  });

  test.each([1, 2, 4, 5])('with %i servers', (nodes) => {
    expect(explain(run(planOf('counter', ['kill'], '5eed', nodes)))).toBe('pass');
  });

  test('and its clients meet a fault that begins when they could stop', () => {
    for (const seed of ['1', '2', '3', '4', '5', '6', '7', '8']) {
      const { knobs, ...plan } = planOf('register', ['kill'], seed);
      const faults = plan.faults.slice(0, 1).map((fault) => ({ ...fault, at: 1400 }));
      const short = { ...plan, faults, knobs: { ...knobs, timeLimitMs: 1000 } };
      expect(explain(run(short)), seed).toBe('pass');
    }
  });
});

describe('one plan, one trace', () => {
  const plan = planOf('lock', ['kill', 'partition-halves', 'power-loss']);

  test('whatever ran before in the same process', () => {
    const first = run(plan).result.traceHash;
    run(planOf('register', ['pause'], 'other'));
    expect(run(plan).result.traceHash).toBe(first);
    expect(first).toMatch(/^[0-9a-f]{16}$/);
  });

  test('and another seed another trace', () => {
    const other = { ...plan, seed: `${plan.seed}0` };
    expect(run(other).result.traceHash).not.toBe(run(plan).result.traceHash);
  });
});

describe('a harness that cannot be trusted says so', () => {
  const doingNothing = (world: World): World =>
    new Proxy(world, {
      get(target, name) {
        if (name === 'inject') return () => sleep(target, 0);
        const value: unknown = Reflect.get(target, name, target);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });

  test.each([
    'kill',
    'partition-one',
    'partition-datacenters',
    'pause',
    'clock-bump',
    'clock-rate',
  ])('an injector that does nothing: %s', (name) => {
    const outcome = run(planOf('register', [name]), { wrap: doingNothing });
    expect(outcome.result.verdict).toBe('harness-error');
    expect(outcome.result.sentence).toMatch(/could not be verified/);
  });

  test('a run that never ends is cut off with a reason', () => {
    const outcome = run(planOf('counter', ['none']), { makeServer: spinning, maxEvents: 50_000 });
    expect(outcome.result.verdict).toBe('harness-error');
    expect(outcome.result.sentence).toMatch(/more than 50,000 events/);
  });

  test('a fault that no server was left for was not exercised', () => {
    const plan = planOf('counter', ['none']);
    const fault = { id: 'f1', kind: 'kill', target: { nodes: [] }, params: {} } as const;
    const outcome = run({ ...plan, faults: [{ ...fault, ...timed(500) }] });
    expect(outcome.result.verdict).toBe('not-exercised');
  });

  test('a workload that breaks is not a fault of the server', () => {
    const plan = planOf('counter', ['none']);
    const broken: Workload = {
      ...workloadOf(plan),
      *operation() {
        throw new TypeError('the workload is broken');
      },
    };
    const outcome = runSimulated(plan, broken, settings);
    expect(outcome.result.verdict).toBe('harness-error');
    expect(outcome.result.sentence).toMatch(/the workload is broken/);
  });
});

describe('a wrong server is found out', () => {
  test('one that forgets to flush loses acknowledged writes when the power goes', () => {
    const results = ['1', '2', '3', '4', '5', '6', '7', '8', '9', 'a', 'b', 'c'].map(
      (seed) => run(planOf('register', ['power-loss'], seed), { makeServer: withoutFlush }).result,
    );
    expect(results.filter(({ verdict }) => verdict === 'violation').length).toBeGreaterThan(5);
    const reasons = results.flatMap((result) => result.reasons).join('\n');
    expect(reasons).toMatch(
      /^Data not durable: server \d treated its log as flushed at .* on its disk/,
    );
    expect(reasons).toMatch(
      /clients saw it as “Acknowledged write lost” \(durability\): .* acknowledged to client \d/,
    );
  });

  test('one that crashes is a violation, with its reason', () => {
    const makeServer = crashingAtCommit(40);
    const outcome = run(planOf('register', ['none']), { makeServer });
    expect(outcome.result.verdict).toBe('violation');
    expect(outcome.result.reasons.join()).toMatch(/a bug that only load brings out/);
  });

  test('one that never serves is unavailable', () => {
    const outcome = run(planOf('register', ['none']), { makeServer: unreachable });
    expect(outcome.result.verdict).toBe('violation');
    expect(outcome.result.sentence).toMatch(/did not serve within/);
  });

  test('and its plan shrinks to what is needed', () => {
    const makeServer = withoutFlush;
    const plans = ['1', '2', '3', '4', '5', '6'].map((seed) =>
      planOf('register', ['power-loss'], seed),
    );
    const plan = plans.find(
      (candidate) => run(candidate, { makeServer }).result.verdict === 'violation',
    ) as Plan;
    const failedRun = (candidate: Plan): FailedRun => {
      const { result, recording } = run(candidate, { makeServer });
      return { result, history: recording.history };
    };
    const first = failedRun(plan);
    const signature = signatureOf(first.result);
    let tries = 20;
    const shrunk = shrinkPlan(
      plan,
      first,
      (candidate) => {
        const ended = failedRun(candidate);
        return signatureOf(ended.result) === signature ? ended : undefined;
      },
      () => tries-- > 0,
    );
    expect(shrunk.plan.faults.length).toBeLessThanOrEqual(plan.faults.length);
    const count = (of: Plan): number => of.clients.reduce((sum, { ops }) => sum + ops.length, 0);
    expect(count(shrunk.plan)).toBeLessThan(count(plan));
    expect(signatureOf(run(shrunk.plan, { makeServer }).result)).toBe(signature);
  });
});
