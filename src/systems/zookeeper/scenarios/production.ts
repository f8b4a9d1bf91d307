/**
 * The main job's scenarios for the runtime that ships: its files, sockets and timers. Their real servers are set up as in production.
 * `obstacle` says why this host cannot mount the disks that lose power and fail.
 */

import { type Prng, prngStream } from '../../../base/prng.ts';
import type { ScriptStep } from '../../../harness/interfaces/script-step.ts';
import { injects } from '../../../harness/nemesis/faults.ts';
import type { PlanOperation } from '../../../harness/plan/plan.ts';
import { whyNoMount } from '../../../harness/world/fuse/mount.ts';
import { defaultConfig } from '../../../server/core/context/config.ts';
import { PLAIN_SERVER, RETAINED_SNAPSHOTS } from '../nodes/production-setup.ts';
import { powerLoss } from './features.ts';
import { idOf, type JobRequest, type JobScenario, seedOf } from './job-scenario.ts';
import { LARGE_NODES, SMALL_NODE, type Writes } from './production-writes.ts';

type Op = Omit<PlanOperation, 'id'>;
type Request = Pick<JobRequest, 'seed' | 'nemesis'>;

/** The operations of a client, and then a fault that begins with the operation `end`. */
interface Stage {
  readonly ops: readonly Op[];
  readonly step: ScriptStep;
  readonly end: Op;
}

const SIGTERM: ScriptStep = { fault: 'kill', params: { graceMs: 10_000 } };
const READ_ALL: Op = { f: 'read-all' };
const SNAPSHOT: Op = { f: 'snapshot', limitMs: 20_000 };
/** After such a pause a server has time to spare, and flushes a small write in its own thread. */
const PAUSE_MS = 25;
const RESTART_LIMIT_MS = 20_000;

const times = (length: number, op: Op): Op[] => Array.from({ length }, () => op);

function write(bytes: number, key = SMALL_NODE): Op {
  return { f: 'write', key, value: { bytes }, after: PAUSE_MS };
}

function pipeline(requests: number, bytes: number): Op {
  return { f: 'pipeline', key: SMALL_NODE, value: { bytes, requests } };
}

function restart(value?: Writes): Op {
  return { f: 'restart', limitMs: RESTART_LIMIT_MS, ...(value && { key: SMALL_NODE, value }) };
}

function fill(prng: Prng, least: number, most: number): Op[] {
  return LARGE_NODES.map((key) => write(prng.int(least, most), key));
}

/**
 * A later flush would hide a wrong one, and so would other servers. So one server loses power directly after each way of flushing.
 * The first flush of each life is that of the new session.
 */
function lives(prng: Prng): Stage[] {
  const small = (count: number): Op[] => times(count, write(prng.int(20, 2000)));
  const medium = prng.int(33_000, 64_000);
  const failing = (fault: string, params = {}): ScriptStep => ({ fault, params, forMs: 250 });
  const error = failing('disk-error', { operation: 'write' });
  const life = (ops: readonly Op[], step = powerLoss, during?: Writes): Stage => ({
    ops,
    step,
    end: restart(during),
  });
  // Each later start has a snapshot to purge, however slow the server's own snapshots are. The tree is still small.
  const snapshots = times(RETAINED_SNAPSHOTS + 1, SNAPSHOT).flatMap((op) => [
    { ...write(20), after: 0 },
    op,
  ]);
  return [
    // The log grows to several megabytes, and the last write needs more preallocated space.
    life([...snapshots, ...fill(prng, 530_000, 800_000)]),
    // The last write is padded with zeros.
    life([READ_ALL, ...small(1)]),
    // The last write is flushed in the server's own thread.
    life(small(3)),
    // Each way of flushing fails. No snapshot is due yet, which could meet the failure before the log does.
    life(small(1), error, { bytes: 100 }),
    life(small(1), error, { bytes: medium }),
    life(small(1), failing('disk-full'), { bytes: 600_000 }),
    // The last write is flushed in another thread. This loss of power also takes what the failures left only in the page cache.
    life([...small(1), write(medium)]),
    // Writes reach the end of the padding, and snapshots begin. The power fails in the middle of a burst.
    life(
      [pipeline(12, 300_000), ...times(12, { ...write(25_000), after: 0 }), pipeline(500, 50)],
      { ...powerLoss, atMs: prng.int(20, 100) },
      { bytes: 9000, requests: 40 },
    ),
    // The server starts from a large snapshot, and cuts its log when it stops.
    life([READ_ALL, ...times(3, pipeline(300, 100))], SIGTERM),
    // All timers are late.
    { ops: [], step: { fault: 'pause', forMs: 500 }, end: READ_ALL },
  ];
}

/** Operations for the time after the heal. */
const REST = 400;

export function restartsScenario(request: Request, obstacle = whyNoMount()): JobScenario {
  const { common, prng, productionSeed } = begin(request, 1);
  const { ops, script } = staged(lives(prng), request, obstacle);
  const isMissed = obstacle !== undefined && request.nemesis.includes(powerLoss.fault);
  return {
    ...common,
    name: 'restarts of one server',
    why: 'A server loses power directly after each way of flushing, and each way fails.',
    timeLimitMs: 4000,
    settings: { tickTimeMs: 200, snapCount: 300, productionSeed },
    script,
    operations: () => ({
      clients: [{ id: 0, ops: numbered(0, [...ops, ...times(REST, write(100))]) }],
    }),
    ...(isMissed && {
      note: `Real servers lost no power, and their disks did not fail: ${obstacle}.`,
    }),
  };
}

export function ensembleScenario(request: Request, obstacle = whyNoMount()): JobScenario {
  const { common, prng, productionSeed } = begin(request, 3);
  const loss = { ...powerLoss, atMs: prng.int(100, 400), awaitsService: true };
  const stages: Stage[] = [
    { ops: [], step: { ...SIGTERM, target: PLAIN_SERVER, forMs: 500 }, end: pipeline(20, 100) },
    { ops: [...fill(prng, 200_000, 400_000), pipeline(60, 3000)], step: loss, end: READ_ALL },
  ];
  const { ops, script } = staged(stages, request, obstacle);
  // Half of the usual tick shortens the run, and the timeouts stay the same.
  const ticks = { tickTimeMs: 250, initLimit: 20, syncLimit: 10 };
  // A server that was away misses more than its leader has in memory, and less than is worth a snapshot.
  const sync = { snapCount: 40, commitLogCount: 10, snapshotSizeFactor: 1000 };
  return {
    ...common,
    name: 'an ensemble as in production',
    why: 'One client reads large answers slowly and two write. A server stops and catches up from a log, then all lose power.',
    timeLimitMs: 3500,
    settings: { ...ticks, ...sync, isAudited: 1, productionSeed },
    script,
    operations: () => ({
      clients: [
        // The large writes go to a server that does not stop.
        { id: 0, node: 3, ops: numbered(0, [...ops, ...times(REST, write(3000, LARGE_NODES[0]))]) },
        { id: 1, ops: numbered(1, times(REST, { f: 'slow-reading', after: 200 })) },
        { id: 2, ops: numbered(2, times(3 * REST, write(100))) },
      ],
    }),
  };
}

/** So many requests carry a little more than a credit. */
const CREDIT = 1080;
const load = (f: string, requests: number, depth: number): Op => ({
  f,
  value: { requests, depth },
});
/** The runtime gives credit back in steps of 16 kB. So a few requests at a time take another way than a burst. */
const steadyLoads: readonly Op[] = [
  load('reads', CREDIT, 1),
  load('reads', 2 * CREDIT, 12),
  load('read-burst', CREDIT, CREDIT),
  load('writes', CREDIT, 10),
  load('writes', 2 * CREDIT, 2 * CREDIT),
];
/** The work decides the length of the run. Only a stalled host reaches this time. */
const STEADY_LIMIT_MS = 600_000;

export function steadyScenario(request: Request): JobScenario {
  const { common, prng, productionSeed } = begin(request, 3, idOf('production', 0));
  // The timeouts are those of the default tick, which would add 18 s to the end of the run.
  const ticks = { tickTimeMs: 500, initLimit: 60, syncLimit: 30, containerCheckMs: undefined };
  const { commitLogCount } = defaultConfig;
  return {
    ...common,
    name: 'steady traffic',
    why: 'Each server has a busy client, whose traffic passes the default credits and queues, and an idle one, which shows stalls.',
    workloads: ['steady'],
    timeLimitMs: STEADY_LIMIT_MS,
    // The default snapCount would take half a million writes.
    settings: { ...ticks, commitLogCount, snapCount: 1000, productionSeed, isSteady: 1 },
    knobs: { sessionTimeoutMs: 10_000, operationTimeoutMs: 60_000 },
    final: { settleMs: 0 },
    script: [],
    operations: () => ({
      clients: [0, 1, 2, 3, 4, 5].map((id) => ({
        id,
        node: (id % 3) + 1,
        ops: numbered(id, id < 3 ? prng.shuffle(steadyLoads) : []),
      })),
    }),
  };
}

interface Begun {
  readonly common: Omit<JobScenario, 'name' | 'why'>;
  readonly prng: Prng;
  readonly productionSeed: number;
}

function begin(request: Request, nodes: number, id = idOf('production', nodes)): Begun {
  const prng = prngStream(seedOf(request, id), 'production');
  return {
    common: { id, workloads: ['production'], nodes: [nodes], concurrency: 1, skipsTuning: true },
    prng,
    productionSeed: prng.int(1, 2 ** 31 - 1),
  };
}

function numbered(client: number, ops: readonly Op[]): PlanOperation[] {
  return ops.map((op, index) => ({ ...op, id: `c${client}-${index}` }));
}

/** The operations of client 0. A stage whose fault is not possible lacks its end too. */
function staged(
  stages: readonly Stage[],
  { nemesis }: Request,
  obstacle: string | undefined,
): { readonly ops: Op[]; readonly script: ScriptStep[] } {
  // Disks fail if the request lets them lose power.
  const hasDisks = obstacle === undefined && nemesis.includes(powerLoss.fault);
  const ops: Op[] = [];
  const script: ScriptStep[] = [];
  for (const stage of stages) {
    ops.push(...stage.ops);
    // A kill still loses all that the server has not handed to the operating system.
    const isReplaced = obstacle !== undefined && stage.step.fault === powerLoss.fault;
    const step = isReplaced ? { ...stage.step, fault: 'kill', params: {} } : stage.step;
    if (!(injects(step.fault, 'kill', 'pause') ? nemesis.includes(step.fault) : hasDisks)) continue;
    script.push({ target: 'all', forMs: 0, ...step, withOperation: `c0-${ops.length}` });
    ops.push(stage.end);
  }
  return { ops, script };
}
