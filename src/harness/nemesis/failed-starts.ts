/**
 * Many programs exit at their start if a service is down, and count on a supervisor. Such a node is started again when the
 * faults of its services have ended. Once it has served, an exit is a violation as usual.
 */

import { required } from '../../base/assert.ts';
import { sleep, type Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { ServerExit, World } from '../interfaces/world.ts';
import { failureOf } from '../interfaces/world-error.ts';
import { isServingMode, probeMode } from '../world/shared/ensemble.ts';
import type { FaultKinds } from './faults.ts';
import type { Ledger } from './ledger.ts';

const POLL_MS = 100;
/** A program may listen before it connects. So it has served only after a successful operation, or after listening so long. */
const SERVING_NS = 2e9;

/** The kinds of the faults that may keep a node from a service. In a Compose project, those of its connections do so too. */
export function faultsOfServices(kinds: FaultKinds, isCompose: boolean): readonly string[] {
  return [...kinds.values()]
    .filter(({ service, family }) => service ?? (isCompose && family === 'connection'))
    .map(({ name }) => name);
}

interface Options {
  readonly world: World;
  /** All exits so far. */
  readonly exits: readonly ServerExit[];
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
}

export class FailedStarts {
  /** The nodes that wait for their services. The ledger holds them down, so that no fault chooses or starts them. */
  readonly waiting = new Set<number>();
  /** For each exit that is no violation, the kind of the fault that caused it. */
  readonly excuses = new Map<ServerExit, string>();
  readonly #options: Options;
  /** By node: its newest start, until the node has served or exited. */
  readonly #starts = new Map<number, Start>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** True if the node of this injection or probe has exited during its start, and has not been started again. */
  hasEnded(place: object): boolean {
    const node = Reflect.get(place, 'node') as number;
    return this.waiting.has(node) || this.#exitOf(node) !== undefined;
  }

  /** The same, but also true if it has been started again since. */
  hasEndedSince(place: object, timeNs: number): boolean {
    const node = Reflect.get(place, 'node') as number;
    const exits = [...this.excuses.keys()];
    return this.hasEnded(place) || exits.some((exit) => exit.node === node && exit.time >= timeNs);
  }

  /** Call it before a fault chooses its victims, because a node may have exited since the last look. */
  noticeExits(): void {
    for (const node of [...this.#starts.keys()]) this.#notice(node);
  }

  /** Call it for each start of a node after the first. */
  watch(node: number): void {
    const { world, recorder, outageKinds, spawn } = this.#options;
    if (outageKinds.length === 0) return;
    this.#excuse(node);
    const start = { timeNs: world.nowNs(), index: recorder.entries.length };
    this.#starts.set(node, start);
    spawn(this.#follow(node, start));
  }

  /** Ends when the node has served, has exited, or was started again. */
  *#follow(node: number, start: Start): Task {
    const { world } = this.#options;
    let servingSinceNs = Infinity;
    for (;;) {
      yield* sleep(world, POLL_MS);
      if (this.#starts.get(node) === start) this.#notice(node);
      if (this.#starts.get(node) !== start) return;
      if (world.nowNs() - servingSinceNs >= SERVING_NS) break;
      const { mode } = yield* probeMode(world, node);
      servingSinceNs = isServingMode(mode) ? Math.min(servingSinceNs, world.nowNs()) : Infinity;
    }
    this.#starts.delete(node);
  }

  /** The faults of services that were active at some moment from this time on. */
  #outagesSince(timeNs: number): readonly FaultRecord[] {
    const { faults, outageKinds } = this.#options;
    return faults
      .filter(({ state, record }) => state !== 'done' || (record.healVerified ?? -1) >= timeNs)
      .map(({ record }) => record)
      .filter(({ kind }) => outageKinds.includes(kind));
  }

  /** Returns the exit of a node that has not served since its newest start. */
  #exitOf(node: number): ServerExit | undefined {
    const { exits, recorder } = this.#options;
    const start = this.#starts.get(node);
    if (start === undefined) return undefined;
    const isOwn = (entry: { node?: number; time: number }): boolean =>
      entry.node === node && entry.time >= start.timeNs;
    const news = recorder.entries.slice(start.index);
    start.index += news.length;
    if (!news.some((entry) => entry.type === 'ok' && isOwn(entry))) return exits.find(isOwn);
    this.#starts.delete(node);
    return undefined;
  }

  /** Returns true if the node has exited during its start, and a fault of a service explains that. */
  #excuse(node: number): boolean {
    const exit = this.#exitOf(node);
    if (exit === undefined) return false;
    const { timeNs } = required(this.#starts.get(node), 'the start of the node');
    this.#starts.delete(node);
    const outage = this.#outagesSince(timeNs).find(({ requested }) => requested <= exit.time);
    if (outage !== undefined) this.excuses.set(exit, outage.kind);
    return outage !== undefined;
  }

  #notice(node: number): void {
    if (this.#excuse(node)) this.#options.spawn(this.#restartAfterOutage(node));
  }

  *#restartAfterOutage(node: number): Task {
    const { world, ledger, onStarted } = this.#options;
    const down = { action: 'kill', node } as const;
    this.waiting.add(node);
    ledger.acquire('', down);
    while (this.#outagesSince(Infinity).length > 0) yield* sleep(world, POLL_MS);

    const start = ledger.release('', down);
    if (start !== undefined) {
      this.watch(node);
      // A start that fails is reported when the node does not serve.
      yield* failureOf(world.inject(start));
    }
    this.waiting.delete(node);
    if (this.waiting.size === 0) onStarted();
  }
}
