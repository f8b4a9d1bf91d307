/** Writes JSON in which every number keeps its digits and its kind. */

/** A number that is passed on as it was written, because `1.0` and `1` have different types in many languages. */
export class NumberLiteral {
  readonly word: string;
  readonly #value: unknown;

  constructor(word: string, value: unknown) {
    this.word = word;
    this.#value = value;
  }

  /** Comparisons see the value. */
  toJSON(): unknown {
    return this.#value;
  }
}

/** `JSON.stringify` with bigints and literals. A double above 2^53 gets an exponent, so that it is not taken for exact. */
export function exactText(value: unknown, indent?: number): string {
  function exact(this: Readonly<Record<string, unknown>>, key: string, member: unknown): unknown {
    const word = wordOf(this[key]);
    return word === undefined ? member : JSON.rawJSON(word);
  }
  return JSON.stringify(value, exact, indent);
}

function wordOf(value: unknown): string | undefined {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof NumberLiteral) return value.word;
  return Number.isInteger(value) && !Number.isSafeInteger(value)
    ? (value as number).toExponential()
    : undefined;
}
