/**
 * The main job's plans in which clients meet a server whose data is no longer valid. Random plans seldom have both the order of
 * faults and a client in the right place.
 */
import { prngStream } from '../../../base/prng.ts';
import { generatePlan, type Plan, type Workload } from '../../../harness/index.ts';
import type { PlanFault, PlanOperation } from '../../../harness/plan/plan.ts';
import { zookeeperWithRules } from '../nodes/client-rules.ts';
import { tune } from '../nodes/tuning.ts';
import { type Draw, type JobRequest, type ListedRun, seedOf } from './listed-run.ts';

/** The scripts count on quick elections. */
const quick = { networkLatencyMs: [0.2, 3], diskLatencyMs: [0.5, 8] } as const;

export function staleServerRuns(draw: Draw, { nemesis }: Pick<JobRequest, 'nemesis'>): ListedRun[] {
  return [deposedLeader(draw), interruptedReturn(draw), singleRestore(draw)]
    .filter(({ faults }) => faults.every(({ kind }) => nemesis.includes(kind)))
    .map((plan) => ({ plan }));
}

function scripted(plan: Plan, faults: readonly Omit<PlanFault, 'id' | 'params'>[]): Plan {
  return {
    ...plan,
    knobs: { ...plan.knobs, simulation: { ...plan.knobs.simulation, ...quick } },
    faults: faults.map((fault, place) => ({ ...fault, id: `f${place + 1}`, params: {} })),
  };
}

/**
 * The leader is cut off, and its followers restart. So they have another leader long before `syncLimit` ends the first one.
 * Clients take new sessions to both. No client writes meanwhile, because the old leader would then only wait for that commit.
 */
function deposedLeader(draw: Draw): Plan {
  const workload = {
    ...(draw.workloads.get('protocol') as Workload),
    system: zookeeperWithRules([{ hasClientRules: 1 }]),
  };
  const seed = seedOf(draw.seed, 'stale', 0);
  const size = { nodes: 3, concurrency: 3, timeLimitMs: 7000 };
  const settings = { tickTimeMs: 500, initLimit: 12, syncLimit: 12 };
  const drawn = generatePlan({ ...draw, ...size, seed, workload, settings, nemesis: [] });
  const visit = 'roaming-session';
  const clients = drawn.clients.map(({ id, ops }) => ({
    id,
    ops: [
      ...ops.slice(0, 1),
      ...Array.from(
        { length: 10 },
        (_, turn): PlanOperation => ({ id: `roam-${id}-${turn}`, at: 1250 + 450 * turn, f: visit }),
      ),
    ],
  }));
  const kill = { kind: 'kill', target: { pick: 'follower' }, isScripted: true } as const;
  return scripted(
    {
      ...drawn,
      clients,
      knobs: { ...drawn.knobs, sessionTimeoutMs: 10_000 },
      workloadParams: { ...drawn.workloadParams, onlyVisit: visit },
    },
    [
      {
        at: 1000,
        kind: 'partition-one',
        target: { pick: 'leader' },
        heal: { after: 5500 },
        isScripted: true,
      },
      { ...kill, at: 1100, heal: { after: 300 } },
      { ...kill, at: 1200, heal: { after: 200 } },
    ],
  );
}

/**
 * A leader logs writes alone. It finds the next leader, and is cut off again before its log is truncated. It then serves reads
 * without a leader. Each server has clients that reach no other one.
 */
function interruptedReturn(draw: Draw): Plan {
  const workload = draw.workloads.get('register') as Workload;
  const seed = seedOf(draw.seed, 'stale', 1);
  const size = { nodes: 3, concurrency: 6, timeLimitMs: 9000, calm: 3 };
  const settings = {
    tickTimeMs: 200,
    initLimit: 5,
    syncLimit: 3,
    readOnlyMode: 1,
    hasInterruptedReturn: 1,
  };
  const drawn = generatePlan({ ...draw, ...size, seed, workload, settings, nemesis: [] });
  const clients = drawn.clients.map((client, place) => ({ ...client, node: (place % 3) + 1 }));
  const at = prngStream(seed, 'return').int(300, 600);
  return scripted({ ...drawn, clients }, [
    { at, kind: 'partition-one', target: { pick: 'leader' }, heal: { after: 2000 } },
    {
      at: at + 1900,
      when: { act: 'AcceptedEpochSaved', nth: 1, withinMs: 3000 },
      kind: 'partition-one',
      target: { pick: 'reporter' },
      heal: { after: 5000 },
    },
  ]);
}

/**
 * A single server ends its role for a restore in another way than a member does, and few random plans restore one. Nearly each
 * of its transactions takes several flushes, so the log reaches its size limit between two of them.
 */
function singleRestore(draw: Draw): Plan {
  const workload = draw.workloads.get('counter') as Workload;
  const seed = seedOf(draw.seed, 'stale', 2);
  const size = { nodes: 1, concurrency: 2, timeLimitMs: 600 };
  const settings = { restores: 1, groupBytes: 48, logSizeLimitBytes: 200 };
  const drawn = generatePlan({ ...draw, ...size, seed, workload, settings, nemesis: [] });
  return tune(scripted(drawn, []));
}
