import { expect, test } from 'vitest';
import type { Operation } from '../../../../src/checker/history.ts';
import type { TracedQuery } from '../../../../src/harness/messages/message-trace.ts';
import { describeQueries } from '../../../../src/harness/messages/queries.ts';

function call(value: number | undefined, fromMs: number, toMs: number, node = 1): Operation {
  const entry = { process: 0, f: 'add', value, node };
  const invoke = { ...entry, type: 'invoke', time: fromMs * 1e6 };
  return { ...entry, invoke, completion: { ...entry, type: 'ok', time: toMs * 1e6 } } as never;
}

const EXAMPLE = call(77, 1000, 2000);
const describe = (queries: readonly TracedQuery[], ...others: Operation[]): readonly string[] =>
  describeQueries(queries, EXAMPLE, [EXAMPLE, ...others]);

function query(
  sentMs: number,
  text: string,
  { node = 1, connection = {}, isLost = false } = {},
): TracedQuery {
  const sentUs = sentMs * 1000;
  const request = { from: node, to: 'db', text, sentUs, dueUs: sentUs, arrivedUs: sentUs };
  const reply = { ...request, from: 'db', to: node, text: 'OK', arrivedUs: isLost ? null : sentUs };
  return { request, reply, connection };
}

test('it shows the statements with the value, and a lost reply on their connection', () => {
  const connection = { end: 'connection reset' };
  const queries = [
    query(1100, 'INSERT 77', { connection }),
    query(1150, 'INSERT 770', { isLost: true }),
    query(1200, 'COMMIT', { connection, isLost: true }),
    query(1300, 'INSERT 78', { connection, isLost: true }),
    query(3000, 'INSERT 77', { node: 2 }),
  ];
  expect(describe(queries, call(770, 1000, 2000), call(78, 1000, 2000))).toEqual([
    '3 statements for the value 77:',
    '1.100 s  node 1 → db  INSERT 77  ⇒ OK',
    '1.200 s  node 1 → db  COMMIT  ⇒ OK (REPLY LOST, connection reset)',
    '3.000 s  node 2 → db  INSERT 77  ⇒ OK',
  ]);
});

test('of many statements it shows those around the first lost reply', () => {
  const queries = Array.from({ length: 30 }, (_, at) =>
    query(1000 + at, 'GET 77', { isLost: at === 20 }),
  );
  const [heading, ...lines] = describe(queries);
  expect(heading).toBe('8 of 30 statements for the value 77:');
  expect(lines).toHaveLength(8);
  expect(lines[3]).toContain('REPLY LOST');
});

test('without the value it shows what the node sent during the call', () => {
  const { reply: _, ...unanswered } = query(1500, 'SELECT b');
  const queries = [query(500, 'SELECT a'), unanswered, query(1600, 'SELECT c', { node: 2 })];
  expect(describe(queries)).toEqual([
    '1 statement during the call:',
    '1.500 s  node 1 → db  SELECT b  ⇒ (NO REPLY)',
  ]);
  // The statement may be that of the other call.
  expect(describe(queries, call(undefined, 1400, 1600))).toEqual([]);
});

test('the same number in another place does not make a statement its own', () => {
  const others = Array.from({ length: 20 }, (_, at) =>
    call(100 + at, 1500 + 100 * at, 1550 + 100 * at),
  );
  const queries = [
    query(1100, 'INSERT item 77 on shelf 3'),
    ...others.flatMap((_, at) => [
      query(1510 + 100 * at, `INSERT item ${100 + at} on shelf 77`),
      query(1560 + 100 * at, 'SELECT with the limit 77'),
      query(1570 + 100 * at, `DELETE row ${70 + at}`),
      query(1580 + 100 * at, `SET done:${at === 9 ? 77 : 100 + at}`, { node: 2 }),
    ]),
  ];
  expect(describe(queries, ...others)).toEqual([
    '2 statements for the value 77:',
    '1.100 s  node 1 → db  INSERT item 77 on shelf 3  ⇒ OK',
    '2.480 s  node 2 → db  SET done:77  ⇒ OK',
  ]);
});

test('the id of a row is not taken for a value', () => {
  const others = [75, 79, 72, 76, 73, 78, 71, 74].map((value, at) =>
    call(value, 100 * at, 100 * at + 50),
  );
  const deletions = others.map((_, at) => query(3000 + at, `DELETE row ${71 + at}`));
  expect(describe([query(1100, 'INSERT 77'), ...deletions], ...others)).toHaveLength(2);
});

test('a lost reply after the connection has gone to another call is not shown', () => {
  const connection = { end: 'connection reset' };
  const queries = [
    query(1100, 'INSERT 77', { connection }),
    query(1200, 'INSERT 78', { connection }),
    query(1300, 'COMMIT', { connection, isLost: true }),
  ];
  expect(describe(queries, call(78, 1150, 1400))).toHaveLength(2);
});
