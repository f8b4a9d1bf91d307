/**
 * The short way for multis that check versions and write data (`pipeline/data-multi.ts`, `tree/data-writes.ts`) against the
 * plain way. Two pipelines get the same requests. They must give the same transactions, replies, events and trees.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readMulti } from '../../src/server/core/pipeline/operation.ts';
import type { Prepared } from '../../src/server/core/pipeline/prep.ts';
import { writeReply } from '../../src/server/core/pipeline/reply.ts';
import { isWellFormed } from '../../src/server/core/pipeline/well-formed.ts';
import type { SnapshotView } from '../../src/server/core/snapshot-port.ts';
import { DataMulti } from '../../src/server/core/tree/data-writes.ts';
import { crc32 } from '../../src/wire/checksum.ts';
import {
  type MultiOperation,
  OPEN_ACL,
  OpCode,
  Permission,
  SetAclRequest,
} from '../../src/wire/client.ts';
import { ErrorCode } from '../../src/wire/error-code.ts';
import { encode, JuteWriter } from '../../src/wire/jute.ts';
import { limitsPath, parseQuota, statsPath } from '../../src/wire/quota.ts';
import {
  createBody,
  deleteBody,
  multiBody,
  multiCheck,
  multiCreate,
  multiDelete,
  Pipeline,
} from '../support/pipeline.ts';
import { brokenInvariants, snapshotText } from '../support/tree-invariants.ts';

/** Two paths with the same CRC-32. */
const TWINS = ['/plumless', '/buckeroo'];
const PATHS = ['/a', '/a/child', '/ephemeral', '/old', '/limited', '/é', ...TWINS];
/** A server ignores bytes behind the last part. With so many, a request is too large for the short way. */
const PADDING = new Uint8Array(32 * 1024);

const padded = (body: Uint8Array) => new Uint8Array(Buffer.concat([body, PADDING]));
const isShort = (prepared: Prepared) => 'txn' in prepared && prepared.txn.txn instanceof DataMulti;
const write = (path: string, data: Uint8Array | null, version = -1): MultiOperation => ({
  type: OpCode.setData,
  request: { path, data, version },
});

function filled(appliesAs: 'leader' | 'learner'): Pipeline {
  const pipeline = new Pipeline(appliesAs);
  for (const path of PATHS) pipeline.create(path, path === '/ephemeral' ? 1 : 0);
  pipeline.create('/zookeeper/quota/limited');
  pipeline.create(limitsPath('/limited'));
  pipeline.create(statsPath('/limited'));
  // The version of this node soon passes -1, which a write must skip.
  pipeline.database.tree.setData('/old', null, { version: -3, zxid: 1n, timeMs: 1n });
  return pipeline;
}

const path = fc.oneof(
  { weight: 12, arbitrary: fc.constantFrom('/a', '/a/child', '/ephemeral', '/old', '/plumless') },
  { weight: 2, arbitrary: fc.constantFrom(...PATHS, '/zookeeper/quota', '/missing', '/', '') },
);
const version = fc.oneof(
  { weight: 8, arbitrary: fc.constant(-1) },
  { weight: 1, arbitrary: fc.integer({ min: -3, max: 2 }) },
);
const data = fc.option(fc.uint8Array({ maxLength: 40, size: 'max' }), { freq: 30 });
const part = fc.oneof(
  { weight: 30, arbitrary: fc.tuple(path, data, version).map((args) => write(...args)) },
  { weight: 10, arbitrary: fc.tuple(path, version).map((args) => multiCheck(...args)) },
  { weight: 1, arbitrary: path.map((path) => multiCreate(path)) },
);
const multi = fc.array(part, { maxLength: 5 }).map(multiBody);

const perms = fc.constantFrom(31, 31, 31 - Permission.write, 31 - Permission.read);
const otherWrite = fc.oneof(
  path.map((path) => [OpCode.create, createBody(path)] as const),
  path.map((path) => [OpCode.delete, deleteBody(path)] as const),
  path.map((path) => [OpCode.multi, multiBody([multiDelete(path), multiCreate(path)])] as const),
  fc.tuple(path, perms).map(([path, perms]) => {
    const acl = OPEN_ACL.map((entry) => ({ ...entry, perms }));
    return [OpCode.setACL, encode(SetAclRequest, { path, acl, version: -1 })] as const;
  }),
);
const step = fc.oneof(
  { weight: 12, arbitrary: multi.map((body) => [OpCode.multi, body] as const) },
  { weight: 6, arbitrary: otherWrite },
  { weight: 8, arbitrary: fc.constant('commit' as const) },
  { weight: 1, arbitrary: fc.constant('snapshot' as const) },
);

/** Applies the oldest pending transaction, and returns all that a client or a watcher could see of it. */
function commit(pipeline: Pipeline, [type, body]: readonly [number, Uint8Array]): unknown {
  const applied = pipeline.commit();
  // `Pipeline` decodes the encoded results for other tests. A server has only the bytes.
  const results = applied.encodedResults === undefined ? applied.results : undefined;
  const { err, write } = writeReply({ type, body }, { ...applied, results });
  const reply = new JuteWriter();
  write?.(reply);
  const { events, isDigestEqual } = applied;
  return { err, reply: reply.finish(), events, isDigestEqual };
}

function nodesOf({ nodes }: SnapshotView): unknown[] {
  return Array.from({ [Symbol.iterator]: () => nodes });
}

test('the short way does what the plain way does, with pending changes and an open snapshot', () => {
  let shortCount = 0;
  fc.assert(
    fc.property(fc.array(step, { maxLength: 50, size: 'max' }), (steps) => {
      const [tuned, plain] = [filled('leader'), filled('learner')];
      const pending: Array<readonly [number, Uint8Array]> = [];
      const views: SnapshotView[] = [];
      for (const step of [...steps, ...steps.map(() => 'commit' as const)]) {
        if (step === 'snapshot') {
          if (views.length === 0)
            views.push(...[tuned, plain].map((p) => p.database.openSnapshot()));
        } else if (step === 'commit') {
          const request = pending.shift();
          if (request !== undefined) expect(commit(tuned, request)).toEqual(commit(plain, request));
        } else {
          const [type, body] = step;
          if (isShort(tuned.propose(type, body))) shortCount++;
          expect(isShort(plain.propose(type, padded(body)))).toBe(false);
          expect(tuned.log.at(-1)).toEqual(plain.log.at(-1));
          pending.push(step);
        }
      }
      const [tunedNodes, plainNodes] = views.map(nodesOf);
      expect(tunedNodes).toEqual(plainNodes);
      for (const view of views) view.close();
      expect(snapshotText(tuned.database)).toBe(snapshotText(plain.database));
      expect(brokenInvariants(tuned.database.tree)).toEqual([]);
    }),
    { numRuns: 200 },
  );
  expect(shortCount).toBeGreaterThan(300);
});

test('a request that is cut or changed is malformed in both ways, or gives the same transaction', () => {
  const [tuned, plain] = [filled('leader'), filled('learner')];
  const body = multiBody([write('/a', Uint8Array.of(1, 2, 3)), multiCheck('/old', -1)]);
  const damaged = [...body.keys()].flatMap((at) => [
    body.slice(0, at),
    ...[0, 1, 5, 13, 0x7f, 0xff].map((byte) => body.with(at, byte)),
  ]);
  for (const bytes of damaged) {
    // The short way still has the bytes of this request when the next one comes.
    expect(isShort(tuned.propose(OpCode.multi, body))).toBe(true);
    plain.propose(OpCode.multi, padded(body));
    const prepared = tuned.propose(OpCode.multi, bytes);
    expect(isWellFormed({ type: OpCode.multi, body: bytes })).toBe(readMulti(bytes) !== undefined);
    if (readMulti(bytes) === undefined) expect(prepared).toEqual({ malformed: true });
    else plain.propose(OpCode.multi, padded(bytes));
    expect(tuned.log.at(-1)).toEqual(plain.log.at(-1));
  }
});

test('a node that is deleted and created again during a snapshot gets the write, not its old row', () => {
  const pipeline = filled('leader');
  pipeline.database.openSnapshot();
  pipeline.propose(OpCode.multi, multiBody([multiDelete('/old'), multiCreate('/old')]));
  const body = multiBody([write('/old', Uint8Array.of(7))]);
  expect(isShort(pipeline.propose(OpCode.multi, body))).toBe(true);
  pipeline.commitAll();
  expect(pipeline.database.tree.get('/old')?.data).toEqual(Uint8Array.of(7));
});

test('quotas, and sessions that have expired or moved, are left to the plain way', () => {
  const pipeline = filled('leader');
  const propose = (path: string) =>
    pipeline.propose(OpCode.multi, multiBody([write(path, Uint8Array.of(7))]));
  expect(isShort(propose('/a'))).toBe(true);
  expect(isShort(propose('/limited'))).toBe(false);
  pipeline.session = 'expired';
  expect(isShort(propose('/a'))).toBe(false);
  pipeline.session = 'moved';
  expect(propose('/a')).toEqual({ moved: true });
});

test('bytes in Latin-1 do not name a node, even if they have the CRC-32 of its path', () => {
  const path = '/jjnnholmnjjhhhhhhhhhé';
  expect(crc32(Buffer.from(path, 'latin1'))).toBe(crc32(Buffer.from(path)));
  const pipeline = filled('leader');
  pipeline.create(path);
  const body = multiBody([multiCheck(path.replace('é', '?'), -1)]);
  body[body.indexOf('?'.charCodeAt(0))] = 'é'.charCodeAt(0);
  expect(pipeline.submit(OpCode.multi, body).err).toBe(ErrorCode.BadArguments);
});

test('a write counts for a quota that was still pending when the write was decided', () => {
  const pipeline = filled('leader');
  for (const path of ['/zookeeper/quota/a', limitsPath('/a'), statsPath('/a')]) {
    pipeline.propose(OpCode.create, createBody(path));
  }
  const body = multiBody([write('/a', new Uint8Array(5))]);
  expect(isShort(pipeline.propose(OpCode.multi, body))).toBe(true);
  pipeline.commitAll();
  expect(parseQuota(pipeline.database.tree.get(statsPath('/a'))?.data ?? null).bytes).toBe(5);
});

test('a node that is missing when the write is applied gives the reply of the plain way', () => {
  const body = multiBody([write('/old', Uint8Array.of(7)), multiCheck('/a', -1)]);
  const [tuned, plain] = [filled('leader'), filled('learner')].map((pipeline) => {
    expect(isShort(pipeline.propose(OpCode.multi, body))).toBe(true);
    pipeline.database.tree.delete('/old', pipeline.lastZxid);
    return commit(pipeline, [OpCode.multi, body]);
  });
  expect(tuned).toEqual(plain);
});

test('a multi whose client is at another server changes the tree and fires its watches', () => {
  const body = multiBody([
    multiCheck('/a', -1),
    write('/old', Uint8Array.of(7)),
    write('/a', new Uint8Array(3)),
  ]);
  const [tuned, plain] = [filled('leader'), filled('learner')].map((pipeline) => {
    expect(isShort(pipeline.propose(OpCode.multi, body))).toBe(true);
    const { events, encodedResults } = pipeline.commit({ isAnswered: false, isWatched: true });
    return { events, encodedResults, tree: snapshotText(pipeline.database) };
  });
  expect(plain?.events).toHaveLength(2);
  expect(tuned).toEqual(plain);
});

test('a request of another type with the same xid does not get the results of the multi', () => {
  const applied = filled('leader').multi([write('/a', Uint8Array.of(7))]);
  expect(applied.encodedResults).toBeDefined();
  expect(writeReply({ type: OpCode.setData, body: new Uint8Array(0) }, applied)).toEqual({
    err: 0,
  });
});
