/**
 * The sessions of this server's clients: the handshake that creates or resumes one, and the touches that keep it alive.
 * Upstream: ZooKeeperServer.processConnectRequest.
 */

import { ConnectRequest, ConnectResponse, encodeFrame, OpCode } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { encode, int, JuteReader } from '../../../wire/jute.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { CoreContext } from '../context/context.ts';
import type { ServerMetrics } from '../context/server-metrics.ts';
import type { LocalRequest, LocalRequests } from '../pipeline/local-requests.ts';
import { createsEphemeral } from '../pipeline/operation.ts';
import type { Request } from '../pipeline/request.ts';
import type { Replica } from '../replica/replica.ts';
import { LocalSessions } from '../session/local-sessions.ts';
import { isCorrectPassword, SessionIdSource, sessionPassword } from '../session/session-id.ts';
import type { ClientConnection } from './client-connection.ts';
import type { ClientTable } from './client-table.ts';
import { ConnectionThrottle } from './connection-throttle.ts';
import type { ServingRole } from './serving.ts';

const EMPTY_PASSWORD = new Uint8Array(16);

export class ClientSessions {
  /** Undefined while the server does not serve clients. */
  role: ServingRole | undefined;
  /** Undefined while every session is known to the whole ensemble. */
  localSessions: LocalSessions | undefined;
  #sessionIds: SessionIdSource | undefined;
  readonly #throttle: ConnectionThrottle;
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #table: ClientTable;
  readonly #local: LocalRequests;
  readonly #onOpen: (connection: ClientConnection) => void;
  readonly #metrics: ServerMetrics;

  /** `onOpen` is called when a session is confirmed, so that its requests can be read. */
  constructor(
    context: CoreContext,
    replica: Replica,
    table: ClientTable,
    local: LocalRequests,
    onOpen: (connection: ClientConnection) => void,
  ) {
    this.#context = context;
    this.#replica = replica;
    this.#table = table;
    this.#local = local;
    this.#onOpen = onOpen;
    this.#metrics = context.metrics;
    this.#throttle = new ConnectionThrottle(context.config.throttling);
  }

  get isReadOnly(): boolean {
    return this.role?.mode === 'read-only';
  }

  serve(role: ServingRole): void {
    this.role = role;
    const isMember = role.mode !== 'standalone' && role.mode !== 'read-only';
    if (role.mode === 'read-only' || (isMember && this.#context.config.localSessions !== 'none')) {
      this.localSessions = new LocalSessions(this.#context, (id) => this.#table.sessionClosed(id));
    }
    const seen = this.#replica.database.sessionIdsSeen();
    // Keep one source of session ids for the whole life of the server, so that a later role continues where
    // this one stopped.
    this.#sessionIds ??= new SessionIdSource(
      this.#context.config.sid,
      this.#replica.storage.sessionIdsFromMs,
      [],
    );
    // Also skip the ids that the history shows, in case the file `sessionIds` was lost.
    for (const sessionId of seen) this.#sessionIds.observe(sessionId);
  }

  stopServing(): void {
    this.role = undefined;
    this.localSessions?.stop();
    this.localSessions = undefined;
  }

  connect(connection: ClientConnection, frame: Uint8Array): void {
    const role = this.role;
    const { config } = this.#context;
    this.#metrics.counts.connectionRequestCount++;
    const request = ConnectRequest.read(new JuteReader(frame));
    if (!this.#throttle.take(this.#context.now())) {
      this.#metrics.counts.connectionRejected++;
      this.#context.log('warn', 'too many clients connect at once', { remote: connection.remote });
      this.#table.close(connection);
      return;
    }
    if (this.isReadOnly && request.readOnly !== true) {
      const { remote } = connection;
      this.#context.log('info', 'refused a client that needs a leader', { remote });
      this.#table.close(connection);
      return;
    }
    const { lastProcessed } = this.#replica;
    if (role === undefined || request.lastZxidSeen > lastProcessed) {
      // The client has seen newer data than this server has, so it must try another server.
      this.#context.log('info', 'refused a client that is ahead of this server', {
        remote: connection.remote,
        lastZxidSeen: formatHex(request.lastZxidSeen),
        lastProcessed: formatHex(lastProcessed),
      });
      this.#table.close(connection);
      return;
    }
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = config;
    const asked = Math.max(request.timeoutMs, minSessionTimeoutMs);
    connection.timeoutMs = Math.min(asked, maxSessionTimeoutMs);
    connection.hasReadOnlyFlag = request.readOnly !== undefined;
    connection.phase = 'confirming';
    connection.pause('confirming');
    if (request.sessionId === 0n) this.#createSession(connection, role);
    else this.#reopenSession(connection, role, request);
  }

  #createSession(connection: ClientConnection, role: ServingRole): void {
    connection.sessionId = (this.#sessionIds as SessionIdSource).next();
    this.#table.bySession.set(connection.sessionId, connection);
    if (this.localSessions !== undefined) {
      this.localSessions.add(connection.sessionId, connection.timeoutMs);
      this.confirm(connection, true);
      return;
    }
    const request = this.#creationOf(connection);
    this.#local.add(connection.localOf(request), true);
    role.submitWrite(request);
  }

  /** The request that makes a session known to the whole ensemble. */
  #creationOf(connection: ClientConnection): Request {
    const body = encode(int, connection.timeoutMs);
    return connection.requestOf(0, OpCode.createSession, body);
  }

  #reopenSession(connection: ClientConnection, role: ServingRole, request: ConnectRequest): void {
    this.#metrics.counts.connectionRevalidateCount++;
    const { sessionId } = request;
    const existing = this.#table.bySession.get(sessionId);
    if (existing !== undefined)
      this.#table.drop(existing, 'replaced', 'another connection asked for the session');
    connection.sessionId = sessionId;
    if (!isCorrectPassword(sessionId, request.password)) {
      this.confirm(connection, false);
      return;
    }
    this.#table.bySession.set(sessionId, connection);
    if (this.localSessions?.touch(sessionId, connection.timeoutMs) === true) {
      this.confirm(connection, true);
      return;
    }
    role.reopen(sessionId, connection.timeoutMs, (isValid) => {
      if (this.#table.connections.get(connection.id) !== connection) return;
      if (isValid === undefined) this.#table.close(connection);
      else this.#table.guard(connection, () => this.confirm(connection, isValid));
    });
  }

  confirm(connection: ClientConnection, isValid: boolean): void {
    const response = {
      protocolVersion: 0,
      timeoutMs: isValid ? connection.timeoutMs : 0,
      sessionId: isValid ? connection.sessionId : 0n,
      password: isValid ? sessionPassword(connection.sessionId) : EMPTY_PASSWORD,
      ...(connection.hasReadOnlyFlag ? { readOnly: this.isReadOnly } : {}),
    };
    this.#table.send(
      connection,
      encodeFrame((writer) => ConnectResponse.write(writer, response)),
    );
    if (!isValid) {
      this.#table.close(connection);
      return;
    }
    connection.phase = 'open';
    connection.resume('confirming');
    this.#onOpen(connection);
  }

  touch(role: ServingRole, { sessionId, timeoutMs }: ClientConnection): boolean {
    if (this.localSessions?.touch(sessionId, timeoutMs) === true) return true;
    return role.touch(sessionId, timeoutMs);
  }

  keepAlive(connection: ClientConnection): void {
    connection.lastHeardMs = this.#context.now();
    if (this.role !== undefined) this.touch(this.role, connection);
  }

  /**
   * Makes a local session known to the whole ensemble if the request would give it an ephemeral node. Returns an error code if
   * that is not allowed. Upstream: QuorumZooKeeperServer.checkUpgradeSession.
   */
  upgrade(role: ServingRole, { request }: LocalRequest): number | undefined {
    if (this.localSessions === undefined) return undefined;
    const { sessionId, type, body } = request;
    const connection = this.#table.bySession.get(sessionId);
    if (connection === undefined || this.isReadOnly) return undefined;
    if (!this.localSessions.tracker.has(sessionId)) return undefined;
    if (!createsEphemeral(type, body)) return undefined;
    if (this.#context.config.localSessions === 'fixed') {
      // The results of a multi name the part that failed, so the leader must refuse it.
      return type === OpCode.multi ? undefined : ErrorCode.EphemeralOnLocalSession;
    }
    this.localSessions.remove(sessionId);
    return role.submitWrite(this.#creationOf(connection));
  }
}
