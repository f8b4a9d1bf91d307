/**
 * Explains to a person why a history is not linearizable. It finds the shortest beginning that already fails, and in
 * it an irreducible core. The search for the core never deletes operations, because a missing write would cause false
 * violations. It relaxes them instead: a completed write becomes "maybe", and a pure operation is dropped. Both only
 * add behaviours, so the set of relaxations that still fail is monotone. Therefore one scan over the operations (in
 * halves, to relax many at once) leaves a core in which nothing more can be relaxed. Finally the other exact engine
 * refutes the core again.
 */
import { assert } from '../../base/assert.ts';
import { type History, NEVER, Outcome, relax } from '../history/columns.ts';
import type { Budget } from './budget.ts';
import type { Engines, ExactEngine } from './engines.ts';
import { type WayOut, waysOut } from './ways-out.ts';

/**
 * A relaxed history may be far harder than the original one. If it cannot be decided in this many steps, the
 * operation is not relaxed.
 */
const ATTEMPT_STEPS = 3_000;
/** The same for an attempt that relaxes all but the last operations. It replaces many of the others, so it may take longer. */
const LAST_STEPS = 100_000;
/** Without reductions a search can run for a very long time, so the confirmation has a limit. */
const CONFIRMATION_STEPS = 300_000;
/** Objects with endless states, such as counters, would keep the search with free crashed operations busy for ever. */
const FREE_STEPS = 20_000;
/** If a core is not minimal and has more operations, only an excerpt of it is shown. */
const LARGEST_CORE = 40;
const EXCERPT = 12;

/** Operations are rows of the history that was explained. */
export interface CoreExplanation {
  /** First operation that no order of the operations before its completion allows. */
  readonly blocked: number;
  /** Completed operations of the shortest failing beginning. */
  readonly prefix: readonly number[];
  /** The operations that contradict each other, whichever other operations happened. */
  readonly core: readonly number[];
  /** Legal beginnings of the core, and why none of them can go on. */
  readonly waysOut: readonly WayOut[];
  /** True if every operation of the core is needed; false if the budget ended before that was certain. */
  readonly isIrreducible: boolean;
  /** The budget ended while the core was still large. `core` then has only its last operations, which need not contradict each other. */
  readonly isExcerpt: boolean;
  /** The other engine that found the same, if one finished within its budget. */
  readonly confirmedBy: ExactEngine | undefined;
  readonly steps: number;
}

/** `history` must fail. `blocked` must be an operation whose return no configuration can pass. */
export function explain(
  engines: Engines,
  history: History,
  blocked: number,
  budget: Budget,
): CoreExplanation {
  const oracle = new Oracle(engines, budget);
  const { model } = engines;
  // A failure that says nothing about the state cannot contradict anything.
  const telling = relax(history, (row) => {
    return (
      history.outcome[row] === Outcome.fail && model.observesFailure?.(history.op(row)) !== true
    );
  });
  const { last, prefix } = shortestPrefix(telling, blocked, oracle);
  const core = relaxAll(prefix, oracle);
  const required = completed(core);
  const isIrreducible = oracle.undecided === 0 && !oracle.isSpent;
  const isExcerpt = !isIrreducible && required.length > LARGEST_CORE;
  return {
    blocked: last,
    // A prefix has the first rows of its history: rows are in the order of invocation.
    prefix: completed(prefix),
    core: isExcerpt ? lastToEnd(core, required) : required,
    waysOut: isExcerpt ? [] : waysOut(engines.model, core, required),
    isIrreducible,
    isExcerpt,
    confirmedBy: oracle.confirm(core),
    steps: oracle.steps,
  };
}

function lastToEnd({ end }: History, rows: readonly number[]): number[] {
  const byEnd = rows.toSorted((a, b) => (end[a] as number) - (end[b] as number));
  return byEnd.slice(-EXCERPT).sort((a, b) => a - b);
}

class Oracle {
  steps = 0;
  /** Number of attempts that ended without a verdict. */
  undecided = 0;
  /** True once the quick search did not come to an end. It would not for other parts of this history either. */
  #hasEndlessStates = false;
  readonly #engines: Engines;
  readonly #budget: Budget;

  constructor(engines: Engines, budget: Budget) {
    this.#engines = engines;
    this.#budget = budget;
  }

  fails(history: History, maxSteps: number = this.#budget.maxSteps): boolean {
    const left = Math.min(maxSteps, this.#budget.maxSteps - this.steps);
    const quick = this.#run('jit', history, Math.min(left, ATTEMPT_STEPS));
    if (quick !== 'unknown') return quick === 'non-linearizable';
    if (this.#isRefutedFreely(history)) return true;
    const verdict = left > ATTEMPT_STEPS ? this.#run('jit', history, left) : quick;
    if (verdict === 'unknown') this.undecided++;
    return verdict === 'non-linearizable';
  }

  #isRefutedFreely(history: History): boolean {
    if (this.#hasEndlessStates || this.isSpent) return false;
    const limits = { ...this.#budget, maxSteps: FREE_STEPS };
    const { result, isUndecided, steps } = this.#engines.refuteFreely(history, limits);
    this.steps += steps + history.count;
    this.#hasEndlessStates = isUndecided;
    return result !== undefined;
  }

  get isSpent(): boolean {
    return this.steps >= this.#budget.maxSteps;
  }

  confirm(history: History): ExactEngine | undefined {
    return (['wgl', 'plain'] as const).find((engine) => {
      const verdict = this.#run(
        engine,
        history,
        Math.min(CONFIRMATION_STEPS, this.#budget.maxSteps),
      );
      assert(verdict !== 'linearizable', 'the operations of an explanation have an order', {
        engine,
      });
      return verdict === 'non-linearizable';
    });
  }

  #run(engine: ExactEngine, history: History, maxSteps: number) {
    if (maxSteps <= 0) return 'unknown';
    const { result, steps } = this.#engines.run(engine, history, { ...this.#budget, maxSteps });
    // Every search costs at least its set-up.
    this.steps += steps + history.count;
    return result.verdict;
  }
}

function completed({ count, end }: History): number[] {
  const rows: number[] = [];
  for (let row = 0; row < count; row++) if (end[row] !== NEVER) rows.push(row);
  return rows;
}

/**
 * The first completion with which the history fails. If a beginning fails, every longer one fails too, so a
 * binary search finds the place. The engine's own blocked return is tried first. It can be too early, because
 * operations that were pending there had no answer yet. With their answers it can also be too late.
 */
function shortestPrefix(
  history: History,
  blocked: number,
  oracle: Oracle,
): { readonly last: number; readonly prefix: History } {
  const { end } = history;
  const endOf = (row: number): number => end[row] as number;
  const candidates = completed(history).sort((a, b) => endOf(a) - endOf(b));
  const failsAt = (index: number): boolean =>
    oracle.fails(prefixUntil(history, endOf(candidates[index] as number)));
  let high = candidates.length - 1;
  let low = 0;
  const guess = candidates.indexOf(blocked);
  if (guess > 0 && guess < high && failsAt(guess)) high = guess;
  if (high > 0 && !failsAt(high - 1)) low = high;
  while (low < high && !oracle.isSpent) {
    const middle = (low + high) >> 1;
    if (failsAt(middle)) high = middle;
    else low = middle + 1;
  }
  const last = candidates[high];
  if (last === undefined) return { last: blocked, prefix: history };
  return { last, prefix: prefixUntil(history, endOf(last)) };
}

/** The history up to and including the event with this rank. */
function prefixUntil(history: History, rank: number): History {
  let invoked = 0;
  while (invoked < history.count && (history.start[invoked] as number) <= rank) invoked++;
  const prefix = history.select(Int32Array.from({ length: invoked }, (_, row) => row));
  return relax(prefix, (row) => (prefix.end[row] as number) > rank);
}

/**
 * Relaxes all but the last completed operations, as many as it takes. The last ones often suffice, and a search with
 * few completed operations is short, however many others there are.
 */
function lastThatFail(history: History, oracle: Oracle): History {
  const { end } = history;
  const byEnd = completed(history).sort((a, b) => (end[b] as number) - (end[a] as number));
  const undecided = oracle.undecided;
  for (let kept = 2; kept < byEnd.length; kept *= 2) {
    const required = new Set(byEnd.slice(0, kept));
    const attempt = relax(history, (row) => !required.has(row));
    if (oracle.fails(attempt, LAST_STEPS)) return attempt;
    if (oracle.undecided > undecided) break;
  }
  oracle.undecided = undecided;
  return history;
}

function relaxAll(whole: History, oracle: Oracle): History {
  const history = lastThatFail(whole, oracle);
  const required = completed(history);
  let current = history;
  const relaxRange = (from: number, to: number): void => {
    if (from >= to || oracle.isSpent) return;
    const range = new Set(required.slice(from, to));
    const attempt = relax(current, (row) => range.has(row));
    const undecided = oracle.undecided;
    if (oracle.fails(attempt, ATTEMPT_STEPS)) {
      current = attempt;
    } else if (to - from > 1) {
      // The core is unfinished only if the attempt to relax a single operation stayed undecided.
      oracle.undecided = undecided;
      const middle = (from + to) >> 1;
      relaxRange(from, middle);
      relaxRange(middle, to);
    }
  };
  relaxRange(0, required.length);
  return current;
}
