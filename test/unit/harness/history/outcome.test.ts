import { expect, test } from 'vitest';
import { ZkError } from '../../../../src/client/core/program.ts';
import { endingOf } from '../../../../src/harness/history/outcome.ts';
import { zookeeper } from '../../../../src/systems/zookeeper/system.ts';
import { errorTable } from '../../../../src/wire/error-code.ts';

const { errorOf } = zookeeper.client;

test.each(errorTable)('$name ends as the table says', ({ name, definite }) => {
  const ending = endingOf({ ok: false, error: new ZkError(name, definite) }, true, errorOf);
  expect(ending).toEqual({ type: definite ? 'fail' : 'info', error: name });
});

test('an operation that had not begun certainly did not happen', () => {
  const outcome = { ok: false, error: new ZkError('SessionExpired', false) } as const;
  expect(endingOf(outcome, false, errorOf).type).toBe('fail');
  expect(endingOf(outcome, true, errorOf).type).toBe('info');
});

test('what the workload recognises is its result', () => {
  const value = { type: 'fail', error: 'CompareFailed', value: 3 };
  expect(endingOf({ ok: true, value }, true, errorOf)).toEqual(value);
});

test('a program that breaks is a problem of the harness, and its operation stays open', () => {
  const ending = endingOf(
    { ok: false, error: new TypeError('x is not a function') },
    true,
    errorOf,
  );
  expect(ending.type).toBe('info');
  expect(ending.problem).toMatch(/x is not a function/);
});

test('the problem names the place in the file of the user, without calls inside of packages', () => {
  const error = new TypeError('x is not a function');
  const own = '    at async Object.read (file:///home/me/my-system.ts:18:36)';
  error.stack = [
    'TypeError: x is not a function',
    '    at processTimers (node:internal/timers:516:9)',
    own,
    '    at async #drive (file:///home/me/node_modules/umpire/dist/main.js:1:1)',
  ].join('\n');
  const { problem } = endingOf({ ok: false, error }, true, errorOf);
  expect(problem).toBe(`TypeError: x is not a function\n${own}`);
});
