/** Declared forms, keys and empty tests in the library's functions. */

import { expect, test } from 'vitest';
import {
  casRegisterModel,
  check,
  checkBank,
  checkCausalReverse,
  checkCounterAdds,
  checkGCounter,
  checkKafka,
  checkListAppend,
  checkLongFork,
  checkModel,
  checkSetFull,
  checkTotalQueue,
  checkUniqueIds,
  describeVerdict,
  historyOf,
  Monitor,
  modelByName,
  operationsIn,
  registerModel,
  transactionCheck,
} from '../../../src/api/checker.ts';
import type { HistoryEvent } from '../../../src/checker/history/builder.ts';
import type { Op } from '../../../src/checker/history/columns.ts';

const ok = (f: string, value: unknown, answer: unknown = value): HistoryEvent[] => [
  { process: 0, type: 'invoke', f, value },
  { process: 0, type: 'ok', f, value: answer },
];
const failed = (f: string, value: unknown = null): HistoryEvent[] => [
  { process: 0, type: 'invoke', f, value },
  { process: 0, type: 'fail', f },
];
const read = (answer: unknown) => ok('read', null, answer);
const on = (key: string, calls: HistoryEvent[][]) =>
  calls.flat().map((event) => ({ ...event, key }));
const paired = (...calls: HistoryEvent[][]) => operationsIn(historyOf(calls.flat()));
const lists = transactionCheck({ kind: 'list-append' });
const append = ok('txn', [['append', 'x', 1]]);
const readList = (list: unknown) => ok('txn', [['r', 'x', null]], [['r', 'x', list]]);

test.each([
  ['set', [ok('add', 1), ok('contains', 1, false)], /^non-linearizable/],
  ['set', [ok('add', [1, 2]), ok('contains', [1, 2], true)], /^linearizable/],
  ['set', [ok('contains', 1, [2, false])], /line 2, value: .* must return true, false or/],
  ['grow-only-set', [ok('add', 1), ok('add', 2), read([1, 1])], /^non-linearizable/],
  ['cas-register', [ok('cas', [null, 1], false)], /line 2, .* must end as fail/],
  ['cas-register', [ok('cas', [null, false]), read(false)], /^linearizable/],
  ['mutex', [ok('acquire', null, { acquired: false })], /must end as fail/],
  ['register', [ok('write', Uint8Array.of(1)), read(Buffer.of(1))], /^linearizable/],
  ['queue', [ok('offer', 1)], /line 1, f: the queue model has no operation offer/],
  ['register', [ok('write', null, 5), read(null)], /^non-linearizable/],
  ['register', [ok('write', 7, 'OK'), ok('write', null, 1), read(null)], /^linearizable/],
  ['register', [ok('read', [0, null], [0, 1])], /option independent/],
  ['multi-register', [ok('txn', [['w', 'x', 1]], [])], /must repeat the request/],
  ['register', [ok('write', 1), failed('read')], /^not-exercised: no read succeeded/],
  ['cas-register', [ok('write', 1), failed('cas', [1, 2]), failed('cas', [1, 2])], /no cas succ/],
])('%s, history %#', (name, calls, words) => {
  const [history, model] = [historyOf(calls.flat()), modelByName(name)];
  expect(describeVerdict(check(history, model), history, model)).toMatch(words);
});

test('a copy of a model with its own step has its own operations', () => {
  const base = registerModel();
  const step = (state: null, op: Op) => (op.f === 'clear' ? null : base.step(state, op));
  expect(check(historyOf(ok('clear', null)), { ...base, step }).verdict).toBe('linearizable');
});

test.each([
  [checkSetFull, [ok('add', 1), read([1])], [ok('add', 1), read([])]],
  [checkTotalQueue, [ok('enqueue', 1), ok('drain', null, [1])], [ok('dequeue', null, 1)]],
  [checkUniqueIds, [ok('generate', null, 1)], [ok('generate', null, 2), ok('generate', null, 2)]],
  [checkGCounter, [ok('add', 1), read(1)], [read(1)]],
  [checkCounterAdds, [ok('add', 2n ** 60n), read(2n ** 60n)], [read(2n ** 60n)]],
  [checkCausalReverse, [ok('write', 2), read([2])], [ok('write', 1), ok('write', 2), read([2])]],
  [
    checkLongFork,
    [ok('write', [['w', 1, 1]]), read([['r', 1, 1]])],
    [read([['r', 1, 1]]), read([[1, 2]])],
  ],
  [lists, [append, readList([1])], [readList([1])]],
])('checker %# judges each key separately', (judge, good, bad) => {
  expect(judge(paired(on('a', good), on('b', good))).verdict).toBe('pass');
  const { verdict, anomalies } = judge(paired(on('a', good), on('b', bad)));
  expect(verdict).toBe('violation');
  expect(Math.min(...anomalies[0].entries)).toBeGreaterThanOrEqual(2 * good.length);
});

test('one read may cover all keys, and a key that is never read does not pass', () => {
  const adds = [on('a', [ok('add', 1)]), on('b', [ok('add', 2)])];
  expect(checkSetFull(paired(...adds, read([1, 2]))).verdict).toBe('pass');
  expect(checkSetFull(paired(...adds, on('a', [read([1])]))).verdict).toBe('not-exercised');
});

test('answers of other forms get no verdict, and foreign operations are named', () => {
  for (const { verdict, summary } of [
    checkSetFull(paired(read({ rows: [] }))),
    checkCounterAdds(paired(read('5'))),
    checkBank(paired(read({ a: '5' })), { accounts: ['a'], total: 5 }),
    checkKafka(paired(ok('poll', null, { k: 5 }))),
    checkUniqueIds(paired(ok('generate', null))),
  ]) {
    expect(`${verdict} ${summary}`).toMatch(/^unknown history entry 1: .* returns/);
  }
  expect(() => lists(paired(ok('txn', [['r', 'x', null]], null)))).toThrow('must repeat');
  expect(checkSetFull(paired(ok('add', 1), read([1]), ok('scan', []))).summary).toContain(
    'not checked: 1 × scan',
  );
});

test('a history without a success is never green', () => {
  const writes = failed('write', 1);
  expect(check(historyOf(writes), registerModel()).verdict).toBe('unknown');
  expect(checkModel(paired(writes, read(null)), registerModel()).verdict).toBe('not-exercised');
  const appends = failed('txn', [['append', 'x', 1]]);
  expect(checkListAppend(historyOf(appends)).verdict).toBe('unknown');
  expect(lists(paired(appends, readList([]))).verdict).toBe('not-exercised');
});

test.each([
  [failed('write', 1), 'no operation succeeded'],
  [ok('cas', [null, 1], false), 'event 2: cas'],
])('the monitor gives no verdict on history %#', (events, why) => {
  const monitor = new Monitor(casRegisterModel());
  for (const event of events) monitor.push(event);
  expect(monitor.end()).toMatchObject({ verdict: 'unknown', why: expect.stringContaining(why) });
});
