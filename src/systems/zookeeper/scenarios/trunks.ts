/** The short runs from which the main job branches. Together they take each step of the protocol, in each role. */
import { prngStream } from '../../../base/prng.ts';
import {
  type ClusterSpec,
  fastDisks,
  type Scenario,
  type ScriptStep,
} from '../../../harness/doors/basics.ts';
import { contains, factsOf } from '../../../harness/doors/judging.ts';
import type { PairsOf } from '../../../harness/doors/simulation.ts';
import type { TimedEvent } from '../facts/evidence.ts';
import { OBSERVER_MASTER_PORT } from '../nodes/cluster.ts';
import { drawChange } from '../nodes/operator/reconfig.ts';
import { brisk } from './features.ts';
import { idOf, type JobScenario } from './job-scenario.ts';

interface Trunk extends Required<Pick<Scenario, 'name' | 'script'>> {
  readonly nodes?: readonly [number];
  readonly settings?: Partial<ClusterSpec>;
}

/** The leader fails with a proposal under way. */
const atProposal = {
  target: 'reporter',
  atMs: 200,
  when: { act: 'ProposalSent', withinMs: 500 },
} as const;
const expiry: ScriptStep = { fault: 'client-pause', atMs: 100, forMs: 2000 };
const onlySnapshots = { commitLogCount: 1, snapshotSizeFactor: -1, snapCount: 10 };

const trunks: readonly Trunk[] = [
  {
    name: 'a deposed leader truncates its log',
    settings: { logSizeLimitBytes: 100, commitLogCount: 500, readOnlyMode: 1 },
    script: [{ fault: 'partition-one', ...atProposal, forMs: 1300 }],
  },
  {
    name: 'a follower needs a snapshot, and a session expires',
    settings: onlySnapshots,
    script: [{ fault: 'kill', target: 'follower', atMs: 200, forMs: 1000 }, expiry],
  },
  {
    name: 'five servers replace their leader',
    nodes: [5],
    settings: { commitLogCount: 500 },
    script: [{ fault: 'kill', ...atProposal, forMs: 1000 }],
  },
  {
    name: 'a server heals',
    script: [{ fault: 'damage-wipe', target: 'any', atMs: 500, forMs: 0 }],
  },
  ...(['leader', 'follower'] as const).map(
    (target): Trunk => ({
      name: `a reconfiguration concerns the ${target}`,
      script({ prng }) {
        const { target: _, ...params } = drawChange(prng);
        return [{ fault: 'reconfig', target, params, atMs: 200, forMs: 500 }];
      },
    }),
  ),
  {
    name: 'an observer behind a follower loses its leader',
    nodes: [4],
    settings: { observers: 1, observerMasterPort: OBSERVER_MASTER_PORT },
    script: [{ fault: 'kill', ...atProposal, forMs: 500 }],
  },
];

/** Each of these writes often. */
const WORKLOADS = ['register', 'counter', 'queue', 'lock', 'registration', 'unique-ids'];

export function trunkScenarios(seed: string): JobScenario[] {
  const workloads = prngStream(seed, 'trunks').shuffle(WORKLOADS);
  return trunks.map(({ nodes = [3], settings, ...trunk }, index) => ({
    ...trunk,
    id: idOf('trunk', index),
    why: 'Its branches have one more fault each, at one of its events.',
    workloads: [workloads[index % workloads.length] as string],
    nodes,
    concurrency: 3,
    timeLimitMs: 3000,
    calm: 5,
    settings: { ...brisk, ...settings },
    knobs: { sessionTimeoutMs: 1600 },
    simulation: { ...fastDisks, networkLatencyMs: [0.2, 3] },
    final: { crashes: undefined },
  }));
}

/** Each follows another event within the same step of the core, so a fault at it would be the same. */
const REPEATED: readonly TimedEvent['act'][] = ['TxnApplied', 'ProposalAcked', 'ElectionStarted'];

/** A server heals while its damage is open. It reconfigures from the proposal of a change until it serves with the new members. */
export const pairsOf: PairsOf = (events, recording) => {
  const { faults } = factsOf(recording).timeline;
  const all = [...recording.events.values()].flat() as TimedEvent[];
  const changes = all.flatMap(({ act, args }) =>
    act === 'ProposalSent' && args.members !== undefined ? args.zxid : [],
  );
  let isServing = false;
  let isChanging = false;
  return (events as readonly TimedEvent[]).map(({ act, args, post, node, time = 0 }) => {
    if (act === 'Elected') isServing = false;
    if (isServing && 'zxid' in args) isChanging = changes.includes(args.zxid);
    const isHealing = faults.some(
      ({ effects, nodes, held }) =>
        effects.includes('disk') && nodes.includes(node) && contains(held, time),
    );
    const isJoining = !isServing && post.role !== 'looking';
    if (act === 'LeaderEstablished' || act === 'LearnerActivated') isServing = true;
    if (act === 'ClockTicked' || REPEATED.includes(act)) return undefined;
    const state = isHealing
      ? 'healing'
      : isChanging
        ? 'reconfiguring'
        : isJoining && 'synchronizing';
    const role = 'role' in args ? args.role : post.role;
    return `${act}${'mode' in args ? ` ${args.mode}` : ''} while ${role}${state ? ` and ${state}` : ''}`;
  });
};
