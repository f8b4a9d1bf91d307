/** Returns a message for a thrown value, which may be of any type. */
export function messageOf(thrown: unknown): string {
  try {
    return thrown instanceof Error ? thrown.message : String(thrown);
  } catch {
    return 'an object that cannot be converted to a text';
  }
}

const BUGS: ReadonlySet<string> = new Set([
  'TypeError',
  'ReferenceError',
  'RangeError',
  'AssertionError',
]);

/**
 * True for the errors that only wrong code throws, as opposed to a failure in the outside world. `fetch` reports such a failure as a
 * TypeError with a cause. The names are compared because each bundle has its own copy of a class.
 */
export function isBug(thrown: unknown): thrown is Error {
  return thrown instanceof Error && BUGS.has(thrown.name) && thrown.cause === undefined;
}

/** Returns the message of an expected failure. A bug is thrown again, so that it keeps its stack. */
export function failureMessageOf(thrown: unknown): string {
  if (isBug(thrown)) throw thrown;
  return messageOf(thrown);
}
