/**
 * The bytes of one file, as readers see them and as the medium holds them. Both are sparse, and share every page that was
 * not written since the last flush. A flushed page never changes, so copies of a file share it too.
 */
import { type Crash, type DataChange, SECTOR_BYTES } from './crash-model.ts';

const PAGE_BYTES = 4096;
const HOLE = new Uint8Array(PAGE_BYTES);
/** A kernel writes dirty data back when there is too much of it. That also bounds the memory of a file that is never flushed. */
export const MAX_UNFLUSHED_BYTES = 64 * 1024 * 1024;

export class FileData {
  #pages = new Map<number, Uint8Array>();
  #sizeBytes = 0;
  #durablePages = new Map<number, Uint8Array>();
  #durableBytes = 0;
  readonly #dirtyPages = new Set<number>();
  #unflushed: DataChange[] = [];
  #unflushedBytes = 0;
  #flushedCount = 0;

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** The number of all its writes and truncations so far. */
  get changeCount(): number {
    return this.#flushedCount + this.#unflushed.length;
  }

  /** The space that the file takes: whole pages, without holes. */
  get usedBytes(): number {
    return this.#pages.size * PAGE_BYTES;
  }

  /** How much a write would add to `usedBytes`. */
  growthBytes(offset: number, sizeBytes: number): number {
    let bytes = 0;
    for (let number = pageAt(offset); number * PAGE_BYTES < offset + sizeBytes; number++) {
      if (!this.#pages.has(number)) bytes += PAGE_BYTES;
    }
    return bytes;
  }

  /** Returns a copy, which is shorter at the end of the file. */
  read(offset: number, sizeBytes: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(sizeBytes, this.#sizeBytes - offset)));
    for (let done = 0; done < bytes.length;) {
      const within = (offset + done) % PAGE_BYTES;
      const count = Math.min(PAGE_BYTES - within, bytes.length - done);
      const page = this.#pages.get(pageAt(offset + done));
      if (page !== undefined) bytes.set(page.subarray(within, within + count), done);
      done += count;
    }
    return bytes;
  }

  /** The parts of the file that are not holes, in no order. Do not change the bytes. */
  *extents(): Generator<{ readonly offset: number; readonly bytes: Uint8Array }> {
    for (const [number, page] of this.#pages) {
      const offset = number * PAGE_BYTES;
      yield { offset, bytes: page.subarray(0, this.#sizeBytes - offset) };
    }
  }

  write(offset: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#put(offset, bytes);
    // A medium takes whole sectors, so a write that survives brings along earlier writes to its sectors.
    const start = offset - (offset % SECTOR_BYTES);
    const end = Math.ceil((offset + bytes.length) / SECTOR_BYTES) * SECTOR_BYTES;
    this.#unflushed.push({ kind: 'write', offset: start, bytes: this.read(start, end - start) });
    this.#unflushedBytes += end - start;
    if (this.#unflushedBytes > MAX_UNFLUSHED_BYTES) this.flush();
  }

  truncate(sizeBytes: number): void {
    if (sizeBytes === this.#sizeBytes) return;
    this.#resize(sizeBytes);
    this.#unflushed.push({ kind: 'truncate', sizeBytes });
  }

  /** `covered` is the `changeCount` at which the flush began. Later changes stay unflushed. */
  flush(covered = this.changeCount): void {
    const count = covered - this.#flushedCount;
    if (count >= this.#unflushed.length) return this.#flushAll();
    if (count <= 0) return;
    const later = this.#unflushed.splice(count);
    this.#forgetUnflushed();
    for (const change of this.#unflushed) this.#apply(change);
    this.#flushAll();
    for (const change of later) this.#apply(change);
    this.#unflushed = later;
    for (const change of later)
      if (change.kind === 'write') this.#unflushedBytes += change.bytes.length;
  }

  discardUnflushed(): void {
    this.#forgetUnflushed();
    this.#flushAll();
  }

  #apply(change: DataChange): void {
    if (change.kind === 'write') this.#put(change.offset, change.bytes);
    else this.#resize(change.sizeBytes);
  }

  /** Readers then see what the medium holds. */
  #forgetUnflushed(): void {
    this.#pages = new Map(this.#durablePages);
    this.#sizeBytes = this.#durableBytes;
  }

  #flushAll(): void {
    this.#flushedCount = this.changeCount;
    for (const number of this.#dirtyPages) {
      const page = this.#pages.get(number);
      if (page === undefined) this.#durablePages.delete(number);
      else this.#durablePages.set(number, page);
    }
    this.#durableBytes = this.#sizeBytes;
    this.#dirtyPages.clear();
    this.#unflushed = [];
    this.#unflushedBytes = 0;
  }

  losePower(crash: Crash): void {
    if (this.#unflushed.length === 0) return;
    this.#forgetUnflushed();
    const size = (): number => this.#sizeBytes;
    crash.applySurvivors(
      {
        get sizeBytes(): number {
          return size();
        },
        write: (offset, bytes) => this.#put(offset, bytes),
        truncate: (sizeBytes) => this.#resize(sizeBytes),
      },
      this.#unflushed,
    );
    this.flush();
  }

  /** Damage to one byte in all its versions. It flushes nothing. */
  flip(offset: number, mask: number): void {
    this.#damage(
      (data) =>
        data.#put(
          offset,
          data.read(offset, 1).map((byte) => byte ^ mask),
        ),
      offset,
    );
    for (const change of this.#unflushed) {
      if (change.kind !== 'write') continue;
      const byte = change.bytes[offset - change.offset];
      if (byte !== undefined) change.bytes[offset - change.offset] = byte ^ mask;
    }
  }

  /** Damage that takes the end of the file in all its versions. It flushes nothing. */
  cut(sizeBytes: number): void {
    this.#damage((data) => data.#resize(sizeBytes), sizeBytes);
    this.#unflushed = this.#unflushed.flatMap((change): DataChange[] => {
      if (change.kind !== 'write')
        return [{ ...change, sizeBytes: Math.min(change.sizeBytes, sizeBytes) }];
      const kept = sizeBytes - change.offset;
      return kept > 0 ? [{ ...change, bytes: change.bytes.subarray(0, kept) }] : [];
    });
  }

  /** Edits what readers see, and the medium if it reaches to `offset`. */
  #damage(edit: (data: FileData) => void, offset: number): void {
    edit(this);
    if (offset >= this.#durableBytes) return;
    const medium = new FileData();
    medium.#pages = new Map(this.#durablePages);
    medium.#durablePages = this.#durablePages;
    medium.#sizeBytes = this.#durableBytes;
    edit(medium);
    this.#durablePages = medium.#pages;
    this.#durableBytes = medium.#sizeBytes;
  }

  /** A flushed file with the bytes that readers see now. */
  copy(): FileData {
    const copy = new FileData();
    for (const [number, page] of this.#pages) {
      copy.#pages.set(number, this.#dirtyPages.has(number) ? page.slice() : page);
    }
    copy.#durablePages = new Map(copy.#pages);
    copy.#sizeBytes = this.#sizeBytes;
    copy.#durableBytes = this.#sizeBytes;
    return copy;
  }

  /** A flushed file with the bytes that are durable now. */
  durableCopy(): FileData {
    const copy = new FileData();
    copy.#pages = new Map(this.#durablePages);
    copy.#durablePages = new Map(this.#durablePages);
    copy.#sizeBytes = this.#durableBytes;
    copy.#durableBytes = this.#durableBytes;
    return copy;
  }

  /** An offset at which the two files differ; undefined if they are equal. */
  differenceFrom(other: FileData): number | undefined {
    if (this.#sizeBytes !== other.#sizeBytes) return Math.min(this.#sizeBytes, other.#sizeBytes);
    for (const number of new Set([...this.#pages.keys(), ...other.#pages.keys()])) {
      const [own = HOLE, theirs = HOLE] = [this.#pages.get(number), other.#pages.get(number)];
      const at = own === theirs ? -1 : own.findIndex((byte, index) => byte !== theirs[index]);
      if (at >= 0) return number * PAGE_BYTES + at;
    }
    return undefined;
  }

  #put(offset: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const within = (offset + done) % PAGE_BYTES;
      const part = bytes.subarray(done, done + PAGE_BYTES - within);
      this.#writablePage(pageAt(offset + done)).set(part, within);
      done += part.length;
    }
    this.#sizeBytes = Math.max(this.#sizeBytes, offset + bytes.length);
  }

  #resize(sizeBytes: number): void {
    if (sizeBytes < this.#sizeBytes) {
      for (const number of this.#pages.keys()) {
        if (number * PAGE_BYTES < sizeBytes) continue;
        this.#pages.delete(number);
        this.#dirtyPages.add(number);
      }
      const last = pageAt(sizeBytes);
      if (this.#pages.has(last)) this.#writablePage(last).fill(0, sizeBytes % PAGE_BYTES);
    }
    this.#sizeBytes = sizeBytes;
  }

  #writablePage(number: number): Uint8Array {
    const page = this.#pages.get(number);
    if (page !== undefined && page !== this.#durablePages.get(number)) return page;
    const own = page?.slice() ?? new Uint8Array(PAGE_BYTES);
    this.#pages.set(number, own);
    this.#dirtyPages.add(number);
    return own;
  }
}

function pageAt(offset: number): number {
  return Math.floor(offset / PAGE_BYTES);
}
