/** Undoes the creations, renames and removals that a power loss has lost. native/library/name-journal.c logs them. */
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import type { Crash } from '../disk/crash-model.ts';
import { HOME, OWN_FOLDER } from './launch.ts';

/** The library marks a removed file with the sticky bit. */
const USUAL_MODE_BITS = 0o777;

/** Starts an empty journal, so all names so far are durable. */
export function flushNames(root: string): void {
  rmSync(`${root}/${OWN_FOLDER}/removed`, { recursive: true, force: true });
  mkdirSync(`${root}/${OWN_FOLDER}/removed`);
  writeFileSync(`${root}/${OWN_FOLDER}/names`, '');
}

export function loseNames(root: string, crash: Crash): void {
  // As Latin-1, a name keeps its bytes in any encoding.
  const texts = readFileSync(`${root}/${OWN_FOLDER}/names`, 'latin1').split('\0');
  const paths = texts.map((text) =>
    text === '' ? undefined : Buffer.from(root + text.slice(HOME.length), 'latin1'),
  );
  const changes = Array.from({ length: Math.floor(paths.length / 3) }, (_, index) =>
    paths.slice(3 * index, 3 * index + 3),
  );
  const lost = changes.slice(crash.keptNames(changes).length);
  for (const [path = '', earlier, removed] of lost.reverse()) {
    if (earlier === undefined) rmSync(path, { recursive: true, force: true });
    else renameSync(path, earlier);
    if (removed === undefined) continue;
    chmodSync(removed, lstatSync(removed).mode & USUAL_MODE_BITS);
    renameSync(removed, path);
  }
}
