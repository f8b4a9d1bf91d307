/** The scenarios that the main job runs once each. Random plans seldom have both the order of faults and a client in the right place. */

import type { FaultKind } from '../../../harness/interfaces/fault-kind.ts';
import type { Overrides, ScenarioDraw } from '../../../harness/interfaces/scenario.ts';
import type { ScriptStep } from '../../../harness/interfaces/script-step.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import type { ClusterSpec, PlanOperation } from '../../../harness/plan/plan.ts';
import { clientRules } from '../nodes/client-rules.ts';
import { idOf, type JobScenario } from './job-scenario.ts';

/** The faults strike the leader, so that every client notices them. `restMs` is the time to recover. */
const mixedFaults = [
  // The majority has to notice the loss, elect a leader and take writes. Sessions of the minority expire.
  { fault: 'partition-one', target: 'leader', forMs: 7000, restMs: 2000 },
  { fault: 'kill', target: 'leader', forMs: 2000, restMs: 1500 },
  { fault: 'clock-bump', target: 'leader', forMs: 2000, restMs: 1000 },
  // After this fault every acknowledged write has to come back from a disk.
  { fault: 'kill-all', target: 'all', params: { staggerMs: 0 }, forMs: 400, restMs: 2000 },
] as const;
const FIRST_MS = 1500;
const MIXED_ROUND_MS = mixedFaults.reduce((sum, { forMs, restMs }) => sum + forMs + restMs, 0);

function mixedLengthMs({ timeLimitMs }: ScenarioDraw): number {
  const rounds = Math.max(1, Math.ceil((timeLimitMs - FIRST_MS) / MIXED_ROUND_MS));
  return FIRST_MS + rounds * MIXED_ROUND_MS;
}

/** Each fault of the request strikes once, in an order that the seed draws, and again until the time limit is reached. */
export const mixedScenario: JobScenario = {
  id: idOf('mixed', 0),
  name: 'locks, counters, registration',
  why: 'Each of these workloads meets a partition, a crash and a skewed clock.',
  workloads: ['mixed'],
  nodes: [3],
  timeLimitMs: mixedLengthMs,
  skipsTuning: true,
  stream: 'mixed',
  script(draw) {
    const { prng, nemesis } = draw;
    const steps: ScriptStep[] = [];
    for (let atMs = FIRST_MS; atMs < mixedLengthMs(draw);) {
      for (const { restMs, ...step } of [
        ...prng.shuffle(mixedFaults.slice(0, 3)),
        mixedFaults[3],
      ]) {
        const kind = faultKinds.get(step.fault) as FaultKind;
        const { params } = kind.draw(prng, { nodes: 3, sessionTimeoutMs: 0 });
        if (nemesis.includes(step.fault)) steps.push({ params, ...step, atMs });
        atMs += step.forMs + restMs;
      }
    }
    return steps;
  },
};

/** The workload `protocol` draws one set of rules for its clients. These settings remove it. */
const noRules: Overrides<ClusterSpec> = {
  ...Object.fromEntries(clientRules.flatMap(Object.keys).map((name) => [name, undefined])),
  hasClientRules: 1,
};

const ruleScenarios = clientRules.map(
  (rules, index): JobScenario => ({
    id: idOf('protocol', index),
    name: `rules for clients, set ${index + 1}`,
    why: 'Each set runs once on an ensemble with an observer, so every seed reaches every goal of the workload.',
    workloads: ['protocol'],
    nodes: [4],
    observers: 1,
    concurrency: 1,
    timeLimitMs: 1000,
    settings: { ...noRules, ...rules },
    skipsTuning: true,
    script: [],
  }),
);

const largeTree: JobScenario = {
  id: idOf('tree', 0),
  name: 'a large tree',
  why: 'The pages of the table of nodes have a fixed size. This tree fills more than two, and no other fills one.',
  workloads: ['protocol'],
  nodes: [1],
  concurrency: 1,
  timeLimitMs: 500,
  // A snapshot of this tree after every few transactions would take longer than all the rest.
  settings: { ...noRules, largeTreeNodes: 8800, snapCount: 2000 },
  skipsTuning: true,
  script: [],
};

const REJOIN_ROUND_MS = 2000;
/** These operations send up to a megabyte, which would not pass the narrow window within a session timeout. */
const LARGE = new Set(['blob', 'watch-all']);

/** A partition cuts off either end of the last snapshot for server 1. */
const rejoinScenarios = ([1, 'leader'] as const).map(
  (target, index): JobScenario => ({
    id: idOf('rejoin', index),
    name: `learners rejoin, and ${target === 1 ? 'one' : 'the leader'} is cut off`,
    why: 'Three learners need a snapshot at once while clients change the tree. In other plans a snapshot is sent in an instant.',
    workloads: ['tree'],
    nodes: [6],
    observers: 1,
    concurrency: 5,
    timeLimitMs: 4 * REJOIN_ROUND_MS,
    settings: {
      // Neither the transactions in memory nor the log serve a learner that was away.
      commitLogCount: 2,
      snapshotSizeFactor: -1,
      snapshotChunkBytes: 100,
      peerCreditBytes: 200,
      // A learner receives nothing while it waits, so the snapshots of all others must fit into this limit.
      tickTimeMs: 300,
      initLimit: 10,
    },
    // A snapshot of the small tree takes many round trips, and far less than `initLimit`.
    simulation: { windowBytes: 300, networkLatencyMs: [1, 8], diskLatencyMs: [0.5, 8] },
    stream: 'rejoin',
    script({ prng, nemesis }) {
      const kills = [0, 1, 2].map((round) => ({
        fault: 'kill',
        // Two voters of five and the observer. Every quorum has a higher id than these voters, so neither is the first leader.
        target: [1, 2, 6],
        atMs: round * REJOIN_ROUND_MS + prng.int(300, 600),
        forMs: prng.int(400, 800),
      }));
      const cut = {
        fault: 'partition-one',
        target,
        atMs: 2 * REJOIN_ROUND_MS + 600,
        when: { act: 'SyncReceived', node: 1, withinMs: REJOIN_ROUND_MS },
        forMs: prng.int(2000, 6000),
      };
      return nemesis.includes(cut.fault) ? [...kills, cut] : kills;
    },
    operations: ({ clients }) => ({
      clients: clients.map(({ id, ops }) => ({ id, ops: ops.filter(({ f }) => !LARGE.has(f)) })),
    }),
  }),
);

/** The scripts count on quick elections. */
const quick = { networkLatencyMs: [0.2, 3], diskLatencyMs: [0.5, 8] } as const;
const ROAM = 'roaming-session';
const killFollower = { fault: 'kill', target: 'follower', afterMs: 100 } as const;

/** Clients meet a server whose data is no longer valid. */
const staleServerScenarios: readonly JobScenario[] = [
  {
    id: idOf('stale', 0),
    name: 'a deposed leader',
    why: 'The leader is cut off, and its followers restart. So they have another leader long before `syncLimit` ends the first one.',
    workloads: ['protocol'],
    nodes: [3],
    concurrency: 3,
    timeLimitMs: 7000,
    settings: { ...noRules, tickTimeMs: 500, initLimit: 12, syncLimit: 12 },
    knobs: { sessionTimeoutMs: 10_000 },
    simulation: quick,
    skipsTuning: true,
    script: [
      {
        fault: 'partition-one',
        target: 'leader',
        atMs: 1000,
        forMs: 5500,
        during: [{ ...killFollower, forMs: 300, during: [{ ...killFollower, forMs: 200 }] }],
      },
    ],
    // Clients take new sessions to both leaders. No client writes meanwhile, because the old one would only wait for that commit.
    operations: ({ clients, workloadParams }) => ({
      workloadParams: { ...workloadParams, onlyVisit: ROAM },
      clients: clients.map(({ id, ops }) => {
        const visits = Array.from(
          { length: 10 },
          (_, turn): PlanOperation => ({
            id: `roam-${id}-${turn}`,
            at: 1250 + 450 * turn,
            f: ROAM,
          }),
        );
        return { id, ops: [...ops.slice(0, 1), ...visits] };
      }),
    }),
    goals: ['deposed leader asked for a session that it never saw'],
  },
  {
    id: idOf('stale', 1),
    name: 'an interrupted return',
    why: 'A leader logs writes alone. It finds the next leader, and is cut off again before its log is truncated. It then serves reads.',
    workloads: ['register'],
    nodes: [3],
    concurrency: 6,
    timeLimitMs: 9000,
    calm: 3,
    settings: { tickTimeMs: 200, initLimit: 5, syncLimit: 3, readOnlyMode: 1 },
    simulation: quick,
    skipsTuning: true,
    stream: 'return',
    script({ prng }) {
      const atMs = prng.int(300, 600);
      const when = { act: 'AcceptedEpochSaved', withinMs: 3000 };
      return [
        { fault: 'partition-one', target: 'leader', atMs, forMs: 2000 },
        { fault: 'partition-one', target: 'reporter', atMs: atMs + 1900, when, forMs: 5000 },
      ];
    },
    // Each server has clients that reach no other one.
    operations: ({ clients }) => ({
      clients: clients.map((client, place) => ({ ...client, node: (place % 3) + 1 })),
    }),
    goals: ['reads served over an uncommitted log after a failed synchronization'],
  },
  {
    id: idOf('stale', 2),
    name: 'the restore of a single server',
    why: 'A single server ends its role for a restore in another way than a member does, and few random plans restore one.',
    workloads: ['counter'],
    nodes: [1],
    concurrency: 2,
    timeLimitMs: 600,
    // Nearly each transaction takes several flushes, so the log reaches its size limit between two of them.
    settings: { restores: 1, groupBytes: 48, logSizeLimitBytes: 200 },
    simulation: quick,
    script: [],
  },
  {
    id: idOf('stale', 3),
    name: 'a wiped majority',
    why: 'Two servers begin again without data, and use the zxids of the third for other transactions.',
    workloads: ['counter'],
    nodes: [3],
    concurrency: 2,
    timeLimitMs: 1500,
    // The leader has to find the reused zxids in its window.
    settings: {
      wipesMajority: 1,
      snapCount: 10_000,
      commitLogCount: 500,
      windowBlockBytes: 1 << 20,
      snapSizeLimitBytes: 1 << 20,
    },
    simulation: quick,
    script: [],
  },
  {
    id: idOf('stale', 4),
    name: 'the last sequence numbers',
    why: 'The counter of a node has 32 bits, and repeats its last number.',
    workloads: ['counter'],
    nodes: [3],
    concurrency: 2,
    timeLimitMs: 600,
    settings: { usesUpCounters: 1 },
    simulation: quick,
    script: [],
  },
];

/** These run only in simulation. */
export const aimedScenarios: readonly JobScenario[] = [
  ...ruleScenarios,
  largeTree,
  ...rejoinScenarios,
  ...staleServerScenarios,
];
