/**
 * Watches of this server's connections, in two tables: *data* (set by getData and exists) and *child* (set
 * by getChildren).
 * - A standard watch fires once.
 * - A persistent watch stays, and is in both tables.
 * - A recursive watch stays, and is in the data table. It fires for changes in the whole subtree, but never
 *   as NodeChildrenChanged.
 *
 * One connection may have several modes on one path. The root is "/".
 * Upstream: WatchManager, WatchStats, DataTree (its calls of triggerWatch).
 */

import type { ConnectionId } from '../../../base/core.ts';
import { TransientMap } from '../../../base/transient-map.ts';
import {
  type Acl,
  type Id,
  Permission,
  WatchEventType,
  WatcherType,
} from '../../../wire/client.ts';
import { isPermitted } from '../access/acl.ts';
import type { Holdings } from '../context/holdings.ts';
import { clientPath, parentPath } from '../tree/path.ts';
import type { WatchTrigger } from '../tree/watch-trigger.ts';

export type WatchTable = 'data' | 'child';

/** Bits of what one connection holds on one path in one table. */
const Mode = { standard: 1, persistent: 2, recursive: 4 } as const;
const ALL_MODES = 7;

export interface FiredWatch {
  readonly connection: ConnectionId;
  /** WatchEventType. */
  readonly type: number;
  readonly path: string;
}

type Holders = Map<ConnectionId, number>;
type Authinfo = (connection: ConnectionId) => readonly Id[];

const noConnections: ReadonlySet<ConnectionId> = new Set();

export class WatchManager {
  readonly #tables: Readonly<Record<WatchTable, TransientMap<string, Holders>>> = {
    data: new TransientMap(),
    child: new TransientMap(),
  };
  /** An entry stays until its connection ends, because a client often sets a watch again that has fired. */
  readonly #paths = new TransientMap<ConnectionId, Readonly<Record<WatchTable, Set<string>>>>();
  /** Recursive watches in existence; without any, ancestors need no look. */
  #recursiveCount = 0;
  #count = 0;

  /** Watches by (table, path, connection). */
  get count(): number {
    return this.#count;
  }
  /** Open connections that have set a watch. */
  get connectionCount(): number {
    return this.#paths.size;
  }
  /** Paths with a watch in at least one table. */
  get pathCount(): number {
    const { data, child } = this.#tables;
    let both = 0;
    for (const path of child.keys()) if (data.has(path)) both++;
    return data.size + child.size - both;
  }

  get holdings(): Holdings {
    return {
      watches: this.#count,
      'recursive watches': this.#recursiveCount,
      'watching connections': this.#paths.size,
      'watched paths': this.pathCount,
    };
  }

  /** Paths in the data table that the connection watches. */
  dataPaths(connection: ConnectionId): readonly string[] {
    return [...(this.#paths.get(connection)?.data ?? [])];
  }

  /** A standard watch; setting it twice is one watch. The connection must be open. */
  add(connection: ConnectionId, table: WatchTable, path: string): void {
    this.#add(connection, table, clientPath(path), Mode.standard);
  }

  addPersistent(connection: ConnectionId, path: string): void {
    this.#add(connection, 'data', clientPath(path), Mode.persistent);
    this.#add(connection, 'child', clientPath(path), Mode.persistent);
  }

  addRecursive(connection: ConnectionId, path: string): void {
    this.#add(connection, 'data', clientPath(path), Mode.recursive);
  }

  /** Whether the connection holds such a watch; the numbers are WatcherType's. */
  has(connection: ConnectionId, path: string, type: number): boolean {
    return modesOf(type).some(
      ([table, modes]) => (this.#held(connection, table, clientPath(path)) & modes) !== 0,
    );
  }

  /** Removes watches. Returns false if there was none. */
  remove(connection: ConnectionId, path: string, type: number): boolean {
    let isRemoved = false;
    for (const [table, modes] of modesOf(type)) {
      if (this.#clear(connection, table, clientPath(path), modes)) isRemoved = true;
    }
    return isRemoved;
  }

  removeConnection(connection: ConnectionId): void {
    const paths = this.#paths.get(connection);
    if (paths === undefined) return;
    for (const table of ['data', 'child'] as const) {
      for (const path of [...paths[table]]) this.#clear(connection, table, path, ALL_MODES);
    }
    this.#paths.delete(connection);
  }

  /**
   * Returns the events that a change causes: first those of the node's own watches, then those of the
   * parent's child watches. A connection without READ gets no event, but its one-shot watch is used up all
   * the same.
   */
  trigger(trigger: WatchTrigger, authinfo?: Authinfo): FiredWatch[] {
    const { change, path, acl, parentAcl } = trigger;
    const fired: FiredWatch[] = [];
    const addEvents = (
      holders: Iterable<ConnectionId>,
      type: number,
      where: string,
      list: readonly Acl[],
    ) => {
      for (const connection of holders) {
        if (authinfo !== undefined && !isPermitted(list, Permission.read, authinfo(connection))) {
          continue;
        }
        fired.push({ connection, type, path: where });
      }
    };
    if (change === 'changed') {
      addEvents(this.#fire('data', path), WatchEventType.nodeDataChanged, path, acl);
      return fired;
    }
    const type = change === 'created' ? WatchEventType.nodeCreated : WatchEventType.nodeDeleted;
    const heard = this.#fire('data', path);
    addEvents(heard, type, path, acl);
    if (change === 'deleted') {
      const more = [...this.#fire('child', path)].filter((connection) => !heard.has(connection));
      addEvents(more, type, path, acl);
    }
    const above = path === '/' ? undefined : parentPath(path);
    if (above !== undefined) {
      const parent = clientPath(above);
      addEvents(this.#fire('child', parent), WatchEventType.nodeChildrenChanged, parent, parentAcl);
    }
    return fired;
  }

  /** Returns the connections that get an event on `path`, and removes their standard watches. */
  #fire(table: WatchTable, path: string): ReadonlySet<ConnectionId> {
    const holders = this.#tables[table].get(path);
    const hasRecursive = table === 'data' && this.#recursiveCount > 0;
    if (holders === undefined && !hasRecursive) return noConnections;
    const heard = new Set<ConnectionId>();
    if (holders !== undefined) {
      for (const connection of [...holders.keys()]) {
        heard.add(connection);
        this.#clear(connection, table, path, Mode.standard);
      }
    }
    if (hasRecursive) this.#hearAbove(path, heard);
    return heard;
  }

  #hearAbove(path: string, heard: Set<ConnectionId>): void {
    let at = path;
    while (at !== '/') {
      const above = parentPath(at);
      if (above === undefined) return;
      at = clientPath(above);
      for (const [connection, modes] of this.#tables.data.get(at) ?? []) {
        if ((modes & Mode.recursive) !== 0) heard.add(connection);
      }
    }
  }

  #held(connection: ConnectionId, table: WatchTable, path: string): number {
    return this.#tables[table].get(path)?.get(connection) ?? 0;
  }

  #add(connection: ConnectionId, table: WatchTable, path: string, mode: number): void {
    let holders = this.#tables[table].get(path);
    const held = holders?.get(connection) ?? 0;
    if ((held & mode) !== 0) return;
    if (holders === undefined) {
      holders = new Map();
      this.#tables[table].set(path, holders);
    }
    holders.set(connection, held | mode);
    if (mode === Mode.recursive) this.#recursiveCount++;
    if (held !== 0) return;
    this.#count++;
    let paths = this.#paths.get(connection);
    if (paths === undefined) {
      paths = { data: new Set(), child: new Set() };
      this.#paths.set(connection, paths);
    }
    paths[table].add(path);
  }

  /** Takes modes away; true if one of them was held. */
  #clear(connection: ConnectionId, table: WatchTable, path: string, modes: number): boolean {
    const holders = this.#tables[table].get(path);
    const held = holders?.get(connection) ?? 0;
    if (holders === undefined || (held & modes) === 0) return false;
    if ((held & modes & Mode.recursive) !== 0) this.#recursiveCount--;
    const left = held & ~modes;
    if (left !== 0) {
      holders.set(connection, left);
      return true;
    }
    holders.delete(connection);
    if (holders.size === 0) this.#tables[table].delete(path);
    this.#count--;
    this.#paths.get(connection)?.[table].delete(path);
    return true;
  }
}

function modesOf(type: number): ReadonlyArray<readonly [WatchTable, number]> {
  switch (type) {
    case WatcherType.children:
      return [['child', Mode.standard]];
    case WatcherType.data:
      return [['data', Mode.standard]];
    case WatcherType.any:
      return [
        ['data', ALL_MODES],
        ['child', ALL_MODES],
      ];
    case WatcherType.persistent:
      return [
        ['data', Mode.persistent],
        ['child', Mode.persistent],
      ];
    case WatcherType.persistentRecursive:
      return [['data', Mode.recursive]];
    default:
      return [];
  }
}
