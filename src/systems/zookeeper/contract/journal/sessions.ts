/**
 * Builds sessions from the records of a journal. Each session has its connections. Each connection has its
 * requests with their replies, and its watch events, in the order in which the client saw them.
 */
import { Findings } from '../../../../checker/report.ts';
import { type Call, Calls, type Connection, type Session } from './call.ts';
import { Deliveries } from './deliveries.ts';
import { JournalError, type JournalRecord } from './journal.ts';
import { Stream } from './stream.ts';

export { Call, type Calls } from './call.ts';
export type { SeenEvent } from './stream.ts';

/** A reply in the wrong order, a session that the server should not have granted, or a client that forgot its state. */
export interface Irregularity {
  readonly kind:
    | 'reply-out-of-order'
    | 'reply-to-nothing'
    | 'session-id-twice'
    | 'session-id-changed'
    | 'closed-session-resumed'
    | 'forgotten-zxid'
    | 'forgotten-identity';
  readonly client: string;
  readonly session: string;
  readonly node: number | undefined;
  readonly time: number;
  readonly what: string;
}

/** A server answered a handshake with "the session has expired". */
export type Refusal = Pick<Irregularity, 'client' | 'session' | 'node' | 'time'>;

export interface Sessions {
  readonly sessions: ReadonlyMap<string, Session>;
  /** In the order in which servers accepted them. */
  readonly connections: readonly Connection[];
  readonly refusals: readonly Refusal[];
  readonly calls: Calls;
  readonly stream: Stream;
  readonly irregularities: readonly Irregularity[];
  /** The check of the events that clients passed to their programs. */
  readonly deliveries: Findings;
  /** See `JOURNAL_VERSION`. */
  readonly version: number;
}

const PING_XID = -2;

interface Client {
  handshake: Extract<JournalRecord, { readonly type: 'connecting' }> | undefined;
  connection: Connection | undefined;
  /** Unanswered calls, oldest first, starting at `head`. */
  pending: number[];
  head: number;
  pings: number[];
  /** The index of the call of its newest reply. */
  answered: number | undefined;
  /** The credentials with which a server has answered it. */
  credentials: readonly string[];
  deliveries: Deliveries | undefined;
}

/** Takes the records one by one; call `finish` after the last one. */
export class SessionCollector {
  readonly #sessions = new Map<string, Session>();
  readonly #calls = new Calls();
  readonly #stream = new Stream(this.#calls);
  readonly #irregularities: Irregularity[] = [];
  readonly #clients = new Map<string, Client>();
  readonly #connections: Connection[] = [];
  readonly #refusals: Refusal[] = [];
  readonly #deliveries = new Findings();
  #version = 1;
  #count = 0;
  #time = 0;
  #floor = 0;
  #floorAt = -1;

  push(record: JournalRecord): void {
    const place = this.#count++;
    const { time } = record;
    if (!(time >= this.#time)) throw new JournalError(place, 'time goes backwards');
    this.#time = time;
    const client = this.#client(record.client);
    switch (record.type) {
      case 'connecting':
        client.handshake = record;
        this.#version = record.v ?? 1;
        this.#checkHandshake(record);
        return;
      case 'connected':
        this.#connected(client, record, place);
        return;
      case 'refused':
        this.#refusals.push({ ...record, node: client.handshake?.node });
        client.handshake = undefined;
        return;
      case 'disconnected':
        if (client.connection !== undefined) client.connection.end = record;
        client.connection = undefined;
        client.handshake = undefined;
        client.pending = [];
        client.head = 0;
        client.pings = [];
        return;
      case 'identity':
        openOf(client, place).identities.push({ ...record, place });
        return;
      case 'watching':
        if (client.answered === undefined) throw new JournalError(place, 'no reply left the watch');
        client.deliveries ??= new Deliveries(openOf(client, place), this.#deliveries);
        client.deliveries.watching(record.watch, this.#calls.at(client.answered));
        return;
      case 'awaited':
        client.deliveries?.awaited(record);
        return;
      case 'request':
        this.#requested(client, record, place);
        return;
      case 'reply':
        this.#replied(client, record, place);
        return;
      case 'event': {
        this.#stream.addEvent(openOf(client, place), record, place);
        client.deliveries?.notified(record.event, record.path);
        this.#seen(record.zxid, place);
        return;
      }
      default:
        throw new JournalError(place, `unknown type "${(record as { type: string }).type}"`);
    }
  }

  finish(): Sessions {
    return {
      sessions: this.#sessions,
      connections: this.#connections,
      refusals: this.#refusals,
      calls: this.#calls,
      stream: this.#stream,
      irregularities: this.#irregularities,
      deliveries: this.#deliveries,
      version: this.#version,
    };
  }

  #client(name: string): Client {
    let client = this.#clients.get(name);
    if (client === undefined) {
      client = {
        handshake: undefined,
        connection: undefined,
        pending: [],
        head: 0,
        pings: [],
        answered: undefined,
        credentials: [],
        deliveries: undefined,
      };
      this.#clients.set(name, client);
    }
    return client;
  }

  #seen(zxid: number, place: number): void {
    if (zxid <= this.#floor) return;
    this.#floor = zxid;
    this.#floorAt = place;
  }

  /** A server with older data accepts a client that names an older zxid than it has seen. */
  #checkHandshake({
    client,
    session,
    lastZxidSeen,
    node,
    time,
  }: Extract<JournalRecord, { type: 'connecting' }>): void {
    const seen = this.#sessions.get(session)?.lastAnswerZxid ?? 0;
    if (lastZxidSeen >= seen) return;
    const what = `it reported zxid ${hex(lastZxidSeen)}, but had already received a response with zxid ${hex(seen)}`;
    this.#irregularities.push({ kind: 'forgotten-zxid', client, session, node, time, what });
  }

  #connected(
    client: Client,
    record: Extract<JournalRecord, { type: 'connected' }>,
    place: number,
  ): void {
    const { handshake } = client;
    if (handshake === undefined) throw new JournalError(place, 'it connects without a handshake');
    client.handshake = undefined;
    const { session: id, time, timeoutMs } = record;
    const { node, askedMs } = handshake;
    let session = this.#sessions.get(id);
    const report = (kind: Irregularity['kind'], what: string): void => {
      this.#irregularities.push({ kind, client: record.client, session: id, node, time, what });
    };
    if (handshake.session === '' && session !== undefined) {
      report('session-id-twice', `a new session got the id of a session of ${session.client}`);
    } else if (handshake.session !== '' && handshake.session !== id) {
      report('session-id-changed', `session ${handshake.session} was resumed as another`);
    } else if (session?.closed !== undefined) {
      report('closed-session-resumed', `it had been closed at zxid ${hex(session.closed.zxid)}`);
    }
    if (session === undefined) {
      session = {
        index: this.#sessions.size,
        id,
        client: record.client,
        isReadOnly: record.isReadOnly === true,
        timeoutMs,
        connections: [],
        lastZxid: 0,
        lastAnswerZxid: 0,
        lastHeardTime: handshake.time,
        closed: undefined,
      };
      this.#sessions.set(id, session);
    }
    session.timeoutMs = timeoutMs;
    const index = this.#connections.length;
    const before = session.connections.at(-1)?.lastZxidSeen ?? 0;
    const lastZxidSeen = Math.max(before, handshake.lastZxidSeen);
    const begunTime = handshake.time;
    const facts = { index, client: record.client, session, node, time, lastZxidSeen };
    const connection = {
      begunTime,
      openRestores: 0,
      identities: [],
      askedMs,
      timeoutMs,
      end: undefined,
      ...facts,
    };
    this.#connections.push(connection);
    session.connections.push(connection);
    client.connection = connection;
  }

  #requested(
    client: Client,
    record: Extract<JournalRecord, { type: 'request' }>,
    place: number,
  ): void {
    const connection = openOf(client, place);
    const { xid, time, request } = record;
    const at = { place, time };
    const call = this.#calls.ask({ connection, xid, request }, at, this.#floor, this.#floorAt);
    if (request.op === 'setWatches') connection.openRestores++;
    client.deliveries?.requested(this.#calls.at(call));
    if (xid === PING_XID) client.pings.push(call);
    else client.pending.push(call);
  }

  #replied(client: Client, record: Extract<JournalRecord, { type: 'reply' }>, place: number): void {
    const connection = openOf(client, place);
    const index = this.#takePending(client, record, connection);
    if (index === undefined) return;
    this.#calls.answer(index, record.reply, { place, time: record.time }, record.zxid);
    this.#stream.addReply(index);
    const call = this.#calls.at(index);
    if (call.op === 'setWatches') connection.openRestores--;
    client.answered = index;
    client.deliveries?.answered(call);
    if (connection.identities.length + client.credentials.length > 0 && call.op !== 'ping') {
      this.#checkIdentities(client, call);
    }
    const { session } = connection;
    const { startTime } = call;
    if (startTime > session.lastHeardTime) session.lastHeardTime = startTime;
    if (record.zxid > session.lastZxid) session.lastZxid = record.zxid;
    if (record.xid !== PING_XID && record.zxid > session.lastAnswerZxid) {
      session.lastAnswerZxid = record.zxid;
    }
    this.#seen(record.zxid, place);
    if (call.op === 'close' && record.reply.error === undefined) session.closed = call;
  }

  /** A server forgets identities with their connection. So the client must present them again on the next one. */
  #checkIdentities(client: Client, { identities, connection, startTime: time }: Call): void {
    const presented = identities
      .filter(({ scheme }) => scheme === 'digest')
      .map(({ auth }) => auth);
    const missing = client.credentials.find((auth) => !presented.includes(auth));
    client.credentials = presented;
    if (missing === undefined) return;
    this.#irregularities.push({
      ...{ kind: 'forgotten-identity', client: connection.client, session: connection.session.id },
      ...{ node: connection.node, time },
      what: `it did not present the identity of ${missing.split(':')[0]} again`,
    });
  }

  #takePending(
    client: Client,
    { xid, time, client: name }: Extract<JournalRecord, { type: 'reply' }>,
    { session, node }: Connection,
  ): number | undefined {
    if (xid === PING_XID && client.pings.length > 0) return client.pings.shift();
    const head = client.pending[client.head];
    const first = head === undefined ? undefined : this.#calls.xid(head);
    if (first === xid) {
      client.head++;
      // Remove answered calls in bulk: shifting them one by one would take quadratic time.
      if (client.head > 1024 && client.head * 2 > client.pending.length) {
        client.pending.splice(0, client.head);
        client.head = 0;
      }
      return head;
    }
    const at = client.pending.findIndex(
      (call, index) => index >= client.head && this.#calls.xid(call) === xid,
    );
    const base = { client: name, session: session.id, node, time };
    if (at < 0) {
      const what = `a reply with xid ${xid}, which was not due`;
      this.#irregularities.push({ ...base, kind: 'reply-to-nothing', what });
      return undefined;
    }
    const what = `xid ${xid} got its response before xid ${first}, which was sent first`;
    this.#irregularities.push({ ...base, kind: 'reply-out-of-order', what });
    return client.pending.splice(at, 1)[0];
  }
}

function openOf(client: Client, place: number): Connection {
  if (client.connection === undefined) {
    throw new JournalError(place, 'its client has no connection');
  }
  return client.connection;
}

/** `0x200000011` */
export function hex(zxid: number): string {
  return zxid < 0 ? String(zxid) : `0x${zxid.toString(16)}`;
}
