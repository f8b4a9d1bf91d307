import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { Breaks } from '../../../../src/harness/interfaces/breaks.ts';
import { StreamParser } from '../../../../src/harness/messages/wire-tap/stream-parser.ts';
import { LinkProxy } from '../../../../src/harness/world/real/link-proxy.ts';
import { MOST_REQUESTS, readerOf } from '../../../../src/systems/services/description.ts';
import { postgresProtocol } from '../../../../src/systems/services/postgres-protocol.ts';
import { redisProtocol } from '../../../../src/systems/services/redis-protocol.ts';

beforeEach(() => void vi.stubEnv('CI', ''));
afterEach(() => void vi.unstubAllEnvs());

/** Requests and replies take turns, and come byte by byte. */
function follow(protocol, turns: string[]) {
  const seen = { texts: [], writes: [] };
  const parsers = protocol({
    message: (text, fields = {}) => seen.texts.push([text, ...Object.values(fields)].join(' ')),
    acknowledged: (write) => seen.writes.push(write),
    holds() {},
    settled() {},
  }).map((parser) => new StreamParser(parser));
  for (const [turn, text] of turns.entries())
    for (const byte of Buffer.from(text, 'latin1')) parsers[turn % 2].push(Uint8Array.of(byte));
  return seen;
}

const frame = (type: string, body: string) =>
  `${type}\0\0${String.fromCharCode((body.length + 4) >> 8, (body.length + 4) & 255)}${body}`;
const START = [frame('', '\x04\xd2\x16\x2f'), 'N', frame('', '\0\x03\0\0\0'), frame('Z', 'I')];
const done = (tag: string, state: string) => frame('C', `${tag}\0`) + frame('Z', state);

test.each([
  ['INSERT INTO a', 'INSERT 0 1', 'I', true],
  ['INSERT INTO a', 'INSERT 0 1', 'T', false],
  ['UPDATE a', 'UPDATE 0', 'I', true],
  ['SELECT place(1)', 'SELECT 1', 'I', true],
  ['SELECT * FROM shop.count (1)', 'SELECT 1', 'I', true],
  ['SELECT "place"/**/(1)', 'SELECT 1', 'I', true],
  ['/* tag */ WITH b AS (INSERT INTO a) SELECT 1', 'SELECT 1', 'I', true],
  ['SELECT 1; TRUNCATE a', 'TRUNCATE TABLE', 'I', true],
  ['SELECT 1 INTO b', 'SELECT 1', 'I', true],
  ['EXECUTE place', 'SELECT 1', 'I', true],
  ['COMMIT AND CHAIN', 'COMMIT', 'T', true],
  ['/* tag */ SELECT count(*) FROM a WHERE b IN (1);', 'SELECT 1', 'I', false],
  ['SET a = 1', 'SET', 'I', false],
  ['COMMIT', 'COMMIT', 'I', true],
  ['COMMIT', 'ROLLBACK', 'I', false],
  ["SELECT 'COMMIT'", 'SELECT 1', 'I', false],
  ['WITH b AS (DELETE FROM a) SELECT 1', 'SELECT 1', 'I', true],
])('%s with the tag %s in the state %s is a write: %s', (sql, tag, state, isWrite) => {
  const turns = [
    ...START,
    frame('Q', `${sql}\0`),
    frame('N', 'COMMIT\0'.repeat(700)) + done(tag, state),
  ];
  expect(follow(postgresProtocol, turns)).toEqual({
    texts: [sql, tag],
    writes: isWrite ? [sql] : [],
  });
});

test('a result is shown with its first rows', () => {
  const row = frame('D', '\0\x03\0\0\0\x02ab\xff\xff\xff\xff\0\0\0\x02\0\x07');
  const turns = [frame('Q', 'TABLE a\0'), row + done('SELECT 1', 'I')];
  const many = [
    frame('Q', 'TABLE b\0'),
    frame('D', '\0\x01\0\0\0\x017').repeat(12) + done('SELECT 12', 'I'),
  ];
  expect(follow(postgresProtocol, [...START, ...turns, ...many]).texts).toEqual([
    ...['TABLE a', 'SELECT 1 (ab, NULL, \\x0007)'],
    ...['TABLE b', `SELECT 12 ${'(7) '.repeat(10)}…`],
  ]);
});

const TYPES = '\0\x03\0\0\0\x15\0\0\0\x19\0\0\x02\xbc';
const parse = (types: string) => frame('P', `s\0INSERT\0${types}`);

test.each([
  ['the client has declared', [parse(TYPES), frame('1', '')]],
  ['the server has described', [parse('\0\0') + frame('D', 'Ss\0'), frame('t', TYPES)]],
])('binary integers and texts are shown by the types that %s', (_, prepare) => {
  const values = '\0\x03\0\0\0\x02\xff\xfe\0\0\0\x02ab\0\0\0\x04\x3f\x80\0\0';
  const bind = frame('B', `\0s\0\0\x01\0\x01${values}\0\0`);
  const { texts } = follow(postgresProtocol, [...START, ...prepare, bind]);
  expect(texts).toEqual(['INSERT -2 ab \\x3f800000']);
});

test('in CI the rows and values that were read are left out', () => {
  vi.stubEnv('CI', 'true');
  const turns = [frame('Q', 'TABLE b\0'), frame('D', '\0\x01\0\0\0\x017') + done('SELECT 1', 'I')];
  expect(follow(postgresProtocol, [...START, ...turns]).texts).toEqual(['TABLE b', 'SELECT 1 …']);
  expect(follow(redisProtocol, ['GET a\r\n', '$1\r\n7\r\n']).texts).toEqual(['GET a', '…']);
});

test('a prepared statement is shown with its values', () => {
  const bind = frame('B', '\0s\0\0\0\0\x02\0\0\0\x017\xff\xff\xff\xff\0\0');
  const { texts } = follow(postgresProtocol, [
    ...START,
    frame('P', 's\0SELECT $1,\n $2\0\0\0') + frame('S', '') + bind,
  ]);
  expect(texts).toEqual(['SELECT $1, $2 7 NULL']);
});

test('only the reply to a write of Redis acknowledges it, also in a pipeline', () => {
  const requests =
    'GET a\r\nMULTI\r\nINCR a\r\nEXEC\r\nLPOP b\r\nINCR b\r\n*3\r\n$3\r\nSET\r\n$0\r\n\r\n$3\r\na\nb\r\n';
  const replies = `$300\r\n${':1\r\n'.repeat(75)}\r\n+OK\r\n+QUEUED\r\n>1\r\n+pushed\r\n*1\r\n%1\r\n:1\r\n:2\r\n$-1\r\n-ERR\r\n+OK\r\n`;
  expect(follow(redisProtocol, [requests, replies]).writes).toEqual(['EXEC', 'SET "" a b']);
});

const execute = (sql) =>
  frame('P', `\0${sql}\0\0\0`) + frame('B', '\0\0\0\0\0\0\0\0') + frame('S', '');

test.each([
  ['a pipeline', execute('SELECT f()') + execute('SELECT 1'), 2, ['SELECT f()']],
  ['a comment', frame('Q', '-- name: Place\nSELECT f()\0'), 1, ['-- name: Place SELECT f()']],
  ['a comment before a read', frame('Q', '-- name: insert\nSELECT 1\0'), 1, []],
  ['a long statement', frame('Q', `SELECT ${' '.repeat(5000)}f()\0`), 1, ['SELECT']],
  [
    'a COPY',
    `${execute('COPY a')}${frame('c', '')}${frame('S', '')}${execute('CALL b')}`,
    2,
    ['COPY a', 'CALL b'],
  ],
])('the writes of PostgreSQL are found in %s', (_, requests, count, writes) => {
  const replies = done('SELECT 1', 'I').repeat(count);
  expect(follow(postgresProtocol, [...START, requests, replies]).writes).toEqual(writes);
});

test.each([
  ['EVAL s 0', '$-1', true],
  ['GETSET a 1', '_', true],
  ['EVAL s 0', '-ERR after a write', true],
  ['EVAL s 0', '+QUEUED', true],
  ['EVALSHA s 0', '-NOSCRIPT', false],
  ['BRPOP a 1', '*-1', false],
])('%s with the reply %s may have written: %s', (command, reply, isWrite) => {
  const { writes } = follow(redisProtocol, [`${command}\r\n`, `${reply}\r\n`]);
  expect(writes).toEqual(isWrite ? [command] : []);
});

test('the confirmations of RESP 2 answer no command', () => {
  const confirmed = '*3\r\n+unsubscribe\r\n+a\r\n:0\r\n';
  expect(follow(redisProtocol, ['UNSUBSCRIBE\r\nSET a 1\r\n', confirmed]).writes).toEqual([]);
});

test('a frequent write does not use up the turns of another', () => {
  const breaks = new Breaks({ how: 'lose-reply', percent: 100 }, new Prng(1));
  const taken = ['seen', 'seen', 'order'].map((kind) =>
    breaks.takes({}, true, 0, { text: '', kind }),
  );
  expect(taken).toEqual([true, false, true]);
});

function followerOf(protocol) {
  const read = readerOf(protocol);
  return (direction, chunk) => ({ ...read(chunk, direction === 'forward'), passed() {} });
}

test.each([
  ['PostgreSQL', postgresProtocol, frame('', '\0\x03\0\0\0'), frame('S', ''), frame('Z', 'I')],
  ['Redis', redisProtocol, '', 'GET a\r\n', '$-1\r\n'],
])(
  'the reader of %s gives up a connection with too many requests',
  (_, protocol, start, request, reply) => {
    const pass = followerOf(protocol);
    pass('forward', Buffer.from(start + request.repeat(MOST_REQUESTS + 1), 'latin1'));
    expect(pass('backward', Buffer.from(reply, 'latin1')).write).toBeUndefined();
  },
);

const word = fc.oneof(
  fc.string({ unit: 'binary-ascii' }),
  fc.constantFrom(
    '$',
    '*',
    '%',
    '|',
    '-',
    '1',
    '99999999999',
    '\r\n',
    '\xff',
    '\0',
    'SELECT f(',
    '/*',
  ),
);
const words = fc.array(word).map((all) => all.join(''));
const message = fc.tuple(fc.constantFrom(...'QPBSFcdECZ'), words).map((parts) => frame(...parts));
const stream = fc.array(fc.oneof(message, message, words)).map((all) => all.join(''));
const pieces = (text) =>
  fc.array(fc.nat(text.length)).map((cuts) => {
    const ends = [0, ...cuts, text.length].sort((a, b) => a - b);
    return ends.slice(1).map((end, at) => Buffer.from(text.slice(ends[at], end), 'latin1'));
  });
const dialogue = fc
  .tuple(fc.constantFrom('', START[2]), stream, stream)
  .chain(([start, requests, replies]) => fc.tuple(pieces(start + requests), pieces(replies)));
const PROTOCOLS = Object.entries({ postgresProtocol, redisProtocol });

test.each(PROTOCOLS)(
  '%s reads any bytes alike in any pieces, and asks for no large piece',
  async (_, protocol) => {
    const read = (directions) => {
      const seen = [];
      const note = (...said) => seen.push(said);
      for (const [side, parser] of protocol({
        message: note,
        acknowledged: note,
        holds: note,
        settled: note,
      }).entries()) {
        const next = (piece) => {
          const asked = parser.next(piece);
          if (asked.value?.take > 4096) throw new Error(`it takes ${asked.value.take} bytes`);
          return asked;
        };
        const reader = new StreamParser({ next });
        for (const piece of directions[side]) reader.push(piece);
      }
      return seen;
    };
    await fc.assert(
      fc.property(dialogue, (directions) => {
        expect(read(directions)).toEqual(read(directions.map((all) => [Buffer.concat(all)])));
      }),
    );
  },
);

test.each(PROTOCOLS)(
  'any bytes pass unchanged through a link that %s follows',
  async (_, protocol) => {
    const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const proxy = new LinkProxy(server.address().port, {
      announces: false,
      follow: () => followerOf(protocol),
    });
    onTestFinished(() => [proxy.close(), server.close()]);
    const port = await proxy.open();
    const exchange = async (socket, own) => {
      const received = [];
      const ended = once(
        socket.setNoDelay().on('data', (chunk) => received.push(chunk)),
        'end',
      );
      for (const piece of own)
        await new Promise((sent) => socket.write(piece, () => setImmediate(sent)));
      socket.end();
      await ended;
      return Buffer.concat(received);
    };
    const property = fc.property(dialogue, async ([requests, replies]) => {
      const client = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
      const [accepted] = await once(server, 'connection');
      const got = await Promise.all([exchange(accepted, replies), exchange(client, requests)]);
      expect(got).toEqual([requests, replies].map((all) => Buffer.concat(all)));
    });
    await fc.assert(property, { numRuns: 30 });
  },
);

/** Returns the kinds of the acknowledged writes. Requests and replies take turns. */
function kindsIn(protocol, turns: string[]): string[] {
  const read = readerOf(protocol);
  return turns.flatMap((text, turn) => {
    const { write } = read(Buffer.from(text, 'latin1'), turn % 2 === 0);
    return write ? write.kind : [];
  });
}

test('the kind of a transaction is its first write without the values', () => {
  const transaction = (sql: string) => [
    ...[frame('Q', 'BEGIN\0'), done('BEGIN', 'T')],
    ...[frame('Q', `${sql}\0`), done('DELETE 1', 'T')],
    ...[frame('Q', 'COMMIT\0'), done('COMMIT', 'I')],
  ];
  const turns = [
    ...START,
    ...transaction('DELETE FROM a WHERE n = 7'),
    ...transaction('DELETE FROM b'),
  ];
  expect(kindsIn(postgresProtocol, turns)).toEqual(['DELETE FROM a WHERE n = ?', 'DELETE FROM b']);
});

test.each([
  ['SETNX lock:7 me', ':1', 'SETNX lock'],
  ['SETNX lock:7 me', ':0', 'SETNX lock (no change)'],
  ['SET ab3f9 me', '+OK', 'SET'],
])('%s with the reply %s has the kind %s', (command, reply, kind) => {
  expect(kindsIn(redisProtocol, [`${command}\r\n`, `${reply}\r\n`])).toEqual([kind]);
});

test.each([
  ['is refused', '-NOPERM\r\n'],
  ['is confirmed', '>3\r\n+subscribe\r\n+a\r\n:1\r\n>3\r\n+subscribe\r\n+b\r\n:2\r\n'],
])('replies stay in step after a subscription that %s', (_, reply) => {
  const requests = 'SUBSCRIBE a b\r\nGET a\r\nSET a 1\r\n';
  expect(follow(redisProtocol, [requests, `${reply}+1\r\n`]).writes).toEqual([]);
  expect(follow(redisProtocol, [requests, `${reply}+1\r\n+OK\r\n`]).writes).toEqual(['SET a 1']);
});

test('Redis with TLS shows no commands', () => {
  const turns = ['\x16\x03\x01\0\n', '\x16\x03\x03\n', 'a\n', 'b\n'];
  expect(follow(redisProtocol, turns)).toEqual({ texts: [], writes: [] });
});

test('direct TLS ends the parser of replies, as a granted request for TLS does', () => {
  const [requests, replies] = postgresProtocol({ message() {}, acknowledged() {}, holds() {} });
  new StreamParser(requests).push(Uint8Array.of(0x16, 3, 1, 2, 0));
  new StreamParser(replies).push(Uint8Array.of(0x16, 3, 3, 0, 9));
  expect(replies.next(new Uint8Array(0)).done).toBe(true);
});
