/**
 * File primitives for the core, in order per path, each answered by one completion.
 *
 * Appended and written bytes wait in memory (see file-overlay.ts) and reach the operating system only at
 * `flush`: write, then fdatasync, or both in one call. Flushes that queue up behind a running one are answered together by the
 * next (group commit). If this thread has time to spare, a small flush waits for the end of the turn and is done in it. A flush that failed is never tried again: the kernel drops dirty pages after an
 * error and would report success for a retry, so from then on the file only answers `io-error`.
 *
 * Names (create, rename, unlink) are changed at once; `flush-directory` makes them durable.
 */

import { constants } from 'node:fs';
import { mkdir, open, readdir, rename, unlink } from 'node:fs/promises';
import type { FileError, FileOperationId, FileRequest, FileResult } from '../../../base/file.ts';
import { TransientMap } from '../../../base/transient-map.ts';
import type { Deliver } from '../deliver.ts';
import { SpareTime } from '../spare-time.ts';
import { FileOverlay } from './file-overlay.ts';
import { lacksDirectoryFlush } from './found-directory.ts';

interface Operation {
  readonly operation: FileOperationId;
  readonly request: FileRequest;
  /** For a rename: its place in the queue of the new name. */
  readonly target?: Barrier;
}

/** Holds the queue of a rename's target while the rename happens. */
class Barrier {
  readonly reached: Promise<void>;
  readonly lifted: Promise<void>;
  #reach: () => void = () => {};
  #lift: () => void = () => {};

  constructor() {
    this.reached = new Promise((resolve) => {
      this.#reach = resolve;
    });
    this.lifted = new Promise((resolve) => {
      this.#lift = resolve;
    });
  }

  reach(): void {
    this.#reach();
  }

  lift(): void {
    this.#lift();
  }
}

/**
 * If one file has more changes than this in memory, they are written out without a flush. This bounds the
 * memory, because a snapshot may be large. It is allowed: after a crash, changes that were not flushed may
 * be lost or kept.
 */
const MAX_CHANGED_BYTES = 64 * 1024 * 1024;
/** Files kept open without changes; the log being read back, the log being written, an epoch file. */
const MAX_IDLE_FILES = 16;

export class Files {
  readonly #deliver: Deliver;
  readonly #queues = new TransientMap<string, (Operation | Barrier)[]>();
  readonly #open = new Map<string, FileOverlay>();
  /** Operations that are under way in the operating system. */
  readonly #underWay = new Set<Promise<void>>();
  /** Files whose next operation is a flush that waits for the end of the turn. */
  #flushable: string[] = [];
  readonly #spareTime: Pick<SpareTime, 'hasSome' | 'flushed' | 'handedOver'>;
  #stopped = false;

  constructor(
    deliver: Deliver,
    spareTime: Pick<SpareTime, 'hasSome' | 'flushed' | 'handedOver'> = new SpareTime(),
  ) {
    this.#deliver = deliver;
    this.#spareTime = spareTime;
  }

  request(operation: FileOperationId, request: FileRequest): void {
    const isFirst = !this.#stopped && !this.#queues.has(request.path);
    const file = isFirst ? this.#open.get(request.path) : undefined;
    // A change that waits for nothing needs no queue.
    if (file !== undefined && this.#changeInMemory(file, request)) {
      this.#complete(operation, { ok: true });
      return;
    }
    if (request.kind !== 'rename' || request.to === request.path) {
      this.#push(request.path, { operation, request });
      return;
    }
    const target = new Barrier();
    this.#push(request.to, target);
    this.#push(request.path, { operation, request, target });
  }

  #push(path: string, item: Operation | Barrier): void {
    const queue = this.#queues.get(path);
    if (queue !== undefined) {
      queue.push(item);
      return;
    }
    this.#queues.set(path, [item]);
    this.#advance(path);
  }

  /**
   * Begins no new operation. Changes that were not flushed are lost. Resolves when the operations under way
   * have ended; only then may another server use the same directory.
   */
  async stop(): Promise<void> {
    if (!this.#stopped) {
      this.#stopped = true;
      for (const queue of this.#queues.values()) {
        for (const item of queue) if (item instanceof Barrier) item.reach();
        queue.length = 0;
      }
      for (const path of this.#flushable) this.#queues.delete(path);
      this.#flushable = [];
    }
    while (this.#underWay.size + this.#open.size > 0) {
      // Windows removes a directory only if all of its files are closed.
      if (this.#underWay.size === 0) for (const path of this.#open.keys()) this.#close(path);
      await Promise.all(this.#underWay);
    }
  }

  #close(path: string): void {
    const closing = this.#forget(path).then(() => void this.#underWay.delete(closing));
    this.#underWay.add(closing);
  }

  /**
   * Begins the flushes that wait for the end of a turn. Returns true if they were done in this thread, and their
   * completions were delivered.
   */
  endTurn(): boolean {
    const paths = this.#flushable;
    if (paths.length === 0) return false;
    const mayBlock = this.#spareTime.hasSome;
    this.#flushable = [];
    for (const path of paths) {
      if (!mayBlock) {
        this.#start(path);
        continue;
      }
      const queue = this.#queues.get(path) as Operation[];
      const { operation } = queue.shift() as Operation;
      this.#complete(operation, this.#flushFile(this.#open.get(path) as FileOverlay));
      this.#advance(path);
    }
    return mayBlock;
  }

  #flushFile(file: FileOverlay): FileResult {
    try {
      this.#spareTime.flushed(file.flushNow());
      return { ok: true };
    } catch (error) {
      file.failure = error as Error;
      return failureOf(error);
    }
  }

  #advance(path: string): void {
    const queue = this.#queues.get(path) as (Operation | Barrier)[];
    for (let head = queue[0]; head !== undefined; head = queue[0]) {
      if (this.#stopped) break;
      if (head instanceof Barrier) {
        head.reach();
        void head.lifted.then(() => {
          queue.shift();
          this.#advance(path);
        });
        return;
      }
      const file = this.#open.get(path);
      const isSmallFlush = head.request.kind === 'flush' && file?.canFlushNow === true;
      if (isSmallFlush && file.failure === undefined && this.#spareTime.hasSome) {
        this.#flushable.push(path);
        return;
      }
      if (file === undefined || !this.#changeInMemory(file, head.request)) {
        this.#start(path);
        return;
      }
      queue.shift();
      this.#complete(head.operation, { ok: true });
    }
    this.#queues.delete(path);
    this.#closeIdle();
  }

  #start(path: string): void {
    const group = takeGroup(this.#queues.get(path) as Operation[]);
    const work = this.#flushAgain(path, group) ?? this.#execute(path, group);
    this.#underWay.add(work);
    void work.then(() => {
      this.#underWay.delete(work);
      this.#advance(path);
    });
  }

  /** Returns true if the request was a change that was made in memory at once. */
  #changeInMemory(file: FileOverlay, request: FileRequest): boolean {
    if (file.failure !== undefined || file.changedBytes > MAX_CHANGED_BYTES) return false;
    if (request.kind === 'append') file.append(request.bytes);
    else if (request.kind === 'write-at') file.writeAt(request.offset, request.bytes);
    else if (request.kind === 'truncate') file.truncate(request.sizeBytes);
    else return false;
    return true;
  }

  /** Does what `#execute` does for the flushes of a busy server, with a tenth of the promises. Undefined for other work. */
  #flushAgain(path: string, group: readonly Operation[]): Promise<void> | undefined {
    const { operation, request } = group[0] as Operation;
    const file = this.#open.get(path);
    if (group.length > 1 || request.kind !== 'flush' || file?.failure !== undefined) return;
    const flushed = file?.flushAgain();
    if (file === undefined || flushed === undefined) return;
    const ended = this.#spareTime.handedOver();
    return flushed.then(
      () => {
        ended();
        this.#complete(operation, { ok: true });
      },
      (error: Error) => {
        file.failure = error;
        this.#complete(operation, failureOf(error));
      },
    );
  }

  async #execute(path: string, group: readonly Operation[]): Promise<void> {
    const target = group[0]?.target;
    await target?.reached;
    try {
      if (this.#stopped) return;
      for (const { request } of group.slice(0, -1)) {
        const file = await this.#opened(path);
        if (request.kind !== 'flush') this.#changeInMemory(file, request);
      }
      const last = group.at(-1) as Operation;
      const result = await this.#perform(last.request);
      for (const { operation } of group.slice(0, -1)) this.#complete(operation, { ok: true });
      this.#complete(last.operation, result);
    } catch (error) {
      const failure = failureOf(error);
      for (const { operation } of group) this.#complete(operation, failure);
    } finally {
      target?.lift();
    }
  }

  async #perform(request: FileRequest): Promise<FileResult> {
    const { path } = request;
    switch (request.kind) {
      case 'list': {
        await mkdir(path, { recursive: true });
        return { ok: true, names: (await readdir(path)).sort() };
      }
      case 'open':
        return { ok: true, sizeBytes: (await this.#opened(path)).sizeBytes };
      case 'read': {
        const file = await this.#opened(path);
        return { ok: true, bytes: await file.read(request.offset, request.sizeBytes) };
      }
      case 'create': {
        const flags = constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC;
        this.#open.set(
          path,
          new FileOverlay(await this.#replace(path, () => open(path, flags, 0o644)), 0),
        );
        return { ok: true };
      }
      case 'append':
      case 'write-at':
      case 'truncate': {
        const file = await this.#opened(path);
        if (file.changedBytes > MAX_CHANGED_BYTES) await this.#guard(file, () => file.writeOut());
        this.#changeInMemory(file, request);
        return { ok: true };
      }
      case 'flush': {
        const file = await this.#opened(path);
        await this.#guard(file, () => file.flush(path));
        return { ok: true };
      }
      case 'rename': {
        const move = (): Promise<void> => rename(path, request.to);
        await (request.to === path ? move() : this.#replace(request.to, move));
        const file = this.#open.get(path);
        this.#open.delete(path);
        if (file !== undefined) this.#open.set(request.to, file);
        return { ok: true };
      }
      case 'unlink': {
        await unlink(path);
        await this.#forget(path);
        return { ok: true };
      }
      case 'flush-directory':
        return flushDirectory(path);
    }
  }

  /** Throws the file's first failure again, if it had one. */
  async #opened(path: string): Promise<FileOverlay> {
    const known = this.#open.get(path);
    if (known !== undefined) {
      if (known.failure !== undefined) throw known.failure;
      this.#open.delete(path);
      this.#open.set(path, known);
      return known;
    }
    const handle = await open(path, constants.O_RDWR);
    try {
      const file = new FileOverlay(handle, (await handle.stat()).size);
      this.#open.set(path, file);
      return file;
    } catch (error) {
      await handle.close().catch(() => {});
      throw error;
    }
  }

  /** Windows does not replace a file that is open. If `work` fails, the old file keeps its changes, or its failure. */
  async #replace<T>(path: string, work: () => Promise<T>): Promise<T> {
    const old = this.#open.get(path);
    if (old?.isClean === false && old.failure === undefined)
      await this.#guard(old, () => old.writeOut()).catch(() => {});
    await this.#forget(path);
    try {
      return await work();
    } catch (error) {
      if (old?.failure !== undefined) this.#open.set(path, old);
      throw error;
    }
  }

  async #guard(file: FileOverlay, write: () => Promise<void>): Promise<void> {
    try {
      await write();
    } catch (error) {
      file.failure = error instanceof Error ? error : new Error(String(error));
      throw file.failure;
    }
  }

  async #forget(path: string): Promise<void> {
    const file = this.#open.get(path);
    if (file === undefined) return;
    this.#open.delete(path);
    await file.close().catch(() => {});
  }

  /** Closes the files that were not used for the longest time. The order of the map is the order of last use. */
  #closeIdle(): void {
    if (this.#open.size <= MAX_IDLE_FILES) return;
    for (const [path, file] of this.#open) {
      if (!file.isClean || this.#queues.has(path)) continue;
      this.#close(path);
      if (this.#open.size <= MAX_IDLE_FILES) return;
    }
  }

  #complete(operation: FileOperationId, result: FileResult): void {
    if (this.#stopped) return;
    this.#deliver(() => ({ type: 'file-completed', operation, result }), true);
  }
}

/** The head of the queue; of a flush, with the run of changes and flushes that ends with a flush. */
function takeGroup(queue: (Operation | Barrier)[]): Operation[] {
  const group: Operation[] = [];
  let size = 0;
  for (const item of queue) {
    if (item instanceof Barrier) break;
    const { kind } = item.request;
    if (group.length > 0 && !mayJoinFlush.has(kind)) break;
    group.push(item);
    if (kind === 'flush') size = group.length;
    if (group[0]?.request.kind !== 'flush') {
      size = 1;
      break;
    }
  }
  queue.splice(0, size);
  return group.slice(0, size);
}

const mayJoinFlush: ReadonlySet<FileRequest['kind']> = new Set(['append', 'write-at', 'flush']);

async function flushDirectory(path: string): Promise<FileResult> {
  // Windows cannot open a directory. Its file system logs changes of names by itself.
  if (process.platform === 'win32') return { ok: true };
  const handle = await open(path, constants.O_RDONLY);
  try {
    await handle.sync();
  } catch (error) {
    // The server has started on such a file system only if its configuration allows that.
    if (!lacksDirectoryFlush(error)) throw error;
  } finally {
    await handle.close();
  }
  return { ok: true };
}

function failureOf(error: unknown): FileResult {
  const { code, message } = error as NodeJS.ErrnoException;
  return { ok: false, error: fileErrors[code ?? ''] ?? 'io-error', message };
}

const fileErrors: Readonly<Record<string, FileError>> = {
  ENOENT: 'not-found',
  ENOSPC: 'no-space',
  EDQUOT: 'no-space',
  EFBIG: 'no-space',
  EACCES: 'denied',
  EPERM: 'denied',
  EROFS: 'denied',
};
