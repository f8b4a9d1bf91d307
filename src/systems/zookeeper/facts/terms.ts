/** From the servers' events: the terms of leaders, and the stays of learners with them. */

import type { Span } from '../../../harness/facts/spans.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { derived } from './derived.ts';
import type { TimedEvent } from './evidence.ts';
import type { ServerEvidence } from './server-evidence.ts';

type EventOf<Act extends TimedEvent['act']> = Extract<TimedEvent, { readonly act: Act }>;

/**
 * Cuts the events of one server after each role, which ends by its event or, without one, with the process.
 * A checker that infers a state from events keeps it for one such part, so that it cannot outlast the role.
 */
export function rolesIn(events: readonly TimedEvent[]): readonly (readonly TimedEvent[])[] {
  const roles: TimedEvent[][] = [];
  for (const [at, event] of events.entries()) {
    const before = events[at - 1];
    const isSameLife = before !== undefined && before.incarnation === event.incarnation;
    if (isSameLife && before.act !== 'RoleEnded') roles.at(-1)?.push(event);
    else roles.push([event]);
  }
  return roles;
}

const rolesOf = derived(({ events }: Pick<ServerEvidence, 'events'>) =>
  [...events].flatMap(([node, own]) => rolesIn(own).map((role) => ({ node, role }))),
);

const spanFrom = ({ time = 0 }: TimedEvent, role: readonly TimedEvent[]): Span => ({
  from: time,
  until: role.at(-1)?.time ?? 0,
});

/** From a leader's establishment until its role ended, or until its last event before a crash or the end of the run. */
export interface Term extends Span {
  readonly node: number;
  readonly start: EventOf<'LeaderEstablished'>;
}

/** The terms of each server are in its own order. */
export const termsOf = derived((evidence: Pick<ServerEvidence, 'events'>): readonly Term[] =>
  rolesOf(evidence).flatMap(({ node, role }) =>
    role
      .filter((event) => event.act === 'LeaderEstablished')
      .map((start) => ({ node, start, ...spanFrom(start, role) })),
  ),
);

/** From a learner's connection to its leader until its role ended. */
export interface Stay extends Span {
  readonly node: number;
  readonly leader: number;
  /** The learner received NEWLEADER. */
  readonly hasJoined: boolean;
  /** Undefined if the learner crashed or stayed to the end. Then `until` is Infinity. */
  readonly end?: EventOf<'RoleEnded'>;
}

export const staysOf = derived((evidence: Pick<ServerEvidence, 'events'>): readonly Stay[] =>
  rolesOf(evidence).flatMap(({ node, role }): Stay[] => {
    const start = role.find((event) => event.act === 'Connected');
    if (start === undefined) return [];
    const hasJoined = role.some(({ act }) => act === 'NewLeaderReceived');
    const stay = { node, leader: start.args.leader, hasJoined, ...spanFrom(start, role) };
    const end = role.at(-1);
    return [end?.act === 'RoleEnded' ? { ...stay, end } : { ...stay, until: Infinity }];
  }),
);

const roleEnds = derived(({ events }: Pick<ServerEvidence, 'events'>) =>
  [...events.values()].flatMap((own) => own.filter((event) => event.act === 'RoleEnded')),
);

/** The ends of all roles in the span, also of those that never became a term or a stay. */
export function roleEndsDuring(
  evidence: Pick<ServerEvidence, 'events'>,
  { from, until }: Span,
): readonly EventOf<'RoleEnded'>[] {
  return roleEnds(evidence).filter(({ time = Number.NaN }) => from <= time && time <= until);
}

/** The spans in which each server served clients with a leader, or alone. One that a crash ends lasts until the server's last event. */
export const servingOf = derived((evidence: Pick<ServerEvidence, 'events'>) => {
  const recoveries = new Map<number, number>();
  return rolesOf(evidence).flatMap(({ node, role }) => {
    const count =
      (recoveries.get(node) ?? 0) + role.filter(({ act }) => act === 'Recovered').length;
    recoveries.set(node, count);
    const start = role.find(({ act, post }) => {
      // A server that reads its files again may find that it has lost data. It then observes and serves nobody, until it is healed.
      const mayHeal = post.role === 'observing' && count > 1;
      const isActivated = act === 'LearnerActivated' && !mayHeal;
      return act === 'LeaderEstablished' || isActivated || post.role === 'standalone';
    });
    const running = role.filter(({ post }) => post.role !== 'stopped');
    return start === undefined ? [] : [{ node, ...spanFrom(start, running) }];
  });
});

/** The time at which a leader first proposed the end of each session. A recovery applies ends without reporting them. */
export const sessionEndsOf = derived(
  ({ events }: Pick<ServerEvidence, 'events'>): ReadonlyMap<string, number> => {
    const ends = new Map<string, number>();
    for (const own of events.values()) {
      for (const { act, args, time = 0 } of own)
        if (act === 'ProposalSent' && args.op === 'closeSession')
          ends.set(args.session, Math.min(time, ends.get(args.session) ?? time));
    }
    return ends;
  },
);

/** The leader stepped down because its epoch has no more zxids. */
export const isEpochUsedUp = ({ cause }: ProtocolEvent): boolean => cause?.code === 'zxids-used-up';
