/**
 * Looks for an order of a long history with many crashed operations. It can only prove that a history is linearizable.
 *
 * The exact search tries crashed operations wherever it is stuck, so it uses them up, and then backtracks through all their subsets.
 * This search passes one return after another. Where it is stuck, it searches the last few returns again: first without a further
 * crashed operation, then with one or two, and then in a wider window. It never takes back a choice before that window.
 */
import { NEVER } from '../history/columns.ts';
import { type Meter, SearchStopped } from './budget.ts';
import { type Levels, levelsOf } from './levels.ts';
import type { Problem } from './problem.ts';
import { ILLEGAL } from './state-space.ts';

/** The linearized operations among the live ones are the bits of one small integer. */
const MOST_LIVE = 30;
const MASKS = 2 ** MOST_LIVE;
const VISIT_BYTES = 60;

/** The number of returns that an attempt goes back, and the number of further crashed operations that it may use. */
const ATTEMPTS: readonly (readonly [back: number, further: number])[] = [
  [0, 0],
  [4, 0],
  ...[16, 32, 64, 128].flatMap((back, round) =>
    Array.from({ length: round + 3 }, (_, further) => [back, further] as const),
  ),
];

/** The configuration in which a level was reached. */
interface Checkpoint {
  readonly state: number;
  readonly mask: number;
  readonly pathLength: number;
}

/** The crashed operations of one class, in the order of their invocations. */
interface Group {
  readonly classId: number;
  readonly ops: number[];
  used: number;
}

/** Returns the rows of an order, or undefined if it has found none. */
export function searchWindows(problem: Problem, meter: Meter): Int32Array | undefined {
  try {
    return new WindowSearch(problem, meter).run();
  } catch (thrown) {
    if (thrown instanceof SearchStopped) return undefined;
    throw thrown;
  }
}

class WindowSearch {
  readonly #problem: Problem;
  readonly #meter: Meter;
  readonly #levels: Levels;
  readonly #groups = new Map<number, Group>();
  readonly #checkpoints: Checkpoint[];
  readonly #path: number[] = [];
  /** By the distance of a level from the goal, and by configuration: the fewest crashed operations with which it was visited. */
  #visited: Map<number, number>[] = [];
  #visits = 0;
  #crashes = 0;
  #mostCrashes = 0;
  #goal = 0;

  constructor(problem: Problem, meter: Meter) {
    this.#problem = problem;
    this.#meter = meter;
    this.#levels = levelsOf(problem);
    this.#checkpoints = [{ state: problem.space.initial, mask: 0, pathLength: 0 }];
    for (let op = 0; op < problem.count; op++) {
      if (problem.end[op] !== NEVER) continue;
      const classId = problem.classOf[op] as number;
      const group = this.#groups.get(classId) ?? { classId, ops: [], used: 0 };
      this.#groups.set(classId, group);
      group.ops.push(op);
    }
  }

  run(): Int32Array | undefined {
    if (this.#levels.widest > MOST_LIVE) return undefined;
    for (this.#goal = 1; this.#goal <= this.#levels.count; this.#goal++) {
      const crashes = this.#crashes;
      const isPassed = ATTEMPTS.some(([back, further]) => this.#attempt(back, crashes + further));
      if (!isPassed) return undefined;
    }
    return Int32Array.from(this.#path, (op) => this.#problem.row[op] as number);
  }

  #attempt(back: number, mostCrashes: number): boolean {
    const level = Math.max(0, this.#goal - 1 - back);
    const { state, mask, pathLength } = this.#checkpoints[level] as Checkpoint;
    this.#undoTo(pathLength);
    this.#mostCrashes = mostCrashes;
    this.#visited = [];
    this.#visits = 0;
    return this.#search(level, state, mask);
  }

  #add(op: number): void {
    this.#path.push(op);
    this.#count(op, 1);
  }

  #undoTo(pathLength: number): void {
    while (this.#path.length > pathLength) this.#count(this.#path.pop() as number, -1);
  }

  #count(op: number, change: number): void {
    if (this.#problem.end[op] !== NEVER) return;
    (this.#groups.get(this.#problem.classOf[op] as number) as Group).used += change;
    this.#crashes += change;
  }

  /** True if the goal is reached from this configuration. Otherwise the path is as it was. */
  #search(level: number, state: number, given: number): boolean {
    if (level === this.#goal) return true;
    this.#meter.tick(VISIT_BYTES * this.#visits + this.#problem.space.sizeBytes);
    const pathLength = this.#path.length;
    const mask = this.#absorb(level, state, given);
    const due = this.#bitOf(this.#levels.returns[level] as number);
    const isFound =
      (mask & due) === 0
        ? this.#isNew(level, state, mask) && this.#tryOperations(level, state, mask)
        : this.#pass(level + 1, state, mask & ~due);
    if (!isFound) this.#undoTo(pathLength);
    return isFound;
  }

  #pass(level: number, state: number, mask: number): boolean {
    const checkpoint = { state, mask, pathLength: this.#path.length };
    if (!this.#search(level, state, mask)) return false;
    this.#checkpoints[level] = checkpoint;
    return true;
  }

  /** Linearizes the live pure operations that are legal now, and returns the new mask. */
  #absorb(level: number, state: number, given: number): number {
    const { isPure, classOf, space } = this.#problem;
    const { live, liveFrom } = this.#levels;
    let mask = given;
    for (let at = liveFrom[level] as number; at < (liveFrom[level + 1] as number); at++) {
      const op = live[at] as number;
      if (isPure[op] === 0 || (mask & this.#bitOf(op)) !== 0) continue;
      if (space.transition(classOf[op] as number, state) === ILLEGAL) continue;
      mask |= this.#bitOf(op);
      this.#add(op);
    }
    return mask;
  }

  #isNew(level: number, state: number, mask: number): boolean {
    const visited = this.#visited[this.#goal - level] ?? new Map<number, number>();
    this.#visited[this.#goal - level] = visited;
    const key = state * MASKS + mask;
    if ((visited.get(key) ?? Infinity) <= this.#crashes) return false;
    visited.set(key, this.#crashes);
    this.#visits++;
    return true;
  }

  /** The operation that is due comes first, and crashed operations last. */
  #tryOperations(level: number, state: number, mask: number): boolean {
    const { isPure, start, end } = this.#problem;
    const { live, liveFrom, returns } = this.#levels;
    for (let at = liveFrom[level] as number; at < (liveFrom[level + 1] as number); at++) {
      const op = live[at] as number;
      const isOpen = isPure[op] === 0 && (mask & this.#bitOf(op)) === 0;
      if (isOpen && this.#try(op, level, state, mask | this.#bitOf(op))) return true;
    }
    if (this.#crashes >= this.#mostCrashes) return false;
    const limit = end[returns[level] as number] as number;
    for (const { ops, used } of this.#groups.values()) {
      const op = ops[used];
      if (op === undefined || (start[op] as number) > limit) continue;
      if (this.#try(op, level, state, mask)) return true;
    }
    return false;
  }

  #try(op: number, level: number, state: number, mask: number): boolean {
    const next = this.#problem.space.transition(this.#problem.classOf[op] as number, state);
    if (next === ILLEGAL) return false;
    this.#add(op);
    if (this.#search(level, next, mask)) return true;
    this.#undoTo(this.#path.length - 1);
    return false;
  }

  #bitOf(op: number): number {
    return 1 << (this.#levels.slot[op] as number);
  }
}
