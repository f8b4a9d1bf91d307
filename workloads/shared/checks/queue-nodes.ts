/**
 * Finds nodes that were left in the queue of a lock: the acquisition had ended, the session was still alive,
 * and no client deleted the node. The names are those of the lock recipe: `_c_<id>-lock-<number>`, or
 * `-read-`.
 */

import type { Operation } from '../../../src/checker/history.ts';
import type { RecoveryPhase } from '../../../src/harness/judge/recovery-phase.ts';
import type { Sessions } from '../../../src/systems/zookeeper/contract/journal/sessions.ts';
import type { PlainWrite } from '../../../src/systems/zookeeper/contract/plain-tree.ts';
import { storedTxns } from '../../../src/systems/zookeeper/facts/commits.ts';
import type { LoggedTxn, ServerDisk } from '../../../src/systems/zookeeper/facts/server-disk.ts';
import type { ServerEvidence } from '../../../src/systems/zookeeper/facts/server-evidence.ts';
import { formatHex } from '../../../src/wire/zxid.ts';
import type { Grant } from './holds.ts';

export interface QueueNode {
  readonly path: string;
  /** The acquisition for which the node was created. */
  readonly operation: Operation;
  /** Nanoseconds at which the owner no longer waited for the lock or held it. */
  readonly endedNs: number;
  /**
   * Nanoseconds at which the owner asked for the node, or for another node of the same id, without an answer.
   */
  readonly lostCreateNs: number | undefined;
}

const QUEUE_NODE = /\/_c_(.+)-(?:lock|read)-\d+$/;

export function nodesLeftBehind(
  disks: ReadonlyMap<number, ServerDisk>,
  acquisitions: readonly Operation[],
  grants: readonly Grant[],
  { sessions, calls }: Sessions,
  phase: RecoveryPhase,
): readonly QueueNode[] {
  const byId = new Map(acquisitions.map((operation) => [operation.invoke.op, operation] as const));
  const releases = new Map(
    grants.map(({ operation, releasedNs }) => [operation, releasedNs] as const),
  );
  return neverDeleted(disks).flatMap(({ path, txn }): QueueNode[] => {
    const operation = byId.get(QUEUE_NODE.exec(path)?.[1]);
    if (operation === undefined) return [];
    const isGranted = releases.has(operation);
    const endedNs = isGranted ? releases.get(operation) : operation.completion?.time;
    const session = sessions.get(formatHex(txn.session));
    if (endedNs === undefined || session === undefined) return [];
    // During faults an old session may seem to be alive. After the heal the servers' answers are correct.
    if (session.lastHeardTime <= Math.max(endedNs, phase.from)) return [];
    const lostCreate = [...calls].find((call) => {
      const isOwn = call.connection.session === session && call.op === 'create';
      return isOwn && !call.isAnswered && isMadeFrom(path, call.parts);
    });
    return [{ path, operation, endedNs, lostCreateNs: lostCreate?.startTime }];
  });
}

export interface QueuedTwice {
  readonly earlier: string;
  readonly later: string;
  readonly txn: LoggedTxn;
}

/** Acquisitions that created a queue node while their session still had another one. A contender waits for the older one. */
export function queuedTwice(evidence: ServerEvidence): readonly QueuedTwice[] {
  const queued = new Map<string, string>();
  const deleted = new Set<string>();
  const found: QueuedTwice[] = [];
  for (const txn of storedTxns(evidence)) {
    for (const path of txn.paths) {
      const id = QUEUE_NODE.exec(path)?.[1];
      if (id === undefined) continue;
      if (!txn.op.startsWith('create')) {
        deleted.add(path);
        continue;
      }
      const key = `${txn.session} ${id}`;
      const earlier = queued.get(key);
      if (earlier !== undefined && !deleted.has(earlier)) found.push({ earlier, later: path, txn });
      queued.set(key, path);
    }
  }
  return found;
}

/** Queue nodes that existed until their session ended, in the order of their creation. */
function neverDeleted(
  disks: ReadonlyMap<number, ServerDisk>,
): readonly { readonly path: string; readonly txn: LoggedTxn }[] {
  const created = new Map<string, LoggedTxn>();
  const deleted = new Set<string>();
  for (const { log } of disks.values()) {
    for (const txn of log) {
      for (const path of txn.paths) {
        if (!QUEUE_NODE.test(path)) continue;
        if (txn.op.startsWith('create')) created.set(path, txn);
        else if (txn.op === 'delete') deleted.add(path);
      }
    }
  }
  return [...created]
    .filter(([path]) => !deleted.has(path))
    .map(([path, txn]) => ({ path, txn }))
    .sort((a, b) => (a.txn.zxid < b.txn.zxid ? -1 : 1));
}

/** The server appends the number to the path that the client requested. */
function isMadeFrom(path: string, writes: readonly PlainWrite[]): boolean {
  return writes.some((write) => write.path === path.replace(/\d+$/, ''));
}
