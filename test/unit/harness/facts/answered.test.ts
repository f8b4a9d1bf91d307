import { expect, test } from 'vitest';
import { defineSystem } from '../../../../src/harness/define/define-system.ts';
import { Refused } from '../../../../src/harness/define/refused.ts';
import { availability, isAnswered } from '../../../../src/harness/facts/answered.ts';
import { answerMarks, endingOf } from '../../../../src/harness/history/outcome.ts';
import { NotConnectedError } from '../../../../src/harness/world/real/library-client.ts';
import { RpcError } from '../../../../src/systems/maelstrom/node/errors.ts';
import { maelstrom } from '../../../../src/systems/maelstrom/system.ts';
import { zookeeper } from '../../../../src/systems/zookeeper/system.ts';

const own = defineSystem({
  ...{ name: 'own', ports: { client: 1 }, program: () => ({ command: [] }) },
  open: () => undefined,
  isRefusal: () => true,
});
const coded = (code: string, cause?: Error) => Object.assign(new Error(code, { cause }), { code });
const thrown = (error: unknown) => ({ ok: false, error });
const failed = (error: string) => ({ ok: true, value: { type: 'fail', error } });

test.each([
  ['a refusal', own, thrown(new Refused('other value')), true],
  ['an error of the server', own, thrown(coded('40001')), true],
  ['a failed open', own, thrown(new NotConnectedError('x', { cause: new Error('x') })), false],
  ['a refused connection', own, thrown(coded('ECONNREFUSED')), false],
  ['a wrapped one', own, thrown(coded('POOL_ERROR', coded('ECONNREFUSED'))), false],
  ['a lost compare-and-set', zookeeper, failed('BadVersion'), true],
  ['a lost connection', zookeeper, failed('ConnectionLoss'), false],
  ["an error of Maelstrom's node", maelstrom, thrown(new RpcError(22, '')), true],
])('the history marks %s', (_, system, outcome, expected) => {
  const ending = endingOf(outcome, true, system.client.errorOf);
  const entry = { ...answerMarks(ending, { system }), ...ending };
  expect(entry).toMatchObject({ type: 'fail', isAnswered: expected });
  expect(isAnswered(entry)).toBe(expected);
});

test('an entry without a mark is an answer only if it is ok', () => {
  expect([{ type: 'ok' }, { type: 'info' }, undefined].map(isAnswered)).toEqual([
    ...[true, false, false],
  ]);
});

test('neither a failed connection nor an operation without a request ends an outage', () => {
  const idle = answerMarks(failed('NotHeld').value, {
    system: zookeeper,
    clients: { meaningOf: () => 'idle' },
  });
  const operations = [
    [0, 100, { type: 'ok' }],
    [150, 300, { type: 'info' }],
    [400, 500, { type: 'fail', isAnswered: false }],
    [600, 600, { type: 'fail', ...idle }],
    [900, 1000, { type: 'ok' }],
  ].map(([from, time, end]) => ({ invoke: { time: from }, completion: { ...end, time } }));
  expect(availability(operations)).toEqual({ share: 2 / 4, longestGapNs: 900, gapStart: 100 });
});
