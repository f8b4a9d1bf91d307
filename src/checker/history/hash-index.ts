/**
 * Finds items by their hash, for a table that stores the items itself and numbers them from 0 upward. It takes a fraction of
 * the memory of a Map, and needs no text or object as a key.
 */
export class HashIndex {
  #count = 0;
  /** Linear probing. Each slot has a hash, and the number of an item plus 1. */
  #slots = new Int32Array(16);

  /** The number of the item for which `isSame` holds. If there is none, the caller must store its item under the new number. */
  numberOf(hash: number, isSame: (number: number) => boolean): number {
    const slots = this.#slots;
    const mask = slots.length - 2;
    let slot = hash & mask;
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const known = (slots[slot + 1] as number) - 1;
      if (slots[slot] === hash && isSame(known)) return known;
    }
    const added = this.#count++;
    slots[slot] = hash;
    slots[slot + 1] = added + 1;
    if (3 * added > slots.length) this.#grow();
    return added;
  }

  #grow(): void {
    const old = this.#slots;
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let slot = (old[from] as number) & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[from] as number;
      slots[slot + 1] = old[from + 1] as number;
    }
    this.#slots = slots;
  }
}

/** Adds an integer to a hash. The hash of nothing is 0. */
export function mixed(hash: number, item: number): number {
  const product = Math.imul(hash ^ item, 0x9e3779b1);
  return product ^ (product >>> 15);
}
