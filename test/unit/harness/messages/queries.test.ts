import { expect, test } from 'vitest';
import type { TracedQuery } from '../../../../src/harness/messages/message-trace.ts';
import { describeQueries } from '../../../../src/harness/messages/queries.ts';

const EXAMPLE = { word: '77', from: 1e9, to: 2e9 };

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
  expect(describeQueries(queries, EXAMPLE, [1])).toEqual([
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
  const [heading, ...lines] = describeQueries(queries, EXAMPLE, [1]);
  expect(heading).toBe('8 of 30 statements for the value 77:');
  expect(lines).toHaveLength(8);
  expect(lines[3]).toContain('REPLY LOST');
});

test('without the value it shows what the node sent during the call', () => {
  const { reply: _, ...unanswered } = query(1500, 'SELECT b');
  const queries = [query(500, 'SELECT a'), unanswered, query(1600, 'SELECT c', { node: 2 })];
  expect(describeQueries(queries, EXAMPLE, [1])).toEqual([
    '1 statement during the call:',
    '1.500 s  node 1 → db  SELECT b  ⇒ (NO REPLY)',
  ]);
  expect(describeQueries(queries, EXAMPLE, [3])).toEqual([]);
});
