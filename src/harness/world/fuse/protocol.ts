/** The messages of Linux's FUSE protocol 7.31 on a little-endian machine: see `linux/fuse.h`. */
import { constants } from 'node:fs';
import type { Inode } from '../disk/inode.ts';

export const opcodes = {
  lookup: 1,
  forget: 2,
  getattr: 3,
  setattr: 4,
  readlink: 5,
  symlink: 6,
  mknod: 8,
  mkdir: 9,
  unlink: 10,
  rmdir: 11,
  rename: 12,
  link: 13,
  open: 14,
  read: 15,
  write: 16,
  statfs: 17,
  release: 18,
  fsync: 20,
  init: 26,
  opendir: 27,
  readdir: 28,
  releasedir: 29,
  fsyncdir: 30,
  create: 35,
  interrupt: 36,
  batchForget: 42,
  fallocate: 43,
  rename2: 45,
} as const;

export const ROOT_ID = 1;
export const MAX_WRITE_BYTES = 128 * 1024;
export const BLOCK_BYTES = 4096;
const CACHE_SECONDS = 3600;
const REQUEST_HEADER_BYTES = 40;
const REPLY_HEADER_BYTES = 16;
const BIG_WRITES = 1 << 5;
const DISK_BLOCKS = 2 ** 24;

const typeBits = {
  file: constants.S_IFREG,
  directory: constants.S_IFDIR,
  symlink: constants.S_IFLNK,
  socket: constants.S_IFSOCK,
  fifo: constants.S_IFIFO,
} as const;

export interface Request {
  readonly opcode: number;
  readonly unique: bigint;
  readonly nodeId: number;
  readonly uid: number;
  readonly gid: number;
  readonly pid: number;
  /** Valid until the next request is read. */
  readonly body: Buffer;
}

export function parseRequest(bytes: Buffer): Request {
  return {
    opcode: bytes.readUInt32LE(4),
    unique: bytes.readBigUInt64LE(8),
    nodeId: longAt(bytes, 16),
    uid: bytes.readUInt32LE(24),
    gid: bytes.readUInt32LE(28),
    pid: bytes.readUInt32LE(32),
    body: bytes.subarray(REQUEST_HEADER_BYTES, bytes.readUInt32LE(0)),
  };
}

export function longAt(bytes: Buffer, offset: number): number {
  return bytes.readUInt32LE(offset) + bytes.readInt32LE(offset + 4) * 2 ** 32;
}

/** Names are bytes of any encoding. Latin-1 keeps each of them. */
export function namesAt(body: Buffer, offset: number): readonly [string, string] {
  const [first = '', second = ''] = body.toString('latin1', offset).split('\0');
  return [first, second];
}

/** `result`: the body, or the number of an error. */
export function encodeReply({ unique }: Request, result: Uint8Array | number): Buffer {
  const isError = typeof result === 'number';
  const reply = Buffer.allocUnsafe(REPLY_HEADER_BYTES + (isError ? 0 : result.length));
  reply.writeUInt32LE(reply.length, 0);
  reply.writeInt32LE(isError ? -result : 0, 4);
  reply.writeBigUInt64LE(unique, 8);
  if (!isError) reply.set(result, REPLY_HEADER_BYTES);
  return reply;
}

/** The layout of all replies: fields of 64 bits, fields of 32 bits, and zeros up to the size. */
function struct(sizeBytes: number, longs: readonly number[], ints: readonly number[] = []): Buffer {
  const bytes = Buffer.allocUnsafe(sizeBytes).fill(0);
  let offset = 0;
  for (const long of longs) offset = bytes.writeBigInt64LE(BigInt(long), offset);
  for (const int of ints) offset = bytes.writeUInt32LE(int, offset);
  return bytes;
}

/** Without the flags for them, the kernel keeps file locks itself, and passes on each write at once. */
export function initReply(): Buffer {
  return struct(64, [], [7, 31, MAX_WRITE_BYTES, BIG_WRITES, 0, MAX_WRITE_BYTES, 1]);
}

function attributes(inode: Inode): Buffer {
  const { id, kind, mode, uid, gid, links, modifiedMs } = inode;
  const size =
    kind === 'file' ? inode.data.sizeBytes : kind === 'symlink' ? inode.target.length : 0;
  const seconds = Math.floor(modifiedMs / 1000);
  const nanos = Math.floor((modifiedMs - seconds * 1000) * 1e6);
  return struct(
    88,
    [id, size, Math.ceil(size / 512), seconds, seconds, seconds],
    [nanos, nanos, nanos, typeBits[kind] | mode, links, uid, gid, 0, BLOCK_BYTES],
  );
}

export function attributesReply(inode: Inode): Buffer {
  return Buffer.concat([struct(16, [CACHE_SECONDS]), attributes(inode)]);
}

/** `nameSeconds`: how long the kernel may use the name without asking again. */
/** The kernel must ask for the name each time. A rename would take a longer lifetime along, also into the root. */
export function entryReply(nodeId: number, inode: Inode): Buffer {
  return Buffer.concat([struct(40, [nodeId, 0, 0, CACHE_SECONDS]), attributes(inode)]);
}

export function openReply(handle: number, keepsCache: boolean): Buffer {
  return struct(16, [handle], [keepsCache ? 2 : 0]);
}

export function writeReply(sizeBytes: number): Buffer {
  return struct(8, [], [sizeBytes]);
}

export function statfsReply(isFull: boolean): Buffer {
  const free = isFull ? 0 : DISK_BLOCKS;
  return struct(80, [DISK_BLOCKS, free, free, DISK_BLOCKS, free], [BLOCK_BYTES, 255, BLOCK_BYTES]);
}

/** `next`: the offset from which the listing continues. */
export function directoryEntry(name: string, inode: Inode, next: number): Buffer {
  const sizeBytes = 24 + Math.ceil(name.length / 8) * 8;
  const entry = struct(sizeBytes, [inode.id, next], [name.length, typeBits[inode.kind] >> 12]);
  entry.write(name, 24, 'latin1');
  return entry;
}
