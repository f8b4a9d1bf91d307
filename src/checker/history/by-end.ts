/** Sorts the completed operations of a history by their ends. */
import { NEVER } from './columns.ts';

const INDEX_FACTOR = 1 << 21;
const MOVES_PER_OPERATION = 32;

/** Completed operations by their end. Keys that carry the index sort natively. */
export function sortByEnd(end: Int32Array, count: number): Int32Array {
  let completed = 0;
  for (let at = 0; at < count; at++) if (end[at] !== NEVER) completed++;
  const order = new Int32Array(completed);
  if (count > INDEX_FACTOR) {
    let next = 0;
    for (let at = 0; at < count; at++) if (end[at] !== NEVER) order[next++] = at;
    return order.sort((a, b) => (end[a] as number) - (end[b] as number));
  }
  if (insertByEnd(order, end, count)) return order;
  const keys = new Float64Array(completed);
  let next = 0;
  for (let at = 0; at < count; at++) {
    if (end[at] !== NEVER) keys[next++] = (end[at] as number) * INDEX_FACTOR + at;
  }
  keys.sort();
  for (let at = 0; at < completed; at++) order[at] = (keys[at] as number) % INDEX_FACTOR;
  return order;
}

/** The ends are nearly in the order of the starts, so only a few operations have to move, and not far. Otherwise this gives up and returns false. */
function insertByEnd(order: Int32Array, end: Int32Array, count: number): boolean {
  let size = 0;
  let moves = 0;
  for (let at = 0; at < count; at++) {
    const rank = end[at] as number;
    if (rank === NEVER) continue;
    let place = size++;
    while (place > 0 && (end[order[place - 1] as number] as number) > rank) {
      order[place] = order[place - 1] as number;
      place--;
    }
    order[place] = at;
    moves += size - place;
    if (moves > MOVES_PER_OPERATION * count) return false;
  }
  return true;
}
