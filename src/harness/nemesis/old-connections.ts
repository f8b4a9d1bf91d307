/**
 * A new connection works as soon as a fault is healed. An old one stays silent until TCP sends its lost packet again, and the pause
 * before that doubles up to two minutes. So a heal is verified only when those connections have gone on or ended.
 */
import { sleep, type Task } from '../../base/task.ts';
import type { World } from '../interfaces/world.ts';
import type { PlanClock } from './plan-clock.ts';

/** After fewer unanswered retransmissions the next one comes within a second. */
const MIN_RETRANSMISSIONS = 3;
/** A shorter fault cannot cause so many. */
const MIN_FAULT_MS = 1000;
/** A reset may need two. If they get no answer either, the cause is the other end, and the checkers judge it. */
const MORE_RETRANSMISSIONS = 2;
const POLL_MS = 500;

export class OldConnections {
  readonly #world: World;
  readonly #clock: PlanClock;
  readonly #isFaultHeld: () => boolean;
  #mayBeStalled = false;

  constructor(world: World, clock: PlanClock, isFaultHeld: () => boolean) {
    this.#world = world;
    this.#clock = clock;
    this.#isFaultHeld = isFaultHeld;
  }

  /** A fault that still holds may silence the same connections. Its own heal waits for them. */
  *awaitAfterHeal(faultMs: number): Task {
    const world = this.#world;
    this.#mayBeStalled ||= faultMs >= MIN_FAULT_MS;
    if (!this.#mayBeStalled) return;
    let atHeal: readonly (readonly [unknown, number])[] | undefined;
    let resume: (() => void) | undefined;
    try {
      while (!this.#isFaultHeld()) {
        const { counts } = yield* world.probe({ probe: 'retransmissions' });
        atHeal ??= [...counts].filter(([, count]) => count >= MIN_RETRANSMISSIONS);
        this.#mayBeStalled = atHeal.some(([connection, first]) => {
          const count = counts.get(connection);
          return count !== undefined && count >= first && count < first + MORE_RETRANSMISSIONS;
        });
        if (!this.#mayBeStalled) return;
        resume ??= this.#clock.stop('old connections to go on after the heal');
        yield* sleep(world, POLL_MS);
      }
    } finally {
      resume?.();
    }
  }
}
