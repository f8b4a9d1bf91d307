/** The scenarios that take turns in the random plans: features that few ensembles use, and situations that drawn faults seldom reach. */

import type { FaultKind } from '../../../harness/interfaces/fault-kind.ts';
import { fastDisks, type Scenario } from '../../../harness/interfaces/scenario.ts';
import type { ScriptStep } from '../../../harness/interfaces/script-step.ts';
import { companions, OBSERVER_MASTER_PORT, progressBoundMs } from '../nodes/cluster.ts';
import { drawWeights } from '../nodes/weights.ts';
import { electionsDuringChanges, longTransfers } from './exchanges.ts';

/** A fault that takes a server out of the ensemble, or damages its data, counts on a majority of the others. */
const sparesVoters = ({ family, needs }: FaultKind): boolean =>
  family !== 'members' && !needs.includes('damage');

/** The scripts count on these timeouts. */
export const brisk = { tickTimeMs: 200, initLimit: 5, syncLimit: 3 };

/** A fault of this length leaves the rule of progress the time to judge the others, also after the fault's own probes. */
const BEYOND_BOUND_MS = 1.5 * progressBoundMs(brisk);

/** All victims come back at once. */
export const powerLoss: ScriptStep = { fault: 'power-loss', params: { staggerMs: 0 } };

const reconfiguration: Scenario = {
  name: 'reconfiguration',
  why: 'The members change while other faults go on.',
  nodes: [3, 3, 4, 5, 5],
  settings: companions,
  faults: ['reconfig'],
  admits: sparesVoters,
};

const dense: Scenario = {
  name: 'dense faults',
  why: 'Each fault comes while the ensemble still recovers from the ones before it.',
  nodes: [3, 3, 5],
  timeLimitMs: 8000,
  calm: 3,
  nemesisIntervalMs: 200,
  simulation: fastDisks,
  settings: (prng) => ({ ...companions(prng), ...brisk }),
  faults: ['kill', 'power-loss', 'hold-back'],
};

/** The order decides which seed gets which scenario. */
export const features: readonly Scenario[] = [
  reconfiguration,
  reconfiguration,
  dense,
  {
    name: 'observers behind followers',
    why: 'Followers synchronize the observers and forward their requests.',
    nodes: [4, 5],
    settings: (prng, nodes) => ({
      ...companions(prng),
      observers: nodes - 3,
      observerMasterPort: OBSERVER_MASTER_PORT,
    }),
  },
  {
    name: 'observers',
    why: 'The leader has learners without a vote, and some that it must turn away.',
    nodes: [4, 5],
    settings: (prng, nodes) => ({ ...companions(prng), observers: nodes - 3 }),
    faults: ['wrong-learner'],
  },
  {
    name: 'weights and groups',
    why: 'Quorums differ from majorities.',
    nodes: [3, 4, 5],
    observers: 0,
    settings: (prng, nodes) => ({ ...companions(prng), ...drawWeights(prng, nodes) }),
    admits: sparesVoters,
  },
  {
    name: 'read-only mode',
    why: 'Servers without a leader answer reads.',
    nodes: [3, 4, 5],
    settings: { readOnlyMode: 1 },
  },
  {
    name: 'local sessions',
    why: 'Only one server knows a session until it creates an ephemeral node.',
    nodes: [3, 4, 5],
    settings: { localSessions: 1 },
  },
  {
    name: 'short epochs',
    why: 'A leader uses up the zxids of its epoch.',
    nodes: [3],
    settings: (prng) => ({ txnsPerEpoch: prng.pick([30, 60, 100]) }),
  },
  {
    name: 'snapshot and restore',
    why: 'An operator takes snapshots under load, and restores one after the run.',
    nodes: [1, 3, 3, 4, 5],
    settings: (prng) => ({ ...companions(prng), restores: 1 }),
    faults: ['snapshot'],
  },
  {
    name: 'read-only mode without a quorum',
    why: 'Clients read from a server without a quorum, and move on when the others have a leader again.',
    workloads: ['register', 'counter', 'discovery', 'tree'],
    nodes: [3],
    timeLimitMs: 9000,
    settings: (prng) => ({ ...companions(prng), ...brisk, readOnlyMode: 1 }),
    script({ prng }) {
      const [lonely = 1, ...others] = prng.shuffle([1, 2, 3]);
      const atMs = prng.int(900, 1300);
      const crash = prng.pick([{ fault: 'kill' }, powerLoss]);
      return [
        { fault: 'partition-one', target: lonely, atMs: 1000, forMs: 7500 },
        { ...crash, target: prng.pick([others, others.slice(1)]), atMs, forMs: 4500 },
      ];
    },
  },
  {
    name: 'epochs that no quorum accepted',
    why: 'A leader proposes two epochs that reach no other server. It comes back when the others have begun the first of them.',
    nodes: [3],
    timeLimitMs: 10_000,
    settings: brisk,
    script() {
      const when = { act: 'EpochProposed', withinMs: 3000 };
      return [
        { fault: 'kill', target: 'leader', atMs: 500, forMs: 5000 },
        { fault: 'partition-one', target: 'reporter', atMs: 400, when, forMs: 1500 },
        { fault: 'partition-one', target: 'reporter', atMs: 1800, when, forMs: 5000 },
      ];
    },
    goals: ['leader found no quorum in time', 'leader gave way to a later accepted epoch'],
  },
  {
    name: 'a learner ahead of its leader',
    why: 'The first leader, mostly server 3, logs alone. It comes back while the others, on slow disks, still agree on their epoch.',
    workloads: ['register', 'counter', 'queue', 'unique-ids'],
    nodes: [3],
    timeLimitMs: 5000,
    settings: { ...brisk, initLimit: 20, snapCount: 2 },
    script({ prng }) {
      const when = { act: 'ProposalSent', withinMs: 1500 };
      return [
        { fault: 'partition-one', target: 3, atMs: 800, when, forMs: prng.int(1000, 1500) },
        { fault: 'slow-disk', target: [1, 2], params: { delayMs: 200 }, atMs: 800, forMs: 3500 },
      ];
    },
    goals: ['leader refused a learner with a longer history'],
  },
  {
    name: 'failing disks',
    why: 'A server must stop when its disk refuses a write or a flush.',
    nodes: [1, 3, 3, 3, 5],
    settings: companions,
    faults: ['disk-full', 'disk-error'],
  },
  {
    name: 'damaged files',
    why: 'A server must notice damage, and then repair its files or refuse to start.',
    nodes: [1, 3, 3, 3, 5],
    settings: companions,
    faults: ['damage-flip', 'damage-truncate'],
  },
  dense,
  ...longTransfers,
  electionsDuringChanges,
  {
    name: 'long faults',
    why: 'Each fault outlasts the bound within which the other servers have to commit.',
    nodes: [3, 3, 5],
    timeLimitMs: 5 * BEYOND_BOUND_MS,
    calm: 10,
    nemesisIntervalMs: BEYOND_BOUND_MS,
    faultLengthMs: BEYOND_BOUND_MS,
    settings: (prng) => ({ ...companions(prng), ...brisk }),
  },
  {
    name: 'a stalled disk',
    why: "The leader's disk takes longer for a flush than the others have to commit without it, while writes wait for it.",
    workloads: ['register', 'counter', 'unique-ids'],
    nodes: [3],
    timeLimitMs: BEYOND_BOUND_MS + 2000,
    calm: 2,
    simulation: fastDisks,
    settings: { ...brisk, backlogBytes: 0 },
    script: ({ prng }) => [
      {
        fault: 'slow-disk',
        target: 'leader',
        params: { delayMs: BEYOND_BOUND_MS },
        atMs: prng.int(500, 1000),
        forMs: BEYOND_BOUND_MS,
      },
    ],
    goals: ['leader gave up because of its disk'],
  },
  {
    name: 'a learner that arrives during a reconfiguration',
    why: 'Server 1 restarts at the proposal of a change. It is back before the slow disks of the others allow the commit.',
    nodes: [3],
    timeLimitMs: 4000,
    simulation: fastDisks,
    settings: { tickTimeMs: 500, initLimit: 10, syncLimit: 5 },
    script({ prng }) {
      const target = prng.int(1, 3);
      const way = prng.pick(['observe', 'weigh', 'move']);
      const params = { way, isWhole: false, restartedAtChange: 1 };
      const during = [{ fault: 'reconfig', target, params, afterMs: 100, forMs: 2000 }];
      const slow = { fault: 'slow-disk', params: { delayMs: 200 } };
      return [{ ...slow, target: [2, 3], atMs: 400, forMs: 3000, during }];
    },
  },
  {
    name: 'moved ports',
    why: 'A follower and the leader get other ports, also for their clients. No other fault could be verified meanwhile.',
    nodes: [3],
    timeLimitMs: 3000,
    settings: companions,
    script: ({ prng }) =>
      prng.shuffle(['leader', 'follower'] as const).map((target, index) => ({
        fault: 'reconfig',
        target,
        params: { way: 'move', isWhole: prng.chance(500), movesClients: true },
        atMs: 500 + 1000 * index,
        forMs: 700,
      })),
  },
];
