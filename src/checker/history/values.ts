/**
 * Numbers for values, so that a history of a million operations is a few integer arrays. Two values have the
 * same number if they are equal as JSON; the order of an object's keys does not matter.
 */
import { HashIndex, mixed } from './hash-index.ts';
import { IntList } from './int-list.ts';
import { plainNumber } from './numbers.ts';
import { PackedLists } from './packed-lists.ts';

/** Number of a missing value, such as the answer of a crashed operation. */
export const ABSENT = 0;
/** Number of `null`. */
export const NULL = 1;

const SMALL_LIMIT = 1 << 23;
/** The first lists also stay as they were given, up to this size. So a search of a short history unpacks nothing. */
const KEPT_TOKENS = 1 << 18;
/** The texts of the first objects are kept. Those of later objects are written again when they are compared. */
const KEPT_TEXTS = 1 << 14;

/** The lists among the values. */
interface Lists {
  readonly packed: PackedLists;
  /** The id of each packed list, and the packed list of each id. */
  readonly ids: IntList;
  readonly numbers: IntList;
}

export class Values {
  readonly #list: unknown[] = [undefined, null];
  readonly #byPrimitive = new Map<unknown, number>();
  readonly #byText = new Map<string, number>();
  /** Numbers of small natural numbers, because most values in histories are small natural numbers. */
  #small = new Int32Array(256);
  #lists: Lists | undefined;
  /** The objects that are not in `#byText`, and the id of each. */
  #objects: { readonly index: HashIndex; readonly ids: IntList } | undefined;

  get size(): number {
    return this.#list.length;
  }

  at(id: number): unknown {
    const value = this.#list[id];
    const lists = this.#lists;
    if (value !== undefined || lists === undefined) return value;
    return id > NULL && id < lists.numbers.length
      ? lists.packed.at(lists.numbers.at(id))
      : undefined;
  }

  idOf(value: unknown): number {
    if (typeof value === 'number') return this.#idOfNumber(value);
    if (value === undefined) return ABSENT;
    if (value === null) return NULL;
    if (Array.isArray(value)) return this.#idOfList(value);
    if (typeof value === 'object') return this.#idOfText(value);
    if (typeof value !== 'bigint') return this.#idOfPrimitive(value);
    const plain = plainNumber(value);
    return typeof plain === 'number' ? this.#idOfNumber(plain) : this.#idOfPrimitive(plain);
  }

  #idOfPrimitive(value: unknown): number {
    const known = this.#byPrimitive.get(value);
    if (known !== undefined) return known;
    this.#byPrimitive.set(value, this.#list.length);
    return this.#list.push(value) - 1;
  }

  #idOfNumber(value: number): number {
    const isSmall = value >= 0 && value < SMALL_LIMIT && Number.isInteger(value);
    if (!isSmall) return this.#idOfPrimitive(plainNumber(value));
    if (value >= this.#small.length) this.#growSmall(value);
    const known = this.#small[value] as number;
    if (known !== 0) return known;
    this.#small[value] = this.#list.length;
    return this.#list.push(value) - 1;
  }

  #growSmall(value: number): void {
    let length = this.#small.length;
    while (length <= value) length *= 2;
    const larger = new Int32Array(length);
    larger.set(this.#small);
    this.#small = larger;
  }

  #idOfList(value: readonly unknown[]): number {
    this.#lists ??= {
      packed: new PackedLists(new Values()),
      ids: new IntList(),
      numbers: new IntList(),
    };
    const { packed, ids, numbers } = this.#lists;
    const number = packed.numberOf(value);
    if (number < ids.length) return ids.at(number);
    const id = this.#list.push(packed.tokenCount <= KEPT_TOKENS ? value : undefined) - 1;
    ids.push(id);
    while (numbers.length <= id) numbers.push(number);
    return id;
  }

  #idOfText(value: object): number {
    const text = canonicalText(value);
    const known = this.#byText.get(text);
    if (known !== undefined) return known;
    if (this.#byText.size >= KEPT_TEXTS) return this.#idOfLaterObject(value, text);
    this.#byText.set(text, this.#list.length);
    return this.#list.push(value) - 1;
  }

  #idOfLaterObject(value: object, text: string): number {
    this.#objects ??= { index: new HashIndex(), ids: new IntList() };
    const { index, ids } = this.#objects;
    let hash = 0;
    for (let at = 0; at < text.length; at++) hash = mixed(hash, text.charCodeAt(at));
    const isSame = (known: number): boolean => canonicalText(this.#list[ids.at(known)]) === text;
    const number = index.numberOf(hash, isSame);
    if (number === ids.length) ids.push(this.#list.push(value) - 1);
    return ids.at(number);
  }
}

/** True for values that JSON leaves out of an object. */
const isLeftOut = (value: unknown): boolean =>
  value === undefined || typeof value === 'function' || typeof value === 'symbol';

/** `JSON.stringify` with all digits of integers, including bigints. `parseJson` reads the result. */
export function jsonText(value: unknown, hasSortedKeys: boolean = false): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return String(plainNumber(value));
  // JSON has null for NaN and the infinities, which would make them equal. These are their names in EDN.
  if (typeof value === 'number' && hasSortedKeys) return `"${String(value).replace('inity', '')}"`;
  if (isLeftOut(value)) return 'null';
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => jsonText(item, hasSortedKeys)).join()}]`;
  if ('toJSON' in value && typeof value.toJSON === 'function') {
    return jsonText(value.toJSON(), hasSortedKeys);
  }
  // Bytes are equal whether they are in a Buffer or not.
  if (hasSortedKeys && value instanceof Uint8Array)
    return `{"data":[${value.join()}],"type":"Buffer"}`;
  const entries = Object.entries(value).filter(([, member]) => !isLeftOut(member));
  if (hasSortedKeys && entries.length === 0) requireContent(value);
  if (hasSortedKeys) entries.sort(([a], [b]) => (a < b ? -1 : 1));
  const members = entries.map(([key, member]) => {
    return `${JSON.stringify(key)}:${jsonText(member, hasSortedKeys)}`;
  });
  return `{${members.join()}}`;
}

/** The content of these is not in their JSON, so that two different ones would count as equal. */
const opaque = ['Map', 'Set', 'Promise', 'ArrayBuffer'];

function requireContent(value: object): void {
  // The name of the type also holds for objects of another context, as in Jest.
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (!opaque.includes(type)) return;
  const advice = type === 'Promise' ? 'an `await` is missing' : 'use a list or a plain object';
  throw new TypeError(`a ${type} cannot be compared as JSON: ${advice}`);
}

/** Equal values have equal texts, because the keys of objects are sorted. */
export function canonicalText(value: unknown): string {
  return isCanonical(value) ? JSON.stringify(value) : jsonText(value, true);
}

/** True for the usual values, whose canonical text `JSON.stringify` writes, and several times faster. */
function isCanonical(value: unknown): boolean {
  if (typeof value !== 'object') return typeof value === 'string' || Number.isSafeInteger(value);
  if (value === null) return true;
  if (Array.isArray(value)) return value.findIndex((item) => !isCanonical(item)) === -1;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  let before = '';
  for (const key in value) {
    if (key < before || !isCanonical((value as Record<string, unknown>)[key])) return false;
    before = key;
  }
  return true;
}

/** True if two values are equal. Objects and lists are compared by content, and NaN equals NaN. */
export function isSameValue(a: unknown, b: unknown): boolean {
  if (a === b || Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  return canonicalText(a) === canonicalText(b);
}

/** A value as text for people; `?` if it is not known. */
export function shownValue(value: unknown): string {
  return value === undefined ? '?' : jsonText(value);
}

/** Numbers for a small set of names (functions, keys). */
export class Names {
  readonly list: string[] = [];
  readonly #ids = new Map<string, number>();

  idOf(name: string): number {
    const known = this.#ids.get(name);
    if (known !== undefined) return known;
    this.#ids.set(name, this.list.length);
    return this.list.push(name) - 1;
  }

  /** Undefined if the name has no number. */
  find(name: string): number | undefined {
    return this.#ids.get(name);
  }
}
