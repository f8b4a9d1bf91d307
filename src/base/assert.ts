/**
 * Thrown when an invariant of this program is broken. Assertions stay on in production. They stop the
 * server and dump its state, because it must not serve clients from a broken state. Bytes from a client or
 * a peer must never cause one.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
  readonly values: Readonly<Record<string, unknown>>;
  constructor(sentence: string, values: Readonly<Record<string, unknown>>) {
    super(`${sentence} ${formatValues(values)}`.trim());
    this.values = values;
  }
}

export function assert(
  condition: boolean,
  sentence: string,
  values: Readonly<Record<string, unknown>> = {},
): asserts condition {
  if (!condition) throw new AssertionError(sentence, values);
}

/** Returns a value that must exist. A default in its place would hide the bug. */
export function required<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new AssertionError(`${what} is missing`, {});
  return value;
}

/** Marks a branch that the types already exclude. */
export function unreachable(value: never, sentence = 'this value is outside its type'): never {
  throw new AssertionError(sentence, { value });
}

function formatValues(values: Readonly<Record<string, unknown>>): string {
  const entries = Object.entries(values);
  if (entries.length === 0) return '';
  return `(${entries.map(([key, value]) => `${key}=${formatValue(value)}`).join(', ')})`;
}

function formatValue(value: unknown): string {
  if (typeof value === 'bigint') return `0x${BigInt.asUintN(64, value).toString(16)}`;
  if (typeof value === 'object' && value !== null) {
    return JSON.stringify(value, (_, inner: unknown) =>
      typeof inner === 'bigint' ? `0x${BigInt.asUintN(64, inner).toString(16)}` : inner,
    );
  }
  return String(value);
}
