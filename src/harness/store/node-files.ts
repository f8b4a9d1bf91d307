/** Holds the directories of a failed run's nodes in a temporary folder, until the run is stored. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { moveFiles } from '../support/move-files.ts';
import { makeTemporaryFolder } from '../support/temporary-folder.ts';
import { Watchdog } from '../support/watchdog.ts';
import { maskFiles } from './masking.ts';

/** Shrinking makes hundreds of failed runs. Only the first and the newest ones keep their files. */
const HELD_MAX = 8;

const held = new Map<string, Watchdog>();

function discardAll(): void {
  for (const folder of held.keys()) discardNodeFiles(folder);
}

/** Returns the folder, by default an empty one. It is removed at the end of the process, unless it was stored. */
export function holdNodeFiles(folder = makeTemporaryFolder('umpire-files-')): string {
  const [, second] = held.keys();
  if (held.size >= HELD_MAX && second !== undefined) discardNodeFiles(second);
  if (held.size === 0) process.on('exit', discardAll);
  if (!held.has(folder)) held.set(folder, new Watchdog(folder));
  return folder;
}

export function discardNodeFiles(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  held.get(folder)?.close();
  held.delete(folder);
  if (held.size === 0) process.off('exit', discardAll);
}

/** Moves the folder. Returns false if it has nothing. Throws if it cannot be copied, and then leaves no part of a copy. */
export function storeNodeFiles(folder: string, target: string): boolean {
  if (!existsSync(folder) || readdirSync(folder).length === 0) return false;
  maskFiles(folder);
  mkdirSync(dirname(target), { recursive: true });
  moveFiles(folder, target);
  discardNodeFiles(folder);
  return true;
}
