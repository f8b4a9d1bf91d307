/** From the clients' journal, which trusts no server: the writes that clients saw succeed, with their zxids. */

import type { HistoryEntry, Operation } from '../../../checker/history.ts';
import { clientOf } from '../../../checker/report.ts';
import { factsOf } from '../../../harness/facts/facts.ts';
import type { Call } from '../contract/journal/call.ts';
import { NO_STAT } from '../contract/tables/stat-table.ts';
import { isDone, isWrite, zxidOf } from '../contract/transactions.ts';
import { type AcknowledgedWrite, writesInHistory } from './acknowledged-in-history.ts';
import { derived } from './derived.ts';
import type { ServerEvidence } from './server-evidence.ts';
import { sessionsOf } from './sessions.ts';

export type { AcknowledgedWrite };

/** The end of a local session has no transaction, so only requests that change nodes count. */
export const changesNodes = (call: Call): boolean => isWrite(call) && call.op !== 'close';

/** Evidence may lack a journal, and a journal may leave some requests out. The history then stands in. */
export const acknowledgedWrites = derived(
  (evidence: ServerEvidence): readonly AcknowledgedWrite[] => {
    const { calls } = sessionsOf(evidence);
    const completionOf = completionsIn(factsOf(evidence).operations);
    const writes: AcknowledgedWrite[] = [];
    const known = new Set<number>();
    const add = (call: Call, zxid: number, op: string, isAnswered: boolean): void => {
      const { connection, endTime: time } = call;
      const entry = completionOf(call);
      const client = entry === undefined ? connection.client : clientOf(entry);
      const answer = { client, node: connection.node, time, entry };
      writes.push({ zxid: BigInt(zxid), op, path: pathOf(call), isAnswered, ...answer });
      known.add(zxid);
    };
    for (const call of calls) {
      if (!isDone(call)) continue;
      const { stat, connection } = call;
      if (changesNodes(call)) add(call, zxidOf(call, calls.stats), call.op, true);
      // A client whose create got no answer may find its ephemeral node by a read, and then relies on it.
      const isOwn = stat !== NO_STAT && calls.stats.owner(stat) === connection.session.id;
      if (isOwn && !known.has(calls.stats.czxid(stat)))
        add(call, calls.stats.czxid(stat), 'create', false);
    }
    const unjournaled = writesInHistory(evidence.history).filter(
      ({ zxid }) => !known.has(Number(zxid)),
    );
    return [...writes, ...unjournaled];
  },
);

/** The reply has the final name of a sequential node. The root of a client with a chroot has another name on the disks. */
function pathOf({ request, parts, writeReplies }: Call): string | undefined {
  if (parts.length === 0) return 'path' in request ? request.path : undefined;
  const place = parts.findIndex(({ op }) => ['create', 'delete', 'setData'].includes(op));
  const path = writeReplies[place]?.path ?? parts[place]?.path;
  return path === '/' ? undefined : path;
}

/** Returns a function that finds the operation during which a call was answered. It takes the calls of a session in their order. */
function completionsIn(operations: readonly Operation[]): (call: Call) => HistoryEntry | undefined {
  const bySession = new Map<string | undefined, Operation[]>();
  for (const operation of operations.toReversed()) {
    const session = operation.completion?.session;
    const later = bySession.get(session) ?? [];
    later.push(operation);
    bySession.set(session, later);
  }
  return ({ connection, endTime }) => {
    const later = bySession.get(connection.session.id) ?? [];
    while ((later.at(-1)?.completion?.time ?? Infinity) < endTime) later.pop();
    const next = later.at(-1);
    return next !== undefined && next.invoke.time <= endTime ? next.completion : undefined;
  };
}
