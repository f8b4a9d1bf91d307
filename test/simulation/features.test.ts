/** The features of the default plans: they take turns, reach their goals, and are judged by the quorums in force. */
import { expect, test } from 'vitest';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import { usualFaults } from '../../src/harness/generate/phase-table.ts';
import { judge } from '../../src/harness/judge/judge.ts';
import { checkPlan } from '../../src/harness/plan/plan.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { portfolioPlans } from '../../src/jobs/plans/portfolio.ts';
import { features } from '../../src/systems/zookeeper/scenarios/features.ts';
import { workloads } from '../../workloads/index.ts';
import { timed } from '../support/harness/fault-timing.ts';

const counter = workloads.get('counter');
// Without the tuning, so that a new threshold changes none of these runs.
const workload = {
  ...counter,
  system: { ...counter.system, planner: { ...counter.system.planner, tune: undefined } },
};
const options = {
  seed: '5eed',
  workload,
  nemesis: [],
  concurrency: 2,
  timeLimitMs: 2000,
  world: 'simulation',
};

function passing(plan) {
  expect(checkPlan(plan)).toHaveProperty('plan');
  const { result, recording } = runSimulated(plan, workload, { now: Date.now, commit: null });
  expect(`${result.verdict} ${result.sentence}`).toMatch(/^pass/);
  expect(result.checks.find(({ checker }) => checker === 'conformance').summary).toMatch(
    /^Every event is explained/,
  );
  return {
    recording,
    reached: result.goals.filter(({ count }) => count > 0).map(({ name }) => name),
  };
}

function violated(plan, recording) {
  return judge(plan, workload, recording, Date.now)
    .checks.filter(({ verdict }) => verdict === 'violation')
    .map(({ checker }) => checker);
}

function changing(way: string, nodes = 3) {
  const plan = generatePlan({ ...options, nodes, nemesis: ['reconfig'] });
  const fault = {
    id: 'f1',
    kind: 'reconfig',
    target: { pick: 'leader' },
    params: { way },
    ...timed(300, 1500),
  };
  return { ...plan, faults: [fault] };
}

test.each(['1', 'beef'])(
  'the first plans of seed %s have every feature, unless the faults are chosen',
  (seed) => {
    const settingsUnder = (nemesis) => {
      const plans = portfolioPlans({ seed, nemesis, concurrency: 1 }, [workload]);
      return Array.from({ length: 2 * features.length + 2 }, () =>
        Object.keys(plans.next().value.cluster),
      ).flat();
    };
    const settings = [
      'changesMembers',
      'observerMasterPort',
      'weight1',
      'readOnlyMode',
      'localSessions',
      'txnsPerEpoch',
      'restores',
    ];
    expect(settingsUnder(usualFaults)).toEqual(expect.arrayContaining(settings));
    expect(settingsUnder(['kill']).filter((name) => settings.includes(name))).toEqual([]);
  },
);

test.each([
  ['snapshot and restore', 'snapshot restored'],
  ['read-only mode without a quorum', 'read answered by a server without a leader'],
  ['epochs that no quorum accepted', 'leader gave way to a later accepted epoch'],
  ['a learner ahead of its leader', 'leader refused a learner with a longer history'],
  ['a stalled disk', 'leader gave up because of its disk'],
  ['long transfers of snapshots', 'transfer of a snapshot broke off'],
  ['long transfers of transactions', 'transfer of transactions broke off'],
  ['elections during changes of the members', 'server learned of other members during an election'],
  ['moved ports', 'members of the ensemble changed'],
])('%s: %s', (name, goal) => {
  const feature = features.find((one) => one.name === name);
  expect(passing(generatePlan({ ...options, nodes: 3 }, feature)).reached).toContain(goal);
});

const scripted = (name, more = {}) =>
  generatePlan(
    { ...options, nodes: 3, ...more },
    features.find((one) => one.name === name),
  );

test("the script of a user's workload strikes the node that takes a protocol step", () => {
  const planWith = (step) =>
    generatePlan({ ...options, nodes: 3, workload: { ...workload, script: [step] } });
  const when = { act: 'ProposalReceived', node: 2, nth: 3 };
  const step = { fault: 'kill', target: 'reporter', when, forMs: 300 };
  expect(passing(planWith(step)).recording.faults[0]).toMatchObject({ triggeredBy: 2, nodes: [2] });
  const appliedAfter = (afterMs) =>
    passing(planWith({ ...step, when: { ...when, afterMs } })).recording.faults[0].applied;
  expect(appliedAfter(70) - appliedAfter(0)).toBe(70e6);
  for (const [wrong, text] of [
    [{ when: { ...when, afterMs: -1 } }, '`when.afterMs` -1'],
    [{ when: { act: 'ProposalRecieved' } }, 'unknown protocol step `ProposalRecieved`'],
    [{ when: 'ProposalReceived' }, 'no name in `when.act`'],
    [{ when: { ...when, node: 4 } }, '`when.node` 4'],
    [{ when: { ...when, within: 4 } }, 'unknown member `within`'],
    [{ during: [{ fault: 'pause' }] }, 'has both `during` and `when`'],
  ])
    expect(() => planWith({ ...step, ...wrong })).toThrow(text);
});

test('dense faults come several times a second, and long ones outlast the bound of progress', () => {
  const faultsOf = (name) =>
    passing(scripted(name, { nemesis: ['partition-one'] })).recording.faults;
  expect(faultsOf('dense faults').length).toBeGreaterThan(2 * 8);
  const [{ applied, healed }] = faultsOf('long faults');
  expect(healed - applied).toBeGreaterThan(4.2e9);
});

test('a learner arrives between the proposal of a change and its commit', () => {
  const { recording } = passing(scripted('a learner that arrives during a reconfiguration'));
  const ofLeader = [...recording.events.values()].find((own) =>
    own.some(({ args }) => args.members),
  );
  const acts = ofLeader.slice(ofLeader.findIndex(({ args }) => args.members)).map(({ act }) => act);
  expect(acts.slice(0, acts.indexOf('MembersActivated'))).toContain('EpochAckReceived');
});

test.each([
  ['swap', 5, 'leader handed over to a successor'],
  ['observe', 3, 'server changed between voter and observer'],
  ['move', 3, 'change of the members refused'],
])('the model follows the change "%s" of the leader of %i servers', (way, nodes, goal) => {
  expect(passing(changing(way, nodes)).reached).toContain(goal);
});

test('a commit without a quorum of the proposed members is a violation, and so is a wrong answer to the operator', () => {
  const plan = changing('leave');
  const { recording } = passing(plan);
  const enlarged = (event) =>
    event.args.members === undefined
      ? event
      : { ...event, args: { ...event.args, members: { voters: [1, 8, 9], observers: [] } } };
  const events = new Map([...recording.events].map(([node, own]) => [node, own.map(enlarged)]));
  expect(violated(plan, { ...recording, events })).toEqual(
    expect.arrayContaining(['conformance', 'durability-events']),
  );
  const { index, time } = recording.history.at(-1);
  const complaint = {
    index: index + 1,
    time,
    process: 'nemesis',
    type: 'info',
    f: 'complaint',
    value: 'it was accepted',
  };
  expect(violated(plan, { ...recording, history: [...recording.history, complaint] })).toEqual([
    'complaints',
  ]);
});

test('a server that is cut off may acknowledge writes only if its weight is a quorum', () => {
  const drawn = generatePlan({ ...options, nodes: 3 });
  const cut = {
    id: 'f1',
    kind: 'partition-one',
    target: { nodes: [3] },
    params: {},
    ...timed(100, 1500),
  };
  const plan = {
    ...drawn,
    clients: drawn.clients.map((client) => ({ ...client, node: 3 })),
    faults: [cut],
    final: { settleMs: 500, timeoutMs: 60_000 },
  };
  const { recording } = passing({ ...plan, cluster: { ...plan.cluster, weight3: 3 } });
  expect(violated(plan, recording)).toEqual(
    expect.arrayContaining(['conformance', 'minority-writes', 'durability-events']),
  );
});

test('a voter without weight refuses a restore, because the others would never get its data', () => {
  const drawn = generatePlan({ ...options, nodes: 3 });
  const cluster = { ...drawn.cluster, weight3: 0, restores: 1 };
  const { recording } = passing({ ...drawn, cluster, final: { settleMs: 500, timeoutMs: 60_000 } });
  const restored = recording.logRecords.filter(({ message }) => message === 'restored');
  expect(restored.map(({ node }) => node)).toEqual([expect.toBeOneOf([1, 2])]);
});
