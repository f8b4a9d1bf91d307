/** From the servers' events: the terms of leaders, and the stays of learners with them. */
import type { Span } from '../../../harness/doors/judging.ts';
import { derived } from './derived.ts';
import type { TimedEvent } from './evidence.ts';
import type { ServerEvidence } from './server-evidence.ts';

type EventOf<Act extends TimedEvent['act']> = Extract<TimedEvent, { readonly act: Act }>;
type Open<Closed> = { -readonly [Member in keyof Closed]: Closed[Member] };

/** From a leader's establishment until its role ended, or until its last event before a crash or the end of the run. */
export interface Term extends Span {
  readonly node: number;
  readonly start: EventOf<'LeaderEstablished'>;
}

/** The terms of each server are in its own order. */
export const termsOf = derived(({ events }: Pick<ServerEvidence, 'events'>): readonly Term[] => {
  const terms: Term[] = [];
  for (const [node, own] of events) {
    let term: Open<Term> | undefined;
    for (const event of own) {
      const { time = 0 } = event;
      if (event.act === 'LeaderEstablished') {
        term = { node, start: event, from: time, until: time };
        terms.push(term);
      }
      if (term !== undefined && event.incarnation === term.start.incarnation) term.until = time;
      if (event.act === 'RoleEnded') term = undefined;
    }
  }
  return terms;
});

/** From a learner's connection to its leader until its role ended. */
export interface Stay extends Span {
  readonly node: number;
  readonly leader: number;
  /** The learner received NEWLEADER. */
  readonly hasJoined: boolean;
  /** Undefined if the learner crashed or stayed to the end. Then `until` is Infinity. */
  readonly end?: EventOf<'RoleEnded'>;
}

export const staysOf = derived(({ events }: Pick<ServerEvidence, 'events'>): readonly Stay[] => {
  const stays: Stay[] = [];
  for (const [node, own] of events) {
    let stay: Open<Stay> | undefined;
    for (const event of own) {
      const { time = 0 } = event;
      if (event.act === 'Connected') {
        stay = { node, leader: event.args.leader, from: time, until: Infinity, hasJoined: false };
        stays.push(stay);
      }
      if (stay === undefined) continue;
      if (event.act === 'NewLeaderReceived') stay.hasJoined = true;
      if (event.act === 'RoleEnded') Object.assign(stay, { until: time, end: event });
      if (event.act === 'RoleEnded' || event.act === 'Recovered') stay = undefined;
    }
  }
  return stays;
});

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
export const servingOf = derived(({ events }: Pick<ServerEvidence, 'events'>) => {
  const spans: Open<Span & { readonly node: number }>[] = [];
  for (const [node, own] of events) {
    let span: (typeof spans)[0] | undefined;
    let recoveries = 0;
    for (const [at, { act, post, incarnation, time = 0 }] of own.entries()) {
      if (incarnation !== own[at - 1]?.incarnation) span = undefined;
      if (act === 'Recovered') recoveries++;
      // A server that reads its files again may find that it has lost data. It then observes and serves nobody, until it is healed.
      const mayHeal = post.role === 'observing' && recoveries > 1;
      const begins =
        act === 'LeaderEstablished' ||
        (act === 'LearnerActivated' && !mayHeal) ||
        post.role === 'standalone';
      if (begins && span === undefined) {
        span = { node, from: time, until: time };
        spans.push(span);
      }
      if (span !== undefined) span.until = time;
      if (act === 'RoleEnded' || post.role === 'stopped') span = undefined;
    }
  }
  return spans;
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
