/**
 * A short way for multis that only check versions and write data, and succeed. It reads, decides and encodes each part in one
 * pass. The parts of such a transaction have the bytes of the parts of its request, except for their heads and their versions.
 * So the request is copied once, and changed in place.
 *
 *   request     := (int type · bool false · int err · record)… · int · bool true · int
 *   transaction := int count · (int type · int length · record)…
 *   record      := ustring path · buffer data, unless it is a check · int version
 *
 * This code never chooses an error. If anything is unusual, it gives up, and `decide.ts` decides the whole request.
 * `test/property/data-multi.test.ts` compares both ways.
 */
import { setBytes } from '../../../base/slab.ts';
import { crc32OfView } from '../../../wire/checksum.ts';
import { OpCode, Permission } from '../../../wire/client.ts';
import type { DataTree } from '../tree/data-tree.ts';
import { DataMulti, type DataPart } from '../tree/data-writes.ts';
import { afterSetData } from '../tree/future-stat.ts';
import { NO_ROW } from '../tree/node-row.ts';
import { nextVersion } from '../tree/znode.ts';
import { isPermitted } from './acl.ts';
import { isWanted, type RequestContext } from './decide.ts';
import { futureOf } from './outstanding-changes.ts';

export interface DecidedMulti {
  readonly body: DataMulti;
  /** The same, encoded. The next call of `decideDataMulti` overwrites these bytes. */
  readonly encoded: Uint8Array;
}

const COUNT_BYTES = 4;
const REQUEST_HEAD_BYTES = 9;
const TXN_HEAD_BYTES = 8;
/** The request is copied to this place, so that its first record need not move. */
const START = COUNT_BYTES + TXN_HEAD_BYTES - REQUEST_HEAD_BYTES;

/** All requests use the same array. An engine checks much less when it knows which array a function reads. */
const work = new Uint8Array(32 * 1024);
const view = new DataView(work.buffer);
const { copyWithin } = Uint8Array.prototype;
const { check, setData } = OpCode;

/**
 * Returns undefined if it gives up. The caller must then take back the changes. It gives up
 * - if the request is empty, large or malformed, has other parts or null data, or would fail;
 * - if a part writes to a node that counts for a quota;
 * - if the tree does not find a node at once: the root, a node whose creation is pending, or one of two with the same CRC-32;
 * - if a path is not ASCII.
 */
export function decideDataMulti(
  context: RequestContext,
  tree: DataTree,
  request: Uint8Array,
): DecidedMulti | undefined {
  const end = START + request.length;
  if (end > work.length) return undefined;
  setBytes(work, request, START);
  if (!hasOnlyDataParts(end) || context.checkSession() !== 0) return undefined;
  const { changes, zxid, stamp, authinfo } = context;
  const memory = request.buffer;
  const offset = request.byteOffset - START;
  const parts: DataPart[] = [];
  let txnAt = COUNT_BYTES;
  for (let at = START; work[at + 4] === 0; ) {
    const type = view.getInt32(at);
    const recordAt = at + REQUEST_HEAD_BYTES;
    const pathEnd = recordAt + 4 + view.getInt32(recordAt);
    const dataAt = pathEnd + 4;
    const versionAt = type === check ? pathEnd : dataAt + view.getInt32(pathEnd);

    const pathSum = crc32OfView(view, recordAt + 4, pathEnd, 0);
    const applied = tree.nodeWith(pathSum);
    if (applied === undefined) return undefined;
    const { path } = applied;
    if (!isPathAt(recordAt + 4, pathEnd, path)) return undefined;
    const previous = changes.newestOf(path, pathSum);
    const node = previous === undefined ? futureOf(tree, applied) : previous.node;
    if (node === undefined || !isWanted(view.getInt32(versionAt), node.stat.version))
      return undefined;
    const { acl, childCount } = node;
    if (!isPermitted(acl, type === check ? Permission.read : Permission.write, authinfo))
      return undefined;

    const version = type === check ? (node.stat.version + 1) | 0 : nextVersion(node.stat.version);
    if (type === check) parts.push({ type, body: { path, version } });
    else {
      if (tree.quotas.pathFor(path) !== undefined) return undefined;
      const dataLength = versionAt - dataAt;
      const stat = afterSetData(node.stat, stamp, version);
      const content = crc32OfView(view, dataAt, versionAt, pathSum);
      const sums = { stat, dataLength, pathSum, content, acl, childCount };
      const digest = changes.add(
        zxid,
        path,
        pathSum,
        sums,
        previous,
        previous?.digest ?? applied.digest,
      );
      const row = previous === undefined ? applied.row : NO_ROW;
      const data = new Uint8Array(memory, offset + dataAt, dataLength);
      parts.push({ type: setData, body: { path, data, version }, sums, digest, row });
    }

    at = versionAt + 4;
    view.setInt32(versionAt, version);
    view.setInt32(txnAt, type);
    view.setInt32(txnAt + 4, at - recordAt);
    copyWithin.call(work, txnAt + TXN_HEAD_BYTES, recordAt, at);
    txnAt += TXN_HEAD_BYTES + at - recordAt;
  }
  view.setInt32(0, parts.length);
  return { body: new DataMulti(parts), encoded: work.subarray(0, txnAt) };
}

/** Whether the copied request is complete before `end`, and has checks or writes of data, and nothing else. No buffer may be null. */
function hasOnlyDataParts(end: number): boolean {
  for (let at = START; at + REQUEST_HEAD_BYTES <= end; at += 4) {
    if (work[at + 4] !== 0) return at > START;
    const type = view.getInt32(at);
    if (type !== setData && type !== check) return false;
    at = endOfBuffer(at + REQUEST_HEAD_BYTES, end);
    if (type === setData) at = endOfBuffer(at, end);
  }
  return false;
}

/** Where the buffer or the ustring at `at` ends. Returns `end` if it is null, or does not fit before `end`. */
function endOfBuffer(at: number, end: number): number {
  const roomBytes = end - at - 4;
  const length = roomBytes < 0 ? -1 : view.getInt32(at);
  return length < 0 || length > roomBytes ? end : at + 4 + length;
}

function isPathAt(start: number, end: number, path: string): boolean {
  const { length } = path;
  // The tree keeps the root under the empty path, but a client must not name it so.
  if (length !== end - start || length === 0) return false;
  let bits = 0;
  let index = 0;
  // Four at once, because each turn of a loop checks again what kind of string it has.
  for (; index + 4 <= length; index += 4) {
    const first = path.charCodeAt(index);
    const second = path.charCodeAt(index + 1);
    const third = path.charCodeAt(index + 2);
    const fourth = path.charCodeAt(index + 3);
    bits |= first | second | third | fourth;
    const four = (first << 24) | (second << 16) | (third << 8) | fourth;
    if (four !== view.getInt32(start + index)) return false;
  }
  for (; index < length; index++) {
    const unit = path.charCodeAt(index);
    bits |= unit;
    if (unit !== work[start + index]) return false;
  }
  return bits < 0x80;
}
