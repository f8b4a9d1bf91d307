/**
 * The bytes of one TCP connection. A link has a `Socket`, or only its handle (`tcp-handle.ts`). A handle gets a socket when
 * one is needed: if output has to wait for the kernel, and for a FIN while the other side may still send.
 */
import { readSync } from 'node:fs';
import { type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';
import { copyBytes, plainArray } from '../../base/slab.ts';
import { descriptorOf, type Writable, writePieces } from './socket-write.ts';
import type { TcpHandle } from './tcp-handle.ts';

export interface LinkEvents {
  /** The bytes never change. */
  received(bytes: Uint8Array): void;
  /** The kernel has taken the last byte of a write. */
  written(): void;
  /** No more input comes. This may be called several times, and the first reason is the best one. */
  lost(reason: string): void;
}

/** All links read into this memory, and pass on a copy. */
const input = new Uint8Array(64 * 1024);

export class Link implements Writable {
  readonly #events: LinkEvents;
  /** Undefined once it is closed or belongs to a socket. */
  #handle: TcpHandle | undefined;
  #socket: Socket | undefined;
  /** What the handle had read at its last call. */
  #readBytes = 0;
  /** The handle has found the end of the input. */
  #isAtEnd = false;
  #isPaused = false;
  #isEnded = false;
  #hasWritten = false;
  fd: number | undefined;
  /** Always the same function: Node.js then needs less time. */
  readonly written = (error?: Error | null): void => {
    if (!error) this.#events.written();
  };

  /** `useHandle` or `useSocket` must follow. */
  constructor(events: LinkEvents) {
    this.#events = events;
  }

  /** Begins to read at once. */
  useHandle(handle: TcpHandle): void {
    this.#handle = handle;
    this.fd = handle.fd;
    handle.setNoDelay(true);
    handle.useUserBuffer(input);
    handle.onread = () => this.#handleRead(handle);
    handle.readStart();
  }

  /** The link gets the input of a socket that was made with `onread`. For others, `readStream` must follow. */
  useSocket(socket: Socket): void {
    this.#socket = socket;
    socket.on('end', () => this.#events.lost('end of stream'));
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#events.lost(error.code ?? error.message);
    });
    socket.on('close', () => this.#events.lost('closed'));
  }

  /** The option of that name for a new socket. Its input then does not pass the stream. */
  get onread(): OnReadOpts {
    return {
      buffer: input,
      callback: (sizeBytes) => {
        this.#received(sizeBytes);
        return true;
      },
    };
  }

  readStream(): void {
    this.socket.on('data', (chunk: Buffer) => {
      if (!this.#isEnded) this.#events.received(plainArray(chunk));
    });
  }

  #received(sizeBytes: number): void {
    if (!this.#isEnded) this.#events.received(copyBytes(input, 0, sizeBytes));
  }

  #handleRead(handle: TcpHandle): void {
    const { bytesRead } = handle;
    const sizeBytes = bytesRead - this.#readBytes;
    this.#readBytes = bytesRead;
    if (sizeBytes > 0) this.#received(sizeBytes);
    else this.#readAgain(handle);
  }

  /**
   * The handle has read nothing, and does not say why. This method reads the descriptor to find out. If the input has not
   * ended, the link goes on with a socket.
   */
  #readAgain(handle: TcpHandle): void {
    const sizeBytes = tryRead(handle.fd);
    if (sizeBytes === 0) {
      this.#isAtEnd = true;
      handle.readStop();
      this.#events.lost('end of stream');
      return;
    }
    this.#makeSocket(handle);
    if (sizeBytes !== undefined) this.#received(sizeBytes);
  }

  /** Makes the socket if there is none yet. The link must not be closed. */
  get socket(): Socket {
    return this.#socket ?? this.#makeSocket(this.#handle as TcpHandle);
  }

  #makeSocket(handle: TcpHandle): Socket {
    this.#handle = undefined;
    handle.readStop();
    const options = { handle, allowHalfOpen: true, readable: !this.#isAtEnd, onread: this.onread };
    const socket = new Socket(options as SocketConstructorOpts);
    this.useSocket(socket);
    if (this.#isPaused) socket.pause();
    return socket;
  }

  pause(): void {
    if (this.#isPaused || this.#isAtEnd) return;
    this.#isPaused = true;
    this.#handle?.readStop();
    this.#socket?.pause();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#handle?.readStart();
    this.#socket?.resume();
  }

  /** Bytes that were written and that the kernel has not taken yet. */
  get unsentBytes(): number {
    return this.#socket?.writableLength ?? 0;
  }

  /** False after `end` and `destroy`, and if the connection is broken. */
  get isWritable(): boolean {
    return !this.#isEnded && this.#socket?.destroyed !== true;
  }

  /** See `writePieces`. The link must be connected and writable. */
  write(pieces: readonly Uint8Array[], sizeBytes: number): void {
    if (!this.#hasWritten && this.#socket !== undefined) this.fd = descriptorOf(this.#socket);
    this.#hasWritten = true;
    writePieces(this, pieces, sizeBytes);
  }

  /**
   * Sends FIN behind the output, and discards further input. The link must be writable. `isInputOver` says that no more
   * input is expected. Returns a socket that stays open until the other side closes too; undefined if the link is closed.
   */
  end(isInputOver: boolean): Socket | undefined {
    if (this.#handle !== undefined && (this.#isAtEnd || (isInputOver && !this.#isPaused))) {
      this.destroy();
      return undefined;
    }
    const { socket } = this;
    this.#isEnded = true;
    socket.end();
    if (!this.#isAtEnd) socket.resume();
    return socket;
  }

  /** Closes at once. The kernel still sends what it has taken, unless there is unread input. */
  destroy(): void {
    this.#isEnded = true;
    this.#handle?.close();
    this.#handle = undefined;
    this.#socket?.destroy();
  }
}

/** Returns the number of bytes; 0 at the end and if the connection is broken; undefined if nothing has come. */
function tryRead(fd: number): number | undefined {
  try {
    return readSync(fd, input, 0, input.length, null);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? undefined : 0;
  }
}
