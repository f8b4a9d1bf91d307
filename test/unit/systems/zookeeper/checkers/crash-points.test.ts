import { expect, test } from 'vitest';
import { crashPoints } from '../../../../../src/systems/zookeeper/checkers/crash-points.ts';

/** Each step is an event about the transaction 0x5. The trial is at time 10, and recovers up to 0x4. */
function messages(steps, point = {}, role = 'following') {
  const events = steps.map((step, index) => {
    const [act, time = index] = step.split('@');
    return { act, time: Number(time), args: { zxid: '0x5' }, post: { role } };
  });
  const trial = {
    node: 1,
    time: 10,
    change: 'removing x',
    warnings: [],
    state: { lastLogged: '0x4' },
  };
  const [result] = crashPoints.check({
    isSimulated: true,
    crashPoints: [{ ...trial, ...point }],
    events: new Map([[1, events]]),
  });
  return result.anomalies.map(
    ({ message }) => /^started on a copy .*, server 1 (.*)/.exec(message)?.[1],
  );
}

const LOST = 'had nothing after 0x4, although it had flushed the committed transaction 0x5';

test.each([
  [['TxnFlushed', 'CommitReceived'], [LOST]],
  [['ProposalCommitted', 'TxnFlushed'], [LOST]],
  [['TxnFlushed', 'CommitReceived', 'SyncReceived'], [LOST]],
  [['TxnFlushed'], []],
  [['CommitReceived'], []],
  [['TxnFlushed', 'CommitReceived@11'], []],
  // The synchronization may have cut the transaction before the leader sent it again.
  [['TxnFlushed', 'SyncReceived', 'CommitReceived'], []],
])('a server owes what it has flushed and knows as committed: %j', (steps, expected) => {
  expect(messages(steps)).toEqual(expected);
});

test('a standalone server commits by its flush', () => {
  expect(messages(['TxnFlushed'], {}, 'standalone')).toEqual([LOST]);
});

test.each([
  [{ exit: 'a gap' }, ['gave up: a gap']],
  [{ state: undefined }, ['never finished its recovery']],
  [{ warnings: ['snapshot skipped'] }, ['warned "snapshot skipped"']],
  [{ warnings: ['the torn end of the log is cut'] }, []],
])('a start must succeed without a sign of damage: %j', (point, expected) => {
  expect(messages([], point)).toEqual(expected);
});

test('a run without trials has no such check', () => {
  expect(crashPoints.check({ events: new Map() })).toEqual([]);
});
