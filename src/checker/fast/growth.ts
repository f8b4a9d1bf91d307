/**
 * Refutes histories of a counter that never goes down. A response must not be above the sum of all additions that have begun. It must
 * not be below an earlier response plus the additions that were acknowledged in between.
 */

import { sortByEnd } from '../history/by-end.ts';
import { type History, NEVER, Outcome } from '../history/columns.ts';
import type { Exact } from '../history/numbers.ts';
import { contradiction, type FastPath, type FastResult, notApplicable } from './fast-path.ts';

/** A response is compared with so many of the latest earlier responses. */
const RECENT = 16;

export function growth(init: Exact): FastPath {
  return { name: 'growth', onlyRefutes: true, check: (history) => checkGrowth(history, init) };
}

/** By row: what the operation adds, and the value in its response or else NaN. */
interface Numbers {
  readonly amounts: Float64Array;
  readonly values: Float64Array;
}

/** A response that has ended. `least` is its value, plus all additions that have begun and ended since. */
interface Earlier {
  readonly row: number;
  least: number;
}

/** Returns undefined unless all numbers are safe integers, and no amount is negative. */
function numbersOf(history: History, init: number): Numbers | undefined {
  const amounts = new Float64Array(history.count);
  const values = new Float64Array(history.count).fill(Number.NaN);
  let total = Math.abs(init);
  for (let row = 0; row < history.count; row++) {
    const { f, input, output, outcome } = history.op(row);
    if (outcome === 'fail') continue;
    const amount = f === 'read' ? 0 : f === 'add' ? input : 1;
    const hasValue = f !== 'add' && outcome === 'ok';
    if (!Number.isSafeInteger(amount) || (amount as number) < 0) return undefined;
    if (hasValue && !Number.isSafeInteger(output)) return undefined;
    amounts[row] = amount as number;
    if (hasValue) values[row] = output as number;
    total += amount as number;
  }
  return Number.isSafeInteger(total) ? { amounts, values } : undefined;
}

export function checkGrowth(history: History, init: Exact): FastResult {
  const numbers = typeof init === 'number' ? numbersOf(history, init) : undefined;
  if (numbers === undefined)
    return notApplicable('the counter may go down, or is not a safe integer');
  const { count, start, end, outcome } = history;
  const { amounts, values } = numbers;
  const recent: Earlier[] = [];
  let most = init as number;
  let begun = 0;
  for (const row of sortByEnd(end, count)) {
    for (; begun < count && (start[begun] as number) < (end[row] as number); begun++) {
      const below = recent.findLast(
        ({ least }) => (values[begun] as number) < least + (amounts[begun] as number),
      );
      if (below !== undefined) return tooLow(history, numbers, below.row, begun);
      most += amounts[begun] as number;
    }
    if (outcome[row] !== Outcome.ok) continue;
    const value = values[row] as number;
    if (value > most) {
      const why = `${value} was returned when the counter can have reached at most ${most}`;
      return contradiction(history, [row], why, (other) => amounts[other] !== 0);
    }
    for (const earlier of recent) {
      const isAfter = (start[row] as number) > (end[earlier.row] as number);
      if (isAfter) earlier.least += amounts[row] as number;
    }
    if (!Number.isNaN(value) && recent.push({ row, least: value }) > RECENT) recent.shift();
  }
  return notApplicable('each response is within its bounds');
}

function tooLow(history: History, numbers: Numbers, earlier: number, later: number): FastResult {
  const { start, end } = history;
  const { amounts, values } = numbers;
  const [before, after] = [values[earlier] as number, values[later] as number];
  const between: number[] = [];
  let added = amounts[later] as number;
  for (let row = earlier + 1; row < later && before + added <= after; row++) {
    const isAfter = (start[row] as number) > (end[earlier] as number);
    const isBefore = end[row] !== NEVER && (end[row] as number) < (start[later] as number);
    if (!isAfter || !isBefore || amounts[row] === 0) continue;
    between.push(row);
    added += amounts[row] as number;
  }
  const since = after < before ? '' : `, although at least ${added} had been added since`;
  const why = `${after} was returned after ${before}${since}`;
  return contradiction(history, [earlier, ...between, later], why, (row) => amounts[row] !== 0);
}
