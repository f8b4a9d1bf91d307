/**
 * One file of a simulated disk: what a reader sees (`content`), what the medium holds (`durable`), and what was written
 * since the last flush (`pending`, in order). The content is always the durable bytes with all pending changes.
 *
 * A pending write is *handed over* once the operating system has it: that survives the process, not the
 * machine. Writes are handed over by a flush, so that `kill -9` loses what was not flushed; a flush that
 * a kill interrupts may have handed over any prefix.
 *
 * Most files only grow. Then the durable bytes are the beginning of the content, and pending writes lie in it too. So each
 * byte is copied once. Before anything else happens to the file, both get memory of their own.
 */
import type { Prng } from '../../../base/prng.ts';
import type { DurableFile } from '../../interfaces/machines.ts';
import type { Crash, DataChange } from '../disk/crash-model.ts';

interface PendingWrite {
  readonly kind: 'write';
  readonly offset: number;
  readonly sizeBytes: number;
  /** Undefined while they are only in the content. */
  bytes: Uint8Array | undefined;
  isHandedOver: boolean;
}
interface PendingTruncation {
  readonly kind: 'truncate';
  readonly sizeBytes: number;
  /** The system call is made at once. */
  readonly isHandedOver: true;
}
type Pending = PendingWrite | PendingTruncation;

class GrowableBytes {
  #bytes = new Uint8Array(0);
  sizeBytes = 0;

  write(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length;
    this.#reserve(end);
    this.#bytes.set(bytes, offset);
    if (end > this.sizeBytes) this.sizeBytes = end;
  }

  truncate(sizeBytes: number): void {
    this.#reserve(sizeBytes);
    // If the file grows again, bytes beyond the old end read as zeros.
    if (sizeBytes < this.sizeBytes) this.#bytes.fill(0, sizeBytes, this.sizeBytes);
    this.sizeBytes = sizeBytes;
  }

  /** Valid until these bytes are written again. */
  view(offset: number, sizeBytes: number): Uint8Array {
    return this.#bytes.subarray(offset, Math.min(offset + sizeBytes, this.sizeBytes));
  }

  #reserve(sizeBytes: number): void {
    if (sizeBytes <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(sizeBytes, 2 * this.#bytes.length, 256));
    larger.set(this.#bytes.subarray(0, this.sizeBytes));
    this.#bytes = larger;
  }
}

function apply(target: GrowableBytes, pending: Pending): void {
  if (pending.kind === 'truncate') target.truncate(pending.sizeBytes);
  else target.write(pending.offset, pending.bytes as Uint8Array);
}

/** What the medium holds. */
class Medium implements DurableFile {
  sizeBytes = 0;
  rewrites = 0;
  readonly #content: GrowableBytes;
  #own: GrowableBytes | undefined;

  constructor(content: GrowableBytes) {
    this.#content = content;
  }

  read(offset: number, sizeBytes: number): Uint8Array {
    const endBytes = Math.min(offset + sizeBytes, this.sizeBytes);
    return (this.#own ?? this.#content).view(offset, endBytes - offset);
  }

  get isSeparate(): boolean {
    return this.#own !== undefined;
  }

  /** Memory of its own, so that the content may change. */
  separate(): GrowableBytes {
    if (this.#own === undefined) {
      this.#own = new GrowableBytes();
      this.#own.write(0, this.#content.view(0, this.sizeBytes));
    }
    return this.#own;
  }

  /** The medium holds the content now. It keeps its own memory, because a preallocated log is overwritten again and again. */
  join(changes: readonly Pending[]): void {
    if (this.#own !== undefined) {
      for (const change of changes) apply(this.#own, change);
      this.rewrites++;
    }
    this.sizeBytes = this.#content.sizeBytes;
  }
}

export class SimulatedFile {
  readonly #content = new GrowableBytes();
  readonly #durable = new Medium(this.#content);
  #pending: Pending[] = [];

  get sizeBytes(): number {
    return this.#content.sizeBytes;
  }

  read(offset: number, sizeBytes: number): Uint8Array {
    return this.#content.view(offset, sizeBytes).slice();
  }

  /** All bytes. Valid until the file changes. */
  get bytes(): Uint8Array {
    return this.#content.view(0, this.sizeBytes);
  }

  get durable(): DurableFile {
    return this.#durable;
  }

  append(bytes: Uint8Array): void {
    this.writeAt(this.#content.sizeBytes, bytes);
  }

  writeAt(offset: number, bytes: Uint8Array): void {
    if (offset < this.sizeBytes) this.#separate();
    const { length: sizeBytes } = bytes;
    const own = this.#durable.isSeparate ? bytes.slice() : undefined;
    this.#pending.push({ kind: 'write', offset, sizeBytes, bytes: own, isHandedOver: false });
    this.#content.write(offset, bytes);
  }

  truncate(sizeBytes: number): void {
    this.#separate();
    this.#pending.push({ kind: 'truncate', sizeBytes, isHandedOver: true });
    this.#content.truncate(sizeBytes);
  }

  /** Copies what lies only in the content. */
  #separate(): GrowableBytes {
    for (const pending of this.#pending) {
      if (pending.kind === 'write') {
        pending.bytes ??= this.read(pending.offset, pending.sizeBytes);
      }
    }
    return this.#durable.separate();
  }

  flush(): void {
    this.#durable.join(this.#pending);
    this.#pending = [];
  }

  /** All pending writes survive the process from now on. */
  handOver(): void {
    for (const pending of this.#pending) if (pending.kind === 'write') pending.isHandedOver = true;
  }

  /** A kill while a flush is under way: any prefix of the writes may have reached the system. */
  interruptFlush(prng: Prng): void {
    this.#separate();
    const count = prng.int(0, this.#pending.length);
    for (const pending of this.#pending.slice(0, count)) {
      if (pending.kind === 'write') pending.isHandedOver = true;
    }
    const next = this.#pending[count];
    if (next?.kind === 'write' && !next.isHandedOver && prng.chance(300)) {
      next.bytes = next.bytes?.slice(0, prng.int(0, next.sizeBytes));
      next.isHandedOver = true;
    }
  }

  /** The process has ended: writes that were not handed over are lost. */
  kill(): void {
    if (this.#pending.length === 0) return;
    const durable = this.#separate();
    this.#pending = this.#pending.filter((pending) => pending.isHandedOver);
    this.#show(durable);
    for (const pending of this.#pending) apply(this.#content, pending);
  }

  /** The machine lost power: each pending write is lost, torn or kept, independently of the other writes. */
  losePower(crash: Crash): void {
    if (this.#pending.length === 0) return;
    const durable = this.#separate();
    // Every pending write has its own bytes now.
    crash.applySurvivors(durable, this.#pending as readonly DataChange[]);
    this.#show(durable);
    this.#pending = [];
    this.flush();
  }

  /** The content becomes what the medium holds. */
  #show(durable: GrowableBytes): void {
    this.#content.truncate(0);
    this.#content.write(0, durable.view(0, durable.sizeBytes));
  }
}
