/** `node:net` on the simulated network. Node's real streams, `http` and `fetch` run on top of it. */

import type { AddressInfo, Server } from 'node:net';
import process from 'node:process';
import { Duplex } from 'node:stream';
import type { Accept, CloseCode, SocketOwner, Socket as Wire } from '../simulation/network.ts';
import { addressOf, unknownHost } from './dns.ts';
import { type Guest, guest, perGuest, refuse } from './guest.ts';
import {
  countConnection,
  detachHttpServer,
  giveHandle,
  releaseParser,
  reviveStream,
} from './internals.ts';
import { networkError } from './system-error.ts';
import { Timeout } from './timers.ts';

type Done = (error?: Error | null) => void;

interface Options {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | null;
  readonly timeout?: number;
  readonly allowHalfOpen?: boolean;
  readonly signal?: AbortSignal | undefined;
  readonly fd?: number;
  readonly onread?: object;
}

/** As long as Linux repeats a SYN. */
const CONNECT_TIMEOUT_MS = 127_000;
const LOOPBACK = new Set(['127.0.0.1', '::1']);
const WILDCARDS = new Set(['0.0.0.0', '::']);
const ports = perGuest(() => ({ next: 40_000 }));

/** A listener on the loopback address has a key that no other machine can dial. */
const privateKey = (port: number): number => -port;

function optionsOf([first, second]: readonly unknown[]): Options {
  const host = typeof second === 'string' ? second : undefined;
  const port = typeof first === 'function' ? undefined : (first as Options['port']);
  const options: Options = typeof first === 'object' && first !== null ? first : { port, host };
  if (options.path || (typeof first === 'string' && Number.isNaN(Number(first))))
    refuse('a Unix socket');
  if (options.fd !== undefined || options.onread !== undefined)
    refuse('a socket with `fd` or `onread`');
  return options;
}

export class Socket extends Duplex {
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout: number | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily = 'IPv4';
  readonly #owner: Guest;
  #wire: Wire | undefined;
  #idle: Timeout | undefined;
  #unsentBytes = 0;
  #onSent: Done | undefined;
  #hasEnded = false;
  #hasRef = true;
  readonly #release = (): void => releaseParser(this);

  constructor({ allowHalfOpen = false, signal }: Options = {}, owner = guest()) {
    super({ allowHalfOpen, emitClose: false, signal });
    this.#owner = owner;
  }

  /** The kernel accepts at once, also for a paused process. The program learns of it in its next turn. */
  static accept(
    owner: Guest,
    server: Server,
    localPort: number,
    wire: Wire,
    remote: string,
  ): SocketOwner {
    const socket = new Socket({ allowHalfOpen: Reflect.get(server, 'allowHalfOpen') }, owner);
    const [remoteAddress, remotePort] = remote.split(':');
    Object.assign(socket, { server, localPort, remoteAddress, remotePort: Number(remotePort) });
    socket.#wire = wire;
    owner.held.add(wire);
    owner.post(() => {
      if (!server.listening) {
        socket.resetAndDestroy();
        return;
      }
      countConnection(server, socket);
      server.emit('connection', socket);
    });
    return socket.#follow(() => wire);
  }

  connect(...args: unknown[]): this {
    const options = optionsOf(args);
    const [host, port] = [options.host || 'localhost', Number(options.port)];
    if (!(port >= 0 && port < 65_536)) {
      const error = new RangeError(`Port should be >= 0 and < 65536. Received ${options.port}.`);
      throw Object.assign(error, { code: 'ERR_SOCKET_BAD_PORT' });
    }
    if (typeof args.at(-1) === 'function') this.once('connect', args.at(-1) as Done);
    if (this.destroyed) reviveStream(this);
    this.#hasEnded = false;
    this.#unsentBytes = 0;
    this.connecting = true;
    if (!this.#owner.effect('connect', `${host}:${port}`)) return this;
    const address = addressOf(host);
    if (address === undefined) this.#owner.later(() => this.destroy(unknownHost(host)));
    else this.#dial(address, port);
    return this;
  }

  #dial(address: string, port: number): void {
    const { machine, site } = this.#owner.options;
    const isLocal = LOOPBACK.has(address) || WILDCARDS.has(address);
    const key = isLocal && machine.listeners.has(privateKey(port)) ? privateKey(port) : port;
    Object.assign(this, { remoteAddress: address, remotePort: port, localPort: ports().next++ });
    const target = isLocal ? machine.address : address;
    const follower = this.#follow(() => wire);
    const wire: Wire = site.network.dial(machine, target, key, CONNECT_TIMEOUT_MS, follower);
    this.#wire = wire;
    this.#owner.held.add(wire);
  }

  /** Turns the events of a connection into callbacks of the guest. */
  #follow(wire: () => Wire): SocketOwner {
    const owner = this.#owner;
    this.localAddress = owner.options.machine.address;
    if (this.#hasRef) owner.references.add(this);
    owner.site.cleanups.add(this.#release);
    const deliver = owner.bind((action: () => void): void => {
      if (this.destroyed || this.#wire !== wire()) return;
      this.#idle?.refresh();
      action();
    });
    const post = (action: () => void): void => owner.post(() => deliver(action));
    return {
      established: () =>
        post(() => {
          this.connecting = false;
          this.emit('connect');
          this.emit('ready');
        }),
      received: (bytes) =>
        post(() => {
          wire().consumed(bytes.length);
          this.bytesRead += bytes.length;
          if (!this.push(Buffer.from(bytes))) wire().pause();
        }),
      drained: (sizeBytes) => {
        this.#unsentBytes -= sizeBytes;
        if (this.#unsentBytes === 0 && this.#onSent !== undefined) post(() => this.#sent());
      },
      ended: () => post(() => this.#ended()),
      closed: (_, code) => post(() => this.#closed(code)),
    };
  }

  #sent(error?: Error | null): void {
    const done = this.#onSent;
    this.#onSent = undefined;
    done?.(error);
  }

  #ended(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.push(null);
    this.read(0);
  }

  #closed(code: CloseCode): void {
    if (this.connecting) {
      const why = code === 'EOF' ? 'ECONNRESET' : code;
      this.destroy(networkError('connect', why, this.remoteAddress, this.remotePort));
    } else if (code === 'EOF' && this.#unsentBytes === 0) {
      this.#owner.references.delete(this);
      this.#ended();
    } else this.destroy(networkError('read', 'ECONNRESET'));
  }

  override _read(): void {
    if (!this.#owner.isDead) this.#wire?.resume();
  }

  override _writev(chunks: { chunk: Buffer }[], done: Done): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), 'binary', done);
  }

  override _write(bytes: Buffer, encoding: BufferEncoding, done: Done): void {
    if (this.connecting) {
      this.#onSent = done;
      this.once('connect', () => {
        if (this.#onSent !== done) return;
        this.#onSent = undefined;
        this._write(bytes, encoding, done);
      });
      return;
    }
    if (!this.#owner.effect('send', bytes)) return;
    const wire = this.#wire;
    if (wire === undefined || wire.isEnded) {
      done(wire === undefined || this.#hasEnded ? networkError('write', 'EPIPE') : null);
      return;
    }
    this.bytesWritten += bytes.length;
    this.#unsentBytes += bytes.length;
    wire.send(bytes);
    wire.pump();
    this.#idle?.refresh();
    if (this.#unsentBytes === 0) done();
    else this.#onSent = done;
  }

  override _final(done: Done): void {
    if (this.connecting) this.once('connect', () => this._final(done));
    else if (this.#owner.effect('shutdown')) {
      this.#wire?.shutDown();
      this.#owner.post(done);
    }
  }

  override _destroy(error: Error | null, done: Done): void {
    // The constructor of streams destroys at once if its signal is aborted, before the fields exist.
    if (!(#owner in (this as object))) {
      process.nextTick(done, error);
      return;
    }
    const owner = this.#owner;
    if (!owner.effect('close')) return;
    this.connecting = false;
    this.#idle?.close();
    this.#wire?.close();
    owner.references.delete(this);
    if (this.#onSent !== undefined) this.#sent(error ?? networkError('write', 'ECANCELED'));
    done(error);
    owner.post(() => {
      owner.site.cleanups.delete(this.#release);
      this.emit('close', Boolean(error));
    }, 'check');
  }

  setTimeout(ms: number, listener?: () => void): this {
    if (this.destroyed) return this;
    this.timeout = ms;
    this.#idle?.close();
    this.#idle = ms > 0 ? new Timeout(() => this.emit('timeout'), ms).unref() : undefined;
    if (listener === undefined) return this;
    return ms > 0 ? this.once('timeout', listener) : this.off('timeout', listener);
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once('finish', () => this.destroy());
  }

  resetAndDestroy(): this {
    if (this.#owner.effect('reset')) this.#wire?.reset();
    return this.destroy();
  }

  ref(): this {
    this.#hasRef = true;
    if (this.#wire?.isEnded === false) this.#owner.references.add(this);
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    this.#owner.references.delete(this);
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  address(): Partial<AddressInfo> {
    const { localAddress: address, localPort: port = 0 } = this;
    return address === undefined ? {} : { address, family: 'IPv4', port };
  }

  get pending(): boolean {
    return this.#wire === undefined || this.connecting || this.destroyed;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }
}

export function connect(...args: unknown[]): Socket {
  const options = optionsOf(args);
  const socket = new Socket(options);
  if (options.timeout) socket.setTimeout(options.timeout);
  return socket.destroyed ? socket : socket.connect(...args);
}

/** Replaces the method of `net.Server`, so that `http.Server` inherits it. */
export function listen(this: Server, ...args: unknown[]): Server {
  const owner = guest();
  const { listeners, address: own } = owner.options.machine;
  const options = optionsOf(args);
  const isTaken = (one: number): boolean => listeners.has(one) || listeners.has(privateKey(one));
  while (isTaken(ports().next)) ports().next++;
  const port = Number(options.port) || ports().next++;
  const address = addressOf(options.host || '0.0.0.0') ?? `${options.host}`;
  if (typeof args.at(-1) === 'function') this.once('listening', args.at(-1) as Done);
  if (!owner.effect('listen', port)) return this;
  const key = LOOPBACK.has(address) ? privateKey(port) : port;
  const isOwn = address === own || LOOPBACK.has(address) || WILDCARDS.has(address);
  if (!isOwn || isTaken(port)) {
    const error = networkError('listen', isOwn ? 'EADDRINUSE' : 'EADDRNOTAVAIL', address, port);
    process.nextTick(() => this.emit('error', error));
    return this;
  }
  const accept: Accept = (wire, remote) => Socket.accept(owner, this, port, wire, remote);
  listeners.set(key, accept);
  owner.held.add(accept);
  owner.references.add(this);
  giveHandle(
    this,
    { address, family: 'IPv4', port },
    {
      ref: () => owner.references.add(this),
      unref: () => owner.references.delete(this),
      close: () => {
        if (owner.effect('close')) listeners.delete(key);
        owner.references.delete(this);
      },
    },
  );
  options.signal?.addEventListener('abort', () => this.close());
  process.nextTick(() => {
    if (!this.listening) return;
    owner.guard(() => this.emit('listening'));
    detachHttpServer(this);
  });
  return this;
}
