/**
 * Shows why a small set of operations (the core) contradicts itself. It lists each legal beginning that real
 * time allows, and the operation that stops it. This is an explanation for people; the engines give the
 * proof.
 */

import { type History, NEVER } from '../history/columns.ts';
import { identify, type Model, reasonFor } from '../models/model.ts';

/** A legal beginning of the core that cannot continue. */
export interface WayOut {
  /**
   * May contain operations outside the core. They are added only where they make the due operation legal.
   */
  readonly order: readonly number[];
  /** The operation that is due and not legal. */
  readonly next: number;
  /** As a clause: `the register holds 2, not 1`. */
  readonly reason: string;
}

const MAX_WAYS = 8;
const MAX_VISITS = 2_000;
const MAX_STATES = 100;

/** Operations outside the core, and the state after them. */
interface Detour {
  readonly rows: readonly number[];
  readonly next: unknown;
}

/** `core`: rows of the history that must all be in the order. All other operations are treated as crashed. */
export function waysOut(model: Model, history: History, core: readonly number[]): WayOut[] {
  try {
    const walk = new Walk(model, history);
    walk.explore(model.init, [], core);
    return walk.ways;
  } catch {
    // An error of the model was already reported at its first step. So only the explanation is missing here.
    return [];
  }
}

class Walk {
  readonly ways: WayOut[] = [];
  readonly #model: Model;
  readonly #history: History;
  readonly #maybes: readonly number[];
  #visits = 0;

  constructor(model: Model, history: History) {
    this.#model = model;
    this.#history = history;
    const rows = Array.from({ length: history.count }, (_, row) => row);
    this.#maybes = rows.filter((row) => history.end[row] === NEVER);
  }

  explore(state: unknown, order: readonly number[], left: readonly number[]): void {
    if (left.length === 0 || this.ways.length >= MAX_WAYS || ++this.#visits > MAX_VISITS) return;
    const { start, end } = this.#history;
    const firstEnd = Math.min(...left.map((row) => end[row] as number));
    const candidates = left.filter((row) => (start[row] as number) < firstEnd);
    let isStuck = true;
    for (const row of candidates) {
      const next = this.#step(state, row);
      if (next === undefined) continue;
      isStuck = false;
      const rest = left.filter((other) => other !== row);
      this.explore(next, [...order, row], rest);
    }
    const due = candidates.find((row) => end[row] === firstEnd) as number;
    const { detours, isComplete } = this.#detours(state, order, due, firstEnd);
    for (const { rows, next } of detours) {
      isStuck = false;
      this.explore(next, [...order, ...rows], left);
    }
    if (!isStuck || !isComplete || this.ways.length >= MAX_WAYS) return;
    const reason = reasonFor(this.#model, state, this.#history.op(due));
    this.ways.push({ order, next: due, reason });
  }

  /**
   * The shortest sequences of operations that may have happened and would make the due operation legal. Of those that lead to one state,
   * only the first counts. `isComplete` is false if there were too many to try.
   */
  #detours(state: unknown, order: readonly number[], due: number, firstEnd: number) {
    const detours: Detour[] = [];
    if (this.#step(state, due) !== undefined) return { detours, isComplete: true };
    const { start } = this.#history;
    const unused = this.#maybes.filter(
      (row) => (start[row] as number) <= firstEnd && !order.includes(row),
    );
    const seen = new Set([identify(this.#model, state)]);
    const queue: Detour[] = [{ rows: [], next: state }];
    for (const { rows, next: before } of queue) {
      if (detours.length > 0 && rows.length > 0) break;
      if (seen.size > MAX_STATES) return { detours, isComplete: false };
      for (const row of unused) {
        const next = rows.includes(row) ? undefined : this.#step(before, row);
        if (next === undefined || seen.has(identify(this.#model, next))) continue;
        seen.add(identify(this.#model, next));
        (this.#step(next, due) === undefined ? queue : detours).push({
          rows: [...rows, row],
          next,
        });
      }
    }
    return { detours, isComplete: true };
  }

  #step(state: unknown, row: number): unknown {
    return this.#model.step(state, this.#history.op(row));
  }
}
