/** Takes the place of libuv's handle below a `net.Socket`, and of the kernel's end of its connection. Methods return 0 or an error. */

import { isIPv6 } from 'node:net';
import { formatCount } from '../../../base/counted.ts';
import {
  covered,
  dialled,
  type Endpoint,
  freePort,
  isLoopback,
  isTaken,
  keyOfFile,
  keyToDial,
  withoutMapping,
} from '../simulation/addresses.ts';
import type { Scheduled } from '../simulation/event-queue.ts';
import {
  type CloseCode,
  CONNECT_TIMEOUT_MS,
  MAX_SOCKETS_PER_MACHINE,
  type SocketOwner,
  type Socket as Wire,
} from '../simulation/network.ts';
import { type NativeRequest, reportRead, reportWrite } from './bindings.ts';
import { socketFileAt } from './file-paths.ts';
import type { Guest } from './guest.ts';
import { isError, movedBytes, type OddResult } from './odd-results.ts';
import type { AnyFunction } from './patches.ts';
import { errnoOf } from './system-error.ts';
import { teller } from './teller.ts';

const READ_BYTES = 64 * 1024;
/** Bytes that have waited longer are never split. */
const FRESH_US = 200;
/** Node gives a connection up after so many probes of keep-alive, one each second. */
const PROBES = 10;

type Written = number | NativeRequest;
type Complete = (status: number) => void;

export class SocketHandle {
  onread: AnyFunction | undefined = undefined;
  getsockname: AnyFunction | undefined = undefined;
  getpeername: AnyFunction | undefined = undefined;
  bytesRead = 0;
  bytesWritten = 0;
  writeQueueSize = 0;
  readonly fd = -1;
  /** Otherwise the native parser of HTTP would read from it directly. */
  readonly isStreamBase = false;
  readonly #owner: Guest;
  readonly #unread: Uint8Array[] = [];
  #arrivedUs = 0;
  #wire: Wire | undefined;
  #bound: Endpoint | undefined;
  #read: () => void;
  #onConnected: Complete | undefined;
  #onWritten: Complete | undefined;
  /** The result of a read after all bytes. */
  #ending: string | undefined;
  #userBuffer: Uint8Array | undefined;
  #probe: Scheduled | undefined;
  #isReading = false;
  #isReadDue = false;
  #isClosed = false;
  #hasRef = true;

  constructor(owner: Guest) {
    this.#owner = owner;
    this.#read = owner.bind(() => this.#readUnread());
  }

  /** A listener of IPv6 shows the addresses of IPv4 in their mapped form. */
  accept(wire: Wire, isOfV6: boolean): SocketOwner {
    [this.getpeername, this.getsockname] = (dialled.get(wire.peer as Wire) ?? []).map(
      ({ address, port }) =>
        teller({
          address: isOfV6 && !isIPv6(address) ? `::ffff:${address}` : withoutMapping(address),
          port,
        }),
    );
    this.#hold(wire);
    return this.#follower();
  }

  bind(address: string, port = 0): number {
    const { machine } = this.#owner.options;
    const addresses = covered(machine, address);
    if (addresses.length === 0) return errnoOf('EADDRNOTAVAIL');
    if (isTaken(machine, addresses, port)) return errnoOf('EADDRINUSE');
    this.#bound = { address: addresses.length === 1 ? address : '', port };
    this.getsockname = teller({ address, port });
    return 0;
  }

  bind6(address: string, port?: number): number {
    return this.bind(address, port);
  }

  /** Without a port, `target` is the path of a Unix socket. */
  connect(request: NativeRequest, target: string, port?: number): number {
    const { machine } = this.#owner.options;
    if (this.#wire !== undefined) return errnoOf(this.#onConnected ? 'EALREADY' : 'EISCONN');
    if (!this.#owner.effect('connect', `${target}:${port}`)) return 0;
    const odd = this.#owner.site.odd?.('connect');
    if (odd !== undefined) return errnoOf(odd);
    if (port === undefined) {
      const id = socketFileAt(target, 'connect');
      if (id >= 0) this.#dial(request, machine.address, keyOfFile(id));
      return Math.min(0, id);
    }
    const address = { '0.0.0.0': '127.0.0.1', '::': '::1' }[target] ?? withoutMapping(target);
    const source = isLoopback(address)
      ? address === '::1'
        ? address
        : '127.0.0.1'
      : machine.address;
    const local = {
      address: this.#bound?.address || source,
      port: this.#bound?.port || freePort(machine),
    };
    const remote = { address, port };
    [this.getsockname, this.getpeername] = [teller(local), teller(remote)];
    dialled.set(
      this.#dial(
        request,
        isLoopback(address) ? machine.address : address,
        keyToDial(machine, remote),
      ),
      [local, remote],
    );
    return 0;
  }

  connect6(request: NativeRequest, target: string, port: number): number {
    return this.connect(request, target, port);
  }

  #dial(request: NativeRequest, address: string, key: number): Wire {
    const { machine, site, name } = this.#owner.options;
    // Computing takes no simulated time, so nothing else would end a storm of connections.
    if (site.network.isFull(machine)) {
      site.fail(
        `${name} has reached the simulator's limit of ${formatCount(MAX_SOCKETS_PER_MACHINE)} open connections`,
        'Look for reconnects that multiply after an error, or for connections that are never closed. Or use --world process.',
      );
    }
    this.#onConnected = this.#owner.bind((status: number) => {
      this.#onConnected = undefined;
      this.#update();
      if (!this.#isClosed) request.oncomplete?.(status, this, request, true, true);
    });
    return this.#hold(
      site.network.dial(machine, address, key, CONNECT_TIMEOUT_MS, this.#follower()),
    );
  }

  #hold(wire: Wire): Wire {
    this.#wire = wire;
    this.#owner.held.add(wire);
    this.#update();
    return wire;
  }

  /** The kernel goes on while the process is paused. */
  #follower(): SocketOwner {
    const owner = this.#owner;
    const { queue } = owner.site;
    const end = (code: CloseCode): void => {
      this.#ending ??= code;
      this.#update();
    };
    return {
      kernel: { hasUnread: () => this.#unread.length > 0, ended: () => end('EOF') },
      // On the loopback, the listener learns of a connection first.
      established: () => void queue.after(0, () => owner.post(() => this.#onConnected?.(0))),
      received: (bytes) => {
        this.#unread.push(bytes);
        this.#arrivedUs = queue.nowUs;
        this.#update();
      },
      drained: (sizeBytes) => {
        this.writeQueueSize -= sizeBytes;
        if (this.writeQueueSize === 0 && this.#onWritten) owner.post(() => this.#onWritten?.(0));
      },
      closed: (_, code) => {
        if (this.#wire?.isOpen === true) end(code);
        else owner.post(() => this.#onConnected?.(errnoOf(code)));
        if (this.#onWritten) owner.post(() => this.#onWritten?.(this.#writeError()));
      },
    };
  }

  /** A request keeps the process alive, and so does reading unless the handle has no reference. */
  #update(): void {
    const owner = this.#owner;
    const isActive = (this.#isReading && this.#hasRef) || this.#onConnected || this.#onWritten;
    owner.references[isActive && !this.#isClosed ? 'add' : 'delete'](this);
    if (!this.#isReading || this.#isReadDue || (this.#unread[0] ?? this.#ending) === undefined)
      return;
    this.#isReadDue = true;
    owner.post(this.#read);
  }

  #readUnread(): void {
    this.#isReadDue = false;
    if (!this.#isReading) return;
    const odd = this.#owner.site.odd?.('recv');
    if (isError(odd)) this.#break(odd);
    const bytes = this.#take(odd);
    this.#isReading = bytes.length > 0;
    this.#update();
    this.#userBuffer?.set(bytes);
    const next = reportRead(this, bytes.length || errnoOf(this.#ending ?? 'EOF'), bytes);
    if (next instanceof Uint8Array) this.#userBuffer = next;
  }

  /** The kernel gives the connection up. */
  #break(code: string): void {
    this.#unread.length = 0;
    this.#ending = code;
    this.#wire?.reset();
    if (this.#onWritten) this.#owner.post(() => this.#onWritten?.(errnoOf(code)));
  }

  /** All waiting bytes come as one chunk. The seed may split a single write from another machine. */
  #take(odd: OddResult | undefined): Uint8Array {
    const wire = this.#wire as Wire;
    const { network, machine, remote } = wire;
    const unread = this.#unread;
    let sizeBytes = unread.reduce((sum, { length }) => sum + length, 0);
    if (
      unread.length === 1 &&
      machine !== remote &&
      network.queue.nowUs - this.#arrivedUs < FRESH_US
    )
      sizeBytes = network.splitAt(remote, machine, sizeBytes);
    sizeBytes = Math.min(sizeBytes, this.#userBuffer?.length ?? READ_BYTES);
    const bytes = new Uint8Array(movedBytes(odd, sizeBytes));
    for (let offset = 0; offset < bytes.length;) {
      const next = unread.shift() as Uint8Array;
      const room = bytes.length - offset;
      bytes.set(next.subarray(0, room), offset);
      if (next.length > room) unread.unshift(next.subarray(room));
      offset += next.length;
    }
    wire.consumed(bytes.length);
    this.bytesRead += bytes.length;
    return bytes;
  }

  /** An agent of HTTP asks this before it reuses an idle connection. */
  hasPendingRead(): boolean {
    return this.#unread.length > 0 || this.#ending !== undefined;
  }

  readStart(): number {
    this.#isReading = true;
    this.#update();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.#update();
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  /** A reset that follows the other end's FIN is a broken pipe. */
  #writeError(): number {
    return errnoOf(this.#ending === 'EOF' ? 'EPIPE' : (this.#ending ?? 'EBADF'));
  }

  /** Node.js may pass no request, and then expects one as the result if the write ends later. */
  writeBuffer(given: NativeRequest | null, bytes: Uint8Array): Written {
    const wire = this.#wire;
    reportWrite(0, false);
    if (!this.#owner.effect('send', bytes)) return 0;
    if (this.#isClosed) return errnoOf('EBADF');
    const odd = this.#owner.site.odd?.('send');
    if (isError(odd)) this.#break(odd);
    if (wire === undefined || wire.isEnded) return this.#writeError();
    this.bytesWritten += bytes.length;
    this.writeQueueSize += bytes.length;
    wire.send(bytes);
    wire.pump();
    const isLate = odd !== undefined && this.writeQueueSize === 0;
    reportWrite(bytes.length, isLate || this.writeQueueSize > 0);
    // On the loopback, the reset of a closed end is back before the call returns.
    const isRefused =
      this.#ending === 'EOF' && wire.machine === wire.remote && wire.peer?.isAbandoned;
    if (isRefused && bytes.length > 0 && this.writeQueueSize === 0)
      wire.fail('reset by the other end');
    if (isLate) this.#owner.later(() => this.#onWritten?.(0));
    else if (this.writeQueueSize === 0) return 0;
    const request: NativeRequest = given ?? { writeStatus: null };
    this.#onWritten = this.#owner.bind((status: number) => {
      this.#onWritten = undefined;
      this.#update();
      request.oncomplete?.(status);
    });
    this.#update();
    return given === null ? request : 0;
  }

  /** Unless all chunks are buffers, each is followed by its encoding. */
  writev(
    request: NativeRequest | null,
    chunks: readonly (Buffer | string)[],
    areBuffers: boolean,
  ): Written {
    const parts = chunks.flatMap((chunk, at) => {
      if (!areBuffers && at % 2 === 1) return [];
      return typeof chunk === 'string'
        ? Buffer.from(chunk, chunks[at + 1] as BufferEncoding)
        : chunk;
    });
    return this.writeBuffer(request, Buffer.concat(parts));
  }

  shutdown(request: NativeRequest): number {
    if (this.#owner.effect('shutdown')) this.#wire?.shutDown();
    this.#owner.post(this.#owner.bind(() => request.oncomplete?.(0)));
    return 0;
  }

  reset(done: () => void): number {
    if (this.#owner.effect('reset')) this.#wire?.reset();
    this.close(done);
    return 0;
  }

  close(done?: () => void): void {
    const owner = this.#owner;
    if (this.#isClosed || !owner.effect('close')) return;
    this.#isClosed = true;
    this.#endProbes();
    this.#wire?.close();
    this.readStop();
    if (this.#onWritten) owner.post(() => this.#onWritten?.(errnoOf('ECANCELED')), 'close');
    if (done !== undefined) owner.post(owner.bind(done), 'close');
  }

  setKeepAlive(isOn: boolean, seconds: number): number {
    const { queue } = this.#owner.site;
    const idleUs = (seconds || 7200) * 1e6;
    const probe = (missed: number): void => {
      const wire = this.#wire;
      if (wire?.isEnded === true || this.#owner.isDead) return;
      if (wire?.keepAlive() !== false) this.#probe = queue.after(idleUs, () => probe(0));
      else if (missed < PROBES) this.#probe = queue.after(1e6, () => probe(missed + 1));
      else wire.fail('no probe of keep-alive was answered', 'ETIMEDOUT');
    };
    this.#endProbes();
    if (!isOn) return 0;
    this.#probe = queue.after(idleUs, () => probe(0));
    this.#owner.cleanups.add(this.#endProbes);
    return 0;
  }

  readonly #endProbes = (): void => {
    this.#probe?.cancel();
    this.#owner.cleanups.delete(this.#endProbes);
  };

  ref(): void {
    this.#hasRef = true;
    this.#update();
  }

  unref(): void {
    this.#hasRef = false;
    this.#update();
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  /** Later reads have the present context of `AsyncLocalStorage`. */
  asyncReset(): void {
    this.#read = this.#owner.bind(() => this.#readUnread());
  }
}

for (const encoding of ['Ascii', 'Latin1', 'Ucs2', 'Utf8']) {
  Reflect.set(
    SocketHandle.prototype,
    `write${encoding}String`,
    function (this: SocketHandle, request: NativeRequest | null, text: string): Written {
      return this.writeBuffer(request, Buffer.from(text, encoding as BufferEncoding));
    },
  );
}
// These have no effect on a simulated connection.
for (const name of [
  'getAsyncId',
  'getProviderType',
  'setNoDelay',
  'setBlocking',
  'setTypeOfService',
  'getTypeOfService',
])
  Reflect.set(SocketHandle.prototype, name, () => 0);
