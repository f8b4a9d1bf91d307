/**
 * The object that Node.js keeps below a `Socket`. To make and to close a `Socket` takes longer than all other work for a
 * short session, and its stream allocates 64 kB for each read. So an accepted connection begins with the handle alone.
 *
 * Node.js does not document handles. Where they are not as expected, as on Windows, the listener makes sockets as usual.
 */
import type { Server } from 'node:net';

export interface TcpHandle {
  readonly fd: number;
  /** All bytes that were read so far. */
  readonly bytesRead: number;
  /** Called after each read, also if it has found the end, an error or nothing. */
  onread: () => void;
  /** All reads go into this memory from now on. */
  useUserBuffer(buffer: Uint8Array): void;
  readStart(): void;
  readStop(): void;
  setNoDelay(isOn: boolean): void;
  /** Fills in `address` and `port`, unless the connection is broken. */
  getpeername(peer: { address?: string; port?: number }): void;
  close(): void;
}

const METHODS = ['useUserBuffer', 'readStart', 'readStop', 'setNoDelay', 'getpeername', 'close'];

interface Listening {
  _handle?: { onconnection?: (status: number, handle?: unknown) => void } | null;
}

/** From now on `accept` gets the connections of a server that listens. The others still cause the event `connection`. */
export function acceptHandles(server: Server, accept: (handle: TcpHandle) => void): void {
  const listener = (server as Listening)._handle;
  const makeSocket = listener?.onconnection;
  if (!listener || typeof makeSocket !== 'function') return;
  let isUsable: boolean | undefined;
  listener.onconnection = (status, handle) => {
    if (status === 0) isUsable ??= isTcpHandle(handle);
    if (status === 0 && isUsable === true) accept(handle as TcpHandle);
    else makeSocket.call(listener, status, handle);
  };
}

function isTcpHandle(handle: unknown): boolean {
  // Other runtimes imitate handles, with other rules.
  if ('bun' in process.versions || 'deno' in process.versions) return false;
  const fields = (handle ?? {}) as Record<string, unknown>;
  const { fd, bytesRead } = fields;
  const hasMethods = METHODS.every((name) => typeof fields[name] === 'function');
  return hasMethods && typeof fd === 'number' && fd >= 0 && bytesRead === 0;
}
