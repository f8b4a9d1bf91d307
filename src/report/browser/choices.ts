/** How the state changes when the reader chooses an item of the run, with a click, a link or the search. */
import type { Hit, Scene } from './scene.ts';
import type { State } from './state.ts';
import type { TimeWindow } from './view.ts';

/** The window of a finding includes only the operations within this time, because the read that shows a loss may end a long run. */
const NEAR_NS = 2e9;

/** An open message player moves to a chosen message. */
export function choosing(
  { operations, items, payload }: Scene,
  hit: Hit,
  { player }: State,
): Partial<State> {
  const { kind, index } = hit;
  if (kind === 'node') return { selection: hit };
  if (kind === 'op') return { selection: hit, moment: operations.end[index] as number };
  const moment = items[kind][index]?.time ?? payload.end;
  if (kind === 'finding') return { selection: null, finding: index, moment };
  return {
    selection: hit,
    moment,
    player: kind === 'message' && player !== null ? moment : player,
  };
}

/** Returns a window that shows the item. The window `shown` stays if it does so already. */
export function revealing(scene: Scene, { kind, index }: Hit, shown: TimeWindow): TimeWindow {
  const { operations, items, view } = scene;
  if (kind === 'finding') return windowOfFinding(scene, index);
  if (kind === 'op')
    return view.revealing(
      shown,
      operations.start[index] as number,
      operations.end[index] as number,
    );
  const time = kind === 'node' ? undefined : items[kind][index]?.time;
  const { from, to } = shown;
  if (time === undefined || (from <= time && time <= to)) return { from, to };
  return view.within(time - (to - from) / 2, time + (to - from) / 2);
}

function windowOfFinding({ payload, operations, view }: Scene, index: number): TimeWindow {
  const { opening, main, anomalies, end } = payload;
  const { time = end, rows = [] } = anomalies[index] ?? {};
  const near = rows
    .flatMap((row) => [operations.start[row] as number, operations.end[row] as number])
    .filter((one) => Math.abs(one - time) <= NEAR_NS);
  const from = near.reduce((a, b) => Math.min(a, b), time);
  const to = near.reduce((a, b) => Math.max(a, b), time);
  // The first window of the page was chosen for the finding of the headline, and includes its faults.
  if (index === main && opening !== null && opening.from <= time && time <= opening.to)
    return view.within(opening.from, opening.to);
  const margin = Math.max((to - from) * 0.4, end / 200);
  return view.within(from - margin, to + margin);
}
