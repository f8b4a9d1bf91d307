/**
 * Reads the usual event of a history in EDN, in half the time that the general reader takes. Such an event is on one line, has
 * only the common fields, and its values are small integers, short names, nil, or lists of those. For any other text, also for a
 * wrong one, the result is undefined, and the general reader takes over.
 */
import type { Fields } from './events.ts';

const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const ZERO = 0x30;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const OPEN_MAP = 0x7b;
const CLOSE_MAP = 0x7d;

/** A double holds every integer with so many digits. */
const MOST_DIGITS = 15;
/** V8 copies a shorter part of a text. A longer part would keep its whole chunk in memory. */
const LONGEST_NAME = 12;
const DEEPEST = 4;
const CACHED_NAMES = 1024;

const isDigit = (code: number): boolean => code >= ZERO && code <= ZERO + 9;
/** Lower-case letters, digits and the hyphen. */
const isOfKeyword = (code: number): boolean =>
  (code >= 0x61 && code <= 0x7a) || code === MINUS || isDigit(code);
const isOfText = (code: number): boolean => code >= SPACE && code !== QUOTE && code !== BACKSLASH;

export class PlainEdnReader {
  /** After a successful `read`, the position behind the event. */
  at = 0;
  /** By their hashes. A name that occurs again is the same string, which V8 then compares and looks up quickly. */
  readonly #names: string[] = new Array(CACHED_NAMES).fill('');
  #text = '';

  /** Reads the event whose opening brace is at `from`. */
  read(text: string, from: number): Fields | undefined {
    if (text.charCodeAt(from) !== OPEN_MAP) return undefined;
    this.#text = text;
    this.at = from + 1;
    const event: Record<string, unknown> = {
      process: undefined,
      type: undefined,
      f: undefined,
      key: undefined,
      value: undefined,
      time: undefined,
      index: undefined,
    };
    do {
      const field = this.#field();
      const value = field === undefined ? undefined : this.#value(0);
      if (value === undefined || !assign(event, field, value)) return undefined;
    } while (this.#hasMore());
    return text.charCodeAt(this.at++) === CLOSE_MAP ? event : undefined;
  }

  /** Reads the name of a field, and the space behind it. */
  #field(): string | undefined {
    const field = this.#text.charCodeAt(this.at) === COLON ? this.#name() : undefined;
    return this.#text.charCodeAt(this.at++) === SPACE ? field : undefined;
  }

  /** Passes the separator after a value. Returns false if there is none, so that a closing bracket has to come next. */
  #hasMore(): boolean {
    const from = this.at;
    if (this.#text.charCodeAt(this.at) === COMMA) this.at++;
    if (this.#text.charCodeAt(this.at) === SPACE) this.at++;
    return this.at > from;
  }

  #value(depth: number): unknown {
    const code = this.#text.charCodeAt(this.at);
    if (isDigit(code)) return this.#integer();
    if (code === QUOTE || code === COLON) return this.#name();
    if (code === OPEN_LIST) return depth < DEEPEST ? this.#list(depth + 1) : undefined;
    if (code === MINUS) {
      this.at++;
      const size = this.#integer();
      return size ? -size : undefined;
    }
    if (!this.#text.startsWith('nil', this.at)) return undefined;
    this.at += 'nil'.length;
    return null;
  }

  #integer(): number | undefined {
    const text = this.#text;
    const from = this.at;
    let at = from;
    let value = 0;
    for (let code = text.charCodeAt(at); isDigit(code); code = text.charCodeAt(++at))
      value = 10 * value + (code - ZERO);
    this.at = at;
    return at - from > MOST_DIGITS ? undefined : value;
  }

  /** Reads a text in quotes, or a keyword. */
  #name(): string | undefined {
    const text = this.#text;
    const isQuoted = text.charCodeAt(this.at) === QUOTE;
    const from = this.at + 1;
    let at = from;
    let hash = 0;
    let code = text.charCodeAt(at);
    while (isQuoted ? isOfText(code) : isOfKeyword(code)) {
      if (at - from === LONGEST_NAME) return undefined;
      hash = (31 * hash + code) % CACHED_NAMES;
      code = text.charCodeAt(++at);
    }
    if (isQuoted && code !== QUOTE) return undefined;
    this.at = isQuoted ? at + 1 : at;
    const known = this.#names[hash] as string;
    let isKnown = known.length === at - from;
    for (let index = 0; isKnown && index < known.length; index++)
      isKnown = known.charCodeAt(index) === text.charCodeAt(from + index);
    if (!isKnown) this.#names[hash] = text.slice(from, at);
    return this.#names[hash];
  }

  #list(depth: number): unknown[] | undefined {
    const items: unknown[] = [];
    if (this.#text.charCodeAt(++this.at) !== CLOSE_LIST) {
      do {
        const item = this.#value(depth);
        if (item === undefined) return undefined;
        items.push(item);
      } while (this.#hasMore());
    }
    return this.#text.charCodeAt(this.at++) === CLOSE_LIST ? items : undefined;
  }
}

/** Returns false for an unknown field, or for one that the event has already. A computed property name would be much slower. */
function assign(
  event: Record<string, unknown>,
  field: string | undefined,
  value: unknown,
): boolean {
  if (field === 'process' && event.process === undefined) event.process = value;
  else if (field === 'type' && event.type === undefined) event.type = value;
  else if (field === 'f' && event.f === undefined) event.f = value;
  else if (field === 'key' && event.key === undefined) event.key = value;
  else if (field === 'value' && event.value === undefined) event.value = value;
  else if (field === 'time' && event.time === undefined) event.time = value;
  else if (field === 'index' && event.index === undefined) event.index = value;
  else return false;
  return true;
}
