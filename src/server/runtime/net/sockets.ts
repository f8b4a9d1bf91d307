/**
 * TCP for one core: it listens, dials, passes received chunks to the core and writes its output.
 *
 * The output of one loop turn is collected per connection and sent in one write. `bytes-drained` follows when the
 * kernel has taken 16 kB, so that not every answer causes an event. `close` is graceful: bytes that
 * were sent before are still delivered, then FIN. Input that arrives meanwhile is read and discarded. If a
 * socket is closed with unread input, the kernel sends RST, and this can destroy the last answer on its
 * way. Only a short connection whose input is over is closed at once (`SHORT_OUTPUT_BYTES`).
 * After the core has closed a connection, it gets no further event of it, not even a queued one.
 *
 * The dial map (tests only, `UMPIRE_DIAL_MAP`) sends a dial to another address than the configured one. So
 * the harness can put a proxy into every link, while the addresses inside the protocols stay true. Such a
 * proxy accepts a connection before it has reached its target. When it has reached the target, it sends one
 * byte, and only then does the connection count as established here. So a dial over a cut link stalls until
 * its timeout, and a dial to a dead server is refused, as on a real network.
 * There are no such proxies for servers that use TLS among themselves.
 */

import { connect, createServer, type Server, type Socket } from 'node:net';
import { assert } from '../../../base/assert.ts';
import { type ConnectionId, INPUT_AFTER_PAUSE_MAX_BYTES } from '../../../base/core.ts';
import { TransientMap } from '../../../base/transient-map.ts';
import { lookupInTurn } from '../../../program/address-turns.ts';
import { ALL_ADDRESSES } from '../../core/context/config.ts';
import type { Deliver } from '../deliver.ts';
import { Link } from './link.ts';
import type { PeerAuth } from './peer-auth.ts';
import { type PeerLog, remoteOf } from './peer-log.ts';

/** "host:port" → "host:port". */
export type DialMap = ReadonlyMap<string, string>;

/** Puts TLS into some of the connections. */
export interface Encryption {
  /** Returns what takes the connections of this listener instead of `accept`; undefined for one without encryption. */
  guard(listener: string, accept: Accept): ((socket: Socket) => void) | undefined;
  /** Dials with TLS; undefined if the other side is to be called without. `host` is the one of the configuration. */
  dial(target: Target, host: string): Socket | undefined;
  /** Ends its connections at once. */
  close(): void;
}
export interface Target {
  readonly host: string;
  readonly port: number;
  readonly allowHalfOpen: boolean;
  readonly noDelay: boolean;
}
/** `subject` is the name in the certificate that the other side has shown. */
export type Accept = (socket: Socket, subject?: string) => void;

interface Connection {
  readonly id: ConnectionId;
  readonly link: Link;
  /** Connects this server with another one. */
  readonly isUrgent: boolean;
  output: Uint8Array[];
  outputBytes: number;
  /** Bytes that were read from the socket and that the core has not handled yet. */
  inputBytes: number;
  isPausedByCore: boolean;
  isEstablished: boolean;
  /** The first message of the core is left out: one like it was sent already, so that this server could authenticate. */
  skipsFirst: boolean;
  isDirty: boolean;
  connectTimer: NodeJS.Timeout | undefined;
  /** Bytes that were given to the socket, and those of them that `bytes-drained` has counted. */
  writtenBytes: number;
  drainedBytes: number;
}

/** What a proxy of the dial map sends once it has reached its target. */
const PROXY_ANNOUNCEMENT_BYTES = 1;
/**
 * The socket is not read while this much input waits for the core. One turn of the event loop reads up to
 * 2 MB otherwise, and a core that pauses the connection would still get all of it.
 */
const INPUT_LIMIT_BYTES = INPUT_AFTER_PAUSE_MAX_BYTES / 2;
/** Fewer bytes that the kernel has taken are not reported. No core waits for so few. */
const REPORTED_BYTES = 16 * 1024;
/**
 * A connection whose input is over, and that has had no more output than this, is closed at once. Even the smallest window of
 * TCP has room for so much. Of more output a part may still be here, and unexpected input would destroy that.
 */
const SHORT_OUTPUT_BYTES = 1024;
/** How long a closed connection may take to deliver its last bytes before it is torn down. */
const LINGER_MS = 2000;
/** The same limit while the server halts. */
const HALT_LINGER_MS = 250;

export interface SocketOptions {
  readonly dialMap?: DialMap;
  readonly encryption?: Encryption;
  readonly peerAuth?: PeerAuth;
  readonly peerLog?: PeerLog;
  /** The names of listeners for other servers. Their events do not wait behind those of clients. */
  readonly urgent?: ReadonlySet<string>;
}

export class Sockets {
  readonly #deliver: Deliver;
  readonly #dialMap: DialMap;
  readonly #encryption: Encryption | undefined;
  readonly #peerAuth: PeerAuth | undefined;
  readonly #peerLog: PeerLog | undefined;
  readonly #urgent: ReadonlySet<string>;
  readonly #listeners = new Map<string, Server>();
  readonly #connections = new TransientMap<ConnectionId, Connection>();
  /** Sockets of closed connections that still have to deliver their last bytes. */
  readonly #lingering = new Set<Socket>();
  #dirty: Connection[] = [];
  /** Accepted connections have odd ids; the core gives even ones to its dials. */
  #nextAcceptedId = 1;
  #acceptedCount = 0;

  constructor(deliver: Deliver, options: SocketOptions) {
    this.#deliver = deliver;
    this.#dialMap = options.dialMap ?? new Map();
    this.#encryption = options.encryption;
    this.#peerAuth = options.peerAuth;
    this.#peerLog = options.peerLog;
    this.#urgent = options.urgent ?? new Set();
  }

  /** Returns how many connections were accepted since the last call. */
  takeAcceptedCount(): number {
    const count = this.#acceptedCount;
    this.#acceptedCount = 0;
    return count;
  }

  listen(listener: string, host: string, port: number): void {
    assert(!this.#listeners.has(listener), 'a listener is opened once', { listener });
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    this.#listeners.set(listener, server);
    const isCurrent = (): boolean => this.#listeners.get(listener) === server;
    const isUrgent = this.#urgent.has(listener);
    const accept: Accept = (socket, subject) => {
      if (isCurrent()) this.#accept(listener, socket, subject);
      else socket.destroy();
    };
    const admit: Accept = this.#peerAuth?.guard(listener, accept) ?? accept;
    const guard = this.#encryption?.guard(listener, admit);
    server.on('connection', guard ?? ((socket) => admit(socket)));
    server.on('listening', () => {
      this.#deliver(() => (isCurrent() ? { type: 'listening', listener } : undefined), isUrgent);
    });
    server.on('error', (error: NodeJS.ErrnoException) => {
      // The port stays open if one connection could not be accepted, as when descriptors are short. Its client tries again.
      if (error.syscall === 'accept') return;
      const reason = `${host}:${port}: ${error.code ?? error.message}`;
      this.#deliver(() => {
        if (!isCurrent()) return undefined;
        this.#listeners.delete(listener);
        return { type: 'listen-failed', listener, reason };
      }, isUrgent);
    });
    // Without a host Node.js opens IPv6 and IPv4, or IPv4 alone where the machine has no IPv6.
    server.listen(host === ALL_ADDRESSES ? { port } : { host, port });
  }

  unlisten(listener: string): void {
    const server = this.#listeners.get(listener);
    this.#listeners.delete(listener);
    server?.close();
  }

  isListening(listener: string): boolean {
    return this.#listeners.get(listener)?.listening ?? false;
  }

  dial(id: ConnectionId, host: string, port: number, timeoutMs: number, turn?: number): void {
    assert(id % 2 === 0 && !this.#connections.has(id), 'a dial has a fresh even id', { id });
    const { isProxied, ...route } = this.#route(host, port);
    const target = { ...route, lookup: lookupInTurn(turn), allowHalfOpen: true, noDelay: true };
    const secure = this.#encryption?.dial(target, host);
    const authenticate = this.#peerAuth?.caller(host, port);
    const connection = this.#add(id, { isEstablished: false, isUrgent: true });
    const { link } = connection;
    const socket =
      secure ?? connect(authenticate === undefined ? { ...target, onread: link.onread } : target);
    link.useSocket(socket);
    if (authenticate === undefined && secure !== undefined) link.readStream();
    connection.connectTimer = setTimeout(() => {
      this.#lose(connection, `no connection to ${host}:${port} within ${timeoutMs} ms`);
    }, timeoutMs);
    const reached = secure === undefined ? 'connect' : 'secureConnect';
    if (isProxied) return;
    socket.once(reached, () => {
      if (authenticate === undefined) {
        this.#peerLog?.dialed(socket);
        this.#established(connection);
        return;
      }
      const ready = (hasSentMessage: boolean): void => {
        connection.skipsFirst = hasSentMessage;
        link.readStream();
        this.#peerLog?.dialed(socket);
        this.#established(connection);
      };
      authenticate(socket, ready, (why) => this.#lose(connection, why));
    });
  }

  send(id: ConnectionId, bytes: Uint8Array): void {
    const connection = this.#connections.get(id);
    // The other side may be gone already, with its connection-closed still in the queue.
    if (connection === undefined || bytes.length === 0) return;
    connection.output.push(bytes);
    connection.outputBytes += bytes.length;
    this.#markDirty(connection);
  }

  close(id: ConnectionId, isInputOver = false): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    this.#connections.delete(id);
    clearTimeout(connection.connectTimer);
    this.#finish(connection, isInputOver);
  }

  /** The socket is paused when it brings more input. Often none comes before the core resumes it. */
  pauseReading(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection !== undefined) connection.isPausedByCore = true;
  }

  resumeReading(id: ConnectionId): void {
    const connection = this.#connections.get(id);
    if (connection === undefined) return;
    connection.isPausedByCore = false;
    if (wantsInput(connection)) connection.link.resume();
  }

  /** The end of a turn: one write per connection that has output. */
  flush(): void {
    const dirty = this.#dirty;
    this.#dirty = [];
    for (const connection of dirty) {
      connection.isDirty = false;
      if (connection.isEstablished) this.#write(connection);
    }
  }

  /** Closes everything gracefully; `done` once the last bytes left or the time for it is over. */
  endAll(done: () => void): void {
    for (const listener of [...this.#listeners.keys()]) this.unlisten(listener);
    for (const id of [...this.#connections.keys()]) this.close(id);
    const startedMs = performance.now();
    const poll = (): void => {
      if (this.#lingering.size > 0 && performance.now() - startedMs < HALT_LINGER_MS) {
        setTimeout(poll, 5);
        return;
      }
      for (const socket of this.#lingering) socket.destroy();
      this.#encryption?.close();
      done();
    };
    poll();
  }

  /** Closes everything at once, as the kernel does for a killed process. */
  destroyAll(): void {
    for (const listener of [...this.#listeners.keys()]) this.unlisten(listener);
    for (const connection of this.#connections.values()) {
      clearTimeout(connection.connectTimer);
      connection.link.destroy();
    }
    this.#connections.clear();
    for (const socket of this.#lingering) socket.destroy();
    this.#encryption?.close();
  }

  #route(host: string, port: number): { host: string; port: number; isProxied: boolean } {
    const mapped = this.#dialMap.get(`${host}:${port}`);
    if (mapped === undefined) return { host, port, isProxied: false };
    const colon = mapped.lastIndexOf(':');
    const proxyPort = Number(mapped.slice(colon + 1));
    return { host: mapped.slice(0, colon), port: proxyPort, isProxied: true };
  }

  #established(connection: Connection): void {
    clearTimeout(connection.connectTimer);
    if (this.#connections.get(connection.id) !== connection) return;
    connection.isEstablished = true;
    this.#deliver(
      () =>
        this.#connections.get(connection.id) === connection
          ? { type: 'connection-established', connection: connection.id }
          : undefined,
      connection.isUrgent,
    );
    // What was sent while the dial was under way leaves with the turn of that event.
    this.#markDirty(connection);
  }

  #accept(listener: string, socket: Socket, subject?: string): void {
    const id = this.#nextAcceptedId as ConnectionId;
    this.#nextAcceptedId += 2;
    this.#acceptedCount++;
    const remote = remoteOf(socket);
    const isUrgent = this.#urgent.has(listener);
    if (isUrgent) this.#peerLog?.accepted(listener, socket);
    const connection = this.#add(id, { isEstablished: true, isUrgent });
    connection.link.useSocket(socket);
    connection.link.readStream();
    this.#deliver(
      () =>
        this.#connections.get(id) === connection
          ? {
              type: 'connection-accepted',
              connection: id,
              listener,
              remote,
              ...(subject === undefined ? {} : { subject }),
            }
          : undefined,
      isUrgent,
    );
  }

  #add(
    id: ConnectionId,
    { isEstablished, isUrgent }: Pick<Connection, 'isEstablished' | 'isUrgent'>,
  ): Connection {
    const connection: Connection = {
      id,
      link: new Link({
        received: (bytes) => this.#received(connection, bytes),
        written: () => this.#written(connection),
        lost: (reason) => this.#lose(connection, reason),
      }),
      isUrgent,
      output: [],
      outputBytes: 0,
      inputBytes: 0,
      isPausedByCore: false,
      isEstablished,
      skipsFirst: false,
      isDirty: false,
      connectTimer: undefined,
      writtenBytes: 0,
      drainedBytes: 0,
    };
    this.#connections.set(id, connection);
    return connection;
  }

  #received(connection: Connection, chunk: Uint8Array): void {
    const { id, link, isEstablished } = connection;
    const bytes = isEstablished ? chunk : chunk.subarray(PROXY_ANNOUNCEMENT_BYTES);
    if (!isEstablished) this.#established(connection);
    if (bytes.length === 0) return;
    connection.inputBytes += bytes.length;
    if (!wantsInput(connection)) link.pause();
    this.#deliver(() => {
      if (this.#connections.get(id) !== connection) return undefined;
      connection.inputBytes -= bytes.length;
      if (wantsInput(connection)) link.resume();
      return { type: 'bytes-received', connection: id, bytes };
    }, connection.isUrgent);
  }

  /**
   * The connection has ended, but not by the core. For the core it stays open until the core gets the
   * event. Until then, the core's answers to earlier bytes are still written (`echo ruok | nc`).
   */
  #lose(connection: Connection, reason: string): void {
    clearTimeout(connection.connectTimer);
    this.#deliver(() => {
      if (this.#connections.get(connection.id) !== connection) return undefined;
      this.#connections.delete(connection.id);
      this.#finish(connection);
      return { type: 'connection-closed', connection: connection.id, reason };
    }, connection.isUrgent);
  }

  #finish(connection: Connection, isInputOver = false): void {
    const { link } = connection;
    if (!connection.isEstablished || !link.isWritable) {
      link.destroy();
      return;
    }
    this.#write(connection);
    const socket = link.end(isInputOver && connection.writtenBytes <= SHORT_OUTPUT_BYTES);
    if (socket === undefined) return;
    this.#lingering.add(socket);
    const timer = setTimeout(() => socket.destroy(), LINGER_MS);
    socket.on('close', () => {
      this.#lingering.delete(socket);
      clearTimeout(timer);
    });
  }

  #markDirty(connection: Connection): void {
    if (connection.isDirty) return;
    connection.isDirty = true;
    this.#dirty.push(connection);
  }

  #write(connection: Connection): void {
    const { output, outputBytes: sizeBytes, link } = connection;
    if (sizeBytes === 0 || !link.isWritable) return;
    const skippedBytes = connection.skipsFirst ? (output.shift() as Uint8Array).length : 0;
    connection.output = [];
    connection.outputBytes = 0;
    connection.skipsFirst = false;
    connection.writtenBytes += sizeBytes;
    link.write(output, sizeBytes - skippedBytes);
  }

  #written(connection: Connection): void {
    const { id, link } = connection;
    const takenBytes = connection.writtenBytes - link.unsentBytes;
    const sizeBytes = takenBytes - connection.drainedBytes;
    if (sizeBytes < REPORTED_BYTES) return;
    connection.drainedBytes = takenBytes;
    this.#deliver(
      () =>
        this.#connections.get(id) === connection
          ? { type: 'bytes-drained', connection: id, sizeBytes }
          : undefined,
      connection.isUrgent,
    );
  }
}

function wantsInput({ inputBytes, isPausedByCore }: Connection): boolean {
  return inputBytes < INPUT_LIMIT_BYTES && !isPausedByCore;
}
