/** The workload `protocol` notices servers that ignore a setting or a timeout. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { onEveryNode, type Workload } from '../../src/harness/interfaces/workload.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import type { ServerConfig } from '../../src/server/core/context/config.ts';
import { forRunningCluster } from '../../src/systems/zookeeper/hosts/running.ts';
import { aimedScenarios } from '../../src/systems/zookeeper/scenarios/aimed.ts';
import { type Draw, planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { workloads } from '../../workloads/index.ts';
import { protocol } from '../../workloads/protocol/workload.ts';
import { register } from '../../workloads/register/workload.ts';
import { timed } from '../support/harness/fault-timing.ts';
import { toldOf } from '../support/harness/told.ts';

const draw: Draw = { seed: '1', workloads, world: 'simulation' };
const rulePlan = planOf(aimedScenarios[0], draw);

/** The servers differ from the plan in these settings. */
function run(plan: Plan, workload: Workload, wrong: Partial<ServerConfig> = {}) {
  const system: Workload['system'] = {
    ...workload.system,
    nodes: {
      ...workload.system.nodes,
      configure: (...args) => ({
        ...(workload.system.nodes.configure(...args) as object),
        ...wrong,
      }),
    },
  };
  return runSimulated(plan, { ...workload, system }, { now: () => 0, commit: null }).result;
}

test.each([
  ['identities', { skipsAcl: true }, /was "Ok", and should be "NoAuth"/],
  ['audit', { isAudited: false }, /in the audit log was ""/],
  ['many-connections', { maxClientConnections: 9 }, /admitted was 8, and should be 7/],
  ['silent-strangers', { initLimit: 30 }, /at its quorum port/],
  ['silent-learners', { initLimit: 30 }, /after its wait for the ACK of NEWLEADER/],
  ['silent-learners', { initLimit: 3 }, /waited for the ACK of NEWLEADER was/],
  ['silent-learners', { syncLimit: 9 }, /the ACK of a proposal/],
])('%s notices servers with %o', (visit, wrong, sentence) => {
  const final = onEveryNode((params) =>
    protocol.final.operations(params).filter(({ f }) => f === `final-${visit}`),
  );
  expect(toldOf(run({ ...rulePlan, clients: [] }, { ...protocol, final }, wrong))).toMatch(
    sentence,
  );
});

test.each([
  ['leader', 20, /still waited for its silent leader/],
  ['leader', 2, /gave up its leader .* although syncLimit is 5/],
  ['follower', 20, /still waited for server \d to acknowledge/],
] as const)('a paused %s shows a syncLimit of %d in place of 5', (pick, syncLimit, sentence) => {
  const settings = { tickTimeMs: 200, syncLimit: 5 };
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 3500, calm: 4 };
  const plan = generatePlan({ ...draw, ...size, settings, workload: register, nemesis: [] });
  const faults = [{ id: 'f1', kind: 'pause', target: { pick }, params: {}, ...timed(300, 3000) }];
  const { checks } = run({ ...plan, faults }, register, { syncLimit });
  expect(checks.find(({ checker }) => checker === 'silent-partners')?.summary).toMatch(sentence);
});

test('no client misbehaves in a cluster that its owner runs', () => {
  const offered = forRunningCluster(workloads);
  expect([...workloads.keys()].filter((name) => !offered.has(name))).toEqual(['protocol']);
});

test('the sentence about a lost connection has who closed it, why, and the open request', () => {
  const size = { nodes: 1, concurrency: 1, timeLimitMs: 500 };
  const plan = generatePlan({ ...draw, ...size, workload: register, nemesis: [] });
  const operation: Workload['operation'] = function* () {
    yield {
      call: 'request',
      request: { op: 'setData', path: '/a', data: new Uint8Array(600), version: -1 },
    };
    return { type: 'ok' };
  };
  const { checks } = run(
    plan,
    { ...register, operation, goals: [], final: onEveryNode(() => []) },
    { maxFrameSizeBytes: 500 },
  );
  expect(checks.find(({ checker }) => checker === 'kept-connections')?.summary).toContain(
    'server 1 closed it because of a request (a client sent bytes that do not parse), while setData /a was open',
  );
});

test('a reconfiguration without a password is accepted only where the plan skips ACLs', () => {
  const workload = { ...register, system: protocol.system };
  const size = { nodes: 3, concurrency: 1, timeLimitMs: 1500 };
  const drawn = generatePlan({ ...draw, ...size, workload, nemesis: [] });
  const change = { kind: 'reconfig', target: { nodes: [1] }, params: { way: 'leave' } };
  const sentenceWith = (skipsAcl: number): string => {
    const cluster = { ...drawn.cluster, changesMembers: 1, skipsAcl };
    const faults = [{ ...change, id: 'f1', ...timed(300, 500) }];
    return run({ ...drawn, cluster, faults }, workload, { skipsAcl: true }).reasons.join();
  };
  expect(sentenceWith(0)).toContain('not refused with NoAuth');
  expect(sentenceWith(1)).toBe('');
});
