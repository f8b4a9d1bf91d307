/**
 * Moves the ids of the generated operations past the data that exists before the first operation. A write whose value is already there
 * proves nothing, and the application may rightly reject it.
 */

import { INITIAL_ID } from '../../checker/input/initial-state.ts';
import { isReading, operationsOf } from '../interfaces/workload.ts';
import { columnTextOf } from '../judge/invariant-rows.ts';
import type { Run } from './run.ts';

/** An offset is a multiple of this number, so `id % 5` or `id % 100` stays the same. */
const STEP = 1000;
/** The ids still fit into a 32-bit column. */
const DISTANCES = [0, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];

/** The lowest offset that gives only ids above this one. */
export const offsetAbove = (id: number): number => Math.ceil(id / STEP) * STEP;

export interface ExistingData {
  /** The values that the queries of the invariants return. */
  readonly values: ReadonlySet<string>;
  /** The greatest integer key of any table, or 0. */
  readonly greatestKey: number;
}

/** The elements of the lists that the first reads have returned. */
function initialElements({ recorder }: Run): string[] {
  return recorder.entries
    .filter(({ type, op }) => type === 'ok' && op?.startsWith(INITIAL_ID) === true)
    .flatMap(({ value }) => (Array.isArray(value) ? value : []))
    .flatMap((element) => columnTextOf(element) ?? []);
}

/** Counts the writes that would have one of these values, up to `limit`. */
function countCollisions(
  { plan, workload }: Run,
  taken: ReadonlySet<string | undefined>,
  offset: number,
  limit: number,
): number {
  let count = 0;
  for (const client of plan.clients) {
    for (const { f, value } of operationsOf(plan, client, workload, offset)) {
      if (!isReading(workload, f) && taken.has(columnTextOf(value)) && ++count >= limit)
        return count;
    }
  }
  return count;
}

/** `draw` may make any value from an id, so each offset is tried. Some values, such as `id % 5`, collide with every offset. */
export function chooseIdOffset(run: Run, { values, greatestKey }: ExistingData): number {
  if (!run.plan.clients.some(({ generated }) => generated?.mixesIds === true)) return 0;
  const least = offsetAbove(greatestKey);
  const taken = new Set([...values, ...initialElements(run)]);
  if (taken.size === 0) return least;
  let best = { offset: least, collisions: Infinity };
  for (const distance of DISTANCES) {
    const offset = least + distance;
    const collisions = countCollisions(run, taken, offset, best.collisions);
    if (collisions < best.collisions) best = { offset, collisions };
    if (collisions === 0) break;
  }
  return best.offset;
}
