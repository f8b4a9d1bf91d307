/**
 * A set of nested lists, stored as integers. A transaction takes a tenth of the memory that its arrays and its JSON
 * text would take.
 *
 * A list is the token of its length, followed by the tokens of its items. A token is a small natural number itself,
 * `-1 - 2 * length` at the beginning of a list, and `-2 - 2 * id` for any other item.
 */
import { HashIndex, mixed } from './hash-index.ts';
import { IntList } from './int-list.ts';

/** Numbers for the items that are neither lists nor small natural numbers. */
export interface Items {
  idOf(item: unknown): number;
  at(id: number): unknown;
}

const MAX_PAGE_TOKENS = 1 << 20;

export class PackedLists {
  /** Tokens of all lists together. */
  tokenCount = 0;
  readonly #items: Items;
  /** A list lies in one page, so that growth copies nothing. */
  readonly #pages: Int32Array[] = [new Int32Array(16)];
  #used = 0;
  // By list.
  readonly #page = new IntList();
  readonly #begin = new IntList();
  readonly #index = new HashIndex();
  /** The list that is being looked up. */
  readonly #tokens = new IntList();
  /** The next token to unpack. */
  #cursor = 0;

  constructor(items: Items) {
    this.#items = items;
  }

  get count(): number {
    return this.#begin.length;
  }

  /** Equal lists get the same number. New lists are numbered from 0 upward. */
  numberOf(list: readonly unknown[]): number {
    const tokens = this.#tokens;
    tokens.length = 0;
    this.#pack(list);
    let hash = 0;
    for (let at = 0; at < tokens.length; at++) hash = mixed(hash, tokens.at(at));
    const number = this.#index.numberOf(hash, (known) => this.#isSame(known));
    if (number === this.count) this.#store();
    return number;
  }

  /** A new copy of a list. */
  at(number: number): unknown {
    this.#cursor = this.#begin.at(number);
    return this.#unpack(this.#pages[this.#page.at(number)] as Int32Array);
  }

  #pack(list: readonly unknown[]): void {
    const tokens = this.#tokens;
    tokens.push(-1 - 2 * list.length);
    for (let at = 0; at < list.length; at++) {
      const item = list[at];
      if (isSmall(item)) tokens.push(item);
      else if (Array.isArray(item)) this.#pack(item);
      else if (typeof item === 'bigint' && isSmall(Number(item))) tokens.push(Number(item));
      else tokens.push(-2 - 2 * this.#items.idOf(item ?? null));
    }
  }

  #unpack(page: Int32Array): unknown[] {
    const list: unknown[] = new Array(~(page[this.#cursor++] as number) >> 1);
    for (let at = 0; at < list.length; at++) {
      const token = page[this.#cursor] as number;
      if (token < 0 && (token & 1) === 1) {
        list[at] = this.#unpack(page);
      } else {
        list[at] = token >= 0 ? token : this.#items.at(~token >> 1);
        this.#cursor++;
      }
    }
    return list;
  }

  /** The tokens of a list are never the beginning of another list's tokens, so the lengths need no comparison. */
  #isSame(number: number): boolean {
    const page = this.#pages[this.#page.at(number)] as Int32Array;
    const begin = this.#begin.at(number);
    for (let at = 0; at < this.#tokens.length; at++) {
      if (page[begin + at] !== this.#tokens.at(at)) return false;
    }
    return true;
  }

  #store(): void {
    const tokens = this.#tokens;
    let page = this.#pages[this.#pages.length - 1] as Int32Array;
    if (this.#used + tokens.length > page.length) {
      page = new Int32Array(Math.max(tokens.length, Math.min(8 * page.length, MAX_PAGE_TOKENS)));
      this.#pages.push(page);
      this.#used = 0;
    }
    const begin = this.#used;
    for (let at = 0; at < tokens.length; at++) page[begin + at] = tokens.at(at);
    this.#used += tokens.length;
    this.tokenCount += tokens.length;
    this.#page.push(this.#pages.length - 1);
    this.#begin.push(begin);
  }
}

const isSmall = (item: unknown): item is number =>
  typeof item === 'number' && item >= 0 && (item | 0) === item;
