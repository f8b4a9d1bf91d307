/**
 * Two data centres whose link is cut, for good or again and again: plans, and what they owe. A client that
 * is answered says which server served it, and a write that was sent and acknowledged within one cut
 * was committed by one side alone.
 */

import { generatePlan } from '../../../src/harness/generate/generator.ts';
import type { Workload } from '../../../src/harness/interfaces/workload.ts';
import type { Plan, PlanOperation } from '../../../src/harness/plan/plan.ts';
import { type RunOutcome, runSimulated } from '../../../src/harness/run/one-run.ts';
import { defaultConfig } from '../../../src/server/core/context/config.ts';
import { electionBoundMs } from '../../../src/server/core/zab/election/fast-leader-election.ts';
import type { JournalRecord } from '../../../src/systems/zookeeper/contract/journal/journal.ts';
import { ensembleOf } from '../../../src/systems/zookeeper/nodes/cluster.ts';
import { workloads } from '../../../workloads/index.ts';
import { timed } from './fault-timing.ts';

/** Milliseconds after the start of the workload. */
export interface Outage {
  readonly atMs: number;
  readonly forMs: number;
  /** Meanwhile the link flaps with that period; 0: it stays cut. */
  readonly periodMs: number;
}

export interface DataCentres {
  readonly workload: string;
  readonly seed: string;
  /** Servers 1 to `first` are the first data centre. */
  readonly first: number;
  readonly second: number;
  readonly timeLimitMs: number;
  /** Pauses of clients are so many times as long as the workload draws them. */
  readonly calm?: number;
  readonly outages: (plan: Plan) => readonly Outage[];
}

/** Not all of what operations take grows with the pauses between them: so many times more are planned. */
const SPARE_OPERATIONS = 5;

export function dataCentresPlan(options: DataCentres): Plan {
  const { workload, seed, first, second, timeLimitMs, calm = 1, outages } = options;
  const plan = generatePlan({
    seed,
    workload: workloads.get(workload) as Workload,
    nemesis: ['none'],
    nodes: first + second,
    concurrency: 4,
    timeLimitMs: Math.ceil((timeLimitMs * SPARE_OPERATIONS) / calm),
    world: 'simulation',
  });
  const slowed = (op: PlanOperation): PlanOperation =>
    op.after === undefined ? op : { ...op, after: op.after * calm };
  return {
    ...plan,
    knobs: { ...plan.knobs, timeLimitMs },
    clients: plan.clients.map(({ id, ops }) => ({ id, ops: ops.map(slowed) })),
    faults: outages(plan).map(({ atMs, forMs, periodMs }, index) => ({
      id: `link-${index}`,
      kind: 'partition-datacenters',
      target: { nodes: Array.from({ length: first }, (_, node) => node + 1) },
      params: { sites: 2, periodMs },
      ...timed(atMs, forMs),
    })),
  };
}

/** After so long with every link open, clients must be served: elected, synchronized, reconnected. */
export function servingBoundMs({ cluster, knobs }: Plan): number {
  const { tickTimeMs, syncLimit, initLimit } = ensembleOf(cluster);
  const { connectTimeoutMs } = defaultConfig;
  const [, delayMs] = knobs.simulation.networkLatencyMs;
  const electionMs = electionBoundMs({ tickTimeMs, syncLimit, connectTimeoutMs }, delayMs);
  return electionMs + initLimit * tickTimeMs + knobs.sessionTimeoutMs;
}

export function runDataCentres(plan: Plan): RunOutcome {
  return runSimulated(plan, workloads.get(plan.workload) as Workload, {
    now: () => Date.now(),
    commit: null,
    maxEvents: 300_000_000,
  });
}

/** Nanoseconds. */
export interface Stretch {
  readonly from: number;
  readonly until: number;
}

/** When the link was cut, and when it was open, from the first cut to the end of the workload. */
export function linkStretches({ recording }: RunOutcome): {
  readonly cut: readonly Stretch[];
  readonly open: readonly Stretch[];
} {
  const cut: Stretch[] = [];
  const open: Stretch[] = [];
  let since: { readonly at: number; readonly isCut: boolean } | undefined;
  const turn = (at: number, isCut: boolean): void => {
    if (since !== undefined) (since.isCut ? cut : open).push({ from: since.at, until: at });
    since = { at, isCut };
  };
  for (const { f, value, time } of recording.history) {
    if (f !== 'partition-datacenters') continue;
    const { step } = value as { readonly step: string };
    if (step === 'applied' || step === 'renewed') turn(time, true);
    if (step === 'suspended' || step === 'healed') turn(time, false);
  }
  turn(recording.workloadNs[1], false);
  return { cut, open };
}

/** A request of a client, from its sending to its answer. Without an answer it lasts for ever. */
export interface Call extends Stretch {
  /** A write that is refused needs a quorum too. */
  readonly isWrite: boolean;
  /** The server that was asked. */
  readonly node: number | undefined;
}

const writeOps: readonly string[] = ['create', 'delete', 'setData', 'setAcl', 'multi', 'close'];

/** Reads the journal of the sessions, because an operation of a workload may send any requests, or none. */
function callsOf({ recording }: RunOutcome): readonly Call[] {
  const calls: Call[] = [];
  const nodes = new Map<string, number | undefined>();
  const open = new Map<string, { until: number }>();
  for (const record of recording.sessions as readonly JournalRecord[]) {
    const { client, time } = record;
    if (record.type === 'connecting') nodes.set(client, record.node);
    if (record.type === 'request') {
      const isWrite = writeOps.includes(record.request.op);
      const call = { from: time, until: Infinity, isWrite, node: nodes.get(client) };
      calls.push(call);
      open.set(`${client} ${record.xid}`, call);
    } else if (record.type === 'reply') {
      const call = open.get(`${client} ${record.xid}`);
      if (call !== undefined) call.until = time;
    }
  }
  return calls;
}

/** By stretch: the writes that were sent and answered within it. */
export function writesWithin(
  outcome: RunOutcome,
  stretches: readonly Stretch[],
): readonly (readonly Call[])[] {
  const writes = callsOf(outcome).filter(({ isWrite }) => isWrite);
  return stretches.map(({ from, until }) =>
    writes.filter((write) => write.from >= from && write.until <= until),
  );
}

/** A request that is sent at the end of a rest may take so long. */
const LAST_ANSWER_NS = 1e9;

/**
 * `owed` counts the stretches with every link open that were long enough to owe service. In `written` of them a write was
 * answered in time. The others are `unserved`, unless no client sent a write and another request was answered in time.
 */
export function unservedRests(outcome: RunOutcome): {
  readonly owed: number;
  readonly written: number;
  readonly unserved: readonly Stretch[];
} {
  const boundNs = servingBoundMs(outcome.plan) * 1e6;
  const rests = linkStretches(outcome)
    .open.filter(({ from, until }) => until - from >= boundNs)
    .map(({ from }) => ({ from, until: from + boundNs }));
  const calls = callsOf(outcome);
  const unserved: Stretch[] = [];
  let written = 0;
  for (const rest of rests) {
    const sent = calls.filter(({ from }) => from >= rest.from && from <= rest.until);
    const writes = sent.filter(({ isWrite }) => isWrite);
    const isInTime = ({ until }: Call): boolean => until <= rest.until + LAST_ANSWER_NS;
    if (writes.some(isInTime)) written++;
    else if (writes.length > 0 || !sent.some(isInTime)) unserved.push(rest);
  }
  return { owed: rests.length, written, unserved };
}
