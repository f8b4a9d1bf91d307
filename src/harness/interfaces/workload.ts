/** A workload: the operations of clients, and the checkers that judge them. */

import type { Prng } from '../../base/prng.ts';
import type { Checker } from '../../checker/checker.ts';
import type { Program } from '../../program/program.ts';
import type { Assertion } from '../output/assertion-line.ts';
import type { Behaviour, ComparedStep } from '../plan/behaviour.ts';
import type { Plan, PlanClient, PlanOperation } from '../plan/plan.ts';
import type { Evidence } from './evidence.ts';
import type { Goal } from './result.ts';
import type { ScriptStep } from './script-step.ts';
import type { Search } from './search.ts';
import type { System } from './system.ts';
import type { Service, World } from './world.ts';

/** The operations of clients, and the checkers that judge them. `defineWorkload` builds one. All that it inherits is optional. */
export interface Workload extends WorkloadPlans, ClientConduct, WorkloadPhases, WorkloadJudging {
  /** `--workload` chooses it by this name. */
  readonly name: string;
  /** One sentence for `list`. */
  readonly title: string;
  /** The system whose clients run the operations. */
  readonly system: System;
  /** Draws the operations of each client. `workloadParams` is stored in the plan, for `setup`, `final` and the checkers. */
  plan(params: WorkloadParams): {
    readonly clients: readonly PlanClient[];
    readonly workloadParams: Readonly<Record<string, number | string>>;
  };
  /** Runs once, before the first operation. */
  setup(workloadParams: Readonly<Record<string, number | string>>): Program<void>;
  /** Carries out one operation of the plan. */
  operation(operation: PlanOperation, context: OperationContext): Program<OperationResult>;
  /** The operations that run on each node after the last heal, usually reads. */
  final(workloadParams: Readonly<Record<string, number | string>>): readonly PlanOperation[];
  /** A run in which one of these kinds of operations never succeeds is not exercised. */
  readonly owedKinds: readonly string[];
  /** They judge the history. */
  readonly checkers: readonly Checker<Evidence>[];
}

/** Plans other than drawn operations under drawn faults. */
export interface WorkloadPlans {
  /** These faults run instead of drawn ones. */
  readonly script?: readonly ScriptStep[] | undefined;
  /** Present if its plans are behaviours of a model, which the nodes follow step by step. */
  readonly lockstep?: Lockstep;
  /** Present if each of its plans runs one of these searches. */
  readonly searches?: ReadonlyMap<string, Search>;
  /** Its weight among the workloads of many simulated runs. Default: 1. */
  readonly share?: number;
}

/** How clients behave while they run the operations. */
export interface ClientConduct {
  /** Milliseconds after which an operation counts as unanswered; default: 5000. */
  readonly timeoutMs?: number | undefined;
  /** A client goes on after an operation without an answer. Otherwise it ends there, like a crashed process. */
  readonly outlivesTimeouts?: true;
  /**
   * Kinds of operations that end their client, also if they fail, as if its process was killed. A new client does the
   * next operation of the plan.
   */
  readonly killsClient?: readonly string[];
  /** Operation kinds that begin also while the client has no connection, because they only use services. */
  readonly offlineKinds?: readonly string[];
  /** In a burst, a client has so many operations under way at once. Default: 1. */
  readonly pipeline?: number | undefined;
  /** The services that answer `external` calls, by name. They are made anew for each run. */
  services?(): ReadonlyMap<string, Service>;
}

/** What happens before and after the operations. */
export interface WorkloadPhases {
  /** The workload needs an empty cluster, because existing data would look like a violation. */
  readonly needsNewCluster?: boolean;
  /** Milliseconds without clients before the final phase: for systems that agree only after a while. */
  readonly quietMs?: number;
  /**
   * Before the final phase, these reads are repeated until all nodes give the same good answers, or make no progress for `withinMs`.
   * Without reads, the final operations themselves are repeated while writes are missing.
   */
  readonly catchUp?: {
    readonly reads: readonly PlanOperation[];
    readonly withinMs: number;
    /** The nodes need not agree. */
    readonly isUntilAccepted?: true;
  };
  /** A node may refuse an operation of the final phase, as long as another node answers it. */
  readonly mayRefuseFinal?: true;
}

/** What the judge needs beside the checkers. */
export interface WorkloadJudging {
  /** Each kind of operation in the plan must succeed once, as if it were in `owedKinds`. */
  readonly requiresPlannedKinds?: true;
  /**
   * Errors of operations that sent no request to the system, such as the release of a lock that is not held.
   */
  readonly idleErrors?: readonly string[];
  /** Errors of operations that gave up waiting for the system. */
  readonly timeoutErrors?: readonly string[];
  /**
   * Goals that at least one run of a batch should reach: for each name, a function that counts it in the
   * history.
   */
  readonly sometimes?: Readonly<Record<string, (history: Evidence['history']) => number>>;
  /** Messages of `sometimes` and `reachable` in the programs. A job in which one is never reached is not exercised. */
  readonly mustReach?: readonly string[] | undefined;
  /** Further goals, which depend on the plan. A run that misses a required one is not exercised. */
  goals?(evidence: Evidence): readonly Goal[];
  /**
   * Mistakes in the workload itself that a history shows. If there are any, the run proves nothing and the checkers do
   * not run.
   */
  mistakes?(history: Evidence['history']): readonly string[];
  /** Present if each node has to answer, and each call has to end, while no fault is open. The default limit is at least 60 s. */
  readonly progress?:
    | {
        readonly withinMs?: number | undefined;
        /** The limit while an old leader is paused or cut off, and another node leads. Default: the same. */
        readonly failoverMs?: number | 'never' | undefined;
        /** Present if each call ends within this time, also on a connection that is silent for good. */
        readonly callMs?: number | undefined;
      }
    | undefined;
  /** In a combined workload: the name of the workload that a client's entry belongs to. */
  readonly partOf?: (entry: Evidence['history'][number]) => string;
  /** A checker reads `wholeOutput`, so the run keeps every line that the nodes print. */
  readonly readsOutput?: boolean;
}

export interface WorkloadParams {
  readonly concurrency: number;
  readonly nodes: number;
  readonly timeLimitMs: number;
  readonly prng: (label: string) => Prng;
}

/** The result of an operation. An error that it throws becomes `fail` or `info`, as the system classifies it. */
export interface OperationResult {
  /**
   * `fail` for a definite refusal that the workload itself recognises (a lost compare-and-set). `info` if the workload
   * cannot know whether the operation happened.
   */
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: unknown;
  readonly error?: string;
  /**
   * Further facts for the history entry, such as the revision at which it took effect. A fact named `index`, `process`, `f`, `key`,
   * `time`, `client` or `op` ends the run with an error.
   */
  readonly [fact: string]: unknown;
}

export interface OperationContext {
  readonly client: number;
  /** Draws that depend on replies come from the operation's own stream. */
  readonly prng: Prng;
  /** State that a client keeps between its operations (a lock that it holds). Emptied with its session. */
  readonly memory: Map<string, unknown>;
  /** Announces a call that has to end, also if the operation times out. The returned function reports its end. */
  readonly beginCall?: (() => () => void) | undefined;
  /** Reports an assertion that the operation has thrown, also after its timeout. */
  readonly assertionFailed?: ((assertion: Assertion) => void) | undefined;
}

/** Carries out the behaviours of a model. The harness itself imports no model. */
export interface Lockstep {
  /** Returns why the model does not allow the behaviour of this plan, or undefined if it does. */
  mistakeIn(plan: Plan): string | undefined;
  /** Called before the world starts. The result yields each step that has ended, and undefined to let time pass. */
  follow(plan: Plan, world: World): Iterator<ComparedStep | undefined, void>;
  /** Yields shorter behaviours. It is resumed with the number of steps after which each one failed, if it did. */
  shorten(failing: Behaviour): Generator<Behaviour, void, number | undefined>;
}

/** These operations change nothing, so they can be repeated, and their success is no acknowledgement. */
export const isReading = (f: string): boolean => f === 'read' || f === 'get';

/** The kinds of operations that must each succeed in a run of this plan. */
export function requiredKinds(
  { owedKinds, requiresPlannedKinds }: Workload,
  plan: Plan,
): readonly string[] {
  if (requiresPlannedKinds !== true) return owedKinds;
  return [...new Set([...owedKinds, ...plan.clients.flatMap(({ ops }) => ops.map(({ f }) => f))])];
}

/** The other members of a workload that has `lockstep` or `searches`. */
export const withoutClients: Omit<Workload, 'name' | 'title' | 'system'> = {
  plan: () => ({ clients: [], workloadParams: {} }),
  *setup() {},
  operation() {
    throw new Error('This workload has no operations.');
  },
  final: () => [],
  owedKinds: [],
  checkers: [],
};
