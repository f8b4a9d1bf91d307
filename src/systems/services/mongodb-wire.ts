/** The messages of MongoDB's wire protocol. */
import { inflateSync, zstdDecompressSync } from 'node:zlib';
import type { BSON, Document } from 'mongodb';
import { viewOf, type Want } from '../../harness/messages/wire-tap/stream-parser.ts';
import { sharedBson } from './mongodb-client.ts';

const HEADER_BYTES = 16;
/** The server's `maxMessageSizeBytes`. */
const MOST_BYTES = 48_000_000;
const OP_REPLY = 1;
const OP_QUERY = 2004;
const OP_COMPRESSED = 2012;
const OP_MSG = 2013;
const HAS_CHECKSUM = 1;
const MORE_TO_COME = 2;
const CHECKSUM_BYTES = 4;
/** An alert and a handshake. */
const TLS_RECORDS = [0x15, 0x16];
/** By the numbers of the compressors. Node.js has no Snappy, which has the number 1. */
const EXPANDERS: Readonly<Record<number, (bytes: Buffer) => Buffer>> = {
  0: (bytes) => bytes,
  2: inflateSync,
  3: zstdDecompressSync,
};
/** A document with these values becomes the same bytes again. */
export const EXACT: BSON.DeserializeOptions = { promoteValues: false, bsonRegExp: true };

/** The commands with which drivers and other servers find and monitor a server. */
export const HELLO = /^(hello|ismaster)$/i;

export interface Message {
  readonly id: number;
  readonly responseTo: number;
  /** A request gets no reply, or a further reply follows. */
  readonly hasMoreToCome: boolean;
  /** The command or its result. */
  readonly body: Document;
}

/** Returns undefined if no message can begin with these four bytes. The first of a direction may also begin TLS. */
export function sizeOfMessage(start: Uint8Array, isFirst: boolean): number | undefined {
  const size = viewOf(start).getInt32(0, true);
  const isTls =
    isFirst && TLS_RECORDS.includes(start[0] as number) && start[1] === 3 && size > 0xffff;
  return size < HEADER_BYTES || size > MOST_BYTES || isTls ? undefined : size;
}

/** The position of the command or its result, if that comes first and is not compressed. */
function startOfBody(bytes: Buffer): number | undefined {
  const code = bytes.readInt32LE(12);
  if (code === OP_REPLY) return HEADER_BYTES + 20;
  if (code === OP_QUERY) return bytes.indexOf(0, HEADER_BYTES + 4) + 9;
  return code === OP_MSG && bytes[HEADER_BYTES + 4] === 0 ? HEADER_BYTES + 5 : undefined;
}

const documentAt = (bytes: Buffer, at: number): Buffer =>
  bytes.subarray(at, at + bytes.readInt32LE(at));

const decodeAt = (bytes: Buffer, at: number, options?: BSON.DeserializeOptions): Document =>
  sharedBson().deserialize(documentAt(bytes, at), {
    bsonRegExp: true,
    validation: { utf8: false },
    ...options,
  });

/** `bytes` follow the flags. A sequence of documents is another way to send a list of the body. */
function joinSections(bytes: Buffer): Document {
  let body: Document = {};
  const lists: Record<string, Document[]> = {};
  for (let at = 0; at < bytes.length;) {
    const end = at + 1 + bytes.readInt32LE(at + 1);
    if (end <= at + 4) throw new Error('a section of a message has a wrong length');
    if (bytes[at] === 0) body = decodeAt(bytes, at + 1);
    else {
      const nameEnd = bytes.indexOf(0, at + 5);
      const list: Document[] = [];
      for (let next = nameEnd + 1; next < end; next += bytes.readInt32LE(next))
        list.push(decodeAt(bytes, next));
      lists[bytes.toString('utf8', at + 5, nameEnd)] = list;
    }
    at = end;
  }
  return { ...body, ...lists };
}

function decode(bytes: Buffer): Message | undefined {
  const ids = { id: bytes.readInt32LE(4), responseTo: bytes.readInt32LE(8) };
  let code = bytes.readInt32LE(12);
  let rest: Buffer | undefined = bytes.subarray(HEADER_BYTES);
  if (code === OP_COMPRESSED) {
    code = rest.readInt32LE(0);
    rest = EXPANDERS[rest.readUInt8(8)]?.(rest.subarray(9));
  }
  if (code === OP_MSG && rest !== undefined) {
    const flags = rest.readUInt32LE(0);
    const sections = rest.subarray(4, rest.length - (flags & HAS_CHECKSUM ? CHECKSUM_BYTES : 0));
    return { ...ids, hasMoreToCome: (flags & MORE_TO_COME) !== 0, body: joinSections(sections) };
  }
  const start = startOfBody(bytes);
  if (start === undefined) return undefined;
  const body = decodeAt(bytes, start);
  return { ...ids, hasMoreToCome: false, body: body.$query ?? body };
}

/** Returns undefined if this and the later messages cannot be read. */
export function* readMessage(isFirst: boolean): Generator<Want, Message | undefined, Uint8Array> {
  const start = yield { take: 4 };
  const size = sizeOfMessage(start, isFirst);
  return size === undefined ? undefined : decode(Buffer.concat([start, yield { take: size - 4 }]));
}

/** The name of the first field of the body, which for a request is the command. It needs no decoding. */
export function firstNameIn(bytes: Buffer): string | undefined {
  const start = startOfBody(bytes);
  return (start && bytes.toString('utf8', start + 5, bytes.indexOf(0, start + 5))) || undefined;
}

/** Returns the message with another body. Its checksum is optional, and is left out. */
export function withBody(bytes: Buffer, change: (body: Document) => Document): Buffer {
  const start = startOfBody(bytes);
  if (start === undefined) return bytes;
  const flags = bytes.readInt32LE(12) === OP_MSG ? bytes.readUInt32LE(HEADER_BYTES) : 0;
  const end = bytes.length - (flags & HAS_CHECKSUM ? CHECKSUM_BYTES : 0);
  const changed = Buffer.concat([
    bytes.subarray(0, start),
    sharedBson().serialize(change(decodeAt(bytes, start, EXACT))),
    bytes.subarray(start + bytes.readInt32LE(start), end),
  ]);
  changed.writeInt32LE(changed.length, 0);
  if (flags & HAS_CHECKSUM) changed.writeUInt32LE(flags & ~HAS_CHECKSUM, HEADER_BYTES);
  return changed;
}
