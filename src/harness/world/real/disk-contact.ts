/** Decides from the counters of a node's disk whether the faults of that disk have met the node's program. */

import type { DiskFailure, Injection } from '../../interfaces/world.ts';
import type { DiskUse } from '../fuse/commands.ts';

const calls: Readonly<Record<DiskFailure, string>> = {
  full: 'create or extend',
  write: 'write',
  flush: 'flush',
};
const PREALLOCATED =
  'A program that preallocates its files notices a full disk only when they are used up. ';
const ADVICE = 'Keep the state in that folder, or aim the fault at a node that has state';

export class DiskContact {
  /** By action: why its last injection has not met the program, and what to do. */
  readonly unmet = new Map<Injection['action'], string>();
  readonly #server: string;
  #use: DiskUse = { writes: 0, refusals: 0, slowFlushes: 0 };
  #atStart = this.#use;
  #writesBeforeWorkload: number | undefined;
  #hasWorked = false;

  constructor(node: number) {
    this.#server = `server ${node}`;
  }

  /** The node was shown an error in its present life. */
  get wasRefused(): boolean {
    return this.#use.refusals > this.#atStart.refusals;
  }

  get hasWorked(): boolean {
    return this.#hasWorked;
  }

  /** All other members rely on the counters that were given last. */
  update(use: DiskUse): void {
    if (use.refusals > this.#use.refusals) this.unmet.delete('fail-disk');
    if (use.slowFlushes > this.#use.slowFlushes) this.unmet.delete('slow-disk');
    // Each start writes again what the first one did, such as a pid file. Only further writes are work.
    this.#hasWorked ||=
      use.writes - this.#atStart.writes > (this.#writesBeforeWorkload ?? Infinity);
    this.#use = use;
  }

  beginWorkload(): void {
    this.#writesBeforeWorkload = this.#use.writes;
  }

  beginLife(): void {
    this.#atStart = this.#use;
  }

  /** From now on the disk fails or delays these calls. */
  awaitCall(action: 'fail-disk' | 'slow-disk', call: DiskFailure): void {
    this.unmet.set(
      action,
      `${this.#server} did not ${calls[call]} a file below data/ during the fault. ${call === 'full' ? PREALLOCATED : ''}If it does so seldom, raise --fault-length; if never, name only the other faults in --nemesis`,
    );
  }

  struckFiles(action: 'power-loss' | 'damage'): void {
    if (this.#hasWorked) this.unmet.delete(action);
    else
      this.unmet.set(
        action,
        `${this.#server} had written nothing below data/ for the workload. ${ADVICE}`,
      );
  }

  foundNothingToDamage(file: string): void {
    const rest =
      file === ''
        ? `. ${ADVICE}`
        : ` in a file whose path contains "${file}". Correct \`file\`, or inject the fault later`;
    this.unmet.set('damage', `${this.#server} has no data below data/ to damage${rest}`);
  }
}
