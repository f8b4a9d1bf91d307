/** The controls of requests and invariants: a correct shop passes, and each of its model-planted mistakes gets its own verdict. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { scratchFolder } from '../support/cli/releases.ts';
import { runRow, simulateRow } from '../support/controls/run.ts';

const source = '../shop/shop.mjs';
const QUIET = { source, hasNoFaults: true, timeLimitMs: 3000 };
const QUICK_LOOK = { source, timeLimitMs: 10_000 };
const lostReplies = { source, world: 'simulation', timeLimitMs: 2000 };
const under = (fault) => ['--nemesis', fault];
const textOf = ({ sentence, reasons }) => [sentence, ...reasons].join('\n');

beforeEach(() => void vi.stubEnv('CI', ''));
afterEach(() => void vi.unstubAllEnvs());

describe('a correct application passes', () => {
  test('with all three kinds of invariants', async () => {
    const { verdict, checks, sentence } = await simulateRow(QUICK_LOOK);
    expect(verdict, sentence).toBe('pass');
    const looked = Object.fromEntries(checks.map((one) => [one.checker, one.looked]));
    expect(looked['each order is stored once']).toBeGreaterThan(20);
    expect(looked['the stock is never negative']).toBeGreaterThan(10);
    expect(looked['each order is shipped']).toBe(1);
  });

  test('with the check of fresh reads', async () => {
    const { verdict, sentence } = await simulateRow({ ...QUIET, hasPrices: true });
    expect(verdict, sentence).toBe('pass');
  });

  test('on real nodes, while its database is killed', async () => {
    // On a slow host the first kill may come before the first response, so the run needs time for a second one.
    const row = { source, world: 'process', timeLimitMs: 12_000, argv: under('db-kill') };
    const { verdict, sentence } = await runRow(row, scratchFolder());
    expect(verdict, sentence).toBe('pass');
  });
});

test('a query may wait for a table that the nodes create after they listen', async () => {
  const invariants = { rule: { alwaysEmpty: 'TABLE late' } };
  const { verdict, sentence } = await simulateRow({ ...QUIET, bug: 'migrates late', invariants });
  expect(verdict, sentence).toBe('pass');
});

describe('a broken application gets a violation', () => {
  test('with the time at which a row that remains has appeared', async () => {
    const invariants = {
      rule: { eventuallyEmpty: "SELECT 'open' FROM orders WHERE id = 7 AND NOT shipped" },
    };
    const { checks } = await simulateRow({
      ...QUIET,
      concurrency: 5,
      bug: 'skips a job',
      invariants,
    });
    const { anomalies } = checks.find(({ checker }) => checker === 'rule');
    expect(anomalies[0].message).toMatch(/first seen at [0-2]\.\d+ s/);
    expect(anomalies[0].time).toBeLessThan(3e9);
  });

  test.each([
    [
      'checks, then inserts',
      { timeLimitMs: 12_000 },
      /^Duplicate: order \d+ .* took effect more than once/,
    ],
    ['oversells', {}, /^Invariant broken: the stock is never negative.*units=-\d/s],
    ['skips a job', {}, /^Invariant broken: each order is shipped.*id=1007.*order 1007 by client/s],
    ['caches on each node', { hasPrices: true }, /^Stale read: getPrice of tea/],
  ])('%s', async (bug, more, expected) => {
    expect(textOf(await simulateRow({ ...QUIET, concurrency: 5, bug, ...more }))).toMatch(expected);
  });

  test.each([
    ['answers early', 'db-read-only', true, /^Acknowledged write lost/],
    [
      'blames the client',
      'db-lose-reply',
      false,
      /^Wrong answer: order \d+ .* refused \(HTTP 400\)/,
    ],
  ])('%s', async (bug, fault, idempotent, expected) => {
    const row = { ...lostReplies, bug, idempotent, argv: under(fault) };
    expect((await runRow(row, scratchFolder())).sentence).toMatch(expected);
  });

  test('if its nodes race for the first rows, which one node alone does not', async () => {
    const alwaysEmpty = 'SELECT id FROM orders WHERE id > 900000 GROUP BY id HAVING count(*) > 1';
    const row = { ...QUIET, bug: 'seeds twice', invariants: { 'ids differ': { alwaysEmpty } } };
    const raced = await simulateRow(row);
    expect(raced.verdict, raced.sentence).toBe('violation');
    expect(textOf(raced)).toMatch(/^Invariant broken: ids differ.*id=900001.*first starts/s);
    expect(textOf(raced)).toContain('found by the checker "ids differ"');
    expect((await simulateRow({ ...row, nodes: 1 })).verdict).toBe('pass');
  });

  test('in CI without its rows, which may come from a dump', async () => {
    vi.stubEnv('CI', 'true');
    const result = await simulateRow({ ...QUIET, concurrency: 5, bug: 'oversells' });
    expect(result.sentence).toMatch(/^Invariant broken: the stock is never negative/);
    expect(JSON.stringify(result)).not.toContain('units=');
  });

  test('on real nodes', async () => {
    const row = { ...QUIET, world: 'process', bug: 'oversells', timeLimitMs: 5000 };
    const { sentence } = await runRow(row, scratchFolder());
    expect(sentence).toMatch(/^Invariant broken: the stock is never negative/);
  });
});

describe('a mistake in the test ends a default run before its first fault', () => {
  const only = (invariant) => ({ invariants: { rule: invariant } });
  test.each([
    ['a path', { path: '/order' }, /order never succeeded.*HTTP 404 \(no such path\)/],
    ['a password', { password: 'guess' }, /order never succeeded.*login failed: HTTP 401/],
    ['a table', only({ alwaysEmpty: 'SELECT FROM order_' }), /"rule" fails: ERROR 42P01/],
    ['a query that writes', only({ alwaysEmpty: 'DELETE FROM orders RETURNING id' }), /25006/],
    ['a query with rows', only({ alwaysEmpty: 'TABLE stock' }), /1 row before the first/],
    ['a database', only({ alwaysEmpty: 'TABLE prices', database: 'pg' }), /`database` to db/],
  ])('%s', async (_, mistake, expected) => {
    const { verdict, sentence, faults } = await simulateRow({ source, ...mistake });
    expect([verdict, faults]).toEqual(['harness-error', []]);
    expect(sentence).toMatch(expected);
  });
});

test('a query whose values match no request is a mistake, and not a loss', async () => {
  const invariants = { rule: { exactlyOnce: "SELECT 'order-' || id FROM orders" } };
  const { verdict, sentence } = await simulateRow({ ...QUIET, invariants });
  expect(verdict).toBe('harness-error');
  expect(sentence).toContain('no first column is the value of an operation');
});

test('a query that returns no value of one kind of operation is a mistake, unless `of` names it', async () => {
  const row = (of) => ({
    ...QUIET,
    hasBothWrites: true,
    invariants: { rule: { exactlyOnce: 'SELECT id FROM orders', of } },
  });
  const { verdict, sentence } = await simulateRow(row(undefined));
  expect(verdict).toBe('harness-error');
  expect(sentence).toContain("no value of setPrice. Add of: ['order']");
  expect((await simulateRow(row(['order', 'setPrice']))).verdict).toBe('violation');
});

test('a kind of operation whose values all arrive late is no mistake', async () => {
  const exactlyOnce = `SELECT id % 100000 FROM orders
    WHERE id < 100000 OR (id < 900000 AND now() > pg_postmaster_start_time() + '6 s')`;
  const invariants = { rule: { exactlyOnce } };
  const { verdict, sentence } = await simulateRow({ ...QUIET, hasGifts: true, invariants });
  expect(verdict, sentence).toBe('pass');
});
