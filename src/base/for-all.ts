/** Runs `act` for all items at once, and calls back with the results in their order. */
export function forAll<Item, Result>(
  items: readonly Item[],
  act: (item: Item, done: (result: Result) => void) => void,
  done: (results: readonly Result[]) => void,
): void {
  const results: Result[] = [];
  let left = items.length;
  if (left === 0) done(results);
  for (const [index, item] of items.entries()) {
    act(item, (result) => {
      results[index] = result;
      if (--left === 0) done(results);
    });
  }
}
