/**
 * Reads JSON without rounding. `JSON.parse` converts every number to a double. Then 451000000000000001 and
 * 451000000000000016 become the same value.
 */
import { parseNumber } from './numbers.ts';

/** Throws a SyntaxError if the text is not JSON. */
export function parseJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  return hasRoundedInteger(value) || hasLongFraction(text) ? parseExactJson(text) : value;
}

/** True if a value from `JSON.parse` contains an integer that may have been rounded. */
export function hasRoundedInteger(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER;
  if (typeof value !== 'object' || value === null) return false;
  const items: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  for (let at = 0; at < items.length; at++) if (hasRoundedInteger(items[at])) return true;
  return false;
}

/** True if a text may contain a fraction. This test is much faster than `hasLongFraction`. */
export function mayHaveFraction(text: string): boolean {
  return text.includes('.') || (text.includes('-') && /[eE]-/.test(text));
}

/** True if a text may contain a fraction that a double cannot hold. Some other texts match too. */
export function hasLongFraction(text: string): boolean {
  return /\b\d[\d.]{17}|\d[eE]-/.test(text);
}

/** Parses a text that `JSON.parse` accepts. Numbers are converted by `numberOf`, which returns undefined for other words. */
export function parseExactJson(
  text: string,
  numberOf: (word: string) => unknown = parseNumber,
): unknown {
  // `lossless-json` takes twice as long, and this runs for each event that has a large number.
  return new ExactReader(text, numberOf).value();
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const BACKSLASH = 0x5c;

/** Reads a text that `JSON.parse` has accepted, so it need not check the syntax. */
class ExactReader {
  readonly #text: string;
  readonly #numberOf: (word: string) => unknown;
  #at = 0;

  constructor(text: string, numberOf: (word: string) => unknown) {
    this.#numberOf = numberOf;
    this.#text = text;
  }

  value(): unknown {
    this.#skipSpace();
    const text = this.#text;
    const from = this.#at;
    switch (text.charAt(from)) {
      case '{':
        return this.#object();
      case '[':
        return this.#array();
      case '"':
        return this.#string();
      default:
        return this.#word();
    }
  }

  /** Skips space, and the separators between the members of an object or an array. */
  #skipSpace(): void {
    let code = this.#text.charCodeAt(this.#at);
    while (code <= 0x20 || code === COMMA || code === 0x3a) {
      code = this.#text.charCodeAt(++this.#at);
    }
  }

  /** True if the object or array ends here. */
  #ends(closer: string): boolean {
    this.#skipSpace();
    if (this.#text.charAt(this.#at) !== closer) return false;
    this.#at++;
    return true;
  }

  #object(): unknown {
    const object: Record<string, unknown> = {};
    this.#at++;
    while (!this.#ends('}')) {
      const key = this.#string();
      const value = this.value();
      // An assignment to `__proto__` would not create a member.
      if (key === '__proto__') Object.defineProperty(object, key, { value, enumerable: true });
      else object[key] = value;
    }
    return object;
  }

  #array(): unknown[] {
    const items: unknown[] = [];
    this.#at++;
    while (!this.#ends(']')) items.push(this.value());
    return items;
  }

  #string(): string {
    const text = this.#text;
    const from = this.#at++;
    let isEscaped = false;
    for (;;) {
      const code = text.charCodeAt(this.#at++);
      if (code === QUOTE) break;
      if (code !== BACKSLASH) continue;
      isEscaped = true;
      this.#at++;
    }
    if (isEscaped) return JSON.parse(text.slice(from, this.#at)) as string;
    return text.slice(from + 1, this.#at - 1);
  }

  /** A number, true, false or null. */
  #word(): unknown {
    const text = this.#text;
    const from = this.#at;
    let code = text.charCodeAt(from);
    // Letters, digits, + - and . are next to each other only in these tokens.
    while ((code > COMMA && code !== 0x3a && code !== 0x5d && code !== 0x7d) || code === 0x2b) {
      code = text.charCodeAt(++this.#at);
    }
    const word = text.slice(from, this.#at);
    return this.#numberOf(word) ?? JSON.parse(word);
  }
}
