/** Follows the trace file of one server, over all its lives, and passes on each complete line once. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import type { TracedEvent } from '../../../base/server-core.ts';
import { messageOf } from '../../../base/thrown.ts';

const CHUNK_BYTES = 256 * 1024;

export class EventTail {
  /** Why the file cannot be read. The checkers would miss its events. */
  failure: string | undefined;
  readonly #path: string;
  readonly #onEvent: (event: TracedEvent) => void;
  #chunk = Buffer.alloc(CHUNK_BYTES);
  #descriptor: number | undefined;
  /** The end of the last complete line. The bytes after it are read again, because a restart removes a torn line. */
  #offset = 0;

  constructor(path: string, onEvent: (event: TracedEvent) => void) {
    this.#path = path;
    this.#onEvent = onEvent;
  }

  /** Reads what has been written since the last call. */
  read(): void {
    if (this.#descriptor === undefined) {
      try {
        this.#descriptor = openSync(this.#path, 'r');
      } catch (error) {
        // The server may not have created the file yet, and many programs never do.
        const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
        if (!isMissing && existsSync(this.#path))
          this.failure ??= `the events of a server cannot be read: ${messageOf(error)}`;
        return;
      }
    }
    for (;;) {
      const { length } = this.#chunk;
      const size = readSync(this.#descriptor, this.#chunk, 0, length, this.#offset);
      const lines = this.#chunk.subarray(0, this.#chunk.subarray(0, size).lastIndexOf(0x0a) + 1);
      this.#offset += lines.length;
      for (const line of lines.toString('utf8').split('\n').slice(0, -1))
        this.#onEvent(JSON.parse(line) as TracedEvent);
      if (size < length) return;
      if (lines.length === 0) this.#chunk = Buffer.alloc(2 * length);
    }
  }

  close(): void {
    if (this.#descriptor !== undefined) closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }
}
