/** A fault or a heal that failed is never recorded as verified. */
import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { settled } from '../../../../src/base/task.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { WorldError } from '../../../../src/harness/interfaces/world-error.ts';
import { faultKinds } from '../../../../src/harness/nemesis/faults.ts';
import { errorSteps } from '../../../../src/systems/services/error-steps.ts';
import { MockCluster, mockSystem } from '../../../support/harness/mock-cluster.ts';

async function run(cluster, step, faults = []) {
  const workload = defineWorkload(defineSystem({ ...mockSystem, role: cluster.role, faults }), {
    ...{ name: 'idle', draw: () => ({ f: 'idle' }), operations: { idle() {} }, check() {} },
    script: [step],
  });
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 1000 };
  const plan = generatePlan({ seed: '1', workload, nemesis: [], world: 'process', ...size });
  return (await cluster.run(plan, workload)).result;
}

test.each([
  [Infinity, 'pass'],
  [2000, 'harness-error'],
])('a flapping cut whose turns fail from %d ms on: %s', async (failsMs, verdict) => {
  const cluster = new MockCluster();
  const inject = cluster.inject.bind(cluster);
  cluster.inject = function* (injection) {
    if (injection.action === 'cut' && cluster.nowMs > failsMs)
      throw new WorldError('the filter is gone');
    yield* inject(injection);
  };
  const step = { fault: 'partition-datacenters', params: { periodMs: 300 }, forMs: 3000 };
  const result = await run(cluster, step);
  expect(result.verdict, result.sentence).toBe(verdict);
  expect(result.faults[0].verified !== undefined).toBe(verdict === 'pass');
});

test('a bug in an injector ends the run with its stack, after the fault has been healed', async () => {
  const cluster = new MockCluster();
  const inject = cluster.inject.bind(cluster);
  const actions = [];
  cluster.inject = function* brokenInjector(injection) {
    actions.push(injection.action);
    if (injection.action === 'pause') actions.push(injection.missing.property);
    yield* inject(injection);
  };
  const { verdict, sentence } = await run(cluster, { fault: 'pause' });
  expect(verdict).toBe('harness-error');
  expect(sentence).toMatch(/TypeError: .*\n +at .*brokenInjector/);
  expect(actions).toEqual(['pause', 'resume']);
});

const refuse = () => Promise.reject(new Error('permission denied'));

test.each([
  ['is refused halfway, like its heal', refuse, true, /heal of fault s1 .* could not be verified/],
  ['is refused and changes nothing', refuse, false, /^The run did not test/],
  [
    'has a bug',
    async () => undefined.name,
    false,
    /the harness failed: TypeError: .*\n +at .*failed-steps/,
  ],
])('a start of an error reply that %s', async (_, start, staysReadOnly, sentence) => {
  const cluster = new MockCluster();
  const world = {
    nowNs: () => cluster.nowNs(),
    services: { get: () => ({ operate: (use) => settled(use({})) }) },
  };
  const trial = async () => (staysReadOnly ? 'read-only transaction' : undefined);
  const commandsAt = () => ({ start, heal: refuse, trial });
  const steps = () =>
    errorSteps('db', world, {}, { commandsAt, whyMissed: 'had nothing to affect' });
  const kind = {
    ...faultKinds.get('kill'),
    ...{ name: 'read-only', family: 'own', needs: [] },
    effect: () => ({ nodes: [1], injections: [], expectations: [], steps }),
  };
  expect((await run(cluster, { fault: 'read-only' }, [kind])).sentence).toMatch(sentence);
});
