/** The disk of a searched server, and the faults that end its process between two file operations. */
import type { FileRequest, FileResult } from '../../../base/file.ts';
import { Prng } from '../../../base/prng.ts';
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { chooseFates, type Loss } from '../../../harness/search/disk-outcomes.ts';
import { SimulatedDisk } from '../../../harness/world/simulation/disk.ts';
import { EventQueue } from '../../../harness/world/simulation/event-queue.ts';
import { TraceHash } from '../../../harness/world/simulation/trace-hash.ts';

export const ROOT = '/disk';

const READS: readonly FileRequest['kind'][] = ['list', 'open', 'read'];
const FILLING: readonly FileRequest['kind'][] = ['create', 'append', 'flush'];
const WRITES: readonly FileRequest['kind'][] = ['append', 'write-at', 'truncate'];
const REMOVALS: readonly FileRequest['kind'][] = ['unlink', 'create', 'rename'];
/** The server never reads temporary files and those that it has set aside, so the search does not vary their content. */
const UNREAD = /\.tmp$|\/aside\./;
const ENDED = new Error('The process has ended.');

type Fault = 'crash' | 'kill' | 'error';

const directoryOf = (path: string): string => path.slice(0, path.lastIndexOf('/'));
const nameOf = (path: string): string => path.slice(ROOT.length + 1);

/** A sample prefers the moment before a flush, which has the most outcomes. */
function faultPerMille({ kind, path }: FileRequest): number {
  if (UNREAD.test(path) || READS.includes(kind)) return 20;
  if (kind === 'flush') return 400;
  return kind === 'flush-directory' ? 100 : 50;
}

export class Machine {
  readonly #choices: Choices;
  // The search makes every choice, so the disk draws nothing.
  readonly #disk = new SimulatedDisk({
    queue: new EventQueue(),
    prng: new Prng(1),
    flushLatencyUs: [0, 0],
    chances: { lostPerMille: 0, tornPerMille: 0 },
  });
  #fault: Fault | undefined;
  /** The operation that the fault has met, until the process ends. */
  #faulted: FileRequest | undefined;
  /** For a file whose flush has failed: the bytes of the medium that differ from the clean pages, by offset. */
  readonly #stale = new Map<string, Map<number, number>>();
  /** The files and directories that lack a flush. Unlike on the simulated disk, each end of a rename needs its own. */
  readonly #unflushed = new Set<string>();

  constructor(choices: Choices) {
    this.#choices = choices;
  }

  get files(): Map<string, Uint8Array> {
    return this.#disk.filesBelow(ROOT);
  }

  /** Copies of the flushed files. */
  get durableFiles(): Map<string, Uint8Array> {
    const files = [...this.#disk.durableFilesBelow(ROOT)];
    return new Map(files.map(([name, file]) => [name, file.read(0, Infinity).slice()]));
  }

  isDurable(path: string): boolean {
    return this.#disk.durableFilesBelow(ROOT).has(nameOf(path));
  }

  get hasFailedRead(): boolean {
    return this.#faulted !== undefined && READS.includes(this.#faulted.kind);
  }

  replaceFiles(files: ServerFiles): void {
    this.#disk.replaceFiles(ROOT, files);
    this.#unflushed.clear();
  }

  /** Another program writes all files anew, and leaves them in the page cache. Only the configured directories are durable. */
  copyWithoutFlush(): void {
    this.#choices.noteFault('The files are copied without a flush.');
    const { files } = this;
    this.replaceFiles(new Map());
    for (const [name, bytes] of files) {
      const path = `${ROOT}/${name}`;
      this.#disk.perform({ kind: 'list', path: directoryOf(path) });
      this.#disk.perform({ kind: 'flush-directory', path: ROOT });
      this.#disk.perform({ kind: 'create', path });
      this.#disk.perform({ kind: 'append', path, bytes });
    }
  }

  demandFlushed(): void {
    const [path] = this.#unflushed;
    demand(path === undefined, `The procedure ended without a flush of ${path}.`);
  }

  /** A temporary file may be lost, and an unread one may come back. */
  #track({ kind, path }: FileRequest, target: string): void {
    if (READS.includes(kind) || target.endsWith('.tmp')) return;
    if (WRITES.includes(kind)) this.#unflushed.add(path);
    else this.#unflushed.delete(path);
    if (!REMOVALS.includes(kind) || (kind === 'unlink' && UNREAD.test(path))) return;
    this.#unflushed.add(directoryOf(path)).add(directoryOf(target));
  }

  /** The next process must flush the directories that it reads. */
  #kill(): void {
    this.#disk.kill();
    for (const path of this.#unflushed) {
      if (!path.endsWith('/version-2')) this.#unflushed.delete(path);
    }
  }

  /** A hash of the files and of `more`. */
  hash(more?: unknown, files: ServerFiles = this.files): string {
    const hash = new TraceHash();
    for (const [name, bytes] of files) hash.value(UNREAD.test(name) ? name : [name, bytes]);
    hash.value(more);
    return hash.hex();
  }

  perform(request: FileRequest): FileResult {
    const { kind, path } = request;
    const target = kind === 'rename' ? request.to : path;
    if (REMOVALS.includes(kind) && /\/aside\.\d/.test(target)) {
      demand(!this.files.has(nameOf(target)), `The server removed or replaced ${target}.`);
    }
    if (this.#isFaultPoint(request) && this.#choices.chance(faultPerMille(request))) {
      this.#choices.noteFault(`The next operation is ${kind} of ${path}.`);
      this.#faulted = request;
      if (this.#fault !== 'error') throw ENDED;
      return this.#fail(request);
    }
    if (kind === 'rename') this.#stale.delete(nameOf(target));
    const stale = this.#stale.get(nameOf(path));
    if (kind === 'write-at' && stale !== undefined) {
      for (const at of request.bytes.keys()) stale.delete(request.offset + at);
    }
    this.#track(request, target);
    return this.#disk.perform(request);
  }

  #isFaultPoint({ kind, path }: FileRequest): boolean {
    if (this.#fault === undefined || this.#faulted !== undefined) return false;
    if (this.#fault === 'kill') return kind === 'flush-directory' && this.#unflushed.has(path);
    // A crash before the next operation has all outcomes of a crash before these.
    const isInvisible = READS.includes(kind) || (UNREAD.test(path) && FILLING.includes(kind));
    return this.#fault === 'error' || !isInvisible;
  }

  /** After a failed flush, Linux keeps the pages readable and marks them as clean. */
  #fail({ kind, path }: FileRequest): FileResult {
    this.#choices.noteFault('It fails.');
    if (kind === 'flush' && !UNREAD.test(path)) {
      const medium = this.durableFiles.get(nameOf(path));
      const stale = new Map<number, number>();
      for (const [at, byte] of this.files.get(nameOf(path))?.entries() ?? []) {
        if (byte !== (medium?.[at] ?? 0)) stale.set(at, medium?.[at] ?? 0);
      }
      this.#stale.set(nameOf(path), stale);
      this.#disk.perform({ kind, path });
    }
    return { ok: false, error: 'io-error', message: path };
  }

  /** The process exits by itself. Only a failed operation allows that. */
  exit(reason: string): never {
    demand(this.#faulted !== undefined, `The server stopped: ${reason}.`);
    throw ENDED;
  }

  /** Lets any one operation of `work` fail. The process ends after `work`, unless it exits before. */
  failDuring(work: () => void): void {
    this.#inject('error', () => {
      work();
      // A purge may leave a file.
      const kind = this.#faulted?.kind ?? 'unlink';
      demand(kind === 'unlink' || this.hasFailedRead, `The server ignored a failed ${kind}.`);
    });
    this.#kill();
  }

  /** Kills the process before `work` flushes any change of a name, or at its end. */
  killDuring(work: () => void): void {
    this.#inject('kill', work);
    this.#choices.noteFault('The process is killed.');
    this.#kill();
  }

  /** Ends the process before any change that `work` makes, or after the last one. */
  crashDuring(work: () => void, loss: Loss): 'kill' | 'power-loss' {
    const interrupted = this.#inject('crash', work);
    if (!this.#choices.chance(250)) {
      this.losePower(loss);
      return 'power-loss';
    }
    this.#choices.noteFault('The process is killed.');
    if (interrupted?.kind === 'flush') {
      // The writes reach the page cache, but not the medium.
      this.#disk.failure = 'flush';
      this.#disk.perform(interrupted);
      this.#disk.failure = undefined;
    }
    this.#kill();
    return 'kill';
  }

  #inject(fault: Fault, work: () => void): FileRequest | undefined {
    this.#fault = fault;
    try {
      work();
    } catch (error) {
      if (error !== ENDED) throw error;
    }
    const faulted = this.#faulted;
    this.#fault = undefined;
    this.#faulted = undefined;
    return faulted;
  }

  losePower(loss: Loss = 'total'): void {
    this.#choices.noteFault('The power is lost.');
    const [fates, total] = [chooseFates(this.#choices, loss), chooseFates(this.#choices, 'total')];
    this.#disk.losePower(fates, (path) => (UNREAD.test(path) ? total : fates));
    for (const [name, stale] of this.#stale) {
      const medium = this.files.get(name)?.map((byte, at) => stale.get(at) ?? byte);
      if (medium !== undefined) this.replaceFiles(this.files.set(name, medium));
    }
    this.#stale.clear();
    this.#unflushed.clear();
  }
}
