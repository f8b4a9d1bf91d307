import { expect, test } from 'vitest';
import { contractOptions } from '../../../../../src/systems/zookeeper/facts/contract-evidence.ts';
import type { Evidence } from '../../../../../src/systems/zookeeper/facts/evidence.ts';
import { drawEnsemble } from '../../../../../src/systems/zookeeper/nodes/cluster.ts';

test('a new leader commits what only its own log has, also if its learners got it in a snapshot', () => {
  const txnAt = (zxid: bigint) => ({
    ...{ zxid, session: 1n, cxid: 1, op: 'closeSession', paths: [] },
    ...{ fingerprint: `${zxid}`, file: 'log' },
  });
  const disk = (...log: readonly object[]) => ({ log, problems: [] });
  const established = { act: 'LeaderEstablished', args: {}, post: { lastApplied: '0x100000002' } };
  const cluster = {
    ...{ nodes: 3, tickTimeMs: 500, initLimit: 5, syncLimit: 5 },
    ...{ snapCount: 9, commitLogCount: 9, containerCheckMs: 1000 },
  };
  const evidence = {
    plan: { cluster, final: {} },
    history: [],
    faults: [],
    events: new Map([[1, [established]]]),
    disks: new Map([
      [1, disk(txnAt(0x100000002n), txnAt(0x100000003n))],
      [2, disk()],
      [3, disk()],
    ]),
  };
  const { log } = contractOptions(evidence as unknown as Evidence);
  expect(log?.txns.map(({ zxid, isCertain }) => [zxid, isCertain])).toEqual([
    [0x100000002, true],
    [0x100000003, false],
  ]);
});

test.each([
  [4025, 4025],
  [3000, 3940],
])(
  'a leader that led for %i ms of its own clock, and was seen late, led for %i ms',
  (ownMs, ledMs) => {
    const common = { incarnation: 1, args: { session: '0x1' }, post: {} };
    const events = [
      { ...common, act: 'LeaderEstablished', now: 500, time: 12_282e6 },
      { ...common, act: 'SessionExpired', now: 500 + ownMs, time: 16_222e6 },
    ];
    const { expiry } = contractOptions({
      plan: { cluster: drawEnsemble(3) },
      events: new Map([[1, events]]),
      disks: new Map(),
    });
    expect(16_222e6 - expiry.ledSince(1, 16_222e6)).toBe(ledMs * 1e6);
  },
);
