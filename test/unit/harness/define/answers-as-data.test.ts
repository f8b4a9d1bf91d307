/** What the functions of a user's workload return: it is judged as the history stores it. */

import { expect, test } from 'vitest';
import { checkSetFull, counterModel, transactionCheck } from '../../../../src/api/checker.ts';
import { registerModel } from '../../../../src/checker/models/register.ts';
import { defineSystem } from '../../../../src/harness/define/define-system.ts';
import { defineWorkload } from '../../../../src/harness/define/define-workload.ts';
import type { OperationContext } from '../../../../src/harness/interfaces/workload.ts';
import { mistakesIn } from '../../../../src/harness/judge/workload-mistakes.ts';
import { formatHistory, parseHistory } from '../../../../src/harness/store/stored-history.ts';

const system = defineSystem({
  name: 'none',
  ports: { client: 1 },
  program: () => ({ command: ['true'] }),
  open: () => undefined,
});
const workload = defineWorkload(system, {
  name: 'register',
  draw: () => ({ f: 'read' }),
  operations: { read: () => undefined },
  check: registerModel(),
});

/** Runs the operation `read` with the answer of a client library. */
function recorded(answer: unknown): unknown {
  const operation = workload.operation({ id: 'a', f: 'read' }, {} as OperationContext);
  operation.next();
  return operation.next(answer).value;
}

test('plain data stays as it is, and the rest becomes what its JSON shows', () => {
  const same = [null, 5, 'a', true, [1, { b: 2 }], 2n ** 70n, Number.POSITIVE_INFINITY];
  for (const value of same) expect(recorded(value)).toEqual({ type: 'ok', value });
  expect(recorded(undefined)).toEqual({ type: 'ok' });
  expect(recorded([5n, new Date(0)])).toEqual({ type: 'ok', value: [5, new Date(0).toJSON()] });
});

test('an answer that JSON does not show is a mistake', () => {
  const response = { status: 200, request: {} };
  response.request = { response };
  expect(() => recorded(response)).toThrow(/^read returned .* it contains itself; return plain/);
  expect(() =>
    recorded(
      new Map<unknown, number>([
        [1, 1],
        ['1', 2],
      ]),
    ),
  ).toThrow('two keys');
  expect(() => recorded([Promise.resolve(1)])).toThrow('an `await` is missing');
  expect(() => recorded(() => 1)).toThrow('a function; return plain data');
});

const entry = (type: 'invoke' | 'ok', f: string, value: unknown) => ({
  index: 0,
  process: 0,
  time: 0,
  type,
  f,
  value,
});

test.each([
  [new Set([10, 'a', 2n]), [2, 10, 'a']],
  [new Map([[1, new Set([-(2n ** 70n)])]]), { 1: [-(2n ** 70n)] }],
  [new Map([[7, 8]]).keys(), [7]],
  [Uint8Array.of(1, 255), Buffer.of(1, 255).toJSON()],
  [
    { parsers: [Number], oid: Number.NaN },
    { parsers: [null], oid: 'NaN' },
  ],
  [Number('five'), 'NaN'],
  [
    [1, Number.NaN, new Date('never')],
    [1, 'NaN', 'Invalid Date'],
  ],
  [[new Error('no')], [{ error: 'Error: no' }]],
  [2n ** 60n + 1n, 2n ** 60n + 1n],
])('answer %# is the same value in the run and in its stored history', (answer, value) => {
  expect(recorded(answer)).toEqual({ type: 'ok', value });
  const history = [entry('ok', 'read', value)];
  expect(parseHistory(formatHistory(history), 'file')).toEqual(history);
});

test('bytes for a text, and a transaction that returns nothing, are mistakes', () => {
  const bytes = [entry('invoke', 'write', 5), entry('ok', 'read', Buffer.from('5').toJSON())];
  expect(mistakesIn(bytes, registerModel()).join()).toContain('read returns bytes');
  const drawn = [['r', 'x', null]];
  const ofAnswer = (answer: unknown) =>
    mistakesIn([entry('invoke', 'txn', drawn), entry('ok', 'txn', answer)], () => {});
  expect(ofAnswer(drawn).join()).toContain('txn returns nothing');
  expect(ofAnswer([...drawn])).toEqual([]);
});

test('a Response is a mistake as the answer of a read, and harmless as that of a write', () => {
  const { value } = recorded(new Response('5')) as { value: unknown };
  const ofAnswer = (f: string) =>
    mistakesIn([entry('invoke', f, 5), entry('ok', f, value)], registerModel());
  expect(ofAnswer('read').join()).toContain('read returns a Response');
  expect(ofAnswer('write')).toEqual([]);
});

/** Judges operations that follow each other. Each is [f, request, answer]. */
function judged(check, operations) {
  const history = operations
    .flatMap(([f, value, answer = value]) => [entry('invoke', f, value), entry('ok', f, answer)])
    .map((one, index) => ({ ...one, index, time: index }));
  const { checkers } = defineWorkload(system, {
    name: 'a',
    draw: () => ({ f: 'read' }),
    operations: {},
    check,
  });
  return [
    ...checkers[0].mistakesIn(history),
    ...checkers[0].check({ history }).map(({ verdict }) => verdict),
  ];
}

const read = (list) => ['txn', [['r', 'x', null]], [['r', 'x', list]]];

test.each([
  [
    'a register',
    registerModel(),
    [
      ['write', 1],
      ['read', null, 1],
    ],
    ['read', null, 'NaN'],
  ],
  [
    'a counter',
    counterModel(),
    [
      ['add', 1],
      ['read', null, 1],
    ],
    ['read', null, 'NaN'],
  ],
  [
    'a set',
    checkSetFull,
    [
      ['add', 1],
      ['read', null, [1]],
    ],
    ['read', null, [1, 'NaN']],
  ],
  [
    'a list',
    transactionCheck({ kind: 'list-append' }),
    [['txn', [['append', 'x', 1]]], read([1])],
    read('NaN'),
  ],
])('NaN among the answers of %s is a violation', (_, check, sound, garbled) => {
  expect(judged(check, sound)).toEqual(['pass']);
  expect(judged(check, [...sound, garbled])).toEqual(['violation']);
});

test('NaN is no violation where the check ignores it, or where no answer has the right form', () => {
  expect(
    judged(counterModel(), [
      ['add', 1, 'NaN'],
      ['add', 1],
      ['read', null, 2],
    ]),
  ).toEqual(['pass']);
  expect(
    judged(counterModel(), [
      ['add', 1],
      ['read', null, 'NaN'],
    ]),
  ).toEqual([
    expect.stringContaining('does not fit its check'),
    expect.stringContaining('every result of read is NaN'),
    'unknown',
  ]);
});
