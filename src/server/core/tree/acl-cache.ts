/**
 * ACL lists, each stored once and named by a number, with counted uses. The numbers appear in
 * snapshots. -1 stands for world:anyone:ALL of the nodes that exist from the start and is never in
 * the map.
 * Upstream: ReferenceCountedACLCache.
 */
import { type Acl, OPEN_ACL } from '../../../wire/client.ts';
import { type MapKey, mapKey } from './map-key.ts';

export const OPEN_ACL_KEY = -1n;

/**
 * Grants nothing: stands in for a list that a snapshot names but doesn't hold, until replay repairs
 * it.
 */
const CLOSED_ACL: readonly Acl[] = [{ perms: 0, id: { scheme: 'world', id: 'anyone' } }];

interface Entry {
  readonly key: bigint;
  readonly acl: readonly Acl[];
  readonly text: MapKey;
  uses: number;
}

export class AclCache {
  readonly #byKey = new Map<bigint, Entry>();
  readonly #byText = new Map<MapKey, Entry>();
  #lastKey = 0n;
  /** The list that was asked for last. Most nodes have the same one. */
  #recent: Entry | undefined;

  get size(): number {
    return this.#byKey.size;
  }

  /** The key of a list, with one use more. */
  intern(acl: readonly Acl[]): bigint {
    const recent = this.#recent;
    if (recent !== undefined && isSameAcl(recent.acl, acl)) {
      recent.uses++;
      return recent.key;
    }
    const text = aclText(acl);
    let entry = this.#byText.get(text);
    if (entry === undefined) {
      this.#lastKey++;
      entry = entryOf(this.#lastKey, acl, text);
      this.#byKey.set(entry.key, entry);
      this.#byText.set(text, entry);
    }
    entry.uses++;
    this.#recent = entry;
    return entry.key;
  }

  get(key: bigint): readonly Acl[] {
    if (this.#recent?.key === key) return this.#recent.acl;
    if (key === OPEN_ACL_KEY) return OPEN_ACL;
    const entry = this.#byKey.get(key);
    if (entry === undefined) return CLOSED_ACL;
    this.#recent = entry;
    return entry.acl;
  }

  release(key: bigint): void {
    const entry = this.#byKey.get(key);
    if (entry === undefined) return;
    entry.uses--;
    if (entry.uses > 0) return;
    this.#byKey.delete(key);
    if (this.#recent === entry) this.#recent = undefined;
    if (this.#byText.get(entry.text) === entry) this.#byText.delete(entry.text);
  }

  /** An entry of a snapshot; unused until a node claims it. */
  load(key: bigint, acl: readonly Acl[]): void {
    if (key === OPEN_ACL_KEY || this.#byKey.has(key)) return;
    const entry = entryOf(key, acl, aclText(acl));
    this.#byKey.set(key, entry);
    if (!this.#byText.has(entry.text)) this.#byText.set(entry.text, entry);
    if (key > this.#lastKey) this.#lastKey = key;
  }

  /** A loaded node uses `key`. A fuzzy snapshot may name keys that were made after its map was written. */
  claim(key: bigint): void {
    if (key === OPEN_ACL_KEY) return;
    if (this.#recent?.key !== key) {
      this.load(key, CLOSED_ACL);
      this.#recent = this.#byKey.get(key) as Entry;
    }
    this.#recent.uses++;
  }

  /** Drops what no loaded node uses. */
  purge(): void {
    for (const entry of [...this.#byKey.values()]) if (entry.uses === 0) this.release(entry.key);
  }

  /** The lists that nodes use, not counting one use of `exceptKey`. */
  inUse(exceptKey: bigint | undefined): (readonly Acl[])[] {
    const used = [...this.#byKey.values()].filter(({ key, uses }) => key !== exceptKey || uses > 1);
    return used.map(({ acl }) => acl);
  }

  entries(): Array<readonly [key: bigint, acl: readonly Acl[]]> {
    return Array.from(this.#byKey.values(), ({ key, acl }) => [key, acl] as const);
  }
}

/** The usual list is kept as `OPEN_ACL` itself, which `isPermitted` need not read. */
function entryOf(key: bigint, acl: readonly Acl[], text: MapKey): Entry {
  return { key, acl: isSameAcl(acl, OPEN_ACL) ? OPEN_ACL : acl, text, uses: 0 };
}

export function isSameAcl(one: readonly Acl[], other: readonly Acl[]): boolean {
  if (one === other) return true;
  if (one.length !== other.length) return false;
  for (let index = 0; index < one.length; index++) {
    const { perms, id } = one[index] as Acl;
    const entry = other[index] as Acl;
    if (perms !== entry.perms || id.scheme !== entry.id.scheme || id.id !== entry.id.id)
      return false;
  }
  return true;
}

/** Lists are equal when their entries are, in order. */
function aclText(acl: readonly Acl[]): MapKey {
  return mapKey(JSON.stringify(acl.map(({ perms, id }) => [perms, id.scheme, id.id])));
}
