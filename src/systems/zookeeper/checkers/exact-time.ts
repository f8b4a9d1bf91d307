/**
 * Promises about time that only a simulation can judge. There no server and no client ever waits for a processor, so that
 * every delay has a cause in the plan.
 */

import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { lonelySpans } from '../../../harness/judge/quorum-spans.ts';
import { recoveryPhase } from '../../../harness/judge/recovery-phase.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { quorumRuleOf, voterCount } from '../../../harness/plan/voters.ts';
import { longestBackoffUs } from '../../../harness/world/simulation/network.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { describeLoss, hasOutrunWrite } from './lost-connection.ts';

/** Disks are read during a run only in simulation. */
export function isSimulated({ events }: Evidence): boolean {
  return [...events.values()].some((own) => own.some(({ durable }) => durable !== undefined));
}

export interface Reign {
  readonly from: number;
  readonly until: number;
}

/**
 * When a leader must have given up that lost its quorum at `lostNs`. It looks for its quorum in every tick, and gives up when
 * the others were silent for `syncLimit` ticks. It waits for a server that has just connected for `initLimit` ticks more.
 */
function dueNs({ cluster }: Plan, lostNs: number, connectedNs: number): number {
  const { initLimit, syncLimit, tickTimeMs } = ensembleOf(cluster);
  const patienceNs = ((syncLimit + 2) * tickTimeMs + 500) * 1e6;
  return Math.max(lostNs, connectedNs + initLimit * tickTimeMs * 1e6) + patienceNs;
}

/**
 * A leader takes it for a sign of life when a socket accepts bytes that had to wait. With a tiny credit every proposal waits,
 * and the socket's buffer accepts it also during a partition.
 */
function lastBacklogNs({ cluster }: Plan, own: readonly TimedEvent[], untilNs: number): number {
  if (cluster.peerCreditBytes === undefined) return 0;
  return own.findLast(({ act, time = 0 }) => act === 'ProposalSent' && time <= untilNs)?.time ?? 0;
}

/** In nanoseconds. A paused server counts no ticks. */
function pausesOf(faults: NonNullable<Evidence['faults']>, node: number, span: Reign): number {
  return faults
    .filter(({ kind, nodes }) => kind.startsWith('pause') && nodes.includes(node))
    .map(({ applied = Infinity, healed = Infinity }) => {
      return Math.max(0, Math.min(healed, span.until) - Math.max(applied, span.from));
    })
    .reduce((sum, ns) => sum + ns, 0);
}

export function checkLonelyLeaders(evidence: Evidence): readonly CheckResult[] {
  const { plan, history, events, faults = [] } = evidence;
  // Whether a server was cut off is known only where every fault was verified.
  const isKnown = faults.every(
    ({ applied, verified }) => applied === undefined || verified !== undefined,
  );
  if (!isSimulated(evidence) || !isKnown || plan.cluster.nodes === 1) return [];
  const findings = new Findings();
  const voters = voterCount(plan.cluster);
  for (const [node, own] of events) {
    if (node > voters) continue;
    const spans = lonelySpans(history, quorumRuleOf(plan.cluster), node);
    for (const reign of reignsIn(own)) {
      findings.looked++;
      for (const span of spans) {
        const from = Math.max(reign.from, span.from);
        const until = Math.min(reign.until, span.until);
        const last = own.findLast(
          ({ act, time = 0 }) => act === 'FollowerInfoReceived' && time <= until,
        );
        const connectedNs = last?.time ?? 0;
        const pausedNs = pausesOf(faults, node, { from: connectedNs, until: from });
        const heardNs = Math.max(from, lastBacklogNs(plan, own, until));
        if (until <= dueNs(plan, heardNs, connectedNs + pausedNs)) continue;
        findings.add({
          kind: 'leader-without-quorum-stays',
          message:
            `server ${node} went on leading until ${formatTime(until)}, although it was cut off from a quorum since ` +
            formatTime(from),
          entries: [],
          time: until,
          nodes: [node],
        });
      }
    }
  }
  if (findings.looked === 0) return [];
  return [findings.result('lonely-leaders', 'leaders', 'Every leader without a quorum gave up')];
}

export function reignsIn(events: readonly TimedEvent[]): readonly Reign[] {
  const reigns: Reign[] = [];
  let from: number | undefined;
  let last = 0;
  let incarnation = -1;
  const end = (until: number): void => {
    if (from !== undefined) reigns.push({ from, until });
    from = undefined;
  };
  for (const { act, time = 0, incarnation: life } of events) {
    if (life !== incarnation) end(last);
    incarnation = life;
    last = time;
    if (act === 'LeaderEstablished') from = time;
    else if (act === 'RoleEnded') end(time);
  }
  end(last);
  return reigns;
}

/**
 * Every server serves, and stays with its leader. So none has a reason to close the connection of a client. But a client
 * may give up while it sends a large request, because its pings wait behind it. `largeRequests` among the parameters of the
 * workload names such operations. And a handshake that a client gave up during a fault may arrive late: it moves the
 * session to a server that the client has left.
 */
export function checkKeptConnections(evidence: Evidence): readonly CheckResult[] {
  const phase = recoveryPhase(evidence);
  if (!isSimulated(evidence) || phase === undefined) return [];
  // Leaders of short epochs step down without a fault.
  if (evidence.plan.cluster.txnsPerEpoch !== undefined) return [];
  const { largeRequests } = evidence.plan.workloadParams;
  const findings = new Findings();
  const begun = new Map<unknown, number>();
  for (const { process, type, time, error, f, client, index, session } of evidence.history) {
    if (type === 'invoke') {
      begun.set(process, time);
      continue;
    }
    const fromNs = begun.get(process) ?? 0;
    if (process === 'nemesis' || fromNs < phase.from || time > phase.until) continue;
    findings.looked++;
    if (error !== 'ConnectionLoss' || f === largeRequests) continue;
    if (session !== undefined && hasMovedAway(evidence, session, time)) continue;
    if (hasEndedInBackoff(evidence, time)) continue;
    if (hasOutrunWrite(evidence, session ?? '', time)) continue;
    const how = describeLoss(evidence, session ?? '', time);
    findings.add({
      kind: 'connection-lost-without-fault',
      message:
        `client ${client} lost its connection during ${f} at ${formatTime(time)}, although every fault had ended at ` +
        `${formatTime(phase.from)}${how === undefined ? '' : `: ${how}`}`,
      entries: [index],
      time,
    });
  }
  if (findings.looked === 0) return [];
  return [findings.result('kept-connections', 'operations', 'No client lost its connection')];
}

/** A client notices within this time that the role of its server has ended. */
const NOTICED_NS = 1e9;

/**
 * After a partition a connection stays silent until its next retransmission. A leader or a follower may give up meanwhile,
 * although the fault has ended. Returns true if that happened just before `timeNs`.
 */
function hasEndedInBackoff({ events, faults = [] }: Evidence, timeNs: number): boolean {
  const ends = [...events.values()]
    .flat()
    .filter(({ act, time = 0 }) => act === 'RoleEnded' && time <= timeNs)
    .filter(({ time = 0 }) => time >= timeNs - NOTICED_NS);
  return faults.some(({ kind, applied, healed }) => {
    if (faultKinds.get(kind)?.family !== 'partition') return false;
    if (applied === undefined || healed === undefined) return false;
    const untilNs = healed + 1000 * longestBackoffUs((healed - applied) / 1000);
    return ends.some(({ time = 0 }) => time >= healed && time <= untilNs);
  });
}

/**
 * A handshake that the client gave up may arrive after the handshake of its newest connection. It moves the session to a
 * server that the client has left, and the client notices at its next write, perhaps much later.
 */
function hasMovedAway(
  { events, sessions = [] }: Evidence,
  session: string,
  timeNs: number,
): boolean {
  let fromNs = 0;
  let node: number | undefined;
  for (const record of sessions) {
    if (record.type !== 'connecting' || record.session !== session || record.time > timeNs)
      continue;
    fromNs = record.time;
    node = record.node;
  }
  const handshakes = [...events.values()].flat().filter(({ act, args, time = 0 }) => {
    const isOfSession = act === 'SessionRevalidated' && args.session === session;
    return isOfSession && time >= fromNs && time <= timeNs;
  });
  return handshakes.length > 1 || handshakes.some(({ args }) => 'via' in args && args.via !== node);
}
