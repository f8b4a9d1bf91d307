/** Servers that were accepted and lost their connections, without a fault. */

import { describe, expect, test } from 'vitest';
import type { CheckResult } from '../../../../../src/checker/verdict.ts';
import { joinedLearners } from '../../../../../src/systems/zookeeper/checkers/turned-away.ts';
import type { Evidence } from '../../../../../src/systems/zookeeper/facts/evidence.ts';
import { faultOf, simulated } from './evidence.ts';

const cluster = {
  nodes: 3,
  tickTimeMs: 500,
  syncLimit: 5,
  initLimit: 5,
  snapCount: 9,
  commitLogCount: 9,
};
const SYNC_LIMIT_MS = 2500;

type Timed = readonly [ms: number, record: object];
const timed = (records: readonly Timed[]): readonly object[] =>
  records.map(([ms, record]) => ({ time: ms * 1e6, incarnation: 1, ...record }));

function evidenceOf(
  events: Readonly<Record<number, readonly Timed[]>>,
  more: Partial<Record<keyof Evidence, unknown>> = {},
): Evidence {
  const own = Object.entries(events).map(([node, list]) => [Number(node), timed(list)] as const);
  const { faults = [], ...rest } = more;
  return simulated(cluster, faults, { events: new Map(own), ...rest });
}

const kindsOf = (results: readonly CheckResult[]): readonly string[] =>
  results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));

describe('a server that has joined its leader', () => {
  const JOINED_MS = 5000;
  const leader: readonly Timed[] = [
    [1000, { act: 'LeaderEstablished', args: {} }],
    [9000, { act: 'RoleEnded', args: {} }],
  ];
  const joining = (
    endMs: number,
    last = 'NewLeaderReceived',
    code = 'connection-lost',
  ): readonly Timed[] => [
    [JOINED_MS, { act: 'Connected', args: { leader: 1 } }],
    [JOINED_MS + 1, { act: last, args: {} }],
    [endMs, { act: 'RoleEnded', args: {}, cause: { code } }],
  ];
  const check = (own: readonly Timed[], faults: readonly object[] = [], leads = leader) =>
    kindsOf(joinedLearners.check(evidenceOf({ 1: leads, 2: own }, { faults })));

  test('does not lose it again at once', () => {
    expect(check(joining(JOINED_MS + SYNC_LIMIT_MS - 1))).toEqual(['learner-turned-away']);
  });

  test('may lose it by silence, by a fault, or because the leader gave up', () => {
    expect(check(joining(JOINED_MS + SYNC_LIMIT_MS))).toEqual([]);
    expect(check(joining(5100), [faultOf(5050, 6000, { action: 'cut', from: 3, to: 1 })])).toEqual(
      [],
    );
    expect(check(joining(5100), [], [leader[0] as Timed, [5050, { act: 'RoleEnded' }]])).toEqual(
      [],
    );
    expect(check(joining(5100), [faultOf(3000, 4000, { action: 'kill', node: 2 })])).toHaveLength(
      1,
    );
    expect(
      check(joining(5100), [faultOf(3000, 6000, { action: 'slow-disk', node: 2 })]),
    ).toHaveLength(1);
  });

  test('hears from it before NEWLEADER too, unless a fault is open', () => {
    const ignored = joining(7500, 'EpochAccepted', 'leader-silent');
    const greeted = leader.toSpliced(1, 0, [
      5010,
      { act: 'FollowerInfoReceived', args: { from: 2 } },
    ]);
    expect(check(ignored, [], greeted)).toEqual(['learner-ignored']);
    const slow = faultOf(3000, 6000, { action: 'slow-disk', node: 1 });
    expect(check(ignored, [slow], greeted)).toEqual([]);
  });

  test('may leave it for the role that a change of the members has given it', () => {
    expect(check(joining(5100, 'NewLeaderReceived', 'role-changed'))).toEqual([]);
  });

  test('may lose it when a late handshake of an earlier connection arrives', () => {
    const handshake = (ms: number): Timed => [
      ms,
      { act: 'FollowerInfoReceived', args: { from: 2 } },
    ];
    const [established, ended] = leader as [Timed, Timed];
    const withHandshakes = (...times: number[]) => [established, ...times.map(handshake), ended];
    expect(check(joining(5100), [], withHandshakes(5001))).toHaveLength(1);
    expect(check(joining(5100), [], withHandshakes(5001, 5050))).toEqual([]);
  });

  test('may be refused before it has joined', () => {
    expect(check(joining(5100, 'EpochKnown'))).toEqual([]);
  });
});
