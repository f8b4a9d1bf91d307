/** Run directories whose `writeEvidence` also stores the journal of ZooKeeper's sessions. */
import type { Evidence } from '../../harness/interfaces/evidence.ts';
import * as current from '../../harness/store/store.ts';
import type { JournalRecord } from '../../systems/zookeeper/contract/journal/journal.ts';
import { formatRecord } from '../../systems/zookeeper/contract/journal/journal-format.ts';

/** The files of one stored run. */
export class RunDirectory extends current.RunDirectory {
  /** Passing `sessions` here is deprecated: use `writeSessions`, whose journal is never replaced. */
  override writeEvidence(evidence: Pick<Evidence, 'history' | 'events' | 'sessions'>): void {
    super.writeEvidence(evidence);
    const { sessions } = evidence;
    if (sessions === undefined || this.readSessions() !== undefined) return;
    this.writeSessions(sessions.map((record) => formatRecord(record as JournalRecord)));
  }
}

/** Makes the directory of a new run and points `latest` at it. */
export function createRunDirectory(
  ...args: Parameters<typeof current.createRunDirectory>
): RunDirectory {
  return new RunDirectory(current.createRunDirectory(...args).path);
}
