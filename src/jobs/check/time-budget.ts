/** The time that `check` may spend on one history or run. */
import type { Budget } from '../../checker/linearizability/budget.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { endsWithin } from '../../harness/world/shared/watchdog.ts';

/** The longest timeout that Node.js accepts. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export class TimeBudget {
  readonly #limitMs: number;
  readonly #begun = process.cpuUsage();
  readonly #begunMs = performance.now();
  #isSpent = false;

  /** The time starts at once. */
  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** The processor time so far. */
  get usedMs(): number {
    const { user, system } = process.cpuUsage(this.#begun);
    return (user + system) / 1000;
  }

  /** A search polls its budget, so that it can report how far it got. */
  get forSearch(): Partial<Budget> {
    // The clock comes first, because the processor time costs a system call.
    const isPastDeadline = (): boolean =>
      performance.now() - this.#begunMs > this.#limitMs && this.usedMs > this.#limitMs;
    return { maxSteps: Number.MAX_SAFE_INTEGER, isPastDeadline };
  }

  /** Runs a checker that polls no budget. It is stopped when the time that is left has passed, and its verdict is `unknown`. */
  limit(checker: string, check: () => readonly CheckResult[]): readonly CheckResult[] {
    const leftMs = Math.min(Math.ceil(this.#limitMs - this.usedMs), MAX_TIMEOUT_MS);
    let results: readonly CheckResult[] = [];
    this.#isSpent ||= leftMs <= 0 || !endsWithin(leftMs, () => (results = check()));
    if (!this.#isSpent) return results;
    const summary = `the budget of ${this.#limitMs} ms ran out; raise --budget`;
    return [{ checker, verdict: 'unknown', looked: 0, items: 'items', summary, anomalies: [] }];
  }
}
