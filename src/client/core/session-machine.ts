/**
 * One ZooKeeper session and its current connection: host list, handshake, pings, the queue of requests,
 * reconnection and expiry.
 *
 *   idle → waiting → dialing → handshaking (→ authenticating) → connected → (waiting → …) → lost
 *
 * When a connection ends, its requests in flight fail with ConnectionLoss, because the client cannot know
 * whether they happened. Requests that were never sent stay queued while the session lives.
 *
 * The timers are those of upstream's ClientCnxn:
 * - The client must connect to a host within timeout / hosts.
 * - It drops a connection after 2/3 of the timeout without a byte from the server. Pings prevent that.
 * - It gives up the session after 4/3 of the timeout without hearing from any server.
 */

import type { ConnectionEvent, ConnectionId } from '../../base/core.ts';
import type { Disconnection, DisconnectionCause } from '../../base/disconnection.ts';
import {
  ConnectRequest,
  ConnectResponse,
  encodeFrame,
  encodeRequest,
  OpCode,
  type ReplyHeader,
  readReply,
  SetWatches2Request,
  SetWatchesRequest,
  WatcherEvent,
  Xid,
} from '../../wire/client.ts';
import { decode, type JuteReader, MalformedError } from '../../wire/jute.ts';
import {
  SESSION_NONE,
  type SessionId,
  sessionIdFrom,
  ZXID_ZERO,
  type Zxid,
  zxidFrom,
} from '../../wire/zxid.ts';
import { BetterServer, SEEK_TIMER } from './better-server.ts';
import { Chroot } from './chroot.ts';
import { HostList } from './host-list.ts';
import { type AuthRequest, Identities } from './identities.ts';
import {
  type ClientOptions,
  type Host,
  type SessionView,
  ZkError,
  type ZkReply,
  type ZkRequest,
} from './program.ts';
import { ReplyReader } from './reply-reader.ts';
import { encodeZkRequest, endedError, localError, pathOf } from './request-codec.ts';
import { RequestFifo } from './request-fifo.ts';
import { SaslLogin } from './sasl-login.ts';
import type { SessionObserver } from './session-observation.ts';
import type { StepContext } from './step-context.ts';
import type { WatchBatch } from './watch-table.ts';

/** The owner of a session. The session reports to it by these calls, always within a step. */
export interface SessionListener {
  answered(token: number, request: ZkRequest, answer: ZkReply | ZkError): void;
  watchEventReceived(event: WatcherEvent): void;
  /** The watches that the client has to set again on a new connection. */
  watchBatches(): readonly WatchBatch[];
  stateChanged(view: SessionView): void;
  /** Receives every message of the session. Only for journals. */
  readonly observed?: SessionObserver | undefined;
}

type State =
  'idle' | 'waiting' | 'dialing' | 'handshaking' | 'authenticating' | 'connected' | 'lost';

/** Requests stay queued while this many sent bytes are not yet drained. */
export const HIGH_WATER_BYTES = 1024 * 1024;
const MAX_PING_INTERVAL_MS = 10_000;
/** If the read timer fires later than this, the client looks at waiting input before it drops the connection. */
const LATE_TIMER_MS = 100;

export class SessionMachine {
  readonly #options: ClientOptions;
  readonly #listener: SessionListener;
  readonly #hosts: HostList;
  #state: State = 'idle';
  #host: Host | undefined;
  #connection: ConnectionId | undefined;
  /** Connections that this side dials have even numbers. An id is never used twice. */
  #nextConnection = 2;
  #replies: ReplyReader;
  #sessionId: SessionId = SESSION_NONE;
  #password: Uint8Array = new Uint8Array(16);
  #negotiatedTimeoutMs: number;
  #lastZxidSeen: bigint = ZXID_ZERO;
  /** All watches have got their events up to this zxid. It stays behind while only some of them are set again. */
  #watchedZxid: bigint = ZXID_ZERO;
  #lastContactMs = 0;
  #lastSentMs = 0;
  #lastAnsweredSendMs = 0;
  readonly #chroot: Chroot;
  readonly #requests: RequestFifo;
  readonly #identities = new Identities();
  /** Send times of the pings that are not answered yet. */
  #pings: number[] = [];
  #dialedMs = 0;
  #handshakeSentMs = 0;
  /** Connections that a server accepted without answering the handshake in time. */
  #unansweredHandshakes = 0;
  #outgoing: Uint8Array[] = [];
  #undrainedBytes = 0;
  #isClosing = false;
  #isReadTimeoutLate = false;
  /** The session is one of a read-only server. It ends with its connection. */
  #isReadOnly = false;
  readonly #betterServer: BetterServer;
  /** The authentication of the current connection, if the client has a user for SASL. */
  #login: SaslLogin | undefined;
  /** Why that user was refused. */
  #refusal: string | undefined;
  /** The client goes to another server as soon as its requests are answered. */
  #isLeaving = false;

  constructor(options: ClientOptions, listener: SessionListener) {
    this.#options = options;
    this.#listener = listener;
    this.#hosts = new HostList(options.hosts, options.seed);
    this.#replies = new ReplyReader(options.maxReplyBytes);
    this.#chroot = new Chroot(options.chroot);
    this.#requests = new RequestFifo(this.#chroot, options.maxRequestBytes);
    this.#negotiatedTimeoutMs = options.sessionTimeoutMs;
    this.#betterServer = new BetterServer({
      hosts: this.#hosts,
      nextConnection: () => this.#takeConnection(),
      found: (context, host) => this.#foundBetterServer(context, host),
    });
  }

  get view(): SessionView {
    return {
      state: this.#publicState(),
      sessionId: this.#sessionId,
      negotiatedTimeoutMs: this.#negotiatedTimeoutMs,
      lastContactMs: this.#lastContactMs,
      lastAnsweredSendMs: this.#lastAnsweredSendMs,
      server: this.#state === 'connected' ? this.#host?.server : undefined,
      ...(this.#isReadOnly && this.#state === 'connected' ? { isReadOnly: true } : {}),
      ...(this.#refusal === undefined ? {} : { refusal: this.#refusal }),
    };
  }

  #publicState(): SessionView['state'] {
    if (this.#state === 'connected' || this.#state === 'lost') return this.#state;
    return this.#sessionId === SESSION_NONE ? 'connecting' : 'disconnected';
  }

  /** The latest reason of each host that failed since the last success. */
  get failures(): ReadonlyMap<Host, string> {
    return this.#hosts.failures;
  }

  get #readTimeoutMs(): number {
    return Math.max(1, Math.floor((this.#negotiatedTimeoutMs * 2) / 3));
  }
  get #pingIntervalMs(): number {
    const half = Math.max(1, Math.floor(this.#readTimeoutMs / 2));
    // If the interval is long, send the ping a second earlier, so that it arrives in time.
    return Math.min(MAX_PING_INTERVAL_MS, half > 2000 ? half - 1000 : half);
  }
  /** An equal share of the session timeout for each server, so that a live session can try them all. */
  get #shareMs(): number {
    // Limit the time for each attempt: a server may accept the connection and never answer, and the session
    // must not expire meanwhile. Apache's 3.8 can forget a connection that arrives while the server starts
    // (NIOServerCnxn.close, a NullPointerException).
    const attempts = Math.max(this.#hosts.size, this.#sessionId === SESSION_NONE ? 1 : 3);
    return Math.max(1, Math.floor(this.#negotiatedTimeoutMs / attempts));
  }

  start(context: StepContext): void {
    if (this.#state === 'idle') this.#dial(context);
  }

  /** Queues a request, or returns the error if it cannot be accepted. */
  submit(context: StepContext, token: number, request: ZkRequest): ZkError | undefined {
    if (this.#state === 'lost' || this.#isClosing) {
      return endedError(this.view, pathOf(request));
    }
    if (request.op === 'close') return this.#close(context, token);
    return this.#requests.add(token, request);
  }

  /** Sends the close after the queued requests. Without a connection, the session is left to expire. */
  #close(context: StepContext, token: number): ZkError | undefined {
    this.#isClosing = true;
    if (this.#state === 'connected') return this.#requests.add(token, { op: 'close' });
    const hadSession = this.#sessionId !== SESSION_NONE;
    this.#end(context);
    if (hadSession) {
      return localError('ConnectionLoss', 'not connected: the session was left to expire');
    }
    this.#listener.answered(token, { op: 'close' }, { zxid: ZXID_ZERO });
    return undefined;
  }

  /** Removes a request that was not sent yet. */
  withdraw(token: number): void {
    this.#requests.withdraw(token);
  }

  // ---------------------------------------------------------------- events

  connectionEvent(context: StepContext, event: ConnectionEvent): void {
    if (this.#betterServer.owns(event.connection)) {
      this.#betterServer.connectionEvent(context, event);
      return;
    }
    // Ignore late events from a dropped connection.
    if (event.connection !== this.#connection || this.#state === 'lost') return;
    switch (event.type) {
      case 'connection-established':
        this.#shakeHands(context);
        break;
      case 'bytes-received':
        this.#lastContactMs = context.now;
        this.#isReadTimeoutLate = false;
        this.#bytesReceived(context, event.bytes);
        break;
      case 'bytes-drained':
        this.#undrainedBytes = Math.max(0, this.#undrainedBytes - event.sizeBytes);
        break;
      case 'connection-closed':
        this.#connection = undefined;
        this.#connectionLost(context, 'closed', event.reason);
        break;
      case 'connection-accepted':
        break;
    }
  }

  /** Each address of a name gets its share of the time. */
  nameResolved(context: StepContext, connection: ConnectionId, addresses: number): void {
    if (connection !== this.#connection || this.#host === undefined) return;
    this.#hosts.resolved(this.#host, addresses);
    setTimer(context, 'connect', context.now + this.#shareMs);
  }

  timerFired(context: StepContext, timer: string): void {
    switch (timer) {
      case 'reconnect':
        if (this.#state === 'waiting') this.#dial(context);
        break;
      case 'connect':
        if (this.#state === 'dialing')
          this.#connectionLost(context, 'no-handshake', 'does not answer');
        if (this.#state === 'authenticating') {
          this.#connectionLost(context, 'no-handshake', 'does not answer the authentication');
        }
        if (this.#state === 'handshaking') {
          this.#unansweredHandshakes++;
          this.#connectionLost(context, 'no-handshake', 'accepts connections and does not answer');
        }
        break;
      case 'ping':
        if (this.#state === 'connected') this.#pingTimerFired(context);
        break;
      case 'read':
        if (this.#state === 'connected') this.#readTimerFired(context);
        break;
      case SEEK_TIMER:
        if (this.#state === 'connected') this.#betterServer.timerFired(context);
        break;
      case 'expiry':
        if (this.#state !== 'connected' && this.#state !== 'lost') this.#end(context);
        break;
      default:
    }
  }

  #pingTimerFired(context: StepContext): void {
    let dueMs = this.#lastSentMs + this.#pingIntervalMs;
    if (context.now >= dueMs) {
      this.#pings.push(context.now);
      this.#listener.observed?.({ type: 'requested', xid: Xid.ping, request: { op: 'ping' } });
      this.#queueBytes(context, encodeRequest({ xid: Xid.ping, type: OpCode.ping }));
      dueMs = context.now + this.#pingIntervalMs;
    }
    setTimer(context, 'ping', dueMs);
  }

  #readTimerFired(context: StepContext): void {
    const dueMs = this.#lastContactMs + this.#readTimeoutMs;
    if (context.now < dueMs) {
      setTimer(context, 'read', dueMs);
    } else if (context.now - dueMs > LATE_TIMER_MS && !this.#isReadTimeoutLate) {
      // The timer is late: this process was suspended or busy, and the server may be alive. So look first
      // at the input that has arrived meanwhile.
      this.#isReadTimeoutLate = true;
      setTimer(context, 'read', context.now);
    } else {
      this.#connectionLost(context, 'server-silent', 'is silent');
    }
  }

  // ------------------------------------------------------------ connection

  #dial(context: StepContext): void {
    const host = this.#hosts.next();
    const timeoutMs = this.#shareMs;
    this.#host = host;
    this.#connection = this.#takeConnection();
    this.#replies = new ReplyReader(this.#options.maxReplyBytes);
    this.#state = 'dialing';
    this.#dialedMs = context.now;
    setTimer(context, 'connect', context.now + timeoutMs);
    context.effects.push({
      type: 'dial',
      connection: this.#connection,
      host: host.host,
      port: host.port,
      turn: this.#hosts.turn,
      timeoutMs,
    });
  }

  #takeConnection(): ConnectionId {
    const id = this.#nextConnection as ConnectionId;
    this.#nextConnection += 2;
    return id;
  }

  #foundBetterServer(context: StepContext, host: Host): void {
    this.#hosts.prefer(host);
    this.#isLeaving = true;
    this.#leaveIfIdle(context);
  }

  #leaveIfIdle(context: StepContext): void {
    if (!this.#isLeaving || this.#requests.awaited !== undefined) return;
    this.#connectionLost(context, 'better-server', 'has no leader, and another server has one');
  }

  #shakeHands(context: StepContext): void {
    if (this.#state !== 'dialing') return;
    this.#state = 'handshaking';
    this.#handshakeSentMs = context.now;
    const sessionId = this.#isReadOnly ? SESSION_NONE : this.#sessionId;
    if (sessionId === SESSION_NONE) this.#allowForSlowServers(context);
    const request: ConnectRequest = {
      protocolVersion: 0,
      lastZxidSeen: this.#lastZxidSeen,
      timeoutMs: this.#options.sessionTimeoutMs,
      sessionId,
      password: this.#password,
      readOnly: this.#options.canBeReadOnly === true,
    };
    this.#listener.observed?.({
      type: 'connecting',
      sessionId,
      lastZxidSeen: this.#lastZxidSeen,
      timeoutMs: request.timeoutMs,
      server: this.#host?.server,
      dialMs: context.now - this.#dialedMs,
    });
    this.#queueBytes(
      context,
      encodeFrame((writer) => ConnectRequest.write(writer, request)),
    );
  }

  /**
   * A new session must be committed before the server answers, and a slow ensemble may need longer than the share
   * of one server. So the time for the answer doubles after each round of servers that accepted and did not answer.
   */
  #allowForSlowServers(context: StepContext): void {
    const rounds = Math.floor(this.#unansweredHandshakes / this.#hosts.size);
    if (rounds === 0) return;
    const timeoutMs = Math.min(this.#negotiatedTimeoutMs, this.#shareMs * 2 ** rounds);
    setTimer(context, 'connect', context.now + timeoutMs);
  }

  #handshakeAnswered(context: StepContext, frame: Uint8Array): void {
    const response = decode(ConnectResponse, frame);
    if (response.timeoutMs <= 0) {
      this.#listener.observed?.({ type: 'refused', sessionId: this.#sessionId });
      this.#end(context);
      return;
    }
    this.#sessionId = sessionIdFrom(response.sessionId);
    this.#password = response.password ?? new Uint8Array(16);
    this.#negotiatedTimeoutMs = response.timeoutMs;
    this.#isReadOnly = response.readOnly === true;
    if (this.#isReadOnly) this.#betterServer.start(context);
    this.#listener.observed?.({
      type: 'connected',
      sessionId: this.#sessionId,
      timeoutMs: response.timeoutMs,
      ...(this.#isReadOnly ? { isReadOnly: true } : {}),
    });
    this.#lastAnsweredSendMs = this.#handshakeSentMs;
    const { sasl, seed } = this.#options;
    if (sasl === undefined) {
      this.#open(context);
      return;
    }
    this.#login = new SaslLogin(sasl, `${seed}/${context.wallMs}/${this.#connection}`);
    this.#state = 'authenticating';
    // The server has accepted the session. Two more round trips may not fit into the rest of its share.
    setTimer(context, 'connect', context.now + this.#readTimeoutMs);
    this.#queueBytes(context, this.#login.begin());
  }

  #loginAnswered(context: StepContext, frame: Uint8Array): void {
    const { header, body } = readReply(frame);
    const step = this.#login?.answered(header, body);
    if (step?.type === 'send') this.#queueBytes(context, step.bytes);
    if (step?.type === 'done') {
      const auth = this.#options.sasl?.user ?? '';
      this.#listener.observed?.({ type: 'identity', scheme: 'sasl', auth });
      this.#open(context);
    }
    if (step?.type === 'refused') {
      // Another try would fail too.
      this.#refusal = step.problem;
      this.#end(context);
    }
  }

  /** Requests may be sent from now on. */
  #open(context: StepContext): void {
    this.#state = 'connected';
    this.#hosts.succeeded();
    this.#isReadTimeoutLate = false;
    cancelTimers(context, ['connect', 'expiry']);
    setTimer(context, 'ping', context.now + this.#pingIntervalMs);
    setTimer(context, 'read', context.now + this.#readTimeoutMs);
    for (const request of this.#identities.known) this.#sendAuth(context, undefined, request);
    // Send the watches before any request: the server must report what changed since `watchedZxid` before it
    // sends newer replies.
    for (const batch of this.#listener.watchBatches()) {
      const relativeZxid = this.#watchedZxid;
      const body = { relativeZxid, ...this.#chroot.watches(batch) };
      this.#listener.observed?.({
        type: 'requested',
        xid: Xid.setWatches,
        request: { op: 'setWatches', relativeZxid, ...batch },
      });
      this.#requests.sent(Xid.setWatches, context.now);
      this.#queueBytes(context, encodeSetWatches(body));
    }
    this.#listener.stateChanged(this.view);
  }

  /** Drops the connection. The session may continue on another one. */
  #connectionLost(context: StepContext, cause: DisconnectionCause, reason: string): void {
    const wasConnected = this.#state === 'connected';
    if (!wasConnected && this.#host !== undefined) this.#hosts.failed(this.#host, reason);
    const request = this.#requests.awaited?.queued?.request;
    this.#dropConnection(context, {
      cause,
      ...(cause === 'protocol-broken' ? { complaint: reason } : {}),
      ...(cause === 'closed' ? {} : { leftBecause: reason }),
      ...(request === undefined
        ? {}
        : { awaited: `${request.op} ${pathOf(request) ?? ''}`.trim() }),
    });
    this.#state = 'waiting';
    this.#failInFlight(cause === 'closed');
    if (this.#isClosing) {
      this.#end(context);
      return;
    }
    setTimer(
      context,
      'reconnect',
      context.now + this.#hosts.drawPauseMs(this.#negotiatedTimeoutMs),
    );
    if (!wasConnected) return;
    if (!this.#isReadOnly) {
      const graceMs = Math.floor((this.#negotiatedTimeoutMs * 4) / 3);
      setTimer(context, 'expiry', Math.max(context.now, this.#lastContactMs + graceMs));
    }
    this.#listener.stateChanged(this.view);
  }

  #dropConnection(context: StepContext, why: Disconnection): void {
    this.#listener.observed?.({ type: 'disconnected', ...why });
    if (this.#connection !== undefined) {
      context.effects.push({ type: 'close', connection: this.#connection });
      this.#connection = undefined;
    }
    cancelTimers(context, ['connect', 'ping', 'read']);
    if (this.#isReadOnly) this.#betterServer.stop(context);
    this.#isLeaving = false;
    this.#outgoing = [];
    this.#undrainedBytes = 0;
    this.#pings = [];
  }

  #failInFlight(isRefused: boolean): void {
    for (const { token, request, error } of this.#requests.takeLost(isRefused)) {
      this.#listener.answered(token, request, error);
    }
    for (const { token, request } of this.#identities.takeLost()) {
      if (token === undefined) continue;
      const error = localError('ConnectionLoss', 'the connection was lost');
      this.#listener.answered(token, request, error);
    }
  }

  /** The session is over: expired, refused or closed. */
  #end(context: StepContext): void {
    // Send the remaining bytes, such as a close request. They are still delivered before the connection
    // closes.
    this.#flushBytes(context);
    this.#dropConnection(context, { cause: 'session-ended' });
    cancelTimers(context, ['reconnect', 'expiry']);
    this.#state = 'lost';
    this.#failInFlight(false);
    for (const { token, request } of this.#requests.takeQueued()) {
      const error = endedError(this.view, pathOf(request));
      this.#listener.answered(token, request, error);
    }
    this.#listener.stateChanged(this.view);
  }

  // ---------------------------------------------------------------- replies

  #bytesReceived(context: StepContext, bytes: Uint8Array): void {
    const connection = this.#connection;
    try {
      this.#replies.push(bytes);
      for (;;) {
        const frame = this.#replies.next();
        if (frame === undefined) return;
        if (this.#state === 'handshaking') this.#handshakeAnswered(context, frame);
        else if (this.#state === 'authenticating') this.#loginAnswered(context, frame);
        else this.#replyReceived(context, frame);
        // A frame may end this connection. Then ignore the rest of the bytes.
        if (this.#connection !== connection) return;
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      const reason = `does not speak ZooKeeper's protocol: ${error.message}`;
      this.#connectionLost(context, 'protocol-broken', reason);
    }
  }

  #replyReceived(context: StepContext, frame: Uint8Array): void {
    const { header, body } = readReply(frame);
    switch (header.xid) {
      case Xid.notification:
        this.#notified(zxidFrom(header.zxid), WatcherEvent.read(body));
        return;
      case Xid.ping:
        this.#observeAnswer(header, undefined);
        this.#lastAnsweredSendMs = Math.max(this.#lastAnsweredSendMs, this.#pings.shift() ?? 0);
        return;
      case Xid.auth:
        this.#authAnswered(header, body);
        return;
      default:
        this.#requestAnswered(context, header, body);
    }
  }

  #authAnswered(header: ReplyHeader, body: JuteReader): void {
    const head = this.#identities.answered(header.err === 0);
    if (head === undefined) return;
    const { token, request } = head;
    const answer = this.#replies.decode(request, header, body);
    if (token !== undefined) this.#listener.answered(token, request, answer);
  }

  #notified(zxid: Zxid, received: WatcherEvent): void {
    const event = this.#chroot.event(received);
    this.#listener.observed?.({ type: 'notified', zxid, event });
    this.#listener.watchEventReceived(event);
  }

  #observeAnswer({ xid, zxid }: ReplyHeader, answer: ZkReply | ZkError | undefined): void {
    this.#listener.observed?.({ type: 'answered', xid, zxid: zxidFrom(zxid), answer });
  }

  #requestAnswered(context: StepContext, header: ReplyHeader, body: JuteReader): void {
    const head = this.#requests.awaited;
    if (head === undefined || head.xid !== header.xid) {
      this.#observeAnswer(header, undefined);
      // A server replies in the order of the requests. This one did not, so the connection cannot be
      // trusted.
      this.#connectionLost(context, 'out-of-order', 'answers out of order');
      return;
    }
    const { queued } = head;
    const answer =
      queued === undefined
        ? undefined
        : this.#chroot.reply(queued.request, this.#replies.decode(queued.request, header, body));
    this.#observeAnswer(header, answer);
    this.#requests.answered();
    if (header.zxid > this.#lastZxidSeen) this.#lastZxidSeen = header.zxid;
    this.#lastAnsweredSendMs = Math.max(this.#lastAnsweredSendMs, head.sentMs);
    if (this.#requests.awaited?.xid !== Xid.setWatches) this.#watchedZxid = this.#lastZxidSeen;
    if (queued === undefined || answer === undefined) return;
    const { token, request } = queued;
    const server = this.#host?.server;
    const hasServer = server !== undefined && !(answer instanceof ZkError);
    this.#listener.answered(token, request, hasServer ? { ...answer, server } : answer);
    if (request.op === 'close') this.#end(context);
    else this.#leaveIfIdle(context);
  }

  // ----------------------------------------------------------------- output

  /** Sends everything that the step has queued, in one write. */
  flush(context: StepContext): void {
    if (this.#state === 'connected' && !this.#isLeaving) this.#sendQueued(context);
    this.#flushBytes(context);
  }

  #sendQueued(context: StepContext): void {
    while (this.#undrainedBytes < (this.#options.highWaterBytes ?? HIGH_WATER_BYTES)) {
      const next = this.#requests.takeNext(context.now);
      if (next === undefined) return;
      const { xid, queued } = next;
      const { token, request, bytes } = queued;
      if (request.op === 'addAuth') {
        this.#sendAuth(context, token, request);
        continue;
      }
      this.#listener.observed?.({ type: 'requested', xid, request });
      this.#queueBytes(context, bytes);
    }
  }

  #sendAuth(context: StepContext, token: number | undefined, request: AuthRequest): void {
    this.#identities.presented({ token, request });
    const { scheme, auth } = request;
    this.#listener.observed?.({ type: 'identity', scheme, auth: new TextDecoder().decode(auth) });
    this.#queueBytes(context, encodeZkRequest(Xid.auth, request));
  }

  #queueBytes(context: StepContext, bytes: Uint8Array): void {
    this.#outgoing.push(bytes);
    this.#undrainedBytes += bytes.length;
    this.#lastSentMs = context.now;
  }

  #flushBytes(context: StepContext): void {
    const connection = this.#connection;
    if (connection === undefined || this.#outgoing.length === 0) return;
    context.effects.push({ type: 'send', connection, bytes: concat(this.#outgoing) });
    this.#outgoing = [];
  }
}

/** Servers before 3.6 do not know setWatches2. */
function encodeSetWatches(body: WatchBatch & { readonly relativeZxid: bigint }): Uint8Array {
  const hasPersistent = body.persistentWatches.length + body.persistentRecursiveWatches.length > 0;
  const xid = Xid.setWatches;
  return hasPersistent
    ? encodeRequest({ xid, type: OpCode.setWatches2 }, SetWatches2Request, body)
    : encodeRequest({ xid, type: OpCode.setWatches }, SetWatchesRequest, body);
}

function setTimer(context: StepContext, timer: string, atMs: number): void {
  context.effects.push({ type: 'set-timer', timer, atMs });
}

function cancelTimers(context: StepContext, timers: readonly string[]): void {
  for (const timer of timers) context.effects.push({ type: 'cancel-timer', timer });
}

function concat(chunks: readonly Uint8Array[]): Uint8Array {
  const [only] = chunks;
  if (only !== undefined && chunks.length === 1) return only;
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}
