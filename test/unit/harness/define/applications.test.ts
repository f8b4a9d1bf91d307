/** The definitions of `command`, `requests`, `reads` and `invariants`. test/systems/http-applications.test.ts runs them. */
import { describe, expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { postgres, redis } from '../../../../src/api/services.ts';
import { prngStream } from '../../../../src/base/prng.ts';
import { checkInvariant } from '../../../../src/harness/judge/invariants.ts';
import { inTurn } from '../../checker/jepsen/steps.ts';

const system = defineSystem({ command: 'node app.js' });
const requests = { buy: { path: '/buy', body: {} }, list: { path: '/list' } };
const invariants = { once: { exactlyOnce: 'SELECT 1' } };
const workloadOf = (more, own = system) =>
  defineWorkload(own, { name: 'shop', requests, invariants, ...more });
const planOf = (workload) =>
  workload.plan({
    concurrency: 1,
    nodes: 1,
    timeLimitMs: 1000,
    prng: (label) => prngStream('1', label),
  });

test('a command gets the addresses of its node and of the first database of each kind', () => {
  const { nodes } = defineSystem({
    command: 'npm start',
    uses: { main: postgres(), other: postgres(), cache: redis() },
    environment: ({ other }) => ({ OTHER_URL: other.url }),
  });
  const uses = { main: { url: 'a' }, other: { url: 'b' }, cache: { url: 'c' } };
  const self = { node: 1, host: '127.0.0.1', ports: { http: 81 }, dial: {}, uses };
  expect(nodes.program(self, [self], { nodes: 1 })).toEqual({
    command: ['sh', '-c', 'npm start'],
    cwd: '.',
    environment: {
      HOST: '127.0.0.1',
      PORT: '81',
      DATABASE_URL: 'a',
      REDIS_URL: 'c',
      OTHER_URL: 'b',
    },
  });
});

test('the default `draw` leaves out the final requests, and a GET is tried as a final read', () => {
  const workload = workloadOf({ final: [{ f: 'list' }] });
  expect(planOf(workload).clients[0].generated.kinds).toEqual(['buy']);
  expect(workload.final.kind).toBe('until-agreed');
});

test('`reads` replaces the rules by method and by name', () => {
  const operations = { read() {}, search() {} };
  const readsOf = (more) =>
    ['buy', 'list', 'read', 'search'].filter(workloadOf({ operations, ...more }).clients.isRead);
  expect(readsOf({})).toEqual(['list', 'read']);
  expect(readsOf({ reads: ['search'] })).toEqual(['search']);
});

test.each([
  [{ requests: { buy: { path: 'buy' } } }, /path of the request buy .* begins with \//],
  [{ requests: { buy: { path: '/', bdy: {} } } }, /unknown property `bdy`/],
  [{ requests: undefined }, /has no `requests`/],
  [{ operations: { buy() {} } }, /buy in both/],
  [{ login: { url: '/login' } }, /login .* unknown property `url`/],
  [{ reads: ['lst'] }, /reads .* names the operation "lst"/],
  [{ invariants: undefined }, /has no `check`/],
  [{ invariants: { rule: 'SELECT 1' } }, /"rule" .* must be an object/],
  [{ invariants: { rule: { alwaysEmpty: 'a', exactlyOnce: 'b' } } }, /exactly one query/],
  [{ invariants: { rule: { exactlyOnce: 'a', of: 'by' } } }, /names the operation "by"/],
])('%j is refused', (mistake, expected) => {
  expect(() => planOf(workloadOf(mistake))).toThrow(expected);
});

test('requests are refused beside a client of the system', () => {
  const own = defineSystem({ command: 'app', open: (node) => node });
  expect(() => workloadOf({}, own)).toThrow('has a client of its own');
});

describe('exactlyOnce', () => {
  const [{ invariant }] = workloadOf({}).checkers;
  const buy = (value, type) => ({ f: 'buy', value, type });
  const operations = inTurn(
    buy(1),
    buy(2, 'info'),
    buy(3, 'fail'),
    { f: 'list', value: 4 },
    buy(5),
  );
  test.each([
    [{ values: ['1', '5'] }, []],
    [{ values: ['1', '2', '5'], foreign: 2 }, []],
    [{ values: ['5'] }, ['element-lost']],
    [{ values: ['5'], initial: ['1'] }, []],
    [{ values: ['1'], sinceIndex: 9 }, []],
    [{ values: ['1', '3', '5'] }, ['refused-write-happened']],
    [{ values: ['2', '2'], isEarly: true }, ['element-twice']],
  ])('%j has the anomalies %j', (seen, kinds) => {
    const { anomalies } = checkInvariant(invariant, operations, {
      value: { sinceIndex: 99, ...seen },
      time: 0,
    });
    expect(anomalies.map(({ kind }) => kind)).toEqual(kinds);
  });

  test('a query without a result decides nothing', () => {
    expect(checkInvariant(invariant, operations, undefined).verdict).toBe('unknown');
  });
});
