/**
 * Checks the grants of a lock or of a leadership, and how long their holders believed in them.
 *
 *  - Tokens are unique. If a grant was requested after another one had been given, it has a larger token:
 *    `token-reused`, `token-order`.
 *  - A successful release deletes the holder's own node. This proves that the client held the lock from the grant
 *    to the start of the release. A larger token granted before that is a second holder: `granted-twice`.
 *  - Two beliefs that overlap without such a proof are a violation unless a fault explains them. A client can only
 *    count from the time at which it sent a message. A server that is cut off, paused or has a wrong clock answers
 *    pings that never reach the leader. Overlaps under such faults are counted.
 *
 * Shared grants exclude only exclusive ones, not each other.
 */

import type { HistoryEntry, Operation } from '../../../src/checker/history.ts';
import { clientOf, Findings, field, formatTime } from '../../../src/checker/report.ts';
import type { CheckResult } from '../../../src/checker/verdict.ts';
import { inClauses } from '../../../src/checker/wording.ts';
import { factsOf } from '../../../src/harness/facts/facts.ts';
import type { FactSource } from '../../../src/harness/facts/faults.ts';
import type { Timeline } from '../../../src/harness/facts/timeline.ts';
import { hexOf } from '../../../src/systems/zookeeper/contract/hex.ts';
import { formatHex } from '../../../src/wire/zxid.ts';

/** Names of the workload's operations. */
export interface HoldNames {
  /** Used in the names of the checkers and in their sentences. */
  readonly name: 'lock' | 'leader';
  readonly grants: ReadonlyMap<string, 'exclusive' | 'shared'>;
  /** Operations of a holder while it holds the lock. */
  readonly uses: ReadonlySet<string>;
  readonly release: string;
}

interface Interval {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Grant {
  readonly prize: 'lock' | 'leadership';
  readonly token: bigint;
  readonly isShared: boolean;
  readonly operation: Operation;
  readonly entry: HistoryEntry;
  beliefs: Interval[];
  /** Servers that answered the holder while it held the lock. */
  readonly nodes: Set<number>;
  /** Index and time from which on the holder acted as if it had lost the lock. */
  letGo: { readonly index: number; readonly ms: number } | undefined;
  /** Time at which the client reported that it does not hold the lock any more. */
  lostMs: number;
  isProven: boolean;
  /** Nanoseconds at which its release was answered. */
  releasedNs: number | undefined;
}

export function excludeEachOther(one: Grant, other: Grant): boolean {
  return !one.isShared || !other.isShared;
}

const okEntry = ({ completion }: Operation): HistoryEntry | undefined =>
  completion?.type === 'ok' ? completion : undefined;

export function grantsOf(operations: readonly Operation[], names: HoldNames): readonly Grant[] {
  const grants: Grant[] = [];
  const byToken = new Map<bigint, Grant>();
  for (const operation of operations) {
    const entry = okEntry(operation);
    const token = hexOf(field(entry?.value, 'token'));
    const mode = names.grants.get(operation.f);
    if (mode === undefined || entry === undefined || token === undefined) continue;
    const grant: Grant = {
      prize: names.name === 'lock' ? 'lock' : 'leadership',
      token,
      isShared: mode === 'shared',
      operation,
      entry,
      beliefs: [],
      nodes: new Set(),
      letGo: undefined,
      lostMs: Number.POSITIVE_INFINITY,
      isProven: false,
      releasedNs: undefined,
    };
    grants.push(grant);
    if (!byToken.has(token)) byToken.set(token, grant);
    noteBelief(grant, entry);
  }
  for (const operation of operations) {
    const isRelease = operation.f === names.release;
    if (!isRelease && !names.uses.has(operation.f)) continue;
    const { invoke, completion } = operation;
    if (completion?.error === 'NotHeld' || completion?.error === 'SessionExpired') {
      const lost = newestOf(grants, operation);
      if (lost !== undefined) lost.lostMs = Math.min(lost.lostMs, Math.ceil(completion.time / 1e6));
    }
    const token = hexOf(field(completion?.value, 'token'));
    const named = token === undefined ? undefined : byToken.get(token);
    // A release without an answer has no token. It belongs to the client's newest grant.
    const grant =
      named ?? (isRelease && token === undefined ? newestOf(grants, operation) : undefined);
    if (grant === undefined) continue;
    if (completion !== undefined) noteBelief(grant, completion);
    if (!isRelease || completion?.error === 'NotHeld') continue;
    // A proven release is final, so ignore a later release without a token.
    if (token === undefined && grant.isProven) continue;
    grant.letGo = { index: invoke.index, ms: Math.floor(invoke.time / 1e6) };
    grant.isProven = completion?.type === 'ok';
    grant.releasedNs = completion?.type === 'info' ? undefined : completion?.time;
  }
  return grants;
}

function newestOf(grants: readonly Grant[], { process, invoke }: Operation): Grant | undefined {
  return grants.findLast(({ entry, operation }) => {
    const isSameClient =
      invoke.client === undefined ? operation.process === process : entry.client === invoke.client;
    return isSameClient && entry.index < invoke.index;
  });
}

function noteBelief(grant: Grant, entry: HistoryEntry): void {
  if (entry.node !== undefined) grant.nodes.add(entry.node);
  const belief = field(entry.value, 'belief');
  const fromMs = field(belief, 'fromMs');
  const untilMs = field(belief, 'untilMs');
  if (typeof fromMs !== 'number' || typeof untilMs !== 'number') return;
  grant.beliefs.push({ fromMs, untilMs });
}

/** `<name>-grants` and `<name>-beliefs`. */
export function checkHolds(
  evidence: FactSource,
  grants: readonly Grant[],
  { name }: HoldNames,
): readonly CheckResult[] {
  return [checkTokens(grants, name), checkBeliefs(grants, factsOf(evidence).timeline, name)];
}

function checkTokens(grants: readonly Grant[], name: string): CheckResult {
  const findings = new Findings();
  const first = new Map<bigint, Grant>();
  const inOrder = [...grants].sort((a, b) => a.entry.index - b.entry.index);
  for (const [place, grant] of inOrder.entries()) {
    findings.looked++;
    const known = first.get(grant.token);
    first.set(grant.token, known ?? grant);
    if (known !== undefined) {
      const why = `which ${clientOf(known.entry)} had got before`;
      addPair(findings, known, grant, 'token-reused', why);
    }
    const start = grant.operation.invoke.index;
    const larger = inOrder.slice(0, place).find(({ token, entry }) => {
      return token > grant.token && entry.index < start;
    });
    if (larger !== undefined) {
      const why = `though ${describe(larger)} before it asked`;
      addPair(findings, larger, grant, 'token-order', why);
    }
    const holder = inOrder.find((held) => {
      const isStillHeld = held.isProven && (held.letGo?.index ?? -1) > grant.entry.index;
      return isStillHeld && held.token < grant.token && excludeEachOther(held, grant);
    });
    if (holder !== undefined) {
      const why = `but ${clientOf(holder.entry)} still held it (token ${formatHex(holder.token)})`;
      addPair(findings, holder, grant, 'granted-twice', why);
    }
  }
  return findings.result(
    `${name}-grants`,
    'grants',
    'Each grant came after all conflicting grants had ended',
  );
}

function addPair(findings: Findings, one: Grant, other: Grant, kind: string, why: string): void {
  // The client's recipe decides who holds a lock, so the sentence does not blame the server.
  const { node, time } = other.entry;
  const where = node === undefined ? '' : ` while connected to server ${node}`;
  findings.add({
    kind,
    ...inClauses(`${describe(other)} at ${formatTime(time)}${where}`, `, ${why}`),
    entries: [one.entry.index, other.entry.index],
    time,
    zxid: formatHex(other.token),
    nodes: [...new Set([...one.nodes, ...other.nodes])],
  });
}

const describe = ({ token, entry, prize }: Grant): string =>
  `${clientOf(entry)} was granted the ${prize} (token ${formatHex(token)})`;

function checkBeliefs(grants: readonly Grant[], timeline: Timeline, name: string): CheckResult {
  const findings = new Findings();
  const holds = grants.flatMap((grant) => beliefsOf(grant).map((belief) => ({ grant, belief })));
  holds.sort((a, b) => a.belief.fromMs - b.belief.fromMs);
  const slackMs = longestTailMs(grants);
  const seen = new Set<string>();
  for (const [place, one] of holds.entries()) {
    findings.looked++;
    for (const other of holds.slice(place + 1)) {
      if (other.belief.fromMs >= one.belief.untilMs) break;
      if (other.grant === one.grant || !excludeEachOther(one.grant, other.grant)) continue;
      const pair = [one.grant.entry.index, other.grant.entry.index].sort((a, b) => a - b).join();
      if (seen.has(pair)) continue;
      seen.add(pair);
      const overlap = {
        fromMs: other.belief.fromMs,
        untilMs: Math.min(one.belief.untilMs, other.belief.untilMs),
      };
      judgeOverlap(findings, one.grant, other.grant, overlap, timeline, slackMs);
    }
  }
  return findings.result(
    `${name}-beliefs`,
    'beliefs',
    `No two clients both believed that they were the only holder`,
  );
}

function judgeOverlap(
  findings: Findings,
  one: Grant,
  other: Grant,
  overlap: Interval,
  timeline: Timeline,
  slackMs: number,
): void {
  const [excuse] = timeline.openDuring({
    from: (overlap.fromMs - slackMs) * 1e6,
    until: overlap.untilMs * 1e6,
  });
  const areProven = one.isProven && other.isProven;
  if (excuse !== undefined && !areProven) {
    findings.count(`belief overlaps under ${excuse.kind}`);
    findings.excuse(`belief overlaps under ${excuse.kind}`);
    return;
  }
  const lengthMs = overlap.untilMs - overlap.fromMs;
  const [holder, token] = [clientOf(one.entry), formatHex(one.token)];
  const why = areProven
    ? `and held it together with ${holder} with token ${token} for ${lengthMs} ms, as their releases prove`
    : `but for ${lengthMs} ms ${holder} also believed that it held it (token ${token}), and no fault explains that`;
  addPair(findings, one, other, 'belief-overlap', why);
}

/**
 * The times in which a holder believed in its grant, as disjoint intervals. They end when it released the
 * lock, or reported that it had lost it.
 */
function beliefsOf({ beliefs, letGo, lostMs }: Grant): readonly Interval[] {
  const merged: { fromMs: number; untilMs: number }[] = [];
  for (const { fromMs, untilMs } of [...beliefs].sort((a, b) => a.fromMs - b.fromMs)) {
    const end = Math.min(untilMs, lostMs, letGo?.ms ?? untilMs);
    const last = merged.at(-1);
    if (last !== undefined && fromMs <= last.untilMs) last.untilMs = Math.max(last.untilMs, end);
    else if (end > fromMs) merged.push({ fromMs, untilMs: end });
  }
  return merged;
}

/**
 * The longest time for which a client kept its belief without an answer. A fault can affect beliefs that
 * long.
 */
function longestTailMs(grants: readonly Grant[]): number {
  let longest = 0;
  for (const { beliefs, entry } of grants) {
    const last = beliefs.at(0)?.untilMs ?? 0;
    longest = Math.max(longest, last - Math.floor(entry.time / 1e6));
  }
  return longest;
}
