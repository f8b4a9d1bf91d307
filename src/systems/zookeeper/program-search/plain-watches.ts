/** The events that the plain tree owes to the watches of one session, and their order among its answers. */
import type { WatchFired } from '../../../client/core/program.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { permits, READ } from '../contract/acl.ts';
import { type Change, callerOf, type EventType, type PlainHistory } from './plain-history.ts';
import { fullPath, type Link, type Made, type Session, shortPath } from './records.ts';

const OF_NODE: readonly EventType[] = ['nodeCreated', 'nodeDataChanged', 'nodeDeleted'];
const TYPES = {
  data: OF_NODE,
  exist: OF_NODE,
  children: ['nodeChildrenChanged', 'nodeDeleted'],
  persistent: [...OF_NODE, 'nodeChildrenChanged'],
  persistentRecursive: OF_NODE,
} satisfies Record<string, readonly EventType[]>;
type Kind = keyof typeof TYPES;

/** An event that a watch is yet to get. */
interface Due extends Pick<Change, 'path' | 'zxid'> {
  readonly type: WatchFired['type'];
  readonly order?: number;
  /** The call that ends the watch. */
  readonly removal?: Made;
}

interface Watch {
  readonly call: Made;
  readonly kind: Kind;
  readonly path: string;
  readonly zxid: number;
  required: Due[];
  /** An ACL may hide these, or they repeat a change from the time without a connection. */
  optional: Due[];
}

const isPersistent = ({ kind }: Watch): boolean => kind.startsWith('persistent');

function concerns({ kind, path: own }: Watch, { type, path }: Pick<Due, 'type' | 'path'>): boolean {
  const isBelow = kind === 'persistentRecursive' && (own === '/' || path.startsWith(`${own}/`));
  return (path === own || isBelow) && (TYPES[kind] as readonly string[]).includes(type);
}

export class PlainWatches {
  readonly #session: Session;
  readonly #history: PlainHistory;
  readonly #watches = new Map<Made, Watch>();
  /** The calls of `removeWatches` that have ended a watch. */
  readonly #removals = new Set<Made>();
  /** The last event on this connection. */
  #last: Due | undefined;

  constructor(session: Session, history: PlainHistory) {
    this.#session = session;
    this.#history = history;
  }

  /** Checks that the events of all changes up to an answer have come before it, and no later one. */
  answered(call: Made, zxid: number): void {
    const last = this.#last;
    demand(
      last === undefined || last.zxid <= zxid,
      `${call.text()} was answered after ${last?.type} of ${last?.path}, which happened later.`,
    );
    for (const {
      call: set,
      required: [due],
    } of this.#watches.values()) {
      const isLate =
        due !== undefined &&
        (due.removal === undefined ? due.zxid <= zxid : this.#isUpTo(due.removal, call));
      demand(
        !isLate || set.isAborted(),
        `The watch of ${set.text()} did not get ${due?.type} of ${due?.path} before the answer of ${call.text()}.`,
      );
    }
  }

  /** The call has left a watch, if it asked for one. */
  add(call: Made, zxid: number): void {
    const { method, args, options } = call;
    if (method !== 'addWatch' && options.watch !== true) return;
    const path = fullPath(this.#session, args[0] as string) || '/';
    const ofRead =
      this.#history.at(zxid).get(path) === undefined
        ? 'exist'
        : method === 'getChildren'
          ? 'children'
          : 'data';
    const watch: Watch = {
      call,
      path,
      zxid,
      kind: method === 'addWatch' ? (args[1] as Kind) : ofRead,
      required: [],
      optional: [],
    };
    this.#watches.set(call, watch);
    this.#expect(watch, call.sent?.link, zxid, []);
  }

  connected(link: Link): void {
    this.#last = undefined;
    const { restoredAt } = link;
    const watches = [...this.#watches.values()];
    const missed = new Map(watches.map((watch) => [watch, this.#missedBy(watch, restoredAt)]));
    const hidden = watches.filter((watch) => !isPersistent(watch) && watch.optional.length > 0);
    for (const watch of watches) {
      const { path } = watch;
      // An event names only a path. So one that is late for another watch also reaches this one, which was set after the change.
      watch.optional = (isPersistent(watch) ? watches : hidden)
        .flatMap((other) => missed.get(other) ?? [])
        .filter((due) => concerns(watch, due));
      const first = isPersistent(watch)
        ? [{ type: 'eventsMissed', path, zxid: 0 } as const]
        : (missed.get(watch) ?? []);
      this.#expect(watch, link, restoredAt ?? Infinity, first);
      if (hidden.includes(watch))
        watch.optional.push(
          ...watch.required.splice(0),
          ...TYPES[watch.kind].map((type) => ({ type, path, zxid: 0 })),
        );
    }
  }

  event(call: Made, { type, path }: WatchFired, hasEnded: boolean): void {
    const watch = this.#watches.get(call);
    const got = (): string => `The watch of ${call.text()} got ${type} of ${path}`;
    demand(watch !== undefined, `${got()}, although it was not set, or had ended.`);
    if (!isPersistent(watch) || type === 'watchRemoved' || type === 'session')
      this.#watches.delete(call);
    if (type === 'session' && hasEnded) return;
    const fits = (due: Due): boolean =>
      due.type === type && shortPath(this.#session, due.path) === path;
    const [next] = watch.required;
    const required = watch.required.find(
      (due) =>
        fits(due) && (due === next || (due.order !== undefined && due.order === next?.order)),
    );
    const due = required ?? watch.optional.find(fits);
    demand(
      due !== undefined,
      `${got()}, but the plain tree has ${next === undefined ? 'no event' : `${next.type} of ${next.path}`} for it.`,
    );
    if (due.removal !== undefined) this.#removals.add(due.removal);
    if (due.order !== undefined && watch.optional.length === 0) {
      const last = this.#last;
      demand(
        due.order >= (last?.order ?? 0),
        `${got()} after ${last?.type} of ${last?.path}, which happened later.`,
      );
      this.#last = due;
    }
    const list = required === undefined ? watch.optional : watch.required;
    list.splice(list.indexOf(due), 1);
  }

  /** Returns undefined if the server may have a watch that the program has given up, or lack one that an ACL has used up. */
  hasRemoved(removal: Made): boolean | undefined {
    const path = fullPath(this.#session, removal.args[0] as string) || '/';
    const isDoubtful = (call: Made): boolean =>
      (call.method === 'addWatch' || call.options.watch === true) &&
      (fullPath(this.#session, call.args[0] as string) || '/') === path &&
      (call.isAborted() ||
        this.#session.setup.options.maxReplyBytes !== undefined ||
        this.#history.changes.some(
          (change) => change.path === path && !this.#maySee(change, call),
        ));
    return this.#session.sent.some(isDoubtful) ? undefined : this.#removals.has(removal);
  }

  /** At the end of a session, each of its watches has had its last event. */
  demandEnded(): void {
    for (const call of this.#watches.keys())
      demand(
        call.isAborted(),
        `The watch of ${call.text()} got no event at the end of its session.`,
      );
  }

  #isUpTo(call: Made, last: Made): boolean {
    return this.#session.sent.indexOf(call) <= this.#session.sent.indexOf(last);
  }

  #maySee({ acl }: Change, call: Made): boolean {
    return permits(acl, READ, callerOf(call.sent?.ids));
  }

  /** A server compares the node of a one-shot watch with its state when the watch was set. It does not see changes that were undone. */
  #missedBy(watch: Watch, zxid: number | undefined): Due[] {
    if (zxid === undefined || isPersistent(watch)) return [];
    const { kind, path } = watch;
    const node = this.#history.at(zxid).get(path);
    const missed = (type: EventType, isMissed = true): Due[] =>
      isMissed ? [{ type, path, zxid }] : [];
    if (kind === 'exist') return missed('nodeCreated', node !== undefined);
    if (node === undefined) return missed('nodeDeleted');
    return kind === 'data'
      ? missed('nodeDataChanged', node.mzxid > watch.zxid)
      : missed('nodeChildrenChanged', node.pzxid > watch.zxid);
  }

  /** Lists the events that the watch gets on this connection after `first`, if the connection lasts. */
  #expect(watch: Watch, link: Link | undefined, sinceZxid: number, first: readonly Due[]): void {
    const { call, path, kind } = watch;
    const { sent, ids } = this.#session;
    const removal = sent
      .slice(sent.indexOf(call))
      .find(
        ({ method, args, options: { type = 'any' }, sent: request, reply }) =>
          method === 'removeWatches' &&
          request?.link === link &&
          reply !== undefined &&
          (fullPath(this.#session, args[0] as string) || '/') === path &&
          (type === 'any' || type === (kind === 'exist' ? 'data' : kind)),
      );
    const untilZxid = removal?.reply?.zxid ?? Infinity;
    const changes = this.#history.changes.filter(
      (one) => one.zxid > sinceZxid && one.zxid <= untilZxid && concerns(watch, one),
    );
    const all: readonly (Due | Change)[] = [
      ...first,
      ...changes,
      ...(removal ? [{ type: 'watchRemoved', path, zxid: untilZxid, removal } as const] : []),
    ];
    watch.required = [];
    // A server uses up a one-shot watch also if an ACL hides the event. The next watch of that path revives it.
    let isUsedUp = false;
    for (const due of all) {
      const isHidden = 'acl' in due && !this.#maySee(due, call);
      isUsedUp ||= isHidden && !isPersistent(watch);
      if (!isHidden && !isUsedUp) watch.required.push(due);
      else if (!('acl' in due) || permits(due.acl, READ, callerOf(ids))) watch.optional.push(due);
      if (!isPersistent(watch) && watch.required.length > 0) return;
    }
    if (isUsedUp) watch.optional.push({ type: 'watchRemoved', path, zxid: 0 });
  }
}
