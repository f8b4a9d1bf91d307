import { expect, test } from 'vitest';
import { generatePlan } from '../../../../../src/harness/generate/generator.ts';
import { judge } from '../../../../../src/harness/judge/judge.ts';
import { runSimulated } from '../../../../../src/harness/run/one-run.ts';
import { upgradeRecords } from '../../../../../src/systems/zookeeper/migrations/causes.ts';
import { workloads } from '../../../../../workloads/index.ts';

test('no check and no goal depends on the words of a server or a client', () => {
  const workload = workloads.get('counter');
  const plan = generatePlan({
    ...{ seed: '1', workload, world: 'simulation', nodes: 3, concurrency: 3 },
    ...{ nemesis: ['partition-one'], timeLimitMs: 15_000 },
  });
  const { recording } = runSimulated(plan, workload, { now: () => 0, commit: null });
  /** Replaces each sentence. Without the codes, this is what a checker that read the sentences would see. */
  const judged = (words: string | undefined, codes = {}) => {
    const reword = (event) =>
      event.act === 'RoleEnded'
        ? { ...event, ...codes, args: { ...event.args, reason: words ?? event.args.reason } }
        : event;
    const events = new Map([...recording.events].map(([node, own]) => [node, own.map(reword)]));
    const sessions = recording.sessions.map((record) =>
      'leftBecause' in record
        ? { ...record, ...codes, leftBecause: words ?? record.leftBecause }
        : record,
    );
    const upgraded = { ...recording, ...upgradeRecords({ events, sessions }) };
    const { checks, goals } = judge(plan, workload, upgraded, () => 0);
    return { checks, goals };
  };
  const original = judged(undefined);
  expect(judged('other words')).toEqual(original);
  expect(judged('other words', { cause: undefined })).not.toEqual(original);
});

test.each([
  ['leader 3 sent what does not parse: a length of -2', { code: 'protocol-broken' }],
  ['COMMIT came out of turn', { code: 'protocol-broken' }],
  ['PING came instead of LEADERINFO', { code: 'protocol-broken' }],
  ['a DIFF came where only a snapshot helps', { code: 'protocol-broken' }],
  ['proposal 0x3 does not follow 0x1', { code: 'protocol-broken' }],
  ['COMMIT of 0x2 matches no proposal', { code: 'protocol-broken' }],
  ['NEWLEADER of epoch 1, but 2 was agreed', { code: 'protocol-broken' }],
  ['the snapshot stream does not end with its signature', { code: 'protocol-broken' }],
  ['the connection to leader 3 ended: reset', { code: 'connection-lost' }],
  ['leader 3 was silent for 2500 ms', { code: 'leader-silent', silentMs: 2500 }],
  ['the disk of this server flushed nothing for 900 ms', { code: 'disk-stalled', silentMs: 900 }],
  ['writes wait for the disk of this server, which has flushed none', { code: 'disk-stalled' }],
  ['no quorum within initLimit in the discovery phase', { code: 'no-quorum' }],
  ['not enough synced followers for a quorum', { code: 'quorum-lost' }],
  ['server 2 has accepted epoch 7', { code: 'later-epoch' }],
  ['the zxid counter of this epoch is used up', { code: 'zxids-used-up' }],
  ['the members have changed, and another server leads', { code: 'handed-over' }],
  ['the members have changed, and this server has another role', { code: 'role-changed' }],
  ['a sentence that no release wrote', { code: 'unknown' }],
])('an earlier release wrote "%s"', (reason, end) => {
  const ended = { act: 'RoleEnded', args: { reason } };
  const other = { act: 'Elected', args: { reason } };
  const { events } = upgradeRecords({ events: new Map([[1, [ended, other]]]) });
  expect(events.get(1)).toEqual([{ ...ended, cause: end }, other]);
});

test.each([
  [{ leftBecause: 'is silent' }, 'server-silent'],
  [{ leftBecause: 'x', complaint: 'x' }, 'protocol-broken'],
  [{}, 'unknown'],
  [{ leftBecause: 'is silent', cause: 'no-handshake' }, 'no-handshake'],
])('the disconnection %j has the cause %s', (end, cause) => {
  const stored = [{ type: 'disconnected', ...end }, { type: 'connected' }];
  const { sessions } = upgradeRecords({ events: new Map(), sessions: stored });
  expect(sessions).toEqual([{ ...stored[0], cause }, stored[1]]);
});
