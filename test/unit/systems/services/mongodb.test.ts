/** How Umpire reads and translates the traffic of MongoDB, and the options of `mongodb()`. */
import { deflateSync } from 'node:zlib';
import { BSON, Long, ObjectId, UUID } from 'mongodb';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readerOf } from '../../../../src/systems/services/description.ts';
import { mongodb } from '../../../../src/systems/services/mongodb.ts';
import { mongodbTranslator } from '../../../../src/systems/services/mongodb-addresses.ts';
import {
  commandText,
  mongodbMeaningOf,
} from '../../../../src/systems/services/mongodb-commands.ts';
import { mongodbProtocol } from '../../../../src/systems/services/mongodb-protocol.ts';
import { MongodbQueries, runText } from '../../../../src/systems/services/mongodb-queries.ts';

beforeEach(() => void vi.stubEnv('CI', ''));
afterEach(() => void vi.unstubAllEnvs());

const integers = (...values: number[]) => Buffer.from(Int32Array.from(values).buffer);

function framed(code: number, ...parts: Uint8Array[]) {
  const rest = Buffer.concat(parts);
  return Buffer.concat([integers(16 + rest.length, 1, 1, code), rest]);
}

const message = (body: object, flags = 0, ...more: Uint8Array[]) =>
  framed(2013, integers(flags), Buffer.of(0), BSON.serialize(body), ...more);

/** Requests and replies take turns, and come byte by byte. */
function follow(...turns: object[]) {
  const read = readerOf(mongodbProtocol);
  const readings = turns.flatMap((turn, index) =>
    Array.from(Buffer.isBuffer(turn) ? turn : message(turn), (byte) =>
      read(Uint8Array.of(byte), index % 2 === 0),
    ),
  );
  return {
    texts: readings.flatMap(({ texts }) => texts.map((one) => Object.values(one).join(' '))),
    kinds: readings.flatMap(({ write }) => (write ? write.kind : [])),
    holdsLocks: readings.at(-1).holdsLocks,
  };
}

const INSERT = {
  insert: 'a',
  documents: [{ n: 1 }],
  ordered: true,
  lsid: { id: new UUID() },
  $db: 'test',
};
const IN_TRANSACTION = { ...INSERT, autocommit: false };
const DONE = { n: 1, ok: 1 };

test('a command is shown with its values, and monitoring and logins are not', () => {
  const found = { cursor: { firstBatch: [{ n: 1 }] }, ok: 1 };
  const turns = [{ hello: 1 }, DONE, { saslStart: 1, payload: 'secret' }, { ok: 1 }, INSERT, DONE];
  expect(follow(...turns, { find: 'a', filter: { n: 1 } }, found)).toMatchObject({
    texts: [
      'saslStart',
      'ok',
      'insert a documents: [{n: 1}]',
      'inserted 1',
      'find a filter: {n: 1}',
      'found 1 documents=[{n: 1}]',
    ],
    kinds: ['insert a'],
  });
  vi.stubEnv('CI', '1');
  expect(follow({ find: 'a' }, found).texts).toEqual(['find a', 'found 1']);
});

test('a sequence of documents, a checksum and compression do not hide a command', () => {
  const documents = Buffer.concat([Buffer.from('documents\0'), BSON.serialize({ n: 1 })]);
  const sequence = [Buffer.of(1), integers(4 + documents.length), documents];
  const plain = message({ insert: 'a' }, 1, ...sequence, integers(0));
  const rest = plain.subarray(16);
  const compressed = framed(2012, integers(2013, rest.length), Buffer.of(2), deflateSync(rest));
  for (const request of [plain, compressed])
    expect(follow(request).texts).toEqual(['insert a documents: [{n: 1}]']);
});

test('TLS is not read, and a later message of a similar size is', () => {
  const record = Buffer.concat([Buffer.of(0x16, 3, 1, 0), Buffer.alloc(70_000, 0xff)]);
  expect(follow(record, record).texts).toEqual([]);
  const padding = 'x'.repeat(0x10316 - message({ ping: 1, padding: '' }).length);
  expect(follow({ hello: 1 }, DONE, { ping: 1, padding }).texts).toEqual(['ping']);
});

test.each([
  ['a duplicate', [INSERT, { n: 0, writeErrors: [{ code: 11_000 }], ok: 1 }], [], false],
  ['an error', [INSERT, { code: 10_107, ok: 0 }], [], false],
  ['a weak write', [{ ...INSERT, writeConcern: { w: 1 } }, DONE], ['insert a (w: 1)'], false],
  ['a write of nothing', [{ delete: 'a' }, { n: 0, ok: 1 }], ['delete a (no change)'], false],
  ['an open transaction', [IN_TRANSACTION, DONE], [], true],
  [
    'a commit',
    [IN_TRANSACTION, DONE, { commitTransaction: 1, autocommit: false }, { ok: 1 }],
    ['insert a'],
    false,
  ],
  [
    'an abort',
    [IN_TRANSACTION, DONE, { abortTransaction: 1, autocommit: false }, { ok: 1 }],
    [],
    false,
  ],
])('%s acknowledges what it has written', (_, turns, kinds, holdsLocks) => {
  expect(follow(...turns)).toMatchObject({ kinds, holdsLocks });
});

test.each([
  [
    { find: 'a', filter: { _id: new ObjectId(), at: { $lt: new Date() } }, limit: 1 },
    'find a filter: {_id: ?, at: {$lt: ?}}, limit: ?',
    'read',
    ['a'],
  ],
  [
    { find: 'a', filter: { n: { $in: [1, -2.5, 'b: "c", 3', null] } } },
    'find a filter: {n: {$in: [?]}}',
    'read',
    ['a'],
  ],
  [
    { update: 'a', updates: [1, 2].map((n) => ({ q: { n }, u: { $set: { [`b.${n}.c`]: n } } })) },
    'update a updates: [{q: {n: ?}, u: {$set: {b.?.c: ?}}}]',
    'write',
    ['a'],
  ],
  [
    { aggregate: 'a', pipeline: [{ $lookup: { from: 'b' } }] },
    'aggregate a pipeline: [{$lookup: {from: ?}}]',
    'read',
    ['a', 'b'],
  ],
  [
    { aggregate: 'a', pipeline: [{ $out: 'b' }] },
    'aggregate a pipeline: [{$out: ?}]',
    'write',
    ['a', 'b'],
  ],
  [{ getMore: Long.fromNumber(7), collection: 'a' }, 'getMore a', 'read', ['a']],
  [{ bulkWrite: 1, ops: [] }, 'bulkWrite ops: []', 'write', undefined],
  [{ endSessions: [{ id: new UUID() }] }, 'endSessions', 'control', []],
])('the command %# is a step without its values', (command, name, effect, data) => {
  expect(mongodbMeaningOf(commandText(command))).toEqual({ name, effect, data });
});

test('a link translates the addresses of members, and no data', () => {
  const pairs = [1, 2].map((port) => ({
    ofServer: { host: 'a', port },
    ofCaller: { host: 'link', port: 10 * port },
  }));
  const translate = mongodbTranslator(pairs);
  const passed = (bytes: Buffer, isRequest: boolean) =>
    Buffer.concat(Array.from(bytes, (byte) => translate(Buffer.of(byte), isRequest)));
  const term = Long.fromNumber(1);
  expect(
    passed(message({ replSetHeartbeat: 'rs0', from: 'link:20', term }, 1, integers(0)), true),
  ).toEqual(message({ replSetHeartbeat: 'rs0', from: 'a:2', term }));
  expect(passed(message({ hosts: ['a:1', 'a:2'] }), false)).toEqual(
    message({ hosts: ['link:10', 'link:20'] }),
  );
  const [request, reply] = [message({ find: 'link:10' }), message({ value: 'a:1' })];
  expect([passed(request, true), passed(reply, false)]).toEqual([request, reply]);
});

test.each([
  [{ schema: 'db.createCollection("a")' }, /schema/],
  [{ settings: { maxIncomingConnections: 5 } }, /sections of mongod\.conf/],
  [{ database: 'a/b' }, /name of a database/],
  [{ image: 'mongo', replicas: 2 }, /`replicas` cannot be combined with `image`/],
])('the options %j are refused', (options, message) => {
  expect(() => mongodb(options)).toThrow(message);
});

test('a query of another form, or one that writes, is refused before it is sent', async () => {
  const at = { host: '127.0.0.1', port: 0 };
  const queries = new MongodbQueries('test');
  await expect(runText(at, 'SELECT 1')).rejects.toThrow(/is a function, or an object/);
  await expect(queries.aggregate(at, { collection: 'a', filter: {} })).rejects.toThrow(
    /is a function, or an object/,
  );
  await expect(
    queries.aggregate(at, { collection: 'a', pipeline: [{ $out: 'b' }] }),
  ).rejects.toThrow(/must not write/);
});
