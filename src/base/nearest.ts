/** Finds the known name that a misspelled one most likely means. */
import leven from 'leven';

export function nearest(name: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let least = Math.max(2, Math.floor(name.length / 3)) + 1;
  for (const candidate of known) {
    const distance = leven(name, candidate);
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
