/** Values over time: each one holds from its time until the next one begins. */
import { firstIndex } from '../base/search.ts';

export class Track<T> {
  readonly #times: number[] = [];
  readonly #values: T[] = [];

  /** `atUs` must not be before the newest time. */
  add(atUs: number, value: T): void {
    this.#times.push(atUs);
    this.#values.push(value);
  }

  get latest(): T | undefined {
    return this.#values.at(-1);
  }

  /** The value that held at `atUs`; undefined before the first one. */
  at(atUs: number): T | undefined {
    return this.#values[this.countUntil(atUs) - 1];
  }

  /** Values that began after `fromUs` and at `toUs` at the latest. */
  between(fromUs: number, toUs: number): readonly T[] {
    return this.#values.slice(this.countUntil(fromUs), this.countUntil(toUs));
  }

  /** The number of values that began at `atUs` or earlier. */
  countUntil(atUs: number): number {
    return firstIndex(this.#times.length, (at) => (this.#times[at] as number) > atUs);
  }
}
