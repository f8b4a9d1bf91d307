/**
 * Checks watches, connection by connection. The checker rebuilds the server's table of watches from replies and
 * events. A read with a watch registers it at the zxid of its reply. For the first later change of the node, the
 * server must send one event of the right type. It must do so before the connection sees anything of that zxid or
 * a later one. The event uses up the watch.
 *
 * After a reconnect, setWatches names the remaining watches. Each one fires at once if its node has changed since.
 * Only the node's state decides this, so a change that was undone stays unseen. Persistent watches get an event
 * for every change, and no such catch-up. Recursive watches are in recursive-watches.ts. If the zxid of a change
 * is uncertain, the checker does not demand an event. Neither does it for a node that the connection may not read:
 * older servers send such an event, and newer ones use up the watch without it.
 */

import { Heap } from '../../../../base/heap.ts';
import { firstIndex } from '../../../../base/search.ts';
import { Findings, formatTime } from '../../../../checker/report.ts';
import { inClauses } from '../../../../checker/wording.ts';
import { type Caller, permits, READ } from '../acl.ts';
import type { Callers } from '../callers.ts';
import {
  callText,
  factsOf,
  factsOfEvent,
  missedEvent,
  requestText,
  wrongEvent,
} from '../finding-text.ts';
import type { Connection } from '../journal/call.ts';
import {
  type AddWatch,
  isHeardBy,
  type RemoveWatches,
  type SetWatches,
  type WatchEventName,
  type WatchedRead,
} from '../journal/journal.ts';
import { Call, hex, type SeenEvent, type Sessions } from '../journal/sessions.ts';
import { NO_STAT, type StatTable } from '../tables/stat-table.ts';
import type { ChangeList, NodeChange, Timeline } from '../timeline.ts';
import type { TransactionOrder } from '../transactions.ts';
import { RecursiveWatch, Subtrees } from './recursive-watches.ts';

type Table = 'data' | 'child';

interface Watch {
  readonly table: Table;
  readonly path: string;
  readonly changes: ChangeList;
  /** The identities with which it was set. The connection may have got more since. */
  readonly caller: Caller;
  isPersistent: boolean;
  isOpen: boolean;
  /** The change that it waits for: its place in the node's list, its zxid (infinite for none), its event. */
  place: number;
  due: number;
  dueEvent: WatchEventName | undefined;
  /** Its key in the heap: what it waited for when it was last looked at there, never later than `due`. */
  key: number;
}

/** The type of event that a change causes for a watch of that table. */
function eventOf(change: NodeChange, table: Table): WatchEventName | undefined {
  switch (change) {
    case 'created':
      return table === 'data' ? 'nodeCreated' : undefined;
    case 'changed':
      return table === 'data' ? 'nodeDataChanged' : undefined;
    case 'children':
      return table === 'child' ? 'nodeChildrenChanged' : undefined;
    default:
      return 'nodeDeleted';
  }
}

const tables: readonly Table[] = ['data', 'child'];

/** The data that the checks of all connections share. */
interface Evidence {
  readonly stats: StatTable;
  readonly order: TransactionOrder;
  readonly timeline: Timeline;
  readonly subtrees: Subtrees;
  readonly callers: Callers;
  readonly findings: Findings;
}

export class WatchJudge {
  readonly findings = new Findings();
  readonly #evidence: Evidence;
  readonly #connections: ConnectionWatches[] = [];

  constructor({ calls }: Sessions, order: TransactionOrder, timeline: Timeline, callers: Callers) {
    const { findings } = this;
    const subtrees = new Subtrees(timeline);
    this.#evidence = { stats: calls.stats, order, timeline, subtrees, callers, findings };
  }

  reply(call: Call): void {
    this.#of(call.connection).reply(call);
  }

  event(event: SeenEvent): void {
    this.#of(event.connection).event(event);
  }

  /** After everything. */
  finish(): void {
    for (const connection of this.#connections) connection?.finish();
  }

  #of(connection: Connection): ConnectionWatches {
    let watches = this.#connections[connection.index];
    if (watches === undefined) {
      watches = new ConnectionWatches(connection, this.#evidence);
      this.#connections[connection.index] = watches;
    }
    return watches;
  }
}

class ConnectionWatches {
  readonly #connection: Connection;
  readonly #stats: StatTable;
  readonly #order: TransactionOrder;
  readonly #timeline: Timeline;
  readonly #subtrees: Subtrees;
  readonly #callers: Callers;
  readonly #findings: Findings;
  /** Open watches by path. */
  readonly #data = new Map<string, Watch>();
  readonly #child = new Map<string, Watch>();
  /** Watches by the zxid at which they are due. A key may be smaller than the true zxid. */
  readonly #due = new Heap<Watch>((a, b) => a.key - b.key);
  #recursive: RecursiveWatch[] = [];
  /** Events that no watch explains so far. A later setWatches may explain them. */
  #unexplained: SeenEvent[] = [];
  /** Largest zxid that the client has seen on this connection. */
  #seen: number;

  constructor(connection: Connection, evidence: Evidence) {
    this.#connection = connection;
    this.#stats = evidence.stats;
    this.#order = evidence.order;
    this.#timeline = evidence.timeline;
    this.#subtrees = evidence.subtrees;
    this.#callers = evidence.callers;
    this.#findings = evidence.findings;
    this.#seen = connection.lastZxidSeen;
  }

  finish(): void {
    // The reply of setWatches may be lost with the connection. The catch-up still explains the events before
    // it.
    if (this.#connection.openRestores === 0) this.#refuseUnexplained();
  }

  // -------------------------------------------------------------- events

  event(event: SeenEvent): void {
    this.#findings.looked++;
    if (event.zxid > 0) this.#requireDelivered(event.zxid - 1, event);
    let isHeard = false;
    for (const table of tables) {
      if (!isHeardBy(table, event.event)) continue;
      const watch = this.#openOf(table).get(event.path);
      if (watch === undefined) continue;
      this.#fire(watch, event);
      isHeard = true;
    }
    for (const watch of this.#recursive) if (watch.hear(event)) isHeard = true;
    if (!isHeard) {
      this.#unexplained.push(event);
      return;
    }
    if (event.zxid > this.#seen) this.#seen = event.zxid;
  }

  #fire(watch: Watch, event: SeenEvent): void {
    const { due, dueEvent } = watch;
    const isKnown = dueEvent !== undefined;
    const isExpected =
      isKnown && dueEvent === event.event && (event.zxid < 0 || event.zxid === due);
    if (!isExpected && !this.#mayBeUnknown(watch, event)) {
      const should = isKnown
        ? `although ${dueEvent} of zxid ${hex(due)} was due`
        : 'although nothing had changed';
      const isEarly = isKnown && dueEvent === event.event && event.zxid < due;
      this.#add(event, isEarly ? 'watch-before-its-change' : 'watch-without-its-change', should);
    }
    if (!watch.isPersistent) this.#close(watch);
    else if (isExpected) this.#await(watch, watch.place + 1);
  }

  #openOf(table: Table): Map<string, Watch> {
    return table === 'data' ? this.#data : this.#child;
  }

  #close(watch: Watch): void {
    watch.isOpen = false;
    this.#openOf(watch.table).delete(watch.path);
  }

  /** If the node is in doubt, an unknown change may have caused the event. */
  #mayBeUnknown({ due }: Watch, { path, event, zxid }: SeenEvent): boolean {
    const { uncertain } = this.#order;
    const at = zxid > 0 ? zxid : Math.min(due, Number.MAX_SAFE_INTEGER);
    if (zxid > 0 && due < zxid) return false;
    return event === 'nodeChildrenChanged'
      ? uncertain.children(path, at)
      : uncertain.node(path, at);
  }

  // -------------------------------------------------------------- replies

  reply(call: Call): void {
    const { op, zxid } = call;
    if (op === 'setWatches') this.#restore(call, call.request as SetWatches);
    if (this.#unexplained.length > 0) this.#refuseUnexplained();
    this.#requireDelivered(zxid, call);
    if (zxid > this.#seen) this.#seen = zxid;
    switch (op) {
      case 'exists':
      case 'getData':
      case 'getChildren':
        if (call.leavesWatch) this.#watchRead(call, call.request as WatchedRead);
        return;
      case 'addWatch':
        if (call.error === undefined) this.#addWatch(call, call.request as AddWatch);
        return;
      case 'removeWatches':
        if (call.error === undefined) this.#remove(call.request as RemoveWatches);
        return;
      default:
    }
  }

  #watchRead(call: Call, { op, path }: WatchedRead): void {
    const { error } = call;
    // A read of a missing node watches for its creation.
    const isSet = error === undefined || (op === 'exists' && error === 'NoNode');
    if (isSet) this.#register(op === 'getChildren' ? 'child' : 'data', path, call, false);
  }

  #addWatch(call: Call, { path, mode }: AddWatch): void {
    if (mode === 'recursive') {
      this.#registerRecursive(path, call);
      return;
    }
    this.#register('data', path, call, true);
    this.#register('child', path, call, true);
  }

  #remove({ path, type }: RemoveWatches): void {
    for (const table of tables) {
      const watch = this.#openOf(table).get(path);
      const isMeant =
        type === 'any' ||
        (watch?.isPersistent === true
          ? type === 'persistent'
          : type === (table === 'data' ? 'data' : 'children'));
      if (watch !== undefined && isMeant) this.#close(watch);
    }
    if (type !== 'any' && type !== 'persistentRecursive') return;
    this.#recursive = this.#recursive.filter(({ root }) => root !== path);
  }

  /** Setting the same watch twice gives one watch. */
  #registerRecursive(path: string, call: Call): void {
    if (this.#recursive.some(({ root }) => root === path)) return;
    this.#findings.looked++;
    const events = this.#subtrees.eventsOf(path);
    this.#recursive.push(new RecursiveWatch(path, events, call.zxid, this.#callers.of(call)));
  }

  /** The server must have sent all events up to that zxid by now. */
  #requireDelivered(zxid: number, by: Call | SeenEvent): void {
    for (const watch of this.#recursive) {
      for (const missed of watch.missedUntil(zxid)) {
        if (this.#order.uncertain.node(missed.path, missed.zxid)) continue;
        if (this.#mayBeHidden(missed.path, missed.zxid, watch.caller)) continue;
        const above = watch.root === missed.path ? '' : `, below its watch on ${watch.root},`;
        this.#missed(`${missed.event} ${missed.path}${above}`, missed, by);
      }
    }
    for (let watch = this.#due.peek(); watch !== undefined; watch = this.#due.peek()) {
      if (watch.key > zxid) return;
      this.#due.pop();
      if (!watch.isOpen) continue;
      if (watch.due > watch.key) {
        // The watch fired in the meantime and waits for a later change.
        watch.key = watch.due;
        this.#due.push(watch);
        continue;
      }
      const isHidden = this.#mayBeHidden(watch.path, watch.due, watch.caller);
      if (isHidden && watch.isPersistent) {
        this.#await(watch, watch.place + 1);
        watch.key = watch.due;
        this.#due.push(watch);
        continue;
      }
      this.#close(watch);
      if (isHidden) continue;
      this.#missed(`${watch.dueEvent} ${watch.path}`, { path: watch.path, zxid: watch.due }, by);
    }
  }

  /** The ACL before the change counts too, because a deleted node has none. */
  #mayBeHidden(path: string, zxid: number, caller: Caller): boolean {
    const states = this.#timeline.find(path)?.states;
    if (states === undefined) return false;
    const last = states.placeAt(zxid);
    for (let place = states.placeAt(zxid - 1); place <= last; place++) {
      const acl = states.at(place)?.acl;
      if (acl !== undefined && !permits(acl, READ, caller)) return true;
    }
    return false;
  }

  #missed(
    what: string,
    { path, zxid }: { readonly path: string; readonly zxid: number },
    by: Call | SeenEvent,
  ): void {
    const isCall = by instanceof Call;
    const text = isCall
      ? `it responded to ${requestText(by)} at ${formatTime(by.endTime)}`
      : `${by.event} ${by.path} at ${formatTime(by.time)}`;
    this.#findings.add({
      ...(isCall ? factsOf(by) : factsOfEvent(by)),
      kind: 'watch-missed',
      path,
      zxid: hex(zxid),
      message: `${missedEvent(this.#connection, what)} (zxid ${hex(zxid)}) before ${text}`,
    });
  }

  #register(table: Table, path: string, call: Call, isPersistent: boolean): void {
    const { zxid } = call;
    const held = this.#openOf(table).get(path);
    // Setting a watch twice gives one watch. A persistent watch gets the same events and more.
    if (held?.isOpen === true) {
      held.isPersistent ||= isPersistent;
      return;
    }
    if (!isPersistent || table === 'data') this.#findings.looked++;
    const changes = this.#timeline.changes(path);
    const watch: Watch = {
      table,
      path,
      changes,
      caller: this.#callers.of(call),
      isPersistent,
      isOpen: true,
      place: -1,
      due: Infinity,
      dueEvent: undefined,
      key: Infinity,
    };
    const { zxids } = changes;
    const next = firstIndex(zxids.length, (index) => (zxids[index] as number) > zxid);
    this.#await(watch, next);
    this.#openOf(table).set(path, watch);
    if (watch.due === Infinity) return;
    watch.key = watch.due;
    this.#due.push(watch);
  }

  /** The first change, from that place on, that causes an event for such a watch. */
  #await(watch: Watch, from: number): void {
    const { zxids, kinds } = watch.changes;
    for (let place = from; place < zxids.length; place++) {
      const event = eventOf(kinds[place] as NodeChange, watch.table);
      if (event === undefined) continue;
      watch.place = place;
      watch.due = zxids[place] as number;
      watch.dueEvent = event;
      return;
    }
    watch.due = Infinity;
    watch.dueEvent = undefined;
  }

  // ------------------------------------------------------------ reconnect

  /** Checks the events that the server owed before this reply, and registers the watches again. */
  #restore(call: Call, request: SetWatches): void {
    const { relativeZxid } = request;
    const restore = (
      table: Table,
      paths: readonly string[],
      firedBy: (path: string) => WatchEventName | undefined,
    ): void => {
      for (const path of paths) {
        const owed = firedBy(path);
        const isUncertain =
          table === 'data'
            ? this.#order.uncertain.node(path, call.zxid)
            : this.#order.uncertain.node(path, call.zxid) ||
              this.#order.uncertain.children(path, call.zxid);
        this.#settle(call, table, path, owed, isUncertain);
      }
    };
    const stats = this.#stats;
    const statAt = (path: string) => this.#timeline.statAt(path, call.zxid);
    restore('data', request.data, (path) => {
      const stat = statAt(path);
      if (stat === NO_STAT) return 'nodeDeleted';
      return stats.mzxid(stat) > relativeZxid ? 'nodeDataChanged' : undefined;
    });
    restore('data', request.exist, (path) =>
      statAt(path) === NO_STAT ? undefined : 'nodeCreated',
    );
    restore('child', request.child, (path) => {
      const stat = statAt(path);
      if (stat === NO_STAT) return 'nodeDeleted';
      return stats.pzxid(stat) > relativeZxid ? 'nodeChildrenChanged' : undefined;
    });
    for (const path of request.recursive ?? []) this.#registerRecursive(path, call);
    for (const path of request.persistent ?? []) {
      this.#register('data', path, call, true);
      this.#register('child', path, call, true);
    }
  }

  #settle(
    call: Call,
    table: Table,
    path: string,
    owed: WatchEventName | undefined,
    isUncertain: boolean,
  ): void {
    this.#findings.looked++;
    const found = this.#unexplained.findIndex(
      (event) =>
        event.path === path && (isUncertain ? isHeardBy(table, event.event) : event.event === owed),
    );
    if (found >= 0) {
      this.#unexplained.splice(found, 1);
    } else if (owed === undefined || isUncertain) {
      this.#register(table, path, call, false);
    } else {
      this.#findings.add({
        ...factsOf(call),
        kind: 'watch-not-caught-up',
        path,
        ...inClauses(callText(call), `: ${owed} ${path} happened meanwhile and was not reported`),
      });
    }
  }

  #refuseUnexplained(): void {
    for (const event of this.#unexplained) {
      const { uncertain } = this.#order;
      const at = event.zxid > 0 ? event.zxid : this.#seen + 1;
      if (uncertain.node(event.path, at) || uncertain.children(event.path, at)) continue;
      this.#add(
        event,
        'watch-that-was-not-set',
        'for which it had set no watch, or whose watch had fired',
      );
    }
    this.#unexplained = [];
  }

  #add(event: SeenEvent, kind: string, what: string): void {
    this.#findings.add({ ...factsOfEvent(event), kind, ...wrongEvent(event, what) });
  }
}
