/**
 * The open connections of clients, with their watches. All output passes this table, and every connection ends here.
 * Upstream: ServerCnxnFactory.
 */

import type { ConnectionId } from '../../../base/core.ts';
import type { DropCode } from '../../../base/disconnection.ts';
import { TransientMap } from '../../../base/transient-map.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import type { ServerMetrics } from '../context/server-metrics.ts';
import { WatchManager } from '../watch/watch-manager.ts';
import type { ClientConnection } from './client-connection.ts';
import { ConnectionLimits } from './connection-limits.ts';
import { problemOf } from './request-frames.ts';
import { ThrottledConnections } from './throttled-connections.ts';

export class ClientTable {
  readonly connections = new TransientMap<ConnectionId, ClientConnection>();
  readonly bySession = new TransientMap<bigint, ClientConnection>();
  readonly watches = new WatchManager();
  readonly throttled: ThrottledConnections;
  readonly #limits: ConnectionLimits;
  readonly #context: CoreContext;
  readonly #metrics: ServerMetrics;

  constructor(context: CoreContext) {
    this.#context = context;
    this.#metrics = context.metrics;
    this.#limits = new ConnectionLimits(context);
    this.throttled = new ThrottledConnections(context);
  }

  get holdings(): Holdings {
    return {
      ...this.watches.holdings,
      ...this.#limits.holdings,
      'connections of sessions': this.bySession.size,
      'throttled connections': this.throttled.size,
    };
  }

  /** Closes the connection and returns false if there are too many. */
  add(connection: ClientConnection): boolean {
    const isAdmitted = this.#limits.add(connection);
    if (isAdmitted) this.connections.set(connection.id, connection);
    else this.#context.close(connection.id);
    return isAdmitted;
  }

  /** If a client sends malformed bytes, the server closes that connection and nothing else. */
  guard(connection: ClientConnection, action: () => void): void {
    try {
      action();
    } catch (error) {
      const problem = problemOf(error);
      if (problem === undefined) throw error;
      const { remote } = connection;
      this.#context.log('warn', problem, { remote, why: (error as Error).message });
      this.drop(connection, 'bad-request', `of a request (${problem})`);
    }
  }

  authinfo(id: ConnectionId): ClientConnection['authinfo'] {
    return this.connections.get(id)?.authinfo ?? [];
  }

  notify(id: ConnectionId, frame: Uint8Array): void {
    const connection = this.connections.get(id);
    if (connection !== undefined) this.send(connection, frame);
  }

  send(connection: ClientConnection, ...frame: readonly Uint8Array[]): void {
    if (!this.connections.has(connection.id)) return;
    this.#metrics.counts.packetsSent++;
    if (connection.send(frame)) return;
    this.#context.log('warn', 'a client does not read its replies', { remote: connection.remote });
    this.drop(connection, 'unread-replies', 'the client did not read its replies');
  }

  sessionClosed(sessionId: bigint): void {
    const connection = this.bySession.get(sessionId);
    if (connection !== undefined) this.drop(connection, 'session-ended', 'the session had ended');
  }

  /** Closes a connection that its client still wants, and logs why. `reason` follows the word "because". */
  drop(connection: ClientConnection, code: DropCode, reason: string): void {
    if (!this.connections.has(connection.id)) return;
    const { remote, sessionId } = connection;
    this.#context.log('debug', 'closed the connection of a client', {
      remote,
      session: formatHex(sessionId),
      code,
      reason,
    });
    this.close(connection);
  }

  close(connection: ClientConnection, isInputOver?: true): void {
    if (!this.connections.has(connection.id)) return;
    this.#context.close(connection.id, isInputOver);
    this.forget(connection);
  }

  forget(connection: ClientConnection): void {
    if (!this.connections.delete(connection.id)) return;
    this.#limits.remove(connection);
    this.throttled.delete(connection);
    this.watches.removeConnection(connection.id);
    if (this.bySession.get(connection.sessionId) === connection) {
      this.bySession.delete(connection.sessionId);
    }
  }
}
