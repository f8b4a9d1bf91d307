/** Gives Node's own sockets and servers simulated handles. Each real handle is closed before it has a socket of the system. */

import dns from 'node:dns';
import { isIPv6, type Server, type Socket } from 'node:net';
import { covered, freePort, isTaken, keyOf, keyOfFile } from '../simulation/addresses.ts';
import type { Accept } from '../simulation/network.ts';
import { binding } from './bindings.ts';
import { lookup } from './dns.ts';
import { socketFileAt } from './file-paths.ts';
import { guest, refuse, runningGuest } from './guest.ts';
import { KNOWN_SOCKET_METHODS } from './known-parts.ts';
import { isError } from './odd-results.ts';
import type { AnyFunction, Patches } from './patches.ts';
import { methodsOf, refusal } from './refusals.ts';
import { SocketHandle } from './socket-handle.ts';
import { errnoOf } from './system-error.ts';
import { teller } from './teller.ts';

/** Without a port, `address` is the path of a Unix socket. */
type Bound = readonly [address: string, port?: number, flags?: number];

interface NativeHandle {
  onconnection?: AnyFunction | undefined;
  bound?: Bound;
  close(): void;
}

const IPV6_ONLY = 1;

class ListenerHandle {
  onconnection: AnyFunction | undefined;
  getsockname: AnyFunction | undefined;
  readonly #owner = guest();
  readonly #bound: Bound;
  #keys: readonly number[] = [];

  constructor({ bound = ['0.0.0.0', 0], onconnection }: NativeHandle) {
    this.#bound = bound;
    this.onconnection = onconnection;
  }

  listen(): number {
    const owner = this.#owner;
    if (!owner.effect('listen', this.#bound) || this.#keys.length > 0) return 0;
    const odd = owner.site.odd?.('listen');
    const error = odd === undefined ? this.#bind() : errnoOf(odd);
    if (error < 0) return error;
    const report = owner.bind((handle: SocketHandle) => {
      handle.asyncReset();
      const result = owner.site.odd?.('accept');
      // The other end has reset the connection before the program asks for its address.
      if (result !== undefined) handle.getpeername = () => errnoOf('ENOTCONN');
      if (this.#keys.length === 0 || isError(result)) handle.reset(() => {});
      if (this.#keys.length > 0) this.onconnection?.(isError(result) ? errnoOf(result) : 0, handle);
    });
    // The kernel accepts at once, also for a paused process. The program learns of it in its next turn.
    const accept: Accept = (wire) => {
      const handle = new SocketHandle(owner);
      owner.post(() => report(handle));
      return handle.accept(wire, isIPv6(this.#bound[0]));
    };
    for (const key of this.#keys) owner.options.machine.listeners.set(key, accept);
    owner.held.add(accept);
    this.ref();
    return 0;
  }

  #bind(): number {
    const { machine } = this.#owner.options;
    const [address, asked, flags = 0] = this.#bound;
    if (asked === undefined) {
      const id = socketFileAt(address, 'bind');
      if (id >= 0) this.#keys = [keyOfFile(id)];
      return id;
    }
    const port = asked || freePort(machine);
    const addresses = covered(machine, address, (flags & IPV6_ONLY) !== 0);
    if (addresses.length === 0) return errnoOf('EADDRNOTAVAIL');
    if (isTaken(machine, addresses, port))
      return flags > IPV6_ONLY ? refuse('two listeners with reusePort') : errnoOf('EADDRINUSE');
    this.#keys = addresses.map((one) => keyOf({ address: one, port }));
    this.getsockname = teller({ address, port });
    return 0;
  }

  close(): void {
    if (this.#keys.length === 0 || !this.#owner.effect('close')) return;
    const [address, port] = this.#bound;
    if (port === undefined) socketFileAt(address, 'unlink');
    for (const key of this.#keys) this.#owner.options.machine.listeners.delete(key);
    this.#keys = [];
    this.unref();
  }

  ref(): void {
    this.#owner.references.add(this);
  }

  unref(): void {
    this.#owner.references.delete(this);
  }

  fchmod(): never {
    refuse('readableAll or writableAll of a Unix socket');
  }
}

/** Node keeps a closing handle until the real event loop turns, so it must not keep the objects of the run. */
function replace<T extends object>(native: NativeHandle, simulated: T): T {
  const key = Object.getOwnPropertySymbols(native).find(
    (one) => one.description === 'owner_symbol',
  );
  const owner: Socket | Server = Reflect.get(native, key as symbol);
  Reflect.set(simulated, key as symbol, owner);
  Reflect.set(owner, '_handle', simulated);
  Reflect.set(native, key as symbol, undefined);
  native.close();
  return simulated;
}

/** A native method of the base classes would fail on a simulated handle with "Illegal invocation", as if the program had a bug. */
function refuseInherited(base: object): void {
  if (base === Object.prototype) return;
  for (const name of methodsOf(base)) {
    if (Object.hasOwn(SocketHandle.prototype, name)) continue;
    Reflect.set(SocketHandle.prototype, name, refusal(`the method ${name} of a native socket`));
  }
  refuseInherited(Object.getPrototypeOf(base));
}

export function patchSockets(patches: Patches): void {
  const { TCP } = binding('tcp_wrap');
  // `resetAndDestroy` checks the class.
  Object.setPrototypeOf(SocketHandle.prototype, TCP.prototype);
  refuseInherited(Object.getPrototypeOf(TCP.prototype));
  for (const { prototype } of [TCP, binding('pipe_wrap').Pipe]) {
    const base: object = Object.getPrototypeOf(prototype);
    // A socket sets this member before any other use of its handle.
    patches.define(prototype, 'onread', {
      set(this: NativeHandle, onread: AnyFunction): void {
        const owner = runningGuest();
        if (owner === undefined) Reflect.set(base, 'onread', onread, this);
        else replace(this, new SocketHandle(owner)).onread = onread;
      },
    });
    for (const name of ['bind', 'bind6']) {
      patches.method(
        prototype,
        name,
        function (this: NativeHandle, address: string, port?: number, flags?: number): number {
          this.bound = prototype === TCP.prototype ? [address, port ?? 0, flags ?? 0] : [address];
          return 0;
        },
      );
    }
    patches.method(prototype, 'listen', function (this: NativeHandle): number {
      return replace(this, new ListenerHandle(this)).listen();
    });
    for (const name of methodsOf(prototype).filter((one) => !KNOWN_SOCKET_METHODS.test(one)))
      patches.method(prototype, name, refusal(`the method ${name} of a native socket`));
    for (const name of ['open', 'connect', 'connect6']) {
      patches.method(prototype, name, function (this: NativeHandle): never {
        this.close();
        refuse('a socket with `fd`, or a real socket');
      });
    }
  }
  patches.method(dns, 'lookup', lookup);
}
