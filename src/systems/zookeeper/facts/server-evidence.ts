/** The evidence for checks of servers: the clients' history, the servers' events, and the servers' disks. */

import type { ProtocolEvent } from '../../../base/protocol-event.ts';
import type { QuorumRule } from '../../../base/quorum-rule.ts';
import type { HistoryEntry } from '../../../checker/history.ts';
import type { JournalRecord } from '../contract/journal/journal.ts';
import type { DurableState } from './durable-state.ts';
import type { ServerDisk } from './server-disk.ts';

/** The evidence for checks of servers. The harness's evidence has the same shape. */
export interface ServerEvidence {
  /** The quorums at the start. Default: a majority of the servers. */
  readonly rule?: QuorumRule | undefined;
  readonly history: readonly HistoryEntry[];
  /** All messages between clients and servers, if they were recorded. */
  readonly sessions?: readonly JournalRecord[];
  /** The servers' own events, by node, in the node's own order. `time`: nanoseconds since the run began. */
  readonly events: ReadonlyMap<
    number,
    readonly (ProtocolEvent & { readonly time?: number; readonly durable?: DurableState })[]
  >;
  /** Evidence from outside the servers: the files on each server's disk after the run. */
  readonly disks: ReadonlyMap<number, ServerDisk>;
}

/** Servers of the ensemble, as far as any evidence names them. */
export function serverCount(evidence: ServerEvidence): number {
  return namedServers(evidence).size;
}

/** Those of `sids` that the evidence names. The evidence for questions about quorums names voters only. */
export function knownServers(sids: readonly number[], evidence: ServerEvidence): Set<number> {
  const named = namedServers(evidence);
  return new Set(sids.filter((sid) => named.has(sid)));
}

function namedServers({ events, disks }: ServerEvidence): ReadonlySet<number> {
  return new Set([...events.keys(), ...disks.keys()]);
}
