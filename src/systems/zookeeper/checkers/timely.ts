/**
 * Promises about progress that only a simulation can judge: there every delay has a cause in the plan. A server makes
 * durable what it has logged, also if nothing follows. And a server that is connected to a quorum serves.
 */

import { formatTime } from '../../../checker/report.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { Span } from '../../../harness/facts/spans.ts';
import type { Timeline } from '../../../harness/facts/timeline.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { quorumsOf } from '../facts/quorums.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { defineChecker } from './define.ts';
import { FLUSHES_OF_WRITE } from './lost-connection.ts';

/** The slowest random disk needs a third of it for a new log file and a group of entries. */
const FLUSH_LIMIT_MS = 3000;

/** A script may stall a disk for longer than a random fault does. */
function flushLimitMs({ faults }: Timeline): number {
  const delaysMs = faults
    .flatMap(({ injections }) => injections)
    .map((one) => (one.action === 'slow-disk' ? one.delayMs : 0));
  return Math.max(FLUSH_LIMIT_MS, FLUSHES_OF_WRITE * Math.max(0, ...delaysMs));
}

/** After a role, a server either flushes its log and keeps its memory, or gives the open writes up and reads its disk back. */
function readsBackAfter(own: readonly TimedEvent[], index: number): boolean {
  const next = own.find(({ act }, at) => at > index && (act === 'Recovered' || act === 'Retained'));
  return next?.act === 'Recovered';
}

/**
 * Counts the ticks of a server in which its log got no further. A paused server has no ticks.
 */
export const timelyFlushes = defineChecker(
  {
    name: 'timely-flushes',
    promise: 'a server makes durable what it has logged, also if nothing follows: in simulation',
    layer: 'disk',
    needs: [SIMULATION],
    items: 'flushed transactions',
    good: 'No transaction waited',
  },
  (evidence, findings) => {
    const { timeline } = factsOf(evidence);
    const limitTicks = Math.ceil(flushLimitMs(timeline) / evidence.plan.cluster.tickTimeMs);
    for (const [node, own] of evidence.events) {
      let flushed = '';
      let life = -1;
      let ticks = 0;
      let isReadingBack = false;
      for (const [index, { act, post, incarnation, time = 0 }] of own.entries()) {
        if (act === 'TxnFlushed') findings.looked++;
        else if (act === 'RoleEnded') isReadingBack = readsBackAfter(own, index);
        else if (act === 'Recovered') isReadingBack = false;
        const isWaiting = !isReadingBack && post.lastLogged !== post.lastFlushed;
        if (!isWaiting || post.lastFlushed !== flushed || incarnation !== life) ticks = 0;
        else if (act === 'ClockTicked') ticks++;
        flushed = post.lastFlushed;
        life = incarnation;
        if (act !== 'ClockTicked' || ticks !== limitTicks) continue;
        findings.add({
          kind: 'log-not-flushed',
          message:
            `server ${node} did not make its log durable beyond ${post.lastFlushed} for ${limitTicks} ticks until ` +
            `${formatTime(time)}, although transactions up to ${post.lastLogged} waited and its disk worked`,
          entries: [],
          time,
          nodes: [node],
        });
      }
    }
  },
);

/**
 * How long a server may need until it serves. It may first have to give up a leader that found no quorum (`initLimit`), or
 * one that was lost in silence (`syncLimit`). In some hundred runs without a bug no server needed a third of this.
 */
function serviceLimitMs({ cluster }: Plan): number {
  const { initLimit, syncLimit, tickTimeMs } = ensembleOf(cluster);
  return (initLimit + 2 * syncLimit) * tickTimeMs + 2000;
}

export const timelyService = defineChecker(
  {
    name: 'timely-service',
    promise: 'a server that is connected to a quorum serves within a limit: in simulation',
    layer: 'progress',
    needs: [SIMULATION],
    items: 'waits for a leader',
    good: 'Every server soon served',
  },
  (evidence, findings) => {
    if (evidence.plan.cluster.nodes === 1) return;
    const limitNs = serviceLimitMs(evidence.plan) * 1e6;
    for (const { node, from, until } of calmWaits(evidence)) {
      findings.looked++;
      if (until - from <= limitNs) continue;
      findings.add({
        kind: 'server-does-not-serve',
        message:
          `server ${node} did not serve from ${formatTime(from)} to ${formatTime(until)}, although a quorum ran and ` +
          'was connected all the time',
        entries: [],
        time: from + limitNs,
        nodes: [node],
      });
    }
  },
);

/** The times in which a server did not serve, although it ran and a quorum was connected. */
function* calmWaits(evidence: Evidence): Generator<Span & { readonly node: number }> {
  const endNs = evidence.history.at(-1)?.time ?? 0;
  const calms = factsOf(evidence).timeline.calms(quorumsOf(evidence).first);
  for (const [node, own] of evidence.events) {
    for (const wait of waitsIn(own, endNs)) {
      for (const calm of calms) {
        const from = Math.max(wait.from, calm.from);
        const until = Math.min(wait.until, calm.until);
        if (!calm.stopped.has(node) && from < until) yield { node, from, until };
      }
    }
  }
}

/** From the start of a server, or the end of its role, until it serves. */
function waitsIn(events: readonly TimedEvent[], endNs: number): readonly Span[] {
  const waits: Span[] = [];
  let from: number | undefined;
  let life = -1;
  for (const { act, incarnation, time = 0 } of events) {
    if (incarnation !== life || act === 'RoleEnded') from = time;
    life = incarnation;
    if (from === undefined || (act !== 'LearnerActivated' && act !== 'LeaderEstablished')) continue;
    waits.push({ from, until: time });
    from = undefined;
  }
  if (from !== undefined) waits.push({ from, until: endNs });
  return waits;
}
