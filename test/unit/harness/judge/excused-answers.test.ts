/** Operations that a correct system may leave unanswered after the heal. */
import { expect, test } from 'vitest';
import { mustSucceed } from '../../../../src/harness/interfaces/workload-goals.ts';
import { checkAnswers } from '../../../../src/harness/judge/answers.ts';

const system = {
  nodes: { kind: 'cores' },
  client: { kind: 'core', unansweredErrors: ['Lost'] },
  observers: [{ kind: 'events', isPlannedOutage: () => true }],
};

/** Each operation is `[client, f, begin, end, error]`, in seconds. */
function resultOf(outages, ...operations) {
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
  const events = new Map([[1, outages.map((seconds) => ({ time: seconds * 1e9 }))]]);
  return checkAnswers({ system, goals: [mustSucceed('write')] }, { history, events }, 1000)[0];
}
const verdictOf = (...given) => resultOf(...given)?.verdict;

const lost = [
  [1, 'write', 4, 5, 'Lost'],
  [1, 'write', 6, 7, 'Lost'],
];
const read = (client, begin) => [client, 'read', begin, begin + 1];

test.each([
  ['the client is answered afterwards', [1], read(1, 8), 'pass'],
  ['each begins within two session timeouts of one', [3, 5.5], read(2, 2), 'pass'],
  ['the client had been answered before', [1], read(1, 2), 'violation'],
  ['the client is never answered again', [1, 20], read(2, 8), 'violation'],
  ['the outage comes later', [8], read(1, 9), 'violation'],
])('writes are lost near a planned outage, and %s', (_, outages, other, verdict) => {
  expect(verdictOf(outages, ...lost, other)).toBe(verdict);
});

test.each([
  ['lose their connections together', 1, 'Lost', 'pass'],
  ['lose them one after the other', 4, 'Lost', 'violation'],
  ['time out together', 1, 'timeout', 'violation'],
])('the only two writes %s', (_, begin, error, verdict) => {
  const second = [2, 'write', begin, begin + 2, error];
  expect(verdictOf([], [1, 'write', 1, 2, error], second)).toBe(verdict);
});

test('the result counts what it excused', () => {
  expect(resultOf([1], ...lost, read(1, 8)).excused).toEqual({
    'operations lost in a planned outage': 2,
  });
  expect(resultOf([], [1, 'write', 1, 2, 'Lost'], [2, 'write', 1, 3, 'Lost']).excused).toEqual({
    'operations that lost their connections at once': 2,
  });
});
