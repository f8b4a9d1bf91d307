/**
 * What the runs of one seed have learnt about how they must be simulated. A run that learns something is void, and begins again. Each
 * seed starts without adjustments, so its result does not depend on other seeds.
 */
import { whyNoStepper } from '../stepped/stepper.ts';

/** The watchdog waits at most so many times as long as its limit of processor time. */
const MOST_PATIENCE = 32;

export class Adjustments {
  /** The Node.js programs that run on stepped machines, by their main files. Each has the refusal that has moved it there. */
  readonly stepped = new Map<string, string>();
  /** The watchdog can only count real time, so on a busy host its limit is multiplied by this. */
  patience = 1;
  #isNew = false;

  /** Returns false if this host has no stepped machines. */
  moveToStepped(file: string, refusal: string): boolean {
    if (this.stepped.has(file)) return true;
    if (whyNoStepper() !== undefined) return false;
    this.stepped.set(file, refusal);
    this.#isNew = true;
    return true;
  }

  /** `share` is the part of its limit that a callback has used as processor time. */
  waitLonger(share: number): void {
    if (this.patience === MOST_PATIENCE) return;
    this.patience = Math.min(MOST_PATIENCE, this.patience * Math.min(8, 1.5 / share));
    this.#isNew = true;
  }

  get needsNewRun(): boolean {
    return this.#isNew;
  }

  beginRun(): void {
    this.#isNew = false;
  }
}
