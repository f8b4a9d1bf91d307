/** The state that the phases of one run share, and all that they record. `judge.ts` decides the verdict. */

import { required } from '../../base/assert.ts';
import { type NodeWord, nodeWordOf } from '../../base/node-word.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import { Signal, start, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { inClauses } from '../../checker/wording.ts';
import { HistoryRecorder } from '../history/history.ts';
import type { Stall, TimedEvent } from '../interfaces/evidence.ts';
import { hasOutput } from '../interfaces/machines.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import { observerOf, type SessionJournal } from '../interfaces/observer.ts';
import { allNodesOf, idsUpTo } from '../interfaces/processes.ts';
import { asWorkload, type Runnable, type Searches } from '../interfaces/runnable.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { Remains, World } from '../interfaces/world.ts';
import { mayBeMisconfigured } from '../judge/workload-mistakes.ts';
import { Nemesis } from '../nemesis/nemesis.ts';
import type { TimedOutput } from '../output/timed-output.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording, Unavailability } from '../recording/recording.ts';
import { HarnessError } from '../support/harness-error.ts';
import { collectOutput } from '../world/shared/listeners.ts';
import { assertionNotes, type NoteAssertion } from './assertion-notes.ts';
import type { ClientRunner } from './client-runner.ts';
import { EntityPool } from './entity-pool.ts';
import { Progress, STALL_MS } from './progress.ts';
import { ServerErrors } from './server-errors.ts';

/** Timers are that late also on an idle machine. */
const MIN_STALL_MS = 5;

/** A workload that fails on every operation must not hide the first reason among many. */
const PROBLEMS_MAX = 20;

/** Ends a run whose reason has been recorded, such as nodes that never served. */
export class EarlyEnd extends Error {
  override readonly name = 'EarlyEnd';
}

/** A run in a world, with or without clients. */
export type AnyRun = Run<Exclude<Runnable, Searches>>;

export class Run<Driver extends Exclude<Runnable, Searches> = Workload> {
  readonly plan: Plan;
  readonly world: World;
  readonly workload: Driver;
  /** See `Preparation.filesFolder`. */
  readonly filesFolder: string | undefined;
  readonly word: NodeWord;
  /** The serving nodes. */
  readonly nodes: readonly number[];
  /** With the nodes of background processes. */
  readonly allNodes: readonly number[];
  readonly recorder: HistoryRecorder;
  readonly journal: SessionJournal | undefined;
  readonly progress: Progress | undefined;
  readonly serverErrors: ServerErrors;
  readonly nemesis: Nemesis;
  readonly entities = new EntityPool();
  readonly events = new Map<number, TimedEvent[]>();
  readonly unavailable: Unavailability[] = [];
  /** Why nodes that had exited could not be started after the faults. */
  readonly failedRestarts: string[] = [];
  /** The nodes that have written to a service during their first start, if several started together. */
  readonly writersAtStart = new Set<number>();
  /** The clients of the plan whose sessions are open. */
  readonly runners: ClientRunner[] = [];
  /** The kinds of operations that have succeeded, also as reads outside the history. */
  readonly succeededKinds = new Set<string>();
  /** Fires when the run has to end at once: after an interrupt, or after a failure of a background task. */
  readonly aborted = new Signal();
  /** The nodes that take clients. If some stay down after the faults, it has only the others. */
  clientNodes: readonly number[];
  /** For the status line. */
  waitingFor: string | undefined;
  /** The start and the end of the workload phase. While that phase lasts, the end is the planned one. */
  workloadNs: readonly [number, number] = [0, 0];
  isHealing = false;
  /** The generated operations add it to their ids, so that their values differ from the existing data. */
  idOffset = 0;
  /** A check between two phases has already waited in vain for a write. */
  hasWaitedForWrite = false;
  readonly #problems: string[] = [];
  readonly #output: TimedOutput | undefined;
  readonly #wholeOutput: Recording['wholeOutput'];
  readonly #noteAssertion: NoteAssertion;
  #maxLagMs = 0;
  #finalLagMs = 0;
  readonly #stalls: Stall[] = [];
  #lagTakenNs = 0;
  #broken: string | undefined;
  #isInterrupted = false;
  #endNs: number | undefined;
  #sealed: Pick<Recording, 'files' | 'wires'> | undefined;

  constructor(plan: Plan, world: World, workload: Driver, filesFolder?: string) {
    const { system } = workload;
    const recorder = new HistoryRecorder(world, plan.clients.length);
    const { progressMs } = plan.knobs;
    const withClients = asWorkload(workload);
    const watched = { plan, world, recorder, nemesis: () => this.nemesis };
    const progress =
      progressMs === undefined || withClients === undefined
        ? undefined
        : new Progress({ ...watched, workload: withClients }, progressMs);
    const readsOutput = withClients?.checkers.some((checker) => checker.readsOutput);

    this.plan = plan;
    this.world = world;
    this.workload = workload;
    this.filesFolder = filesFolder;
    this.word = nodeWordOf(plan);
    this.nodes = idsUpTo(plan.cluster.nodes);
    this.allNodes = allNodesOf(system, plan.cluster.nodes);
    this.clientNodes = nodesTaking('clients', system, plan.cluster.nodes);
    this.recorder = recorder;
    this.journal = observerOf(system, 'sessions')?.journal(() => world.nowNs());
    this.progress = progress;
    this.serverErrors = new ServerErrors({
      ...watched,
      disturbedUntilNs: () => this.#disturbedUntilNs(),
    });
    this.nemesis = new Nemesis({
      plan,
      world,
      recorder,
      system,
      workload: withClients,
      progress,
      spawn: this.spawn,
    });
    this.#output = hasOutput(world) ? collectOutput(world) : undefined;
    this.#wholeOutput = readsOutput === true ? this.#output?.keepWhole() : undefined;
    this.#noteAssertion = assertionNotes(recorder, (text) => this.nemesis.decide(text));
    this.#listen();
  }

  #listen(): void {
    const { world } = this;
    if (this.#output !== undefined) this.#output.onAssertion = this.#noteAssertion;
    world.on('problem', this.problem);
    world.on('broken', (reason) => {
      this.#broken = reason;
    });
    world.on('disk', (event) => this.note('disk', event));
    for (const node of this.allNodes) this.events.set(node, []);
    const durableStateAt = this.#durableStates();
    world.on('protocol', (event) => {
      if (this.#sealed !== undefined) return;
      this.events.get(event.node)?.push(timedEvent(event, world.nowNs(), durableStateAt?.(event)));
    });
  }

  /** Only a simulation of cores can tell what a loss of power at an event would leave on the disk. */
  #durableStates(): ((event: TracedEvent) => unknown) | undefined {
    const { machines } = this.world;
    if (machines.kind !== 'cores') return undefined;
    const read = observerOf(this.workload.system, 'durable-states')?.reader();
    return read && ((event) => read(event, () => machines.durableFiles(event.node)));
  }

  /** A crash, the restart of a service, and a host that stands still disturb the nodes as a fault does. */
  #disturbedUntilNs(): number | undefined {
    const { world, nemesis } = this;
    if (nemesis.isDisturbing) return Infinity;
    if (world.services?.ends().some(({ state }) => state.startsWith('restart'))) return Infinity;
    this.takeLag();
    const ends = [
      ...nemesis.records.map(({ requested, healVerified }) => healVerified ?? requested),
      ...nemesis.supervisor.exits.map(({ time }) => time),
      ...this.#stalls.filter(({ lagMs }) => lagMs >= STALL_MS).map(({ until }) => until),
    ];
    return ends.length === 0 ? undefined : Math.max(...ends);
  }

  readonly begins = (id: string): void => this.nemesis.operationBegins(id);

  readonly succeeded = (entry: HistoryEntry): void => {
    this.succeededKinds.add(entry.f);
    this.entities.add(entry);
    this.serverErrors.succeeded(entry);
    this.nemesis.operationSucceeded(entry);
  };

  readonly assertionFailed: NoteAssertion = (node, assertion) => {
    if (this.#endNs === undefined) this.#noteAssertion(node, assertion);
  };

  readonly problem = (text: string): void => {
    const problems = this.#problems;
    if (problems.length < PROBLEMS_MAX && !problems.includes(text)) problems.push(text);
  };

  /** Starts a task in the background. It ends with the timers of the world. If it fails, the run ends and proves nothing. */
  readonly spawn = (task: Task<unknown>): void => {
    start(task, (outcome) => {
      if (outcome.state === 'failed') this.fail(outcome.error);
    });
  };

  /** Ends the run because of an error that nothing has expected. */
  fail(error: unknown): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : messageOf(error);
    // An error that knows its cause is about the test or the host, so the stack would not help.
    const isExplained = error instanceof HarnessError && error.why !== undefined;
    this.problem(isExplained ? `${error.message}: ${error.why}` : `the harness failed: ${text}`);
    this.aborted.fire();
  }

  interrupt(): void {
    if (this.#endNs !== undefined) return;
    this.#isInterrupted = true;
    this.aborted.fire();
  }

  get hasProblem(): boolean {
    return this.#problems.length > 0;
  }

  /** The world or one of its services has failed, so the run cannot go on. */
  get isBroken(): boolean {
    return this.#broken !== undefined || this.world.services?.failure() !== undefined;
  }

  /** The run cannot pass any more. */
  get hasFailed(): boolean {
    return this.hasProblem || this.unavailable.length > 0;
  }

  /** Adds an entry of the harness to the history. */
  note(f: string, value: unknown): void {
    this.recorder.add({ process: 'nemesis', type: 'info', f, value });
  }

  /** Before the first fault, the cause may be a mistake in the description of the system. */
  noteUnavailable(phase: Unavailability['phase'], ...clauses: readonly string[]): void {
    const wording = inClauses(...clauses);
    if (phase !== 'final' && mayBeMisconfigured(this.plan, this.workload.system))
      this.problem(wording.message);
    else this.unavailable.push({ phase, ...wording, time: this.world.nowNs() });
  }

  *waitFor<T>(what: string, task: Task<T>): Task<T> {
    this.waitingFor = what;
    try {
      return yield* task;
    } finally {
      this.waitingFor = undefined;
    }
  }

  /** Records the longest stall of the harness since the last call. */
  takeLag(): void {
    const lagMs = this.#noteStall();
    this.#maxLagMs = Math.max(this.#maxLagMs, lagMs);
    if (this.isHealing) this.#finalLagMs = Math.max(this.#finalLagMs, lagMs);
  }

  /** Forgets the stalls so far, because they cannot have changed the verdict. */
  forgetLag(): void {
    this.#noteStall();
    this.#maxLagMs = 0;
  }

  #noteStall(): number {
    const lagMs = takeLagMs(this.world);
    const until = this.world.nowNs();
    if (lagMs >= MIN_STALL_MS) this.#stalls.push({ from: this.#lagTakenNs, until, lagMs });
    this.#lagTakenNs = until;
    return lagMs;
  }

  /** Keeps these files and messages as the evidence of the run, and records no later event. */
  seal(files: Recording['files'], wires: Recording['wires']): void {
    this.#sealed = { files, ...(wires && { wires: { ...wires, events: [...wires.events] } }) };
  }

  /** Call it before the world is stopped. */
  end(): void {
    const { world } = this;
    this.#endNs = world.nowNs();
    const [startNs] = this.workloadNs;
    if (startNs > 0 && !this.isHealing) this.workloadNs = [startNs, this.#endNs];
    // A stall may have ended the last wait just now.
    if (this.isHealing) this.takeLag();
    else this.#noteStall();
    const failure = world.services?.failure();
    if (failure !== undefined) this.problem(failure);
  }

  recording({ files, logs, logRecords, wires, error }: Remains): Recording {
    const { world, journal, nemesis } = this;
    if (this.#broken !== undefined) this.problem(this.#broken);
    if (error !== undefined) this.problem(`the world could not be stopped cleanly: ${error}`);
    const serviceEnds = world.services?.ends() ?? [];
    const serviceLogs = world.services?.logs;
    return {
      ...(this.#isInterrupted && { isInterrupted: true }),
      isSimulated: world.name === 'simulation',
      ...(wires && { wires }),
      history: this.recorder.entries,
      ...(journal && { sessions: journal.records }),
      events: this.events,
      files,
      faults: nemesis.records,
      unavailable: this.unavailable,
      exits: [...nemesis.supervisor.exits],
      ...(serviceEnds.length > 0 && { serviceEnds }),
      ...(serviceLogs !== undefined && serviceLogs.size > 0 && { serviceLogs }),
      logRecords,
      logs: new Map(this.allNodes.map((node) => [node, logs.get(node) ?? []])),
      ...(this.#output && { output: this.#output.lines() }),
      ...(this.#wholeOutput && { wholeOutput: this.#wholeOutput }),
      problems: this.#problems,
      maxLagMs: this.#maxLagMs,
      ...(world.name !== 'simulation' && { stalls: this.#stalls }),
      ...(this.#finalLagMs > 0 && { finalLagMs: this.#finalLagMs }),
      workloadNs: this.workloadNs,
      durationNs: required(this.#endNs, 'the end of the run'),
      ...this.#sealed,
    };
  }
}

/** Simulated time stands still while the harness works. */
function takeLagMs({ machines }: World): number {
  return 'takeLagMs' in machines ? machines.takeLagMs() : 0;
}

/** All entries have the same fields in the same order, so that checkers read hundreds of thousands of them quickly. */
function timedEvent(event: TracedEvent, time: number, durable: unknown): TimedEvent {
  const { v, node, incarnation, n, now, wallMs, act, args, post, cause } = event;
  return { v, node, incarnation, n, now, wallMs, act, args, post, cause, time, durable };
}
