/**
 * The limits of a check. Steps are counted in the loops of the engines. Every 4 096 steps, the caller's clock
 * and stop signal are checked. They are also checked around every step of the model, because the model is
 * foreign code and may be slow. When the budget is spent, the engine stops, and the result so far is reported
 * as `unknown`.
 */

import { checkOptions } from '../options.ts';

export interface Budget {
  /** Steps of all searches together. */
  readonly maxSteps: number;
  /** Bytes of one search's memo. */
  readonly maxBytes: number;
  /** The caller's clock: true when time is up. */
  readonly isPastDeadline?: (() => boolean) | undefined;
  /** An AbortSignal, or anything like it. */
  readonly signal?: { readonly aborted: boolean } | undefined;
}

export const DEFAULT_BUDGET: Budget = {
  maxSteps: 50_000_000,
  maxBytes: 512 * 1024 * 1024,
};

export function checkBudget(budget: Partial<Budget> = {}): void {
  checkOptions('a budget', budget, {
    maxSteps: 'any',
    maxBytes: 'any',
    isPastDeadline: 'any',
    signal: 'any',
  });
}

export type UnknownCause = 'steps' | 'bytes' | 'deadline' | 'aborted' | 'model-error';

/** Thrown to end a search; it never leaves the engines. */
export class SearchStopped extends Error {
  override readonly name = 'SearchStopped';
  override readonly cause: UnknownCause;
  constructor(cause: UnknownCause, message: string = cause) {
    super(message);
    this.cause = cause;
  }
}

const STEPS_BETWEEN_LOOKS = 4096;

export class Meter {
  steps = 0;
  readonly #budget: Budget;
  #nextLook = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Counts one step of a loop that holds `sizeBytes` of memory. */
  tick(sizeBytes: number): void {
    if (++this.steps < this.#nextLook && this.steps < this.#budget.maxSteps) return;
    this.#nextLook = this.steps + STEPS_BETWEEN_LOOKS;
    if (this.steps >= this.#budget.maxSteps) throw new SearchStopped('steps');
    if (sizeBytes > this.#budget.maxBytes) throw new SearchStopped('bytes');
    this.look();
  }

  get maxBytes(): number {
    return this.#budget.maxBytes;
  }

  /** Checks the clock and the signal. */
  look(): void {
    if (this.#budget.signal?.aborted === true) throw new SearchStopped('aborted');
    if (this.#budget.isPastDeadline?.() === true) throw new SearchStopped('deadline');
  }
}
