/** A workload: the operations of clients, and the checkers that check their history. */

import { required } from '../../base/assert.ts';
import type { Prng } from '../../base/prng.ts';
import type { Checker } from '../../checker/checker.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Program } from '../../program/program.ts';
import type { Assertion } from '../output/assertion-line.ts';
import type { GeneratedOperations, Plan, PlanClient, PlanOperation } from '../plan/plan.ts';
import type { Entities } from './entities.ts';
import type { Evidence } from './evidence.ts';
import type { Invariant } from './invariant.ts';
import type { Goal } from './result.ts';
import type { ScriptStep } from './script-step.ts';
import type { System } from './system.ts';
import type { Service } from './world.ts';

/** The operations of clients, and the checkers that check their history. `defineWorkload` builds one. */
export interface Workload {
  /** Plans and `--workload` use this name. */
  readonly name: string;
  /** One sentence for `list`. */
  readonly title: string;
  /** The system whose clients run the operations. */
  readonly system: System;
  /** Generates the operations of each client. `workloadParams` is stored in the plan, for `setup`, `final` and the checkers. */
  plan(params: WorkloadParams): Pick<Plan, 'clients' | 'workloadParams'>;
  /** These faults run instead of generated ones. */
  readonly script?: readonly ScriptStep[] | undefined;
  /** Prepares the data before the first operation. A workload without it cannot use a running cluster, which may have old data. */
  setup?(workloadParams: Plan['workloadParams']): Program<void>;
  /** Runs one operation of the plan. */
  operation(operation: PlanOperation, context: OperationContext): Program<OperationResult>;
  readonly clients?: ClientHooks;
  readonly limits?: Limits;
  readonly final: FinalPhase;
  readonly checkers: readonly WorkloadChecker[];
  readonly goals: readonly WorkloadGoal[];
}

/** Functions that replace what a client does around each operation by default. */
export interface ClientHooks {
  /** Generates all operations of a client whose plan only describes them. */
  generate?(
    plan: Pick<Plan, 'seed' | 'cluster'>,
    client: number,
    generated: GeneratedOperations,
    idOffset: number,
  ): Iterable<PlanOperation>;
  /** Present if a run can choose single operations, as its cases do. */
  readonly requests?: RequestSource;
  /** Creates the services that respond to `external` calls, by name. Each run gets new services. */
  services?(): ReadonlyMap<string, Service>;
  /** Runs before the operation. If the time is over first, the operation certainly had no effect. Default: waits for a connection. */
  prepare?(operation: PlanOperation): Program<void>;
  /** Returns true if the client now ends like a killed process, so that a new client runs the next operation. Default: `hasTimedOut`. */
  endsAfter?(operation: PlanOperation, result: OperationResult): boolean;
  /** Returns true for an operation that changes nothing. Default: its name is `read` or `get`. */
  isRead?(f: string): boolean;
  /** Classifies the errors that the workload's own operations return. Stored histories are checked with it too. */
  meaningOf?(error: string): ErrorMeaning | undefined;
  /** In a combined workload, returns the name of the workload that a client's entry belongs to. */
  partOf?(entry: HistoryEntry): string;
}

export type DrawnOperation = Pick<PlanOperation, 'f' | 'key' | 'value'>;

/** What a run has to know to send operations of its own choice. */
export interface RequestSource {
  /** Generates one operation of any kind. */
  draw(
    prng: Prng,
    id: number,
    client: { readonly client: number; readonly node: number },
  ): DrawnOperation;
  /** The references to the entities that the operation needs. */
  referencesOf(operation: DrawnOperation): readonly string[];
  /** The kind of entity that the operation creates. */
  createdBy(f: string): string | undefined;
  isIdempotent(f: string): boolean;
  mayHang(f: string): boolean;
  readonly hasLogin: boolean;
}

/**
 * `idle`: the operation sent no request, for example to release a lock that the client does not hold.
 * `gave-up`: the operation stopped waiting for the system, for example in the queue of a lock.
 */
export type ErrorMeaning = 'idle' | 'gave-up';

export interface Limits {
  /** Milliseconds after which an operation counts as unanswered. Default: 5000. */
  readonly timeoutMs?: number | undefined;
  /** The number of operations that a client runs at once in a burst. Default: 1. */
  readonly pipeline?: number | undefined;
  /** Present if each node has to respond, and each call has to end, while no fault is active. */
  readonly progress?: ProgressLimits | undefined;
  /** Present if the system may do its work late. A simulation lets so many milliseconds pass after the last operation. */
  readonly idleMs?: number | 'default' | undefined;
  /** Present if each kind of operation has to work before the first fault of a default run. */
  readonly firstCalls?: FirstCalls | undefined;
}

export interface FirstCalls {
  /** An operation that still fails after this time shows a mistake in the test. */
  readonly withinMs: number;
  /** A refusal does not show that an operation works, because a wrong path or body of a request is refused too. */
  readonly mustSucceed: boolean;
  /** The first fault comes no earlier, so that errors show which need no fault. */
  readonly calmMs: number;
}

interface ProgressLimits {
  /** Default: at least 60 s. */
  readonly withinMs?: number | undefined;
  /** The limit while an old leader is paused or cut off, and another node leads. Default: `withinMs`. */
  readonly failoverMs?: number | 'never' | undefined;
  /** Present if each call ends within this time, even on a connection that stays silent. */
  readonly callMs?: number | undefined;
}

/**
 * The operations that run on each node after the last heal, usually reads. Only `every-node` requires a success on each node. In the
 * other cases a node may refuse an operation, as long as another node responds to it.
 */
export type FinalPhase = SingleRound | TrialReads | RepeatedRounds;

type FinalOperations = (workloadParams: Plan['workloadParams']) => readonly PlanOperation[];

/** The operations run once. */
interface SingleRound {
  readonly kind: 'every-node' | 'some-node';
  readonly operations: FinalOperations;
  /** Milliseconds without clients before the operations, for systems whose nodes agree only after a while. */
  readonly quietMs?: number | undefined;
}

/**
 * The operations are reads. They are first tried outside the history, until the checkers accept their results or the system has made
 * no progress for `withinMs`. With `until-agreed`, the results are checked only when all nodes return the same.
 */
export interface TrialReads {
  readonly kind: 'until-agreed' | 'until-accepted';
  readonly operations: FinalOperations;
  readonly withinMs: number;
}

/**
 * The operations may change the data, as `drain` does, so they cannot be tried. They are repeated as part of the history, until no
 * write is missing or the system has made no progress for `withinMs`.
 */
interface RepeatedRounds {
  readonly kind: 'repeated';
  readonly operations: FinalOperations;
  readonly quietMs: number;
  readonly withinMs: number;
}

export interface WorkloadChecker extends Checker<Evidence> {
  /** The checker reads `wholeOutput`, so the run keeps every line that the nodes print. */
  readonly readsOutput?: true;
  /** The run evaluates this query, and records its result for the checker. */
  readonly invariant?: Invariant;
  /** The cases compare their outcomes for this checker. It accepts the findings with these names. */
  readonly atomic?: { readonly accepted: readonly string[] };
  /** Finds mistakes in the workload that make the history unfit for this checker. Then no checker runs, and the run proves nothing. */
  mistakesIn?(history: Evidence['history']): readonly string[];
}

/** What runs have to reach, so that a pass means something. */
export type WorkloadGoal =
  /** In every run, each of these kinds of operations succeeds at least once. */
  | { readonly kind: 'success'; readonly operations: readonly string[] }
  /** The same for each kind of operation in the plan. */
  | { readonly kind: 'planned-success' }
  /** Some run of a job reaches the `sometimes` or `reachable` with this message in the tested programs. */
  | { readonly kind: 'assertion'; readonly message: string }
  /** Some run of a job has a count above 0. */
  | {
      readonly kind: 'sometimes';
      readonly name: string;
      countIn(history: Evidence['history']): number;
    }
  /** Goals whose names depend on the run. Each says itself whether the run has to reach it. */
  | { readonly kind: 'derived'; goalsIn(evidence: Evidence): readonly Goal[] };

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
  /** State that a client also keeps when it is opened again, such as its cookies. */
  readonly lasting: Map<string, unknown>;
  readonly entities?: Entities | undefined;
  /** A case decides about the copies of an idempotent request: there are `none`, or another client sends one `elsewhere`. */
  readonly copies?: 'none' | 'elsewhere' | undefined;
  /** Announces a call that has to end, also if the operation times out. The returned function reports its end. */
  readonly beginCall?: (() => () => void) | undefined;
  /** Reports an assertion that the operation has thrown, also after its timeout. */
  readonly assertionFailed?: ((assertion: Assertion) => void) | undefined;
  /** Reports an internal error of a node, also if another attempt succeeds. */
  readonly serverError?: ((error: ServerError) => void) | undefined;
}

/** A response with status 5xx that the test does not expect. */
export interface ServerError {
  readonly node: number;
  /** The method and the path. */
  readonly request: string;
  readonly status: number;
  /** The beginning of the response's text. */
  readonly body?: string;
}

/** The operations that the plan lists for a client, and then the generated ones. */
export function* operationsOf(
  plan: Pick<Plan, 'seed' | 'cluster'>,
  { id, ops, generated }: PlanClient,
  { clients }: Pick<Workload, 'clients'>,
  idOffset = 0,
): Generator<PlanOperation, void> {
  yield* ops;
  if (generated === undefined) return;
  let index = 0;
  for (const operation of required(
    clients?.generate?.(plan, id, generated, idOffset),
    'a generator of operations',
  )) {
    if (index++ >= ops.length) yield operation;
  }
}

/** These operations change nothing, so they can be repeated, and their success is no acknowledgement. */
export function isReading(workload: Pick<Workload, 'clients'> | undefined, f: string): boolean {
  return workload?.clients?.isRead?.(f) ?? (f === 'read' || f === 'get');
}

/** The harness stopped waiting for an operation that had begun. */
export function hasTimedOut({ type, error }: OperationResult): boolean {
  return type === 'info' && error === 'timeout';
}

/** The usual final phase: each operation has to succeed on each node. */
export function onEveryNode(operations: FinalOperations, quietMs?: number): FinalPhase {
  return { kind: 'every-node', operations, quietMs };
}

export function hasTrialReads(final: FinalPhase): final is TrialReads {
  return final.kind === 'until-agreed' || final.kind === 'until-accepted';
}
