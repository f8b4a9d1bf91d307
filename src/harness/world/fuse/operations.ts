/**
 * Answers the kernel's requests from a `FileSystem`. The kernel checks permissions, and turns `O_SYNC`, `O_DSYNC` and
 * `msync` into writes and flushes.
 */
import { constants as modes } from 'node:fs';
import { constants } from 'node:os';
import { FileData } from '../disk/file-data.ts';
import { type FileSystem, FileSystemError, type Place } from '../disk/file-system.ts';
import type { Directory, Inode, Ownership, RegularFile } from '../disk/inode.ts';
import { type DiskUse, PROBE_NAME } from './commands.ts';
import { NodeTable } from './node-table.ts';
import {
  attributesReply,
  directoryEntry,
  entryReply,
  initReply,
  longAt,
  namesAt,
  opcodes,
  openReply,
  type Request,
  ROOT_ID,
  statfsReply,
  writeReply,
} from './protocol.ts';

const EMPTY = new Uint8Array(0);
const PERMISSION_BITS = 0o7777;
const SET_GROUP_ID = 0o2000;
const RENAME_NOREPLACE = 1;
const sets = { mode: 1, uid: 2, gid: 4, size: 8, modified: 32 } as const;
const allocates = { keepSize: 1, punchHole: 2, zeroRange: 16 } as const;

/** A body, the number of an error, or undefined if the request takes no reply. */
type Answer = Uint8Array | number | undefined;

export class Operations {
  readonly nodes = new NodeTable();
  readonly use: DiskUse = { writes: 0, refusals: 0, slowFlushes: 0 };
  readonly #drive: { readonly files: FileSystem };
  readonly #harnessPid = process.ppid;
  /** By the handles of open directories. */
  readonly #listings = new Map<number, readonly Buffer[]>();
  #lastHandle = 0;
  readonly #probe: RegularFile = {
    kind: 'file',
    data: new FileData(),
    id: 2 ** 40,
    links: 1,
    modifiedMs: 0,
    mode: 0o600,
    uid: 0,
    gid: 0,
  };

  constructor(drive: { readonly files: FileSystem }) {
    this.#drive = drive;
  }

  answer(request: Request): Answer {
    const { files } = this.#drive;
    const { refusals } = files;
    try {
      return this.#carryOut(request, files);
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      if (files.refusals > refusals && this.isOfNode(request)) this.use.refusals++;
      return constants.errno[error.code];
    }
  }

  #carryOut(request: Request, files: FileSystem): Answer {
    const { opcode, nodeId, body } = request;
    switch (opcode) {
      case opcodes.write: {
        const bytes = body.subarray(40);
        if (this.isOfNode(request)) this.use.writes++;
        files.write(this.#file(nodeId), longAt(body, 8), bytes);
        return writeReply(bytes.length);
      }
      case opcodes.fsync:
      case opcodes.fsyncdir:
        // The lowest bit of the flags means `fdatasync`.
        files.flush(this.#inode(nodeId), (body.readUInt32LE(8) & 1) === 1);
        return EMPTY;
      case opcodes.read:
        return this.#file(nodeId).data.read(longAt(body, 8), body.readUInt32LE(16));
      case opcodes.getattr:
        return attributesReply(this.#inode(nodeId));
      case opcodes.setattr:
        return this.#setAttributes(request, files);
      case opcodes.fallocate:
        return this.#allocate(request, files);
      case opcodes.open:
        return openReply(0, true);
      case opcodes.release:
        return EMPTY;
      case opcodes.opendir:
        return openReply(++this.#lastHandle, false);
      case opcodes.readdir:
        return this.#list(request);
      case opcodes.releasedir:
        this.#listings.delete(longAt(body, 0));
        return EMPTY;
      case opcodes.statfs:
        return statfsReply(files.failure === 'full');
      case opcodes.init:
        return initReply();
      case opcodes.forget:
        this.nodes.forget(nodeId, longAt(body, 0));
        return undefined;
      case opcodes.batchForget:
        for (let at = 8; at < body.length; at += 16) {
          this.nodes.forget(longAt(body, at), longAt(body, at + 8));
        }
        return undefined;
      case opcodes.interrupt:
        return undefined;
      default:
        return this.#carryOutOnName(request, files);
    }
  }

  #carryOutOnName(request: Request, files: FileSystem): Answer {
    const { opcode, nodeId, body } = request;
    const placeAt = (offset: number): Place => ({
      directory: this.#directory(nodeId),
      name: namesAt(body, offset)[0],
    });
    const entry = (inode: Inode): Buffer => entryReply(this.nodes.remember(inode), inode);
    switch (opcode) {
      case opcodes.lookup: {
        const place = placeAt(0);
        const isProbe = nodeId === ROOT_ID && place.name === PROBE_NAME;
        const inode = isProbe ? this.#probe : files.find(place);
        return inode === undefined ? constants.errno.ENOENT : entry(inode);
      }
      case opcodes.create: {
        if (this.isOfNode(request)) this.use.writes++;
        const file = files.createFile(placeAt(16), this.#owner(request, body.readUInt32LE(4)));
        return Buffer.concat([entry(file), openReply(0, true)]);
      }
      case opcodes.mkdir: {
        const mode = body.readUInt32LE(0) | (this.#inode(nodeId).mode & SET_GROUP_ID);
        return entry(files.createDirectory(placeAt(8), this.#owner(request, mode)));
      }
      case opcodes.mknod: {
        const type = body.readUInt32LE(0) & modes.S_IFMT;
        const owner = this.#owner(request, body.readUInt32LE(0));
        if (type === modes.S_IFREG) return entry(files.createFile(placeAt(16), owner));
        if (type !== modes.S_IFSOCK && type !== modes.S_IFIFO) return constants.errno.EPERM;
        return entry(
          files.createSpecial(placeAt(16), type === modes.S_IFIFO ? 'fifo' : 'socket', owner),
        );
      }
      case opcodes.symlink:
        return entry(
          files.createSymlink(placeAt(0), namesAt(body, 0)[1], this.#owner(request, 0o777)),
        );
      case opcodes.readlink: {
        const inode = this.#inode(nodeId);
        return inode.kind === 'symlink'
          ? Buffer.from(inode.target, 'latin1')
          : constants.errno.EINVAL;
      }
      case opcodes.link: {
        const inode = this.#inode(longAt(body, 0));
        files.link(placeAt(8), inode);
        return entry(inode);
      }
      case opcodes.unlink:
        files.unlink(placeAt(0));
        return EMPTY;
      case opcodes.rmdir:
        files.removeDirectory(placeAt(0));
        return EMPTY;
      case opcodes.rename:
      case opcodes.rename2: {
        const hasFlags = opcode === opcodes.rename2;
        // With this flag, the kernel has made sure that the new name is free.
        if (hasFlags && body.readUInt32LE(8) !== RENAME_NOREPLACE) return constants.errno.EINVAL;
        const offset = hasFlags ? 16 : 8;
        const directory = this.#directory(longAt(body, 0));
        files.rename(placeAt(offset), { directory, name: namesAt(body, offset)[1] });
        return EMPTY;
      }
      default:
        return constants.errno.ENOSYS;
    }
  }

  #setAttributes({ nodeId, body }: Request, files: FileSystem): Buffer {
    const inode = this.#inode(nodeId);
    const has = (bit: number): boolean => (body.readUInt32LE(0) & bit) !== 0;
    if (has(sets.size)) files.truncate(this.#file(nodeId), longAt(body, 16));
    if (has(sets.modified))
      inode.modifiedMs = longAt(body, 40) * 1000 + body.readUInt32LE(60) / 1e6;
    if (has(sets.mode)) inode.mode = body.readUInt32LE(68) & PERMISSION_BITS;
    if (has(sets.uid)) inode.uid = body.readUInt32LE(76);
    if (has(sets.gid)) inode.gid = body.readUInt32LE(80);
    return attributesReply(inode);
  }

  #allocate({ nodeId, body }: Request, files: FileSystem): Uint8Array {
    const file = this.#file(nodeId);
    const start = longAt(body, 8);
    const end = start + longAt(body, 16);
    const mode = body.readUInt32LE(24);
    if ((mode & allocates.keepSize) === 0 && end > file.data.sizeBytes) files.truncate(file, end);
    if ((mode & (allocates.punchHole | allocates.zeroRange)) === 0) return EMPTY;
    for (const { offset, bytes } of file.data.extents()) {
      const [from, to] = [Math.max(start, offset), Math.min(end, offset + bytes.length)];
      if (from < to) files.write(file, from, new Uint8Array(to - from));
    }
    return EMPTY;
  }

  /** A listing is fixed when it begins, so that a program which removes the entries misses none. */
  #list({ nodeId, body }: Request): Buffer {
    const [handle, first] = [longAt(body, 0), longAt(body, 8)];
    let listing = this.#listings.get(handle);
    if (listing === undefined || first === 0) {
      const directory = this.#directory(nodeId);
      const dots = [
        ['.', directory],
        ['..', directory.parent ?? directory],
      ] as const;
      listing = [...dots, ...directory.entries].map(([name, inode], index) =>
        directoryEntry(name, inode, index + 1),
      );
      this.#listings.set(handle, listing);
    }
    let end = first;
    for (let room = body.readUInt32LE(16); end < listing.length; end++) {
      room -= (listing[end] as Buffer).length;
      if (room < 0) break;
    }
    return Buffer.concat(listing.slice(first, end));
  }

  isOfNode({ pid, nodeId }: Request): boolean {
    try {
      return pid !== this.#harnessPid && this.#inode(nodeId) !== this.#probe;
    } catch (error) {
      // Only a probe keeps a file open across a power loss.
      if (error instanceof FileSystemError) return false;
      throw error;
    }
  }

  #owner({ nodeId, uid, gid }: Request, mode: number): Ownership {
    const parent = this.#inode(nodeId);
    const inherits = (parent.mode & SET_GROUP_ID) !== 0;
    return { mode: mode & PERMISSION_BITS, uid, gid: inherits ? parent.gid : gid };
  }

  #inode(nodeId: number): Inode {
    return nodeId === ROOT_ID ? this.#drive.files.root : this.nodes.get(nodeId);
  }

  #file(nodeId: number): RegularFile {
    const inode = this.#inode(nodeId);
    if (inode.kind !== 'file') throw new FileSystemError('EINVAL');
    return inode;
  }

  #directory(nodeId: number): Directory {
    const inode = this.#inode(nodeId);
    if (inode.kind !== 'directory') throw new FileSystemError('ENOTDIR');
    return inode;
  }
}
