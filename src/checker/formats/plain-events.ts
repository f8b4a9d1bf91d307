/**
 * Reads the usual event of a history in JSON or EDN, faster than the general readers do. Such an event is on one line
 * and has only the common fields. Its values are small integers, short names, null, or short lists of those. For any other text,
 * also for a wrong one, the result is undefined, and the general reader takes over.
 *
 * One regular expression checks the whole event. V8 compiles it at once, while a scanner in JavaScript begins slowly.
 */
import { type Fields, isOfNemesis } from './events.ts';

/** Parts of regular expressions. */
export interface Syntax {
  readonly field: (name: string) => string;
  readonly separator: string;
  readonly atom: string;
  /** How many levels of lists a value may have. */
  readonly deepest: number;
}

/** A double holds every integer with 15 digits. Zero has no sign here, and no integer has a leading zero. */
const INTEGER = String.raw`0|-?[1-9]\d{0,14}`;
/** V8 copies a part of a text up to this length. A longer part would keep its whole chunk in memory. */
const LONGEST_NAME = 12;
const TEXT = String.raw`"[ !#-[\]-~]{0,${LONGEST_NAME}}"`;

export const JSON_SYNTAX: Syntax = {
  field: (name) => `"${name}": ?`,
  separator: ', ?',
  atom: `${INTEGER}|null|${TEXT}`,
  // `JSON.parse` reads nested lists twice as fast.
  deepest: 1,
};

export const EDN_SYNTAX: Syntax = {
  field: (name) => `:${name} `,
  separator: ',? ',
  atom: `${INTEGER}|nil|${TEXT}|:[a-z0-9-]{1,${LONGEST_NAME}}`,
  deepest: 3,
};

const FIELDS = ['process', 'type', 'f', 'key', 'value', 'time', 'index'];
/** A shorter history is read sooner without compiling the expression. */
const FIRST_LINE = 100;
/** `JSON.parse` is faster for a longer list. */
const MOST_ITEMS = 20;
const MOST_CACHED = 1024;

const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const LETTER_N = 0x6e;

function valuePattern(syntax: Syntax, depth: number): string {
  if (depth === 0) return syntax.atom;
  const item = String.raw`(?:${valuePattern(syntax, depth - 1)})(?:${syntax.separator}(?!\])|(?=\]))`;
  return String.raw`${syntax.atom}|\[(?:${item}){0,${MOST_ITEMS}}\]`;
}

/** Each field may be absent, and has one group. */
function eventPattern(syntax: Syntax, fields: readonly string[]): RegExp {
  const members = fields.map((name) => {
    // A time only confirms the order of the lines, so it may be rounded.
    const value =
      name === 'time'
        ? String.raw`0|[1-9]\d{0,20}`
        : valuePattern(syntax, name === 'value' ? syntax.deepest : 0);
    return String.raw`(?:${syntax.field(name)}(${value})(?:${syntax.separator}(?!\})|(?=\})))?`;
  });
  return new RegExp(String.raw`\{${members.join('')}\}`, 'y');
}

export class PlainEvents {
  /** After a successful `read`, the position behind the event. */
  at = 0;
  readonly #pattern: RegExp;
  /** For each of FIELDS, the number of its group. */
  readonly #groups: Int32Array;
  /** By their texts. A name that occurs again is the same string, which V8 then compares and looks up quickly. */
  readonly #cache = new Map<string, unknown>();
  #cursor = 0;

  /** Reads events whose fields are in the same order as those of `example`. */
  constructor(syntax: Syntax, example: Fields) {
    const fields = [...new Set([...Object.keys(example), ...FIELDS])].filter((name) =>
      FIELDS.includes(name),
    );
    this.#pattern = eventPattern(syntax, fields);
    this.#groups = Int32Array.from(FIELDS, (name) => 1 + fields.indexOf(name));
  }

  /** A reader for the events after `event`, if that is a good example: a client's response, which has the most fields. */
  static after(syntax: Syntax, event: Fields, line: number): PlainEvents | undefined {
    const isExample = line >= FIRST_LINE && event.type === 'ok' && !isOfNemesis(event);
    return isExample ? new PlainEvents(syntax, event) : undefined;
  }

  /** Reads the event whose opening brace is at `from`. */
  read(text: string, from: number): Fields | undefined {
    this.#pattern.lastIndex = from;
    const match = this.#pattern.exec(text);
    if (match === null) return undefined;
    this.at = this.#pattern.lastIndex;
    const groups = this.#groups;
    return {
      process: this.#value(match[groups[0] as number]),
      type: this.#value(match[groups[1] as number]),
      f: this.#value(match[groups[2] as number]),
      key: this.#value(match[groups[3] as number]),
      value: this.#value(match[groups[4] as number]),
      time: this.#value(match[groups[5] as number]),
    };
  }

  #value(text: string | undefined): unknown {
    if (text === undefined) return undefined;
    const first = text.charCodeAt(0);
    if (first === LETTER_N) return null;
    if (first > QUOTE && first < COLON) return Number(text);
    if (first === OPEN_LIST) {
      this.#cursor = 0;
      return this.#list(text);
    }
    const known = this.#cache.get(text);
    if (known !== undefined) return known;
    const name = first === QUOTE ? text.slice(1, -1) : text.slice(1);
    if (this.#cache.size < MOST_CACHED) this.#cache.set(text, name);
    return name;
  }

  /** The pattern has checked the syntax. */
  #list(text: string): unknown[] {
    const items: unknown[] = [];
    this.#cursor++;
    for (;;) {
      const from = this.#cursor;
      const code = text.charCodeAt(from);
      if (code === OPEN_LIST) {
        items.push(this.#list(text));
      } else if (!isAfterAtom(code)) {
        this.#cursor = endOfAtom(text, from);
        items.push(this.#value(text.slice(from, this.#cursor)));
      } else {
        this.#cursor++;
        if (code === CLOSE_LIST) return items;
      }
    }
  }
}

const isAfterAtom = (code: number): boolean =>
  code === COMMA || code === SPACE || code === CLOSE_LIST;

function endOfAtom(text: string, from: number): number {
  if (text.charCodeAt(from) === QUOTE) return text.indexOf('"', from + 1) + 1;
  let at = from + 1;
  while (!isAfterAtom(text.charCodeAt(at))) at++;
  return at;
}
