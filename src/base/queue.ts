/**
 * First in, first out, in constant time on average. `shift` of an array may copy all other entries.
 * The package `denque` is not used, because it has had no release since 2022.
 */
export class Queue<T> {
  /** The places before `#head` are empty. `shift` cuts them off when they are half of the array. */
  #entries: Array<T | undefined> = [];
  #head = 0;

  get length(): number {
    return this.#entries.length - this.#head;
  }

  /** Returns the entry at `index`, where 0 is the oldest one. Returns undefined if the queue has no such entry. */
  at(index: number): T | undefined {
    return index >= 0 && index < this.length ? this.#entries[this.#head + index] : undefined;
  }

  push(entry: T): void {
    this.#entries.push(entry);
  }

  /** Removes the oldest entry and returns it. Returns undefined if the queue is empty. */
  shift(): T | undefined {
    if (this.length === 0) return undefined;
    const entry = this.#entries[this.#head];
    this.#entries[this.#head++] = undefined;
    if (this.#head >= this.length) {
      this.#entries = this.#entries.slice(this.#head);
      this.#head = 0;
    }
    return entry;
  }

  /** A copy of the entries, oldest first. */
  all(): T[] {
    return this.#entries.slice(this.#head) as T[];
  }
}
