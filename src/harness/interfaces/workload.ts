/**
 * A workload: the operations of clients and the checkers that judge them. Workloads use only the public API.
 */

import type { Prng } from '../../base/prng.ts';
import type { Checker } from '../../checker/checker.ts';
import type { Program } from '../../program/program.ts';
import type { Behaviour, ComparedStep } from '../plan/behaviour.ts';
import type { Plan, PlanClient, PlanOperation } from '../plan/plan.ts';
import type { Evidence } from './evidence.ts';
import type { Goal } from './result.ts';
import type { ScriptStep } from './script-step.ts';
import type { Search } from './search.ts';
import type { System } from './system.ts';
import type { Service, World } from './world.ts';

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

/** The operations of clients, and the checkers that judge them. */
export interface Workload {
  readonly name: string;
  /** One sentence for `list`. */
  readonly title: string;
  /** Of many simulated runs it gets so many times more than others; default: 1. */
  readonly share?: number;
  /** The system whose clients run the operations. */
  readonly system: System;
  /** Expanded into the plan. */
  plan(params: WorkloadParams): {
    readonly clients: readonly PlanClient[];
    readonly workloadParams: Readonly<Record<string, number | string>>;
  };
  /** These faults run instead of drawn ones. */
  readonly script?: readonly ScriptStep[] | undefined;
  /** Present if its plans are behaviours of a model. */
  readonly lockstep?: Lockstep;
  /** Present if each of its plans runs one of these searches. */
  readonly searches?: ReadonlyMap<string, Search>;
  /** Runs once, before the first operation. */
  setup(workloadParams: Readonly<Record<string, number | string>>): Program<void>;
  /** The workload needs an empty cluster, because existing data would look like a violation. */
  readonly needsNewCluster?: boolean;
  operation(operation: PlanOperation, context: OperationContext): Program<OperationResult>;
  /** Operations that the final phase runs against each server in turn. */
  final(workloadParams: Readonly<Record<string, number | string>>): readonly PlanOperation[];
  /** Milliseconds without clients before the final phase: for systems that agree only after a while. */
  readonly quietMs?: number;
  /** Before the final phase, these reads are repeated until all nodes give the same answers, for at most `withinMs`. */
  readonly catchUp?: { readonly reads: readonly PlanOperation[]; readonly withinMs: number };
  /** A node may refuse an operation of the final phase, as long as another node answers it. */
  readonly mayRefuseFinal?: true;
  /** Milliseconds after which an operation counts as unanswered; default: 5000. */
  readonly timeoutMs?: number | undefined;
  /** The services that answer `external` calls, by name. They are made anew for each run. */
  services?(): ReadonlyMap<string, Service>;
  /** Operation kinds that must each have succeeded at least once. */
  readonly owedKinds: readonly string[];
  /** The same holds for each kind that the plan has. */
  readonly requiresPlannedKinds?: true;
  /**
   * Errors of operations that sent no request to the system, such as the release of a lock that is not held.
   */
  readonly idleErrors?: readonly string[];
  /**
   * Kinds of operations that end their client, also if they fail, as if its process was killed. A new client does the
   * next operation of the plan.
   */
  readonly killsClient?: readonly string[];
  /** A client goes on after an operation without an answer. Otherwise it ends there, like a crashed process. */
  readonly outlivesTimeouts?: true;
  /** Operation kinds that begin also while the client has no connection, because they only use services. */
  readonly offlineKinds?: readonly string[];
  /** Errors of operations that gave up waiting for the system. */
  readonly timeoutErrors?: readonly string[];
  /**
   * Goals that at least one run of a batch should reach: for each name, a function that counts it in the
   * history.
   */
  readonly sometimes?: Readonly<Record<string, (history: Evidence['history']) => number>>;
  /** Further goals, which depend on the plan. A run that misses a required one is not exercised. */
  goals?(evidence: Evidence): readonly Goal[];
  /**
   * Mistakes in the workload itself that a history shows. If there are any, the run proves nothing and the checkers do
   * not run.
   */
  mistakes?(history: Evidence['history']): readonly string[];
  /** In a combined workload: the name of the workload that a client's entry belongs to. */
  readonly partOf?: (entry: Evidence['history'][number]) => string;
  /** A checker reads `wholeOutput`, so the run keeps every line that the nodes print. */
  readonly readsOutput?: boolean;
  readonly checkers: readonly Checker<Evidence>[];
}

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
