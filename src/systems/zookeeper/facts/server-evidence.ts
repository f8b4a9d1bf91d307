/** The part of the evidence that another harness can collect too. */
import type { QuorumRule } from '../../../base/quorum-rule.ts';
import type { Evidence } from './evidence.ts';

/** The evidence for checks of servers: the clients' history and journal, the servers' events, and the servers' disks. */
export interface ServerEvidence
  extends Pick<Evidence, 'history' | 'sessions' | 'events' | 'disks'>,
    Partial<Pick<Evidence, 'plan' | 'isSimulated' | 'faults' | 'reports' | 'snapshots'>> {
  /** The quorums at the start. Default: those of the plan, or a majority of the servers. */
  readonly rule?: QuorumRule | undefined;
}
