/** Notices that a user's check calls a checker and does nothing about its verdict. */

/** The results of the running check that it has not looked at. A test file may load another copy of this module. */
const UNSEEN = Symbol.for('umpire.unseen-results');
const shared = globalThis as { [UNSEEN]?: Set<Produced> | undefined };

export interface Produced {
  readonly verdict: string;
  readonly summary?: string;
}

/** A check that reads one of these members judges the result by itself. */
const DECISIVE = ['anomalies', 'loss', 'findings', 'details', 'parts', 'partitions', 'results'];
/** Reading such a verdict is not enough. An assertion on it would have failed, so it was only printed or compared. */
const VIOLATIONS = ['violation', 'non-linearizable', 'invalid'];

/** Each public checker returns through this function. The results that `judge` gets from other checkers do not count. */
export function produced<Result extends Produced>(judge: () => Result): Result {
  const unseen = shared[UNSEEN];
  if (unseen === undefined) return judge();
  const result = within(undefined, judge);
  unseen.add(result);
  return new Proxy(result, {
    get(_, member) {
      if (member === 'toJSON') return () => result;
      const isHarmless = member === 'verdict' && !VIOLATIONS.includes(result.verdict);
      if (isHarmless || DECISIVE.includes(member as string)) unseen.delete(result);
      return Reflect.get(result, member);
    },
  });
}

/** While `work` runs, `unseen` has the results whose verdicts it has not read. */
export function within<T>(unseen: Set<Produced> | undefined, work: () => T): T {
  const outer = shared[UNSEEN];
  shared[UNSEEN] = unseen;
  try {
    return work();
  } finally {
    shared[UNSEEN] = outer;
  }
}
