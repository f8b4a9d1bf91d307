/** The table of nodes against plain maps, and its views against copies that were made when they were opened. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { PersistedStat } from '../../../../../src/server/core/context/snapshot-port.ts';
import { pzxidOf } from '../../../../../src/server/core/tree/future-stat.ts';
import type { Znode } from '../../../../../src/server/core/tree/node-row.ts';
import { NodeTable } from '../../../../../src/server/core/tree/node-table.ts';
import { childName, parentPath } from '../../../../../src/server/core/tree/path.ts';
import { TreeView } from '../../../../../src/server/core/tree/tree-view.ts';
import {
  CONTAINER_OWNER,
  createdStat,
  ttlOwner,
  wireStat,
} from '../../../../../src/server/core/tree/znode.ts';
import { GetChildren2Response, GetChildrenResponse, Stat } from '../../../../../src/wire/client.ts';
import { encode, JuteWriter } from '../../../../../src/wire/jute.ts';
import { NodeEntry } from '../../../../../src/wire/snapshot.ts';
import { digestOf } from '../../../../support/server/tree-invariants.ts';

interface PlainNode {
  readonly data: Uint8Array;
  readonly created: bigint;
  readonly children: Set<string>;
}

/** Both tables, and how each step changes them. */
class Pair {
  readonly table = new NodeTable();
  readonly plain = new Map<string, PlainNode>();
  #count = 0n;

  constructor(isLoading = false) {
    if (isLoading) this.table.beginLoad();
    this.add('');
  }

  add(path: string): void {
    const above = parentPath(path);
    const parent = above === undefined ? undefined : this.plain.get(above);
    if (this.plain.has(path) || (above !== undefined && parent === undefined)) return;
    this.#count++;
    const data = Uint8Array.of(Number(this.#count % 256n));
    const stat = createdStat(this.#count, -this.#count, 0n);
    this.table.add(
      { path, data, aclKey: this.#count, stat },
      above === undefined ? undefined : this.table.get(above),
    );
    this.plain.set(path, { data, created: this.#count, children: new Set() });
    parent?.children.add(childName(path));
  }

  remove(path: string): void {
    const node = this.plain.get(path);
    if (path === '' || node === undefined || node.children.size > 0) return;
    this.table.remove(this.table.get(path) as Znode);
    this.plain.delete(path);
    this.plain.get(parentPath(path) as string)?.children.delete(childName(path));
  }

  check(path: string): void {
    expect(this.table.size).toBe(this.plain.size);
    const node = this.table.get(path);
    const plain = this.plain.get(path);
    expect(node === undefined).toBe(plain === undefined);
    if (node === undefined || plain === undefined) return;
    const { created, data, children } = plain;
    expect(node.path).toBe(path);
    expect(node.data).toEqual(data);
    expect(node.aclKey).toBe(created);
    expect(node.stat).toEqual(createdStat(created, -created, 0n));
    expect(node.childCount).toBe(children.size);
    const paths = [...children].map((name) => `${path}/${name}`);
    const written = new JuteWriter();
    this.table.writeChildNames(node, written);
    node.writeStat(written);
    const plainly = new JuteWriter();
    GetChildren2Response.write(plainly, { children: [...children], stat: wireStat(node) });
    expect(written.finish()).toEqual(plainly.finish());
    expect(Array.from(this.table.children(node), (child) => child.path)).toEqual(paths);
  }
}

const path = fc
  .array(fc.constantFrom('a', 'b', 'c'), { minLength: 1, maxLength: 3 })
  .map((names) => `/${names.join('/')}`);
const steps = fc.array(fc.tuple(fc.constantFrom('add', 'add', 'remove', 'view', 'next'), path), {
  maxLength: 60,
  size: 'max',
});

test('finds, lists and removes nodes as a plain map, and views stay as they were', async () => {
  let seenByViews = 0;
  await fc.assert(
    fc.property(steps, (all) => {
      const pair = new Pair();
      const { table, plain } = pair;
      let view: TreeView | undefined;
      let expected = new Map<string, bigint>();
      const passed = new Set<string>();
      const step = () => {
        const { done, value } = (view as TreeView).next();
        if (done === true) {
          expect([...passed].sort()).toEqual([...expected.keys()].sort());
          seenByViews += passed.size;
          view = undefined;
          table.releaseRows();
          return;
        }
        const above = parentPath(value.path);
        expect(above === undefined || passed.has(above)).toBe(true);
        expect(value.stat.czxid).toBe(expected.get(value.path));
        expect(passed.has(value.path)).toBe(false);
        passed.add(value.path);
      };
      for (const [what, where] of all) {
        if (what === 'add') pair.add(where);
        else if (what === 'remove') pair.remove(where);
        else if (what === 'next' && view !== undefined) step();
        else if (what === 'view' && view === undefined) {
          expected = new Map([...plain].map(([at, { created }]) => [at, created]));
          passed.clear();
          table.keepRows();
          view = new TreeView(table);
        }
        pair.check(where);
      }
      while (view !== undefined) step();
      for (const at of plain.keys()) pair.check(at);
    }),
    { numRuns: 100 },
  );
  expect(seenByViews).toBeGreaterThan(100);
});

test.each([0, 1, 127, 128, 600])('finds every node after a load of %i and more', (loaded) => {
  const pair = new Pair(true);
  for (let index = 0; index < loaded; index++) pair.add(`/${index}`);
  for (let index = 0; index < loaded; index += 9) pair.check(`/${index}`);
  expect(pair.table.endLoad()).toBeUndefined();
  pair.check('');
  for (let index = loaded; index < 1000; index++) pair.add(`/${index}`);
  for (let index = 0; index < 1000; index++) pair.check(`/${index}`);
  for (let index = 0; index < 1000; index++) pair.remove(`/${index}`);
  expect(pair.table.size).toBe(1);
});

test('finds a path that was loaded twice', () => {
  const table = new NodeTable();
  const node = { data: null, aclKey: 0n, stat: createdStat(1n, 1n, 0n) };
  table.beginLoad();
  for (let index = 0; index < 300; index++) table.add({ path: `/${index}`, ...node }, undefined);
  table.add({ path: '/77', ...node }, undefined);
  expect(table.endLoad()).toBe('/77');
});

test('finds every node while it grows, and uses rows again', () => {
  const pair = new Pair();
  for (let index = 0; index < 1000; index++) pair.add(`/${index}`);
  for (let index = 1; index < 1000; index += 9) pair.check(`/${index}`);
  for (let index = 0; index < 1000; index += 2) pair.remove(`/${index}`);
  for (let index = 0; index < 500; index++) pair.add(`/1/${index}`);
  for (let index = 0; index < 500; index += 9) pair.check(`/1/${index}`);
  expect(pair.table.rowCount).toBe(1001);
});

test('gives memory back when many nodes were removed, and takes it again', () => {
  const pair = new Pair();
  const add = (): void => {
    for (let index = 0; index < 20_000; index++) pair.add(`/${index}`);
  };
  const before = arrayBytes();
  add();
  const full = arrayBytes() - before;
  for (let index = 0; index < 20_000; index++) pair.remove(`/${index}`);
  expect(arrayBytes() - before).toBeLessThan(full / 2);
  add();
  expect(arrayBytes() - before).toBeGreaterThan(full / 2);
  for (let index = 0; index < 20_000; index += 999) pair.check(`/${index}`);
  expect(pair.table.rowCount).toBe(20_001);
});

/** Bytes of all arrays that are still in use. */
function arrayBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // Another thread frees the arrays. The second collection waits for it.
  collect();
  collect();
  return process.memoryUsage().arrayBuffers;
}

test('keeps every key of an ACL', () => {
  const stat = createdStat(1n, 1n, 0n);
  for (const aclKey of [-1n, 0n, 1n, 63n, 64n, 2n ** 31n, 2n ** 32n + 1n, -(2n ** 32n)]) {
    const node = new NodeTable().add({ path: '/a', data: null, aclKey, stat }, undefined);
    expect(node.aclKey).toBe(aclKey);
  }
});

test('does not find a parent that was removed while its row is kept', () => {
  const pair = new Pair();
  for (const added of ['/a', '/a/b']) pair.add(added);
  pair.table.keepRows();
  for (const removed of ['/a/b', '/a']) pair.remove(removed);
  pair.check('/a');
});

test('copies a stat as ints, with the same bytes and fields as the plain one', () => {
  const owners = [0n, 77n, 2n ** 32n, -77n, CONTAINER_OWNER, ttlOwner(5000n)];
  for (const [index, owner] of owners.entries()) {
    const stat = { ...createdStat(BigInt(index) - 2n, 2n ** 40n, owner), version: -1, cversion: 7 };
    const node = new NodeTable().add(
      { path: '/a', data: Uint8Array.of(1), aclKey: 1n, stat },
      undefined,
    );
    const plain = wireStat(node);
    const copy = node.statInts;
    node.setModified(99n, 99n, 99);
    for (const field of Object.keys(plain) as (keyof Stat)[]) {
      expect(copy[field]).toBe(plain[field]);
    }
    expect(encode(Stat, copy)).toEqual(encode(Stat, plain));
  }
});

test('a long list of children is encoded once for all clients that ask for it', () => {
  const table = new NodeTable();
  const add = (path: string, parent?: Znode) =>
    table.add({ path, data: null, aclKey: 1n, stat: createdStat(1n, 1n, 0n) }, parent);
  const names = Array.from({ length: 5000 }, (_, index) => `child-${10_000 + index}`);
  const root = add('');
  const parent = add('/list', root);
  for (const name of names) add(`/list/${name}`, parent);
  const listed = (): Uint8Array[] => {
    const writer = new JuteWriter({ isInPieces: true });
    table.writeChildNames(table.get('/list') as Znode, writer);
    return writer.finishPieces();
  };
  const encoded = (children: readonly string[]) =>
    Buffer.from(encode(GetChildrenResponse, { children }));
  const isListOf = (children: readonly string[]) =>
    encoded(children).equals(Buffer.concat(listed()));
  expect(isListOf(names)).toBe(true);
  const [, shared] = listed();
  expect(shared).toBeDefined();
  expect(listed()[1]).toBe(shared);
  table.remove(table.get(`/list/${names[0]}`) as Znode);
  expect(isListOf(names.slice(1))).toBe(true);
  add('/list/last', table.get('/list'));
  expect(isListOf([...names.slice(1), 'last'])).toBe(true);
});

const anyLong = fc.oneof(fc.constant(0n), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n));
const anyInt = fc.oneof(fc.constant(0), fc.integer());
const anyStat = fc.record(
  {
    czxid: anyLong,
    mzxid: anyLong,
    ctime: anyLong,
    mtime: anyLong,
    version: anyInt,
    cversion: anyInt,
    aversion: anyInt,
    ephemeralOwner: anyLong,
    pzxid: anyLong,
  },
  { noNullPrototype: true },
);

/** Checks each way to read a node against the plain values. */
function expectNode(node: Znode, aclKey: bigint, stat: PersistedStat): void {
  const { path, data, dataLength } = node;
  expect(node.stat).toEqual(stat);
  expect(node.aclKey).toBe(aclKey);
  expect(pzxidOf(node.futureStat)).toBe(stat.pzxid);
  expect(node.renewDigest() >>> 0).toBe(digestOf(node));
  const written = new JuteWriter();
  node.writeEntry(written);
  node.writeStat(written);
  const plainly = new JuteWriter();
  NodeEntry.write(plainly, { path, data, aclKey, stat });
  Stat.write(plainly, wireStat({ stat, dataLength, childCount: 0 }));
  expect(written.finish()).toEqual(plainly.finish());
}

test('a row keeps any stat, from a transaction or a snapshot, and leaves nothing to other nodes', async () => {
  await fc.assert(
    fc.property(anyLong, anyStat, anyStat, fc.boolean(), (aclKey, stat, later, isEncoded) => {
      const table = new NodeTable();
      const added = { path: '/a', data: Uint8Array.of(1), aclKey, stat };
      const entry = encode(NodeEntry, added).slice();
      const node = isEncoded
        ? table.addEncoded('/a', added.data, new DataView(entry.buffer), 11, undefined)
        : table.add(added, undefined);
      expectNode(node, aclKey, stat);
      node.setModified(later.mzxid, later.mtime, later.version);
      node.pzxid = later.pzxid;
      node.cversion = later.cversion;
      node.aversion = later.aversion;
      const { czxid, ctime, ephemeralOwner } = stat;
      expectNode(node, aclKey, { ...later, czxid, ctime, ephemeralOwner });
      table.remove(node);
      const leaf = { ...added, aclKey: 1n, stat: createdStat(1n, 2n, 0n) };
      for (const where of [table, new NodeTable()]) {
        expectNode(where.add(leaf, undefined), 1n, leaf.stat);
      }
    }),
    { numRuns: 300 },
  );
});

test('nodes that never had a child, an owner or a new ACL need less memory', () => {
  const count = 100_000;
  const bytesPerNode = (owner: bigint): number => {
    const before = arrayBytes();
    const table = new NodeTable();
    const node = { data: null, aclKey: 1n, stat: createdStat(1n, 1n, owner) };
    for (let index = 0; index < count; index++)
      table.add({ path: `/${index}`, ...node }, undefined);
    return (arrayBytes() - before) / table.size;
  };
  expect(bytesPerNode(7n) - bytesPerNode(0n)).toBeGreaterThan(40);
});
