/**
 * Pull parsers for byte streams of unknown length. A parser is a generator: it yields the piece that it wants
 * next, and is resumed with that piece once enough chunks have come. Nothing else is kept. So memory is bounded
 * by the largest piece that the parser asks for, even if the stream claims larger lengths.
 */

/** Requests bytes, skips bytes, or searches for the first place that `isAt` accepts. */
export type Want =
  | { readonly take: number }
  | { readonly skip: number }
  | { readonly find: number; readonly isAt: (window: Uint8Array) => boolean };

/** Resumed with the bytes of a `take`, with the window of a `find`, with nothing after a `skip`. */
export type Parser = Generator<Want, void, Uint8Array>;

const NOTHING = new Uint8Array(0);
const UTF_8 = new TextDecoder();

export class StreamParser {
  readonly #parser: Parser;
  #want: Want | undefined;
  /** Of the piece under way; for a search the newest bytes of the stream. */
  #piece: Uint8Array = NOTHING;
  #filled = 0;

  constructor(parser: Parser) {
    this.#parser = parser;
    this.#resume(NOTHING);
  }

  /** True once the parser has returned. It then ignores all bytes. */
  get hasEnded(): boolean {
    return this.#want === undefined;
  }

  push(chunk: Uint8Array): void {
    let at = 0;
    while (this.#want !== undefined && at < chunk.length) at = this.#feed(this.#want, chunk, at);
  }

  /** Returns the place behind what it used; at least one byte, but for what needs none. */
  #feed(want: Want, chunk: Uint8Array, at: number): number {
    if ('find' in want) return this.#search(want, chunk, at);
    const wanted = 'take' in want ? want.take : want.skip;
    const used = Math.min(wanted - this.#filled, chunk.length - at);
    if ('take' in want) this.#piece.set(chunk.subarray(at, at + used), this.#filled);
    this.#filled += used;
    if (this.#filled === wanted) this.#resume('take' in want ? this.#piece : NOTHING);
    return at + used;
  }

  #search(want: Extract<Want, { find: number }>, chunk: Uint8Array, start: number): number {
    const window = this.#piece;
    for (let at = start; at < chunk.length; at++) {
      if (this.#filled < want.find) window[this.#filled++] = chunk[at] as number;
      else {
        window.copyWithin(0, 1);
        window[want.find - 1] = chunk[at] as number;
      }
      if (this.#filled === want.find && want.isAt(window)) {
        this.#resume(window);
        return at + 1;
      }
    }
    return chunk.length;
  }

  #resume(piece: Uint8Array): void {
    let next = this.#parser.next(piece);
    // A request for no bytes is answered at once.
    while (next.done !== true && lengthOf(next.value) === 0) next = this.#parser.next(NOTHING);
    this.#filled = 0;
    this.#want = next.done === true ? undefined : next.value;
    const want = this.#want;
    if (want === undefined) this.#piece = NOTHING;
    else if ('take' in want) this.#piece = new Uint8Array(want.take);
    else this.#piece = 'find' in want ? new Uint8Array(want.find) : NOTHING;
  }
}

/** A user's parser may yield anything, and a wrong length would never be reached. */
function lengthOf(want: Want): number {
  const { take, skip, find }: { take?: number; skip?: number; find?: number } = want ?? {};
  const length = take ?? skip ?? find ?? Number.NaN;
  if (Number.isInteger(length) && length >= 0) return length;
  throw new TypeError(
    'a parser must yield { take: n } or { skip: n } with a whole number n, or use `yield* readLine()` with the star',
  );
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Hex text, for error messages. */
export function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** Thrown for bytes that are not a message of this protocol. */
export class NotOurs extends Error {
  override readonly name = 'NotOurs';
}

/** Reads up to the next line feed, and returns at most `maxBytes` of the line as text, without white space at its end. */
export function* readLine(maxBytes = 4096): Generator<Want, string, Uint8Array> {
  const bytes: number[] = [];
  for (;;) {
    const [byte = 0] = yield { take: 1 };
    if (byte === 0x0a) return UTF_8.decode(Uint8Array.from(bytes)).trimEnd();
    if (bytes.length < maxBytes) bytes.push(byte);
  }
}
