/**
 * Checks the progress of a lock or of an election. After all faults are healed and every server serves, a client that
 * waits for a free lock must get it.
 *
 *  - `queue-node-left-behind`: the owner of a queue node neither waits for the lock nor holds it, but its node blocks
 *    every later client until the owner's session ends. The servers' logs show that the node was never deleted. The
 *    history shows that the acquisition had ended. The journal shows that the session was still alive.
 *  - `queued-twice`: one acquisition has two queue nodes, and waits for the lock behind itself.
 *  - `free-lock-not-granted`: after the heal, a client waits two session timeouts for a lock that has been free for
 *    one. Free means that no client holds the lock, and that no client that vanished can still be in the queue.
 */

import { checkSafely } from '../../../src/checker/compose.ts';
import type { Operation } from '../../../src/checker/history.ts';
import { clientOf, Findings, formatTime } from '../../../src/checker/report.ts';
import type { CheckResult } from '../../../src/checker/verdict.ts';
import { inClauses } from '../../../src/checker/wording.ts';
import { type RecoveryPhase, recoveryPhase } from '../../../src/harness/judge/recovery-phase.ts';
import type { Session } from '../../../src/systems/zookeeper/contract/journal/call.ts';
import type { Sessions } from '../../../src/systems/zookeeper/contract/journal/sessions.ts';
import type { ServerEvidence } from '../../../src/systems/zookeeper/facts/server-evidence.ts';
import { hasJournal, sessionsOf } from '../../../src/systems/zookeeper/facts/sessions.ts';
import { stableSince } from '../../../src/systems/zookeeper/facts/stable-periods.ts';
import { termsOf } from '../../../src/systems/zookeeper/facts/terms.ts';
import { formatHex } from '../../../src/wire/zxid.ts';
import { type Grant, grantsOf, type HoldNames } from './holds.ts';
import { nodesLeftBehind, type QueueNode, queuedTwice } from './queue-nodes.ts';

/** Nanoseconds on the harness's clock. */
interface Span {
  readonly from: number;
  readonly until: number;
}

/** A stretch in which the lock was free. */
interface FreeSpan extends Span {
  /** Nanoseconds of it in which at least one client waited for the lock. */
  readonly awaitedNs: number;
}

/** An abandoned session may live half of its timeout longer, and until its end is committed. */
const EXPIRY_FACTOR = 1.5;
const EXPIRY_GRACE_NS = 500e6;

/**
 * Returns no results if the run was cut short or its ensemble did not recover: then no progress is required.
 */
export function checkHoldProgress(
  evidence: ServerEvidence,
  operations: readonly Operation[],
  names: HoldNames,
): readonly CheckResult[] {
  const phase = recoveryPhase(evidence);
  if (phase === undefined || !hasJournal(evidence)) return [];
  const check = (): CheckResult => judgeProgress(evidence, operations, names, phase);
  return checkSafely(`${names.name}-progress`, check, undefined);
}

function judgeProgress(
  evidence: ServerEvidence,
  operations: readonly Operation[],
  names: HoldNames,
  phase: RecoveryPhase,
): CheckResult {
  const { disks } = evidence;
  const sessions = sessionsOf(evidence);
  const grants = grantsOf(operations, names);
  const acquisitions = operations.filter(({ f }) => names.grants.has(f));
  const waiting = acquisitions.filter(({ invoke }) => invoke.time >= phase.from);
  const findings = new Findings();
  findings.looked = acquisitions.length;
  for (const node of nodesLeftBehind(disks, acquisitions, grants, sessions, phase)) {
    addLeftBehind(findings, node, waiting, phase);
  }
  for (const { earlier, later, txn } of queuedTwice(evidence)) {
    findings.add({
      kind: 'queued-twice',
      message: `${later} was created while the same acquisition still had ${earlier} in the queue`,
      entries: [],
      path: later,
      zxid: formatHex(txn.zxid),
    });
  }
  const reigns = termsOf(evidence).map(({ from }) => from);
  reigns.sort((a, b) => a - b);
  const unstable = { from: phase.from, until: stableSince(evidence) };
  const busy = [...busySpans(grants, sessions, phase, reigns), unstable];
  const free = longestFree(waiting, busy, phase);
  if (free.awaitedNs >= phase.timeoutNs && free.until >= phase.from + 2 * phase.timeoutNs) {
    addNotGranted(findings, free, waiting, phase, names);
  }
  return findings.result(
    `${names.name}-progress`,
    'acquisitions',
    'No client waited for a lock that was free',
  );
}

function addLeftBehind(
  findings: Findings,
  { path, operation, endedNs, lostCreateNs }: QueueNode,
  waiting: readonly Operation[],
  phase: RecoveryPhase,
): void {
  const entry = operation.completion ?? operation.invoke;
  const cause =
    lostCreateNs === undefined
      ? ''
      : `, after a create that it had sent at ${formatTime(lostCreateNs)} got no response`;
  const since = Math.max(phase.from, endedNs);
  const after = waiting.filter(({ invoke }) => invoke.time >= since);
  const refused = after.filter(({ completion }) => completion?.type !== 'ok').length;
  const consequence =
    refused === 0
      ? ''
      : `; ${refused} of ${after.length} later acquisitions were not granted although all faults ` +
        `were healed`;
  findings.add({
    kind: 'queue-node-left-behind',
    message:
      `${clientOf(entry)} left the queue node ${path} behind when its ${operation.f} was over at ` +
      `${formatTime(endedNs)}${cause}${consequence}`,
    entries: [operation.invoke.index, entry.index],
    time: endedNs,
    path,
  });
}

function addNotGranted(
  findings: Findings,
  { from, until }: FreeSpan,
  waiting: readonly Operation[],
  phase: RecoveryPhase,
  { name }: HoldNames,
): void {
  const ungranted = waiting.filter(({ invoke, completion }) => {
    return invoke.time < until && (completion?.time ?? until) > from;
  });
  const clients = [...new Set(ungranted.map(({ invoke }) => clientOf(invoke)))].sort();
  const what = name === 'lock' ? 'the lock was free' : 'there was no leader';
  findings.add({
    kind: 'free-lock-not-granted',
    ...inClauses(
      `${what} from ${formatTime(from)} to ${formatTime(until)}`,
      `, and ${clients.join(', ')} waited in vain`,
      `, though every server had served without a fault since ${formatTime(phase.from)}`,
    ),
    entries: ungranted.map(({ invoke }) => invoke.index).slice(0, 20),
    time: from,
  });
}

/** Times in which a client holds the lock, or a client that vanished may still have a node in the queue. */
function busySpans(
  grants: readonly Grant[],
  { sessions }: Sessions,
  phase: RecoveryPhase,
  reigns: readonly number[],
): readonly Span[] {
  const endOf = ({ closed, lastHeardTime, timeoutMs }: Session): number => {
    if (closed !== undefined) return closed.startTime;
    const expiryNs = EXPIRY_FACTOR * timeoutMs * 1e6 + EXPIRY_GRACE_NS;
    let endNs = Math.max(lastHeardTime, phase.from) + expiryNs;
    // Each new leader gives a session its full time again. With short epochs, leaders change also without faults.
    for (const beginNs of reigns) {
      if (beginNs <= endNs) endNs = Math.max(endNs, beginNs + expiryNs);
    }
    return endNs;
  };
  const held = grants.map(({ entry, letGo }): Span => {
    const session = sessions.get(entry.session ?? '');
    const endNs = session === undefined ? Number.POSITIVE_INFINITY : endOf(session);
    return { from: entry.time, until: letGo === undefined ? endNs : letGo.ms * 1e6 };
  });
  const vanished = [...sessions.values()]
    .filter(({ closed }) => closed === undefined)
    .map((session): Span => ({ from: session.lastHeardTime, until: endOf(session) }));
  return [...held, ...vanished];
}

/** The stretch with a free lock in which clients waited longest. */
function longestFree(
  waiting: readonly Operation[],
  spans: readonly Span[],
  phase: RecoveryPhase,
): FreeSpan {
  const busy = [...spans].sort((a, b) => a.from - b.from);
  let longest: FreeSpan = { from: phase.from, until: phase.from, awaitedNs: 0 };
  let { from } = phase;
  for (const next of [...busy, { from: phase.until, until: phase.until }]) {
    const until = Math.min(next.from, phase.until);
    const awaitedNs = until > from ? awaitedIn(waiting, { from, until }) : 0;
    if (awaitedNs > longest.awaitedNs) longest = { from, until, awaitedNs };
    from = Math.max(from, next.until);
  }
  return longest;
}

function awaitedIn(waiting: readonly Operation[], { from, until }: Span): number {
  let awaitedNs = 0;
  let counted = from;
  for (const { invoke, completion } of waiting) {
    const start = Math.max(counted, invoke.time);
    const end = Math.min(until, completion?.time ?? until);
    if (end <= start) continue;
    awaitedNs += end - start;
    counted = end;
  }
  return awaitedNs;
}
