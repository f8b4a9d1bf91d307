/** Keeps apart what guests change in built-in classes, which they all share. A change is in place only while its guest runs. */

type Key = string | symbol;
type Snapshot = Map<object, ReadonlyMap<Key, PropertyDescriptor | undefined>>;

/** A member, and its state that is not in place now. */
interface Change {
  readonly object: object;
  readonly key: Key;
  other: PropertyDescriptor | undefined;
}

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;
/** The objects that all guests share, as they were before the run. */
let beforeRun: Snapshot = new Map();

export const isShared = (object: object): boolean => beforeRun.has(object);

const snapshot = (objects: Iterable<object>): Snapshot =>
  new Map(
    Array.from(objects, (object) => [
      object,
      new Map(ownKeys(object).map((key) => [key, getOwnPropertyDescriptor(object, key)])),
    ]),
  );

function changesSince(before: Snapshot): Change[] {
  const changes: Change[] = [];
  for (const [object, members] of before) {
    // `global-object.ts` keeps new globals apart.
    for (const key of object === globalThis ? [] : ownKeys(object))
      if (!members.has(key)) changes.push({ object, key, other: undefined });
    for (const [key, other] of members) {
      const now = getOwnPropertyDescriptor(object, key);
      const isSame =
        Object.is(now?.value, other?.value) &&
        now?.get === other?.get &&
        now?.writable === other?.writable;
      if (!isSame) changes.push({ object, key, other });
    }
  }
  return changes;
}

function swap(changes: readonly Change[]): void {
  for (const change of changes) {
    const { object, key, other } = change;
    change.other = getOwnPropertyDescriptor(object, key);
    if (other === undefined) deleteProperty(object, key);
    else defineProperty(object, key, other);
  }
}

/** From now on, the changes of these objects belong to one guest. */
export function track(objects: Iterable<object>): void {
  for (const [object, members] of snapshot([...objects].filter((one) => !beforeRun.has(one))))
    beforeRun.set(object, members);
}

function describe({ object, key }: Change): string {
  const { constructor: owner } = object;
  if (typeof object === 'function') return `${object.name}.${String(key)}`;
  if (owner?.prototype === object) return `${owner.name}.prototype.${String(key)}`;
  return `the member ${String(key)} of a built-in object`;
}

/** Call it before a run. The result undoes the changes that no guest has taken with it, and names them, because they reached all guests. */
export function trackClasses(objects: Iterable<object>): () => string[] {
  beforeRun = snapshot(new Set([...beforeRun.keys(), ...objects]));
  return () => {
    const changes = changesSince(beforeRun);
    // Node replaces some getters by their values at the first use.
    const ofGuests = changes.filter(({ other }) => other?.get === undefined);
    swap(changes);
    return ofGuests.map(describe);
  };
}

/** Further state of Node that belongs to the running guest. */
interface Around {
  enter(): void;
  leave(): void;
}

const arounds = new Set<Around>();

/** Returns the function that ends it. */
export function aroundCallbacks(around: Around): () => void {
  arounds.add(around);
  return () => arounds.delete(around);
}

/** An assignment to a member of a class, in a line that it does not begin. It may be in a function that runs later. */
const NESTED_ASSIGNMENT =
  /(?<=[^\n\w$.])([A-Z]\w+)(\.prototype)?(?:\.\w+|\[[^\]\n]+\]) *(?:\?\?|\|\|)?=(?!=)/g;

/** The global classes and their prototypes that a module may change after it has loaded. */
export function changedLater(source: string): object[] {
  return Array.from(source.matchAll(NESTED_ASSIGNMENT), ([, name = '', isOfPrototype]) => {
    const { value } = getOwnPropertyDescriptor(globalThis, name) ?? {};
    const Class = name === 'Date' ? Date.prototype.constructor : value;
    return isOfPrototype ? Class?.prototype : Class;
  }).filter(isShared);
}

/** The changes of one guest. */
export class Extensions {
  readonly #changes: Change[] = [];
  /** These are watched in every callback. */
  readonly #followed = new Set<object>();
  #before: Snapshot = new Map();

  enter(): void {
    swap(this.#changes);
    for (const around of arounds) around.enter();
    if (this.#followed.size > 0) this.watch(this.#followed);
  }

  /** Looks for changes in the rest of this callback. For all objects that is too slow to do in every callback. */
  watch(objects?: Iterable<object>): void {
    if (this.#before.size === beforeRun.size) return;
    const unwatched = [...(objects ?? beforeRun.keys())].filter((one) => !this.#before.has(one));
    for (const [object, members] of snapshot(unwatched)) this.#before.set(object, members);
  }

  follow(objects: readonly object[]): void {
    for (const object of objects) this.#followed.add(object);
  }

  leave(): void {
    for (const around of arounds) around.leave();
    if (this.#before.size > 0) {
      const isNew = ({ object, key }: Change): boolean =>
        !this.#changes.some((known) => known.object === object && known.key === key);
      this.#changes.push(...changesSince(this.#before).filter(isNew));
      this.#before = new Map();
    }
    swap(this.#changes);
  }
}
