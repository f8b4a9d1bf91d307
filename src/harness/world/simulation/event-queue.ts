/**
 * The one queue of a simulated world: what happens next, by time (integer microseconds) and then by the
 * order in which it was asked for. A cancelled entry stays until it comes up and is then skipped.
 */
import { Heap } from '../../../base/heap.ts';

export interface Scheduled {
  cancel(): void;
}

class Entry implements Scheduled {
  readonly timeUs: number;
  readonly sequence: number;
  action: (() => void) | undefined;

  constructor(timeUs: number, sequence: number, action: () => void) {
    this.timeUs = timeUs;
    this.sequence = sequence;
    this.action = action;
  }

  cancel(): void {
    this.action = undefined;
  }
}

const inOrder = (a: Entry, b: Entry): number => a.timeUs - b.timeUs || a.sequence - b.sequence;

export class EventQueue {
  #heap = new Heap(inOrder);
  #sequence = 0;
  #nowUs = 0;

  get nowUs(): number {
    return this.#nowUs;
  }

  /** How many actions have been scheduled so far. */
  get scheduledCount(): number {
    return this.#sequence;
  }

  get size(): number {
    return this.#heap.size;
  }

  /** A time in the past means now. A time between two microseconds means the later one. */
  at(timeUs: number, action: () => void): Scheduled {
    const entry = new Entry(Math.max(Math.ceil(timeUs), this.#nowUs), this.#sequence++, action);
    this.#heap.push(entry);
    return entry;
  }

  after(delayUs: number, action: () => void): Scheduled {
    return this.at(this.#nowUs + delayUs, action);
  }

  /** The time of the next action, or `Infinity`. */
  nextUs(): number {
    return this.#next()?.timeUs ?? Infinity;
  }

  /**
   * Takes the next action that is due by `untilUs` and moves time to it. If there is none, returns undefined and moves
   * time to `untilUs`.
   */
  take(untilUs = Infinity): (() => void) | undefined {
    const entry = this.#next();
    if (entry === undefined || entry.timeUs > untilUs) {
      if (untilUs !== Infinity) this.#nowUs = Math.max(untilUs, this.#nowUs);
      return undefined;
    }
    this.#heap.pop();
    this.#nowUs = entry.timeUs;
    return entry.action;
  }

  #next(): Entry | undefined {
    for (;;) {
      const entry = this.#heap.peek();
      if (entry === undefined || entry.action !== undefined) return entry;
      this.#heap.pop();
    }
  }

  clear(): void {
    this.#heap = new Heap(inOrder);
  }
}
