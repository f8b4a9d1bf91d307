/** The description of a lost connection. */
import { expect, test } from 'vitest';
import {
  describeLoss,
  hasOutrunWrite,
} from '../../../../../src/systems/zookeeper/checkers/lost-connection.ts';

const ended = (time: number) => ({
  act: 'RoleEnded',
  node: 2,
  time,
  args: { role: 'following', reason: 'leader 3 was silent' },
});

test.each([
  [{ leftBecause: 'is silent' }, [ended(4)], 'the client closed it because server 2 is silent'],
  [{}, [ended(4)], 'server 2 closed it because it stopped following (leader 3 was silent)'],
  [{}, [ended(-1)], 'server 2 closed it and reported no reason'],
])('names the side that closed it: %o', (why, events, who) => {
  const sessions = [
    { type: 'connecting', session: '', lastZxidSeen: 0, node: 2 },
    { type: 'connected', session: '0x1' },
    ...[1, 2, 3].map((xid) => ({ type: 'request', xid, request: { op: 'sync', path: `/${xid}` } })),
    { type: 'reply', xid: 1, zxid: 1, reply: {} },
    { type: 'disconnected', ...why },
  ].map((record, time) => Object.assign(record, { client: 'a', time }));
  const evidence = { sessions, events: new Map([[2, events]]) } as never;
  expect(describeLoss(evidence, '0x1', 9)).toBe(
    `${who}, while sync /2 was open with 1 more behind it`,
  );
  expect(describeLoss(evidence, '0x2', 9)).toBeUndefined();
});

test.each([
  ['setData', 'server-silent', 100, true],
  ['sync', 'server-silent', 100, true],
  ['setData', 'server-silent', 90, false],
  ['setData', 'closed', 100, false],
  ['getData', 'server-silent', 100, false],
  ['ping', 'server-silent', 100, false],
])('a loss during %s (%s) on a disk of %d ms is excused: %s', (op, cause, diskMs, isExcused) => {
  const sessions = [
    { type: 'connecting', session: '', lastZxidSeen: 0, node: 2 },
    { type: 'connected', session: '0x1', timeoutMs: 1200 },
    { type: 'request', xid: 1, request: { op } },
    { type: 'disconnected', cause },
  ].map((record, time) => Object.assign(record, { client: 'a', time }));
  const simulation = { diskLatencyMs: [1, diskMs], networkLatencyMs: [1, 10] };
  const plan = { cluster: {}, clients: [], knobs: { simulation } };
  expect(hasOutrunWrite({ plan, sessions }, '0x1', 9)).toBe(isExcused);
});
