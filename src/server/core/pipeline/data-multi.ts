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
import { endOfBuffer, intAt } from '../../../wire/jute.ts';
import type { DataTree } from '../tree/data-tree.ts';
import { DataMulti, type DataPart } from '../tree/data-writes.ts';
import { afterSetData } from '../tree/future-stat.ts';
import { isPathAt, pathSums, view, work } from '../tree/multi-memory.ts';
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
  if (START + request.length > work.length) return undefined;
  setBytes(work, request, START);
  if (!hasOnlyDataParts(request) || context.checkSession() !== 0) return undefined;
  tree.fetchAhead(pathSums, sumPaths());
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

    const pathSum = pathSums[parts.length] as number;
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

/** Fills `pathSums` from the copied request. Returns the number of its parts. */
function sumPaths(): number {
  let count = 0;
  for (let at = START; work[at + 4] === 0; count++) {
    const pathAt = at + REQUEST_HEAD_BYTES + 4;
    const pathEnd = pathAt + view.getInt32(pathAt - 4);
    pathSums[count] = crc32OfView(view, pathAt, pathEnd, 0);
    at = view.getInt32(at) === check ? pathEnd + 4 : pathEnd + 8 + view.getInt32(pathEnd);
  }
  return count;
}

/** Whether the body of a multi is complete, and has checks or writes of data, and nothing else. No buffer may be null. */
export function hasOnlyDataParts(request: Uint8Array): boolean {
  for (let at = 0; at + REQUEST_HEAD_BYTES <= request.length; at += 4) {
    if (request[at + 4] !== 0) return at > 0;
    const type = intAt(request, at);
    if (type !== setData && type !== check) return false;
    at = endOfBuffer(request, at + REQUEST_HEAD_BYTES);
    if (type === setData) at = endOfBuffer(request, at);
  }
  return false;
}
