/**
 * A fast path decides, in polynomial time, the histories that meet its precondition. For other histories it
 * returns the reason why it does not apply. Its verdicts need the same evidence as the search's. A valid
 * verdict has an order that the validator replays. An invalid verdict has a small sub-history that an exact
 * engine refutes.
 */
import { type History, relax } from '../history/columns.ts';

export interface FastPath {
  /** True if the path never finds an order. A valid history then does not pay for it. */
  readonly onlyRefutes?: boolean;
  /** For example `zones`. The report shows it as the name of the engine. */
  readonly name: string;
  check(history: History): FastResult;
}

export type FastResult =
  | { readonly verdict: 'linearizable'; readonly order: Int32Array }
  | { readonly verdict: 'non-linearizable'; readonly witness: Witness }
  | { readonly verdict: 'not-applicable'; readonly why: string };

/**
 * Part of a history that is not linearizable by itself. It is chosen so that the whole history cannot be
 * linearizable either: without the other values, the object still behaves like an object of the same type.
 */
export interface Witness {
  readonly history: History;
  /** For each row of the part, its row in the whole history. */
  readonly rows: Int32Array;
  /** Describes the violation in one sentence. */
  readonly why: string;
  /** Its completed operations contradict each other with any outcome of the others. A search may take very long to show that. */
  readonly isCore?: true;
}

export const notApplicable = (why: string): FastResult => ({ verdict: 'not-applicable', why });

/** A violation that some of the rows show. */
export function violation(history: History, rows: Iterable<number>, why: string): FastResult {
  const chosen = Int32Array.from(new Set(rows)).sort();
  const witness = { history: history.select(chosen), rows: chosen, why };
  return { verdict: 'non-linearizable', witness };
}

/** A violation of the rows of `core` alone. The witness has the operations for which `mayMatter` is true as crashed ones. */
export function contradiction(
  history: History,
  core: readonly number[],
  why: string,
  mayMatter: (row: number) => boolean,
): FastResult {
  const certain = new Set(core);
  const all = Int32Array.from({ length: history.count }, (_, row) => row);
  const rows = all.filter((row) => certain.has(row) || mayMatter(row));
  const relaxed = relax(history.select(rows), (at) => !certain.has(rows[at] as number));
  return { verdict: 'non-linearizable', witness: { history: relaxed, rows, why, isCore: true } };
}
