/**
 * The watches of a client. A handle belongs to the program that set the watch, and is removed with it. A path
 * without handles is not set again on a new connection.
 *
 * - One-shot watches are in the same three tables as on the server and in setWatches: *data* (set by getData, and
 *   by exists on an existing node), *exist* (set by exists on a missing node) and *child*. An event uses up every
 *   handle of its path in the tables that it concerns.
 * - Persistent watches stay, and queue their events.
 * Upstream: ZKWatchManager, WatchManager.
 */
import { WatchEventType, type WatcherEvent } from '../../wire/client.ts';
import type { WatchFired, WatchHandle, WatchMode, WatchType } from './program.ts';

export type WatchKind = 'data' | 'exist' | 'child' | WatchMode;

interface Watch {
  readonly handle: WatchHandle;
  readonly kind: WatchKind;
  readonly path: string;
  /** Events that no call has received yet. */
  events: WatchFired[];
  /** The token of the call that waits for this watch. */
  waiter: number | undefined;
}

/** A watch that fired while a call was waiting for it. */
export interface AwaitedWatch {
  readonly waiter: number;
  readonly fired: WatchFired;
}

/** Path characters in one setWatches request; more go into further batches (upstream: 128 KiB). */
const BATCH_CHARACTERS = 128 * 1024;
/** Events that one persistent watch keeps for its program. One more replaces them all by `eventsMissed`. */
const MAX_EVENTS = 10_000;

export interface WatchBatch {
  readonly dataWatches: readonly string[];
  readonly existWatches: readonly string[];
  readonly childWatches: readonly string[];
  readonly persistentWatches: readonly string[];
  readonly persistentRecursiveWatches: readonly string[];
}

const fieldOf: Readonly<Record<WatchKind, keyof WatchBatch>> = {
  data: 'dataWatches',
  exist: 'existWatches',
  child: 'childWatches',
  persistent: 'persistentWatches',
  persistentRecursive: 'persistentRecursiveWatches',
};
const kinds = Object.keys(fieldOf) as readonly WatchKind[];

const concerned = new Map<number, { type: WatchFired['type']; kinds: readonly WatchKind[] }>([
  [WatchEventType.nodeCreated, { type: 'nodeCreated', kinds: ['data', 'exist', 'persistent'] }],
  [
    WatchEventType.nodeDataChanged,
    { type: 'nodeDataChanged', kinds: ['data', 'exist', 'persistent'] },
  ],
  [
    WatchEventType.nodeChildrenChanged,
    { type: 'nodeChildrenChanged', kinds: ['child', 'persistent'] },
  ],
  [
    WatchEventType.nodeDeleted,
    { type: 'nodeDeleted', kinds: ['data', 'exist', 'child', 'persistent'] },
  ],
]);

const removedBy: Readonly<Record<WatchType, readonly WatchKind[]>> = {
  children: ['child'],
  data: ['data', 'exist'],
  any: kinds,
  persistent: ['persistent'],
  persistentRecursive: ['persistentRecursive'],
};

export class WatchTable {
  readonly #watches = new Map<WatchHandle, Watch>();
  readonly #byPath: Readonly<Record<WatchKind, Map<string, Set<Watch>>>> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
    persistent: new Map(),
    persistentRecursive: new Map(),
  };
  #nextHandle = 1;

  /** Handles that are known, fired or not. */
  get size(): number {
    return this.#watches.size;
  }

  has(handle: WatchHandle): boolean {
    return this.#watches.has(handle);
  }

  /** Whether a watch on this very path can still fire. */
  isWatched(path: string): boolean {
    return kinds.some((kind) => this.#byPath[kind].has(path));
  }

  add(kind: WatchKind, asked: string): WatchHandle {
    const path = watchedPath(asked);
    const handle = this.#nextHandle++ as WatchHandle;
    const watch: Watch = { handle, kind, path, events: [], waiter: undefined };
    this.#watches.set(handle, watch);
    const table = this.#byPath[kind];
    const watches = table.get(path);
    if (watches === undefined) table.set(path, new Set([watch]));
    else watches.add(watch);
    return handle;
  }

  /**
   * Returns the next event if the watch has fired already. Otherwise notes that `waiter` waits for it. Returns
   * undefined for an unknown handle.
   */
  claim(
    handle: WatchHandle,
    waiter: number,
  ): { readonly fired: WatchFired | undefined } | undefined {
    const watch = this.#watches.get(handle);
    if (watch === undefined) return undefined;
    const fired = watch.events.shift();
    if (fired === undefined) watch.waiter = waiter;
    else if (!this.#isSet(watch) && watch.events.length === 0) this.#watches.delete(handle);
    return { fired };
  }

  /** The call no longer waits for the watch. The watch itself stays. */
  stopWaiting(handle: WatchHandle): void {
    const watch = this.#watches.get(handle);
    if (watch !== undefined) watch.waiter = undefined;
  }

  /** Returns the path of a persistent watch: the server would go on to send its events. */
  forget(handle: WatchHandle): string | undefined {
    const watch = this.#watches.get(handle);
    if (watch === undefined) return undefined;
    const isSet = this.#isSet(watch);
    this.#watches.delete(handle);
    this.#unlink(watch);
    return isSet && isPersistent(watch) ? watch.path : undefined;
  }

  /** False after a one-shot watch has fired, and after the end of a persistent one. */
  #isSet(watch: Watch): boolean {
    return this.#byPath[watch.kind].get(watch.path)?.has(watch) === true;
  }

  #unlink(watch: Watch): void {
    const table = this.#byPath[watch.kind];
    const watches = table.get(watch.path);
    if (watches?.delete(watch) === true && watches.size === 0) table.delete(watch.path);
  }

  /** Fires the watches that a server's event concerns. Returns the events for the calls that wait. */
  fire(event: WatcherEvent): readonly AwaitedWatch[] {
    const rule = concerned.get(event.type);
    if (rule === undefined) return [];
    const fired: WatchFired = { type: rule.type, path: event.path };
    const hit = rule.kinds.flatMap((kind) => this.#at(kind, event.path));
    // Servers send no NodeChildrenChanged for recursive watches: it comes for another watch of this client.
    if (rule.type !== 'nodeChildrenChanged') {
      for (const path of upwards(event.path))
        for (const watch of this.#at('persistentRecursive', path)) hit.push(watch);
    }
    return this.#fireAll(hit, () => fired, isPersistent);
  }

  /** The session is lost, so no watch can fire any more. Returns a `session` event for each call that waits. */
  fireSession(): readonly AwaitedWatch[] {
    return this.#fireAll(this.#ofKinds(kinds), ({ path }) => ({ type: 'session', path }));
  }

  /** A server has removed watches of this client. */
  removed(asked: string, type: WatchType): readonly AwaitedWatch[] {
    const path = watchedPath(asked);
    const ended = removedBy[type].flatMap((kind) => this.#at(kind, path));
    return this.#fireAll(ended, () => ({ type: 'watchRemoved', path }));
  }

  /** The client has a new connection. Servers report earlier changes to one-shot watches only. */
  reconnected(): readonly AwaitedWatch[] {
    const persistent = this.#ofKinds(['persistent', 'persistentRecursive']);
    return this.#fireAll(persistent, ({ path }) => ({ type: 'eventsMissed', path }), isPersistent);
  }

  #at(kind: WatchKind, path: string): readonly Watch[] {
    return [...(this.#byPath[kind].get(path) ?? [])];
  }

  #ofKinds(some: readonly WatchKind[]): readonly Watch[] {
    return some.flatMap((kind) => [...this.#byPath[kind].values()].flatMap((set) => [...set]));
  }

  #fireAll(
    watches: readonly Watch[],
    firedOf: (watch: Watch) => WatchFired,
    stays: (watch: Watch) => boolean = () => false,
  ): readonly AwaitedWatch[] {
    const awaited: AwaitedWatch[] = [];
    for (const watch of watches) {
      const fired = firedOf(watch);
      if (!stays(watch)) this.#unlink(watch);
      const { waiter } = watch;
      if (waiter === undefined) {
        keep(watch, fired);
        continue;
      }
      watch.waiter = undefined;
      if (!stays(watch)) this.#watches.delete(watch.handle);
      awaited.push({ waiter, fired });
    }
    return awaited;
  }

  /** Returns the watches for setWatches, in batches. */
  batches(maxCharacters = BATCH_CHARACTERS): readonly WatchBatch[] {
    const batches: Array<Record<keyof WatchBatch, string[]>> = [];
    let characters = maxCharacters;
    for (const kind of kinds) {
      for (const path of this.#byPath[kind].keys()) {
        if (characters + path.length > maxCharacters) {
          batches.push({
            dataWatches: [],
            existWatches: [],
            childWatches: [],
            persistentWatches: [],
            persistentRecursiveWatches: [],
          });
          characters = 0;
        }
        characters += path.length;
        batches.at(-1)?.[fieldOf[kind]].push(path);
      }
    }
    return batches;
  }
}

/** Servers take the empty path for the root, and report its changes under `/`. */
export const watchedPath = (path: string): string => (path === '' ? '/' : path);

function isPersistent({ kind }: Watch): boolean {
  return kind === 'persistent' || kind === 'persistentRecursive';
}

function keep(watch: Watch, fired: WatchFired): void {
  if (watch.events.length >= MAX_EVENTS) {
    watch.events = [{ type: 'eventsMissed', path: watch.path }];
  }
  watch.events.push(fired);
}

/** The path itself, its parent and so on up to the root. */
function* upwards(path: string): Generator<string> {
  for (let one = path; one !== '' && one !== '/'; one = one.slice(0, one.lastIndexOf('/'))) {
    yield one;
  }
  yield '/';
}
