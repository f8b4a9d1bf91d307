/**
 * A list of 32-bit integers for each small natural number. It replaces an array of short arrays, each of which would take
 * nearly 200 bytes. The lists are linked, and keep the order in which their items were added.
 */
import { IntList } from './int-list.ts';

/** The link after the last one of a chain. */
const END = -1;

export class Chains {
  // By owner.
  readonly #first = new IntList();
  readonly #last = new IntList();
  // By link.
  readonly #item = new IntList();
  readonly #next = new IntList();

  add(owner: number, item: number): void {
    while (this.#first.length <= owner) {
      this.#first.push(END);
      this.#last.push(END);
    }
    const link = this.#item.push(item);
    this.#next.push(END);
    if (this.#first.at(owner) === END) this.#first.set(owner, link);
    else this.#next.set(this.#last.at(owner), link);
    this.#last.set(owner, link);
  }

  has(owner: number): boolean {
    return owner < this.#first.length && this.#first.at(owner) !== END;
  }

  /** The items of one owner, as a new array. */
  of(owner: number): number[] {
    if (!this.has(owner)) return [];
    const first = this.#first.at(owner);
    const items = [this.#item.at(first)];
    for (let link = this.#next.at(first); link !== END; link = this.#next.at(link)) {
      items.push(this.#item.at(link));
    }
    return items;
  }
}
