/**
 * Writes the output of one turn to a socket. The stream of a socket needs more time for a small write than the server needs
 * for a request. So bytes go to the descriptor of the socket if that is possible, and the stream gets only what the kernel
 * has no room for. The stream also reports all errors.
 */
import { writeSync } from 'node:fs';
import { Socket } from 'node:net';

/** Pieces up to this size together are copied into one buffer. Larger output is gathered by the kernel. */
const JOINED_MAX_BYTES = 256 * 1024;
/** That buffer. All sockets share it, so the stream gets a copy. */
const joined = Buffer.allocUnsafeSlow(JOINED_MAX_BYTES);

/**
 * Returns the descriptor of a connected socket. Undefined if bytes must pass the stream: with TLS, on Windows, and in a
 * runtime whose sockets have no such field, for Node.js does not document it.
 */
export function descriptorOf(socket: Socket): number | undefined {
  if (socket.constructor !== Socket) return undefined;
  const fd = (socket as { _handle?: { fd?: unknown } | null })._handle?.fd;
  return typeof fd === 'number' && fd >= 0 ? fd : undefined;
}

/**
 * Writes `pieces`, which have `sizeBytes` together, behind all earlier output. The socket must not be destroyed or ended.
 * `written` is called when the kernel has taken the last byte, which may be before this function returns.
 */
export function writePieces(
  target: Writable,
  pieces: readonly Uint8Array[],
  sizeBytes: number,
): void {
  const { fd, written } = target;
  if (pieces.length > 1 && sizeBytes > JOINED_MAX_BYTES) {
    const { socket } = target;
    socket.cork();
    for (const bytes of pieces.slice(0, -1)) socket.write(bytes);
    socket.write(pieces.at(-1) as Uint8Array, written);
    socket.uncork();
    return;
  }
  const bytes = pieces.length === 1 ? (pieces[0] as Uint8Array) : join(pieces);
  const isDirect = fd !== undefined && target.unsentBytes === 0;
  const takenBytes = isDirect ? tryWrite(fd, bytes, sizeBytes) : 0;
  if (takenBytes === sizeBytes) {
    written();
    return;
  }
  const rest = bytes.subarray(takenBytes, sizeBytes);
  target.socket.write(bytes === joined ? Buffer.from(rest) : rest, written);
}

export interface Writable {
  /** Only read if bytes have to pass the stream. */
  readonly socket: Socket;
  /** Bytes that wait in the stream. */
  readonly unsentBytes: number;
  /** See `descriptorOf`. */
  readonly fd: number | undefined;
  readonly written: (error?: Error | null) => void;
}

function join(pieces: readonly Uint8Array[]): Uint8Array {
  let at = 0;
  for (const bytes of pieces) {
    joined.set(bytes, at);
    at += bytes.length;
  }
  return joined;
}

/** Returns how many bytes the kernel has taken. It never waits, because the descriptor does not block. */
function tryWrite(fd: number, bytes: Uint8Array, sizeBytes: number): number {
  try {
    return writeSync(fd, bytes, 0, sizeBytes);
  } catch {
    // The kernel has no room, or the connection is broken. The stream waits in the first case, and fails in the second.
    return 0;
  }
}
