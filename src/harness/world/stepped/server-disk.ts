/** Lets the real files of a stopped machine lose their power. The undo logs of native/library/disk.c say which of their bytes are not flushed. */
import { lstatSync, readdirSync, readFileSync, rmSync, type Stats, writeFileSync } from 'node:fs';
import type { Prng } from '../../../base/prng.ts';
import { Crash, drawFates, USUAL_CHANCES } from '../disk/crash-model.ts';
import { FileData } from '../disk/file-data.ts';
import { OWN_FOLDER } from './launch.ts';
import { flushNames, loseNames } from './name-undo.ts';

const ENTRY_BYTES = 16;

/** Everything below a folder in `root`, in an order that is the same on each host. */
export function* filesBelow(root: string, folder: string): Generator<readonly [string, Stats]> {
  for (const name of readdirSync(`${root}/${folder}`).sort()) {
    if (name === OWN_FOLDER) continue;
    const path = `${folder}/${name}`;
    const stats = lstatSync(`${root}/${path}`);
    yield [path, stats];
    if (stats.isDirectory()) yield* filesBelow(root, path);
  }
}

export class ServerDisk {
  readonly #root: string;
  readonly #undo: string;
  readonly #losesNames: boolean;
  /** By inode, for files that have not been flushed since `flushAll`. */
  #flushedBytes = new Map<number, number>();

  /** With `losesNames`, a power loss can also undo the last creations, renames and removals. */
  constructor(root: string, losesNames: boolean) {
    this.#losesNames = losesNames;
    if (losesNames) flushNames(root);
    this.#root = root;
    this.#undo = `${root}/${OWN_FOLDER}/undo`;
  }

  flushAll(): void {
    if (this.#losesNames) flushNames(this.#root);
    const files = Array.from(
      filesBelow(this.#root, '.'),
      ([, { ino, size }]) => [ino, size] as const,
    );
    this.#flushedBytes = new Map(files);
    for (const name of readdirSync(this.#undo)) rmSync(`${this.#undo}/${name}`);
  }

  /** For a file that the harness has written. */
  flush(path: string): void {
    const { ino, size } = lstatSync(`${this.#root}/${path}`);
    this.#flushedBytes.set(ino, size);
    rmSync(`${this.#undo}/${ino}`, { force: true });
  }

  /** Afterwards everything is durable. */
  losePower(prng: Prng): void {
    const crash = new Crash(drawFates(prng, USUAL_CHANCES), 'ordered');
    if (this.#losesNames) loseNames(this.#root, crash);
    const logged = new Set(readdirSync(this.#undo));
    for (const [name, stats] of filesBelow(this.#root, '.')) {
      const log = logged.has(`${stats.ino}`)
        ? readFileSync(`${this.#undo}/${stats.ino}`)
        : undefined;
      const { flushedBytes = this.#flushedBytes.get(stats.ino) ?? 0, replaced } = entriesIn(log);
      if (!stats.isFile() || (replaced.length === 0 && stats.size <= flushedBytes)) continue;
      const path = `${this.#root}/${name}`;
      const data = withUnflushedWrites(readFileSync(path), flushedBytes, replaced);
      data.losePower(crash);
      writeFileSync(path, data.read(0, data.sizeBytes));
    }
    this.flushAll();
  }
}

interface Range {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

function entriesIn(log = Buffer.alloc(0)): { flushedBytes: number | undefined; replaced: Range[] } {
  let flushedBytes: number | undefined;
  const replaced: Range[] = [];
  for (let at = 0; at < log.length; at += ENTRY_BYTES) {
    const [offset, size] = [log.readDoubleLE(at), log.readDoubleLE(at + 8)];
    if (size < 0) flushedBytes = offset;
    if (size <= 0) continue;
    replaced.push({ offset, bytes: log.subarray(at + ENTRY_BYTES, at + ENTRY_BYTES + size) });
    at += size;
  }
  return { flushedBytes, replaced };
}

/** Undoes the writes from the newest to the oldest, and then makes them again on a file that knows which bytes are flushed. */
function withUnflushedWrites(
  content: Buffer,
  flushedBytes: number,
  replaced: readonly Range[],
): FileData {
  const flushed = content.subarray(0, flushedBytes);
  const writes: Range[] = [{ offset: flushed.length, bytes: content.subarray(flushed.length) }];
  for (const { offset, bytes } of replaced.toReversed()) {
    const place = flushed.subarray(offset, offset + bytes.length);
    writes.push({ offset, bytes: Buffer.from(place) });
    place.set(bytes.subarray(0, place.length));
  }
  const data = new FileData();
  data.write(0, flushed);
  data.flush();
  for (const { offset, bytes } of writes.reverse()) data.write(offset, bytes);
  return data;
}
