import { expect, test } from 'vitest';
import { refusedSessions } from '../../../../../src/systems/zookeeper/checkers/refused-sessions.ts';

const event = (act, time, op = 'closeSession') => ({
  act,
  time,
  args: { session: '0x1', op },
});
const created = event('SessionCreated', 1e9);

function check(own, cluster = {}) {
  const sessions = [
    { type: 'connecting', session: '', lastZxidSeen: 0, client: 'client/1/0', time: 4e9, node: 3 },
    { type: 'refused', client: 'client/1/0', time: 5e9, session: '0x1' },
  ];
  return refusedSessions.check({
    plan: { cluster },
    isSimulated: true,
    sessions,
    events: new Map([[1, own]]),
  });
}

test.each([
  ['never ends', []],
  ['ends later', [event('ProposalSent', 6e9)]],
  ['has only written', [event('ProposalSent', 4e9, 'setData')]],
])('a session that %s must not be refused', (_, later) => {
  expect(check([created, ...later])[0].anomalies.map(({ message }) => message)).toEqual([
    'server 3 refused session 0x1 of client 1 as expired at 5.000 s, before any leader had proposed its end',
  ]);
});

test('a session may be refused after the first proposal of its end', () => {
  const ends = [event('ProposalSent', 4e9), event('ProposalSent', 6e9)];
  expect(check([created, ...ends])).toMatchObject([{ verdict: 'pass', looked: 1 }]);
});

test('a session that only one server may know is not judged', () => {
  expect(check([event('ClockTicked', 1e9)])).toEqual([]);
  expect(check([created], { localSessions: 1 })).toEqual([]);
});
