/**
 * Reads EDN, the notation of Clojure's data, as far as histories use it. Keywords and symbols become their
 * names. Lists become arrays, and sets sorted arrays. Maps become objects with their keys as text. Tagged values lose their
 * tag. Numbers are converted by `parseNumber`.
 * The package `edn-data` cannot replace this reader, because it rounds large integers and long fractions.
 */

import { lineEndsIn } from '../../base/line-ends.ts';
import { MAX_DEPTH, TOO_DEEP } from '../history/limits.ts';
import { parseNumber } from '../history/numbers.ts';
import { inSetOrder, memberName } from '../history/plain-value.ts';
import type { Fields } from './events.ts';
import type { PlainEvents } from './plain-events.ts';

export class EdnError extends Error {
  override readonly name = 'EdnError';
  /** Counted from 1. */
  readonly line: number;
  readonly why: string;
  constructor(line: number, why: string) {
    super(`line ${line}: ${why}`);
    this.line = line;
    this.why = why;
  }
}

export interface EdnValue {
  readonly value: unknown;
  /** Where it begins, counted from 1. */
  readonly line: number;
}

/** All values of a text, one after the other. */
export function* readEdn(text: string, firstLine: number = 1): Generator<EdnValue> {
  const reader = new EdnReader(text, firstLine);
  for (let found = reader.next(); found !== undefined; found = reader.next()) yield found;
}

const JAVA_OBJECT = 'a Java object cannot be compared; record it as plain data';
const NOTHING = Symbol('nothing');
const closers: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}' };
const isSpace = (char: string): boolean =>
  char === ' ' || char === ',' || ((char < ' ' || char > '~') && /\s/.test(char));
const wordPattern = /[^\s,()[\]{}";]+/y;
const quoteOrEscape = /["\\]/g;
const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', f: '\f' };
/** `code` follows a backslash: a letter, or `u` and four digits. */
const unescaped = (code: string): string =>
  code.length > 1
    ? String.fromCharCode(Number.parseInt(code.slice(1), 16))
    : (escapes[code] ?? code);
const characters = new Map([
  ['newline', '\n'],
  ['space', ' '],
  ['tab', '\t'],
  ['return', '\r'],
]);
const constants = new Map<string, unknown>([
  ['nil', null],
  ['true', true],
  ['false', false],
]);

export class EdnReader {
  readonly #text: string;
  #at = 0;
  #line: number;
  #depth = 0;
  /** The first value that was passed but has no exact meaning. It is an error only if the value is needed. */
  #flaw: EdnError | undefined;

  constructor(text: string, firstLine: number) {
    this.#text = text;
    this.#line = firstLine;
  }

  next(): EdnValue | undefined {
    this.#skipSpace();
    const line = this.#line;
    const value = this.#read();
    if (this.#flaw !== undefined) throw this.#flaw;
    return value === NOTHING ? undefined : { value, line };
  }

  get at(): number {
    return this.#at;
  }

  get line(): number {
    return this.#line;
  }

  /** Takes a usual event, and returns undefined if something else comes next. */
  takePlain(plain: PlainEvents): Fields | undefined {
    this.#skipSpace();
    const event = plain.read(this.#text, this.#at);
    if (event !== undefined) this.#at = plain.at;
    return event;
  }

  /** Takes the next character that is neither space nor part of a tag. Returns '' at the end of the text. */
  takeAfterTags(): string {
    this.#skipSpace();
    while (this.#peek() === '#') {
      this.#word();
      this.#skipSpace();
      if (this.#peek() === '') this.#fail('a tag has no value');
    }
    return this.#take();
  }

  /** Reads a map after its `{`. Only the fields that are needed must have an exact meaning. */
  record(
    isNeeded: (field: string, record: Record<string, unknown>) => boolean,
  ): Record<string, unknown> {
    const record: Record<string, unknown> = {};
    const flaws: [string, EdnError][] = [];
    const line = this.#line;
    while (!this.#ends('}')) {
      if (this.#peek() === '{') throw new EdnError(line, '} is missing');
      const field = memberName(this.#read());
      if (this.#ends('}')) this.#fail('a map has a key without a value');
      if (Object.hasOwn(record, field)) this.#doubt(`a map has the key ${field} twice`);
      const value = this.#read();
      if (field !== '__proto__') record[field] = value;
      if (this.#flaw !== undefined) flaws.push([field, this.#flaw]);
      this.#flaw = undefined;
    }
    for (const [field, flaw] of flaws) if (isNeeded(field, record)) throw flaw;
    return record;
  }

  #doubt(why: string): null {
    this.#flaw ??= new EdnError(this.#line, why);
    return null;
  }

  #fail(why: string): never {
    throw new EdnError(this.#line, why);
  }

  #peek(): string {
    return this.#text.charAt(this.#at);
  }

  #take(): string {
    const char = this.#text.charAt(this.#at++);
    if (char === '\n' || (char === '\r' && this.#peek() !== '\n')) this.#line++;
    return char;
  }

  /** Skips space, comments and values after `#_`. */
  #skipSpace(): void {
    for (let char = this.#peek(); char !== ''; char = this.#peek()) {
      if (char === ';') {
        while (!['', '\n', '\r'].includes(this.#peek())) this.#at++;
      } else if (char === '#' && this.#text.startsWith('#_', this.#at)) {
        this.#at += 2;
        const flaw = this.#flaw;
        this.#read();
        this.#flaw = flaw;
      } else if (isSpace(char)) {
        this.#take();
      } else {
        return;
      }
    }
  }

  /** Returns NOTHING at the end of the text. */
  #read(): unknown {
    if (++this.#depth > MAX_DEPTH) this.#fail(TOO_DEEP);
    const value = this.#value();
    this.#depth--;
    return value;
  }

  #value(): unknown {
    this.#skipSpace();
    const char = this.#peek();
    switch (char) {
      case '':
        return NOTHING;
      case '"':
        return this.#string();
      case '\\':
        return this.#character();
      case '[':
      case '(':
        this.#take();
        return this.#sequence(closers[char] as string);
      case '{':
        this.#take();
        return this.#map();
      case '#':
        this.#take();
        return this.#dispatch();
      case ']':
      case ')':
      case '}':
        return this.#fail(`${char} closes nothing`);
      default:
        return this.#atom();
    }
  }

  /** Takes the closing bracket if it comes next. */
  #ends(closer: string): boolean {
    this.#skipSpace();
    if (this.#peek() === '') this.#fail(`${closer} is missing`);
    if (this.#peek() !== closer) return false;
    this.#at++;
    return true;
  }

  #sequence(closer: string): unknown[] {
    const items: unknown[] = [];
    while (!this.#ends(closer)) items.push(this.#read());
    // A copy has no spare capacity, and a history keeps millions of short lists.
    return items.slice();
  }

  /** `prefix`: the namespace of the keys, as in `#:account{:id 1}`. */
  #map(prefix: string = ''): Record<string, unknown> {
    const items = this.#sequence('}');
    if (items.length % 2 === 1) this.#doubt('a map has a key without a value');
    const entries: [string, unknown][] = [];
    for (let at = 0; at < items.length; at += 2)
      entries.push([prefix + memberName(items[at]), items[at + 1]]);
    // Unlike an assignment, this makes `__proto__` a member like any other.
    const map = Object.fromEntries(entries);
    if (Object.keys(map).length < entries.length)
      this.#doubt('a map has two keys of the same text');
    return map;
  }

  /** Reads what follows a #: a set, a number such as ##Inf, a tag, or what Clojure prints for an object. */
  #dispatch(): unknown {
    if (this.#peek() === '{') {
      this.#take();
      return inSetOrder(this.#sequence('}'));
    }
    if (this.#peek() === '<') return this.#oldObject();
    const word = this.#word();
    if (word.startsWith('#') || word.startsWith("'")) return word.slice(1);
    if (word.startsWith(':') && this.#peek() === '{') {
      this.#take();
      return this.#map(`${word.slice(1)}/`);
    }
    if (word === 'object') this.#doubt(JAVA_OBJECT);
    return this.#read();
  }

  /** `#<Socket …>`, as Clojure before 1.7 prints an object. */
  #oldObject(): null {
    let open = 0;
    do {
      const char = this.#take();
      if (char === '') this.#fail('> is missing');
      if (char === '<') open++;
      if (char === '>') open--;
    } while (open > 0);
    return this.#doubt(JAVA_OBJECT);
  }

  #string(): string {
    const text = this.#text;
    const from = this.#at + 1;
    quoteOrEscape.lastIndex = from;
    while (quoteOrEscape.exec(text)?.[0] === '\\') quoteOrEscape.lastIndex++;
    const end = quoteOrEscape.lastIndex;
    this.#at = end === 0 ? text.length : end;
    if (end === 0) this.#fail('a string has no closing quote');
    const raw = text.slice(from, end - 1);
    this.#line += lineEndsIn(raw);
    return raw.replace(/\\(u[\da-fA-F]{4}|.)/gs, (_, code: string) => unescaped(code));
  }

  #character(): string {
    this.#take();
    const word = this.#take() + this.#word();
    return characters.get(word) ?? (/^u[\da-f]{4}$/i.test(word) ? unescaped(word) : word);
  }

  #word(): string {
    const from = this.#at;
    wordPattern.lastIndex = from;
    if (wordPattern.test(this.#text)) this.#at = wordPattern.lastIndex;
    return this.#text.slice(from, this.#at);
  }

  #atom(): unknown {
    const word = this.#word();
    if (word.startsWith(':')) return word.slice(1);
    if (/^[+-]?\d/.test(word)) return this.#number(word);
    if (word === '...')
      return this.#doubt('Clojure shortened the value with ...; print it without *print-length*');
    return constants.has(word) ? constants.get(word) : word;
  }

  #number(word: string): unknown {
    if (/^-?\d{1,15}$/.test(word)) return Number(word) + 0;
    if (/^0x[\da-f]{1,64}$/i.test(word)) return parseNumber(String(BigInt(word)));
    const parts = word.replace(/[NM]$/, '').split('/').map(parseNumber);
    if (parts.includes(undefined) || parts.length > 2)
      return this.#doubt(`${word} is not a number`);
    const [top, bottom] = parts;
    if (bottom === undefined) return top;
    // A ratio stays text if a double may round it.
    return typeof top === 'number' && typeof bottom === 'number' ? top / bottom : word;
  }
}
