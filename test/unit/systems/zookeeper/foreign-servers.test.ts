/** Apache's servers report no events, and may log one refused multi in two forms. */
import { expect, test } from 'vitest';
import { type Finding, relationOf } from '../../../../src/checker/findings.ts';
import { loadRun } from '../../../../src/jobs/stored/stored-run.ts';
import { zookeeperGoals } from '../../../../src/systems/zookeeper/checkers/goals.ts';
import { readServerDisk } from '../../../../src/systems/zookeeper/facts/disk-evidence.ts';
import { OpCode } from '../../../../src/wire/client.ts';
import { encodeLogEntry, encodeLogHeader } from '../../../../src/wire/storage.ts';
import { encodeTxn } from '../../../../src/wire/txn.ts';
import { unpack } from '../../../support/cli/releases.ts';

const remove = (path: string) => ({ type: OpCode.delete, body: { path } });
const error = (err: number) => ({ type: OpCode.error, body: { err } });

function diskWith(
  body: readonly object[],
  { zxid = 0x100000001n, cxid = 1, treeDigest = 7n } = {},
) {
  const type = OpCode.multi;
  const header = { clientId: 1n, cxid, zxid, time: 1n, type };
  const payload = encodeTxn({ header, txn: { type, body }, digest: { version: 2, treeDigest } });
  const file = Buffer.concat([encodeLogHeader(), encodeLogEntry(payload)]);
  return readServerDisk(new Map([[`version-2/log.${zxid.toString(16)}`, file]]));
}

test('a refused multi is compared by its header and its digest', () => {
  const refused = [remove('/a'), error(-101)];
  const [relabelled, ...different] = [
    diskWith([error(2), error(-101)]),
    diskWith(refused),
    diskWith(refused, { cxid: 2 }),
    diskWith(refused, { treeDigest: 8n }),
    diskWith([]),
    diskWith([remove('/a')]),
    diskWith([remove('/b')]),
  ].map(({ log }) => log[0]?.fingerprint);
  expect(relabelled).toBe(different[0]);
  expect(new Set(different).size).toBe(different.length);
});

test('without events the logs show new leaders, and unseen goals are not called missed', () => {
  const { plan } = loadRun(unpack('ca8249e8', 'runs/lock'));
  const disks = new Map([
    [1, diskWith([])],
    [2, diskWith([], { zxid: 0x200000001n })],
  ]);
  const countOf = (name: string) =>
    zookeeperGoals
      .filter((goal) => goal.name === name)
      .map((goal) => goal.countIn({ plan, history: [], events: new Map(), disks }));
  expect(countOf('leader changed')).toEqual([1]);
  expect(countOf('learner synchronized by DIFF')).toEqual([undefined]);
});

test.each([
  [{ time: 9, entries: [3] }, 'also found'],
  [{ time: 9, entries: [1, 3] }, 'follows from it'],
  [{ entries: [] }, 'also found'],
  [{ time: 1, entries: [1] }, 'seen before it'],
])('the finding %j is listed as "%s"', (anomaly, words) => {
  const cause = { anomaly: { time: 5, entries: [1] } };
  expect(relationOf({ anomaly } as Finding, cause as Finding)).toBe(words);
});
