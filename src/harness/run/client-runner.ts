/**
 * Runs the operations of one client of the plan, one after another unless its workload pipelines them. An operation that is not
 * answered in time ends as `info`. Its client ends too, like a crashed process: its session is left to expire, and a new process
 * with a new session continues. The same happens if the session was lost.
 */

import { prngStream } from '../../base/prng.ts';
import { all, race, Signal, sleep, type Task, until } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Program, ProgramOutcome } from '../../program/program.ts';
import type { HistoryRecorder } from '../history/history.ts';
import { answerMarks, CANCELLED, type Ending, endingOf } from '../history/outcome.ts';
import { endSession, usesLibrary } from '../interfaces/client-driver.ts';
import { streamsOf } from '../interfaces/machines.ts';
import type { SessionJournal } from '../interfaces/observer.ts';
import {
  hasTimedOut,
  type OperationContext,
  type OperationResult,
  type Workload,
} from '../interfaces/workload.ts';
import { CLIENTS, type World, type WorldClient } from '../interfaces/world.ts';
import { MIN_SERVING_LIMIT_MS } from '../nemesis/long-faults.ts';
import type { Plan, PlanOperation } from '../plan/plan.ts';
import type { NoteAssertion } from './assertion-notes.ts';
import type { EntityPool } from './entity-pool.ts';
import type { Pace } from './pace.ts';
import type { Progress as NodeProgress } from './progress.ts';
import type { ServerErrors } from './server-errors.ts';

export interface RunContext {
  readonly plan: Plan;
  readonly world: World;
  readonly workload: Pick<Workload, 'operation' | 'system'> & Partial<Workload>;
  readonly recorder: HistoryRecorder;
  readonly journal: SessionJournal | undefined;
  /** Gets the id of each operation when its client begins it. */
  readonly begins?: (id: string) => void;
  /** Gets the completion of each operation that ended as `ok`. */
  readonly succeeded?: (entry: HistoryEntry) => void;
  /** Gets each assertion that an operation throws, with the node of its client. */
  readonly assertionFailed?: NoteAssertion | undefined;
  readonly progress?: NodeProgress | undefined;
  readonly idOffset?: number;
  readonly entities?: EntityPool | undefined;
  readonly serverErrors?: ServerErrors | undefined;
  /** Adds a fault of the harness or of the workload. */
  readonly problem: (text: string) => void;
}

export interface RunnerOptions {
  readonly id: number;
  readonly servers: readonly number[];
  /** Nanoseconds on the world's clock to which `at` refers. */
  readonly startNs: number;
  readonly firstProcess: number;
  /** The operations that `work` runs. */
  readonly operations?: Iterator<PlanOperation, void>;
  /** Default: that of the plan. */
  readonly sessionTimeoutMs?: number | undefined;
  /** Default: the pauses of the plan. */
  readonly pace?: Pace;
  /** Several runners of one client share its cookies. */
  readonly lasting?: Map<string, unknown>;
}

/** The parts of an operation's context that a case chooses. */
export type Choices = Partial<Pick<OperationContext, 'entities' | 'copies' | 'prng'>>;

/** The ending of an operation that was not sent, and is not in the history. */
const NO_ENTITY: Ending = { type: 'fail', error: 'no entity exists yet' };

/** The error of the last entry of a client that was killed. */
export const CRASHED = 'crashed';

/** How long the harness waits for the end of a session whose end is not checked. */
export const CLOSE_TIMEOUT_MS = 3000;

/** Within the limit of progress, a silent node is asked by so many clients in turn. */
const CLIENTS_PER_LIMIT = 3;

/** A client that visits a refusing node sends so many operations to that node, and then as many to its own. */
const VISIT_OPERATIONS = 3;

/** Of one operation. */
interface Progress {
  readonly invoke: HistoryEntry;
  /** The client was connected, so that the operation may have had an effect. */
  hasBegun: boolean;
  isDone: boolean;
}

export class ClientRunner {
  readonly #run: RunContext;
  readonly #options: RunnerOptions;
  #client: WorldClient;
  #generation = 0;
  /** Process numbers without an operation. A client needs several only if it pipelines. */
  readonly #processes: number[];
  #underWay = 0;
  /** An operation has ended the client. It is replaced when the others have ended too. */
  #isEnded = false;
  /** The begin of the first operation since the last answer to this client. */
  #silentNs: number | undefined;
  #owedMs = 0;
  /** This operation was taken from `operations`, and has not begun. */
  #next: PlanOperation | undefined;
  /** The operation that is under way. */
  #pending: { readonly sinceNs: number; readonly givenUp: Signal } | undefined;
  /** Operations with `at` come so much later, so that the client does not hurry after it was slowed down. */
  #delayMs = 0;
  /** The node that this client visits instead of its own. See refusing-nodes.ts. */
  #visited: number | undefined;
  #turns = 0;
  readonly #memory = new Map<string, unknown>();
  readonly #lasting: Map<string, unknown>;

  constructor(run: RunContext, options: RunnerOptions) {
    this.#run = run;
    this.#options = options;
    this.#processes = [options.firstProcess];
    this.#lasting = options.lasting ?? new Map();
    this.#client = this.#open();
  }

  get id(): number {
    return this.#options.id;
  }

  get isConnected(): boolean {
    return this.#client.session().state === 'connected';
  }

  #open(): WorldClient {
    const { world, plan, journal } = this.#run;
    const { id, servers, sessionTimeoutMs = plan.knobs.sessionTimeoutMs } = this.#options;
    const label = `client/${id}/${this.#generation++}`;
    return world.connect({
      id,
      servers: this.#visited === undefined ? servers : [this.#visited],
      sessionTimeoutMs,
      label,
      observed: journal?.observer(label),
    });
  }

  #reopen(): void {
    this.#isEnded = false;
    this.#silentNs = undefined;
    this.#client.drop();
    this.#memory.clear();
    this.#client = this.#open();
  }

  /** Continues with the operations of its plan until there are none left, or until `isOver`. The session stays open. */
  *work(isOver: () => boolean): Task {
    const { world, workload } = this.#run;
    for (let op = this.#peek(); op !== undefined && !isOver(); op = this.#peek()) {
      yield* sleep(world, this.#pauseBeforeMs(op));
      if (isOver()) return;
      this.#chooseNode();
      const depth = this.#options.pace?.isBurst() === true ? (workload.limits?.pipeline ?? 1) : 1;
      const batch = this.#take(depth);
      // The pauses of the other operations are saved up, so that the plan lasts.
      for (const other of batch.slice(1)) this.#owedMs += other.after ?? 0;
      yield* batch.length === 1 ? this.runOne(op) : all(batch.map((one) => this.runOne(one)));
    }
  }

  #chooseNode(): void {
    const isTurnOfVisit = this.#turns++ % (2 * VISIT_OPERATIONS) < VISIT_OPERATIONS;
    const node = isTurnOfVisit ? this.#run.progress?.nodeToVisit : undefined;
    if (node === this.#visited) return;
    this.#visited = node;
    this.#reopen();
  }

  #peek(): PlanOperation | undefined {
    this.#next ??= this.#options.operations?.next().value ?? undefined;
    return this.#next;
  }

  /** Returns fewer operations if the client has no more. */
  #take(count: number): PlanOperation[] {
    const taken: PlanOperation[] = [];
    while (taken.length < count) {
      const op = this.#peek();
      if (op === undefined) break;
      taken.push(op);
      this.#next = undefined;
    }
    return taken;
  }

  #pauseBeforeMs({ at, after = 0 }: PlanOperation): number {
    const { pace, startNs } = this.#options;
    const plannedMs =
      at === undefined
        ? (pace?.pauseMs(after + this.#owedMs) ?? after)
        : (startNs - this.#run.world.nowNs()) / 1e6 + at + this.#delayMs;
    this.#owedMs = 0;
    const minPauseMs = pace?.minPauseMs() ?? 0;
    if (minPauseMs > 0 && at !== undefined) this.#delayMs += Math.max(0, minPauseMs - plannedMs);
    return Math.max(minPauseMs, plannedMs);
  }

  /** Runs one operation, records it, and returns how it ended. */
  *runOne(op: PlanOperation, choices = this.#chooseEntities(op)): Task<Ending> {
    if (choices === undefined) return NO_ENTITY;
    const { plan, world, workload } = this.#run;
    const invoke = this.#invoke(op, choices);
    const progress: Progress = { invoke, hasBegun: false, isDone: false };
    this.#run.begins?.(op.id);
    const givenUp = new Signal();
    this.#pending = { sinceNs: world.nowNs(), givenUp };
    const outcome = yield* race(
      runProgram(this.#client, this.#program(op, progress, choices)),
      sleep(world, op.limitMs ?? plan.knobs.operationTimeoutMs),
      givenUp.wait(),
    );
    progress.isDone = true;
    this.#pending = undefined;
    const ending = outcome
      ? endingOf(outcome, progress.hasBegun, workload.system.client.errorOf)
      : this.#timedOut(op, progress.hasBegun);
    this.#complete(op, invoke, ending);
    return ending;
  }

  /** Returns undefined if an entity that the operation needs does not exist. */
  #chooseEntities(op: PlanOperation): Choices | undefined {
    const { plan, workload, entities: pool } = this.#run;
    const references = workload.clients?.requests?.referencesOf(op) ?? [];
    if (references.length === 0) return {};
    const entities = pool?.choose(references, this.id, prngStream(plan.seed, `entities/${op.id}`));
    return entities && { entities };
  }

  #timedOut({ limitMs }: PlanOperation, hasBegun: boolean): Ending {
    if (hasBegun) return { type: 'info', error: limitMs === undefined ? 'timeout' : CANCELLED };
    const reason = usesLibrary(this.#run.workload.system) && { reason: '`open` had not ended' };
    return { type: 'fail', error: 'NotConnected', ...reason };
  }

  /** Ends an operation as its timeout would, if it began at this node before that time. Returns true if it did. */
  giveUp(node: number, beforeNs: number): boolean {
    const pending = this.#pending;
    if (pending === undefined || pending.sinceNs >= beforeNs) return false;
    if (this.#client.session().server !== node) return false;
    pending.givenUp.fire();
    return true;
  }

  *#program(op: PlanOperation, progress: Progress, choices: Choices): Program<OperationResult> {
    const prepare = this.#run.workload.clients?.prepare;
    if (prepare === undefined) yield { call: 'connected' };
    else yield* prepare(op);
    // The operation was given up at this very moment. The history says that it did not happen, so it must not
    // start now.
    if (progress.isDone) return { type: 'fail', error: 'NotConnected' };
    progress.hasBegun = true;
    const { plan, world, workload, progress: watch } = this.#run;
    const label = `op/${op.id}`;
    const client = this.#client;
    return yield* workload.operation(op, {
      client: this.#options.id,
      memory: this.#memory,
      lasting: this.#lasting,
      ...(watch && { beginCall: () => watch.beginCall(progress.invoke) }),
      assertionFailed: (assertion) =>
        this.#run.assertionFailed?.(client.session().server ?? CLIENTS, {
          ...assertion,
          entry: progress.invoke.index,
        }),
      serverError: (error) => this.#run.serverErrors?.add(progress.invoke, error),
      prng: streamsOf(world)?.stream(label) ?? prngStream(plan.seed, label),
      ...choices,
    });
  }

  #invoke(op: PlanOperation, { entities }: Choices = {}): HistoryEntry {
    this.#underWay++;
    const process = this.#processes.pop() ?? this.#run.recorder.newProcess();
    return this.#record(op, process, {
      type: 'invoke',
      ...valueOf(op.value),
      ...(entities && { entities }),
    });
  }

  #record(
    { f, id, key }: PlanOperation,
    process: HistoryEntry['process'],
    facts: Pick<HistoryEntry, 'type' | 'value' | 'error' | 'node' | 'endsClient' | 'entities'>,
  ): HistoryEntry {
    const client = this.#options.id;
    const ofKey = key === undefined ? {} : { key };
    return this.#run.recorder.add({ process, f, client, op: id, ...ofKey, ...facts });
  }

  #complete(op: PlanOperation, invoke: HistoryEntry, ending: Ending): void {
    const { recorder, problem, workload } = this.#run;
    const view = this.#client.session();
    const { type, value = op.value, error, problem: broken, ...facts } = ending;
    const { servers } = this.#options;
    const node = view.server ?? (servers.length === 1 ? servers[0] : undefined);
    const marks = answerMarks(ending, workload);
    const hasAnswer = type === 'ok' || (facts.isAnswered ?? marks.isAnswered) === true;
    this.#silentNs = hasAnswer ? undefined : (this.#silentNs ?? invoke.time);
    const endsClient =
      view.state === 'lost' ||
      this.#isSilentForLong() ||
      (workload.clients?.endsAfter?.(op, ending) ?? hasTimedOut(ending));
    const completion = this.#record(op, invoke.process, {
      type,
      ...valueOf(facts.isVoid === true ? undefined : value),
      ...(error === undefined ? {} : { error }),
      ...(invoke.entities && { entities: invoke.entities }),
      ...marks,
      ...(node === undefined ? {} : { node }),
      ...(view.sessionId === 0n
        ? {}
        : { session: `0x${BigInt.asUintN(64, view.sessionId).toString(16)}` }),
      ...(endsClient ? { endsClient } : {}),
      ...facts,
    });
    if (broken !== undefined) problem(`the operation ${op.f} failed: ${broken}`);
    this.#run.progress?.completed(invoke, completion);
    if (type === 'ok') this.#run.succeeded?.(completion);
    this.#processes.push(type === 'info' ? recorder.newProcess() : (invoke.process as number));
    this.#isEnded ||= endsClient;
    if (--this.#underWay === 0 && this.#isEnded) this.#reopen();
  }

  /** A client library may hang in `open`, or keep a dead connection. So a fresh client asks a node before that is called stuck. */
  #isSilentForLong(): boolean {
    const { plan, world, workload } = this.#run;
    if (!usesLibrary(workload.system) || this.#silentNs === undefined) return false;
    const limitMs = (plan.knobs.progressMs ?? MIN_SERVING_LIMIT_MS) / CLIENTS_PER_LIMIT;
    return world.nowNs() - this.#silentNs >= limitMs * 1e6;
  }

  /** Ends the session in good order, and drops the client. Returns false if there was no response within `timeoutMs`. */
  *close(timeoutMs: number): Task<boolean> {
    const { world, workload } = this.#run;
    const outcome = yield* runAndDrop(world, this.#client, endSession(workload.system), timeoutMs);
    return outcome !== undefined;
  }

  /** Ends as a killed process does. Its session is left to expire. */
  crash(): void {
    const op = { id: `crash-${this.#options.id}`, f: 'final-crash' };
    this.#complete(op, this.#invoke(op), { type: 'info', error: CRASHED });
    this.#client.drop();
  }
}

/** Cancelling the task cancels the program. */
function runProgram(client: WorldClient, program: Program<unknown>): Task<ProgramOutcome> {
  return until((done) => client.run(program, done));
}

/** Runs the last program of a client. Returns undefined if the time is over first. */
export function* runAndDrop(
  world: World,
  client: WorldClient,
  program: Program<unknown>,
  timeoutMs: number,
): Task<ProgramOutcome | undefined> {
  // The program is not cancelled at the timeout, because it ends with its client.
  const outcome = until<ProgramOutcome>((done) => void client.run(program, done));
  try {
    return (yield* race(outcome, sleep(world, timeoutMs))) ?? undefined;
  } finally {
    client.drop();
  }
}

function valueOf(value: unknown): { value?: unknown } {
  return value === undefined ? {} : { value };
}
