/** Waits for the system to react: to the workload with writes, to a fault with a new leader, and to a heal with service. Each wait has a limit. */

import type { HistoryRecorder } from '../history/history.ts';
import { isReading } from '../interfaces/workload.ts';
import type { World } from '../interfaces/world.ts';
import { awaitServing, probeModes } from '../world/shared/ensemble.ts';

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
  /** True while the system has failed over under the only open fault, and one of the other nodes has not answered since. */
  readonly isPendingAfterFailover: boolean;
}

interface Watch {
  readonly progress: ProgressWatch | undefined;
  /** A node has ended by itself. It is not started again before the final phase. */
  hasCrashed(): boolean;
}

export class Reactions {
  readonly #world: World;
  readonly #recorder: HistoryRecorder;
  readonly #missed = { leaders: 0, service: 0 };

  readonly #watch: Watch;
  #takeovers = { count: 0, waitedMs: 0 };

  constructor(world: World, recorder: HistoryRecorder, watch: Watch) {
    this.#watch = watch;
    this.#world = world;
    this.#recorder = recorder;
  }

  /** Calls back with the first of these nodes that leads one of the groups, or with undefined when the time is over. */
  newLeader(
    candidates: readonly number[],
    groups: readonly string[],
    withinMs: number,
    done: (leader: number | undefined) => void,
  ): void {
    const world = this.#world;
    const deadlineNs = world.nowNs() + withinMs * 1e6;
    const look = (): void =>
      probeModes(world, candidates, (_, groupsLedBy) => {
        const leader = candidates.find((node) =>
          groupsLedBy(node).some((one) => groups.includes(one)),
        );
        if (leader === undefined && world.nowNs() < deadlineNs) {
          world.schedule(POLL_MS, look);
          return;
        }
        this.#missed.leaders = leader === undefined ? this.#missed.leaders + 1 : 0;
        done(leader);
      });
    if (candidates.length === 0 || this.#missed.leaders >= MAX_MISSES) done(undefined);
    else look();
  }

  /**
   * Calls back at once, unless the other nodes are blocked by the victims. Then it waits until one of their writes succeeds, as after
   * the end of a lease. `budgetMs` is for all such waits of the run.
   */
  takeover(victims: readonly number[], budgetMs: number, done: () => void): void {
    const world = this.#world;
    const writtenNs = (): number | undefined =>
      this.#recorder.entries.findLast(
        ({ type, f, node = 0 }) => type === 'ok' && !isReading(f) && !victims.includes(node),
      )?.time;
    const startNs = world.nowNs();
    const look = (): void => {
      const { count, waitedMs: earlierMs } = this.#takeovers;
      const waitedMs = (world.nowNs() - startNs) / 1e6;
      const isBlocked = (writtenNs() ?? Infinity) < startNs - BLOCKED_MS * 1e6;
      if (isBlocked && count < MAX_TAKEOVERS && earlierMs + waitedMs < budgetMs) {
        world.schedule(TAKEOVER_POLL_MS, look);
        return;
      }
      const wasLease = waitedMs >= MIN_LEASE_MS;
      if (wasLease) this.#takeovers = { count: count + 1, waitedMs: earlierMs + waitedMs };
      world.schedule(wasLease ? AFTER_TAKEOVER_MS : 0, done);
    };
    look();
  }

  /** Calls back when a call has been waiting for a moment, or when the time is over. */
  openCall(done: () => void, untilNs = this.#world.nowNs() + OPEN_CALL_MS * 1e6): void {
    const nowNs = this.#world.nowNs();
    const last = new Map(
      this.#recorder.entries.slice(-LAST_ENTRIES).map((one) => [one.process, one]),
    );
    const isOpen = [...last.values()].some(
      ({ type, time }) => type === 'invoke' && time <= nowNs - WAITING_MS * 1e6,
    );
    if (isOpen || nowNs >= untilNs) done();
    else this.#world.schedule(WAITING_MS, () => this.openCall(done, untilNs));
  }

  /** Calls back when all nodes have written to their mounted disks, or when the time is over. */
  firstWrites(done: () => void): void {
    const world = this.#world;
    const deadlineNs = world.nowNs() + FIRST_WRITES_MS * 1e6;
    const look = (): void =>
      world.disks?.haveAllWritten?.((haveAll) => {
        if (haveAll || world.nowNs() >= deadlineNs) world.schedule(0, done);
        else world.schedule(POLL_MS, look);
      });
    look();
  }

  /** Calls back when all nodes serve and make progress, and clients succeed again, or when the time is over. */
  service(nodes: readonly number[], withinMs: number, done: () => void): void {
    const world = this.#world;
    const startNs = world.nowNs();
    const waitedMs = (): number => (world.nowNs() - startNs) / 1e6;
    const { progress, hasCrashed } = this.#watch;
    const limitMs = Math.max(withinMs, progress?.waitMs ?? 0);
    const isHopeless = (): boolean =>
      hasCrashed() || progress?.isBroken === true || waitedMs() >= limitMs;
    const look = (isServing: boolean): void => {
      if (isServing && progress?.isPending(startNs) !== true && this.#areClientsServed(startNs)) {
        this.#missed.service = 0;
        world.schedule(Math.min(MAX_CALM_MS, waitedMs()), done);
      } else if (isServing && !isHopeless()) world.schedule(POLL_MS, () => look(true));
      else {
        this.#missed.service++;
        done();
      }
    };
    if (this.#missed.service >= MAX_MISSES) done();
    else world.schedule(POLL_MS, () => awaitServing(world, nodes, limitMs, look, isHopeless));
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
