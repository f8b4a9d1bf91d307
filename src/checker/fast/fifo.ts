/**
 * First-in-first-out queues of distinct values. The algorithm builds an order of the values step by step. The
 * next value is one whose enqueue may be the first of all remaining enqueues, and whose dequeue may be the
 * first of all remaining dequeues. If there is none, two values contradict each other: the value whose
 * enqueue ends first (a) and the value whose dequeue ends first (b). a went in before b, and b came out
 * before a. So the algorithm proves its result either way (the bad patterns of Henzinger, Sezgin and
 * Vafeiadis, 2013).
 *
 * A dequeue that found the queue empty needs a gap in which no value is certainly inside. The history is cut
 * there: values that had to go in before the cut are out by then, and all others have not begun.
 *
 * A value that no dequeue returned may have been taken by a crashed dequeue. The earlier its enqueue ends, the earlier it has to be
 * out. So the first such value gets the first crashed dequeue, and so on, and no other choice is better.
 */
import { firstIndex } from '../../base/search.ts';
import { type History, NEVER } from '../history/columns.ts';
import { argsort } from './argsort.ts';
import { lostValues, withLateRemovals, withTakers } from './crashed-removals.ts';
import { type FastPath, type FastResult, violation } from './fast-path.ts';
import {
  type Container,
  CoveredGaps,
  covering,
  describeCovering,
  type Interval,
  intervalsOf,
  isContainer,
  rowsOf,
  shown,
} from './intervals.ts';

export function fifo(names = { insert: 'enqueue', remove: 'dequeue' }): FastPath {
  return {
    name: 'fifo',
    check: (history) => {
      const found = intervalsOf(history, names);
      if (!isContainer(found)) return found;
      const lost = lostValues(found).sort((a, b) => a.insertTo - b.insertTo);
      const container = withTakers(history, found, lost, found.crashedRemovals);
      return new Fifo(history, container).check();
    },
  };
}

/** The places at which the queue is empty, for dequeues that found it empty. */
interface Cut {
  readonly gap: number;
  readonly empties: readonly number[];
}

class Fifo {
  readonly #history: History;
  readonly #container: Container;

  constructor(history: History, container: Container) {
    this.#history = history;
    this.#container = container;
  }

  check(): FastResult {
    const cuts = this.#cuts();
    if (!Array.isArray(cuts)) return cuts;
    const spans = this.#spans(cuts);
    const order = this.#valueOrder(spans);
    if (!(order instanceof Int32Array)) return order;
    const operations = this.#linearize(order, spans, cuts);
    const placed = withLateRemovals(this.#container, operations, (a, b) => a.place - b.place);
    return { verdict: 'linearizable', order: placed.order };
  }

  #cuts(): Cut[] | FastResult {
    const { intervals, empties, lastGap } = this.#container;
    if (empties.length === 0) return [];
    const { start, end } = this.#history;
    const covered = new CoveredGaps(lastGap);
    for (const { insertTo, removeFrom } of intervals) covered.cover(insertTo + 1, removeFrom - 1);
    const byGap = new Map<number, number[]>();
    for (const op of empties) {
      const gap = covered.firstFree(start[op] as number);
      if (gap >= (end[op] as number)) {
        const chain = covering(intervals, start[op] as number, (end[op] as number) - 1);
        const why = `a dequeue found nothing, although ${describeCovering(this.#history, chain, 'queue')}`;
        return violation(this.#history, [op, ...this.#rowsOf(chain)], why);
      }
      const others = byGap.get(gap);
      if (others === undefined) byGap.set(gap, [op]);
      else others.push(op);
    }
    return [...byGap].map(([gap, ops]) => ({ gap, empties: ops })).sort((a, b) => a.gap - b.gap);
  }

  /** Each value stays on its side of every cut: it goes out before the first cut by which it must be in. */
  #spans(cuts: readonly Cut[]): Spans {
    const { intervals } = this.#container;
    const count = intervals.length;
    const spans: Spans = {
      insertFrom: new Int32Array(count),
      insertTo: new Int32Array(count),
      removeFrom: new Int32Array(count),
      removeTo: new Int32Array(count),
    };
    for (let index = 0; index < count; index++) {
      const { insertFrom, insertTo, removeFrom, removeTo } = intervals[index] as Interval;
      const next = firstIndex(cuts.length, (at) => (cuts[at] as Cut).gap > insertTo);
      const floor = next === 0 ? 0 : 2 * (cuts[next - 1] as Cut).gap + 1;
      const ceiling = next === cuts.length ? NEVER : 2 * (cuts[next] as Cut).gap;
      spans.insertFrom[index] = Math.max(2 * insertFrom, floor);
      spans.insertTo[index] = Math.min(2 * insertTo + 1, ceiling);
      spans.removeFrom[index] = Math.max(2 * removeFrom, floor);
      spans.removeTo[index] = Math.min(2 * removeTo + 1, ceiling);
    }
    return spans;
  }

  #valueOrder({ insertFrom, insertTo, removeFrom, removeTo }: Spans): Int32Array | FastResult {
    const { intervals } = this.#container;
    const count = intervals.length;
    const byInsertFrom = argsort(insertFrom);
    const byInsertTo = argsort(insertTo);
    const byRemoveFrom = argsort(removeFrom);
    const byRemoveTo = argsort(removeTo);
    const chances = new Uint8Array(count);
    const isDone = new Uint8Array(count);
    const ready: number[] = [];
    const order = new Int32Array(count);
    const next = { in: 0, out: 0, firstIn: 0, firstOut: 0 };
    const offer = (value: number): void => {
      chances[value] = (chances[value] as number) + 1;
      if (chances[value] === 2) ready.push(value);
    };
    for (let size = 0; size < count;) {
      while (isDone[byInsertTo[next.firstIn] as number] === 1) next.firstIn++;
      while (isDone[byRemoveTo[next.firstOut] as number] === 1) next.firstOut++;
      const a = byInsertTo[next.firstIn] as number;
      const b = byRemoveTo[next.firstOut] as number;
      for (; next.in < count; next.in++) {
        const value = byInsertFrom[next.in] as number;
        if ((insertFrom[value] as number) > (insertTo[a] as number)) break;
        offer(value);
      }
      for (; next.out < count; next.out++) {
        const value = byRemoveFrom[next.out] as number;
        if ((removeFrom[value] as number) > (removeTo[b] as number)) break;
        offer(value);
      }
      const value = ready.pop();
      if (value === undefined)
        return this.#crossed(intervals[a] as Interval, intervals[b] as Interval);
      isDone[value] = 1;
      order[size++] = value;
    }
    return order;
  }

  #crossed(a: Interval, b: Interval): FastResult {
    const [first, second] = [shown(this.#history, a.value), shown(this.#history, b.value)];
    const why =
      a.remove === undefined || a.isLost
        ? `${first} went in before ${second}, which came out while ${first} never did`
        : `${first} went in before ${second} but came out after it`;
    const isUnexplained =
      this.#container.crashedRemovals.length > 0 && (a.remove === undefined || a.isLost);
    const crashed = isUnexplained
      ? ', and too few dequeues without a response had begun to have taken it'
      : '';
    return violation(this.#history, this.#rowsOf([a, b]), why + crashed);
  }

  /** A lost value stays inside only because the earlier lost values need the earlier crashed dequeues, so those belong to its proof. */
  #rowsOf(values: readonly Interval[]): number[] {
    const { intervals, crashedRemovals } = this.#container;
    const isLost = ({ isLost, remove }: Interval): boolean => isLost || remove === undefined;
    const last = Math.max(...values.filter(isLost).map(({ insertTo }) => insertTo));
    // With these, an explanation has to keep the responses which show that no crashed dequeue took the values.
    if (last < 0) return [...rowsOf(values), ...crashedRemovals.slice(0, values.length)];
    if (crashedRemovals.length === 0) return rowsOf(values);
    const earlier = intervals.filter((one) => one.isLost && one.insertTo <= last);
    return rowsOf([...earlier, ...values]);
  }

  /** Places each operation as early as the order of the values allows. */
  #linearize(values: Int32Array, spans: Spans, cuts: readonly Cut[]): Int32Array {
    const { intervals, empties } = this.#container;
    const ops = new Int32Array(2 * values.length + empties.length);
    const moments = new Int32Array(ops.length);
    let size = 0;
    let inserted = 0;
    let removed = 0;
    for (const value of values) {
      const { insert, remove } = intervals[value] as Interval;
      inserted = Math.max(inserted, spans.insertFrom[value] as number);
      ops[size] = insert;
      moments[size++] = 2 * inserted;
      if (remove === undefined) continue;
      removed = Math.max(removed, spans.removeFrom[value] as number, inserted);
      ops[size] = remove;
      moments[size++] = 2 * removed;
    }
    for (const { gap, empties: found } of cuts) {
      for (const op of found) {
        ops[size] = op;
        // A place between the two halves of the gap.
        moments[size++] = 4 * gap + 1;
      }
    }
    return argsort(moments.subarray(0, size)).map((at) => ops[at] as number);
  }
}

/** First and last moments by value. Gap g has two, 2g before a cut in it and 2g + 1 behind. */
interface Spans {
  readonly insertFrom: Int32Array;
  readonly insertTo: Int32Array;
  readonly removeFrom: Int32Array;
  readonly removeTo: Int32Array;
}
