/**
 * A server that passes a lowered limit comes to no harm, so only a rule can notice it. Each setting of a plan is therefore in one of
 * the tables here: a trial shows that a checker reports servers that ignore it, or a reason says why none can.
 */
import { expect, test } from 'vitest';
import { defaultRequest } from '../../src/cli/shared/stored/kill-matrix.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { SimulatedList } from '../../src/main-job/list/default-plans.ts';
import { aimedRuns } from '../../src/main-job/list/job-list.ts';
import { engine } from '../../src/main-job/testbeds/engine.ts';
import { defaultConfig } from '../../src/server/core/context/config.ts';
import { defaultThresholds } from '../../src/server/core/context/thresholds.ts';
import { tune } from '../../src/systems/zookeeper/nodes/tuning.ts';
import { aimedScenarios } from '../../src/systems/zookeeper/scenarios/aimed.ts';
import { features } from '../../src/systems/zookeeper/scenarios/features.ts';
import { planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { briefScenario } from '../support/harness/job-plans.ts';

const { workloads } = engine;
const draw = { seed: '1', workloads, world: 'simulation' };
const defaults = { ...defaultConfig, ...defaultConfig.throttling, ...defaultThresholds };

const cut = { fault: 'partition-one', target: 'follower', atMs: 100, forMs: 1500 };
const cutLeader = { ...cut, target: 'leader' };
const brief = (settings, script = [], more = {}) => ({
  ...briefScenario(script, settings),
  ...more,
});

/** `kept-limits` names each limit, so one run can try several. */
const kept = (settings, ...rest) => ({
  scenario: brief(settings, ...rest),
  says: Object.fromEntries(
    Object.keys(settings).map((name) => [name, new RegExp(`^kept-limits: .* although ${name} is`)]),
  ),
});

/** The job's scenario with this rule for clients, and with only one visit in its final phase. */
const visited = (onlyVisit, name, text, more = {}) => ({
  scenario: {
    ...aimedScenarios.find(({ settings }) => settings?.[name] !== undefined),
    ...{ nodes: [1], observers: 0, timeLimitMs: 100 },
    operations: ({ workloadParams }) => ({ workloadParams: { ...workloadParams, onlyVisit } }),
    ...more,
  },
  says: { [name]: text },
});
/** Requests wait long enough to be refused. */
const slowDisk = { simulation: { diskLatencyMs: [120, 130] } };

/**
 * The nodes run without the settings that `says` names, or with the values of `instead`. The plan keeps them, and for each a finding of
 * the run must match its pattern.
 */
const trials = [
  kept({ snapCount: 10, snapSizeLimitBytes: 320, logSizeLimitBytes: 200, txnsPerEpoch: 30 }),
  // The server appends to the log of the trial above. Into a preallocated log it writes at an offset.
  {
    ...kept({ logSizeLimitBytes: 200 }),
    scenario: brief({ logSizeLimitBytes: 200, preallocationSizeBytes: 1024 }),
  },
  kept({ groupBytes: 48, peerCreditBytes: 50, electionCreditBytes: 1, clientCreditBytes: 1 }, [
    cutLeader,
  ]),
  {
    ...kept({ snapshotFlushBytes: 100 }),
    scenario: brief({ snapshotFlushBytes: 100, snapshotChunkBytes: 100, snapCount: 10 }),
  },
  kept({ copyBytes: 10 }, [{ ...cutLeader, forMs: 2500 }]),
  // The new leader expires the sessions of the clients that cannot return.
  kept(
    { expiryBatch: 1, closeListBytes: 0 },
    [{ fault: 'kill', target: 'all', atMs: 1000, forMs: 3000 }],
    {
      workloads: ['registration'],
      knobs: { sessionTimeoutMs: 1000 },
    },
  ),
  kept({ watchBatchCharacters: 1 }, [{ fault: 'kill', target: 'all', atMs: 1000, forMs: 100 }], {
    workloads: ['tree'],
    calm: 1,
  }),
  {
    scenario: brief({ purgeIntervalMs: 300, snapCount: 5 }),
    instead: { purgeIntervalMs: 1e6 },
    says: { purgeIntervalMs: /^purge: .* snapshots instead of 3/ },
  },
  {
    scenario: brief({ purgeIntervalMs: 300, retainedSnapshots: 5, snapCount: 5 }),
    says: { retainedSnapshots: /^purge: .* of the 5 snapshots/ },
  },
  {
    scenario: brief({ commitLogCount: 2, snapshotSizeFactor: -1 }, [cut]),
    says: { commitLogCount: /^conformance: .* should have been SNAP/ },
  },
  {
    scenario: brief({}, [{ ...cutLeader, forMs: 3000 }]),
    instead: { syncLimit: 50 },
    says: { syncLimit: /^silent-partners: .* although syncLimit is/ },
  },
  {
    scenario: features.find(({ goals }) => goals?.includes('leader found no quorum in time')),
    instead: { initLimit: 50 },
    says: { initLimit: /^silent-partners: .* although initLimit is/ },
  },
  { scenario: brief({}), says: { tickTimeMs: /^granted-timeouts: .* a session timeout of/ } },
  {
    scenario: brief({ containerCheckMs: 100 }, [], { workloads: ['tree'], calm: 1 }),
    instead: { containerCheckMs: 60_000 },
    says: { containerCheckMs: /^passing-nodes: the leader did not delete/ },
  },
  {
    scenario: features.find(({ settings }) => settings?.backlogBytes === 0),
    says: { backlogBytes: /^missed goal: leader gave up because of its disk/ },
  },
  {
    ...visited(
      'many-connections',
      'maxClientConnections',
      /the server admitted was 9, and should be 7/,
    ),
    instead: { maxClientConnections: 60 },
  },
  visited('many-connections', 'maxConnections', /connections that the server admitted/),
  visited('many-handshakes', 'connectionTokens', /handshakes that the server answered/),
  visited('many-handshakes', 'fillTimeMs', /handshakes that the server answered/),
  visited('many-requests', 'maxWaitMs', /number of accepted writes/, slowDisk),
  visited('many-requests', 'maxRequests', /number of accepted writes/, slowDisk),
  visited('large-requests', 'largeRequestBytes', /after too many large requests/),
  visited('large-requests', 'maxLargeRequestsBytes', /after too many large requests/),
  visited('oversized', 'maxFrameSizeBytes', /after a request above its limit/),
];

/** The settings that no rule judges as limits, by the reason. */
const reasons = {
  'It describes the ensemble or the workload, and limits nothing.': [
    ...['nodes', 'observers', 'weight', 'observerMasterPort', 'digestBits'],
    ...['largeTreeNodes', 'productionSeed'],
  ],
  'It chooses between two ways to the same result, and either way is right at any size.': [
    ...['earlyGroupChanges', 'gatheredBytes', 'sharedProposalBytes', 'longListChildren'],
    ...['searchBytes', 'snapshotSizeFactor'],
  ],
  'It is the step by which a file or a table grows or shrinks, and a larger one is right too.': [
    ...['preallocationSizeBytes', 'firstRows', 'valueChunkBytes', 'appliedChanges'],
  ],
  'It bounds what a node keeps in memory, and no effect or event shows that amount.': [
    ...['windowBlockBytes', 'historyBytes', 'diffBytes', 'heldBytes'],
    ...['waitingBytes', 'waitingLists', 'outstandingLimit'],
  ],
  'It bounds work inside one step, and that work has no effect and no event.': [
    ...['releaseBatch', 'containerBatch', 'indexProbes'],
  ],
  'Only a recovery reads in such steps, and its requests look like those of other readers of the same files.':
    ['readBytes'],
  'A chunk passes it by its last node, whose size the effects do not show.': ['snapshotChunkBytes'],
  "It bounds a client's undrained bytes, and the journal does not show when they drain.": [
    'highWaterBytes',
  ],
  'Passing it is allowed, and only causes a warning.': ['slowFlushMs'],
};

/** Returns the violations, each behind its checker, and the missed goals of the scenario. */
function findingsOf({ scenario, says, instead = {} }) {
  const sizes = { id: '', workloads: ['counter'], concurrency: 3, timeLimitMs: 2000 };
  const plan = planOf({ ...sizes, ...scenario, skipsTuning: true }, draw);
  const usual = Object.fromEntries(Object.keys(says).map((name) => [name, defaults[name]]));
  const cluster = Object.fromEntries(
    Object.entries({ ...plan.cluster, ...usual, ...instead }).filter(
      ([, value]) => value !== undefined,
    ),
  );
  const workload = workloads.get(plan.workload);
  const given = workload.system;
  const system = {
    ...given,
    nodes: {
      ...given.nodes,
      configure: (self, all, planned) => ({
        ...given.nodes.configure(self, all, planned),
        used: given.nodes.configure(self, all, cluster),
      }),
      // `stepped` is the watch of the limits.
      makeServer: (config) =>
        Object.assign(given.nodes.makeServer(config.used), {
          stepped: given.nodes.makeServer(config).stepped,
        }),
    },
    client: {
      ...given.client,
      // The visits take the limits that they expect from this cluster.
      open: (options, observed, planned) =>
        given.client.open(options, observed, {
          ...planned,
          watchBatchCharacters: cluster.watchBatchCharacters,
        }),
    },
  };
  const { result } = runSimulated(plan, { ...workload, system }, { now: () => 0, commit: null });
  return [
    ...result.checks.flatMap(({ checker, anomalies }) =>
      anomalies.map(({ message }) => `${checker}: ${message}`),
    ),
    ...result.goals
      .filter(({ name, count }) => count === 0 && plan.goals?.includes(name))
      .map(({ name }) => `missed goal: ${name}`),
  ];
}

test.for(trials.map((trial) => [Object.keys(trial.says).join(', '), trial]))(
  'a run reports nodes that ignore %s',
  ([, trial]) => {
    const findings = findingsOf(trial);
    for (const pattern of Object.values(trial.says))
      expect(findings).toContainEqual(expect.stringMatching(pattern));
  },
);

test('each setting of a plan has a trial or a reason, and no other has', () => {
  const request = defaultRequest('1');
  const list = new SimulatedList(request, workloads);
  const plans = [
    ...[...list.short, ...list.rest()].map((run) => run.draw().plan),
    ...aimedRuns(request, { ...draw, world: 'process' }).map(({ plan }) => plan),
  ];
  const plain = planOf(brief({}), draw);
  for (let seed = 0; seed < 200; seed++) plans.push(tune({ ...plain, seed: `${seed}` }));
  const names = new Set(
    plans
      .flatMap(({ cluster }) => Object.entries(cluster))
      // The value 1 turns on a feature, unless the server has a number of that name.
      .filter(([name, value]) => value !== 1 || typeof defaults[name] === 'number')
      .map(([name]) => name.replace(/^(weight|group)\d+$/, 'weight')),
  );
  const listed = [
    ...new Set(trials.flatMap(({ says }) => Object.keys(says))),
    ...Object.values(reasons).flat(),
  ];
  const advice = 'Add a trial in which a checker judges the setting, or a reason why none can.';
  expect(listed.sort(), advice).toEqual([...names].sort());
});
