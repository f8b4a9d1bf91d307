/** Works on several items at the same time, and returns the results in the order of the items. */

export type Items<Item> = Iterable<Item> | AsyncIterable<Item>;

interface Begun<Result> {
  readonly result: Promise<Result>;
  isDone: boolean;
}

/**
 * Takes the next item only when fewer than `width` are under way, and fewer than `backlog` wait for an earlier one. If the caller
 * leaves its loop, the signal of `work` aborts, and the loop ends when that work has ended.
 */
export async function* inOrder<Item, Result>(
  items: Items<Item>,
  width: number,
  work: (item: Item, signal: AbortSignal) => Promise<Result>,
  backlog = Number.POSITIVE_INFINITY,
): AsyncGenerator<Result, void> {
  const begun: Begun<Result>[] = [];
  const underWay = new Set<Promise<void>>();
  const left = new AbortController();
  try {
    for await (const item of items) {
      const entry: Begun<Result> = { result: work(item, left.signal), isDone: false };
      const settle = (): void => {
        entry.isDone = true;
        underWay.delete(end);
      };
      const end: Promise<void> = entry.result.then(settle, settle);
      begun.push(entry);
      underWay.add(end);
      for (;;) {
        while (begun[0]?.isDone === true) yield await (begun.shift() as Begun<Result>).result;
        if (underWay.size < width && begun.length < backlog) break;
        await Promise.race(underWay);
      }
    }
    for (const { result } of begun) yield await result;
  } finally {
    left.abort();
    await Promise.all(underWay);
  }
}
