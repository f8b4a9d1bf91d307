/**
 * Brings learners up to date: from the window in memory, from the log, or by a snapshot. Only one snapshot view can be open at
 * a time, so learners may have to wait for it.
 * Upstream: LearnerHandler.syncFollower.
 */
import type { CoreContext } from '../context/context.ts';
import type { Replica } from '../replica/replica.ts';
import type { LearnerHandler } from './learner-handler.ts';
import { chooseSync, isBefore, withHistory } from './sync-choice.ts';

/** The packets that follow the history of the leader. */
export type SyncEnd = Pick<
  Parameters<LearnerHandler['synchronize']>[0],
  'outstanding' | 'newLeader'
>;

/** The server whose history learners get. */
export interface SyncSource {
  /** False if the learner must wait. Then the source begins its synchronization again. */
  mayBegin(handler: LearnerHandler): boolean;
  /**
   * Called in the step in which the history of a learner is queued. From then on the learner has to get all new
   * transactions.
   */
  begin(handler: LearnerHandler): SyncEnd;
}

const TIMER = 'learners/snapshots';

export class LearnerSync {
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #source: SyncSource;
  /** Learners that wait for a snapshot. */
  readonly #waiting: LearnerHandler[] = [];
  #isSnapshotOpen = false;
  #isStopped = false;

  constructor(context: CoreContext, replica: Replica, source: SyncSource) {
    this.#context = context;
    this.#replica = replica;
    this.#source = source;
  }

  synchronize(handler: LearnerHandler): void {
    if (!this.#source.mayBegin(handler)) return;
    const { committedLog, lastProcessed, database } = this.#replica;
    const window = committedLog.entries;
    const { history = [], lastZxid } = handler;
    const choice = chooseSync(lastZxid, withHistory(history, window), lastProcessed);
    if (choice.mode === 'SNAP' && isBefore(lastZxid, window) && this.#readHistory(handler)) return;
    if (choice.mode === 'SNAP' && (this.#isSnapshotOpen || database.isSnapshotOpen)) {
      this.#waiting.push(handler);
      this.#retry();
      return;
    }
    const snapshot = choice.mode === 'SNAP' ? database.openSnapshot() : undefined;
    if (snapshot !== undefined) this.#isSnapshotOpen = true;
    handler.synchronize({
      choice,
      digest: database.treeDigest,
      windowStart: committedLog.isLimitedByBytes ? window[0]?.zxid : undefined,
      snapshot,
      ...this.#source.begin(handler),
      onSnapshotSent: () => {
        // The timer starts the next learner. At this moment it could miss a commit that is under way.
        snapshot?.close();
        this.#isSnapshotOpen = false;
      },
    });
  }

  /** Looks once in the log for transactions that the learner lacks, and then chooses again. False if that cannot help. */
  #readHistory(handler: LearnerHandler): boolean {
    const { snapshotSizeFactor } = this.#context.config;
    if (handler.history !== undefined || snapshotSizeFactor < 0) return false;
    this.#replica.storage.readHistory(handler.lastZxid, (txns) => {
      handler.history = txns;
      if (!handler.isClosed && !this.#isStopped) this.synchronize(handler);
    });
    return true;
  }

  #next(): void {
    let next = this.#waiting.shift();
    while (next?.isClosed === true) next = this.#waiting.shift();
    if (next !== undefined) this.synchronize(next);
  }

  /** The view may also be in use because this server is writing its own snapshot to disk. So try again later. */
  #retry(): void {
    this.#context.setTimer(TIMER, this.#context.config.tickTimeMs / 10, () => {
      if (this.#isStopped) return;
      if (!this.#isSnapshotOpen && !this.#replica.database.isSnapshotOpen) this.#next();
      if (this.#waiting.length > 0) this.#retry();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#context.cancelTimer(TIMER);
  }
}
