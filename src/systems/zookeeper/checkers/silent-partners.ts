/**
 * A server waits for a silent leader, quorum or follower as long as `initLimit` and `syncLimit` say. Waits are counted in the
 * server's own ticks, because a paused server has none. `lonely-leaders` judges the leader that loses its quorum later.
 */

import { Findings, field, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { injectionsOf } from '../../../harness/judge/quorum-spans.ts';
import { causeOf } from '../facts/causes.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { type EnsembleSpec, ensembleOf } from '../nodes/cluster.ts';
import { isSimulated } from './exact-time.ts';

/** The first tick may come at once, and a message or a timer may be under way at the last. */
const SPARE_TICKS = 3;

/** A server was still waiting at `time`. */
interface Wait {
  readonly time: number;
  readonly ticks: number;
  readonly limit: 'initLimit' | 'syncLimit';
  readonly awaited: string;
}

export function checkSilentPartners(evidence: Evidence): readonly CheckResult[] {
  if (!isSimulated(evidence)) return [];
  const cluster = ensembleOf(evidence.plan.cluster);
  const findings = new Findings();
  const mayBacklog =
    (cluster.peerCreditBytes ?? evidence.plan.workloadParams.largeRequests) !== undefined;
  const silences = silencesIn(evidence);
  for (const [node, own] of evidence.events) {
    const add = (kind: string, time: number, text: string): void =>
      findings.add({ kind, message: `server ${node} ${text}`, entries: [], time, nodes: [node] });
    for (const { time, ticks, limit, awaited } of [
      ...waitsOfLeader(own, mayBacklog),
      ...waitsOfLearner(own, silences, cluster),
    ]) {
      findings.looked++;
      if (ticks <= cluster[limit] + SPARE_TICKS) continue;
      add(
        'waited-too-long',
        time,
        `still waited for ${awaited} at ${formatTime(time)}, after ${ticks} ticks, although ${limit} is ${cluster[limit]}`,
      );
    }
    for (const { time, ticks, limit, awaited } of endedWaits(own, cluster)) {
      findings.looked++;
      if (ticks >= cluster[limit]) continue;
      add(
        'gave-up-early',
        time,
        `gave up ${awaited} at ${formatTime(time)}, after ${ticks.toFixed(1)} ticks, although ${limit} is ${cluster[limit]}`,
      );
    }
  }
  if (findings.looked === 0) return [];
  return [findings.result('silent-partners', 'waits of servers', 'Each kept its limit')];
}

/** The waits that a server ended because of a timeout. */
export function* endedWaits(
  events: readonly TimedEvent[],
  { tickTimeMs }: EnsembleSpec,
): Generator<Wait> {
  let electedMs = 0;
  let hasJoined = false;
  for (const event of events) {
    const { act, now, time = 0 } = event;
    if (act === 'Elected') electedMs = now;
    if (act === 'Elected' || act === 'NewLeaderReceived') hasJoined = act !== 'Elected';
    const { code, silentMs = 0 } = causeOf(event) ?? {};
    if (code === 'leader-silent') {
      yield {
        time,
        ticks: silentMs / tickTimeMs,
        limit: hasJoined ? 'syncLimit' : 'initLimit',
        awaited: 'its leader',
      };
    } else if (code === 'no-quorum') {
      yield {
        time,
        ticks: (now - electedMs) / tickTimeMs,
        limit: 'initLimit',
        awaited: 'its first quorum',
      };
    }
  }
}

/** A leader that accepts a late acknowledgement has kept the connection of a follower that it had to close. */
function* waitsOfLeader(events: readonly TimedEvent[], mayBacklog: boolean): Generator<Wait> {
  const proposed = new Map<string, number>();
  const heard = new Map<number, number>();
  let tick = 0;
  let leadingTicks = 0;
  let isEstablished = false;
  for (const { act, args, post, time = 0 } of events) {
    if (act === 'ClockTicked') {
      tick++;
      if (post.role !== 'leading' || isEstablished) continue;
      yield { time, ticks: ++leadingTicks, limit: 'initLimit', awaited: 'its first quorum' };
    } else if (act === 'Elected' || act === 'LeaderEstablished' || act === 'RoleEnded') {
      isEstablished = act !== 'Elected';
      leadingTicks = 0;
    } else if (act === 'ProposalSent') proposed.set(args.zxid, tick);
    else if (act === 'NewLeaderAckReceived') heard.set(args.from, tick);
    // Bytes that leave a backlog for a follower count as a sign of its life, and no event shows them.
    else if (act === 'AckReceived' && !mayBacklog) {
      const ticks = tick - Math.max(proposed.get(args.zxid) ?? tick, heard.get(args.from) ?? tick);
      heard.set(args.from, tick);
      if (ticks > 1)
        yield {
          time,
          ticks,
          limit: 'syncLimit',
          awaited: `server ${args.from} to acknowledge ${args.zxid}`,
        };
    }
  }
}

/** No message of `sender` reached `receiver`, or any server if that is absent. */
interface Silence {
  readonly sender: number;
  readonly receiver?: number;
  readonly from: number;
  readonly until: number;
}

function silencesIn({ plan, history, faults = [] }: Evidence): readonly Silence[] {
  // A slow link still delivers old messages, and a server does not listen while it waits for a slow disk.
  if (faults.some(({ kind }) => kind.startsWith('slow-'))) return [];
  return faults.flatMap(({ id, verified: from, healRequested: until }) => {
    const isFlapping = (plan.faults.find((fault) => fault.id === id)?.params.periodMs ?? 0) !== 0;
    if (from === undefined || until === undefined || isFlapping) return [];
    const entry = history.find(({ op, value }) => op === id && field(value, 'step') === 'applied');
    return injectionsOf(entry?.value).flatMap((injection): Silence[] => {
      if (injection.action === 'cut')
        return [{ sender: injection.from, receiver: injection.to, from, until }];
      return injection.action === 'pause' && injection.node !== undefined
        ? [{ sender: injection.node, from, until }]
        : [];
    });
  });
}

/** After these steps of its handshake a learner waits for its leader, and not for its own disk. */
const awaitsAnswer: readonly TimedEvent['act'][] = [
  'Connected',
  'AcceptedEpochSaved',
  'EpochKnown',
];

function* waitsOfLearner(
  events: readonly TimedEvent[],
  silences: readonly Silence[],
  cluster: EnsembleSpec,
): Generator<Wait> {
  // Learners save new members without an event, and the partner of an observer may be a follower.
  if (silences.length === 0 || cluster.changesMembers !== undefined) return;
  const roles =
    cluster.observerMasterPort === undefined ? ['following', 'observing'] : ['following'];
  let leader: number | undefined;
  let limit: Wait['limit'] | undefined;
  let hasJoined = false;
  let ticks = 0;
  for (const { act, args, post, node, time = 0 } of events) {
    if (act === 'Connected') leader = args.leader;
    if (act === 'RoleEnded' || act === 'Recovered') leader = undefined;
    if (act === 'Connected' || act === 'NewLeaderAcked') hasJoined = act !== 'Connected';
    if (act !== 'ClockTicked') {
      limit = hasJoined ? 'syncLimit' : awaitsAnswer.includes(act) ? 'initLimit' : undefined;
      ticks = 0;
      continue;
    }
    const isSilent = silences.some(
      ({ sender, receiver = node, from, until }) =>
        sender === leader && receiver === node && from < time && time < until,
    );
    ticks = isSilent && roles.includes(post.role) ? ticks + 1 : 0;
    if (ticks > 0 && limit !== undefined)
      yield { time, ticks, limit, awaited: `its silent leader ${leader}` };
  }
}
