import { expect, test } from 'vitest';
import { paxos, paxosCounts } from '../../../../../src/systems/zookeeper/checkers/paxos.ts';
import type { Evidence, TimedEvent } from '../../../../../src/systems/zookeeper/facts/evidence.ts';
import { formatHex, zxidOf } from '../../../../../src/wire/zxid.ts';

/** A line has a server, its event, its accepted and its current epoch, and the epoch and the counter of its last zxid. */
function evidenceOf(lines: readonly string[], more: object = {}): Evidence {
  const all = [...[1, 2, 3].map((node) => `${node} Recovered 0 0 0:0`), ...lines].map(
    (line, time) => {
      const [node, act, ...numbers] = line.split(/[ :]/);
      const [acceptedEpoch, currentEpoch, epoch = 0, counter = 0] = numbers.map(Number);
      const zxid = formatHex(zxidOf(epoch, counter));
      const post = { acceptedEpoch, currentEpoch, lastLogged: zxid, lastFlushed: zxid };
      return {
        node: Number(node),
        act,
        args: { zxid, epoch: acceptedEpoch },
        post,
        time,
      } as unknown as TimedEvent;
    },
  );
  const events = new Map([1, 2, 3].map((sid) => [sid, all.filter(({ node }) => node === sid)]));
  return {
    plan: { cluster: { nodes: 3 } },
    isSimulated: true,
    events,
    ...more,
  } as unknown as Evidence;
}

const summaryOf = (lines: readonly string[], more?: object): string | undefined =>
  paxos.check(evidenceOf(lines, more))[0]?.summary;
const clusterWith = (settings: object): object => ({
  plan: { cluster: { nodes: 3, ...settings } },
});

const PASS = /^The model log-paxos allows/;
const promised = [
  '1 AcceptedEpochSaved 1 0 0:0',
  '1 EpochProposed 1 0 0:0',
  '2 AcceptedEpochSaved 1 0 0:0',
];
const proposed = [
  ...promised,
  '1 CurrentEpochSaved 1 1 0:0',
  '2 CurrentEpochSaved 1 1 0:0',
  '1 LeaderEstablished 1 1 0:0',
  '1 ProposalSent 1 1 1:1',
  '1 TxnFlushed 1 1 1:1',
];
const [flush, commit, truncation] = [
  '2 TxnFlushed 1 1 1:1',
  '1 ProposalCommitted 1 1 1:1',
  '2 Recovered 1 1 0:0',
];
const third = ['3 AcceptedEpochSaved 1 0 0:0', '3 EpochProposed 1 0 0:0'];
const lost = [...third, '3 RoleEnded 1 0 0:0', '3 Retained 1 0 0:0'];

test.for<[string, string[]]>([
  ['a crash hides the event of a saved epoch', [...promised, '1 Recovered 1 1 0:0']],
  ['a follower is truncated within its epoch', [...proposed, flush, truncation, flush, commit]],
  [
    'a server follows in an epoch that it proposed too',
    [...proposed, ...lost, '3 NewLeaderReceived 1 0 0:0', '3 CurrentEpochSaved 1 1 0:0'],
  ],
  [
    "a recovery takes that epoch from the winner's snapshot",
    [...proposed, ...lost, '3 SnapshotInstalled 1 0 1:1', '3 Recovered 1 1 1:1'],
  ],
  [
    'a crash ends a candidacy',
    [...proposed, ...third, '3 Recovered 1 0 0:0', '3 Recovered 1 1 1:1'],
  ],
])('Paxos allows that %s', ([, lines]) => {
  expect(summaryOf(lines)).toMatch(PASS);
});

test.for<[string, string[]]>([
  ['a quorum has voted for it', [commit]],
  ['a quorum keeps what was learned', [flush, commit, truncation]],
  ['the ballot is larger than any that it has promised', ['2 Recovered 0 0 0:0']],
  ['the ballot has no leader yet', [...third, '3 CurrentEpochSaved 1 1 0:0']],
  ['the leader has proposed this log', ['2 TxnFlushed 1 1 1:2']],
  [
    'the log has all that a smaller ballot can still choose',
    [
      flush,
      '3 AcceptedEpochSaved 2 0 0:0',
      '3 EpochProposed 2 0 0:0',
      '2 AcceptedEpochSaved 2 1 1:1',
      '3 CurrentEpochSaved 2 2 0:0',
    ],
  ],
])('Paxos requires that %s, with a common clock and without', ([guard, lines]) => {
  for (const isSimulated of [true, false]) {
    const [result] = paxos.check(evidenceOf([...proposed, ...lines], { isSimulated }));
    expect(result).toMatchObject({
      verdict: 'violation',
      summary: expect.stringContaining(`"${guard}" is false`),
    });
  }
});

test('the times of events count only in simulation', () => {
  const lines = [...proposed, commit, flush];
  expect(summaryOf(lines)).toContain('at ProposalCommitted in line 8 of events/1.ndjson');
  expect(summaryOf(lines, { isSimulated: false })).toMatch(PASS);
});

test('quorums follow the weights, and lack the observers', () => {
  expect(summaryOf([...proposed, commit], clusterWith({ weight1: 3 }))).toMatch(PASS);
  const lines = [...proposed, '3 TxnFlushed 1 1 1:1', commit];
  expect(summaryOf(lines)).toMatch(PASS);
  expect(summaryOf(lines, clusterWith({ observers: 1 }))).toContain('a quorum has voted');
});

test.for<[string, object]>([
  ['ensemble', clusterWith({ nodes: 1 })],
  ['fixed-members', clusterWith({ changesMembers: 1 })],
  ['intact-disks', { faults: [{ kind: 'damage-wipe', applied: 1 }] }],
  ['empty-start', { events: new Map([[1, [{ post: { acceptedEpoch: 4 } }]]]) }],
  ['all-events', { plan: { system: 'apache' } }],
])('a run without %s is not judged', ([name, more]) => {
  const evidence = evidenceOf(proposed, more);
  expect(paxos.needs?.find((need) => !need.isMetBy(evidence))?.name).toBe(name);
  expect(paxos.check(evidence)).toEqual([]);
});

test('only a decided run counts as judged', () => {
  const results = [proposed, [...proposed, commit], []].map((lines) => ({
    checks: paxos.check(evidenceOf(lines)),
  }));
  const lacking = { checks: [], notJudged: { paxos: 'needs more than one server' } };
  expect(paxosCounts([...results, lacking, { checks: [] }])).toEqual({
    judged: 2,
    passed: 1,
    steps: 16,
    notJudged: 2,
  });
});
