/**
 * A server waits for a silent leader, quorum or follower as long as `initLimit` and `syncLimit` say. Waits are counted in the
 * server's own ticks, because a paused server has none. `lonely-leaders` judges the leader that loses its quorum later.
 */

import { formatTime } from '../../../checker/report.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import { overlaps, type Span } from '../../../harness/facts/spans.ts';
import type { Timeline } from '../../../harness/facts/timeline.ts';
import type { TimedEvent } from '../facts/evidence.ts';
import { rolesIn } from '../facts/terms.ts';
import { type EnsembleSpec, ensembleOf } from '../nodes/cluster.ts';
import { FLUSHES_OF_WRITE } from '../nodes/time-limits.ts';
import { defineChecker } from './define.ts';

/** The first tick may come at once, and a message or a timer may be under way at the last. */
const SPARE_TICKS = 3;

/** A server was still waiting at `time`. */
interface Wait {
  readonly time: number;
  readonly ticks: number;
  readonly limit: 'initLimit' | 'syncLimit';
  readonly awaited: string;
  /** Why the server may have waited longer than its limit. */
  readonly excuse?: string | undefined;
}

export const silentPartners = defineChecker(
  {
    name: 'silent-partners',
    promise:
      'a server waits for an unresponsive peer as long as its timeouts specify: in simulation',
    layer: 'protocol',
    needs: [SIMULATION],
    items: 'waits of servers',
    good: 'Each server waited as long as its timeouts specify',
  },
  (evidence, findings) => {
    const cluster = ensembleOf(evidence.plan.cluster);
    const mayBacklog =
      (cluster.peerCreditBytes ?? evidence.plan.workloadParams.largeRequests) !== undefined;
    const { timeline } = factsOf(evidence);
    for (const [node, own] of evidence.events) {
      const add = (kind: string, time: number, text: string): void =>
        findings.add({ kind, message: `server ${node} ${text}`, entries: [], time, nodes: [node] });
      const roles = rolesIn(own);
      const waits = roles.flatMap((role) => [
        ...waitsOfLeader(role, mayBacklog),
        ...waitsOfLearner(role, timeline, cluster),
      ]);
      for (const { time, ticks, limit, awaited, excuse } of waits) {
        findings.looked++;
        if (ticks <= cluster[limit] + SPARE_TICKS) continue;
        if (excuse !== undefined) findings.excuse(excuse);
        else
          add(
            'waited-too-long',
            time,
            `still waited for ${awaited} at ${formatTime(time)}, after ${ticks} ticks, although ${limit} is ${cluster[limit]}`,
          );
      }
      for (const { time, ticks, limit, awaited } of roles.flatMap(
        (role) => endedWait(role, cluster) ?? [],
      )) {
        findings.looked++;
        if (ticks >= cluster[limit]) continue;
        add(
          'gave-up-early',
          time,
          `gave up ${awaited} at ${formatTime(time)}, after ${ticks.toFixed(1)} ticks, although ${limit} is ${cluster[limit]}`,
        );
      }
    }
  },
);

/** Returns undefined unless the server ended the role because of a timeout. */
function endedWait(role: readonly TimedEvent[], { tickTimeMs }: EnsembleSpec): Wait | undefined {
  const end = role.at(-1) as TimedEvent;
  const { now, time = 0 } = end;
  const { code, silentMs = 0 } = end.cause ?? {};
  if (code === 'leader-silent') {
    const limit = role.some(({ act }) => act === 'NewLeaderReceived') ? 'syncLimit' : 'initLimit';
    return { time, ticks: silentMs / tickTimeMs, limit, awaited: 'its leader' };
  }
  // A successor leads without an election, so no event shows when it began.
  const elected = role.findLast(({ act }) => act === 'Elected');
  if (code !== 'no-quorum' || elected === undefined) return undefined;
  const ticks = (now - elected.now) / tickTimeMs;
  return { time, ticks, limit: 'initLimit', awaited: 'its first quorum' };
}

/** A leader that accepts a late acknowledgement has kept the connection of a follower that it had to close. */
function* waitsOfLeader(events: readonly TimedEvent[], mayBacklog: boolean): Generator<Wait> {
  const proposed = new Map<string, number>();
  const heard = new Map<number, number>();
  let tick = 0;
  let leadingTicks = 0;
  let isEstablished = false;
  // Bytes that leave a backlog for a follower count as a sign of its life, and no event shows them.
  const excuse = mayBacklog ? 'a backlog may have drained' : undefined;
  for (const { act, args, post, time = 0 } of events) {
    if (act === 'ClockTicked') {
      tick++;
      if (post.role !== 'leading' || isEstablished) continue;
      yield { time, ticks: ++leadingTicks, limit: 'initLimit', awaited: 'its first quorum' };
    } else if (act === 'LeaderEstablished') isEstablished = true;
    else if (act === 'ProposalSent') proposed.set(args.zxid, tick);
    else if (act === 'NewLeaderAckReceived') heard.set(args.from, tick);
    else if (act === 'AckReceived') {
      const ticks = tick - Math.max(proposed.get(args.zxid) ?? tick, heard.get(args.from) ?? tick);
      heard.set(args.from, tick);
      if (ticks > 1)
        yield {
          time,
          ticks,
          limit: 'syncLimit',
          awaited: `server ${args.from} to acknowledge ${args.zxid}`,
          excuse,
        };
    }
  }
}

/** A slow link still delivers old messages, and a server does not listen while it waits for a slow disk. */
function wasDelayed({ faults }: Timeline, wait: Span): boolean {
  return faults.some(({ open, injections }) =>
    injections.some((one) => {
      if (one.action === 'hold-back') return overlaps(open, wait);
      // What began before the heal is still slow.
      const lateNs = 'delayMs' in one ? FLUSHES_OF_WRITE * one.delayMs * 1e6 : undefined;
      return lateNs !== undefined && overlaps({ ...open, until: open.until + lateNs }, wait);
    }),
  );
}

/** After these steps of its handshake a learner waits for its leader, and not for its own disk. */
const awaitsAnswer: readonly TimedEvent['act'][] = [
  'Connected',
  'AcceptedEpochSaved',
  'EpochKnown',
];

function* waitsOfLearner(
  events: readonly TimedEvent[],
  timeline: Timeline,
  cluster: EnsembleSpec,
): Generator<Wait> {
  const silences = timeline.silences();
  const excuseOf = (role: string, wait: Span): string | undefined => {
    if (cluster.changesMembers !== undefined) return 'learners save new members without an event';
    if (role === 'observing' && cluster.observerMasterPort !== undefined)
      return 'the partner of an observer may be a follower';
    return wasDelayed(timeline, wait) ? 'a link or a disk was slow' : undefined;
  };
  /** The time of the last event before the first tick of the wait. */
  let sinceNs = 0;
  let leader: number | undefined;
  let limit: Wait['limit'] | undefined;
  let hasJoined = false;
  let ticks = 0;
  for (const { act, args, post, node, time = 0 } of events) {
    if (act === 'Connected') leader = args.leader;
    if (act === 'Connected' || act === 'NewLeaderAcked') hasJoined = act !== 'Connected';
    if (act !== 'ClockTicked') {
      limit = hasJoined ? 'syncLimit' : awaitsAnswer.includes(act) ? 'initLimit' : undefined;
      ticks = 0;
      sinceNs = time;
      continue;
    }
    const isSilent = silences.some(
      ({ sender, receiver = node, from, until }) =>
        sender === leader && receiver === node && from < time && time < until,
    );
    ticks = isSilent && (post.role === 'following' || post.role === 'observing') ? ticks + 1 : 0;
    if (ticks === 0) sinceNs = time;
    if (ticks === 0 || limit === undefined) continue;
    const excuse = excuseOf(post.role, { from: sinceNs, until: time });
    yield { time, ticks, limit, awaited: `its silent leader ${leader}`, excuse };
  }
}
