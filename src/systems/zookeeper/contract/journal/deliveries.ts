/**
 * Checks the client's part of the promise of watches; rules/watches.ts checks the server's. A program that waits for a watch
 * gets the events that arrived for it, in their order. On each new connection the client sets its open watches again, and
 * reports to persistent ones that they may have missed events.
 */
import { type Findings, formatTime } from '../../../../checker/report.ts';
import type { Call } from './call.ts';
import {
  clientText,
  isHeardBy,
  type JournalRecord,
  type SetWatches,
  type WatchEventName,
} from './journal.ts';

const kinds = ['data', 'exist', 'child', 'persistent', 'recursive'] as const;
type Kind = (typeof kinds)[number];

/** The kinds that each type of removeWatches ends. */
const removed: Readonly<Record<string, readonly Kind[]>> = {
  any: kinds,
  data: ['data', 'exist'],
  children: ['child'],
  persistent: ['persistent'],
  persistentRecursive: ['recursive'],
};

/** Something that may concern the watches of a client. `eventsMissed` is a new connection. */
type Cause =
  | { readonly type: WatchEventName; readonly path: string }
  | { readonly type: 'watchRemoved'; readonly path: string; readonly kinds: readonly Kind[] }
  | { readonly type: 'eventsMissed'; readonly restores: SetWatches[] };

interface Watch {
  readonly kind: Kind;
  readonly path: string;
  /** The index of the first cause that the watch has not passed. */
  next: number;
}

/** Follows one client from its first watch on. */
export class Deliveries {
  readonly #findings: Findings;
  readonly #watches = new Map<number, Watch>();
  readonly #causes: Cause[] = [];
  #connection: Call['connection'];
  #restores: SetWatches[] = [];

  constructor(connection: Call['connection'], findings: Findings) {
    this.#connection = connection;
    this.#findings = findings;
  }

  /** A connection counts from its first request on, because a client may lose it during its login. */
  requested({ connection, op, request }: Call): void {
    if (connection !== this.#connection) {
      this.#connection = connection;
      this.#restores = [];
      this.#causes.push({ type: 'eventsMissed', restores: this.#restores });
    }
    if (op === 'setWatches') this.#restores.push(request as SetWatches);
  }

  answered({ request, error }: Call): void {
    if (request.op !== 'removeWatches' || error !== undefined) return;
    const { path, type } = request;
    this.#causes.push({ type: 'watchRemoved', path, kinds: removed[type] ?? [] });
  }

  notified(type: WatchEventName, path: string): void {
    this.#causes.push({ type, path });
  }

  /** The answer to this call has left a watch. */
  watching(handle: number, { request, error }: Call): void {
    if (!('path' in request)) return;
    const read = request.op === 'getChildren' ? 'child' : error === undefined ? 'data' : 'exist';
    const kind = request.op === 'addWatch' ? request.mode : read;
    this.#watches.set(handle, { kind, path: request.path, next: this.#causes.length });
  }

  awaited(record: Extract<JournalRecord, { readonly type: 'awaited' }>): void {
    const watch = this.#watches.get(record.watch);
    if (watch === undefined) return;
    this.#findings.looked++;
    const { event, path, client, time } = record;
    const report = (kind: string, what: string): void => {
      const message = `${clientText(client)} ${what} its ${watch.kind} watch on ${watch.path} (at ${formatTime(time)})`;
      this.#findings.add({ kind, message, entries: [], time, path: watch.path });
      this.#watches.delete(record.watch);
    };
    let due = 'nothing';
    while (due === 'nothing' && watch.next < this.#causes.length) {
      const cause = this.#causes[watch.next++] as Cause;
      if (cause.type === 'eventsMissed' && !isRestored(watch, cause.restores)) {
        report('watch-not-restored', 'opened a new connection, and did not set');
        return;
      }
      if (concerns(cause, watch))
        due = `${cause.type} ${'path' in cause ? cause.path : watch.path}`;
    }
    const got = event === undefined || event === 'session' ? 'nothing' : `${event} ${path}`;
    if (got === due) return;
    if (event === 'eventsMissed' && due !== 'nothing') {
      // A client drops the events that a program does not take in time.
      this.#findings.excuse('watches whose queue of events overflowed');
      this.#watches.delete(record.watch);
    } else report('wrong-events', `reported ${got} instead of ${due} for`);
  }
}

function isRestored({ kind, path }: Watch, restores: readonly SetWatches[]): boolean {
  return restores.some((request) => request[kind]?.includes(path) === true);
}

function concerns(cause: Cause, { kind, path }: Watch): boolean {
  if (cause.type === 'eventsMissed') return kind === 'persistent' || kind === 'recursive';
  if (cause.type === 'watchRemoved') return cause.path === path && cause.kinds.includes(kind);
  if (kind === 'recursive') {
    const isBelow = path === '/' || `${cause.path}/`.startsWith(`${path}/`);
    return isBelow && isHeardBy('data', cause.type);
  }
  if (cause.path !== path) return false;
  return kind === 'persistent' || isHeardBy(kind === 'child' ? kind : 'data', cause.type);
}
