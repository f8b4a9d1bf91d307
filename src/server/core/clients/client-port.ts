/**
 * The client port. It accepts connections, answers four-letter words, cuts input into frames, and stops reading while too many
 * requests wait. `clients/` handles the frames. Each session gets its replies in the order of its requests.
 * Upstream: NIOServerCnxn.
 */

import type { ConnectionEvent, ConnectionId } from '../../../base/core.ts';
import { textOfBytes } from '../../../base/latin1.ts';
import type { TransientMap } from '../../../base/transient-map.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import { Listener } from '../context/seam.ts';
import type { ServerMetrics } from '../context/server-metrics.ts';
import { thresholdsOf } from '../context/thresholds.ts';
import { LocalRequests } from '../pipeline/local-requests.ts';
import type { Request } from '../pipeline/request.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionTracker } from '../session/session-tracker.ts';
import type { WatchManager } from '../watch/watch-manager.ts';
import { identifyBy } from './client-auth.ts';
import { ClientConnection, type WordAnswer } from './client-connection.ts';
import { ClientListeners } from './client-listeners.ts';
import { ClientReplies } from './client-replies.ts';
import { ClientRequests } from './client-requests.ts';
import { ClientSessions } from './client-sessions.ts';
import { ClientTable } from './client-table.ts';
import { requestFrames } from './request-frames.ts';
import type { ServingRole } from './serving.ts';

export class ClientPort {
  readonly connections: TransientMap<ConnectionId, ClientConnection>;
  readonly watches: WatchManager;
  readonly listeners: ClientListeners;
  readonly #context: CoreContext;
  readonly #metrics: ServerMetrics;
  readonly #replica: Replica;
  readonly #fourLetterWord: (word: string, argument: Uint8Array) => WordAnswer;
  readonly #local: LocalRequests;
  readonly #table: ClientTable;
  readonly #sessions: ClientSessions;
  readonly #requests: ClientRequests;
  readonly #replies: ClientReplies;
  /** When the server began, or ceased, to serve clients. */
  #changedMs = 0;

  constructor(
    context: CoreContext,
    replica: Replica,
    fourLetterWord: (word: string, argument: Uint8Array) => WordAnswer,
  ) {
    this.#context = context;
    this.listeners = new ClientListeners(context);
    this.#metrics = context.metrics;
    this.#replica = replica;
    this.#fourLetterWord = fourLetterWord;
    const table = new ClientTable(context);
    this.#table = table;
    this.connections = table.connections;
    this.watches = table.watches;
    this.#local = new LocalRequests(
      {
        answer: (local) => this.#replies.answer(local),
        refuse: (local, err) => this.#replies.refuse(local, err),
      },
      context.config.throttling,
      thresholdsOf(context.config),
    );
    this.#sessions = new ClientSessions(context, replica, table, this.#local, (connection) =>
      this.#pump(connection),
    );
    this.#requests = new ClientRequests(context, table, this.#sessions, this.#local);
    this.#replies = new ClientReplies(context, replica, table, this.#sessions);
  }

  get isServing(): boolean {
    return this.#sessions.role !== undefined;
  }
  /** The server has no leader, and answers reads with the data that it has. */
  get isReadOnly(): boolean {
    return this.#sessions.isReadOnly;
  }
  /** How long the server has been serving clients; 0 if it does not. */
  get servingMs(): number {
    return this.#sessions.role === undefined ? 0 : this.#context.now() - this.#changedMs;
  }
  /** Undefined while every session is known to the whole ensemble. */
  get localSessions(): SessionTracker | undefined {
    return this.#sessions.localSessions?.tracker;
  }
  get outstandingCount(): number {
    return this.#local.waitingCount;
  }

  get holdings(): Holdings {
    return { ...this.#table.holdings, ...this.#local.holdings };
  }

  listen(): void {
    this.#changedMs = this.#context.now();
    this.listeners.open();
    this.#scheduleSweep();
  }

  /** Begins to serve clients. `role` handles their writes and their sessions. */
  serve(role: ServingRole): void {
    this.#sessions.serve(role);
    const now = this.#context.now();
    if (role.mode !== 'read-only') {
      if (role.mode !== 'standalone') this.#metrics.unavailableTime.add(now - this.#changedMs);
      this.#changedMs = now;
    }
    this.#replica.clients = {
      takeRequest: ({ clientId, cxid }) => this.#local.takeCommitted(clientId, cxid),
      hasWatches: () => this.watches.count > 0,
      applied: (decided, applied, local) => {
        this.#replies.committed(decided, applied, local);
        this.#released(decided.txn.header.clientId);
      },
    };
  }

  /** The role has ended. Closes every connection at once; pending requests get no reply. */
  stopServing(): void {
    if (this.#sessions.role !== undefined && !this.isReadOnly)
      this.#changedMs = this.#context.now();
    this.#sessions.stopServing();
    this.#replica.clients = undefined;
    this.#local.clear();
    this.#table.throttled.clear();
    for (const connection of [...this.connections.values()]) this.#table.close(connection);
  }

  owns(connection: ConnectionId): boolean {
    return this.connections.has(connection);
  }

  accepted(event: Extract<ConnectionEvent, { type: 'connection-accepted' }>): void {
    const { connection: id, remote, listener, subject } = event;
    const frames = requestFrames(this.#context, this.#local);
    const connection = new ClientConnection(this.#context, id, remote, frames);
    connection.isSecure = listener === Listener.secureClient;
    if (!this.#table.add(connection)) return;
    if (subject !== undefined) identifyBy(subject, connection, this.#context.config);
  }

  handle(event: ConnectionEvent): void {
    const connection = this.connections.get(event.connection);
    if (connection === undefined) return;
    switch (event.type) {
      case 'bytes-received':
        connection.lastHeardMs = this.#context.now();
        this.#metrics.counts.bytesReceivedCount += event.bytes.length;
        this.#table.guard(connection, () => this.#received(connection, event.bytes));
        break;
      case 'bytes-drained':
        // The client has received output that had to wait for it, so it is alive. Its pings are not read
        // while the connection is paused.
        if (connection.isPaused) this.#sessions.keepAlive(connection);
        connection.drained(event.sizeBytes);
        this.#table.guard(connection, () => this.#pump(connection));
        break;
      case 'connection-closed':
        this.#table.forget(connection);
        break;
      default:
    }
  }

  #received(connection: ClientConnection, bytes: Uint8Array): void {
    if (connection.opening === undefined) {
      connection.frames.push(bytes);
      this.#pump(connection);
      return;
    }
    let opening = bytes;
    if (connection.opening.length > 0) {
      opening = new Uint8Array(connection.opening.length + bytes.length);
      opening.set(connection.opening);
      opening.set(bytes, connection.opening.length);
    }
    connection.opening = opening;
    if (opening.length < 4) return;
    const answer = this.#fourLetterWord(textOfBytes(opening.subarray(0, 4)), opening.subarray(4));
    if (answer === 'incomplete') return;
    connection.opening = undefined;
    if (answer !== undefined) {
      this.#metrics.counts.packetsReceived++;
      this.#metrics.counts.packetsSent++;
      connection.send([new TextEncoder().encode(answer.text)]);
      this.#table.close(connection);
      return;
    }
    if (this.#sessions.role === undefined) {
      this.#metrics.counts.cnxnClosedWithoutZkServerRunning++;
      this.#table.close(connection, true);
      return;
    }
    connection.frames.push(opening);
    this.#pump(connection);
  }

  #pump(connection: ClientConnection): void {
    while (!connection.isPaused && this.connections.has(connection.id)) {
      if (this.#mustWait(connection)) {
        this.#table.throttled.add(connection);
        return;
      }
      const frame = connection.frames.next();
      if (frame === undefined) return;
      this.#metrics.counts.packetsReceived++;
      connection.stats.received++;
      if (connection.phase === 'open') this.#requests.request(connection, frame);
      else this.#sessions.connect(connection, frame);
    }
  }

  /**
   * Whether the next request of this connection must wait. A session without a waiting request may always
   * add one, even when other sessions have filled the queue.
   */
  #mustWait({ sessionId }: ClientConnection): boolean {
    if (this.#local.isClosed || this.#local.hasManyLists(sessionId)) return true;
    return this.#local.isFull && this.#local.isWaiting(sessionId);
  }

  /** The leader has answered a sync request that a client sent through this learner. */
  syncAnswered(request: Request): void {
    const local = this.#local.takeCommitted(request.sessionId, request.cxid);
    if (local === undefined) return;
    this.#replies.answer(local);
    this.#released(request.sessionId);
  }

  #released(sessionId: bigint): void {
    this.#local.release(sessionId);
    if (this.#table.throttled.size === 0) return;
    if (this.#local.isHalfEmpty) {
      for (const connection of this.#table.throttled) {
        if (this.#local.isClosed) break;
        this.#unthrottle(connection);
      }
    } else if (!this.#local.isWaiting(sessionId)) {
      const connection = this.#table.bySession.get(sessionId);
      if (connection !== undefined) this.#unthrottle(connection);
    }
  }

  #unthrottle(connection: ClientConnection): void {
    if (this.#mustWait(connection) || !this.#table.throttled.has(connection)) return;
    const isLate = this.#table.throttled.isLate(connection);
    this.#table.throttled.delete(connection);
    connection.resume('throttle');
    this.#table.guard(connection, () => {
      if (isLate) this.#requests.refuseLate(connection);
      this.#pump(connection);
    });
  }

  /** Closes silent connections: without a session after 10 s, with a session after its timeout (plus one tick). */
  #scheduleSweep(): void {
    this.#context.setTimer('client/sweep', this.#context.config.tickTimeMs, () => {
      const now = this.#context.now();
      for (const connection of [...this.connections.values()]) {
        // The server does not read the pings of a throttled client, so the client must not count as silent.
        if (this.#table.throttled.isStale(connection)) {
          this.#metrics.counts.staleRequestsDropped++;
          this.#table.drop(
            connection,
            'stale-requests',
            'its requests had waited longer than the session timeout',
          );
        } else if (this.#table.throttled.has(connection)) this.#sessions.keepAlive(connection);
        if (connection.isPaused || now <= connection.deadlineMs) continue;
        if (connection.phase === 'fresh') this.#metrics.counts.sessionlessConnectionsExpired++;
        this.#table.drop(
          connection,
          'client-silent',
          `the client was silent for ${now - connection.lastHeardMs} ms`,
        );
      }
      this.#scheduleSweep();
    });
  }
}
