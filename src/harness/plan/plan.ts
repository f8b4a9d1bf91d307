/**
 * A plan is a run as data, so that it can be replayed, shrunk and compared. A simulated run depends only on its plan and on the
 * code of the system and the workload.
 */

import * as z from 'zod';
import type { Behaviour, BehaviourStep } from './behaviour.ts';
import { casesSchema } from './case-schema.ts';
import type { PlanCases } from './plan-case.ts';
import { type FaultTarget, type PlanFault, picks, type Trigger } from './plan-fault.ts';
import { HEARTBEAT_KEY } from './stored-keys.ts';

export type { FaultTarget, PlanFault };

export const PLAN_VERSION = 1;

export interface PlanOperation {
  readonly id: string;
  /** Milliseconds after the start of the workload phase; or after the client's previous completion. */
  readonly at?: number;
  readonly after?: number;
  /** After so many milliseconds the client cancels the operation, and goes on with its session. */
  readonly limitMs?: number;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
}

/** Describes operations that the workload generates from the seed while the run needs them. */
export interface GeneratedOperations {
  /** The client has this many at most, including those in its `ops`. */
  readonly count: number;
  /** The number of clients with which the plan was generated. It keeps the ids of their operations apart. */
  readonly clients: number;
  /** The mean pause before an operation. */
  readonly pauseMs: number;
  /** The remainders of the ids do not depend on the client, and the run moves the ids past the existing data. */
  readonly mixesIds?: boolean;
  /** The names that occur in a sample of the first operations. */
  readonly kinds: readonly string[];
  /** The hash of that sample. Through it, a change of the generator changes the hash of the plan. */
  readonly sampleHash: string;
}

export interface PlanClient {
  readonly id: number;
  /** The only node that it can reach, as in a site with one node. Default: all nodes. */
  readonly node?: number;
  readonly ops: readonly PlanOperation[];
  /** Present if `ops` lists only the first operations, or none. */
  readonly generated?: GeneratedOperations;
}

const loads = ['steady', 'bursts', 'light'] as const;

/** A part of the workload phase. It begins when all earlier faults are healed, and the nodes make progress again. */
export interface PlanPhase {
  /** As for a fault. */
  readonly at: number;
  /** In `bursts` the clients save up their pauses, and begin together. */
  readonly load: (typeof loads)[number];
  /** The clients begin no operation for so long at its start. */
  readonly silentMs?: number;
}

/** The nodes, and parameters that only their system reads. */
export interface ClusterSpec {
  /** Without the nodes of `Plan.background`. */
  readonly nodes: number;
  /** The system's heartbeat: within a few of them it notices a loss, and its nodes report their clocks. */
  readonly [HEARTBEAT_KEY]: number;
  /** So many of the last nodes have a copy, but no vote: no majority counts them. Absent: none. */
  readonly observers?: number | undefined;
  /** 1: nodes leave and join while the cluster runs. */
  readonly changesMembers?: number | undefined;
  /** 1: clients dial the nodes by links that can be cut. */
  readonly cutsClients?: number | undefined;
  /** 1: the world prepares for `reset` and `lose-reply`. */
  readonly breaksConnections?: number | undefined;
  /** 1: no proxy is put in front of the nodes for that. Clients would see other ports than the nodes do. */
  readonly keepsClientPorts?: number | undefined;
  /** 1: all connections between nodes end in the harness. See `RealMachines.held`. */
  readonly holdsMessages?: number | undefined;
  readonly [param: string]: number | undefined;
}

/** Within a few heartbeats a system notices a loss, and its nodes report their clocks. */
export const heartbeatMsOf = (cluster: ClusterSpec): number => cluster[HEARTBEAT_KEY];

/** The cluster of a system that has no settings. Its heartbeat only paces the harness. */
export const plainCluster = (nodes: number): ClusterSpec => ({ nodes, [HEARTBEAT_KEY]: 100 });

/** A cluster that its owner runs. The harness starts no nodes there. */
export interface RunningCluster {
  /** `host:port` of each node, for clients. */
  readonly nodes: readonly string[];
  /** The test keeps its data below this path, in a system that has paths. */
  readonly path?: string;
  /**
   * Shell commands that inject and heal faults. `{node}`, `{port}` and `{id}` stand for the node's host, its port and its
   * place in `nodes`, counted from 1. Without `start` a killed node comes back by itself.
   */
  readonly commands: {
    readonly kill?: string;
    readonly start?: string;
    readonly pause?: string;
    readonly resume?: string;
  };
}

/** The ranges (in milliseconds) and chances (per mille) from which the simulator draws. */
export interface SimulationKnobs {
  readonly networkLatencyMs: readonly [number, number];
  /** The latency of the links to a real server, such as PostgreSQL. Default: `networkLatencyMs`. */
  readonly databaseLatencyMs?: readonly [number, number];
  readonly diskLatencyMs: readonly [number, number];
  /** Chunks are cut at random boundaries in so many of 1000 deliveries. */
  readonly splitPerMille: number;
  /** A crash leaves each unflushed write torn or lost in so many of 1000 cases, else written. */
  readonly tornPerMille: number;
  readonly lostPerMille: number;
  /** A server is often busy for up to so long, and then handles all its input in one turn. Absent: each event is a turn. */
  readonly busyMs?: number;
  /** A connection carries so many bytes that its receiver has not read yet. Default: 256 kB. */
  readonly windowBytes?: number;
}

export interface PlanKnobs {
  readonly sessionTimeoutMs: number;
  readonly operationTimeoutMs: number;
  /** Length of the workload phase. */
  readonly timeLimitMs: number;
  /** Without a fault, a node has to answer and a call has to end within this time. Absent: that is not judged. */
  readonly progressMs?: number;
  /** The same for the other nodes, while an old leader is paused or cut off and has a successor. */
  readonly failoverProgressMs?: number;
  readonly simulation: SimulationKnobs;
}

/** The cases of a search that a run tries. Without `cases` and `path`, it tries all. */
export interface PlanSearch {
  readonly name: string;
  /** So many are drawn from the seed. */
  readonly cases?: number;
  /** Only the case with these choices runs. */
  readonly path?: readonly number[];
}

/** A whole run as data: its cluster, the operations of its clients, and its faults. */
export interface Plan {
  readonly v: number;
  readonly seed: string;
  /** A branch is simulated with the seed of its trunk. Its own seed only names it. */
  readonly trunkSeed?: string;
  readonly workload: string;
  /** Parameters that the workload needs again at replay (keys, sizes). */
  readonly workloadParams: Readonly<Record<string, number | string>>;
  readonly cluster: ClusterSpec;
  /** The name of the process of each further node, if the system has processes that serve no requests. */
  readonly background?: readonly string[];
  readonly knobs: PlanKnobs;
  readonly clients: readonly PlanClient[];
  readonly faults: readonly PlanFault[];
  /** Present if the run tries each step of each request before those faults. */
  readonly cases?: PlanCases;
  /** Present if no fault was chosen by the user. The run then ends early when a node is stuck or stays down. */
  readonly phases?: readonly PlanPhase[];
  /** In words: the phases that did not fit into the time limit. */
  readonly omitted?: readonly string[];
  /** Present if a model drives the nodes. The plan then has no clients, no faults and no final phase. */
  readonly behaviour?: Behaviour;
  /** Present if a part of the system runs alone. The cluster, the knobs and the final phase then have no effect. */
  readonly search?: PlanSearch;
  /** Final phase: heal everything, wait so long for a serving ensemble, read everything from everyone. */
  readonly final: {
    readonly settleMs: number;
    readonly timeoutMs: number;
    /** Clients are quiet for so long before the last reads, so that every server learns of every write. */
    readonly quietMs?: number;
    /** A simulation lets so much time pass after the last operation, so that late background work is checked too. */
    readonly idleMs?: number;
    /** It may end that time after so long, if the system stays busy without requests. Default: `idleMs`. */
    readonly minIdleMs?: number;
    /** A server stays down while the clients go on after the heal. The others must serve without it. */
    readonly missing?: number;
    /** So many clients end without closing their sessions, one after the other. Then all are quiet until these must have ended. */
    readonly crashes?: number;
  };
  /** Every server is asked for its mode so often while clients work, and the answers noted in the history. */
  readonly modesEveryMs?: number;
  /** If the noted modes show a leader, it has to change. Otherwise the run is not exercised. */
  readonly owesFailover?: boolean;
  /** After a failover, fresh clients send requests to the leader that is paused or cut off. */
  readonly visitsOldLeaders?: boolean;
  /** Names of the system's goals that the plan aims at. The run reports them also if it misses them. */
  readonly goals?: readonly string[];
  /** Which servers are put under test, where the system has more than one kind. */
  readonly system?: string;
  /** Where its servers are installed, if not at the usual place. */
  readonly systemFolder?: string;
  /** The file that describes the system and the workload, where they are not part of this project. */
  readonly file?: string;
  /** The cluster that is tested, where the harness does not start one. */
  readonly running?: RunningCluster;
  /** Zoo entries applied to the sources before the run. */
  readonly zoo?: readonly string[];
}

/** False for a behaviour and for a search. Their runs have steps in place of a time axis. */
export const isTimed = ({ behaviour, search }: Plan): boolean =>
  (behaviour ?? search) === undefined;

/** Exactly the members of `T`: a new member of a plan does not compile before it has a schema here. */
function object<T>(members: { readonly [K in keyof T]-?: z.ZodType<T[K]> }): z.ZodType<T> {
  return z.strictObject(members) as unknown as z.ZodType<T>;
}

const millis = z.number().nonnegative();
const range = z.tuple([millis, millis]);
const perMille = z.number().int().min(0).max(1000);
const count = z.number().int().positive();
const scalar = z.union([z.number(), z.string()]);

const anyStart = z.strictObject({
  atMs: millis,
  servingWithinMs: millis.optional(),
  insteadOf: z.string().optional(),
});
const hold = z.strictObject({ afterMs: millis, endsInCall: z.boolean().optional() });

const faultSchema = object<PlanFault>({
  id: z.string(),
  kind: z.string(),
  target: z.union([
    z.strictObject({ nodes: z.array(z.number().int()) }),
    z.strictObject({ pick: z.enum(picks) }),
  ]),
  params: z.record(z.string(), z.union([z.number(), z.string(), z.boolean()])),
  start: z.discriminatedUnion('on', [
    anyStart.extend({ on: z.enum(['time', 'script']) }),
    anyStart.extend({ on: z.literal('operation'), operation: z.string() }),
    anyStart.extend({
      on: z.literal('event'),
      when: object<Trigger>({
        act: z.string(),
        node: z.number().int().optional(),
        nth: count,
        withinMs: millis.optional(),
        afterMs: millis.optional(),
      }),
      operation: z.string().optional(),
      branch: z.string().optional(),
    }),
    anyStart.extend({ on: z.literal('write'), withinMs: millis, write: z.string().optional() }),
  ]) as z.ZodType<PlanFault['start']>,
  end: z.discriminatedUnion('on', [
    hold.extend({ on: z.literal('time') }),
    hold.extend({ on: z.literal('takeover'), withinMs: millis }),
    z.strictObject({
      on: z.literal('failover'),
      afterMs: millis,
      withinMs: millis,
      leaderlessMs: millis,
    }),
    z.strictObject({ on: z.literal('script'), afterMs: millis }),
    z.strictObject({ on: z.literal('final') }),
  ]) as z.ZodType<PlanFault['end']>,
  stopsClock: z.boolean().optional(),
}).refine(
  ({ start, end }) => end.on === 'final' || (start.on === 'script') === (end.on === 'script'),
  'a fault that starts on `script` has to end on `script` or `final`, and no other fault can end on `script`',
);

const planSchema = object<Plan>({
  v: z.literal(PLAN_VERSION),
  seed: z.string(),
  trunkSeed: z.string().optional(),
  workload: z.string(),
  workloadParams: z.record(z.string(), scalar),
  cluster: z
    .object({
      nodes: z.number().int().min(1).max(255),
      [HEARTBEAT_KEY]: count,
      observers: count.optional(),
    })
    .catchall(z.number()),
  background: z.array(z.string()).optional(),
  knobs: object<PlanKnobs>({
    sessionTimeoutMs: count,
    operationTimeoutMs: count,
    timeLimitMs: count,
    progressMs: count.optional(),
    failoverProgressMs: count.optional(),
    simulation: object<SimulationKnobs>({
      networkLatencyMs: range,
      databaseLatencyMs: range.optional(),
      diskLatencyMs: range,
      splitPerMille: perMille,
      tornPerMille: perMille,
      lostPerMille: perMille,
      busyMs: millis.optional(),
      windowBytes: count.optional(),
    }),
  }),
  clients: z.array(
    object<PlanClient>({
      id: z.number().int().nonnegative(),
      node: count.optional(),
      ops: z.array(
        object<PlanOperation>({
          id: z.string(),
          at: millis.optional(),
          after: millis.optional(),
          limitMs: count.optional(),
          f: z.string(),
          key: z.string().optional(),
          value: z.unknown().optional(),
        }),
      ),
      generated: object<GeneratedOperations>({
        count,
        clients: count,
        pauseMs: millis,
        mixesIds: z.boolean().optional(),
        kinds: z.array(z.string()),
        sampleHash: z.string(),
      }).optional(),
    }),
  ),
  faults: z.array(faultSchema),
  cases: casesSchema.optional(),
  phases: z
    .array(object<PlanPhase>({ at: millis, load: z.enum(loads), silentMs: millis.optional() }))
    .optional(),
  omitted: z.array(z.string()).optional(),
  behaviour: object<Behaviour>({
    model: z.string(),
    title: z.string(),
    mutant: z.string().optional(),
    scope: z.record(z.string(), z.union([scalar, z.boolean()])),
    start: z.string().optional(),
    holdsDisks: z.boolean().optional(),
    steps: z.array(
      object<BehaviourStep>({
        action: z.string(),
        params: z.record(z.string(), z.unknown()),
        note: z.string().optional(),
        isForbidden: z.boolean().optional(),
      }),
    ),
  }).optional(),
  search: object<PlanSearch>({
    name: z.string(),
    cases: count.optional(),
    path: z.array(z.number().int().nonnegative()).optional(),
  }).optional(),
  final: object<Plan['final']>({
    settleMs: millis,
    timeoutMs: millis,
    quietMs: millis.optional(),
    idleMs: millis.optional(),
    minIdleMs: millis.optional(),
    missing: count.optional(),
    crashes: count.optional(),
  }),
  modesEveryMs: count.optional(),
  visitsOldLeaders: z.boolean().optional(),
  owesFailover: z.boolean().optional(),
  goals: z.array(z.string()).optional(),
  system: z.string().optional(),
  systemFolder: z.string().optional(),
  file: z.string().optional(),
  running: object<RunningCluster>({
    nodes: z.array(z.string()),
    path: z.string().optional(),
    commands: object<RunningCluster['commands']>({
      kill: z.string().optional(),
      start: z.string().optional(),
      pause: z.string().optional(),
      resume: z.string().optional(),
    }),
  }).optional(),
  zoo: z.array(z.string()).optional(),
});

/** The plan that a value from outside is, or what is wrong with it. */
export function checkPlan(value: unknown): { readonly plan: Plan } | { readonly problem: string } {
  const parsed = planSchema.safeParse(value);
  if (parsed.success) return { plan: parsed.data };
  const issue = parsed.error.issues[0];
  const place = issue === undefined || issue.path.length === 0 ? 'it' : issue.path.join('.');
  return { problem: `${place}: ${issue?.message ?? 'unreadable'}` };
}
