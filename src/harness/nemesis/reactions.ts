/** Waits for the system to react: to the workload with writes, to a fault with a new leader, and to a heal with service. Each wait has a limit. */

import { sleep, type Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { DiskWitness } from '../interfaces/machines.ts';
import { isReading, type Workload } from '../interfaces/workload.ts';
import type { World } from '../interfaces/world.ts';
import { awaitServing, groupsLedIn, probeModes } from '../world/shared/ensemble.ts';

const POLL_MS = 250;
const ANSWERED_MS = 1500;
const FIRST_WRITES_MS = 5000;
/** A system that needed time to recover serves for as long again before the next fault, up to this time. */
export const MAX_CALM_MS = 1000;
/** After so many waits of one kind in a row have run out, the run no longer waits in that way. */
const MAX_MISSES = 2;

/** The other nodes count as blocked if none of their writes has succeeded for so long. */
const BLOCKED_MS = 120;
const TAKEOVER_POLL_MS = 50;
/** The other nodes work for so long before the old holder of a lease comes back. */
const AFTER_TAKEOVER_MS = 300;
/** A shorter wait was no lease. */
const MIN_LEASE_MS = 300;
const MAX_TAKEOVERS = 4;

const OPEN_CALL_MS = 500;
/** After so long a call has sent its request. */
const WAITING_MS = 30;
const LAST_ENTRIES = 2000;

export interface ProgressWatch {
  /** A node or a call was stuck, so the run is a violation. */
  readonly isBroken: boolean;
  /** A wait of this length is enough to see whether something is stuck. */
  readonly waitMs: number;
  /** True until each node has answered since that time, and each call from before it has ended. */
  isPending(sinceNs: number): boolean;
  hasAnswered(node: number, sinceNs: number): boolean;
  /** True while the system has failed over under the only open fault, and one of the other nodes has not answered since. */
  readonly isPendingAfterFailover: boolean;
}

interface Watch {
  readonly workload?: Workload | undefined;
  readonly progress: ProgressWatch | undefined;
  /** A node has ended by itself, and is not restarted. */
  hasLostNode(): boolean;
}

export class Reactions {
  readonly #world: World;
  readonly #recorder: HistoryRecorder;
  readonly #missed = { leaders: 0, service: 0 };

  readonly #watch: Watch;
  readonly #takeovers = { count: 0, waitedMs: 0 };

  constructor(world: World, recorder: HistoryRecorder, watch: Watch) {
    this.#watch = watch;
    this.#world = world;
    this.#recorder = recorder;
  }

  /** Returns the first of these nodes that leads one of the groups, or undefined when the time is over. */
  *newLeader(
    candidates: readonly number[],
    groups: readonly string[],
    withinMs: number,
  ): Task<number | undefined> {
    if (candidates.length === 0 || this.#missed.leaders >= MAX_MISSES) return undefined;
    const world = this.#world;
    const deadlineNs = world.nowNs() + withinMs * 1e6;
    for (;;) {
      const responses = yield* probeModes(world, candidates);
      const leader = responses.find((one) => groupsLedIn(one).some((led) => groups.includes(led)));
      if (leader !== undefined) {
        this.#missed.leaders = 0;
        return leader.node;
      }
      if (world.nowNs() >= deadlineNs) break;
      yield* sleep(world, POLL_MS);
    }
    this.#missed.leaders++;
    return undefined;
  }

  /**
   * If the victims block the other nodes, waits until a write of those nodes succeeds, as after the end of a lease. `budgetMs` is
   * for all such waits of the run.
   */
  *takeover(victims: readonly number[], budgetMs: number): Task {
    const world = this.#world;
    const takeovers = this.#takeovers;
    const startNs = world.nowNs();
    const waitedMs = (): number => (world.nowNs() - startNs) / 1e6;
    const isBlocked = (): boolean => {
      const write = this.#recorder.entries.findLast(
        ({ type, f, node }) =>
          type === 'ok' &&
          !isReading(this.#watch.workload, f) &&
          (node === undefined || !victims.includes(node)),
      );
      return write !== undefined && write.time < startNs - BLOCKED_MS * 1e6;
    };
    const mayWait = (): boolean =>
      takeovers.count < MAX_TAKEOVERS && takeovers.waitedMs + waitedMs() < budgetMs;
    while (isBlocked() && mayWait()) yield* sleep(world, TAKEOVER_POLL_MS);

    const wasLease = waitedMs() >= MIN_LEASE_MS;
    if (wasLease) {
      takeovers.count++;
      takeovers.waitedMs += waitedMs();
    }
    yield* sleep(world, wasLease ? AFTER_TAKEOVER_MS : 0);
  }

  /** Waits until a call has been open for a moment, or the time is over. */
  *openCall(): Task {
    const world = this.#world;
    const deadlineNs = world.nowNs() + OPEN_CALL_MS * 1e6;
    const isCallOpen = (): boolean => {
      const recent = this.#recorder.entries.slice(-LAST_ENTRIES);
      const lastOfProcess = new Map(recent.map((entry) => [entry.process, entry]));
      const sentNs = world.nowNs() - WAITING_MS * 1e6;
      return [...lastOfProcess.values()].some((one) => one.type === 'invoke' && one.time <= sentNs);
    };
    while (!isCallOpen() && world.nowNs() < deadlineNs) yield* sleep(world, WAITING_MS);
  }

  /** Waits until all nodes have written to their mounted disks, or the time is over. */
  *firstWrites(disks: DiskWitness): Task {
    const world = this.#world;
    const deadlineNs = world.nowNs() + FIRST_WRITES_MS * 1e6;
    for (;;) {
      const haveAll = yield* disks.haveAllWritten();
      if (haveAll || world.nowNs() >= deadlineNs) return yield* sleep(world, 0);
      yield* sleep(world, POLL_MS);
    }
  }

  /** Waits until all nodes serve and make progress, and clients succeed again, or the time is over. */
  *service(nodes: readonly number[], withinMs: number): Task {
    if (this.#missed.service >= MAX_MISSES) return;
    const world = this.#world;
    const { progress, hasLostNode } = this.#watch;
    const startNs = world.nowNs();
    const waitedMs = (): number => (world.nowNs() - startNs) / 1e6;
    const limitMs = Math.max(withinMs, progress?.waitMs ?? 0);
    const isHopeless = (): boolean =>
      hasLostNode() || progress?.isBroken === true || waitedMs() >= limitMs;

    yield* sleep(world, POLL_MS);
    const { isServing } = yield* awaitServing(world, nodes, limitMs, isHopeless);
    while (isServing) {
      if (progress?.isPending(startNs) !== true && this.#areClientsServed(startNs)) {
        this.#missed.service = 0;
        return yield* sleep(world, Math.min(MAX_CALM_MS, waitedMs()));
      }
      if (isHopeless()) break;
      yield* sleep(world, POLL_MS);
    }
    this.#missed.service++;
  }

  /**
   * Nodes may report their roles before they take requests, so an operation has to succeed. Where none can, as while a lock
   * is held, it is enough that all operations have been answered for a while.
   */
  #areClientsServed(sinceNs: number): boolean {
    const openSinceNs = new Map<number, number>();
    let troubleNs = sinceNs;
    for (const { process, type, time, isAnswered } of this.#recorder.entries) {
      if (process === 'nemesis') continue;
      if (type === 'invoke') {
        openSinceNs.set(process, time);
        continue;
      }
      openSinceNs.delete(process);
      if (time < sinceNs) continue;
      if (type === 'ok') return true;
      if (isAnswered !== true) troubleNs = time;
    }
    const fromNs = this.#world.nowNs() - ANSWERED_MS * 1e6;
    return troubleNs <= fromNs && [...openSinceNs.values()].every((time) => time > fromNs);
  }
}
