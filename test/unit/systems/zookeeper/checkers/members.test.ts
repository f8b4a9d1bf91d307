/** Decisions are judged by the members that are in force where they are made. */
import { expect, test } from 'vitest';
import { checkMembers } from '../../../../../src/systems/zookeeper/checkers/members.ts';
import type { ProtocolEvent } from '../../../../../src/wire/protocol-event.ts';

type Step = readonly [act: ProtocolEvent['act'], args: object];

const check = (...steps: readonly Step[]) => {
  const events = steps.map(([act, args]) => ({ act, args, node: 1 }) as unknown as ProtocolEvent);
  const { verdict, anomalies } = checkMembers({ events: new Map([[1, events]]) });
  return [verdict, ...anomalies.map(({ message }) => message)];
};
const active = (version: string, ...voters: number[]): Step => [
  'MembersActivated',
  { version, voters },
];
const commit = (zxid: string, ...acks: number[]): Step => ['ProposalCommitted', { zxid, acks }];

test('a quorum of the members in force is enough, and needed', () => {
  const three = active('0x100000000', 1, 2, 3);
  expect(check(three, commit('0x100000001', 1, 3))).toEqual(['pass']);
  const [verdict, message] = check(three, commit('0x100000001', 1, 4, 5));
  expect(verdict).toBe('violation');
  expect(message).toContain('which is not a quorum of servers 1, 2 and 3');
});

test('the commit of a change needs a quorum of the old and of the new members', () => {
  const old = active('0x100000000', 1, 2, 3);
  const change = active('0x100000001', 1, 4, 5);
  expect(check(old, commit('0x100000001', 1, 2, 4), change)).toEqual(['pass']);
  expect(check(old, commit('0x100000001', 1, 2), change)[0]).toBe('violation');
  expect(check(old, commit('0x100000001', 1, 4, 5), change)[0]).toBe('violation');
  // Later decisions need the new members only.
  expect(check(old, commit('0x100000001', 1, 2, 4), change, commit('0x100000002', 4, 5))).toEqual([
    'pass',
  ]);
});
