/**
 * Sends replies and watch events: those of a write when it is applied, and all others from the replica.
 * Upstream: FinalRequestProcessor.
 */
import {
  encodeFramePieces,
  encodeReply,
  OpCode,
  ReconfigRequest,
  ReplyHeader,
  Xid,
} from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import type { JuteWriter } from '../../../wire/jute.ts';
import type { CoreContext } from '../context/context.ts';
import type { ServerMetrics, Summary } from '../context/server-metrics.ts';
import { fireWatches } from '../pipeline/fire-watches.ts';
import type { LocalRequest } from '../pipeline/local-requests.ts';
import { tryDecode } from '../pipeline/operation.ts';
import { answerRead } from '../pipeline/read.ts';
import { encodeEvent, writeReply } from '../pipeline/reply.ts';
import { requestKind } from '../pipeline/request.ts';
import { isWellFormed } from '../pipeline/well-formed.ts';
import type { DecidedTxn, Replica } from '../replica/replica.ts';
import type { Applied } from '../tree/database.ts';
import { auditRequest, auditSessionEnd } from './audit.ts';
import type { ClientSessions } from './client-sessions.ts';
import type { ClientTable } from './client-table.ts';

const MOVED = 'the session had moved to another server';

export class ClientReplies {
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #table: ClientTable;
  readonly #sessions: ClientSessions;
  readonly #metrics: ServerMetrics;

  constructor(
    context: CoreContext,
    replica: Replica,
    table: ClientTable,
    sessions: ClientSessions,
  ) {
    this.#context = context;
    this.#replica = replica;
    this.#table = table;
    this.#sessions = sessions;
    this.#metrics = context.metrics;
  }

  /**
   * Sends watch events first, then the reply: a client must see an event before any reply that reflects its
   * change.
   */
  committed(decided: DecidedTxn, applied: Applied, local: LocalRequest | undefined): void {
    fireWatches(
      this.#table.watches,
      applied,
      this.#context.config.skipsAcl === true ? undefined : (id) => this.#table.authinfo(id),
      (id, frame) => this.#table.notify(id, frame),
    );
    if (local !== undefined) this.#reply(local, decided, applied);
    if (applied.closedSession !== undefined) {
      if (this.#context.config.isAudited === true) auditSessionEnd(this.#context, applied);
      this.#table.sessionClosed(applied.closedSession);
    }
  }

  #reply(local: LocalRequest, decided: DecidedTxn, applied: Applied): void {
    const connection = this.#table.connections.get(local.connection);
    if (connection === undefined) return;
    const { type } = local.request;
    if (type === OpCode.createSession) {
      const latencyMs = this.#context.now() - local.arrivedMs;
      this.#metrics.updatelatency.add(latencyMs);
      connection.answered(local.request.cxid, type, decided.zxid, latencyMs);
      this.#table.guard(connection, () => this.#sessions.confirm(connection, applied.err === 0));
      return;
    }
    if (this.#hasMoved(local, applied.err)) {
      // The client gets no error. The server only closes its old connection.
      this.#context.trace('SessionMoved', { session: local.request.sessionId });
      this.#table.drop(connection, 'moved', MOVED);
      return;
    }
    if (this.#context.config.isAudited === true) {
      auditRequest(this.#context, connection, local.request, applied);
    }
    const { err, write } = writeReply(local.request, applied);
    this.#sendReply(local, this.#metrics.updatelatency, err, decided.zxid, write);
    if (type === OpCode.closeSession) this.#table.close(connection, true);
  }

  /** A follower that takes observers forwards the write of a moved session without its body, so the leader finds it malformed. */
  #hasMoved({ request }: LocalRequest, err: number): boolean {
    const mayLackBody = this.#context.config.observerMasterPort !== undefined;
    if (!mayLackBody || err !== ErrorCode.MarshallingError) return err === ErrorCode.SessionMoved;
    if (request.type !== OpCode.reconfig) return isWellFormed(request);
    return tryDecode(ReconfigRequest, request.body) !== undefined;
  }

  answer(local: LocalRequest): void {
    const connection = this.#table.connections.get(local.connection);
    if (connection === undefined) return;
    const { request } = local;
    const { lastProcessed, database } = this.#replica;
    if (request.type === OpCode.ping) {
      const latencyMs = this.#context.now() - local.arrivedMs;
      connection.answered(Xid.ping, OpCode.ping, lastProcessed, latencyMs);
      this.#table.send(connection, encodeReply({ xid: Xid.ping, zxid: lastProcessed, err: 0 }));
      return;
    }
    if (request.type === OpCode.closeSession) {
      this.#sessions.localSessions?.remove(request.sessionId);
      this.#sendReply(local, this.#metrics.readlatency, ErrorCode.Ok, lastProcessed);
      this.#table.close(connection, true);
      return;
    }
    const { skipsAcl } = this.#context.config;
    const answer = answerRead(database, this.#table.watches, request, connection.id, skipsAcl);
    for (const event of answer.events ?? [])
      this.#table.notify(connection.id, encodeEvent(event, -1n));
    this.#sendReply(local, this.#metrics.readlatency, answer.err, lastProcessed, answer.write);
  }

  refuse(local: LocalRequest, err: number): void {
    const connection = this.#table.connections.get(local.connection);
    if (connection === undefined) return;
    if (err === ErrorCode.SessionMoved) {
      this.#table.drop(connection, 'moved', MOVED);
      return;
    }
    const isRefused = requestKind(local.request.type) === 'refused';
    const zxid = isRefused ? -1n : this.#replica.lastProcessed;
    this.#sendReply(local, this.#metrics.readlatency, err, zxid);
    if (isRefused) this.#table.drop(connection, 'bad-request', 'it does not implement the request');
  }

  #sendReply(
    local: LocalRequest,
    latencies: Summary,
    err: number,
    zxid: bigint,
    write?: (writer: JuteWriter) => void,
  ): void {
    const connection = this.#table.connections.get(local.connection);
    if (connection === undefined) return;
    const { request } = local;
    const frame = encodeFramePieces((writer) => {
      ReplyHeader.write(writer, { xid: request.cxid, zxid, err });
      if (err === 0) write?.(writer);
    });
    const latencyMs = this.#context.now() - local.arrivedMs;
    latencies.add(latencyMs);
    connection.answered(request.cxid, request.type, zxid, latencyMs);
    this.#table.send(connection, ...frame);
  }
}
