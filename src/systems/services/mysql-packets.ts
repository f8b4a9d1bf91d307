/** The packets of MySQL's protocol, and the values in them. */
import { isUtf8 } from 'node:buffer';
import { inflateSync, zstdDecompressSync } from 'node:zlib';
import {
  type Parser,
  StreamParser,
  type Want,
} from '../../harness/messages/wire-tap/stream-parser.ts';

/** The `program_name` of the harness's own sessions. */
export const OWN_NAME = 'umpire';
/** The rest of a longer packet is skipped. */
export const HEAD_BYTES = 65_536;
/** A packet of this size continues in the next. */
export const FULL_BYTES = 0xff_ff_ff;
const NULL_LENGTH = 0xfb;
const LENGTH_BYTES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };
const ZSTD_MAGIC = 0xfd_2f_b5_28;

export interface Packet {
  readonly sequence: number;
  readonly head: Buffer;
  readonly sizeBytes: number;
}

/** `header`: its first four bytes, if the caller has taken them. */
export function* readPacket(header?: Uint8Array): Generator<Want, Packet, Uint8Array> {
  const first = Buffer.from(header ?? (yield { take: 4 }));
  const sizeBytes = first.readUIntLE(0, 3);
  const head = Buffer.from(yield { take: Math.min(sizeBytes, HEAD_BYTES) });
  yield { skip: sizeBytes - head.length };
  for (let partBytes = sizeBytes; partBytes === FULL_BYTES;) {
    partBytes = Buffer.from(yield { take: 4 }).readUIntLE(0, 3);
    yield { skip: partBytes };
  }
  return { sequence: first.readUInt8(3), head, sizeBytes };
}

/** Passes the content of compressed frames to `inner`. `start`: the first bytes of a frame, if the caller has taken them. */
export function* decompressing(inner: Parser, start: Uint8Array = new Uint8Array(0)): Parser {
  const parser = new StreamParser(inner);
  for (let taken = start; !parser.hasEnded; taken = new Uint8Array(0)) {
    const header = Buffer.concat([taken, yield { take: 7 - taken.length }]);
    const body = Buffer.from(yield { take: header.readUIntLE(0, 3) });
    if (header.readUIntLE(4, 3) === 0) parser.push(body);
    else
      parser.push(
        body.readUInt32LE() === ZSTD_MAGIC ? zstdDecompressSync(body) : inflateSync(body),
      );
  }
}

export function textOfValue(bytes: Buffer | null): string {
  if (bytes === null) return 'NULL';
  return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : `0x${bytes.toString('hex')}`;
}

/** The sizes of the integer types, by their numbers. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 8: 8, 9: 4, 13: 2 };
const TYPE = { float: 4, double: 5, null: 6, time: 11 };
const DATE_TYPES = [7, 10, 12];
/** Added to the number of a type. */
export const UNSIGNED = 0x80_00;

const twoDigits = (number: number): string => `${number}`.padStart(2, '0');

/** Reads the head of a packet from left to right. Bytes that the head does not have count as zeros. */
export class Fields {
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length;
  }

  bytes(count: number): Buffer {
    this.#at += count;
    return this.#bytes.subarray(this.#at - count, this.#at);
  }

  rest(): Buffer {
    return this.#bytes.subarray(this.#at);
  }

  integer(count: number): number {
    return this.bytes(count).reduceRight((sum, byte) => sum * 256 + byte, 0);
  }

  /** An integer whose first byte gives its size. */
  length(): number {
    const first = this.integer(1);
    const count = LENGTH_BYTES[first];
    return count === undefined ? first : this.integer(count);
  }

  /** A value in text form. */
  text(): string {
    if (this.#bytes[this.#at] !== NULL_LENGTH) return textOfValue(this.bytes(this.length()));
    this.#at++;
    return 'NULL';
  }

  /** A value in the binary form of prepared statements. */
  binary(flaggedType: number): string {
    const type = flaggedType & 0xff;
    const count = INTEGER_BYTES[type];
    if (count !== undefined) {
      const value = this.bytes(count).reduceRight((sum, byte) => sum * 256n + BigInt(byte), 0n);
      return `${flaggedType & UNSIGNED ? value : BigInt.asIntN(8 * count, value)}`;
    }
    if (type === TYPE.float) return `${Buffer.concat([this.bytes(4)], 4).readFloatLE()}`;
    if (type === TYPE.double) return `${Buffer.concat([this.bytes(8)], 8).readDoubleLE()}`;
    if (type === TYPE.null) return 'NULL';
    if (type !== TYPE.time && !DATE_TYPES.includes(type)) return this.text();
    const parts = new Fields(this.bytes(this.length()));
    const next = (): string => twoDigits(parts.integer(1));
    if (type !== TYPE.time)
      return `${parts.integer(2)}-${next()}-${next()} ${next()}:${next()}:${next()}`;
    const sign = parts.integer(1) === 1 ? '-' : '';
    return `${sign}${twoDigits(24 * parts.integer(4) + parts.integer(1))}:${next()}:${next()}`;
  }
}

export const hasBit = (bitmap: Buffer, index: number): boolean =>
  ((bitmap[index >> 3] ?? 0) & (1 << (index & 7))) !== 0;
