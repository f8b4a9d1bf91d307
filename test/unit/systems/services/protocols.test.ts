import fc from 'fast-check';
import { expect, test } from 'vitest';
import { StreamParser } from '../../../../src/harness/world/wire-tap/stream-parser.ts';
import { postgresProtocol } from '../../../../src/systems/services/postgres-protocol.ts';
import { redisProtocol } from '../../../../src/systems/services/redis-protocol.ts';

/** Requests and replies take turns, and come byte by byte. */
function follow(protocol, turns: string[]) {
  const seen = { texts: [], writes: [] };
  const parsers = protocol({
    message: (text, fields = {}) => seen.texts.push([text, ...Object.values(fields)].join(' ')),
    acknowledged: (write) => seen.writes.push(write),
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
  ['UPDATE a', 'UPDATE 0', 'I', false],
  ['COMMIT', 'COMMIT', 'I', true],
  ['COMMIT', 'ROLLBACK', 'I', false],
  ["SELECT 'COMMIT'", 'SELECT 1', 'I', false],
  ['WITH b AS (DELETE FROM a) SELECT 1', 'SELECT 1', 'I', true],
])('%s with the tag %s in the state %s is a write: %s', (sql, tag, state, isWrite) => {
  const turns = [
    ...START,
    frame('Q', `${sql}\0`),
    frame('D', 'COMMIT\0'.repeat(700)) + done(tag, state),
  ];
  expect(follow(postgresProtocol, turns)).toEqual({
    texts: [sql, tag],
    writes: isWrite ? [sql] : [],
  });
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

test('no bytes make a reader throw', () => {
  const piece = fc.oneof(
    fc.string({ unit: 'binary-ascii' }),
    fc.constantFrom('$', '*', '-', '9', '\r\n', '\xff', '\0'),
  );
  const text = fc.array(piece).map((pieces) => pieces.join(''));
  fc.assert(
    fc.property(text, text, (one, other) => {
      expect(() =>
        follow(postgresProtocol, [...START, frame('B', one) + other, frame('E', one) + other]),
      ).not.toThrow();
      expect(() => follow(redisProtocol, [one, other])).not.toThrow();
    }),
  );
});
