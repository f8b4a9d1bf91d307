/**
 * The facts about servers that the contract's checks may use: their log, which gives unanswered writes their
 * place, and how sessions ended. A transaction counts as committed if a server applied it for good, if a
 * quorum has it in its logs, or if a server had it when it became the leader. (A new leader commits the
 * transactions in its log without reporting them, and learners may get them in a snapshot.) Otherwise the
 * transaction stays open.
 */

import { isQuorum } from '../../../base/quorum-rule.ts';
import { formatHex, parseHex } from '../../../base/zxid.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';
import type { ContractOptions } from '../contract/contract.ts';
import type { LoggedWrite, SuspectLog } from '../contract/journal/journal.ts';
import type { Expiry } from '../contract/rules/expiry.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { standingApplications } from './applied.ts';
import type { Evidence, TimedEvent } from './evidence.ts';
import type { LoggedTxn } from './server-disk.ts';

export function contractOptions(evidence: Evidence): ContractOptions {
  const expiries = expiriesOf(evidence);
  return {
    log: suspectLog(evidence),
    hasLocalSessions: ensembleOf(evidence.plan.cluster).localSessions === 1,
    ...(expiries.length === 0
      ? {}
      : {
          expiry: {
            expiries,
            isUndisturbed: undisturbed(evidence),
            // A follower reports its clients twice in a tick.
            reportedWithinNs: ensembleOf(evidence.plan.cluster).tickTimeMs * 1e6,
            ledSince: (node, timeNs) => ledSince(evidence.events.get(node) ?? [], timeNs),
          },
        }),
  };
}

export function suspectLog({ events, disks, plan }: Evidence): SuspectLog {
  const rule = quorumRuleOf(plan.cluster);
  const copies = new Map<bigint, { readonly txn: LoggedTxn; readonly nodes: number[] }>();
  const applied = appliedZxids(events);
  for (const [node, { log }] of disks) {
    const ledFrom = lastLedFrom(events.get(node) ?? []);
    for (const txn of log) {
      if (txn.zxid <= ledFrom) applied.add(txn.zxid);
      const known = copies.get(txn.zxid);
      if (known === undefined) copies.set(txn.zxid, { txn, nodes: [node] });
      else if (known.txn.fingerprint === txn.fingerprint) known.nodes.push(node);
    }
  }
  const txns: LoggedWrite[] = [];
  for (const [zxid, { txn, nodes }] of copies) {
    const isCertain = applied.has(zxid) || isQuorum(rule, nodes);
    const { session, cxid, paths } = txn;
    const op = txn.isRefused === true ? 'error' : txn.op;
    const facts = { session: formatHex(session), xid: cxid, op, paths };
    txns.push({ zxid: Number(zxid), ...facts, isCertain });
  }
  const isWhole = [...disks].some(([node, disk]) => {
    const sequence = events.get(node) ?? [];
    // A server that never received a snapshot has every transaction in its log, unless files were removed.
    const hasSnapshot = sequence.some(
      ({ act, args }) => act === 'SyncReceived' && args.mode === 'SNAP',
    );
    return sequence.length > 0 && !hasSnapshot && !disk.hasLogGap && disk.problems.length === 0;
  });
  return { txns: txns.sort((a, b) => a.zxid - b.zxid), isWhole };
}

/** The end of the history with which the server last became an established leader; −1 if it never did. */
function lastLedFrom(sequence: readonly TimedEvent[]): bigint {
  const established = sequence.findLast(({ act }) => act === 'LeaderEstablished');
  return parseHex(established?.post.lastApplied ?? '') ?? -1n;
}

function appliedZxids(events: Evidence['events']): Set<bigint> {
  const applied = new Set<bigint>();
  for (const sequence of events.values()) {
    for (const { args } of standingApplications(sequence)) {
      const zxid = parseHex(args.zxid);
      if (zxid !== undefined) applied.add(zxid);
    }
  }
  return applied;
}

function expiriesOf({ events }: Evidence): Expiry[] {
  const expiries: Expiry[] = [];
  for (const [node, sequence] of events) {
    for (const { act, args, time } of sequence) {
      if (act !== 'SessionExpired' || time === undefined) continue;
      expiries.push({ session: args.session, time, node });
    }
  }
  return expiries;
}

/**
 * The harness sees the events of a real server after a delay that varies. So it also counts back from the newest event, by the
 * server's monotonic clock. Neither time is too early, so the earlier one is nearer to the truth.
 */
function ledSince(sequence: readonly TimedEvent[], timeNs: number): number | undefined {
  const isBefore = ({ time }: TimedEvent): boolean => time !== undefined && time <= timeNs;
  const first = sequence.findLast((event) => event.act === 'LeaderEstablished' && isBefore(event));
  if (first?.time === undefined) return undefined;
  const { time = timeNs, now } =
    sequence.findLast((event) => event.incarnation === first.incarnation && isBefore(event)) ??
    first;
  return Math.min(first.time, time - (now - first.now) * 1e6);
}

/** True if no server's role ended and no fault was active, neither in that time nor within some ticks of it. */
function undisturbed({
  plan,
  events,
  faults = [],
}: Evidence): (node: number, fromNs: number, toNs: number) => boolean {
  const { syncLimit, tickTimeMs } = ensembleOf(plan.cluster);
  const marginNs = (syncLimit + 2) * tickTimeMs * 1e6;
  const troubles: (readonly [number, number])[] = faults.map(({ requested, healVerified }) => {
    return [requested, healVerified ?? Number.POSITIVE_INFINITY];
  });
  for (const sequence of events.values()) {
    for (const { act, time } of sequence as readonly TimedEvent[]) {
      if (act === 'RoleEnded' && time !== undefined) troubles.push([time, time]);
    }
  }
  return (_node, fromNs, toNs) =>
    !troubles.some(([start, end]) => start - marginNs <= toNs && end + marginNs >= fromNs);
}
