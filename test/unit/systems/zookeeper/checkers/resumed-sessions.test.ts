import { expect, test } from 'vitest';
import { resumedSessions } from '../../../../../src/systems/zookeeper/checkers/resumed-sessions.ts';
import { callOf, connectionOf, disksWith } from './evidence.ts';

/** A delete loses its connection, and is logged at zxid 5. The next connection gets an answer at `zxid`. */
function anomalies(zxid: number, given = {}): string[] {
  const {
    op = 'delete',
    holders = 3,
    session = '0x1',
    plan = {},
    args = { lastDecided: '0x5' },
  } = given;
  const sessions = [
    ...connectionOf(2, 0, [
      { type: 'request', xid: 1, request: { op: 'delete', path: '/a', version: -1 } },
      { type: 'disconnected' },
    ]),
    ...connectionOf(2, 0, callOf(2, { op: 'exists', path: '/a', watch: false }, zxid), { session }),
  ];
  const results = resumedSessions.check({
    plan: { cluster: { nodes: 3 }, ...plan },
    events: new Map([[1, [{ act: 'SessionRevalidated', args: { valid: true, ...args } }]]]),
    disks: disksWith([{ zxid: 5n, op }], holders),
    sessions,
  });
  return results.flatMap((result) => result.anomalies.map(({ kind }) => kind));
}

test('an answer must include the write of an earlier connection', () => {
  expect(anomalies(4)).toEqual(['resumed-before-own-write']);
  expect(anomalies(5)).toEqual([]);
});

test('a refused or uncommitted write, another session and an answer without a zxid owe nothing', () => {
  expect(anomalies(4, { op: 'error' })).toEqual([]);
  expect(anomalies(4, { holders: 1 })).toEqual([]);
  expect(anomalies(4, { session: '0x2' })).toEqual([]);
  expect(anomalies(-1)).toEqual([]);
});

test("Apache's servers and those that report no lastDecided are not held to the promise", () => {
  expect(anomalies(4, { args: {} })).toEqual([]);
  expect(anomalies(4, { plan: { system: 'mixed' } })).toEqual([]);
});

test.each([
  [[{ valid: true }], 'last-decided'],
  [[{ valid: true, lastDecided: '0x5' }], undefined],
  [[], undefined],
])('a run with the resumptions %j lacks the evidence %s', (resumptions, lacking) => {
  const own = resumptions.map((args) => ({ act: 'SessionRevalidated', args }));
  const evidence = { plan: {}, events: new Map([[1, own]]) };
  expect(resumedSessions.needs.find((need) => !need.isMetBy(evidence))?.name).toBe(lacking);
});
