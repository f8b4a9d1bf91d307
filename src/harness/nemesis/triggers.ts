/** Lets faults wait for a protocol step of a node, or for the acknowledgement of a write. */
import { forever, race, sleep, type Task, type Timers, until } from '../../base/task.ts';
import { ACKNOWLEDGED, type Trigger } from '../plan/plan-fault.ts';

interface Armed {
  readonly when: Trigger;
  /** Triggers that wait for the same step fire in the order of their ranks. */
  readonly rank: number;
  /** True while another fault keeps this one waiting. Steps do not count then. */
  readonly isBlocked: () => boolean;
  seen: number;
  fire?: (node: number) => void;
}

export class Triggers {
  readonly #timers: Timers;
  #armed: readonly Armed[] = [];

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get awaitsWrite(): boolean {
    return this.#armed.some(({ when }) => when.act === ACKNOWLEDGED);
  }

  /** Returns the node that took the step, or undefined if `withinMs` has passed first. */
  *wait(when: Trigger, rank: number, isBlocked: () => boolean): Task<number | undefined> {
    const trigger: Armed = { when, rank, isBlocked, seen: 0 };
    this.#armed = [...this.#armed, trigger].sort((a, b) => a.rank - b.rank);
    try {
      return yield* race(this.#awaitStep(trigger), this.#awaitLimit(trigger));
    } finally {
      this.#armed = this.#armed.filter((other) => other !== trigger);
    }
  }

  /** A node has taken a protocol step. */
  reached(node: number, act: string): void {
    for (const trigger of this.#armed) {
      const { when } = trigger;
      if (when.act !== act || (when.node ?? node) !== node || trigger.isBlocked()) continue;
      if (++trigger.seen === when.nth) trigger.fire?.(node);
    }
  }

  *#awaitStep(trigger: Armed): Task<number> {
    const node = yield* until<number>((resume) => {
      trigger.fire = resume;
    });
    yield* sleep(this.#timers, trigger.when.afterMs ?? 0);
    return node;
  }

  *#awaitLimit({ when: { withinMs }, isBlocked }: Armed): Task<undefined> {
    if (withinMs === undefined) return yield* forever();
    do yield* sleep(this.#timers, withinMs);
    while (isBlocked());
    return undefined;
  }
}
