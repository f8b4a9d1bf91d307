import { expect, test } from 'vitest';
import { prngStream } from '../../../../../src/base/prng.ts';
import {
  type FutureNode,
  OutstandingChanges,
} from '../../../../../src/server/core/pipeline/outstanding-changes.ts';
import { Database } from '../../../../../src/server/core/tree/database.ts';
import { afterCreation, stampOf } from '../../../../../src/server/core/tree/future-stat.ts';
import { pathSumOf } from '../../../../../src/server/core/tree/node-digest.ts';
import { OPEN_ACL } from '../../../../../src/wire/client.ts';

interface Change {
  readonly zxid: bigint;
  readonly path: string;
  readonly node: FutureNode | undefined;
}

function nodeOf(path: string, zxid: bigint): FutureNode {
  const stat = afterCreation(stampOf(zxid, 0n), 0n);
  const pathSum = pathSumOf(path);
  return { stat, dataLength: 0, pathSum, content: pathSum, acl: OPEN_ACL, childCount: 0 };
}

/** The first two have the same CRC-32. */
const paths = ['/plumless', '/buckeroo', ...Array.from({ length: 3000 }, (_, key) => `/${key}`)];

// With many pending changes the queue is cut while some remain.
test.each([10, 1000, 5000])('finds the newest of up to %i changes, as a list does', (maxCount) => {
  const prng = prngStream('5eed', `changes/${maxCount}`);
  const anyPath = () => paths[prng.int(0, prng.pick([3, paths.length - 1]))] as string;
  const changes = new OutstandingChanges(new Database());
  let plain: Change[] = [];
  for (let zxid = 1n; zxid <= 4000n; zxid++) {
    const { digest } = changes;
    const parts = Array.from({ length: prng.int(1, 12) }, anyPath).map((path) => ({
      zxid,
      path,
      node: prng.int(0, 4) === 0 ? undefined : nodeOf(path, zxid),
    }));
    changes.mark();
    for (const { path, node } of parts) changes.set(zxid, path, node);
    if (prng.int(0, 2) === 0) {
      changes.rollback();
      expect(changes.digest).toBe(digest);
    } else plain.push(...parts);
    if (plain.length > maxCount) {
      const applied = prng.pick(plain).zxid;
      changes.applied(applied);
      plain = plain.filter((change) => change.zxid > applied);
    }
    expect(changes.count).toBe(plain.length);
    for (const path of [anyPath(), ...parts.map((part) => part.path)]) {
      expect(changes.get(path)).toBe(plain.findLast((change) => change.path === path)?.node);
    }
  }
  changes.reset();
  expect(paths.filter((path) => changes.get(path) !== undefined)).toEqual([]);
});

test('many changes of one node do not lengthen the search for another with the same CRC-32', () => {
  const changes = new OutstandingChanges(new Database());
  const node = nodeOf('/plumless', 1n);
  // If each search passed all changes, this would take 20 billion steps and never end in time.
  for (let count = 0; count < 200_000; count++) {
    changes.set(1n, '/plumless', node);
    if (changes.get('/buckeroo') !== undefined) throw new Error('found the wrong node');
  }
  expect(changes.get('/plumless')).toBe(node);
});
