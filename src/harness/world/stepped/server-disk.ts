/** Lets the real files of a stopped machine lose their power. Their undo logs say which changes are not flushed. */
import {
  chmodSync,
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import type { Prng } from '../../../base/prng.ts';
import { Crash, type CrashRules, drawFates, USUAL_CHANCES } from '../disk/crash-model.ts';
import { HOME, OWN_FOLDER } from './launch.ts';
import { MappedFiles } from './mapped-files.ts';
import { flushNames, loseNames } from './name-undo.ts';
import { bytesOf, filesBelow } from './real-files.ts';
import { DISK_EVENTS, type StepRecord } from './records.ts';
import { withUnflushedChanges } from './undo-log.ts';

export class ServerDisk {
  readonly #root: string;
  readonly #undo: string;
  readonly #rules: CrashRules;
  readonly #mapped: MappedFiles;

  constructor(root: string, rules: CrashRules) {
    this.#root = root;
    this.#rules = rules;
    this.#undo = `${root}/${OWN_FOLDER}/undo`;
    this.#mapped = new MappedFiles(root);
  }

  /** Takes a record of the kind `disk`. Its value is an inode. */
  take({ id, value, bytes }: StepRecord): void {
    const event = DISK_EVENTS[id];
    if (event === 'names-full') flushNames(this.#root);
    else if (event === 'mapped') this.#addMapped(value, bytes.toString('latin1'));
    else if (event === 'flush-begun') this.#mapped.beginFlush(value, bytes.toHex());
    else this.#mapped.endFlush(value, bytes.toHex());
  }

  flushAll(): void {
    flushNames(this.#root);
    this.#mapped.flush();
    for (const name of readdirSync(this.#undo)) rmSync(`${this.#undo}/${name}`);
  }

  /** For a file that the harness has written. */
  flush(path: string): void {
    const { ino } = lstatSync(`${this.#root}/${path}`);
    this.#mapped.flush(ino);
    rmSync(`${this.#undo}/${ino}`, { force: true });
  }

  /** Afterwards everything is durable. */
  losePower(prng: Prng): void {
    const crash = new Crash(drawFates(prng, USUAL_CHANCES), this.#rules);
    loseNames(this.#root, this.#rules, crash);
    const seen = new Set<number>();
    for (const [name, stats] of filesBelow(this.#root, '.')) {
      // A file may have several names.
      if (!stats.isFile() || seen.has(stats.ino)) continue;
      seen.add(stats.ino);
      const log = this.#logOf(stats.ino);
      const image = this.#mapped.imageOf(stats.ino);
      if (log.length === 0 && image === undefined) continue;
      rewrite(bytesOf(`${this.#root}/${name}`), stats.mode, (content) => {
        const data = withUnflushedChanges(content, log, image);
        data.losePower(crash);
        return data.read(0, data.sizeBytes);
      });
    }
    this.#mapped.clear();
    this.flushAll();
  }

  close(): void {
    this.#mapped.clear();
  }

  #logOf(inode: number): Buffer {
    const path = `${this.#undo}/${inode}`;
    return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
  }

  /** A file in /tmp or without a name is left out, because a power loss does not change it. */
  #addMapped(inode: number, ownPath: string): void {
    const path = bytesOf(this.#root + ownPath.slice(HOME.length));
    if (!ownPath.startsWith(HOME) || lstatSync(path, { throwIfNoEntry: false })?.ino !== inode)
      return;
    this.#mapped.add(inode, path, (content) => {
      const flushed = withUnflushedChanges(content, this.#logOf(inode)).durableCopy();
      return flushed.read(0, flushed.sizeBytes);
    });
  }
}

/** Keeps the mode, which may forbid the access. */
function rewrite(path: Buffer, mode: number, edit: (content: Buffer) => Uint8Array): void {
  chmodSync(path, 0o600);
  writeFileSync(path, edit(readFileSync(path)));
  chmodSync(path, mode);
}
