/**
 * The short way of a learner for multis (`tree/received-multi.ts`) against `decodeTxn` and `txn-effect.ts`. A leader may be of
 * another kind, or damaged. So these transactions need not be ones that this server would decide.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Database } from '../../src/server/core/database.ts';
import { writeReply } from '../../src/server/core/pipeline/reply.ts';
import { decodeReceived, ReceivedMulti } from '../../src/server/core/tree/received-multi.ts';
import type { Audience } from '../../src/server/core/tree/txn-effect.ts';
import { OpCode } from '../../src/wire/client.ts';
import { JuteWriter, MalformedError } from '../../src/wire/jute.ts';
import { limitsPath, statsPath } from '../../src/wire/quota.ts';
import { DIGEST_VERSION, decodeTxn, encodeTxn, type SubTxn, type Txn } from '../../src/wire/txn.ts';
import { Pipeline } from '../support/pipeline.ts';
import { brokenInvariants, snapshotText } from '../support/tree-invariants.ts';

/** The last two have the same CRC-32. */
const PATHS = ['/a', '/a/child', '/limited', '/é', '/plumless', '/buckeroo'];
const EVERYBODY: Audience = { isAnswered: true, isWatched: true };

function filled(): Database {
  const pipeline = new Pipeline();
  const quota = ['/zookeeper/quota/limited', limitsPath('/limited'), statsPath('/limited')];
  for (const path of [...PATHS, ...quota]) pipeline.create(path);
  return pipeline.database;
}

const write = (path: string, data: Uint8Array | null, version = 1): SubTxn => ({
  type: OpCode.setData,
  body: { path, data, version },
});
const check = (path: string): SubTxn => ({ type: OpCode.check, body: { path, version: 1 } });

function multiOf(body: readonly SubTxn[], zxid = 100n, hasDigest = true): Uint8Array {
  const header = { clientId: 7n, cxid: 1, zxid, time: 1000n * zxid, type: OpCode.multi };
  const digest = hasDigest ? { digest: { version: DIGEST_VERSION, treeDigest: zxid } } : {};
  return encodeTxn({ header, txn: { type: OpCode.multi, body }, ...digest });
}

/** Decodes and applies a transaction, and returns all that the server, a client or a watcher could see of it. */
function outcomeOf(
  decode: (bytes: Uint8Array) => Txn,
  database: Database,
  bytes: Uint8Array,
  audience = EVERYBODY,
): unknown {
  let decoded: Txn;
  try {
    decoded = decode(bytes);
  } catch (error) {
    if (error instanceof MalformedError) return error.message;
    throw error;
  }
  const applied = database.apply(decoded, audience);
  const reply = new JuteWriter();
  if (audience.isAnswered) writeReply({ type: OpCode.multi, body: bytes }, applied).write?.(reply);
  const { header, digest, txn } = decoded;
  const { err, events } = applied;
  const tree = database.treeDigest;
  return { header, digest, body: txn.body, err, events, reply: reply.finish(), tree };
}

const path = fc.constantFrom(...PATHS, statsPath('/limited'), '/missing', '/', '');
const data = fc.option(fc.uint8Array({ maxLength: 40, size: 'max' }), { freq: 30 });
const part = fc.oneof(
  { weight: 30, arbitrary: fc.tuple(path, data, fc.integer()).map((args) => write(...args)) },
  { weight: 10, arbitrary: path.map(check) },
  { weight: 1, arbitrary: path.map((path): SubTxn => ({ type: OpCode.delete, body: { path } })) },
  { weight: 1, arbitrary: fc.constant<SubTxn>({ type: OpCode.error, body: { err: -101 } }) },
);
const step = fc.record({
  parts: fc.array(part, { maxLength: 5 }),
  hasDigest: fc.boolean(),
  audience: fc.record({ isAnswered: fc.boolean(), isWatched: fc.boolean() }),
});

test('the short way does what the plain way does, also with an open snapshot', () => {
  let shortCount = 0;
  fc.assert(
    fc.property(fc.array(step, { maxLength: 20, size: 'max' }), fc.boolean(), (steps, isOpen) => {
      const [tuned, plain] = [filled(), filled()];
      const views = isOpen ? [tuned.openSnapshot(), plain.openSnapshot()] : [];
      steps.forEach(({ parts, hasDigest, audience }, index) => {
        const bytes = multiOf(parts, 100n + BigInt(index), hasDigest);
        if (decodeReceived(bytes).txn instanceof ReceivedMulti) shortCount++;
        expect(outcomeOf(decodeReceived, tuned, bytes, audience)).toEqual(
          outcomeOf(decodeTxn, plain, bytes, audience),
        );
      });
      const [tunedNodes, plainNodes] = views.map(({ nodes }) =>
        Array.from({ [Symbol.iterator]: () => nodes }),
      );
      expect(tunedNodes).toEqual(plainNodes);
      for (const view of views) view.close();
      expect(snapshotText(tuned)).toBe(snapshotText(plain));
      expect(brokenInvariants(tuned.tree)).toEqual([]);
    }),
    { numRuns: 200 },
  );
  expect(shortCount).toBeGreaterThan(500);
});

test('a transaction that is cut or changed is malformed in both ways, or has the same outcome', () => {
  const [tuned, plain] = [filled(), filled()];
  const whole = multiOf([
    write('/a', Uint8Array.of(1, 2, 3)),
    check('/a'),
    write('/é', Uint8Array.of(4)),
  ]);
  const damaged = [...whole.keys()].flatMap((at) => [
    whole.slice(0, at),
    ...[0, 1, 2, 5, 13, 18, 0x7f, 0xff].map((byte) => whole.with(at, byte)),
  ]);
  for (const bytes of damaged) {
    expect(outcomeOf(decodeReceived, tuned, bytes)).toEqual(outcomeOf(decodeTxn, plain, bytes));
  }
});

test.each([
  ['a value that the tree does not copy', [write('/a', new Uint8Array(30_000).fill(7))], true],
  [
    'more parts than are fetched ahead',
    Array.from({ length: 1400 }, (_, at) => write('/a', Uint8Array.of(at), at)),
    true,
  ],
  ['too many bytes for the short way', [write('/a', new Uint8Array(33_000).fill(7))], false],
])('%s', (_, parts, isShort) => {
  const [tuned, plain] = [filled(), filled()];
  expect(decodeReceived(multiOf(parts)).txn instanceof ReceivedMulti).toBe(isShort);
  // The second transaction overwrites the memory in which the first one was read.
  for (const bytes of [multiOf(parts), multiOf([write('/a/child', new Uint8Array(200))], 101n)]) {
    expect(outcomeOf(decodeReceived, tuned, bytes)).toEqual(outcomeOf(decodeTxn, plain, bytes));
  }
  expect(snapshotText(tuned)).toBe(snapshotText(plain));
});
