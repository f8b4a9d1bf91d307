/** Reads the events of an EDN text that comes in chunks: maps one after the other, or in a vector or list. */
import { HistoryFormatError } from '../history/builder.ts';
import { MAX_EVENT_LENGTH, TOO_LONG } from '../history/limits.ts';
import { EdnError, EdnReader } from './edn.ts';
import { type Fields, isOfNemesis } from './events.ts';
import { EDN_SYNTAX, PlainEvents } from './plain-events.ts';

/** The other fields, such as `:error`, may hold anything that Clojure prints. */
function isJudged(field: string, event: Fields): boolean {
  if (isOfNemesis(event)) return false;
  if (field === 'value') return event.type === 'invoke' || event.type === 'ok';
  return ['process', 'type', 'f', 'key', 'final?', 'final', 'isFinal'].includes(field);
}

export class EdnEvents {
  readonly #use: (event: Fields, line: number) => void;
  #plain: PlainEvents | undefined;
  /** The text after the last complete event, and its first line. */
  #rest = '';
  #line = 1;
  /** An incomplete event is read again when its text has doubled, which keeps the time linear. */
  #nextLength = 0;
  /** Closes the vector or list around the events. */
  #closer: string | undefined;

  constructor(use: (event: Fields, line: number) => void) {
    this.#use = use;
  }

  feed(chunk: string): void {
    this.#rest += chunk;
    if (this.#rest.length <= this.#nextLength) return;
    this.#readAll(false);
    if (this.#rest.length > MAX_EVENT_LENGTH)
      throw new HistoryFormatError(this.#line, undefined, TOO_LONG);
    this.#nextLength = Math.min(2 * this.#rest.length, MAX_EVENT_LENGTH);
  }

  end(): void {
    this.#readAll(true);
    if (this.#closer === undefined) return;
    throw new HistoryFormatError(this.#line, undefined, `${this.#closer} is missing`);
  }

  #readAll(isLast: boolean): void {
    const reader = new EdnReader(this.#rest, this.#line);
    let done = 0;
    try {
      while (this.#readOne(reader)) {
        done = reader.at;
        this.#line = reader.line;
      }
    } catch (thrown) {
      if (!(thrown instanceof EdnError)) throw thrown;
      const isCutOff = !isLast && reader.at >= this.#rest.length;
      if (!isCutOff) throw new HistoryFormatError(thrown.line, undefined, thrown.why);
    }
    this.#rest = this.#rest.slice(done);
  }

  /** Reads an event or a bracket. Returns false at the end of the text. */
  #readOne(reader: EdnReader): boolean {
    const event = this.#plain && reader.takePlain(this.#plain);
    if (event !== undefined) {
      this.#use(event, reader.line);
      return true;
    }
    const char = reader.takeAfterTags();
    const { line } = reader;
    if (char === '') return false;
    if (char === '{') this.#useGeneral(reader.record(isJudged), line);
    else if (char === this.#closer) this.#closer = undefined;
    else if (this.#closer === undefined && '[('.includes(char))
      this.#closer = char === '[' ? ']' : ')';
    else throw new EdnError(line, 'an event must be a map');
    return true;
  }

  #useGeneral(event: Fields, line: number): void {
    this.#plain ??= PlainEvents.after(EDN_SYNTAX, event, line);
    this.#use(event, line);
  }
}
