/** The bytes of one TCP connection. */
import type { OnReadOpts, Socket } from 'node:net';
import { assert } from '../../../base/assert.ts';
import { copyBytes, plainArray } from '../../../base/slab.ts';
import { writePieces } from './socket-write.ts';

export interface LinkEvents {
  /** The bytes never change. */
  received(bytes: Uint8Array): void;
  /** The kernel has taken the last byte of a write. */
  written(): void;
  /** No more input comes. This may be called several times, and the first reason is the best one. */
  lost(reason: string): void;
}

/** All sockets with `onread` read into this memory, and pass on a copy. */
const input = new Uint8Array(64 * 1024);

export class Link {
  readonly #events: LinkEvents;
  #socket: Socket | undefined;
  #isPaused = false;
  #isEnded = false;
  /** Always the same function: Node.js then needs less time. */
  readonly #written = (error?: Error | null): void => {
    if (!error) this.#events.written();
  };

  /** `useSocket` must follow. */
  constructor(events: LinkEvents) {
    this.#events = events;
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
        if (!this.#isEnded) this.#events.received(copyBytes(input, 0, sizeBytes));
        return true;
      },
    };
  }

  readStream(): void {
    this.#used().on('data', (chunk: Buffer) => {
      if (!this.#isEnded) this.#events.received(plainArray(chunk));
    });
    // TLS or SASL may have paused it to read its first bytes.
    this.#used().resume();
  }

  #used(): Socket {
    assert(this.#socket !== undefined, 'a link is used only with a socket');
    return this.#socket;
  }

  pause(): void {
    if (this.#isPaused) return;
    this.#isPaused = true;
    this.#socket?.pause();
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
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
    writePieces(this.#used(), pieces, sizeBytes, this.#written);
  }

  /**
   * Sends FIN behind the output, and discards further input. The link must be writable. `isInputOver` says that no more
   * input is expected. Returns a socket that stays open until the other side closes too; undefined if the link is closed.
   */
  end(isInputOver: boolean): Socket | undefined {
    const socket = this.#used();
    const hasNoInput = socket.readableEnded || (isInputOver && !this.#isPaused);
    // TLS has a closing message of its own to send.
    if (hasNoInput && this.unsentBytes === 0 && !('encrypted' in socket)) {
      this.destroy();
      return undefined;
    }
    this.#isEnded = true;
    socket.end();
    socket.resume();
    return socket;
  }

  /** Closes at once. The kernel still sends what it has taken, unless there is unread input. */
  destroy(): void {
    this.#isEnded = true;
    this.#socket?.destroy();
  }
}
