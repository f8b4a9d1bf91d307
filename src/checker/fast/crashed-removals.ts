/**
 * Removals without a response, for queues, stacks and priority queues. Such a removal matters only if it has taken a *lost* value:
 * one that was put in, and that no response has. When each lost value has been given its removal, the usual algorithm decides.
 */
import { Heap } from '../../base/heap.ts';
import type { History } from '../history/columns.ts';
import { type FastResult, notApplicable, violation } from './fast-path.ts';
import type { Container, Interval } from './intervals.ts';

/** A value inside the container. `place` is the position of its insertion in the order. */
interface Inside {
  readonly interval: Interval;
  readonly place: number;
}

/** Negative if the first value comes out before the second. */
export type Precedence = (a: Inside, b: Inside) => number;

export const lostValues = ({ intervals }: Container): Interval[] =>
  intervals.filter(({ remove }) => remove === undefined);

/** The value `lost[n]` comes out at any time after `takers[n]` has begun. A value without a taker stays inside. */
export function withTakers(
  { start }: History,
  container: Container,
  lost: readonly Interval[],
  takers: readonly number[],
): Container {
  if (takers.length === 0) return container;
  const takerOf = new Map(lost.map((interval, index) => [interval, takers[index]]));
  const intervals = container.intervals.map((interval): Interval => {
    const remove = takerOf.get(interval);
    if (remove === undefined) return interval;
    const removeFrom = Math.max(start[remove] as number, interval.insertFrom);
    return { ...interval, isLost: true, remove, removeFrom };
  });
  return { ...container, intervals };
}

export interface Placed {
  readonly order: Int32Array;
  /** The insertions of the values that crashed removals take in this order, from the first to the last. */
  readonly taken: readonly number[];
}

/**
 * Moves each crashed removal of a legal order to just before the response that needs it, and leaves out those that none needs. The
 * removals are used in the order of their starts. If the given order used each at most once, the result still respects real time.
 */
export function withLateRemovals(
  { intervals, empties, crashedRemovals }: Container,
  given: Int32Array,
  precedence: Precedence,
): Placed {
  if (crashedRemovals.length === 0) return { order: given, taken: [] };
  const inserted = new Map(intervals.map((interval) => [interval.insert, interval]));
  const [isCrashed, isEmpty] = [new Set(crashedRemovals), new Set(empties)];
  const inside = new Heap<Inside>(precedence);
  const order: number[] = [];
  const taken: number[] = [];
  for (const op of given) {
    if (isCrashed.has(op)) continue;
    const interval = inserted.get(op);
    if (interval !== undefined) inside.push({ interval, place: order.length });
    while (interval === undefined && inside.size > 0) {
      const first = (inside.pop() as Inside).interval;
      if (!isEmpty.has(op) && first.remove === op) break;
      order.push(crashedRemovals[taken.length] ?? -1);
      taken.push(first.insert);
    }
    order.push(op);
  }
  return { order: Int32Array.from(order), taken };
}

/**
 * For containers in which the best choice of takers is not known. `check` decides a container whose takers are given.
 *
 * First the earliest crashed removal may take any number of values. If even that fails, the history fails. Otherwise the order shows
 * in which sequence the lost values have to leave, and they get the removals in that sequence. If that guess fails, nothing is proven.
 */
export function withCrashedRemovals(
  history: History,
  container: Container,
  check: (container: Container) => FastResult,
  precedence: Precedence,
): FastResult {
  const { crashedRemovals } = container;
  const [first] = crashedRemovals;
  if (first === undefined) return check(container);
  const lost = lostValues(container);
  const free = check(withTakers(history, container, lost, new Array(lost.length).fill(first)));
  if (free.verdict !== 'linearizable') return withAllTakers(history, container, free);
  const { taken } = withLateRemovals(container, free.order, precedence);
  const byInsertion = new Map(lost.map((interval) => [interval.insert, interval]));
  const sequence = taken.map((insert) => byInsertion.get(insert) as Interval);
  const rest = new Set(lost);
  for (const interval of sequence) rest.delete(interval);
  const guess = check(withTakers(history, container, [...sequence, ...rest], crashedRemovals));
  if (guess.verdict !== 'linearizable')
    return notApplicable('no choice was found of the values that crashed removals have taken');
  const { order } = withLateRemovals(container, guess.order, precedence);
  return { verdict: 'linearizable', order };
}

/**
 * A witness with a lost value needs all crashed removals, or its explanation could blame their small number. Any other witness gets
 * enough for its values, so that its explanation keeps the responses which show that no crashed removal took them.
 */
function withAllTakers(history: History, container: Container, found: FastResult): FastResult {
  const { crashedRemovals } = container;
  if (found.verdict !== 'non-linearizable') return found;
  const { rows, why } = found.witness;
  const hasLost = rows.includes(crashedRemovals[0] as number);
  const takers = hasLost ? crashedRemovals : crashedRemovals.slice(0, rows.length);
  return violation(history, [...rows, ...takers], why);
}
