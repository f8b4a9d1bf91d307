/** The note about sessions that a database keeps for nodes that have lost their power. */
import type { Orphan } from '../../harness/interfaces/group.ts';

export interface Remedies {
  /** Sentences that name the setting which ends such sessions. */
  readonly ofSessions: string;
  /** A setting that ends only those with an open transaction. */
  readonly ofTransactions?: string;
}

export function orphanNoteOf(
  orphans: readonly Orphan[],
  maxConnections: number,
  { ofSessions, ofTransactions }: Remedies,
): string | undefined {
  const other = ofTransactions ? `. ${ofTransactions} also frees the locks of a transaction` : '';
  if (orphans.some(({ holdsLocks }) => holdsLocks))
    return `still keeps the locks of a node that lost its power. ${ofSessions}${other}`;
  if (orphans.length < maxConnections / 2) return undefined;
  return `still keeps ${orphans.length} of its ${maxConnections} connections for nodes that lost their power. ${ofSessions}`;
}
