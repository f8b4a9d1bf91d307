/** The facts about servers that the contract's checks may use: their log, which gives unanswered writes their place, and how sessions ended. */

import { factsOf } from '../../../harness/facts/facts.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { ContractOptions } from '../contract/contract.ts';
import type { LoggedWrite, SuspectLog } from '../contract/journal/journal.ts';
import type { Expiry } from '../contract/rules/expiry.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { committedTxns, storedTxns } from './commits.ts';
import type { Evidence, TimedEvent } from './evidence.ts';
import { modelOptions } from './model-options.ts';
import { roleEndsDuring, termsOf } from './terms.ts';

export function contractOptions(evidence: Evidence): ContractOptions {
  const expiries = expiriesOf(evidence);
  return {
    ...modelOptions(evidence),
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
            ledSince: (node, timeNs) => ledSince(evidence, node, timeNs),
          },
        }),
  };
}

function suspectLog(evidence: Evidence): SuspectLog {
  const { events, disks } = evidence;
  const committed = committedTxns(evidence);
  const txns = storedTxns(evidence).map((txn): LoggedWrite => {
    const { zxid, session, cxid, paths } = txn;
    const op = txn.isRefused === true ? 'error' : txn.op;
    const facts = { session: formatHex(session), xid: cxid, op, paths };
    return { zxid: Number(zxid), ...facts, isCertain: committed.has(txn) };
  });
  const isWhole = [...disks].some(([node, disk]) => {
    const sequence = events.get(node) ?? [];
    // A server that never received a snapshot has every transaction in its log, unless files were removed.
    const hasSnapshot = sequence.some(
      ({ act, args }) => act === 'SyncReceived' && args.mode === 'SNAP',
    );
    return sequence.length > 0 && !hasSnapshot && !disk.hasLogGap && disk.problems.length === 0;
  });
  return { txns, isWhole };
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
function ledSince(evidence: Evidence, node: number, timeNs: number): number | undefined {
  const isBefore = ({ time }: TimedEvent): boolean => time !== undefined && time <= timeNs;
  const first = termsOf(evidence).findLast(
    (term) => term.node === node && isBefore(term.start),
  )?.start;
  if (first?.time === undefined) return undefined;
  const { time = timeNs, now } =
    evidence.events
      .get(node)
      ?.findLast((event) => event.incarnation === first.incarnation && isBefore(event)) ?? first;
  return Math.min(first.time, time - (now - first.now) * 1e6);
}

/** True if no server's role ended and no fault was active, neither in that time nor within some ticks of it. */
function undisturbed(evidence: Evidence): (node: number, fromNs: number, toNs: number) => boolean {
  const { syncLimit, tickTimeMs } = ensembleOf(evidence.plan.cluster);
  const marginNs = (syncLimit + 2) * tickTimeMs * 1e6;
  return (_node, fromNs, toNs) => {
    const span = { from: fromNs - marginNs, until: toNs + marginNs };
    const faults = factsOf(evidence).timeline.openDuring(span);
    return faults.length === 0 && roleEndsDuring(evidence, span).length === 0;
  };
}
