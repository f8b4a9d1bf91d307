/**
 * Reads a snapshot that the operator wants to restore. The whole file is checked before anything is changed.
 * Upstream: ZooKeeperServer.restoreFromSnapshot.
 */

import { ADLER32_EMPTY, adler32 } from '../../../wire/checksum.ts';
import { MalformedError } from '../../../wire/jute.ts';
import { SnapshotDecoder } from '../../../wire/storage.ts';
import { type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import { decompress, startsLikeGzip } from './compression.ts';
import { must, READ_SIZE_BYTES, readAt, type Sequence } from './disk.ts';
import type { StorageTarget } from './target.ts';

export type UploadedSnapshot =
  | {
      readonly ok: true;
      /** The last transaction that it may contain. */
      readonly zxid: Zxid;
      /** Equal for equal files. */
      readonly checksum: number;
      /** Makes it the content of the target, as of this zxid. */
      readonly install: (zxid: Zxid) => void;
    }
  | { readonly ok: false; readonly reason: string };

/** The file is gone afterwards. */
export function* takeUploadedSnapshot(
  path: string,
  target: StorageTarget,
  maxFieldSizeBytes: number,
): Sequence<UploadedSnapshot> {
  const uploaded = yield* readUploadedSnapshot(path, target, maxFieldSizeBytes);
  yield* must({ kind: 'unlink', path });
  return uploaded;
}

function* readUploadedSnapshot(
  path: string,
  target: StorageTarget,
  maxFieldSizeBytes: number,
): Sequence<UploadedSnapshot> {
  const decoder = new SnapshotDecoder('file', target.beginLoad(), maxFieldSizeBytes);
  const plain = (bytes: Uint8Array) => decoder.push(bytes);
  let push: ((bytes: Uint8Array) => unknown) | undefined;
  let checksum = ADLER32_EMPTY;
  try {
    for (let offset = 0; ;) {
      // One event must not unpack too much.
      const bytes = yield* readAt(path, offset, READ_SIZE_BYTES / 8);
      if (bytes.length === 0) break;
      push ??= startsLikeGzip(bytes) ? decompress(plain) : plain;
      push(bytes);
      checksum = adler32(bytes, checksum);
      offset += bytes.length;
    }
    const { lastProcessedZxid, digest } = decoder.end();
    const zxid = lastProcessedZxid ?? digest?.zxid;
    if (zxid === undefined) {
      const reason = 'it does not show its last zxid, as those of ZooKeeper 3.6 and later do';
      return { ok: false, reason };
    }
    return { ok: true, zxid: zxidFrom(zxid), checksum, install: (at) => decoder.finish(at) };
  } catch (error) {
    if (!(error instanceof MalformedError)) throw error;
    // The offset counts from the decoder's buffer, not from the start of the file.
    const problem = error.message.replace(/^.*?at byte \d+: /, '');
    return { ok: false, reason: `it is incomplete, damaged or not a snapshot (${problem})` };
  }
}
