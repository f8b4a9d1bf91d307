/**
 * Priority queues of distinct values: a removal returns the smallest value inside, or finds the queue empty.
 * Values are processed from the smallest up. For all greater values it is best to insert a value as late and
 * remove it as early as possible. Its removal must wait for a gap in which no smaller value is certainly
 * inside. So one pass over a union of gaps decides, and its choices are an order.
 */
import { type History, NEVER } from '../history/columns.ts';
import { compareNumbers, type Exact, isNumber } from '../history/numbers.ts';
import { withCrashedRemovals } from './crashed-removals.ts';
import { type FastPath, type FastResult, notApplicable, violation } from './fast-path.ts';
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

export function priority(): FastPath {
  return { name: 'priority', check: checkPriority };
}

function checkPriority(history: History): FastResult {
  const found = intervalsOf(history, { insert: 'enqueue', remove: 'dequeue' });
  if (!isContainer(found)) return found;
  const rank = (interval: Interval): Exact => rankOf(history, interval);
  if (!found.intervals.every((interval) => isNumber(rank(interval)))) {
    return notApplicable('a value is not a number');
  }
  found.intervals.sort((a, b) => compareNumbers(rank(a), rank(b)));
  return withCrashedRemovals(
    history,
    found,
    (container) => checkAscending(history, container),
    (a, b) => compareNumbers(rank(a.interval), rank(b.interval)),
  );
}

const rankOf = (history: History, { value }: Interval): Exact =>
  history.dictionaries.values.at(value) as Exact;

/** The intervals are sorted by their values. */
function checkAscending(history: History, found: Container): FastResult {
  const { start, end } = history;
  const rank = (interval: Interval): Exact => rankOf(history, interval);
  const intervals = found.intervals.map((interval) => ({ ...interval }));
  const covered = new CoveredGaps(found.lastGap);
  const events: Event[] = [];
  const lesser: Interval[] = [];
  for (const interval of intervals) {
    const { insert, remove, insertTo } = interval;
    let out = NEVER;
    if (remove !== undefined) {
      out = covered.firstFree(interval.removeFrom);
      if (out > interval.removeTo) {
        return refute(history, remove, interval, lesser);
      }
      events.push({ op: remove, gap: out, phase: Phase.inside, rank: rank(interval), turn: 1 });
      interval.removeFrom = out;
    }
    const isMomentary = insertTo >= out;
    events.push({
      op: insert,
      gap: isMomentary ? out : insertTo,
      phase: isMomentary ? Phase.inside : Phase.last,
      rank: rank(interval),
      turn: 0,
    });
    covered.cover(insertTo + 1, Math.min(out, found.lastGap) - 1);
    lesser.push(interval);
  }
  for (const op of found.empties) {
    const gap = covered.firstFree(start[op] as number);
    if (gap >= (end[op] as number)) return refute(history, op, undefined, lesser);
    events.push({ op, gap, phase: Phase.inside, rank: Infinity, turn: 0 });
  }
  events.sort(
    (a, b) =>
      a.gap - b.gap || a.phase - b.phase || compareNumbers(a.rank, b.rank) || a.turn - b.turn,
  );
  return { verdict: 'linearizable', order: Int32Array.from(events, ({ op }) => op) };
}

/** The order within a gap: removals (smallest value first), then insertions of values that stay. */
const Phase = { inside: 0, last: 1 } as const;

interface Event {
  readonly op: number;
  readonly gap: number;
  readonly phase: number;
  readonly rank: Exact;
  readonly turn: number;
}

function refute(
  history: History,
  op: number,
  interval: Interval | undefined,
  lesser: readonly Interval[],
): FastResult {
  const from = interval?.removeFrom ?? (history.start[op] as number);
  const to = interval?.removeTo ?? (history.end[op] as number) - 1;
  const chain = covering(lesser, from, to);
  const what =
    interval === undefined ? 'nothing was found' : `${shown(history, interval.value)} came out`;
  const own = interval === undefined ? [] : rowsOf([interval]);
  const why = `${what}, although ${describeCovering(history, chain, 'queue')}`;
  return violation(history, [op, ...own, ...closure(chain, lesser)], why);

  /**
   * A value may be inside only because smaller values delay its removal. Those values belong to the proof
   * too.
   */
  function closure(values: readonly Interval[], known: readonly Interval[]): number[] {
    const rows = rowsOf(values);
    for (const value of values) {
      if (value.remove === undefined) continue;
      const begun = history.start[value.remove] as number;
      const first = Math.max(begun, value.insertFrom);
      if (value.removeFrom <= first) continue;
      const less = known.slice(0, known.indexOf(value));
      rows.push(...closure(covering(less, first, value.removeFrom - 1), less));
    }
    return rows;
  }
}
