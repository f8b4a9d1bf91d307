/**
 * The disk of one simulated server: the file primitives of `base/file.ts`, each carried out at the moment
 * of its completion. Completions come in order per path only; across paths the drawn latencies decide, so
 * that a core which does not wait for one file before it relies on another is found out.
 *
 * Names live in two layers as well: `names` is what the running system sees, `durableNames` what the
 * medium holds; creations, renames and removals wait in `changes` until their directory is flushed. They
 * are system calls and survive a kill. A new directory has a name too: until its parent is flushed, a loss of
 * power may take it with all that it contains.
 */

import type { FileError, FileOperationId, FileRequest, FileResult } from '../../../base/file.ts';
import type { Prng } from '../../../base/prng.ts';
import type { DurableFile, DurableFiles } from '../../interfaces/machines.ts';
import { type DiskFailure, REMOVED_FILES } from '../../interfaces/world.ts';
import { Crash, drawFates, type Fates, type LossChances } from '../disk/crash-model.ts';
import type { EventQueue, Scheduled } from './event-queue.ts';
import type { Gate } from './gate.ts';
import { SimulatedFile } from './simulated-file.ts';

type Complete = (operation: FileOperationId, result: FileResult) => void;

type NameChange =
  | { readonly kind: 'link'; readonly path: string; readonly file: SimulatedFile }
  | { readonly kind: 'unlink'; readonly path: string }
  | {
      readonly kind: 'rename';
      readonly path: string;
      readonly to: string;
      readonly file: SimulatedFile;
    };

export interface DiskOptions {
  readonly queue: EventQueue;
  readonly prng: Prng;
  /** Range of a flush, microseconds; everything else costs a fraction of it. */
  readonly flushLatencyUs: readonly [number, number];
  readonly chances: LossChances;
  readonly gate?: Gate;
}

/** Range in microseconds of what only touches the page cache. */
const CACHED_LATENCY_US = [5, 60] as const;

export class SimulatedDisk {
  readonly #options: DiskOptions;
  readonly #directories = new Set<string>();
  /** Their parents were not flushed since. */
  readonly #newDirectories = new Set<string>();
  #names = new Map<string, SimulatedFile>();
  #durableNames = new Map<string, SimulatedFile>();
  #changes: NameChange[] = [];
  readonly #removed = new Map<string, SimulatedFile>();
  /** What `durableFilesBelow` returned last. The same files while the durable names stay the same. */
  #durableFiles: { readonly root: string; readonly files: DurableFiles } | undefined;
  readonly #queued = new Map<FileOperationId, { request: FileRequest; scheduled: Scheduled }>();
  /** When the newest operation on a path completes. */
  readonly #busyUntilUs = new Map<string, number>();

  /** Microseconds that a fault adds to each flush. */
  flushDelayUs = 0;
  /** While it is set, the operations that it concerns fail. */
  failure: DiskFailure | undefined;
  /** Counts the operations of processes that `failure` has refused. */
  refusals = 0;

  constructor(options: DiskOptions) {
    this.#options = options;
  }

  /** How long a flush would take if it began now. */
  drawFlushUs(): number {
    const [low, high] = this.#options.flushLatencyUs;
    return this.#options.prng.int(low, high) + this.flushDelayUs;
  }

  request(operation: FileOperationId, request: FileRequest, complete: Complete): void {
    const { queue } = this.#options;
    const paths = request.kind === 'rename' ? [request.path, request.to] : [request.path];
    let atUs = queue.nowUs + this.#latencyUs(request);
    for (const path of paths) atUs = Math.max(atUs, this.#busyUntilUs.get(path) ?? 0);
    for (const path of paths) this.#busyUntilUs.set(path, atUs);
    const finish = (): void => {
      // The process may have ended while the gate held the operation.
      if (this.#queued.get(operation) !== queued) return;
      const item = isFlush(request) ? 'flush' : undefined;
      if (this.#options.gate?.holds(item, paths, finish) === true) return;
      this.#queued.delete(operation);
      complete(operation, this.perform(request));
    };
    const queued = { request, scheduled: queue.at(atUs, finish) };
    this.#queued.set(operation, queued);
  }

  /** Carries out a request at once, for a caller that decides the order itself. */
  perform(request: FileRequest): FileResult {
    const refusal = this.#refuse(request);
    if (refusal !== undefined) this.refusals++;
    return refusal ?? this.#carryOut(request);
  }

  /** The process ended: queued operations never happen, flushes under way may have half happened. */
  kill(): void {
    const { prng } = this.#options;
    for (const { request, scheduled } of this.#queued.values()) {
      scheduled.cancel();
      if (request.kind === 'flush') this.#names.get(request.path)?.interruptFlush(prng);
    }
    this.#queued.clear();
    for (const file of this.#allFiles()) file.kill();
  }

  /** `fates` decides about the names, and `ofFile` about the content of each file that is left. */
  losePower(
    fates: Fates = drawFates(this.#options.prng, this.#options.chances),
    ofFile: (path: string) => Fates = () => fates,
  ): void {
    this.#durableFiles = undefined;
    const crash = new Crash(fates, 'strict');
    for (const { scheduled } of this.#queued.values()) scheduled.cancel();
    this.#queued.clear();
    for (const change of crash.keptNames(this.#changes)) applyChange(this.#durableNames, change);
    this.#changes = [];
    if (fates.isTotal) this.#loseNewDirectories();
    this.#newDirectories.clear();
    this.#names = new Map(this.#durableNames);
    for (const [path, file] of this.#names) file.losePower(new Crash(ofFile(path), 'strict'));
  }

  #loseNewDirectories(): void {
    for (const path of this.#directories) if (this.#isInNew(path)) this.#directories.delete(path);
    for (const path of this.#durableNames.keys()) {
      if (this.#isInNew(path)) this.#durableNames.delete(path);
    }
  }

  /** True for a new directory, and for everything below it. */
  #isInNew(path: string): boolean {
    return [...this.#newDirectories].some((at) => path === at || path.startsWith(`${at}/`));
  }

  /** The files below `root` as the running system sees them, by relative name. Valid until the files change. */
  filesBelow(root: string): Map<string, Uint8Array> {
    const files = new Map<string, Uint8Array>();
    for (const path of [...this.#names.keys()].sort(compare)) {
      if (!path.startsWith(`${root}/`)) continue;
      files.set(path.slice(root.length + 1), (this.#names.get(path) as SimulatedFile).bytes);
    }
    return files;
  }

  /** The same with the removed files, for the checkers. */
  evidenceBelow(root: string): Map<string, Uint8Array> {
    const files = this.filesBelow(root);
    for (const [path, { bytes }] of this.#removed) {
      if (path.startsWith(`${root}/`))
        files.set(REMOVED_FILES + path.slice(root.length + 1), bytes);
    }
    return files;
  }

  /** The files below `root` that a loss of power would leave if nothing unflushed survived it, by relative name. */
  durableFilesBelow(root: string): DurableFiles {
    if (this.#durableFiles?.root === root) return this.#durableFiles.files;
    const files = new Map<string, DurableFile>();
    for (const [path, { durable }] of this.#durableNames) {
      if (!path.startsWith(`${root}/`) || this.#isInNew(path)) continue;
      files.set(path.slice(root.length + 1), durable);
    }
    this.#durableFiles = { root, files };
    return files;
  }

  /** Makes these files, by relative name, the whole durable content of `root`. No process may run. */
  replaceFiles(root: string, files: ReadonlyMap<string, Uint8Array>): void {
    const isBelow = (path: string): boolean => path.startsWith(`${root}/`);
    this.#names = new Map([...this.#names].filter(([path]) => !isBelow(path)));
    for (const path of this.#directories) if (isBelow(path)) this.#directories.delete(path);
    for (const [name, bytes] of files) {
      const file = new SimulatedFile();
      file.append(bytes);
      file.flush();
      this.#makeDirectory(directoryOf(`${root}/${name}`));
      this.#names.set(`${root}/${name}`, file);
    }
    this.#durableNames = new Map(this.#names);
    this.#durableFiles = undefined;
    this.#changes = [];
    this.#newDirectories.clear();
  }

  /** How an append to a new file and its flush would fail now. */
  probeFailure(): DiskFailure | 'none' {
    const path = '/probe';
    const refusal = this.#refuse({ kind: 'append', path, bytes: Uint8Array.of(0) });
    if (refusal?.ok === false) return refusal.error === 'no-space' ? 'full' : 'write';
    return this.#refuse({ kind: 'flush', path }) === undefined ? 'none' : 'flush';
  }

  /** A write that fails changes nothing. A flush that fails leaves its data in the cache of the operating system. */
  #refuse(request: FileRequest): FileResult | undefined {
    if (this.failure === undefined) return undefined;
    const { kind, path } = request;
    const file = this.#names.get(path);
    switch (this.failure) {
      case 'write':
        return kind === 'append' || kind === 'write-at' ? failure('io-error', path) : undefined;
      case 'flush':
        if (kind === 'flush') file?.handOver();
        return kind === 'flush' || kind === 'flush-directory'
          ? failure('io-error', path)
          : undefined;
      case 'full': {
        const grows =
          kind === 'write-at'
            ? request.offset + request.bytes.length > (file?.sizeBytes ?? 0)
            : kind === 'append' || (kind === 'create' && file === undefined);
        return grows ? failure('no-space', path) : undefined;
      }
    }
  }

  #allFiles(): Set<SimulatedFile> {
    return new Set([...this.#names.values(), ...this.#durableNames.values()]);
  }

  #latencyUs(request: FileRequest): number {
    const { prng } = this.#options;
    if (isFlush(request)) return this.drawFlushUs();
    return prng.int(CACHED_LATENCY_US[0], CACHED_LATENCY_US[1]);
  }

  #carryOut(request: FileRequest): FileResult {
    if (request.kind === 'list') return this.#list(request.path);
    if (request.kind === 'create') return this.#create(request);
    if (request.kind === 'flush-directory') return this.#flushDirectory(request.path);
    const file = this.#names.get(request.path);
    if (file === undefined) return failure('not-found', request.path);
    switch (request.kind) {
      case 'open':
        return { ok: true, sizeBytes: file.sizeBytes };
      case 'read':
        return { ok: true, bytes: file.read(request.offset, request.sizeBytes) };
      case 'append':
        file.append(request.bytes);
        return done;
      case 'write-at':
        file.writeAt(request.offset, request.bytes);
        return done;
      case 'flush':
        file.flush();
        return done;
      case 'truncate':
        return this.#truncate(file, request.sizeBytes);
      case 'rename':
        if (!this.#directories.has(directoryOf(request.to))) {
          return failure('not-found', request.to);
        }
        return this.#change({ kind: 'rename', path: request.path, to: request.to, file });
      case 'unlink':
        this.#removed.set(request.path, file);
        return this.#change({ kind: 'unlink', path: request.path });
    }
  }

  #makeDirectory(path: string): void {
    for (let at = path; at.length > 1; at = directoryOf(at)) {
      if (this.#directories.has(at)) break;
      this.#directories.add(at);
      // The machine came with the directories at the top.
      if (directoryOf(at) !== '') this.#newDirectories.add(at);
    }
  }

  #list(path: string): FileResult {
    this.#makeDirectory(path);
    const names: string[] = [];
    for (const other of [...this.#names.keys(), ...this.#directories]) {
      if (other !== path && directoryOf(other) === path) names.push(other.slice(path.length + 1));
    }
    return { ok: true, names: names.sort(compare) };
  }

  #create(request: FileRequest): FileResult {
    const { path } = request;
    if (!this.#directories.has(directoryOf(path))) return failure('not-found', path);
    const existing = this.#names.get(path);
    if (existing === undefined) {
      return this.#change({ kind: 'link', path, file: new SimulatedFile() });
    }
    return this.#truncate(existing, 0);
  }

  #truncate(file: SimulatedFile, sizeBytes: number): FileResult {
    file.truncate(sizeBytes);
    return done;
  }

  #change(change: NameChange): FileResult {
    applyChange(this.#names, change);
    this.#changes.push(change);
    return done;
  }

  #flushDirectory(path: string): FileResult {
    if (!this.#directories.has(path)) return failure('not-found', path);
    this.#durableFiles = undefined;
    const due = changesFlushedWith(path, this.#changes);
    for (const change of this.#changes) {
      if (due.has(change)) applyChange(this.#durableNames, change);
    }
    this.#changes = this.#changes.filter((change) => !due.has(change));
    for (const directory of this.#newDirectories) {
      if (directoryOf(directory) === path) this.#newDirectories.delete(directory);
    }
    return done;
  }
}

const done: FileResult = { ok: true };

const isFlush = ({ kind }: FileRequest): boolean => kind === 'flush' || kind === 'flush-directory';

function failure(error: FileError, path: string): FileResult {
  return { ok: false, error, message: `${error}: ${path}` };
}

function directoryOf(path: string): string {
  return path.slice(0, Math.max(path.lastIndexOf('/'), 0));
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The changes in a directory, and the earlier ones of the same names. Otherwise a later flush could bring an old name back. */
function changesFlushedWith(directory: string, changes: readonly NameChange[]): Set<NameChange> {
  const due = new Set<NameChange>();
  const names = new Set<string>();
  for (const change of changes.toReversed()) {
    const paths = change.kind === 'rename' ? [change.path, change.to] : [change.path];
    if (!paths.some((path) => names.has(path) || directoryOf(path) === directory)) continue;
    due.add(change);
    for (const path of paths) names.add(path);
  }
  return due;
}

function applyChange(names: Map<string, SimulatedFile>, change: NameChange): void {
  switch (change.kind) {
    case 'link':
      names.set(change.path, change.file);
      return;
    case 'unlink':
      names.delete(change.path);
      return;
    case 'rename':
      names.delete(change.path);
      names.set(change.to, change.file);
  }
}
