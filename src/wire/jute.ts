/**
 * Jute, ZooKeeper's serialization: big-endian, fields in declared order, no tags and no padding.
 *
 *   byte · bool (one byte) · int (4) · long (8) · ustring and buffer (int length, -1 = null, bytes)
 *   vector<T> (int count, -1 = null, elements) · record (its fields)
 *
 * Records are data: `record('Id', { scheme: ustring, id: ustring })` is a codec, and `Infer` gives
 * its type, so that one table feeds the server, the client, the wire tap, the fuzzers and the
 * arbitraries.
 *
 * Upstream: BinaryInputArchive, BinaryOutputArchive, zookeeper.jute.
 */
import { longOf, setLong } from '../base/long.ts';
import { copyBytes } from '../base/slab.ts';
import { StacklessError } from '../base/stackless-error.ts';

/**
 * Thrown for bytes that do not parse. It names the record, the field and the position. This program's own
 * state never causes it.
 */
export class MalformedError extends StacklessError {
  override readonly name = 'MalformedError';
  readonly record: string;
  readonly field: string;
  readonly offset: number;
  constructor(problem: string, place: { record?: string; field?: string; offset: number }) {
    const record = place.record ?? '?';
    const field = place.field ?? '?';
    const name = record === '?' && field === '?' ? '' : `${record}.${field} `;
    super(`${name}at byte ${place.offset}: ${problem}`);
    this.record = record;
    this.field = field;
    this.offset = place.offset;
  }
}

/** `jute.maxbuffer`: not 1 MiB but one less. */
export const JUTE_MAX_BUFFER = 0xfffff;

/** A leading byte order mark is part of the string, as in Java. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/**
 * Where the buffers that a reader returns lie. `own`: each has memory of its own and can be kept for long.
 * `slab`: each is a copy for a short time (see `slab.ts`). `view`: they are parts of the bytes that are read,
 * which must never change.
 */
export type BufferMemory = 'own' | 'slab' | 'view';

/** Short texts that were read lately: clients name the same nodes again and again. */
const RECENT_BITS = 12;
const RECENT_TEXTS = 1 << RECENT_BITS;
const recentTexts: string[] = new Array(RECENT_TEXTS).fill('');
const RECENT_MAX_LENGTH = 60;
/**
 * The length and the bytes of each, as ints. The last int of a text may overlap the one before. Ints are compared several
 * times as fast as characters.
 */
const TEXT_INTS = 1 + RECENT_MAX_LENGTH / 4;
const recentInts = new Int32Array(RECENT_TEXTS * TEXT_INTS);
/** The same for the text that is being read. */
const textInts = new Int32Array(TEXT_INTS);

/** Arguments of `String.fromCharCode`, one list for each length. */
const codesByLength: number[][] = [];

/** Returns the same as the decoder. A short text of plain ASCII takes half the time. */
export function decodeText(bytes: Uint8Array, start: number, end: number): string {
  const length = end - start;
  if (length > RECENT_MAX_LENGTH) return decoder.decode(bytes.subarray(start, end));
  while (codesByLength.length <= length) codesByLength.push(Array.from(codesByLength, () => 0));
  const codes = codesByLength[length] as number[];
  let bits = 0;
  for (let index = 0; index < length; index++) {
    const code = bytes[start + index] as number;
    codes[index] = code;
    bits |= code;
  }
  return bits < 0x80 ? String.fromCharCode(...codes) : decoder.decode(bytes.subarray(start, end));
}

/** Returns the same as the decoder. To find a recent text is faster, and that text has its hash for maps already. */
function readText(bytes: Uint8Array, start: number, end: number): string {
  const length = end - start;
  if (length < 4 || length > RECENT_MAX_LENGTH) return decodeText(bytes, start, end);
  textInts[0] = length;
  let count = 1;
  let hash = 0;
  for (let at = start; at < end; at += 4) {
    const int = intAt(bytes, Math.min(at, end - 4));
    textInts[count++] = int;
    hash = Math.imul(hash ^ (hash >>> 15) ^ int, 0x9e3779b1);
  }
  const place = hash >>> (32 - RECENT_BITS);
  const first = place * TEXT_INTS;
  let same = 0;
  while (same < count && recentInts[first + same] === textInts[same]) same++;
  if (same === count) return recentTexts[place] as string;
  for (; same < count; same++) recentInts[first + same] = textInts[same] as number;
  const text = decodeText(bytes, start, end);
  recentTexts[place] = text;
  return text;
}

/** The int that begins at `at`. All four bytes must be there. */
export function intAt(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

/** Four or more bytes as ints, for `skipIf`. The last int may overlap the one before. */
export function intsOf(bytes: Uint8Array): readonly number[] {
  const ints: number[] = [];
  for (let at = 0; at < bytes.length; at += 4) {
    ints.push(intAt(bytes, Math.min(at, bytes.length - 4)));
  }
  return ints;
}

const UNKNOWN_PLACE = Object.freeze({ record: '?', field: '?' });

export class JuteReader {
  readonly bytes: Uint8Array;
  readonly #maxSizeBytes: number;
  readonly #buffers: BufferMemory;
  /** The buffer of `bytes`. It is slow to ask an array for it. */
  #memory: ArrayBufferLike | undefined;
  offset: number;
  /** Set by `record` so that an error names its place. */
  place: { record: string; field: string } = UNKNOWN_PLACE;

  /**
   * `maxSizeBytes` bounds one ustring or buffer (upstream: jute.maxbuffer + extrasize).
   */
  constructor(
    bytes: Uint8Array,
    offset = 0,
    maxSizeBytes = 2 * JUTE_MAX_BUFFER,
    buffers: BufferMemory = 'own',
  ) {
    this.bytes = bytes;
    this.offset = offset;
    this.#maxSizeBytes = maxSizeBytes;
    this.#buffers = buffers;
  }

  get remaining(): number {
    return this.bytes.length - this.offset;
  }

  fail(problem: string): never {
    throw new MalformedError(problem, { ...this.place, offset: this.offset });
  }

  #take(sizeBytes: number): number {
    if (this.remaining < sizeBytes) {
      this.fail(`needs ${sizeBytes} bytes, ${this.remaining} are left`);
    }
    const at = this.offset;
    this.offset += sizeBytes;
    return at;
  }

  byte(): number {
    return ((this.bytes[this.#take(1)] as number) << 24) >> 24;
  }
  bool(): boolean {
    return this.bytes[this.#take(1)] !== 0;
  }
  int(): number {
    return intAt(this.bytes, this.#take(4));
  }
  long(): bigint {
    const at = this.#take(8);
    return longOf(intAt(this.bytes, at), intAt(this.bytes, at + 4));
  }

  /** The next int, without reading past it. */
  peekInt(): number {
    const value = this.int();
    this.offset -= 4;
    return value;
  }

  /** Reads past the next `sizeBytes` if `intsOf` makes these ints of them. Returns whether they were. */
  skipIf(expected: readonly number[], sizeBytes: number): boolean {
    const { bytes, offset } = this;
    if (this.remaining < sizeBytes) return false;
    for (let index = 0; index < expected.length; index++) {
      const at = offset + Math.min(4 * index, sizeBytes - 4);
      if (intAt(bytes, at) !== expected[index]) return false;
    }
    this.offset += sizeBytes;
    return true;
  }

  #length(): number {
    const length = this.int();
    if (length < -1 || length > this.#maxSizeBytes) {
      this.offset -= 4;
      this.fail(`length ${length} is outside 0..${this.#maxSizeBytes}`);
    }
    return length;
  }

  buffer(): Uint8Array | null {
    const length = this.#length();
    if (length === -1) return null;
    const at = this.#take(length);
    if (this.#buffers === 'view') return this.part(at, length);
    return this.#buffers === 'own'
      ? this.bytes.slice(at, at + length)
      : copyBytes(this.bytes, at, at + length);
  }

  /** Returns a part of `bytes` without a copy. It must lie within them. From the second call on this is faster than `subarray`. */
  part(start: number, sizeBytes: number): Uint8Array {
    this.#memory ??= this.bytes.buffer;
    return new Uint8Array(this.#memory, this.bytes.byteOffset + start, sizeBytes);
  }

  /** Reads past a buffer or a ustring. Returns the number of its bytes, which end at `offset`; -1 for null. */
  skipBuffer(): number {
    const length = this.#length();
    if (length > 0) this.#take(length);
    return length;
  }

  ustring(): string | null {
    const length = this.#length();
    if (length === -1) return null;
    const at = this.#take(length);
    return readText(this.bytes, at, at + length);
  }

  /** A ustring that is not null, and that was hardly read before. So it is not looked up among the recent texts. */
  newText(): string {
    const length = this.skipBuffer();
    if (length === -1) this.fail('a null string is not allowed here');
    return decodeText(this.bytes, this.offset - length, this.offset);
  }

  /** Element count of a vector, -1 for null; other negative counts read as empty, as upstream. */
  count(): number {
    const count = this.int();
    return count < -1 ? 0 : count;
  }
}

/** From this size on a writer of pieces refers to a buffer instead of copying it. */
const SHARED_MIN_BYTES = 64 * 1024;
/** Up to this length the writer encodes plain ASCII itself, which is faster than a call of the encoder. */
const SHORT_TEXT_LENGTH = 128;

/** Memory in which writers work. Each result stays where it was written, and the next writer begins behind it. */
class Scratch {
  /** Kept here because it is slow to ask an array for its buffer. */
  readonly buffer: ArrayBuffer;
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** Where the results end. */
  usedBytes = 0;

  constructor(sizeBytes: number) {
    this.buffer = new ArrayBuffer(sizeBytes);
    this.bytes = new Uint8Array(this.buffer);
    this.view = new DataView(this.buffer);
  }
}

const SCRATCH_BYTES = 32 * 1024;
/** A larger scratch is not kept for the next writer: a single small result would keep all of it. */
const SCRATCH_KEPT_BYTES = 2 * SCRATCH_BYTES;
/** With less room a writer takes a new scratch at once, and does not have to move. */
const ROOM_MIN_BYTES = 512;
/** A larger result gets memory of its own, so that it keeps nothing else. */
const RESULT_MAX_BYTES = 4096;
/** One for each writer that is at work at the same time: one writes a transaction, and others the packets for each learner. */
const SPARE_SCRATCHES = 12;
const spare: Scratch[] = [];

function takeScratch(sizeBytes: number): Scratch {
  const scratch = spare.pop();
  const roomBytes = scratch === undefined ? 0 : scratch.bytes.length - scratch.usedBytes;
  return scratch !== undefined && roomBytes >= sizeBytes
    ? scratch
    : new Scratch(Math.max(sizeBytes, SCRATCH_BYTES));
}

function returnScratch(scratch: Scratch): void {
  if (spare.length < SPARE_SCRATCHES && scratch.bytes.length <= SCRATCH_KEPT_BYTES) {
    spare.push(scratch);
  }
}

const noScratch = new Scratch(0);

export class JuteWriter {
  /** Its own until `finish`. A writer that is never finished leaves it to the garbage collector. */
  #scratch = noScratch;
  /** What was written lies in the scratch from here … */
  #start = 0;
  /** … to here. */
  #end = 0;
  /** The length of the scratch. A number is faster to read than the length of an array. */
  #limit = 0;
  /** Undefined if everything is copied into one array. */
  readonly #pieces: Uint8Array[] | undefined;

  constructor(options?: { readonly isInPieces: boolean }) {
    this.#pieces = options?.isInPieces === true ? [] : undefined;
  }

  get sizeBytes(): number {
    return this.#end - this.#start;
  }
  /** True if a large buffer was written that is not copied. */
  get hasPieces(): boolean {
    return this.#pieces !== undefined && this.#pieces.length > 0;
  }

  /** Makes room for so many more bytes at once. */
  reserve(sizeBytes: number): void {
    this.#end = this.#grow(sizeBytes);
  }

  /** Adds so many bytes, which the caller has to write into `view` before the next call. Returns where they begin there. */
  claim(sizeBytes: number): number {
    return this.#grow(sizeBytes);
  }
  /** Read it after `claim`, which may replace it. */
  get view(): DataView {
    return this.#scratch.view;
  }

  #grow(sizeBytes: number): number {
    if (this.#end + sizeBytes > this.#limit) this.#move(sizeBytes);
    const at = this.#end;
    this.#end = at + sizeBytes;
    return at;
  }

  #move(addedBytes: number): void {
    const { bytes } = this.#scratch;
    const { sizeBytes } = this;
    // Behind a large buffer there are small fields, which must not double it.
    const wantedBytes = Math.max(2 * sizeBytes, sizeBytes + addedBytes + ROOM_MIN_BYTES);
    const before = this.#scratch;
    this.#scratch = takeScratch(wantedBytes);
    const start = this.#scratch.usedBytes;
    if (sizeBytes > 0) this.#scratch.bytes.set(bytes.subarray(this.#start, this.#end), start);
    if (before !== noScratch) returnScratch(before);
    this.#start = start;
    this.#end = start + sizeBytes;
    this.#limit = this.#scratch.bytes.length;
  }

  // Grow first, in a separate statement, because growing replaces the view that is written to.
  byte(value: number): void {
    const at = this.#grow(1);
    this.#scratch.bytes[at] = value;
  }
  bool(value: boolean): void {
    this.byte(value ? 1 : 0);
  }
  int(value: number): void {
    const at = this.#grow(4);
    this.#scratch.view.setInt32(at, value);
  }
  ints(values: readonly number[]): void {
    const at = this.#grow(4 * values.length);
    const { view } = this.#scratch;
    for (let index = 0; index < values.length; index++) {
      view.setInt32(at + 4 * index, values[index] as number);
    }
  }
  long(value: bigint): void {
    const at = this.#grow(8);
    setLong(this.#scratch.view, at, value);
  }
  buffer(value: Uint8Array | null): void {
    if (value === null) {
      this.int(-1);
      return;
    }
    this.int(value.length);
    this.encoded(value);
  }
  /** Adds bytes as they are. They must never change, because a writer of pieces does not copy large ones. */
  encoded(bytes: Uint8Array): void {
    if (this.#pieces === undefined || bytes.length < SHARED_MIN_BYTES) {
      this.raw(bytes);
      return;
    }
    this.#pieces.push(copyBytes(this.#scratch.bytes, this.#start, this.#end), bytes);
    this.#end = this.#start;
  }
  ustring(value: string | null): void {
    if (value === null) this.int(-1);
    else if (value.length > SHORT_TEXT_LENGTH || !this.#ascii(value)) this.#text(value);
  }

  /** Returns false, and writes nothing, if the text has other characters than ASCII. */
  #ascii(value: string): boolean {
    const { length } = value;
    const at = this.#grow(4 + length);
    const { bytes, view } = this.#scratch;
    view.setInt32(at, length);
    let bits = 0;
    let index = 0;
    // Four at once, because each turn of a loop checks again what kind of string and array it has.
    for (; index + 4 <= length; index += 4) {
      const first = value.charCodeAt(index);
      const second = value.charCodeAt(index + 1);
      const third = value.charCodeAt(index + 2);
      const fourth = value.charCodeAt(index + 3);
      bits |= first | second | third | fourth;
      view.setInt32(at + 4 + index, (first << 24) | (second << 16) | (third << 8) | fourth);
    }
    for (; index < length; index++) {
      const unit = value.charCodeAt(index);
      bits |= unit;
      bytes[at + 4 + index] = unit;
    }
    if (bits > 0x7f) this.#end = at;
    return bits <= 0x7f;
  }

  #text(value: string): void {
    // A UTF-16 unit takes at most three bytes.
    const at = this.#grow(4 + 3 * value.length);
    const { bytes, view } = this.#scratch;
    const { written } = encoder.encodeInto(value, bytes.subarray(at + 4));
    view.setInt32(at, written);
    this.#end = at + 4 + written;
  }

  raw(bytes: Uint8Array): void {
    // Grow first: the write target may move.
    const at = this.#grow(bytes.length);
    this.#scratch.bytes.set(bytes, at);
  }
  /** Overwrites an int that was written before, for lengths known only afterwards. */
  patchInt(at: number, value: number): void {
    this.#scratch.view.setInt32(this.#start + at, value);
  }
  /** Takes out the bytes written so far. The writer is empty afterwards. */
  finish(): Uint8Array {
    const scratch = this.#scratch;
    const { sizeBytes } = this;
    const isSmall = sizeBytes <= RESULT_MAX_BYTES;
    // A result that fills most of a scratch gets all of it. That is faster than a copy.
    const isOwner = !isSmall && this.#start === 0 && 2 * sizeBytes > scratch.bytes.length;
    const result =
      isSmall || isOwner
        ? new Uint8Array(scratch.buffer, this.#start, sizeBytes)
        : scratch.bytes.slice(this.#start, this.#end);
    if (isSmall) scratch.usedBytes = this.#end;
    if (!isOwner && scratch !== noScratch) returnScratch(scratch);
    this.#scratch = noScratch;
    this.#start = 0;
    this.#end = 0;
    this.#limit = 0;
    return result;
  }
  /** The same in pieces: own copies, and between any two of them a large buffer that was written. */
  finishPieces(): Uint8Array[] {
    return [...(this.#pieces ?? []), this.finish()];
  }
}

export interface Codec<T> {
  read(reader: JuteReader): T;
  write(writer: JuteWriter, value: T): void;
  /** The parts of the codec, for tools that walk records (arbitraries, the wire tap, docs). */
  readonly shape: Shape;
}

export type Shape =
  | { readonly kind: 'byte' | 'bool' | 'int' | 'long' | 'ustring' | 'nullable-ustring' | 'buffer' }
  | { readonly kind: 'vector' | 'nullable-vector'; readonly of: Shape }
  | {
      readonly kind: 'record';
      readonly name: string;
      readonly fields: ReadonlyArray<readonly [string, Shape]>;
    };

export type Infer<C> = C extends Codec<infer T> ? T : never;

export const bool: Codec<boolean> = {
  read: (reader) => reader.bool(),
  write: (writer, value) => writer.bool(value),
  shape: { kind: 'bool' },
};
export const int: Codec<number> = {
  read: (reader) => reader.int(),
  write: (writer, value) => writer.int(value),
  shape: { kind: 'int' },
};
export const long: Codec<bigint> = {
  read: (reader) => reader.long(),
  write: (writer, value) => writer.long(value),
  shape: { kind: 'long' },
};
/** A string that the protocol never leaves null; a null one is malformed. */
export const ustring: Codec<string> = {
  read: (reader) => reader.ustring() ?? reader.fail('a null string is not allowed here'),
  write: (writer, value) => writer.ustring(value),
  shape: { kind: 'ustring' },
};
export const nullableUstring: Codec<string | null> = {
  read: (reader) => reader.ustring(),
  write: (writer, value) => writer.ustring(value),
  shape: { kind: 'nullable-ustring' },
};
export const buffer: Codec<Uint8Array | null> = {
  read: (reader) => reader.buffer(),
  write: (writer, value) => writer.buffer(value),
  shape: { kind: 'buffer' },
};

/** Null reads as empty: upstream treats both alike wherever this form is used. */
export function vector<T>(of: Codec<T>): Codec<readonly T[]> {
  const nullable = nullableVector(of);
  return {
    read: (reader) => nullable.read(reader) ?? [],
    write: (writer, value) => nullable.write(writer, value),
    shape: { kind: 'vector', of: of.shape },
  };
}

export function nullableVector<T>(of: Codec<T>): Codec<readonly T[] | null> {
  return {
    read: (reader) => {
      const count = reader.count();
      if (count === -1) return null;
      // Every element takes at least one byte, so a larger count is wrong.
      if (count > reader.remaining)
        reader.fail(`count ${count} exceeds the ${reader.remaining} bytes left`);
      const values: T[] = [];
      for (let index = 0; index < count; index++) values.push(of.read(reader));
      return values;
    },
    write: (writer, values) => {
      if (values === null) {
        writer.int(-1);
        return;
      }
      writer.int(values.length);
      for (const value of values) of.write(writer, value);
    },
    shape: { kind: 'nullable-vector', of: of.shape },
  };
}

type Fields = Readonly<Record<string, Codec<never>>>;
type AnyCodec = Codec<unknown>;
export type RecordOf<F> = { readonly [K in keyof F]: F[K] extends Codec<infer T> ? T : never };

export function record<F extends Readonly<Record<string, { readonly shape: Shape }>>>(
  name: string,
  fields: F,
): Codec<RecordOf<F>> {
  const entries = Object.entries(fields as unknown as Fields) as unknown as ReadonlyArray<
    [string, AnyCodec]
  >;
  return {
    read: (reader) => {
      const value: Record<string, unknown> = {};
      const outer = reader.place;
      const place = { record: name, field: '' };
      reader.place = place;
      for (const [field, codec] of entries) {
        place.field = field;
        reader.place = place;
        value[field] = codec.read(reader);
      }
      reader.place = outer;
      return value as RecordOf<F>;
    },
    write: (writer, value) => {
      for (const [field, codec] of entries)
        codec.write(writer, (value as Record<string, unknown>)[field]);
    },
    shape: {
      kind: 'record',
      name,
      fields: entries.map(([field, codec]) => [field, codec.shape] as const),
    },
  };
}

/**
 * `plain` with its fields written out by hand, for the records of each request. An engine compiles this to a
 * fraction of the instructions. A test compares both. Only `plain` names the field of a malformed record.
 */
export function tuned<T>(
  plain: Codec<T>,
  { read, write }: Pick<Codec<T>, 'read' | 'write'>,
): Codec<T> & { readonly plain: Codec<T> } {
  return {
    read: (reader) => {
      const start = reader.offset;
      try {
        return read(reader);
      } catch (error) {
        if (!(error instanceof MalformedError)) throw error;
        reader.offset = start;
        return plain.read(reader);
      }
    },
    write,
    shape: plain.shape,
    plain,
  };
}

export function encode<T>(codec: Codec<T>, value: T): Uint8Array {
  const writer = new JuteWriter();
  codec.write(writer, value);
  return writer.finish();
}

/** Decodes one value; bytes after it are ignored, as upstream does. */
export function decode<T>(codec: Codec<T>, bytes: Uint8Array, buffers?: BufferMemory): T {
  // No field can be longer than all of it.
  return codec.read(new JuteReader(bytes, 0, bytes.length, buffers));
}
