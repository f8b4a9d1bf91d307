/** The state that the phases of one run share, and all that they record. `judge.ts` decides the verdict. */

import { required } from '../../base/assert.ts';
import { type NodeWord, nodeWordOf } from '../../base/node-word.ts';
import type { TracedEvent } from '../../base/server-core.ts';
import { Signal, start, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { inClauses } from '../../checker/wording.ts';
import { HistoryRecorder } from '../history/history.ts';
import type { TimedEvent } from '../interfaces/evidence.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import type { SessionJournal } from '../interfaces/system-capabilities.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { ServerFiles, World } from '../interfaces/world.ts';
import { mayBeMisconfigured } from '../judge/workload-mistakes.ts';
import { Nemesis } from '../nemesis/nemesis.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording, Unavailability } from '../recording/recording.ts';
import { assertionNotes, type NoteAssertion } from './assertion-notes.ts';
import type { ClientRunner, RunContext } from './client-runner.ts';
import { Progress } from './progress.ts';

/** A workload that fails on every operation must not hide the first reason among many. */
const PROBLEMS_MAX = 20;

/** Ends a run whose reason has been recorded, such as nodes that never served. */
export class EarlyEnd extends Error {
  override readonly name = 'EarlyEnd';
}

export class Run implements RunContext {
  readonly plan: Plan;
  readonly world: World;
  readonly workload: Workload;
  readonly word: NodeWord;
  readonly nodes: readonly number[];
  readonly recorder: HistoryRecorder;
  readonly journal: SessionJournal | undefined;
  readonly progress: Progress | undefined;
  readonly nemesis: Nemesis;
  readonly events = new Map<number, TimedEvent[]>();
  readonly unavailable: Unavailability[] = [];
  /** Why nodes that had exited could not be started after the faults. */
  readonly failedRestarts: string[] = [];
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
  /** A check between two phases has already waited in vain for a write. */
  hasWaitedForWrite = false;
  readonly #problems: string[] = [];
  readonly #wholeOutput: Recording['wholeOutput'];
  readonly #noteAssertion: NoteAssertion;
  #maxLagMs = 0;
  #finalLagMs = 0;
  #isInterrupted = false;
  #endNs: number | undefined;
  #sealed: Pick<Recording, 'files' | 'wires'> | undefined;

  constructor(plan: Plan, world: World, workload: Workload) {
    const { system } = workload;
    const recorder = new HistoryRecorder(world, plan.clients.length);
    const { progressMs } = plan.knobs;
    const watched = { plan, world, workload, recorder, nemesis: () => this.nemesis };
    const progress = progressMs === undefined ? undefined : new Progress(watched, progressMs);

    this.plan = plan;
    this.world = world;
    this.workload = workload;
    this.word = nodeWordOf(plan);
    this.nodes = Array.from({ length: plan.cluster.nodes }, (_, index) => index + 1);
    this.clientNodes = nodesTaking('clients', system, plan.cluster.nodes);
    this.recorder = recorder;
    this.journal = system.journal?.(() => world.nowNs());
    this.progress = progress;
    this.nemesis = new Nemesis({ plan, world, recorder, system, progress, spawn: this.spawn });
    this.#wholeOutput = workload.readsOutput === true ? world.output?.keepWhole() : undefined;
    this.#noteAssertion = assertionNotes(recorder, (text) => this.nemesis.decide(text));
    this.#listen();
  }

  #listen(): void {
    const { world } = this;
    if (world.output !== undefined) world.output.onAssertion = this.#noteAssertion;
    world.onProblem?.(this.problem);
    world.disks?.onEvent((event) => this.note('disk', event));
    for (const node of this.nodes) this.events.set(node, []);
    const readDurable = world.durableFiles && this.workload.system.readsDurableStates?.();
    world.onEvent((event) => {
      if (this.#sealed !== undefined) return;
      const durable = readDurable?.(event, () => world.durableFiles?.(event.node) ?? new Map());
      this.events.get(event.node)?.push(timedEvent(event, world.nowNs(), durable));
    });
  }

  readonly begins = (id: string): void => this.nemesis.operationBegins(id);

  readonly succeeded = (entry: HistoryEntry): void => {
    this.succeededKinds.add(entry.f);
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
    this.problem(`the harness failed: ${text}`);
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
    const lagMs = this.world.takeLagMs();
    this.#maxLagMs = Math.max(this.#maxLagMs, lagMs);
    if (this.isHealing) this.#finalLagMs = Math.max(this.#finalLagMs, lagMs);
  }

  /** Forgets the stalls so far, because they cannot have changed the verdict. */
  forgetLag(): void {
    this.world.takeLagMs();
    this.#maxLagMs = 0;
  }

  /** Keeps these files and the present messages as the evidence of the run, and records no later event. */
  seal(files: Recording['files']): void {
    const wires = this.world.wires?.();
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
    const broken = world.broken?.();
    if (broken !== undefined) this.problem(broken);
  }

  recording(files: ReadonlyMap<number, ServerFiles>): Recording {
    const { world, journal, nemesis } = this;
    const wires = world.wires?.();
    const serviceEnds = world.used?.ends() ?? [];
    const serviceLogs = world.used?.logs;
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
      exits: world.exits().map((exit) => {
        const excuse = nemesis.failedStarts.excuses.get(exit);
        return excuse === undefined ? exit : { ...exit, excuse };
      }),
      ...(serviceEnds.length > 0 && { serviceEnds }),
      ...(serviceLogs !== undefined && serviceLogs.size > 0 && { serviceLogs }),
      logRecords: world.logRecords,
      logs: new Map(this.nodes.map((node) => [node, world.logs(node)])),
      ...(world.output && { output: world.output.lines() }),
      ...(this.#wholeOutput && { wholeOutput: this.#wholeOutput }),
      problems: this.#problems,
      maxLagMs: this.#maxLagMs,
      ...(this.#finalLagMs > 0 && { finalLagMs: this.#finalLagMs }),
      workloadNs: this.workloadNs,
      durationNs: required(this.#endNs, 'the end of the run'),
      ...this.#sealed,
    };
  }
}

/** All entries have the same fields in the same order, so that checkers read hundreds of thousands of them quickly. */
function timedEvent(event: TracedEvent, time: number, durable: unknown): TimedEvent {
  const { v, node, incarnation, n, now, wallMs, act, args, post, cause } = event;
  return { v, node, incarnation, n, now, wallMs, act, args, post, cause, time, durable };
}
