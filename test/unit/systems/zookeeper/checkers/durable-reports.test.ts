/** What a server reports as durable, and what its disk would have after a loss of power. */
import { expect, test } from 'vitest';
import { durableReports } from '../../../../../src/systems/zookeeper/checkers/durable-reports.ts';
import type { DurableState } from '../../../../../src/systems/zookeeper/facts/durable-state.ts';
import type { ServerEvidence } from '../../../../../src/systems/zookeeper/facts/server-evidence.ts';

const whole: DurableState = { acceptedEpoch: 2, currentEpoch: 2, lastZxid: '0x200000005' };

function check(
  ...reports: readonly (readonly [act: string, args: object, durable?: DurableState])[]
): readonly string[] | undefined {
  const events = reports.map(([act, args, durable]) => ({
    node: 1,
    time: 1e9,
    act,
    args,
    durable,
  }));
  const evidence = { history: [], disks: new Map(), events: new Map([[1, events]]) };
  const [result] = durableReports.check(evidence as unknown as ServerEvidence);
  return result?.anomalies.map(({ message }) => message);
}

test('a report is wrong if the disk would have less', () => {
  expect(check(['TxnFlushed', { zxid: '0x200000005' }, whole])).toEqual([]);
  expect(check(['TxnFlushed', { zxid: '0x200000006' }, whole])).toEqual([
    'server 1 treated its log as flushed at 1.000 s, before transaction 0x200000006 was on its disk: a loss of power ' +
      'would have left nothing after 0x200000005',
  ]);
  expect(check(['AcceptedEpochSaved', { epoch: 3 }, whole])).toHaveLength(1);
  expect(check(['Retained', { lastZxid: '0x200000006' }, whole])).toHaveLength(1);
});

test('a learner saves its new epoch after the history that belongs to it', () => {
  const synced = ['SyncReceived', { mode: 'DIFF', zxid: '0x200000006' }] as const;
  const saved = ['CurrentEpochSaved', { epoch: 2 }, whole] as const;
  expect(check(saved)).toEqual([]);
  expect(check(synced, saved)).toHaveLength(1);
  expect(check(synced, ['RoleEnded', {}], saved)).toEqual([]);
});

test('says nothing where the disks were not read', () => {
  expect(check(['TxnFlushed', { zxid: '0x1' }])).toBeUndefined();
});
