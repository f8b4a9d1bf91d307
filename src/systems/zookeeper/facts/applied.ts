/**
 * Selects the applied transactions that are final. A learner that is being synchronized already applies its
 * leader's transactions, although the leader is not established yet. If that leader fails, the ensemble may
 * continue without those transactions; no client was served from them. They are final once the learner is
 * activated (UPTODATE), because then a quorum has them on its disks.
 */
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { rolesIn } from './terms.ts';

export type AppliedEvent = Extract<ProtocolEvent, { act: 'TxnApplied' }>;

/** The events of one node, in its own order. */
export function* standingApplications(
  sequence: readonly ProtocolEvent[],
): Generator<AppliedEvent, void> {
  for (const role of rolesIn(sequence)) {
    const isActivated = role.some(({ act }) => act === 'LearnerActivated');
    for (const event of role) {
      if (event.act === 'SyncReceived' && !isActivated) break;
      if (event.act === 'TxnApplied') yield event;
    }
  }
}
