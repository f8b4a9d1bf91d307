/** The members of a simulated ensemble change while it runs. */

import { describe, expect, test } from 'vitest';
import { toText, zk } from '../../src/client/core/zk.ts';
import { generatePlan } from '../../src/harness/generate/generator.ts';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { workloads } from '../../workloads/index.ts';
import { ChangingEnsemble, lineOf } from '../support/server/changing-ensemble.ts';
import { runRandomly } from '../support/server/random-membership.ts';
import { sized } from '../support/setup/size.ts';

const read = function* () {
  return toText((yield* zk.getData('/a')).data);
};

function started(seed: string, nodes: number, members: number): ChangingEnsemble {
  const ensemble = new ChangingEnsemble({ seed, nodes, members });
  expect(ensemble.until(() => ensemble.leader !== 0)).toBe(true);
  expect(ensemble.ask([1, 2, 3], () => zk.create('/a', 'first'))).toMatchObject({ ok: true });
  return ensemble;
}

describe('the members change', () => {
  test('servers join, vote, and the others leave', () => {
    const ensemble = started('1', 5, 3);
    // They follow without a vote at first.
    expect(ensemble.until(() => ensemble.last(5, 'LearnerActivated') !== undefined)).toBe(true);
    expect(ensemble.until(() => ensemble.last(4, 'LearnerActivated') !== undefined)).toBe(true);
    const text = ensemble.change([1], { joining: [4, 5].map((sid) => lineOf(sid)).join() });
    expect(text.split('\n')).toEqual([
      ...[1, 2, 3, 4, 5].map((sid) => lineOf(sid)),
      expect.stringMatching(/^version=\d+/),
    ]);
    expect(ensemble.change([4], { leaving: '1,2,3' })).toMatch(
      /^server.4=.*\nserver.5=.*\nversion=/,
    );
    for (const node of [1, 2, 3]) ensemble.inject({ action: 'kill', node });
    expect(ensemble.ask([4, 5], () => zk.setData('/a', 'second'))).toMatchObject({ ok: true });
    expect(ensemble.ask([5], read)).toMatchObject({ value: 'second' });
  });

  test('a change may follow the last one at once, and later writes stay behind it', () => {
    const ensemble = started('6', 5, 3);
    const outcome = ensemble.ask([1, 2, 3], function* () {
      yield* zk.addAuth('digest', 'super:test');
      for (let round = 0; round < 5; round++) {
        yield* zk.reconfig({ joining: lineOf(4, 'observer') });
        const [changed] = yield* zk.pipeline([
          { op: 'reconfig', leaving: '4' },
          { op: 'setData', path: '/a', data: null, version: -1 },
        ]);
        const { stat } = yield* zk.getData('/a');
        const version = (yield* zk.getConfig()).stat.mzxid;
        if (stat.mzxid !== version + 1n) return [changed, stat.mzxid, version];
      }
      return 'in order';
    });
    expect(outcome).toEqual({ ok: true, value: 'in order' });
  });

  test('a leader that leaves names the next one, and no election is needed', () => {
    const ensemble = started('2', 3, 3);
    const { leader } = ensemble;
    const others = [1, 2, 3].filter((sid) => sid !== leader);
    const count = (act: string): number => ensemble.events.filter((one) => one.act === act).length;
    const elections = count('ElectionStarted');
    expect(ensemble.change([leader], { leaving: `${leader}` })).toMatch(
      /^server.*\nserver.*\nversion=/,
    );
    expect(ensemble.ask(others, () => zk.setData('/a', 'second'))).toMatchObject({ ok: true });
    expect(others).toContain(ensemble.leader);
    expect(count('ElectionStarted')).toBe(elections);
    // The former leader follows without a vote.
    expect(ensemble.ask([leader], read)).toMatchObject({ value: 'second' });
  });

  test('a server that was down learns the new members from the others', () => {
    const ensemble = started('3', 5, 3);
    ensemble.until(() =>
      [4, 5].every((sid) => ensemble.last(sid, 'LearnerActivated') !== undefined),
    );
    ensemble.change([4], { joining: [4, 5].map((sid) => lineOf(sid)).join() });
    const away = [1, 2, 3].find((sid) => sid !== ensemble.leader) as number;
    ensemble.inject({ action: 'kill', node: away });
    const leaving = [1, 2, 3].filter((sid) => sid !== away);
    expect(ensemble.change([4], { leaving: leaving.join() })).toMatch(/^server/);
    for (const node of leaving) ensemble.inject({ action: 'kill', node });
    ensemble.inject({ action: 'kill', node: 4 });
    // Its files list 1, 2 and 3. Only 5 knows better, and the two are a quorum.
    ensemble.inject({ action: 'start', node: away });
    expect(ensemble.ask([away], () => zk.setData('/a', 'third'))).toMatchObject({ ok: true });
    expect(ensemble.last(away, 'MembersActivated')?.args.voters).toEqual([away, 4, 5]);
  });

  test('each server gets other ports, one after the other, and restarts with them', () => {
    const ensemble = started('5', 3, 3);
    const moved = (sid: number): string =>
      `server.${sid}=10.0.0.${sid}:2889:3889:participant;0.0.0.0:2182`;
    for (const sid of [1, 2, 3]) {
      expect(ensemble.change([1, 2, 3], { joining: moved(sid) })).toContain(moved(sid));
    }
    const listed = [1, 2, 3].map(moved).join('\n');
    for (const node of [1, 2, 3]) ensemble.inject({ action: 'kill', node });
    const elected = ensemble.events.length;
    for (const node of [1, 2, 3]) ensemble.inject({ action: 'start', node });
    const isLed = (): boolean =>
      ensemble.events.slice(elected).some(({ act }) => act === 'LeaderEstablished');
    expect(ensemble.until(isLed)).toBe(true);
    const config = ensemble.ask([1, 2, 3], function* () {
      return toText((yield* zk.getConfig()).data);
    });
    expect(config).toMatchObject({ ok: true, value: expect.stringContaining(listed) });
  });

  test('a server keeps its vote if its new client port is taken, and serves when it gets another', () => {
    const ensemble = started('7', 3, 3);
    const follower = [1, 2, 3].find((sid) => sid !== ensemble.leader) as number;
    const other = [1, 2, 3].find((sid) => sid !== ensemble.leader && sid !== follower) as number;
    const withPort = (port: number): string =>
      `server.${follower}=10.0.0.${follower}:2888:3888:participant;0.0.0.0:${port}`;
    // Its own election port.
    expect(ensemble.change([ensemble.leader], { joining: withPort(3888) })).toMatch(
      /;0.0.0.0:3888/,
    );
    ensemble.inject({ action: 'kill', node: other });
    expect(ensemble.ask([ensemble.leader], () => zk.setData('/a', 'second'))).toMatchObject({
      ok: true,
    });
    expect(ensemble.change([ensemble.leader], { joining: withPort(2181) })).toMatch(/^server/);
    expect(ensemble.ask([follower], read)).toMatchObject({ value: 'second' });
  });

  test('servers in groups need most groups, not most servers', () => {
    const groups = ['group.1=1:2:3', 'group.2=4:5:6', 'group.3=7:8:9', 'weight.6=0'];
    const ensemble = new ChangingEnsemble({ seed: '7', nodes: 9, members: 9, groups });
    expect(ensemble.until(() => ensemble.leader !== 0)).toBe(true);
    for (const node of [3, 7, 8, 9]) ensemble.inject({ action: 'kill', node });
    expect(ensemble.ask([1, 6], () => zk.create('/a', 'first'))).toMatchObject({ ok: true });
    // Four of nine: two of the first group, and both of the second that have a weight.
    ensemble.inject({ action: 'kill', node: 6 });
    expect(ensemble.ask([1], () => zk.setData('/a', 'second'))).toMatchObject({ ok: true });
    // Seven of nine are no quorum without a second group.
    for (const node of [3, 6, 7]) ensemble.inject({ action: 'start', node });
    ensemble.inject({ action: 'kill', node: 4 });
    const third = (): unknown => ensemble.ask([1, 2, 3], () => zk.setData('/a', 'third'), 10_000);
    expect(third).toThrow('the program did not end');
    ensemble.inject({ action: 'start', node: 8 });
    expect(ensemble.ask([1, 2, 3], () => zk.setData('/a', 'fourth'))).toMatchObject({ ok: true });
    const leaders = ensemble.events.filter(({ act }) => act === 'LeaderEstablished');
    expect(leaders.map(({ node }) => node)).not.toContain(6);
    expect(ensemble.change([1], { leaving: '9' })).toBe('ZkError: BadArguments');
  });

  test('as a fault among others, judged by all checkers', () => {
    const workload = workloads.get('tree') as Workload;
    const plan = generatePlan({
      seed: '15',
      workload,
      nemesis: ['members', 'kill', 'partition-one', 'power-loss'],
      nodes: 5,
      concurrency: 4,
      timeLimitMs: 12_000,
      world: 'simulation',
    });
    const { result } = runSimulated(plan, workload, { now: () => Date.now(), commit: null });
    expect([result.verdict, ...result.reasons]).toEqual(['pass']);
    expect(result.faults.filter(({ kind }) => kind === 'members').length).toBeGreaterThan(1);
    const { summary } = result.checks.find(({ checker }) => checker === 'conformance') ?? {};
    expect(summary).toContain('Every event is explained by the model');
  });

  test('with crashes and cuts at random moments, and every fourth time with groups', () => {
    const runs = sized(4, 500);
    const total = { changes: 0, writes: 0 };
    for (let run = 1; run <= runs; run++) {
      const { problems, changes, writes } = runRandomly(`${run}`, run % 4 === 0);
      expect(problems, `run ${run}`).toEqual([]);
      total.changes += changes;
      total.writes += writes;
    }
    expect(total.changes).toBeGreaterThan(5 * runs);
    expect(total.writes).toBeGreaterThan(10 * runs);
  });
});
