/** Operations that a correct system may leave unanswered after the heal. */
import { expect, test } from 'vitest';
import { mustSucceed } from '../../../../src/harness/interfaces/workload-goals.ts';
import { checkAnswers } from '../../../../src/harness/judge/answers.ts';

const client = { kind: 'core', unansweredErrors: ['Lost'] };
const systemOf = (stableSeconds) => ({
  nodes: { kind: 'cores' },
  client,
  observers: [{ kind: 'events', stableSince: () => stableSeconds * 1e9 }],
});

/** Each operation is `[client, f, begin, end, error]`, in seconds. */
function resultOf(stableSeconds, ...operations) {
  const phase = (value, time) => ({ process: 'nemesis', type: 'info', f: 'phase', value, time });
  const entries = operations.flatMap(([client, f, begin, end, error]) => [
    { process: client, client, f, type: 'invoke', time: begin * 1e9 },
    {
      process: client,
      client,
      f,
      type: error ? 'fail' : 'ok',
      isAnswered: !error,
      error,
      time: end * 1e9,
    },
  ]);
  const history = [phase('recovery', 0), ...entries, phase('final', 30e9)]
    .sort((one, other) => one.time - other.time)
    .map((entry, index) => Object.assign(entry, { index }));
  const system = systemOf(stableSeconds);
  return checkAnswers({ system, goals: [mustSucceed('write')] }, { history }, 1000)[0];
}
const verdictOf = (...given) => resultOf(...given)?.verdict;

const lost = [
  [1, 'write', 4, 5, 'Lost'],
  [1, 'write', 6, 7, 'Lost'],
];
const read = (client, begin) => [client, 'read', begin, begin + 1];

test('responses are due only from the time at which the system promises progress', () => {
  expect(verdictOf(3, ...lost, read(1, 8))).toBe('violation');
  expect(verdictOf(5, ...lost, read(1, 8))).toBe('pass');
  expect(verdictOf(31, ...lost, read(1, 8))).toBeUndefined();
});

test.each([
  ['lose their connections together', 1, 'Lost', 'pass'],
  ['lose them one after the other', 4, 'Lost', 'violation'],
  ['time out together', 1, 'timeout', 'violation'],
])('the only two writes %s', (_, begin, error, verdict) => {
  const second = [2, 'write', begin, begin + 2, error];
  expect(verdictOf(0, [1, 'write', 1, 2, error], second)).toBe(verdict);
});

test('the result counts what it excused', () => {
  expect(resultOf(0, [1, 'write', 1, 2, 'Lost'], [2, 'write', 1, 3, 'Lost']).excused).toEqual({
    'operations that lost their connections at once': 2,
  });
});
