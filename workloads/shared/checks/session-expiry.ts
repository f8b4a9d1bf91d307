/**
 * Checks that a session ends after its client is gone. A client that was dropped sends nothing any more, so a stable
 * leader must close its session. The leader has the timeout and half of it more. The extra time covers the rounding
 * to ticks, messages that followers pass on late, and the commit. A later end is `session-outlived-its-client`.
 *
 * The servers' events show the end of a session, with one exception: a leader proposes the end and fails before it
 * commits, and the next leader finds the proposal in its log. Recovered transactions cause no new event. A late
 * expiry without a stable leader is not a violation. A leader is stable while its own events show that it ticked all
 * the time and no fault was active.
 */

import type { HistoryEntry } from '../../../src/checker/history.ts';
import { clientOf, Findings, field, formatTime } from '../../../src/checker/report.ts';
import type { CheckResult } from '../../../src/checker/verdict.ts';
import { inClauses } from '../../../src/checker/wording.ts';
import { CRASHED } from '../../../src/harness/run/client-runner.ts';
import { hexOf } from '../../../src/systems/zookeeper/contract/hex.ts';
import { quietTerms } from '../../../src/systems/zookeeper/facts/quiet-terms.ts';
import type { ServerEvidence } from '../../../src/systems/zookeeper/facts/server-evidence.ts';
import type { ProtocolEvent } from '../../../src/wire/protocol-event.ts';

const droppedBy: ReadonlySet<string> = new Set(['timeout', CRASHED]);
const NO_QUIET = 'dropped sessions that no leader had the quiet to expire';
const GRACE_NS = 500e6;

export function checkSessionExpiry(evidence: ServerEvidence): CheckResult {
  const findings = new Findings();
  const { history, events } = evidence;
  findings.looked = new Set(history.flatMap(({ session }) => session ?? [])).size;
  const stretches = quietTerms(evidence);
  const { timeouts, closed, proposed } = sessionFacts(events);
  for (const entry of droppedClients(history)) {
    const { session = '', time } = entry;
    const timeoutNs = timeouts.get(session);
    if (timeoutNs === undefined) continue;
    const boundNs = 1.5 * timeoutNs + GRACE_NS;
    const judge = stretches.find(({ from, until }) => Math.max(from, time) + boundNs <= until);
    if (judge === undefined) {
      findings.count(NO_QUIET);
      findings.excuse(NO_QUIET);
      continue;
    }
    const dueNs = Math.max(judge.from, time) + boundNs;
    if ((closed.get(session) ?? Infinity) <= dueNs) {
      findings.count('dropped sessions that expired in time');
      continue;
    }
    const end = proposed.get(session);
    if (end !== undefined && end <= lastLoggedBy(events.get(judge.leader) ?? [], dueNs)) {
      findings.count('dropped sessions whose end was recovered from a log');
      continue;
    }
    findings.add({
      kind: 'session-outlived-its-client',
      ...inClauses(
        `server ${judge.leader} did not let session ${session} of ${clientOf(entry)} expire by ${formatTime(dueNs)}`,
        `: the client was gone at ${formatTime(time)}, the session's timeout is ${timeoutNs / 1e6} ms, and the server had been a stable leader since ${formatTime(judge.from)}`,
      ),
      entries: [entry.index],
      time: dueNs,
      nodes: [judge.leader],
    });
  }
  return findings.result('session-expiry', 'sessions', 'Every session ended with its client');
}

/** A client that crashed, or whose operation timed out, is dropped with its session. */
function droppedClients(history: readonly HistoryEntry[]): readonly HistoryEntry[] {
  return history.filter(({ type, error, session }) => {
    return type === 'info' && droppedBy.has(error ?? '') && session !== undefined;
  });
}

const timeOf = (event: ProtocolEvent): number | undefined => {
  const time = field(event, 'time');
  return typeof time === 'number' ? time : undefined;
};

function sessionFacts(events: ServerEvidence['events']): {
  readonly timeouts: ReadonlyMap<string, number>;
  /** When the first server closed the session. */
  readonly closed: ReadonlyMap<string, number>;
  /** The zxid under which the end of the session was first proposed. */
  readonly proposed: ReadonlyMap<string, bigint>;
} {
  const timeouts = new Map<string, number>();
  const closed = new Map<string, number>();
  const proposed = new Map<string, bigint>();
  for (const event of [...events.values()].flat()) {
    if (event.act === 'SessionCreated') {
      timeouts.set(event.args.session, event.args.timeoutMs * 1e6);
    } else if (event.act === 'SessionClosed') {
      const { session } = event.args;
      closed.set(session, Math.min(closed.get(session) ?? Infinity, timeOf(event) ?? Infinity));
    } else if (event.act === 'ProposalSent' && event.args.op === 'closeSession') {
      const { session } = event.args;
      const zxid = hexOf(event.args.zxid) ?? -1n;
      const known = proposed.get(session);
      if (known === undefined || zxid < known) proposed.set(session, zxid);
    }
  }
  return { timeouts, closed, proposed };
}

function lastLoggedBy(sequence: readonly ProtocolEvent[], timeNs: number): bigint {
  const last = sequence.findLast((event) => (timeOf(event) ?? Infinity) <= timeNs);
  return hexOf(last?.post.lastLogged) ?? -1n;
}
