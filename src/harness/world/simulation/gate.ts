/** Holds back one item of a node, and the later items that must not overtake it. */
import type { HeldItem } from '../../interfaces/primitives.ts';

export class Gate {
  #wanted: HeldItem | undefined;
  /** The connections or files that have an item waiting. */
  readonly #channels = new Set<unknown>();
  readonly #waiting: (() => void)[] = [];

  /** The kind of the item that waits. */
  get held(): HeldItem | undefined {
    return this.#waiting.length === 0 ? undefined : this.#wanted;
  }

  /** The next item of this kind will wait. */
  close(wanted: HeldItem): void {
    this.#wanted = wanted;
  }

  open(): void {
    this.#wanted = undefined;
    this.#channels.clear();
    for (const resume of this.#waiting.splice(0)) resume();
  }

  /** Returns true if the item has to wait. `resume` is then called when the gate opens. */
  holds(item: HeldItem | undefined, channels: readonly unknown[], resume: () => void): boolean {
    if (this.#wanted === undefined) return false;
    const isFirst = this.#waiting.length === 0 && item === this.#wanted;
    if (!isFirst && !channels.some((channel) => this.#channels.has(channel))) return false;
    for (const channel of channels) this.#channels.add(channel);
    this.#waiting.push(resume);
    return true;
  }
}
