/** A few operations as lanes over time, for a terminal: `├ write 1 ┤`. */

import { type History, NEVER } from '../history/columns.ts';
import { compareProcesses } from '../history/processes.ts';
import type { Model } from '../models/model.ts';
import { describeOp } from '../models/model.ts';

/** An operation by the ranks of its events, with the width of its words. `end` is null if it has no answer. */
interface Bar {
  readonly start: number;
  readonly end: number | null;
  readonly width: number;
}

/** Returns the position of each event, by rank and in ascending order. Events are at least `gap` apart, and each bar has room for its words. */
export function placeEvents(bars: readonly Bar[], gap: number): ReadonlyMap<number, number> {
  const events = bars.flatMap((bar) => {
    const begun = { rank: bar.start, ends: undefined };
    return bar.end === null ? [begun] : [begun, { rank: bar.end, ends: bar }];
  });
  const places = new Map<number, number>();
  let x = 0;
  for (const { rank, ends } of events.sort((a, b) => a.rank - b.rank)) {
    if (ends !== undefined) x = Math.max(x, (places.get(ends.start) ?? 0) + ends.width);
    places.set(rank, x);
    x += gap;
  }
  return places;
}

/** One line per process; only the order of events is drawn to scale. */
export function drawOperations(
  model: Model,
  history: History,
  rows: readonly number[],
): readonly string[] {
  const { start, end } = history;
  const label = new Map(rows.map((row) => [row, describeOp(model, history.op(row))]));
  const bars = rows.map((row) => ({
    start: start[row] as number,
    end: end[row] === NEVER ? null : (end[row] as number),
    width: (label.get(row) as string).length + 3,
  }));
  const columns = placeEvents(bars, 2);
  const lanes = [...new Set(rows.map((row) => history.processOf(row)))].sort(compareProcesses);
  const names = lanes.map((lane) => `process ${lane}`);
  const margin = Math.max(0, ...names.map((name) => name.length));
  return lanes.map((lane, at) => {
    let line = '';
    const own = rows
      .filter((row) => history.processOf(row) === lane)
      .sort((a, b) => (start[a] as number) - (start[b] as number));
    for (const row of own) {
      const text = ` ${label.get(row)} `;
      const last = columns.get(end[row] as number);
      line = line.padEnd(columns.get(start[row] as number) as number);
      line += `├${text}`;
      line = last === undefined ? `${line}···` : `${line.padEnd(last, '─')}┤`;
    }
    return `${(names[at] as string).padEnd(margin)}  ${line}`;
  });
}
