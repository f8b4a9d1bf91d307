import { expect, test } from 'vitest';
import { endOfSpan } from '../../../../../src/harness/run/cases/case-faults.ts';
import {
  changesOf,
  excessOf,
  Noise,
  textsOf,
} from '../../../../../src/harness/run/cases/outcomes.ts';
import { broadestFirst, likeliestHolds } from '../../../../../src/harness/run/cases/scenes.ts';
import {
  abridged,
  describeStep,
  namesOfRoles,
} from '../../../../../src/harness/run/cases/story.ts';
import { postgresMeaningOf } from '../../../../../src/systems/services/postgres-protocol.ts';
import { redisMeaningOf } from '../../../../../src/systems/services/redis-protocol.ts';

test.each([
  [
    'SELECT * FROM "public"."Orders" o JOIN items ON true WHERE id IN (1, 2, 3)',
    'SELECT * FROM "public"."Orders" o JOIN items ON true WHERE id IN (?)',
    'read',
    ['orders', 'items'],
  ],
  [
    'SELECT 1 FROM t2 WHERE a = $1 FOR UPDATE NOWAIT',
    'SELECT ? FROM t2 WHERE a = ? FOR UPDATE NOWAIT',
    'write',
    ['t2'],
  ],
  [
    "INSERT INTO a VALUES (1, 'it''s'), (2, 'b') ON CONFLICT DO UPDATE SET x = 1",
    'INSERT INTO a VALUES (?) ON CONFLICT DO UPDATE SET x = ?',
    'write',
    ['a'],
  ],
  ['SELECT transfer(1, 2)', 'SELECT transfer(?)', 'write', undefined],
  ['BEGIN; DELETE FROM a', 'BEGIN; DELETE FROM a', 'write', ['a']],
  ['SAVEPOINT s1', 'SAVEPOINT s1', 'control', []],
  ["SELECT set_config('TimeZone', 'UTC', false)", 'SELECT set_config(?, false)', 'control', []],
  ["SELECT set_config('a', f(), true)", 'SELECT set_config(?, f(), true)', 'write', undefined],
  ['COMMIT', 'COMMIT', 'commit', []],
])('%s is a step', (sql, name, effect, data) => {
  expect(postgresMeaningOf(sql)).toEqual({ name, effect, data });
});

test.each([
  ['GET page:17', { name: 'GET page', effect: 'read', data: ['page'] }],
  ['SET lock:a1 x NX', { name: 'SET lock', effect: 'write', data: ['lock'] }],
  ['EVALSHA ab12 1 k', { name: 'EVALSHA ab12', effect: 'write', data: undefined }],
  ['MULTI', { name: 'MULTI', effect: 'control', data: [] }],
])('%s is a step', (command, meaning) => {
  expect(redisMeaningOf(command)).toEqual(meaning);
});

test.each([
  ['midnight', '2026-01-31T10:00:00Z', '2026-02-01T00:00:01.000Z'],
  ['midnight', '2026-01-31T23:30:00Z', '2026-02-02T00:00:01.000Z'],
  ['month', '2026-01-05T10:00:00Z', '2026-02-01T00:00:01.000Z'],
  ['month', '2026-12-28T10:00:00Z', '2027-02-01T00:00:01.000Z'],
])('%s after %s', (span, now, end) => {
  expect(new Date(endOfSpan(span, Date.parse(now))).toISOString()).toBe(end);
});

/** One run adds an entry with a generated id, and raises a counter that all runs share. */
const run = (id, value, hits, step = 1) =>
  changesOf(
    [
      {
        table: 'entries',
        key: `${id}`,
        after: { id, name: `user${value}`, at: `2026-01-0${id}T10:00:00` },
      },
      { table: 'counters', key: '1', before: { id: 1, hits }, after: { id: 1, hits: hits + step } },
    ],
    new Map([[`${value}`, '<main>']]),
  );

test('generated ids and times are noise, but the amount by which a shared counter changes is not', () => {
  const noise = new Noise();
  const samples = [run(1, 501, 10), run(2, 502, 11)];
  noise.learn(samples);
  const excess = (changes) => excessOf(noise.linesOf(changes), noise.linesOf(samples[0]));
  expect(excess(run(3, 503, 12))).toEqual([]);
  expect(excess(run(3, 503, 12, 2))).toEqual([
    { table: 'counters', action: 'updates counters', cells: ['hits changes by 2'] },
  ]);
});

test('each pair of requests gets a case before any gets a second one, or one in a later state', () => {
  const send = (f) => ({ do: 'send', f });
  const pair = ([main, other, name, ...before]) => ({
    kind: 'pair',
    main: send(main),
    other: send(other),
    step: { name },
    before: before.map(send),
  });
  const cases = ['ab1c', 'ab1', 'ab2', 'ac1', 'ba1', 'ba2'].map(pair);
  expect(broadestFirst(cases)).toEqual(['ab1', 'ac1', 'ba1', 'ab2', 'ba2', 'ab1c'].map(pair));
});

test('a lost reply comes before the many errors, which take turns with the kills', () => {
  const fault = (name) => ({ kind: 'fault', fault: name, main: { f: 'a' }, before: [] });
  const cases = ['error', 'error', 'lost-reply', 'kill', 'lost-reply'].map(fault);
  expect(broadestFirst(cases)).toEqual(
    ['lost-reply', 'lost-reply', 'error', 'kill', 'error'].map(fault),
  );
});

test('a request waits first where it has read all that its next write depends on', () => {
  const steps = [...'rrrrwrr'].map((letter, at) => ({
    effect: letter === 'w' ? 'write' : 'read',
    at,
  }));
  const holds = [1, 3, 5].map((at) => steps[at]);
  expect(likeliestHolds(steps, holds).map(({ at }) => at)).toEqual([3, 1, 5]);
});

test.each([1, 1e3, 1e6])('a time that is stored as a number is ignored, at %d a second', (unit) => {
  const closed = (seconds) => {
    const [old, now] = [1_800_000_000 * unit, (1_800_000_000 + seconds) * unit];
    const before = { updated: old, closed: 0, cents: 3e9 };
    const after = { updated: now, closed: now, cents: 3e9 + 1 };
    return new Noise().linesOf(changesOf([{ table: 't', key: '1', before, after }], new Map()));
  };
  expect(closed(2)).toEqual(closed(0));
  expect(closed(2)[0].cells).toContain('cents changes by 1');
});

const columns = [...'abcdefgh'].map((name) => `"orders"."${name}"`).join(', ');

test.each([
  [`SELECT ${columns} FROM "orders" WHERE "id" = ?`, 'SELECT … FROM orders WHERE id = ?'],
  [`INSERT INTO "orders" (${columns}) VALUES ('"a"')`, `INSERT INTO orders (…) VALUES ('"a"')`],
  ['SELECT "a" FROM "orders"', 'SELECT "a" FROM "orders"'],
])('the name of a step shows its table: %s', (name, text) => {
  expect(describeStep({ name, nth: 1 })).toBe(text);
});

test('a long case keeps its marked step, and counts the reads of other tables', () => {
  const rows = Array.from({ length: 200 }, (_, at) => ({
    column: 0,
    text: `${at}`,
    ...(at === 100 && { mark: 'waits' }),
  }));
  const shown = abridged(rows, new Set(rows.slice(1, 11)));
  expect(shown.length).toBeLessThan(70);
  expect(shown).toContain(rows[100]);
  expect(shown.slice(0, 3).map(({ text }) => text)).toEqual([
    '0',
    '… 10 reads of other tables',
    '11',
  ]);
});

test('a lost update names only the lost column, even where values may not be stored', () => {
  const update = (...cells) => [{ table: 't', action: 'updates t', cells }];
  const [got, wanted] = [update('state="off"'), update('name="new"', 'state="off"')];
  expect(textsOf(got, wanted, true)).toEqual([]);
  expect(textsOf(wanted, got, true)).toEqual(['updates t (name="new")']);
  expect(textsOf(wanted, got, false)).toEqual(['updates t (name)']);
});

test('two requests of one kind have different names', () => {
  const main = { do: 'send', f: 'book' };
  expect(namesOfRoles({ main, other: main })).toEqual({ main: 'book', other: 'the other book' });
  expect(namesOfRoles({ main, other: { f: 'pay' } }).other).toBe('pay');
});
