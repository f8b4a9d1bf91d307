/**
 * A leader that has taken a server does not turn it away without a reason. A mistake in a
 * handshake shows only so: both sides try again until they succeed, and no data is wrong.
 */

import { formatTime } from '../../../checker/report.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { Span } from '../../../harness/facts/spans.ts';
import type { Effect } from '../../../harness/interfaces/primitives.ts';
import { injects } from '../../../harness/nemesis/faults.ts';
import type { Evidence } from '../facts/evidence.ts';
import type { Stay } from '../facts/terms.ts';
import { staysOf, termsOf } from '../facts/terms.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { defineChecker } from './define.ts';

/** Whether a fault with one of these effects was open. A reset, and the steps of a change of the members, may end any role. */
function hadFault(evidence: Evidence, span: Span, effects: readonly Effect[]): boolean {
  const changes: Effect[] = evidence.plan.cluster.changesMembers === undefined ? [] : ['unknown'];
  const { timeline } = factsOf(evidence);
  const hadReset = timeline.openDuring(span).some(({ kind }) => injects(kind, 'break'));
  return hadReset || timeline.openDuring(span, [...effects, 'members', ...changes]).length > 0;
}

export const joinedLearners = defineChecker(
  {
    name: 'joined-learners',
    promise: 'a server stays connected to its leader unless a fault separates them: in simulation',
    layer: 'progress',
    needs: [SIMULATION],
    items: 'servers that joined',
    good: 'No server lost its leader unless a fault was active',
  },
  (evidence, findings) => {
    const { syncLimit, tickTimeMs } = ensembleOf(evidence.plan.cluster);
    for (const stay of staysOf(evidence)) {
      const { node, leader, from, until, hasJoined, end } = stay;
      const judge = (excuse: string | undefined, kind: string, text: string): void => {
        const message = `server ${node} ${text}`;
        if (excuse !== undefined) findings.excuse(excuse);
        else findings.add({ kind, message, entries: [], time: until, nodes: [node, leader] });
      };
      if (hasJoined) findings.looked++;
      if (hasJoined && until - from < syncLimit * tickTimeMs * 1e6)
        judge(
          excuseOfShortStay(evidence, stay),
          'learner-turned-away',
          `joined leader ${leader} at ${formatTime(from)} and lost it again at ${formatTime(until)}, without a fault`,
        );
      if (end === undefined || end.cause.code !== 'leader-silent') continue;
      findings.looked++;
      judge(
        excuseOfSilence(evidence, stay),
        'learner-ignored',
        `connected to leader ${leader} at ${formatTime(from)} and gave up at ${formatTime(until)}, without a fault: ${end.args.reason}`,
      );
    }
  },
);

/**
 * A server that has received NEWLEADER is a member. Only a fault, the end of its leader or silence can send it back to an
 * election, and nothing counts as silence before `syncLimit` ticks. So what ends its role earlier is a mistake of one of them.
 */
function excuseOfShortStay(evidence: Evidence, stay: Stay): string | undefined {
  // A server may learn from its leader's history that an earlier change of the members gave it another role.
  if (stay.end && stay.end.cause.code === 'role-changed') return 'the server got another role';
  if (hadFault(evidence, stay, ['cut', 'stop', 'pause', 'disk'])) return FAULT;
  if (handshakesIn(evidence, stay) > 1) return LATE_HANDSHAKE;
  if (hasLostSource(evidence, stay)) return 'the server that synchronized it gave up';
  return hasLed(evidence, stay.leader, stay) ? undefined : NO_TERM;
}

/** Without any fault, an established leader answers each server that has connected to it, also before NEWLEADER. */
function excuseOfSilence(evidence: Evidence, stay: Stay): string | undefined {
  const { leader, from, until } = stay;
  if (factsOf(evidence).timeline.openDuring(stay).length > 0) return FAULT;
  // The leader may still have been gathering its quorum when the server connected.
  if (!hasLed(evidence, leader, { from: (from + until) / 2, until })) return NO_TERM;
  return handshakesIn(evidence, stay) === 1 ? undefined : LATE_HANDSHAKE;
}

const FAULT = 'a fault was open';
const NO_TERM = 'the leader was not established all the time';
const LATE_HANDSHAKE = 'a handshake reached the leader late, or not at all';

const hasLed = (evidence: Evidence, leader: number, span: Span): boolean =>
  termsOf(evidence).some(
    ({ node, from, until }) => node === leader && from < span.from && until > span.until,
  );

/** Counts them. A late one, of a connection that the server has given up, makes its leader close the present connection. */
function handshakesIn({ events }: Evidence, { node, leader, from, until }: Stay): number {
  return (events.get(leader) ?? []).filter(
    ({ act, args, time = 0 }) =>
      act === 'FollowerInfoReceived' && args.from === node && time >= from && time <= until,
  ).length;
}

/** Whether the role of the server that synchronized the learner has ended. For an observer that may be a follower. */
function hasLostSource({ events }: Evidence, { node, from, until }: Stay): boolean {
  return [...events.values()].some((own) => {
    const during = own.filter(({ time = 0 }) => time >= from && time <= until);
    const begin = during.findIndex(
      ({ act, args }) => act === 'SyncChosen' && args.learner === node,
    );
    return begin >= 0 && during.slice(begin).some(({ act }) => act === 'RoleEnded');
  });
}
