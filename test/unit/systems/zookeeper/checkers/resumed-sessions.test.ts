import { expect, test } from 'vitest';
import {
  checkResumedSessions,
  promisesResumedSessions,
} from '../../../../../src/systems/zookeeper/checkers/resumed-sessions.ts';
import type {
  JournalRecord,
  LoggedWrite,
} from '../../../../../src/systems/zookeeper/contract/journal/journal.ts';
import type { Evidence } from '../../../../../src/systems/zookeeper/facts/evidence.ts';

const seen = { client: 'c1', time: 0 };
const connect = (session: string): JournalRecord[] => [
  { ...seen, type: 'connecting', session, lastZxidSeen: 0, node: 2 },
  { ...seen, type: 'connected', session, timeoutMs: 4000 },
];

/** A delete loses its connection, and is logged at zxid 5. The next connection gets an answer at `zxid`. */
function anomalies(zxid: number, logged: Partial<LoggedWrite> = {}, next = '0x1'): string[] {
  const journal: JournalRecord[] = [
    ...connect('0x1'),
    { ...seen, type: 'request', xid: 1, request: { op: 'delete', path: '/a', version: -1 } },
    { ...seen, type: 'disconnected' },
    ...connect(next),
    { ...seen, type: 'request', xid: 2, request: { op: 'exists', path: '/a', watch: false } },
    { ...seen, type: 'reply', xid: 2, zxid, reply: {} },
  ];
  const txns = [{ zxid: 5, session: '0x1', xid: 1, op: 'delete', isCertain: true, ...logged }];
  return checkResumedSessions(journal, { txns, isWhole: true }).anomalies.map(({ kind }) => kind);
}

test('an answer must include the write of an earlier connection', () => {
  expect(anomalies(4)).toEqual(['resumed-before-own-write']);
  expect(anomalies(5)).toEqual([]);
});

test('a refused or uncommitted write, another session and an answer without a zxid owe nothing', () => {
  expect(anomalies(4, { op: 'error' })).toEqual([]);
  expect(anomalies(4, { isCertain: false })).toEqual([]);
  expect(anomalies(4, {}, '0x2')).toEqual([]);
  expect(anomalies(-1)).toEqual([]);
});

test("Apache's servers and those of older releases are not held to the promise", () => {
  const promises = (plan: object, args: object): boolean => {
    const events = new Map([[1, [{ act: 'SessionRevalidated', args }]]]);
    return promisesResumedSessions({ plan, events } as unknown as Evidence);
  };
  expect(promises({}, { lastDecided: '0x5' })).toBe(true);
  expect(promises({}, {})).toBe(false);
  expect(promises({ system: 'mixed' }, { lastDecided: '0x5' })).toBe(false);
});
