/**
 * Admits the requests of open sessions. Each joins the queue of its session, and those that need a commit also go to the role.
 * Upstream: ZooKeeperServer.processPacket.
 */
import { RequestHeader } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { JuteReader } from '../../../wire/jute.ts';
import type { CoreContext } from '../context/context.ts';
import type { ServerMetrics } from '../context/server-metrics.ts';
import type { LocalRequest, LocalRequests } from '../pipeline/local-requests.ts';
import { requestKind } from '../pipeline/request.ts';
import { answerAuth, hasIdentity, isAuthRequest, refuseStranger } from './client-auth.ts';
import type { ClientConnection } from './client-connection.ts';
import type { ClientSessions } from './client-sessions.ts';
import type { ClientTable } from './client-table.ts';
import type { ServingRole } from './serving.ts';
import { isThrottled } from './throttled-connections.ts';

export class ClientRequests {
  readonly #context: CoreContext;
  readonly #table: ClientTable;
  readonly #sessions: ClientSessions;
  readonly #local: LocalRequests;
  readonly #metrics: ServerMetrics;

  constructor(
    context: CoreContext,
    table: ClientTable,
    sessions: ClientSessions,
    local: LocalRequests,
  ) {
    this.#context = context;
    this.#table = table;
    this.#sessions = sessions;
    this.#local = local;
    this.#metrics = context.metrics;
  }

  request(connection: ClientConnection, frame: Uint8Array): void {
    const role = this.#sessions.role;
    if (role === undefined) return;
    const reader = new JuteReader(frame);
    const header = RequestHeader.read(reader);
    const { xid, type } = header;
    if (isAuthRequest(header)) {
      const { frame: answer, isRefused } = answerAuth(this.#context, connection, header, reader);
      this.#table.send(connection, answer);
      if (isRefused) this.#table.drop(connection, 'bad-identity', 'the authentication had failed');
      return;
    }
    const { requiredSchemes } = this.#context.config;
    if (requiredSchemes !== undefined && !hasIdentity(connection, requiredSchemes)) {
      this.#table.send(connection, refuseStranger(this.#context, connection, xid));
      this.#table.drop(connection, 'bad-identity', 'the client had not authenticated');
      return;
    }
    if (!this.#sessions.touch(role, connection)) return;
    const request = connection.requestOf(xid, type, frame.subarray(reader.offset));
    const local = connection.localOf(request);
    switch (requestKind(type)) {
      case 'refused':
        this.#local.add(local, false, ErrorCode.Unimplemented);
        return;
      case 'session':
        if (this.#sessions.localSessions?.tracker.has(request.sessionId) === true) {
          this.#local.add(local, false);
          break;
        }
        this.#submitWrite(role, local);
        break;
      case 'write':
        this.#submitWrite(role, local);
        break;
      case 'sync': {
        const answer = role.submitSync(request);
        if (this.#sessions.role !== role) break;
        if (typeof answer === 'number') this.#local.add(local, false, answer);
        else this.#local.add(local, answer);
        break;
      }
      default:
        this.#submitRead(role, local);
    }
  }

  #submitWrite(role: ServingRole, local: LocalRequest): void {
    const refusal = this.#sessions.upgrade(role, local);
    const err = refusal ?? role.submitWrite(local.request);
    // The role may have ended, for example because its epoch is used up. An entry of it would block the session in the next one.
    if (this.#sessions.role === role) this.#local.add(local, err === undefined, err);
  }

  #submitRead(role: ServingRole, local: LocalRequest): void {
    const check = role.checkSession(local.request);
    if (check === 'ok') this.#local.add(local, false);
    else {
      const err = check === 'moved' ? ErrorCode.SessionMoved : ErrorCode.SessionExpired;
      this.#local.add(local, false, err);
    }
  }

  /** Refuses the requests that have arrived, because they have waited too long. */
  refuseLate(connection: ClientConnection): void {
    while (this.#table.connections.has(connection.id)) {
      const frame = connection.frames.next();
      if (frame === undefined) return;
      this.#metrics.counts.packetsReceived++;
      connection.stats.received++;
      const { xid, type } = RequestHeader.read(new JuteReader(frame));
      if (!isThrottled(type)) {
        this.request(connection, frame);
        continue;
      }
      this.#metrics.counts.throttledOps++;
      const request = connection.requestOf(xid, type, frame);
      this.#local.add(connection.localOf(request), false, ErrorCode.ThrottledOp);
    }
  }
}
