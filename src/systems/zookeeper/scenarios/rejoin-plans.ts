/**
 * The main job's plans in which several learners need a snapshot at once. The leader sends one at a time through a narrow window,
 * while clients change the tree. In other plans a whole snapshot fits into the window, and is sent in an instant.
 */
import { type Prng, prngStream } from '../../../base/prng.ts';
import { generatePlan, type Workload } from '../../../harness/index.ts';
import type { FaultTarget, PlanFault } from '../../../harness/plan/plan.ts';
import { tune } from '../nodes/tuning.ts';
import { type Draw, type JobRequest, type ListedRun, seedOf } from './listed-run.ts';

/** Two voters of five and the observer. Every quorum has a higher id than these voters, so neither is the first leader. */
const LEARNERS = [1, 2, 6];
const ROUNDS = 3;
const ROUND_MS = 2000;
/** Either end of the last snapshot for server 1 is cut off. */
const CUT_OFF: readonly FaultTarget[] = [{ nodes: [1] }, { pick: 'leader' }];

/** Neither the transactions in memory nor the log serve a learner that was away. */
const settings = {
  commitLogCount: 2,
  snapshotSizeFactor: -1,
  snapshotChunkBytes: 100,
  peerCreditBytes: 200,
  // A learner hears nothing while it waits, so the snapshots of all others must fit into this limit.
  tickTimeMs: 300,
  initLimit: 10,
};

/** A snapshot of the small tree takes many round trips, and far less than `initLimit`. */
const narrow = { windowBytes: 300, networkLatencyMs: [1, 8], diskLatencyMs: [0.5, 8] } as const;
/** These operations send up to a megabyte, which would not pass that window within a session timeout. */
const LARGE = new Set(['blob', 'watch-all']);

export function rejoinRuns(draw: Draw, { nemesis }: Pick<JobRequest, 'nemesis'>): ListedRun[] {
  if (!nemesis.includes('kill')) return [];
  const workload = draw.workloads.get('tree') as Workload;
  const size = { nodes: 6, observers: 1, concurrency: 5, timeLimitMs: (ROUNDS + 1) * ROUND_MS };
  return CUT_OFF.map((target, index) => {
    const seed = seedOf(draw.seed, 'rejoin', index);
    const plan = generatePlan({ ...draw, ...size, seed, workload, settings, nemesis: [] });
    const knobs = { ...plan.knobs, simulation: { ...plan.knobs.simulation, ...narrow } };
    const faults = faultsOf(prngStream(seed, 'rejoin'), target)
      .filter(({ kind }) => nemesis.includes(kind))
      .map((fault, place) => ({ ...fault, id: `f${place + 1}`, params: {} }));
    const clients = plan.clients.map(({ id, ops }) => ({
      id,
      ops: ops.filter(({ f }) => !LARGE.has(f)),
    }));
    return { plan: tune({ ...plan, knobs, clients, faults }) };
  });
}

function faultsOf(prng: Prng, cutOff: FaultTarget): Omit<PlanFault, 'id' | 'params'>[] {
  const kills = Array.from({ length: ROUNDS }, (_, round) => ({
    at: round * ROUND_MS + prng.int(300, 600),
    kind: 'kill',
    target: { nodes: LEARNERS },
    heal: { after: prng.int(400, 800) },
  }));
  const cut = {
    at: (ROUNDS - 1) * ROUND_MS + 600,
    when: { act: 'SyncReceived', node: 1, nth: 1, withinMs: ROUND_MS },
    kind: 'partition-one',
    target: cutOff,
    heal: { after: prng.int(2000, 6000) },
  };
  return [...kills, cut];
}
