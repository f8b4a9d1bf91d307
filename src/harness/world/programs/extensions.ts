/** Keeps apart what guests change in built-in classes, which they all share. A change is in place only while its guest runs. */

import { EventEmitter } from 'node:events';
import http from 'node:http';
import net from 'node:net';

type Key = string | symbol;
type Snapshot = Map<object, ReadonlyMap<Key, PropertyDescriptor | undefined>>;

/** A member, and its state that is not in place now. */
interface Change {
  readonly object: object;
  readonly key: Key;
  other: PropertyDescriptor | undefined;
}

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;
/** The objects whose changes belong to one guest. */
const shared = new Set<object>([Math, JSON, Reflect, Intl]);

export const isShared = (object: object): boolean => beforeRun.has(object);

export function shareClasses(...classes: readonly { readonly prototype: object }[]): void {
  for (const one of classes) shared.add(one).add(one.prototype);
}

shareClasses(
  ...[Object, Function, Array, String, Number, Boolean, BigInt, Symbol, RegExp, Promise],
  ...[Error, TypeError, RangeError, SyntaxError, AggregateError, Map, Set, WeakMap, WeakSet],
  ...[ArrayBuffer, DataView, Uint8Array, Object.getPrototypeOf(Uint8Array), Buffer],
  ...[URL, URLSearchParams, EventEmitter, EventTarget, AbortSignal],
  ...[net.Socket, net.Server, http.Server, http.Agent, http.IncomingMessage, http.ServerResponse],
);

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
    for (const key of ownKeys(object))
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

let beforeRun: Snapshot = new Map();

/** From now on, the changes of these objects end with each run. */
export function track(objects: Iterable<object>): void {
  for (const [object, members] of snapshot([...objects].filter((one) => !beforeRun.has(one))))
    beforeRun.set(object, members);
}

/** Call it before a run. The result undoes the changes that no guest has taken with it. */
export function trackClasses(others: Iterable<object>): () => void {
  beforeRun = snapshot(beforeRun.keys());
  track([...shared, ...others]);
  return () => swap(changesSince(beforeRun));
}

/** The changes of one guest. */
export class Extensions {
  readonly #changes: Change[] = [];
  #before: Snapshot | undefined;

  enter(): void {
    swap(this.#changes);
  }

  /** Looks for changes in the rest of this callback. That is too slow to do for every callback. */
  watch(): void {
    this.#before ??= snapshot(shared);
  }

  leave(): void {
    if (this.#before !== undefined) {
      const isNew = ({ object, key }: Change): boolean =>
        !this.#changes.some((known) => known.object === object && known.key === key);
      this.#changes.push(...changesSince(this.#before).filter(isNew));
      this.#before = undefined;
    }
    swap(this.#changes);
  }
}
