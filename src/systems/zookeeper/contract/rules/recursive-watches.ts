/**
 * Recursive persistent watches. A connection that set one on a node gets an event for every node that is
 * created, deleted or changed at and below it. Each event comes once, in the order of the zxids. The
 * connection gets no event for changed lists of children, and none for changes before the reply that set the
 * watch or set it again.
 */
import type { Caller } from '../acl.ts';
import type { WatchEventName } from '../journal/journal.ts';
import type { SeenEvent } from '../journal/sessions.ts';
import type { NodeChange, Timeline } from '../timeline.ts';

/** One event that the server must send to every connection that watches the subtree. */
export interface SubtreeEvent {
  readonly zxid: number;
  readonly path: string;
  readonly event: WatchEventName;
}

const heard: Readonly<Partial<Record<NodeChange, WatchEventName>>> = {
  created: 'nodeCreated',
  deleted: 'nodeDeleted',
  changed: 'nodeDataChanged',
};

/** All events at and below a node. The list is built when it is first needed. */
export class Subtrees {
  readonly #timeline: Timeline;
  readonly #byRoot = new Map<string, readonly SubtreeEvent[]>();

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  /** By zxid. */
  eventsOf(root: string): readonly SubtreeEvent[] {
    let events = this.#byRoot.get(root);
    if (events === undefined) {
      events = this.#collect(root);
      this.#byRoot.set(root, events);
    }
    return events;
  }

  #collect(root: string): readonly SubtreeEvent[] {
    const events: SubtreeEvent[] = [];
    const below = root === '/' ? root : `${root}/`;
    for (const { path, changes } of this.#timeline.histories()) {
      if (path !== root && !path.startsWith(below)) continue;
      const { zxids, kinds } = changes;
      for (const [at, kind] of kinds.entries()) {
        const event = heard[kind];
        if (event !== undefined) events.push({ zxid: zxids[at] as number, path, event });
      }
    }
    return events.sort((a, b) => a.zxid - b.zxid);
  }
}

const nothing: readonly SubtreeEvent[] = [];

/** One watch on one connection, and the events that it received. */
export class RecursiveWatch {
  readonly root: string;
  /** The identities with which it was set. */
  readonly caller: Caller;
  readonly #events: readonly SubtreeEvent[];
  /** The first event that may still arrive in time. */
  #next: number;
  /** Indices of events that have arrived and that `missedUntil` has not yet passed. */
  readonly #received = new Set<number>();

  constructor(root: string, events: readonly SubtreeEvent[], since: number, caller: Caller) {
    this.caller = caller;
    this.root = root;
    this.#events = events;
    this.#next = events.findIndex(({ zxid }) => zxid > since);
    if (this.#next === -1) this.#next = events.length;
  }

  /** Returns true if the server owed this event and had not sent it before. */
  hear({ zxid, path, event }: SeenEvent): boolean {
    for (let at = this.#next; at < this.#events.length; at++) {
      const owed = this.#events[at] as SubtreeEvent;
      // A server that does not send zxids still sends the events in their order.
      if (zxid > 0 && owed.zxid > zxid) return false;
      const isIt = owed.path === path && owed.event === event;
      if (!isIt || (zxid > 0 && owed.zxid !== zxid) || this.#received.has(at)) continue;
      this.#received.add(at);
      return true;
    }
    return false;
  }

  /** Events up to that zxid that should have arrived and did not. Each of them is returned only once. */
  missedUntil(zxid: number): readonly SubtreeEvent[] {
    const next = this.#events[this.#next];
    if (next === undefined || next.zxid > zxid) return nothing;
    const missed: SubtreeEvent[] = [];
    for (; this.#next < this.#events.length; this.#next++) {
      const owed = this.#events[this.#next] as SubtreeEvent;
      if (owed.zxid > zxid) break;
      if (!this.#received.delete(this.#next)) missed.push(owed);
    }
    return missed;
  }
}
