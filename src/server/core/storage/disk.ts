/**
 * Runs file sequences. A sequence (temporary file, flush, rename, flush of the directory) is a generator.
 * It yields one file request at a time and is resumed with the result. So it reads from top to bottom, and
 * a crash is possible at every `yield`. Sequences can be abandoned. They are then never resumed, and the
 * next sequence waits until their last operations have ended.
 */

import { assert } from '../../../base/assert.ts';
import type { FileError, FileRequest, FileResult } from '../../../base/file.ts';
import { LogMessage } from '../../../base/log-message.ts';
import type { CoreContext } from '../context/context.ts';
import { defaultThresholds } from '../context/thresholds.ts';

export type Sequence<T> = Generator<FileRequest, T, FileResult>;
export type FileSuccess = Extract<FileResult, { readonly ok: true }>;

/** The size of most reads. */
export const READ_SIZE_BYTES = defaultThresholds.readBytes;

/** Upstream's ExitCode. */
const ExitCode = { unexpectedError: 1, snapshotError: 10 } as const;

/** A file operation failed. Thrown inside sequences and caught by the runner only. */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  readonly request: FileRequest;
  readonly error: FileError;
  constructor(request: FileRequest, result: Extract<FileResult, { readonly ok: false }>) {
    super(`${request.kind} of ${request.path} failed: ${result.error} (${result.message})`);
    this.request = request;
    this.error = result.error;
  }

  /**
   * True if the failed operation was a read. A read changes nothing, so its failure can be reported. After
   * any other failure the state of the disk is unknown.
   */
  get isReadFault(): boolean {
    const { kind } = this.request;
    return kind === 'list' || kind === 'open' || kind === 'read';
  }
}

export class Disk {
  readonly #context: CoreContext;
  readonly #running = new Set<Sequence<unknown>>();
  #generation = 0;
  #outstandingCount = 0;
  #onIdle: (() => void) | undefined;
  #isHalted = false;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  /**
   * Runs a sequence. If a read fails and `failed` is given, the error goes to `failed`. Any other failure
   * stops the server.
   */
  run<T>(
    sequence: Sequence<T>,
    done: (value: T) => void,
    failed?: (error: DiskError) => void,
  ): void {
    this.#running.add(sequence);
    const resume = (result?: FileResult): void => {
      let turn: IteratorResult<FileRequest, T>;
      try {
        turn = result === undefined ? sequence.next() : sequence.next(result);
      } catch (error) {
        this.#running.delete(sequence);
        if (!(error instanceof DiskError)) throw error;
        if (failed !== undefined && error.isReadFault) failed(error);
        else this.halt(error);
        return;
      }
      if (turn.done === true) {
        this.#running.delete(sequence);
        done(turn.value);
        return;
      }
      this.issue(turn.value, resume);
    };
    resume();
  }

  /** Performs one operation outside of a sequence. The result may be a failure. */
  issue(request: FileRequest, done: (result: FileResult) => void): void {
    if (this.#isHalted) return;
    const generation = this.#generation;
    this.#outstandingCount++;
    const startedMs = this.#context.now();
    this.#context.file(request, (result) => {
      if (request.kind === 'flush') {
        const durationMs = this.#context.now() - startedMs;
        this.#context.metrics.fsynctime.add(durationMs);
        if (durationMs > this.#context.config.slowFlushMs) {
          this.#context.log('warn', LogMessage.slowFlush, { path: request.path, durationMs });
        }
      }
      this.#outstandingCount--;
      if (this.#isHalted) return;
      if (generation === this.#generation) done(result);
      else if (!result.ok) this.#abandonedFailed(new DiskError(request, result));
      if (this.#outstandingCount > 0 || this.#onIdle === undefined) return;
      const onIdle = this.#onIdle;
      this.#onIdle = undefined;
      onIdle();
    });
  }

  /**
   * Handles the failure of an abandoned operation. If a write has failed, the state of the disk is unknown
   * and the server stops.
   */
  #abandonedFailed(error: DiskError): void {
    if (!error.isReadFault) this.halt(error);
  }

  /** Calls `then` after the present turn, unless the disk is abandoned before. */
  afterTurn(then: () => void): void {
    const generation = this.#generation;
    this.#context.afterTurn(() => {
      if (generation === this.#generation && !this.#isHalted) then();
    });
  }

  /** Ends all sequences at their current step. Their callbacks never run. */
  abandon(): void {
    this.#generation++;
    this.#onIdle = undefined;
    for (const sequence of [...this.#running]) sequence.return(undefined);
    this.#running.clear();
  }

  /**
   * Runs `then` when no operation is under way. Operations are ordered only within a file, and a new
   * sequence needs all earlier ones to be complete.
   */
  whenIdle(then: () => void): void {
    assert(this.#onIdle === undefined, 'one sequence at a time waits for the disk');
    if (this.#outstandingCount === 0) then();
    else this.#onIdle = then;
  }

  /**
   * Stops the server. A failed write or flush is never retried, because the kernel may have dropped the
   * pages already.
   */
  halt(error: DiskError): void {
    this.#isHalted = true;
    const isSnapshot = error.request.path.includes('/snapshot.');
    const code = isSnapshot ? ExitCode.snapshotError : ExitCode.unexpectedError;
    this.#context.halt(code, error.message);
  }
}

/** Performs one request; failure ends the sequence. */
export function* must(request: FileRequest): Sequence<FileSuccess> {
  const result = yield request;
  if (!result.ok) throw new DiskError(request, result);
  return result;
}

export function* listNames(path: string): Sequence<readonly string[]> {
  const { names } = yield* must({ kind: 'list', path });
  return names ?? [];
}

/** Returns the size in bytes, or undefined if the file does not exist. */
export function* sizeOf(path: string): Sequence<number | undefined> {
  const request: FileRequest = { kind: 'open', path };
  const result = yield request;
  if (result.ok) return result.sizeBytes ?? 0;
  if (result.error === 'not-found') return undefined;
  throw new DiskError(request, result);
}

/** Empty at the end of the file. */
export function* readAt(path: string, offset: number, sizeBytes: number): Sequence<Uint8Array> {
  const { bytes } = yield* must({ kind: 'read', path, offset, sizeBytes });
  return bytes ?? new Uint8Array(0);
}

export function* flushFile(path: string): Sequence<void> {
  yield* must({ kind: 'flush', path });
}

export function* flushDirectory(path: string): Sequence<void> {
  yield* must({ kind: 'flush-directory', path });
}

/** Removes a file and makes this durable, so that the file cannot come back after later steps. */
export function* remove(directory: string, name: string): Sequence<void> {
  yield* must({ kind: 'unlink', path: `${directory}/${name}` });
  yield* flushDirectory(directory);
}

/**
 * Creates or replaces a small file. After a crash there is either the old one, if there was one, or the whole new one. `draft` is the
 * name that the file has at first.
 */
export function* replaceFile(
  directory: string,
  name: string,
  bytes: Uint8Array,
  draft = `${name}.tmp`,
): Sequence<void> {
  const path = `${directory}/${draft}`;
  yield* must({ kind: 'create', path });
  yield* must({ kind: 'append', path, bytes });
  yield* flushFile(path);
  yield* must({ kind: 'rename', path, to: `${directory}/${name}` });
  yield* flushDirectory(directory);
}
