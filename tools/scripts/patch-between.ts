/** The difference of two texts as a text to find and its replacement. */
export interface TextPatch {
  readonly find: string;
  readonly replacement: string;
}

/**
 * Replacing `find`, which occurs exactly once in `before`, by `replacement` gives `after`. Both are whole lines, and
 * as few as that allows. If `before` is a part of a text, `find` also occurs once in that `whole` text.
 */
export function patchBetween(before: string, after: string, whole = before): TextPatch {
  const old = before.split('\n');
  const fresh = after.split('\n');
  const shorter = Math.min(old.length, fresh.length);
  let head = 0;
  while (head < shorter && old[head] === fresh[head]) head++;
  let tail = 0;
  while (tail < shorter - head && old.at(-1 - tail) === fresh.at(-1 - tail)) tail++;
  // Lines that were only added or only removed need a neighbour that stays.
  if (head === shorter - tail) head--;
  for (; head >= 0; head--) {
    const find = old.slice(head, old.length - tail).join('\n');
    if (find !== '' && whole.indexOf(find) === whole.lastIndexOf(find)) {
      return { find, replacement: fresh.slice(head, fresh.length - tail).join('\n') };
    }
  }
  return { find: before, replacement: after };
}
