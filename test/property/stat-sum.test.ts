/** Digests of nodes that are kept up to date field by field, against Node's own CRC-32 of all bytes. */
import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { PersistedStat } from '../../src/server/core/context/snapshot-port.ts';
import {
  afterChild,
  afterCreation,
  afterSetAcl,
  afterSetData,
  mtimeOf,
  pzxidOf,
  stampOf,
} from '../../src/server/core/tree/future-stat.ts';
import { nodeDigest } from '../../src/server/core/tree/node-digest.ts';
import { PAGE_ROWS } from '../../src/server/core/tree/node-row.ts';
import { NodeTable } from '../../src/server/core/tree/node-table.ts';
import { createdStat } from '../../src/server/core/tree/znode.ts';

const PATH = '/a';

function plainDigest(data: Uint8Array, stat: PersistedStat): number {
  const bytes = Buffer.alloc(60);
  const longs = [stat.czxid, stat.mzxid, stat.pzxid, stat.ctime, stat.mtime];
  for (const [index, value] of longs.entries()) bytes.writeBigInt64BE(value, 8 * index);
  const ints = [stat.version, stat.cversion, stat.aversion];
  for (const [index, value] of ints.entries()) bytes.writeInt32BE(value, 40 + 4 * index);
  bytes.writeBigInt64BE(stat.ephemeralOwner, 52);
  return crc32(Buffer.concat([Buffer.from(PATH), data, bytes])) | 0;
}

/** Small numbers too, so that one of the halves often stays as it is. */
const long = fc.oneof(
  fc.bigInt(0n, 3n),
  fc.bigInt(0n, 3n).map((high) => high << 32n),
  fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
);
const change = fc.record({
  kind: fc.constantFrom('data', 'children', 'acl'),
  zxid: long,
  timeMs: long,
  version: fc.integer(),
  /** The server that decides a write passes the sum of the new stat to the row. */
  isSumKnown: fc.boolean(),
});

test('a row and a future stat have the digest of their bytes after every change', async () => {
  const creation = fc.tuple(long, long, long, fc.uint8Array());
  await fc.assert(
    fc.property(creation, fc.array(change), ([czxid, ctime, owner, data], changes) => {
      const stat = createdStat(czxid, ctime, owner);
      const node = new NodeTable().add({ path: PATH, data, aclKey: 1n, stat }, undefined);
      let future = afterCreation(stampOf(czxid, ctime), owner);
      const compare = (): void => {
        const plain = plainDigest(data, node.stat);
        expect(node.renewDigest()).toBe(plain);
        expect(nodeDigest(PATH, node.content, future.sum)).toBe(plain);
        expect(node.futureStat).toEqual(future);
        expect([mtimeOf(future), pzxidOf(future)]).toEqual([node.stat.mtime, node.stat.pzxid]);
        const copy = new NodeTable().add(
          { path: PATH, data, aclKey: 1n, stat: node.stat },
          undefined,
        );
        expect(copy.renewDigest()).toBe(plain);
      };
      compare();
      for (const { kind, zxid, timeMs, version, isSumKnown } of changes) {
        const stamp = stampOf(zxid, timeMs);
        if (kind === 'data') {
          future = afterSetData(future, stamp, version);
          node.setModified(zxid, timeMs, version, isSumKnown ? future.sum : undefined);
        } else if (kind === 'children') {
          node.pzxid = zxid;
          node.cversion = version;
          future = afterChild(future, stamp, version);
        } else {
          node.aversion = version;
          future = afterSetAcl(future, version);
        }
        compare();
      }
    }),
    { numRuns: 300 },
  );
});

test('a created node is the same as one that is added with its stat, also in the row of a removed one', async () => {
  const creation = fc.record({ zxid: long, timeMs: long, owner: long, isChanged: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(creation), (creations) => {
      const table = new NodeTable();
      const root = { path: '', data: null, aclKey: 1n, stat: createdStat(0n, 0n, 0n) };
      const data = Uint8Array.of(7);
      // With a parent in the same page, the page has extras at once. So the parent fills a page of its own.
      const parent = table.add(root, undefined);
      for (let row = 1; row < PAGE_ROWS; row++) table.add({ ...root, path: `${row}` }, undefined);
      for (const { zxid, timeMs, owner, isChanged } of creations) {
        const node = table.addCreated(PATH, { data, zxid, timeMs, owner }, 1n, parent);
        const stat = createdStat(zxid, timeMs, owner);
        expect(node.stat).toEqual(stat);
        expect(node.renewDigest()).toBe(plainDigest(data, stat));
        if (isChanged) Object.assign(node, { pzxid: ~zxid, cversion: 3, aversion: 4 });
        table.remove(node);
      }
    }),
    { numRuns: 60 },
  );
});
