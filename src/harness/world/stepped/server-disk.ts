/** Lets the real files of a stopped machine lose their power. Their undo logs say which changes are not flushed. */
import {
  chmodSync,
  lstatSync,
  readdirSync,
  readFileSync,
  rmSync,
  type Stats,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import type { Prng } from '../../../base/prng.ts';
import { Crash, drawFates, USUAL_CHANCES } from '../disk/crash-model.ts';
import { OWN_FOLDER } from './launch.ts';
import { flushNames, loseNames } from './name-undo.ts';
import { withUnflushedChanges } from './undo-log.ts';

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

  /** With `losesNames`, a power loss can also undo the last creations, renames and removals. */
  constructor(root: string, losesNames: boolean) {
    this.#losesNames = losesNames;
    if (losesNames) flushNames(root);
    this.#root = root;
    this.#undo = `${root}/${OWN_FOLDER}/undo`;
  }

  flushAll(): void {
    if (this.#losesNames) flushNames(this.#root);
    for (const name of readdirSync(this.#undo)) rmSync(`${this.#undo}/${name}`);
  }

  /** For a file that the harness has written. */
  flush(path: string): void {
    rmSync(`${this.#undo}/${lstatSync(`${this.#root}/${path}`).ino}`, { force: true });
  }

  /** Afterwards everything is durable. */
  losePower(prng: Prng): void {
    const crash = new Crash(drawFates(prng, USUAL_CHANCES), 'ordered');
    if (this.#losesNames) loseNames(this.#root, crash);
    const logged = new Set(readdirSync(this.#undo));
    for (const [name, stats] of filesBelow(this.#root, '.')) {
      // A file may have several names.
      if (!stats.isFile() || !logged.delete(`${stats.ino}`)) continue;
      const log = readFileSync(`${this.#undo}/${stats.ino}`);
      if (log.length === 0) continue;
      rewrite(`${this.#root}/${name}`, stats, (content) => {
        const data = withUnflushedChanges(content, log);
        data.losePower(crash);
        return data.read(0, data.sizeBytes);
      });
    }
    this.flushAll();
  }
}

/** Keeps the mode, which may forbid the access, and the times, which hold the simulated time. */
function rewrite(path: string, stats: Stats, edit: (content: Buffer) => Uint8Array): void {
  chmodSync(path, 0o600);
  writeFileSync(path, edit(readFileSync(path)));
  chmodSync(path, stats.mode);
  utimesSync(path, stats.atimeMs / 1000, stats.mtimeMs / 1000);
}
