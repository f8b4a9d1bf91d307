/**
 * Notices that the tree differs from its leader's. Equal zxids no longer mean equal histories after a quorum has lost its disks.
 * A learner then leaves, and comes back to the same leader for a snapshot. An election could make its own history win.
 */
import { LogMessage } from '../../../base/log-message.ts';
import { formatHex, type Zxid } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';

export const DIVERGED = "the tree differs from the leader's";

export class Divergence {
  readonly #context: CoreContext;
  #isFound = false;
  /** A snapshot of Apache's may hold later transactions, so the digests may differ until they first agree. */
  #mayBeFuzzy = false;
  #leftEpoch: number | undefined;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /** True until a snapshot has replaced the tree. */
  get isFound(): boolean {
    return this.#isFound;
  }

  /** `isAfterSnapshot`: the digest is certainly newer than all parts of the last snapshot. */
  compared(zxid: Zxid, isEqual: boolean, isAfterSnapshot: boolean): void {
    if (isEqual || isAfterSnapshot) this.#mayBeFuzzy = false;
    if (isEqual || this.#mayBeFuzzy) return;
    this.#context.metrics.counts.digestMismatchesCount++;
    if (this.#isFound) return;
    this.#isFound = true;
    this.#context.log('error', LogMessage.diverged, {
      zxid: formatHex(zxid),
      next: 'a learner gets the tree of its leader. It exits instead with db.autoheal=false, or the second time in an epoch. Writes that only this server had are then lost: `umpire server export` reads them from the newest directory aside.*.diverged',
    });
  }

  /**
   * True once in an epoch, so that a leader with wrong digests does not fill the disks of its learners with old histories. A learner
   * that differs and may not leave for a snapshot has to halt.
   */
  leaves(epoch: number): boolean {
    if (this.#leftEpoch === epoch || this.#context.config.healsLostData === false) return false;
    this.#leftEpoch = epoch;
    return true;
  }

  /** The promise of a new epoch has to name the true history, so the learner asks only on its return. */
  asksForSnapshot(epoch: number): boolean {
    return this.#isFound && this.#leftEpoch === epoch;
  }

  replaced(): void {
    this.#isFound = false;
    this.#mayBeFuzzy = true;
  }
}
