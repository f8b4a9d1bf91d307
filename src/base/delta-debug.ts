/**
 * Zeller's ddmin: removes ever smaller parts of the items, as long as the rest fails. In place of `true`, `fails` may
 * return a part of the rest that is enough to fail.
 */
export function* deltaDebug<T, Question, Answer>(
  items: readonly T[],
  fails: (rest: readonly T[]) => Generator<Question, boolean | readonly T[], Answer>,
): Generator<Question, readonly T[], Answer> {
  let current = items;
  let parts = 2;
  while (current.length >= 2) {
    const size = Math.ceil(current.length / parts);
    let reduced: readonly T[] | undefined;
    for (let start = 0; start < current.length && reduced === undefined; start += size) {
      const rest = [...current.slice(0, start), ...current.slice(start + size)];
      const failing = rest.length > 0 && (yield* fails(rest));
      if (failing !== false) reduced = failing === true ? rest : failing;
    }
    if (reduced !== undefined) {
      current = reduced;
      parts = Math.max(parts - 1, 2);
    } else if (parts >= current.length) {
      break;
    } else {
      parts = Math.min(parts * 2, current.length);
    }
  }
  return current;
}
