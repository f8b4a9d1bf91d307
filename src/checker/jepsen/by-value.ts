/** A map whose keys are compared by content, as with `nameOf`. It builds no name for an integer, which most keys are. */
import { nameOf } from './elements.ts';

const SHORT_INTEGER = /^-?\d{1,15}$/;

/** Equal values have equal short names. In a text, a short name reads as the result of `nameOf`. */
export type ShortName = number | string;

export function shortNameOf(value: unknown): ShortName {
  if (Number.isInteger(value) && Math.abs(value as number) < 1e15) return value as number;
  const name = nameOf(value);
  return typeof value !== 'string' && SHORT_INTEGER.test(name) ? Number(name) : name;
}

export class ByValue<Item> {
  readonly #items = new Map<ShortName, Item>();

  get(value: unknown): Item | undefined {
    return this.#items.get(shortNameOf(value));
  }

  set(value: unknown, item: Item): void {
    this.#items.set(shortNameOf(value), item);
  }

  /** In the order in which they were first set. */
  values(): IterableIterator<Item> {
    return this.#items.values();
  }
}
