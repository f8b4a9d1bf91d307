/**
 * Promises about time that only a simulation can judge. There no server and no client ever waits for a processor, so that
 * every delay has a cause in the plan. `kept-connections` also judges the steady run, whose idle clients show such waits.
 */

import { property } from '../../../base/properties.ts';
import { type Findings, formatTime } from '../../../checker/report.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { clausesOf, inClauses } from '../../../checker/wording.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import { overlaps, type Span } from '../../../harness/facts/spans.ts';
import type { Timeline } from '../../../harness/facts/timeline.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { clientText } from '../contract/journal/journal.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { quorumsOf } from '../facts/quorums.ts';
import { callsOn, sessionsOf } from '../facts/sessions.ts';
import { stableRecovery } from '../facts/stable-periods.ts';
import { termsOf } from '../facts/terms.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { defineChecker } from './define.ts';
import {
  describeLoss,
  hasMovedAway,
  hasOnlyPinged,
  hasOutrunWrite,
  stallBefore,
} from './lost-connection.ts';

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
function pausedNs({ faults }: Timeline, node: number, { from, until }: Span): number {
  return faults
    .filter(({ effects, nodes }) => effects.includes('pause') && nodes.includes(node))
    .map(({ held }) => Math.max(0, Math.min(held.until, until) - Math.max(held.from, from)))
    .reduce((sum, ns) => sum + ns, 0);
}

export const lonelyLeaders = defineChecker(
  {
    name: 'lonely-leaders',
    promise: 'a leader that has lost its quorum stops in time: in simulation',
    layer: 'protocol',
    needs: [SIMULATION],
    items: 'leaders',
    good: 'Every leader without a quorum stepped down',
  },
  (evidence, findings) => {
    const { plan, events } = evidence;
    if (plan.cluster.nodes === 1) return;
    const { timeline } = factsOf(evidence);
    for (const { node, ...term } of termsOf(evidence)) {
      findings.looked++;
      const own = events.get(node) ?? [];
      for (const span of timeline.withoutQuorum(quorumsOf(evidence).first, node)) {
        const from = Math.max(term.from, span.from);
        const until = Math.min(term.until, span.until);
        if (until <= dueNs(plan, from, -Infinity)) continue;
        const connectedNs =
          own.findLast(({ act, time = 0 }) => act === 'FollowerInfoReceived' && time <= until)
            ?.time ?? 0;
        const awaitedNs =
          connectedNs + pausedNs(timeline, node, { from: connectedNs, until: from });
        if (until <= dueNs(plan, from, awaitedNs)) findings.excuse('a server had just connected');
        else if (until <= dueNs(plan, lastBacklogNs(plan, own, until), awaitedNs))
          findings.excuse('a socket still accepted proposals');
        else findings.add(lonelyLeader(evidence, node, { from, until }));
      }
    }
  },
);

/** It is a split brain if the others had a leader of their own meanwhile. */
function lonelyLeader(evidence: Evidence, node: number, span: Span): Anomaly {
  const { from, until } = span;
  const wording = inClauses(
    `server ${node} went on leading until ${formatTime(until)}`,
    `, although it was cut off from a quorum since ${formatTime(from)}`,
  );
  const anomaly = { kind: 'leader-without-quorum-stays', ...wording, entries: [], time: until };
  const rival = termsOf(evidence).find((term) => term.node !== node && overlaps(term, span));
  if (rival === undefined) return { ...anomaly, nodes: [node] };
  return {
    ...anomaly,
    property: property('Split brain'),
    ...inClauses(
      ...clausesOf(wording),
      `, and server ${rival.node} led from ${formatTime(rival.from)} on`,
    ),
    nodes: [node, rival.node],
  };
}

/** After the heal every server serves, and stays with its leader. So none has a reason to close the connection of a client. */
export const keptConnections = defineChecker(
  {
    name: 'kept-connections',
    promise:
      'after the faults end, no client loses its connection: in simulation, and in the steady run',
    layer: 'progress',
    needs: [{ ...SIMULATION, isMetBy: (seen) => isSteady(seen) || SIMULATION.isMetBy(seen) }],
    items: 'operations',
    good: 'No client lost its connection',
  },
  (evidence, findings) => {
    if (isSteady(evidence)) return judgeSteadyRun(evidence, findings);
    const phase = stableRecovery(evidence);
    if (phase === undefined) return;
    for (const { invoke, completion } of factsOf(evidence).operations) {
      if (completion === undefined || invoke.time < phase.from || completion.time > phase.until)
        continue;
      findings.looked++;
      const { error, client, f, time, index, session = '' } = completion;
      if (error !== 'ConnectionLoss') continue;
      const excuse = excuseOfLoss(evidence, f, session, time);
      if (excuse !== undefined) {
        findings.excuse(excuse);
        continue;
      }
      const how = describeLoss(evidence, session, time);
      findings.add({
        kind: 'connection-lost-without-fault',
        ...inClauses(
          `client ${client} lost its connection during ${f} at ${formatTime(time)}`,
          `, although every fault had ended at ${formatTime(phase.from)}${how === undefined ? '' : `: ${how}`}`,
        ),
        entries: [index],
        time,
      });
    }
  },
);

const isSteady = ({ plan }: Evidence): boolean => plan.cluster.isSteady === 1;

/** This run has no fault, so each connection has to last until its client closes the session. */
function judgeSteadyRun(evidence: Evidence, findings: Findings): void {
  for (const { completion } of factsOf(evidence).operations) {
    findings.looked++;
    if (completion?.error !== 'timeout') continue;
    const { client, f, index, time, session = '' } = completion;
    const message = `client ${client} gave up its ${f} and its connection at ${formatTime(time)}`;
    if (hasOnlyPinged(evidence, session)) {
      const why =
        'it had stopped sending its requests, although the server had responded to all earlier requests and to its pings';
      findings.add({
        kind: 'requests-not-sent',
        ...inClauses(message, `: ${why}`),
        entries: [index],
        time,
      });
    } else findings.leaveOpen(`${message}, perhaps because the host was slow`);
  }
  const [lost] = sessionsOf(evidence)
    .connections.flatMap(({ end, ...rest }) => (end === undefined ? [] : { ...rest, end }))
    .filter(({ end }) => end.cause !== 'session-ended')
    .sort((one, other) => one.end.time - other.end.time);
  if (lost === undefined) return;
  const { time } = lost.end;
  const answers = callsOn(evidence, lost).filter(({ isAnswered }) => isAnswered);
  const wording = inClauses(
    `${clientText(lost.client)} lost its connection without a fault at ${formatTime(time)}, after ${answers.length} responses`,
    `: ${describeLoss(evidence, lost.session.id, time)}`,
  );
  const stall = stallBefore(evidence, time);
  if (stall !== undefined)
    findings.leaveOpen(`${wording.message}. The host may be the cause: ${stall}`);
  else findings.add({ kind: 'connection-lost-without-fault', ...wording, entries: [], time });
}

function excuseOfLoss(
  evidence: Evidence,
  f: string,
  session: string,
  time: number,
): string | undefined {
  const { workloadParams } = evidence.plan;
  if (f === workloadParams.largeRequests) return 'pings waited behind a large request';
  if (hasMovedAway(evidence, session, time)) return 'a late handshake moved the session';
  return hasOutrunWrite(evidence, session, time)
    ? 'a write may take longer than the client waits'
    : undefined;
}
