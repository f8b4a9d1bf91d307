/** Finds the known name that a misspelled one most likely means. */

export function nearest(name: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let least = Math.max(2, Math.floor(name.length / 3)) + 1;
  for (const candidate of known) {
    const distance = editDistance(name, candidate);
    if (distance < least) {
      least = distance;
      best = candidate;
    }
  }
  return best;
}

/** What to tell a user who wrote a name that is not among the known ones. */
export function adviceForName(name: string, known: readonly string[]): string {
  const near = known.find((one) => one.startsWith(name)) ?? nearest(name, known);
  return near === undefined
    ? `There are: ${known.join(', ') || 'none'}.`
    : `Did you mean \`${near}\`?`;
}

/** Throws a TypeError for the first name that is not known. */
export function refuseUnknown(
  subject: string,
  names: readonly string[],
  known: readonly string[],
): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new TypeError(
    `${subject} has the unknown name \`${unknown}\`. ${adviceForName(unknown, known)}`,
  );
}

/** Insertions, deletions and substitutions from one word to the other. */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const current = [i];
    for (let j = 1; j <= b.length; j++) {
      const change = (previous[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1);
      current.push(Math.min(change, (previous[j] as number) + 1, (current[j - 1] as number) + 1));
    }
    previous = current;
  }
  return previous[b.length] as number;
}
