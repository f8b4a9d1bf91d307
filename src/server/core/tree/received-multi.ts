/**
 * A short way for a learner to apply the multis that only check versions and write data. It reads the parts from the bytes of the
 * transaction, and makes no object and no string for them. `pipeline/data-multi.ts` shows the layout.
 * `test/property/received-multi.test.ts` compares this way with `decodeTxn` and `txn-effect.ts`.
 */
import { setBytes } from '../../../base/slab.ts';
import { crc32OfView } from '../../../wire/checksum.ts';
import { OpCode } from '../../../wire/client.ts';
import { decodeText, endOfBuffer, intAt, JuteReader } from '../../../wire/jute.ts';
import { decodeTxn, type SubTxn, type Txn, TxnDigest, TxnHeader } from '../../../wire/txn.ts';
import type { DataTree } from './data-tree.ts';
import { DataEffect } from './data-writes.ts';
import { isPathAt, pathSums, view, work } from './multi-memory.ts';
import type { Audience, Effect } from './txn-effect.ts';

/** The header of a transaction ends with its type. */
const TYPE_AT = 28;
const COUNT_AT = 32;
const FIRST_PART_AT = 36;
const PART_HEAD_BYTES = 8;
const DIGEST_BYTES = 12;

const { check, multi, setData } = OpCode;

/** The body of such a transaction. */
export class ReceivedMulti {
  readonly type = multi;
  /** The whole transaction. */
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  /** Decodes the parts at each call. */
  get body(): readonly SubTxn[] {
    return decodeTxn(this.bytes).txn.body as readonly SubTxn[];
  }
}

/** Does the same as `decodeTxn`. The bytes must not change anymore. */
export function decodeReceived(bytes: Uint8Array): Txn {
  const end = endOfDataParts(bytes);
  if (end === undefined) return decodeTxn(bytes);
  const reader = new JuteReader(bytes);
  const header = TxnHeader.read(reader);
  reader.offset = end;
  const txn = new ReceivedMulti(bytes);
  return reader.remaining < DIGEST_BYTES
    ? { header, txn }
    : { header, txn, digest: TxnDigest.read(reader) };
}

/**
 * Returns where the last part ends. Returns undefined unless the transaction is a complete multi that fits into `work`. Each part
 * must be a check or a write of data that is not null, and must end with its record.
 */
function endOfDataParts(bytes: Uint8Array): number | undefined {
  const { length } = bytes;
  if (length < FIRST_PART_AT || length > work.length) return undefined;
  if (intAt(bytes, TYPE_AT) !== multi) return undefined;
  let at = FIRST_PART_AT;
  for (let count = intAt(bytes, COUNT_AT); count > 0; count--) {
    const recordAt = at + PART_HEAD_BYTES;
    if (recordAt > length) return undefined;
    const type = intAt(bytes, at);
    if (type !== setData && type !== check) return undefined;
    const pathEnd = endOfBuffer(bytes, recordAt);
    const end = (type === check ? pathEnd : endOfBuffer(bytes, pathEnd)) + 4;
    if (end > length || end - recordAt !== intAt(bytes, at + 4)) return undefined;
    at = end;
  }
  return at;
}

export function applyReceivedMulti(
  tree: DataTree,
  header: TxnHeader,
  { bytes }: ReceivedMulti,
  audience: Audience,
): Effect {
  setBytes(work, bytes, 0);
  const count = view.getInt32(COUNT_AT);
  sumPaths(count);
  tree.fetchAhead(pathSums, count);
  const effect = new DataEffect(audience);
  const { buffer, byteOffset } = bytes;
  for (let index = 0, at = FIRST_PART_AT; index < count; index++, at = nextPart(at)) {
    if (view.getInt32(at) === check) {
      effect.checked();
      continue;
    }
    const pathAt = at + PART_HEAD_BYTES + 4;
    const pathEnd = pathAt + view.getInt32(pathAt - 4);
    const likely = tree.nodeWith(pathSums[index] as number);
    const node =
      likely !== undefined && isPathAt(pathAt, pathEnd, likely.path)
        ? likely
        : tree.get(decodeText(work, pathAt, pathEnd));
    if (node !== undefined) {
      const dataAt = pathEnd + 4;
      const versionAt = dataAt + view.getInt32(pathEnd);
      // The tree keeps a large array itself, so this must not be a part of `work`.
      const data = new Uint8Array(buffer, byteOffset + dataAt, versionAt - dataAt);
      const content = crc32OfView(view, dataAt, versionAt, node.pathSum);
      tree.setDataOf(node, data, content, header, view.getInt32(versionAt));
    }
    effect.written(tree, node);
  }
  return effect.finish();
}

/** Fills `pathSums` from the copied transaction. */
function sumPaths(count: number): void {
  for (let index = 0, at = FIRST_PART_AT; index < count; index++, at = nextPart(at)) {
    const pathAt = at + PART_HEAD_BYTES + 4;
    pathSums[index] = crc32OfView(view, pathAt, pathAt + view.getInt32(pathAt - 4), 0);
  }
}

const nextPart = (at: number): number => at + PART_HEAD_BYTES + view.getInt32(at + 4);
