/**
 * Restarts a node that exits by itself, as systemd or Kubernetes would, and notes what each exit means for the verdict:
 *
 * - An exit during a start, while a service has a fault, is excused. The node is restarted after that fault.
 * - A node that exits while all nodes start for the first time is restarted alone. If it exits again, it cannot start at all.
 * - After any other exit the node is restarted with a growing delay, unless it crashes in a loop.
 *
 * The last two rules are only for nodes with `crashes`. Other nodes stay down until the faults are healed.
 *
 * A scheduled process that exits with code 0 has done its work. It rests until its next run.
 */

import type { Prng } from '../../base/prng.ts';
import { Signal, sleep, type Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { CrashPolicy } from '../interfaces/nodes.ts';
import { isServerOfService } from '../interfaces/primitives.ts';
import { type BackgroundProcess, idsUpTo, processOf } from '../interfaces/processes.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { System } from '../interfaces/system.ts';
import { CLIENTS, type ServerExit, type World } from '../interfaces/world.ts';
import { failureOf } from '../interfaces/world-error.ts';
import type { Plan } from '../plan/plan.ts';
import { isServingMode, probeMode, probeModes } from '../world/shared/ensemble.ts';
import type { FaultKinds } from './faults.ts';
import type { Ledger } from './ledger.ts';

const POLL_MS = 100;
/** A program may listen before it connects. So it has served only after a successful operation, or after listening so long. */
const SERVING_NS = 2e9;
/** A background process does not show when it has started, so it gets this long. */
const STARTING_MS = 10_000;
/** The delay of a restart doubles with each crash in a row, between these limits. */
const MIN_DELAY_MS = 100;
const MAX_DELAY_MS = 10_000;
/** So many crashes in a row without a fault are a loop. A node that may crash gets half a minute, in which a lease of its last life can expire. */
const LOOP_CRASHES: Readonly<Record<CrashPolicy, number>> = { reported: 4, allowed: 10 };
/** After so many reported crashes, further faults are not worth their time. */
const ENOUGH_CRASHES = 30;

/** The kinds of the faults that may keep a node from a service. In a Compose project, those of its connections do so too. */
export function faultsOfServices(kinds: FaultKinds, isCompose: boolean): readonly string[] {
  return [...kinds.values()]
    .filter(({ service, family }) => service ?? (isCompose && family === 'connection'))
    .map(({ name }) => name);
}

interface Options {
  readonly plan: Plan;
  readonly world: World;
  readonly system: System;
  readonly recorder: HistoryRecorder;
  readonly ledger: Ledger;
  /** All faults that have begun. */
  readonly faults: readonly { readonly state: string; readonly record: FaultRecord }[];
  /** The result of `faultsOfServices`. Without such kinds, no exit is excused. */
  readonly outageKinds: readonly string[];
  spawn(task: Task): void;
  /** Called when no node waits any more. */
  onStarted(): void;
}

interface Start {
  readonly timeNs: number;
  /** The entries of the history before this index have been looked at. */
  index: number;
  hasSucceeded: boolean;
}

/** The crashes of a node since it last served for `SERVING_NS`. */
interface Streak {
  all: number;
  withoutFault: number;
}

/** A scheduled process between two runs. */
interface Rest {
  readonly lastRunMs: number;
  /** Absent if it does not run again. */
  readonly over?: Signal;
}

const nodeOf = (place: object): number => Reflect.get(place, 'node') as number;

export class Supervisor {
  /** The nodes that wait for a restart, each with its exit. The ledger holds them down, so that no fault chooses or starts them. */
  readonly #down = new Map<number, ServerExit>();
  /** Those of them that are meant to be down. */
  readonly #resting = new Map<number, Rest>();
  /** All exits so far, with what they mean. */
  readonly exits: ServerExit[] = [];
  /** The first exit after which a node, or the process of the clients, is not restarted. */
  finalExit: ServerExit | undefined;
  readonly #options: Options;
  /** By node: its newest start after the first, until the node has served or exited. */
  readonly #starts = new Map<number, Start>();
  readonly #streaks = new Map<number, Streak>();
  readonly #restartedNs = new Map<number, number>();
  /** When each background process last began. */
  readonly #beganNs = new Map<number, number>();
  #firstStartNs = 0;
  #haveAllServed = false;

  constructor(options: Options) {
    this.#options = options;
    options.world.on('exit', (exit) => {
      const { name, schedule } = this.#processOf(exit.node) ?? {};
      if (schedule !== undefined && exit.code === 0 && !exit.isCrash) this.#rest(exit, schedule);
      else this.exits.push(this.#handle(name === undefined ? exit : { ...exit, process: name }));
    });
  }

  /** Call it when the world has launched all nodes for the first time. */
  allLaunched(): void {
    this.#firstStartNs = this.#options.world.nowNs();
  }

  /** True while a node waits for its restart after a failed start or a crash. */
  get isRestarting(): boolean {
    return this.#down.size > this.#resting.size;
  }

  /** Returns a task that ends during the next run of a scheduled process, or undefined unless the node waits for such a run. */
  nextRun(node: number, prng: Prng): Task | undefined {
    const { over, lastRunMs = 0 } = this.#resting.get(node) ?? {};
    if (over === undefined) return undefined;
    const { world } = this.#options;
    function* wait(begun: Signal): Task {
      yield* begun.wait();
      yield* sleep(world, prng.int(0, Math.floor(lastRunMs)));
    }
    return wait(over);
  }

  #processOf(node: number): BackgroundProcess | undefined {
    const { system, plan } = this.#options;
    return processOf(system, plan.cluster.nodes, node);
  }

  #rest(exit: ServerExit, schedule: 'once' | number): void {
    const { world, spawn } = this.#options;
    const { node, time } = exit;
    const lastRunMs = Math.max(0, time - (this.#beganNs.get(node) ?? this.#firstStartNs)) / 1e6;
    const rest = { lastRunMs, ...(schedule !== 'once' && { over: new Signal() }) };
    this.#starts.delete(node);
    this.#streaks.delete(node);
    this.#resting.set(node, rest);
    this.#holdDown(exit);
    if (schedule !== 'once')
      spawn(this.#restart(sleep(world, Math.max(0, schedule - lastRunMs)), exit));
  }

  /** Call it when the first start of all nodes is over. */
  allServe(): void {
    this.#haveAllServed = true;
  }

  /** True if more faults would only add to the crashes that are reported already. */
  get hasSeenEnough(): boolean {
    const isReported = ({ restart, isAllowed }: ServerExit): boolean =>
      restart !== undefined && isAllowed !== true;
    return (
      this.exits.length >= ENOUGH_CRASHES && this.exits.filter(isReported).length >= ENOUGH_CRASHES
    );
  }

  /** True if the node of this injection or probe has exited, at the latest at that time, and has not been restarted. */
  hasEnded(place: object, byNs = Infinity): boolean {
    const exit = this.#down.get(nodeOf(place));
    return exit !== undefined && exit.time <= byNs;
  }

  /** True if the node was down after an exit at any moment from that time on. */
  hasEndedSince(place: object, timeNs: number): boolean {
    return this.hasEnded(place) || (this.#restartedNs.get(nodeOf(place)) ?? -1) >= timeNs;
  }

  /** Call it for each start of a node after the first. */
  watch(node: number): void {
    const { world, recorder, outageKinds, spawn } = this.#options;
    // The fault of a service waits for its server itself.
    if (isServerOfService(node)) return;
    this.#beganNs.set(node, world.nowNs());
    if (outageKinds.length === 0 && !this.#streaks.has(node)) return;
    const start = { timeNs: world.nowNs(), index: recorder.entries.length, hasSucceeded: false };
    this.#starts.set(node, start);
    spawn(this.#processOf(node) ? this.#outlast(node, start) : this.#follow(node, start));
  }

  *#outlast(node: number, start: Start): Task {
    yield* sleep(this.#options.world, STARTING_MS);
    if (this.#starts.get(node) !== start) return;
    this.#starts.delete(node);
    this.#streaks.delete(node);
  }

  /** Ends when the node has served, has exited, or was started again. */
  *#follow(node: number, start: Start): Task {
    const { world } = this.#options;
    let servingSinceNs = Infinity;
    for (;;) {
      yield* sleep(world, POLL_MS);
      if (this.#starts.get(node) !== start) return;
      if (world.nowNs() - servingSinceNs >= SERVING_NS) break;
      if (!this.#streaks.has(node) && this.#hasSucceeded(node, start)) break;
      const { mode } = yield* probeMode(world, node);
      servingSinceNs = isServingMode(mode) ? Math.min(servingSinceNs, world.nowNs()) : Infinity;
    }
    this.#starts.delete(node);
    this.#streaks.delete(node);
  }

  /** True if an operation has succeeded on the node since this start. */
  #hasSucceeded(node: number, start: Start): boolean {
    const news = this.#options.recorder.entries.slice(start.index);
    start.index += news.length;
    start.hasSucceeded ||= news.some((entry) => entry.type === 'ok' && entry.node === node);
    return start.hasSucceeded;
  }

  /** The faults that were active at some moment from this time on. */
  #faultsSince(timeNs: number): readonly FaultRecord[] {
    return this.#options.faults
      .filter(({ state, record }) => state !== 'done' || (record.healVerified ?? -1) >= timeNs)
      .map(({ record }) => record);
  }

  #outageSince(timeNs: number): FaultRecord | undefined {
    return this.#faultsSince(timeNs).find(({ kind }) => this.#options.outageKinds.includes(kind));
  }

  /** Decides what follows the exit, and returns the exit with that decision. */
  #handle(exit: ServerExit): ServerExit {
    const { world, plan, system } = this.#options;
    const { crashes } = system.nodes;
    const { node } = exit;
    this.#resting.delete(node);
    const start = this.#starts.get(node);
    this.#starts.delete(node);
    const hasFailedStart = start !== undefined && !this.#hasSucceeded(node, start);
    const outage = hasFailedStart ? this.#outageSince(start.timeNs) : undefined;
    if (outage !== undefined) {
      this.#restartAfter(this.#endOfOutages(), exit);
      return { ...exit, excuse: outage.kind };
    }
    if (crashes === undefined || node === CLIENTS) return this.#giveUp(exit);

    const permission = crashes === 'allowed' && { isAllowed: true as const };
    const isInBackground = this.#processOf(node) !== undefined;
    if (!this.#haveAllServed && !(isInBackground && permission)) {
      const mayHaveRaced = plan.cluster.nodes > 1 && !isInBackground;
      if (!mayHaveRaced || this.#restartedNs.has(node)) return this.#giveUp(exit);
      this.#restartAfter(this.#turnToStartAlone(node), exit);
      return { ...exit, restart: 'alone', ...permission };
    }

    const streak = this.#streaks.get(node) ?? { all: 0, withoutFault: 0 };
    this.#streaks.set(node, streak);
    streak.all++;
    if (this.#faultsSince(start?.timeNs ?? exit.time).length === 0) streak.withoutFault++;
    if (streak.withoutFault >= LOOP_CRASHES[crashes]) {
      this.#holdDown(exit);
      return this.#giveUp({ ...exit, loopLength: streak.all });
    }
    const delayMs = Math.min(MAX_DELAY_MS, MIN_DELAY_MS * 2 ** (streak.all - 1));
    this.#restartAfter(sleep(world, delayMs), exit);
    return { ...exit, restart: 'delayed', ...permission };
  }

  #giveUp(exit: ServerExit): ServerExit {
    this.finalExit ??= exit;
    return exit;
  }

  *#endOfOutages(): Task {
    do yield* sleep(this.#options.world, POLL_MS);
    while (this.#outageSince(Infinity) !== undefined);
  }

  /** Waits until no other node is starting. Nodes that have failed take turns. */
  *#turnToStartAlone(node: number): Task {
    const { world, plan } = this.#options;
    const nodes = idsUpTo(plan.cluster.nodes);
    // The other nodes may need this one to serve.
    const deadlineNs = world.nowNs() + (plan.final.timeoutMs / 3) * 1e6;
    while (world.nowNs() < deadlineNs) {
      yield* sleep(world, POLL_MS);
      const next = [...this.#down.keys()].find((other) => nodes.includes(other));
      if (next !== node) continue;
      const others = nodes.filter((other) => !this.#down.has(other));
      const responses = yield* probeModes(world, others);
      if (responses.every(({ mode }) => isServingMode(mode))) return;
    }
  }

  #holdDown(exit: ServerExit): void {
    this.#down.set(exit.node, exit);
    this.#options.ledger.acquire('', { action: 'kill', node: exit.node });
  }

  #restartAfter(wait: Task, exit: ServerExit): void {
    this.#holdDown(exit);
    this.#options.spawn(this.#restart(wait, exit));
  }

  *#restart(wait: Task, exit: ServerExit): Task {
    const { world, ledger, onStarted } = this.#options;
    const { node } = exit;
    yield* wait;
    const rest = this.#resting.get(node);
    this.#restartedNs.set(node, world.nowNs());
    // If a fault holds the node down too, its heal starts the node.
    const start = ledger.release('', { action: 'kill', node });
    if (start !== undefined) {
      this.watch(node);
      // A start that fails is reported when the node does not serve.
      yield* failureOf(world.inject(start));
    }
    // The node may have exited again already.
    if (this.#down.get(node) === exit) {
      this.#down.delete(node);
      this.#resting.delete(node);
    }
    rest?.over?.fire();
    if (!this.isRestarting) onStarted();
  }
}
