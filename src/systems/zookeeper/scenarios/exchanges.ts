/** Random plans whose faults fall inside an exchange between servers. In other plans a synchronization or a change takes an instant. */

import type { Prng } from '../../../base/prng.ts';
import type { Scenario } from '../../../harness/interfaces/scenario.ts';
import type { ScriptStep } from '../../../harness/interfaces/script-step.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import { companions } from '../nodes/cluster.ts';
import { drawChange } from '../nodes/operator/reconfig.ts';

const ROUNDS = 4;
const ROUND_MS = 3000;
const timeouts = { tickTimeMs: 200, initLimit: 10, syncLimit: 3 };
const CRASHES = ['kill', 'power-loss'];

const inRounds = (steps: (atMs: number, isLast: boolean) => readonly ScriptStep[]): ScriptStep[] =>
  Array.from({ length: ROUNDS }, (_, round) =>
    steps(400 + round * ROUND_MS, round === ROUNDS - 1),
  ).flat();

/**
 * A server misses some transactions. When it is back, a fault meets one end of its synchronization. In the last round the learner
 * crashes early and the leader stays, so that the end of the run shows what the leader has kept of the transfer.
 */
function brokenReturn(prng: Prng, atMs: number, isLast: boolean): ScriptStep[] {
  // A leader that is cut off logs transactions that it must later remove.
  const away =
    !isLast && prng.chance(300)
      ? ({ fault: 'partition-one', target: 'leader', forMs: 1400 } as const)
      : ({ fault: 'kill', target: 'follower', forMs: prng.int(500, 1000) } as const);
  const afterMs = prng.int(0, isLast ? 20 : prng.pick([5, 40, 200]));
  return [
    { ...away, atMs },
    {
      fault: isLast
        ? 'kill'
        : prng.pick([...CRASHES, 'reset', 'truncate', 'partition-one', 'pause']),
      target: isLast || prng.chance(500) ? 'reporter' : 'partner',
      atMs: atMs + away.forMs,
      when: { act: 'SyncReceived', afterMs, withinMs: 1200 },
      forMs: prng.pick([100, 400, 900]),
    },
  ];
}

function longTransfer(name: string, goal: string, settings: Partial<ClusterSpec>): Scenario {
  return {
    name,
    why: 'A narrow window makes a synchronization take many round trips, and a fault begins at any moment of it.',
    // Their trees grow, and they send no value that would not pass the window in time.
    workloads: ['queue', 'registration', 'coordination', 'hot-standby'],
    nodes: [3, 3, 5],
    timeLimitMs: ROUNDS * ROUND_MS,
    calm: 4,
    simulation: { windowBytes: 100, networkLatencyMs: [3, 10], diskLatencyMs: [0.5, 4] },
    settings: (prng) => ({ ...companions(prng), ...timeouts, peerCreditBytes: 200, ...settings }),
    script: ({ prng }) => inRounds((atMs, isLast) => brokenReturn(prng, atMs, isLast)),
    goals: [goal],
  };
}

export const longTransfers: readonly Scenario[] = [
  longTransfer('long transfers of snapshots', 'transfer of a snapshot broke off', {
    commitLogCount: 2,
    snapshotSizeFactor: -1,
    snapshotChunkBytes: 100,
  }),
  longTransfer('long transfers of transactions', 'transfer of transactions broke off', {
    snapshotSizeFactor: 1000,
  }),
];

export const electionsDuringChanges: Scenario = {
  name: 'elections during changes of the members',
  why: 'One server misses a change, or hears of it late. The leader crashes around its commit, so the voters disagree about the members.',
  nodes: [3, 4, 5, 5],
  observers: 0,
  timeLimitMs: ROUNDS * ROUND_MS,
  calm: 4,
  simulation: { diskLatencyMs: [0.5, 8] },
  settings: (prng) => ({ ...companions(prng), ...timeouts }),
  script: ({ prng }) =>
    inRounds((atMs): ScriptStep[] => {
      const { target, ...params } = drawChange(prng);
      const late = prng.pick(['partition-one', 'partition-one', 'slow-links']);
      // The operator opens a session before it asks for the change. So a crash after that event may leave the change open.
      const when = prng.chance(600)
        ? { act: 'MembersActivated', afterMs: prng.int(0, 20) }
        : { act: 'SessionCreated', afterMs: prng.int(0, 200) };
      return [
        { fault: late, target: 'follower', atMs, forMs: prng.int(600, 1500) },
        { fault: 'reconfig', target, params, atMs: atMs + 100, forMs: prng.int(400, 1500) },
        {
          fault: prng.pick(CRASHES),
          target: prng.pick(['reporter', 'leader'] as const),
          atMs: atMs + 100,
          when: { ...when, withinMs: 1000 },
          forMs: prng.int(100, 1200),
        },
      ];
    }),
  goals: ['server learned of other members during an election'],
};
