/** Cuts a text that comes in chunks into pieces that can be parsed one by one. */

import { HistoryFormatError } from '../history/builder.ts';
import { MAX_EVENT_LENGTH, TOO_LONG } from '../history/limits.ts';

/** `line`: where the piece begins, counted from 1. */
export type UsePiece = (text: string, line: number) => void;

function limited(piece: string, line: number): string {
  if (piece.length > MAX_EVENT_LENGTH) throw new HistoryFormatError(line, undefined, TOO_LONG);
  return piece;
}

export class Lines {
  readonly #use: UsePiece;
  #rest = '';
  #line = 0;
  #isAfterReturn = false;

  constructor(use: UsePiece) {
    this.#use = use;
  }

  /** Lines end with LF, CRLF or CR. */
  feed(chunk: string): void {
    if (chunk === '') return;
    let from = this.#isAfterReturn && chunk.startsWith('\n') ? 1 : 0;
    this.#isAfterReturn = chunk.endsWith('\r');
    const text = chunk.includes('\r') ? chunk.replace(/\r\n?/g, '\n') : chunk;
    for (let to = text.indexOf('\n', from); to !== -1; to = text.indexOf('\n', from)) {
      const piece = limited(this.#rest + text.slice(from, to), ++this.#line);
      this.#rest = '';
      if (piece !== '') this.#use(piece, this.#line);
      from = to + 1;
    }
    this.#rest = limited(this.#rest + text.slice(from), this.#line + 1);
  }

  end(): void {
    this.#line++;
    if (this.#rest.trim() !== '') this.#use(this.#rest, this.#line);
  }
}

const NEWLINE = 0x0a;
const RETURN = 0x0d;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN = 0x7b;
const CLOSE = 0x7d;

/** The objects of one JSON array, or objects that follow one another, over any number of lines. */
export class JsonObjects {
  readonly #use: UsePiece;
  /** The beginning of an object whose end has not arrived yet. */
  #rest = '';
  /** Number of its characters that were processed; one more if the last one was a backslash. */
  #scanned = 0;
  #line = 1;
  /** Line where that object begins. */
  #from = 1;
  /** Number of open braces. */
  #depth = 0;
  #isInText = false;
  #isAfterReturn = false;
  #array: 'possible' | 'none' | 'open' | 'over' = 'possible';

  constructor(use: UsePiece) {
    this.#use = use;
  }

  feed(chunk: string): void {
    const text = this.#rest + chunk;
    let from = 0;
    let depth = this.#depth;
    let isInText = this.#isInText;
    let at = this.#scanned;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (isInText) {
        if (code === QUOTE) isInText = false;
        else if (code === BACKSLASH) at++;
        continue;
      }
      if (code === RETURN || (code === NEWLINE && !this.#isAfterReturn)) this.#line++;
      this.#isAfterReturn = code === RETURN;
      if (code === OPEN) {
        if (depth === 0) {
          from = at;
          this.#begin();
        }
        depth++;
      } else if (depth === 0) {
        this.#between(text.charAt(at));
      } else if (code === QUOTE) {
        isInText = true;
      } else if (code === CLOSE) {
        depth--;
        if (depth === 0) this.#use(text.slice(from, at + 1), this.#from);
      }
    }
    this.#depth = depth;
    this.#isInText = isInText;
    this.#rest = depth === 0 ? '' : limited(text.slice(from), this.#from);
    this.#scanned = depth === 0 ? 0 : at - from;
  }

  end(): void {
    if (this.#depth > 0)
      throw new HistoryFormatError(this.#from, undefined, 'the event does not end');
    if (this.#array === 'open') this.#fail('the array of events does not end: ] is missing');
  }

  #fail(why: string): never {
    throw new HistoryFormatError(this.#line, undefined, why);
  }

  #begin(): void {
    if (this.#array === 'over') this.#fail('an event follows the end of the array');
    if (this.#array === 'possible') this.#array = 'none';
    this.#from = this.#line;
  }

  /** Handles a character outside all events. */
  #between(char: string): void {
    if (char === '[' && this.#array === 'possible') this.#array = 'open';
    else if (char === ']' && this.#array === 'open') this.#array = 'over';
    else if (!/[\s,]/.test(char)) this.#fail(`an event must be an object, not ${char}`);
  }
}
