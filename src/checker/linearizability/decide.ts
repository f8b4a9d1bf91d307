/**
 * Judges a history against a model. Parts are judged one by one. For each part the model's fast paths are tried first,
 * and then the search if no fast path applies. Paths that can only refute wait until a short search has found no order. Parts take turns with growing budgets, so that one hard part cannot hide
 * a cheap violation in another.
 *
 * Every verdict has evidence. A valid verdict has an order that the validator has replayed. An invalid verdict has a
 * core that a second engine has refuted again.
 */

import { assert } from '../../base/assert.ts';
import type { FastPath, Witness } from '../fast/fast-path.ts';
import { type History, NEVER } from '../history/columns.ts';
import { compacted } from '../history/compact.ts';
import { type Part, partition } from '../history/partition.ts';
import { type Model, reasonFor } from '../models/model.ts';
import { checkOptions, FLAG } from '../options.ts';
import { type Budget, checkBudget, DEFAULT_BUDGET, type UnknownCause } from './budget.ts';
import { Engines, type ExactEngine } from './engines.ts';
import { type CoreExplanation, explain } from './explain.ts';
import type { Reductions } from './jit.ts';
import type { EngineResult } from './problem.ts';
import { unwritten } from './unwritten.ts';
import { validateLinearization } from './validate-linearization.ts';

/** The options of `check`. */
export interface CheckOptions {
  readonly budget?: Partial<Budget>;
  /** `auto`: fast paths first, then `jit`. `fast`: fast paths alone. */
  readonly engine?: 'auto' | 'fast' | ExactEngine;
  /** Reductions of the `jit` engine that are switched off or on. */
  readonly reductions?: Partial<Reductions>;
  /**
   * What happens to the other parts after one has failed. `first`: they are skipped. `fair` (the default):
   * each gets as much work as the failed one took. `all`: every part is decided.
   */
  readonly effort?: 'first' | 'fair' | 'all';
  /** False leaves the core of a violation out. */
  readonly isExplained?: boolean;
}

interface PartCommon {
  /** The history's key and the model's part, if they exist. */
  readonly key: string;
  /** The method that decided: `jit`, `wgl`, `plain`, `window`, or the name of a fast path. */
  readonly engine: string;
  readonly operations: number;
  readonly crashed: number;
  readonly steps: number;
  readonly configurations: number;
}

/** Why a part is not linearizable; operations are rows of the whole history. */
export interface Violation {
  readonly blocked: number;
  /** The finding of a fast path, or the reason why the blocked operation is not legal in any state. */
  readonly reasons: readonly string[];
  readonly explanation: CoreExplanation | undefined;
  /** The assumption behind the explanation, if a fast path left out other values of the object. */
  readonly witness?: Witness;
}

export type PartVerdict = PartCommon &
  (
    | { readonly verdict: 'linearizable'; readonly order: Int32Array }
    | { readonly verdict: 'non-linearizable'; readonly violation: Violation }
    | {
        readonly verdict: 'unknown';
        /** `skipped`: another part had failed; `not-applicable`: no fast path fits. */
        readonly cause: UnknownCause | 'skipped' | 'not-applicable';
        readonly message?: string;
        readonly progress: { readonly passed: number; readonly total: number };
      }
  );

/** The result of `check`. */
export interface HistoryVerdict {
  readonly verdict: 'linearizable' | 'non-linearizable' | 'unknown';
  readonly model: string;
  readonly operations: number;
  readonly steps: number;
  readonly parts: readonly PartVerdict[];
  /** Set if no operation succeeded, or one kind never did. Then the history must not count as a passed test. */
  readonly notExercised?: string;
}

const FIRST_STEPS = 2000;
const STEPS_FACTOR = 8;
/** A longer part gets a share for each so many operations, because each search begins again with all of them. */
const OPERATIONS_PER_SHARE = 250;
/** A step of the search in windows is much cheaper than one of the exact search. */
const WINDOW_SHARES = 16;
/** After that the search in windows gives up, so that the exact search keeps most of the budget for a violation. */
const WINDOW_STEPS_PER_OPERATION = 1000;
/** Limit for the cost of explaining a violation. */
const EXPLANATION_STEPS = 5_000_000;
/** The same if a fast path has named the core already. */
const CORE_STEPS = 30_000;

export function check<State>(
  history: History,
  model: Model<State>,
  options: CheckOptions = {},
): HistoryVerdict {
  checkOptions('check', options, {
    budget: 'any',
    engine: ['auto', 'fast', 'jit', 'wgl', 'plain'],
    reductions: 'any',
    effort: ['first', 'fair', 'all'],
    isExplained: FLAG,
  });
  checkBudget(options.budget);
  const erased = model as Model;
  const budget = { ...DEFAULT_BUDGET, ...options.budget };
  const parts = partition(history, erased.partition?.bind(erased));
  const checks = parts.map((part) => new PartCheck(history, part, erased, options));
  const { effort = 'fair' } = options;
  const hasFailed = (): boolean => checks.some((part) => part.hasFailed);
  const isOver = (): boolean => effort === 'first' && hasFailed();
  for (const part of checks) if (!isOver()) part.tryFastPaths(budget);
  let steps = 0;
  for (let share = FIRST_STEPS; ; share *= STEPS_FACTOR) {
    const open = checks.filter(({ isOpen }) => isOpen);
    if (open.length === 0 || steps >= budget.maxSteps) break;
    if (isOver() || (effort === 'fair' && share > FIRST_STEPS && hasFailed())) break;
    for (const part of open) {
      if (steps >= budget.maxSteps || isOver()) break;
      steps += part.run({ ...budget, maxSteps: budget.maxSteps - steps }, share);
    }
  }
  for (const part of checks) if (!isOver()) part.tryWaitingPaths(budget);
  const results = checks.map(({ result }) => result);
  const has = (verdict: PartVerdict['verdict']): boolean =>
    results.some((result) => result.verdict === verdict);
  return {
    verdict: has('non-linearizable')
      ? 'non-linearizable'
      : has('unknown')
        ? 'unknown'
        : 'linearizable',
    model: model.name,
    operations: history.count,
    steps,
    parts: results,
  };
}

/** One part, with its result so far. */
class PartCheck {
  readonly #whole: History;
  readonly #part: Part;
  readonly #model: Model;
  readonly #options: CheckOptions;
  readonly #engine: ExactEngine;
  #ownEngines: Engines | undefined;
  #compacted: History | undefined;
  /** The fast paths that can only refute, until they have been tried. */
  #waitingPaths: FastPath[] = [];
  #mayRefuteFreely = true;
  #mayFindWindows = true;
  #crashed: number | undefined;
  #result: PartVerdict | undefined;

  constructor(whole: History, part: Part, model: Model, options: CheckOptions) {
    this.#whole = whole;
    this.#part = part;
    this.#model = model;
    this.#options = options;
    const { engine = 'auto' } = options;
    this.#engine = engine === 'auto' || engine === 'fast' ? 'jit' : engine;
  }

  /** Created when first needed, because most parts are decided without it. */
  get #engines(): Engines {
    this.#ownEngines ??= new Engines(this.#model, this.#options.reductions);
    return this.#ownEngines;
  }

  get #history(): History {
    this.#compacted ??= compacted(this.#part.history);
    return this.#compacted;
  }

  get isOpen(): boolean {
    const result = this.#result;
    return result === undefined || (result.verdict === 'unknown' && result.cause === 'steps');
  }

  get hasFailed(): boolean {
    return this.#result?.verdict === 'non-linearizable';
  }

  get result(): PartVerdict {
    const progress = { passed: 0, total: this.#part.rows.length };
    return (
      this.#result ?? {
        ...this.#common(this.#engine, 0, 0),
        verdict: 'unknown',
        cause: 'skipped',
        progress,
      }
    );
  }

  /**
   * If none of the model's fast paths applies, the part stays open. With the engine `fast` it becomes
   * unknown.
   */
  tryFastPaths(budget: Budget): void {
    const { engine = 'auto' } = this.#options;
    if (engine !== 'auto' && engine !== 'fast') return;
    let message: string | undefined;
    const own = this.#model.fastPaths ?? [];
    for (const path of [...own, ...unwritten(this.#model)]) {
      if (path.onlyRefutes === true && engine === 'auto') {
        this.#waitingPaths.push(path);
        continue;
      }
      const why = this.#tryPath(path, budget);
      if (why === undefined) return;
      if (own.includes(path)) message ??= `${path.name}: ${why}`;
    }
    if (engine === 'auto') return;
    message ??= 'the model has no fast path';
    const progress = { passed: 0, total: this.#history.count };
    const common = this.#common('fast', 0, 0);
    this.#result = { ...common, verdict: 'unknown', cause: 'not-applicable', message, progress };
  }

  /** Returns true if one of them has refuted the part. */
  tryWaitingPaths(budget: Budget): boolean {
    if (this.hasFailed || this.#result?.verdict === 'linearizable') return false;
    return this.#waitingPaths.splice(0).some((path) => this.#tryPath(path, budget) === undefined);
  }

  /** Returns the reason if the path does not apply. */
  #tryPath(path: FastPath, budget: Budget): string | undefined {
    const found = path.check(this.#history);
    if (found.verdict === 'not-applicable') return found.why;
    const common = this.#common(path.name, 0, 0);
    this.#result =
      found.verdict === 'linearizable'
        ? { ...common, verdict: 'linearizable', order: this.#proven(found.order) }
        : {
            ...common,
            verdict: 'non-linearizable',
            violation: this.#witnessed(found.witness, budget),
          };
    return undefined;
  }

  /** Gives each method its share of the remaining budget, until one of them decides. Returns the steps that they took. */
  run(left: Budget, share: number): number {
    const ownShare = share * Math.max(1, this.#part.rows.length / OPERATIONS_PER_SHARE);
    let steps = 0;
    const attempt = (shares: number, method: (budget: Budget) => number): void => {
      const maxSteps = Math.min(Math.ceil(shares * ownShare), left.maxSteps - steps);
      if (this.isOpen && maxSteps > 0) steps += method({ ...left, maxSteps });
    };
    attempt(1, (budget) => this.#search(budget));
    if ((this.#options.engine ?? 'auto') !== 'auto') return steps;
    const hasCrashed = this.#crashed !== 0;
    if (hasCrashed && this.#mayFindWindows)
      attempt(WINDOW_SHARES, (budget) => this.#searchWindows(budget));
    if (hasCrashed && this.#mayRefuteFreely) attempt(1, (budget) => this.#refuteFreely(budget));
    // With `overwritten`, some histories are easy that are hopeless without it, and the other way round. So try
    // both.
    if (this.#model.overwrites !== undefined)
      attempt(1, (budget) => this.#search(budget, { overwritten: true }));
    // The states of a decided part would only keep the garbage collector busy.
    if (!this.isOpen) this.#ownEngines = undefined;
    return steps;
  }

  #search(budget: Budget, reductions?: Partial<Reductions>): number {
    const history = this.#history;
    const { result, steps } = this.#engines.run(this.#engine, history, budget, reductions);
    const isRefuted = result.verdict !== 'linearizable' && this.tryWaitingPaths(budget);
    if (!isRefuted) this.#result = this.#found(result, steps, budget);
    return steps;
  }

  #searchWindows(budget: Budget): number {
    const history = this.#history;
    const maxSteps = Math.min(budget.maxSteps, WINDOW_STEPS_PER_OPERATION * history.count);
    const { order, steps } = this.#engines.searchWindows(history, { ...budget, maxSteps });
    this.#mayFindWindows = steps >= budget.maxSteps;
    if (order === undefined) return steps;
    const common = this.#common('window', steps, 0);
    this.#result = { ...common, verdict: 'linearizable', order: this.#proven(order) };
    return steps;
  }

  #refuteFreely(budget: Budget): number {
    const { result, isUndecided, steps } = this.#engines.refuteFreely(this.#history, budget);
    this.#mayRefuteFreely = isUndecided;
    if (result !== undefined) this.#result = this.#found(result, steps, budget);
    return steps;
  }

  #found(result: EngineResult, steps: number, budget: Budget): PartVerdict {
    const common = this.#common(this.#engine, steps, result.configurations);
    switch (result.verdict) {
      case 'linearizable':
        return { ...common, verdict: 'linearizable', order: this.#proven(result.order) };
      case 'non-linearizable': {
        const { blocked, states } = result;
        const op = this.#history.op(blocked);
        const reasons = states
          .filter((state) => this.#model.step(state, op) === undefined)
          .map((state) => reasonFor(this.#model, state, op));
        const { rows } = this.#part;
        const limits = { ...budget, maxSteps: EXPLANATION_STEPS };
        const explanation = this.#explained(this.#history, rows, blocked, limits);
        const violation = { blocked: rows[blocked] as number, reasons, explanation };
        return { ...common, verdict: 'non-linearizable', violation };
      }
      default: {
        const { cause, progress, message } = result;
        const rest = message === undefined ? {} : { message };
        return { ...common, verdict: 'unknown', cause, progress, ...rest };
      }
    }
  }

  /** The witness of a fast path is its only evidence for a violation, so an exact engine checks the witness. */
  #witnessed(witness: Witness, budget: Budget): Violation {
    const { history, rows, why, isCore } = witness;
    const whole = rows.map((row) => this.#part.rows[row] as number);
    const limits = { ...budget, maxSteps: isCore ? CORE_STEPS : EXPLANATION_STEPS };
    const { result } = this.#engines.run('jit', history, limits);
    assert(result.verdict !== 'linearizable', 'a fast path refuted what the search can order', {
      model: this.#model.name,
      why,
    });
    const blocked = result.verdict === 'non-linearizable' ? result.blocked : lastToEnd(history);
    return {
      blocked: whole[blocked] as number,
      reasons: [why],
      explanation: this.#explained(history, whole, blocked, limits),
      witness: { ...witness, rows: whole },
    };
  }

  #explained(
    history: History,
    rows: Int32Array,
    blocked: number,
    limits: Budget,
  ): CoreExplanation | undefined {
    if (this.#options.isExplained === false) return undefined;
    const explanation = explain(this.#engines, history, blocked, limits);
    const whole = (row: number): number => rows[row] as number;
    return {
      ...explanation,
      blocked: whole(explanation.blocked),
      prefix: explanation.prefix.map(whole),
      core: explanation.core.map(whole),
      waysOut: explanation.waysOut.map((way) => {
        return { ...way, order: way.order.map(whole), next: whole(way.next) };
      }),
    };
  }

  /** The order in rows of the whole history, after it has been replayed. */
  #proven(order: Int32Array): Int32Array {
    const { rows } = this.#part;
    const problem = validateLinearization(this.#model, this.#part.history, order);
    assert(problem === undefined, 'the order that was found is wrong', { problem });
    return order.map((row) => rows[row] as number);
  }

  #common(engine: string, steps: number, configurations: number): PartCommon {
    const { key, rows } = this.#part;
    this.#crashed ??= crashedOf(this.#whole, rows);
    const crashed = this.#crashed;
    return { key, engine, operations: rows.length, crashed, steps, configurations };
  }
}

function crashedOf({ end }: History, rows: Int32Array): number {
  let crashed = 0;
  for (let at = 0; at < rows.length; at++) if (end[rows[at] as number] === NEVER) crashed++;
  return crashed;
}

function lastToEnd({ count, end }: History): number {
  let last = 0;
  for (let row = 0; row < count; row++) {
    const isLater = end[row] !== NEVER && (end[row] as number) > (end[last] as number);
    if (isLater || end[last] === NEVER) last = row;
  }
  return last;
}
