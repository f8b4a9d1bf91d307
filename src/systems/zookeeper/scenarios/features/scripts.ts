/** Scripts of faults that lead to situations which random faults seldom reach. */

import type { Prng } from '../../../../base/prng.ts';
import type { Feature } from '../../../../harness/feature.ts';
import type { ClusterSpec, PlanFault } from '../../../../harness/plan/plan.ts';
import { reconfig } from '../../nodes/operator/reconfig.ts';

/** Settings that go with any feature, so that features also meet each other. */
export function companions(prng: Prng): Partial<ClusterSpec> {
  return {
    ...(prng.chance(200) ? { readOnlyMode: 1 } : {}),
    ...(prng.chance(200) ? { localSessions: 1 } : {}),
  };
}

function fault(
  id: number,
  at: number,
  kind: string,
  target: PlanFault['target'],
  after: number,
): PlanFault {
  return { id: `f${id}`, at, kind, target, params: {}, heal: { after } };
}

/** The scripts count on these timeouts. */
const brisk = { tickTimeMs: 200, initLimit: 5, syncLimit: 3, isScripted: 1 };

/** Clients read from a server without a quorum, and move on when the others have a leader again. */
export const lostQuorum: Feature = {
  name: 'read-only mode without a quorum',
  workloads: ['register', 'counter', 'discovery', 'tree'],
  nodes: [3],
  settings: (prng) => ({ ...companions(prng), ...brisk, readOnlyMode: 1 }),
  script: {
    timeLimitMs: 9000,
    faults(prng) {
      const [lonely = 1, ...others] = prng.shuffle([1, 2, 3]);
      return [
        fault(1, 1000, 'partition-one', { nodes: [lonely] }, 7500),
        fault(
          2,
          prng.int(900, 1300),
          prng.pick(['kill', 'power-loss']),
          { nodes: prng.pick([others, others.slice(1)]) },
          4500,
        ),
      ];
    },
  },
};

/** A leader proposes two epochs that no other server hears of. It comes back when the others have begun the first of them. */
export const unheardEpochs: Feature = {
  name: 'epochs that no quorum accepted',
  nodes: [3],
  settings: () => brisk,
  script: {
    timeLimitMs: 10_000,
    faults() {
      const when = { act: 'EpochProposed', nth: 1, withinMs: 3000 };
      return [
        fault(1, 500, 'kill', { pick: 'leader' }, 5000),
        { ...fault(2, 400, 'partition-one', { pick: 'reporter' }, 1500), when },
        { ...fault(3, 1800, 'partition-one', { pick: 'reporter' }, 5000), when },
      ];
    },
  },
};

/** The first leader, mostly server 3, logs alone. It comes back while the others, on slow disks, still agree on their epoch. */
export const longerHistory: Feature = {
  name: 'a learner ahead of its leader',
  workloads: ['register', 'counter', 'queue', 'unique-ids'],
  nodes: [3],
  settings: () => ({ ...brisk, initLimit: 20, snapCount: 2 }),
  script: {
    timeLimitMs: 5000,
    faults: (prng) => [
      {
        ...fault(1, 800, 'partition-one', { nodes: [3] }, prng.int(1000, 1500)),
        when: { act: 'ProposalSent', nth: 1, withinMs: 1500 },
      },
      { ...fault(2, 800, 'slow-disk', { nodes: [1, 2] }, 3500), params: { delayMs: 200 } },
    ],
  },
};

/** A server loses its disk, and then twice its power while it heals. */
export const interruptedHealing: Feature = {
  name: 'a wiped disk',
  nodes: [3],
  settings: companions,
  script: {
    timeLimitMs: 6000,
    faults(prng) {
      const target = { nodes: [prng.int(1, 3)] };
      const drawGapMs = (): number => prng.int(10, prng.pick([100, 400, 1200]));
      const firstMs = 1500 + drawGapMs();
      return [
        fault(1, 1500, 'damage-wipe', target, 3500),
        fault(2, firstMs, 'power-loss', target, 400),
        fault(3, firstMs + 400 + drawGapMs(), 'power-loss', target, 400),
      ].map((one) => ({ ...one, isScripted: true }));
    },
  },
};

/** All servers crash while a change is under way. Disks differ, so the moments are spread widely. */
export const interruptedChanges: Feature = {
  name: 'interrupted reconfigurations',
  nodes: [3, 3, 5],
  settings: (prng) => ({ ...companions(prng), changesMembers: 1 }),
  script: {
    timeLimitMs: 5000,
    faults: (prng) =>
      [4, 30, 150].map((latestMs, index) => {
        const { target, params } = reconfig.draw(prng, { nodes: 3, sessionTimeoutMs: 0 });
        return {
          ...fault(index + 1, 500 + 1000 * index, 'reconfig', target, 2000),
          params: { ...params, crashAfterMs: prng.int(0, latestMs) },
        };
      }),
  },
};

/**
 * The leader still gets all writes, and logs them alone, in a new file for each flush. It then has to remove these files, and may
 * lose power meanwhile.
 */
export const longEnd: Feature = {
  name: 'a log that is cut by several files',
  workloads: ['tree', 'register', 'unique-ids'],
  nodes: [3],
  hasFastDisks: true,
  settings: (prng) => ({
    ...companions(prng),
    ...brisk,
    logSizeLimitBytes: 100,
    commitLogCount: 500,
  }),
  script: {
    timeLimitMs: 4000,
    faults(prng) {
      const cut = fault(1, prng.int(500, 1000), 'partition-one-way', { pick: 'leader' }, 1800);
      const loss = fault(2, 1200, 'power-loss', { pick: 'reporter' }, 300);
      const when = { act: prng.pick(['SyncReceived', 'Truncated']), nth: 1, withinMs: 1500 };
      return [
        { ...cut, params: { direction: 'from' } },
        ...(prng.chance(500) ? [{ ...loss, at: (cut.at ?? 0) + 1800, when }] : []),
      ];
    },
  },
};

/** The leader's disk takes longer than `syncLimit` for a flush, while writes wait for it. */
export const stalledDisk: Feature = {
  name: 'a stalled disk',
  workloads: ['register', 'counter', 'unique-ids'],
  nodes: [3],
  hasFastDisks: true,
  settings: () => ({ ...brisk, backlogBytes: 0 }),
  script: {
    timeLimitMs: 4000,
    faults: (prng) => [
      {
        ...fault(1, prng.int(500, 1000), 'slow-disk', { pick: 'leader' }, 1500),
        params: { delayMs: 1500 },
      },
    ],
  },
};

/** Server 1 restarts at the proposal of a change. It is back before the slow disks of the others allow the commit. */
export const arrivalDuringChange: Feature = {
  name: 'a learner that arrives during a reconfiguration',
  nodes: [3],
  hasFastDisks: true,
  settings: () => ({ tickTimeMs: 500, initLimit: 10, syncLimit: 5, changesMembers: 1 }),
  script: {
    timeLimitMs: 4000,
    faults: (prng) =>
      [
        { ...fault(1, 400, 'slow-disk', { nodes: [2, 3] }, 3000), params: { delayMs: 200 } },
        {
          ...fault(2, 500, 'reconfig', { nodes: [prng.int(1, 3)] }, 2000),
          params: { way: prng.pick(['observe', 'weigh', 'move']), restartedAtChange: 1 },
        },
      ].map((one) => ({ ...one, isScripted: true })),
  },
};

/** A follower and the leader get other ports, also for their clients. No other fault could be verified meanwhile. */
export const movedPorts: Feature = {
  name: 'moved ports',
  nodes: [3],
  settings: (prng) => ({ ...companions(prng), changesMembers: 1 }),
  script: {
    timeLimitMs: 3000,
    faults: (prng) =>
      prng.shuffle(['leader', 'follower'] as const).map((pick, index) => ({
        ...fault(index + 1, 500 + 1000 * index, 'reconfig', { pick }, 700),
        params: { way: 'move', isWhole: prng.chance(500), movesClients: true },
      })),
  },
};
