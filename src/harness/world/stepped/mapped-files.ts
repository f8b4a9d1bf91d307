/**
 * Files that a program can change through a mapping. No system call shows those writes, so they are found by a comparison with an image
 * of the file at its last flush.
 */
import { closeSync, fstatSync, openSync, readSync, rmSync, writeFileSync } from 'node:fs';
import { MAX_UNFLUSHED_BYTES } from '../disk/file-data.ts';
import { OWN_FOLDER } from './launch.ts';

interface MappedFile {
  readonly fd: number;
  image: Uint8Array;
  /** The images of the flushes that have begun, by their threads. */
  readonly flushes: Map<string, Uint8Array>;
}

/** Linux would write back the rest of a larger file by itself. */
function contentOf(fd: number): Buffer {
  const content = Buffer.allocUnsafe(Math.min(fstatSync(fd).size, MAX_UNFLUSHED_BYTES));
  return content.subarray(0, readSync(fd, content, 0, content.length, 0));
}

export class MappedFiles {
  readonly #marks: string;
  readonly #files = new Map<number, MappedFile>();

  constructor(root: string) {
    this.#marks = `${root}/${OWN_FOLDER}/mapped`;
  }

  /** `flushedOf` takes the unflushed writes out of the file's content. */
  add(inode: number, path: Buffer, flushedOf: (content: Buffer) => Uint8Array): void {
    for (const [other, { fd }] of this.#files) if (fstatSync(fd).nlink === 0) this.#remove(other);
    const fd = openSync(path, 'r');
    // Undoing a write restores the size of the whole file, but not the bytes that `contentOf` has left out.
    const image = flushedOf(contentOf(fd)).subarray(0, MAX_UNFLUSHED_BYTES);
    this.#files.set(inode, { fd, image, flushes: new Map() });
    writeFileSync(`${this.#marks}/${inode}`, '');
  }

  imageOf(inode: number): Uint8Array | undefined {
    return this.#files.get(inode)?.image;
  }

  beginFlush(inode: number, thread: string): void {
    const file = this.#files.get(inode);
    file?.flushes.set(thread, contentOf(file.fd));
  }

  /** A flush that began earlier has nothing to add afterwards. */
  endFlush(inode: number, thread: string): void {
    const file = this.#files.get(inode);
    if (!file?.flushes.has(thread)) return;
    for (const [other, image] of file.flushes) {
      file.flushes.delete(other);
      file.image = image;
      if (other === thread) return;
    }
  }

  /** Without an inode, all files are flushed. */
  flush(inode?: number): void {
    for (const [id, file] of this.#files) {
      if (inode !== undefined && id !== inode) continue;
      file.image = contentOf(file.fd);
      file.flushes.clear();
    }
  }

  /** No process of the machine is left. */
  clear(): void {
    for (const inode of this.#files.keys()) this.#remove(inode);
  }

  #remove(inode: number): void {
    closeSync((this.#files.get(inode) as MappedFile).fd);
    this.#files.delete(inode);
    rmSync(`${this.#marks}/${inode}`, { force: true });
  }
}
