/** The reads at the end of a run. Each shows what one replica has after it had time to catch up. */
import type { Operation } from '../history.ts';
import { clientOf, type Findings } from '../report.ts';
import { isOk } from './elements.ts';

/** The ids that the harness gives to final operations. A combined workload puts the name of its part in front. */
const FINAL_ID = /(^|\.)final/;

export const isMarkedFinal = ({ invoke }: Operation): boolean =>
  invoke.op !== undefined && FINAL_ID.test(invoke.op);

export const nodeOf = ({ invoke, completion }: Operation): number | undefined =>
  completion?.node ?? invoke.node;

/** The node as the history names it. */
export const nodeNameOf = (read: Operation): string | undefined =>
  read.completion?.nodeName ?? read.invoke.nodeName ?? nodeOf(read)?.toString();

/** `node 2`, or the client if the history has no nodes. */
export function replicaOf(read: Operation): string {
  const node = nodeNameOf(read);
  return node === undefined ? clientOf(read.invoke) : `node ${node}`;
}

/**
 * The final reads that count: the last answered one of each replica, because a replica may be read again while it
 * catches up. A replica may refuse its final reads. If no replica answers, the verdict is left open.
 */
export function answeredFinalReads(
  findings: Findings,
  finalReads: readonly Operation[],
): readonly Operation[] {
  const answered = new Map(finalReads.filter(isOk).map((read) => [replicaOf(read), read]));
  const silent = new Set(finalReads.map(replicaOf)).size - answered.size;
  if (silent > 0) findings.count('replicas that answered no final read', silent);
  if (silent > 0 && answered.size === 0) {
    findings.leaveOpen('no final read succeeded, so lost data would go undetected');
  }
  return [...answered.values()];
}
