/**
 * Lets a kill wait for a rare write of a node to a service, such as the first of two commands with which a timer takes a lease. A kill
 * at a random moment almost never falls between the two. So the run counts the kinds of writes, and gives each kind one kill, the
 * rarest first.
 */
import { race, sleep, type Task, until } from '../../base/task.ts';
import type { World } from '../interfaces/world.ts';
import type { WriteStart } from '../plan/plan-fault.ts';
import type { PlanClock } from './plan-clock.ts';

/** A kind that has come within this time is expected again soon, so more frequent kinds wait for it. */
const RECENT_MS = 2000;
/** After so long a kind gets another kill. That may remove the holder of a lease, whose successor then sends the awaited write. */
const PATIENCE_MS = 6000;
const POLL_MS = 100;
/** Statements with generated names could make any number of kinds. Further ones are ignored. */
const MOST_KINDS = 1000;
const KIND_CHARACTERS = 200;

export interface StruckWrite {
  readonly node: number;
  /** It begins with the name of the service. */
  readonly kind: string;
}

interface Tally {
  count: number;
  kills: number;
  lastNs: number;
}

interface Waiter {
  readonly start: WriteStart;
  readonly isBlocked: () => boolean;
  waitedMs: number;
  fire?: (write: StruckWrite) => void;
}

const isRarer = (one: Tally, other: Tally): boolean =>
  (one.kills - other.kills || one.count - other.count) < 0;

export class RareWrites {
  readonly #world: World;
  readonly #clock: PlanClock;
  readonly #isClosed: () => boolean;
  readonly #tallies = new Map<string, Tally>();
  readonly #waiters = new Set<Waiter>();
  /** The time of all waits so far. */
  #waitedMs = 0;

  /** `isClosed` returns true when no further fault may begin. */
  constructor(world: World, clock: PlanClock, isClosed: () => boolean) {
    this.#world = world;
    this.#clock = clock;
    this.#isClosed = isClosed;
  }

  /** Begins to count the writes of these nodes. */
  watch(nodes: readonly number[]): void {
    this.#world.services?.watchWrites(({ node, service, kind, isEmpty }) => {
      // A kill after a write that has changed nothing is not worth a wait.
      if (isEmpty || !nodes.includes(node)) return false;
      return this.#takes({ node, kind: `${service}: ${kind.slice(0, KIND_CHARACTERS)}` });
    });
  }

  /** Returns undefined if no write is left to wait for. The reply to the returned write is lost, so the caller has to kill its node. */
  *wait(start: WriteStart, isBlocked: () => boolean): Task<StruckWrite | undefined> {
    const waiter: Waiter = { start, isBlocked, waitedMs: 0 };
    const resume = this.#clock.stop('a rare write to a service');
    this.#waiters.add(waiter);
    try {
      const struck = until<StruckWrite>((fire) => {
        waiter.fire = fire;
      });
      const write = yield* race(struck, this.#giveUp(waiter));
      this.#waiters.delete(waiter);
      // The kill must not run inside the delivery of the reply.
      yield* sleep(this.#world, 0);
      return write;
    } finally {
      this.#waiters.delete(waiter);
      resume();
    }
  }

  *#giveUp(waiter: Waiter): Task<undefined> {
    const { write, withinMs } = waiter.start;
    const hasHope = (): boolean =>
      write !== undefined || [...this.#tallies.values()].some(({ kills }) => kills === 0);
    while (!this.#isClosed() && this.#waitedMs < withinMs && hasHope()) {
      yield* sleep(this.#world, POLL_MS);
      if (waiter.isBlocked()) continue;
      waiter.waitedMs += POLL_MS;
      this.#waitedMs += POLL_MS;
    }
    return undefined;
  }

  /** Counts a write. Returns true if a fault follows it. */
  #takes(write: StruckWrite): boolean {
    const tally = this.#tallies.get(write.kind) ?? { count: 0, kills: 0, lastNs: 0 };
    if (this.#tallies.size < MOST_KINDS) this.#tallies.set(write.kind, tally);
    tally.count++;
    tally.lastNs = this.#world.nowNs();
    const waiter = [...this.#waiters].find(
      (one) => !one.isBlocked() && this.#isWanted(one, write.kind, tally),
    );
    if (waiter === undefined || this.#isClosed()) return false;
    tally.kills++;
    waiter.fire?.(write);
    return true;
  }

  #isWanted({ start, waitedMs }: Waiter, kind: string, tally: Tally): boolean {
    if (start.write !== undefined) return start.write === kind;
    if (tally.kills > 0 && waitedMs < PATIENCE_MS) return false;
    const recentNs = this.#world.nowNs() - RECENT_MS * 1e6;
    // This write is not counted, so that two kinds that always come together do not wait for each other.
    const own = { ...tally, count: tally.count - 1 };
    return ![...this.#tallies.values()].some(
      (other) => other.lastNs > recentNs && isRarer(other, own),
    );
  }
}
