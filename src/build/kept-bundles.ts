/** A clone keeps its bundles between starts. The name of each is a hash of all sources, so an edited source gets a new one. */
import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from './installation.ts';
import { hashCode } from './umpire-version.ts';

/** All that a kept bundle may depend on. */
export const BUNDLED_SOURCES: readonly string[] = [
  ...['src/', 'spec/', 'workloads/', 'tools/', 'experiments/'],
  ...['package.json', 'package-lock.json', 'tsconfig.json'],
];
/** So many of the bundles that were used last are kept. */
const KEPT_MAX = 16;
/** A process loads parts of a folder at any time. It marks the folder once a minute, and an older mark means that it has ended. */
const MARK_EVERY_MS = 60_000;
const IN_USE_MS = 10 * MARK_EVERY_MS;

/**
 * Returns the path of the file or folder that `make` writes, and calls it only if there is none for these sources and this
 * `recipe`. Returns undefined if nothing can be kept, as on a disk that is full or read-only.
 */
export async function keptBundle(
  recipe: unknown,
  make: (path: string) => Promise<unknown>,
  root = projectRoot,
): Promise<string | undefined> {
  const folder = join(root, 'node_modules/.cache/umpire');
  const draft = join(folder, randomUUID());
  try {
    const sources = hashCode(root, BUNDLED_SOURCES);
    const hash = createHash('sha256').update(JSON.stringify([root, sources, recipe]));
    const path = join(folder, hash.digest('hex').slice(0, 16));
    if (!existsSync(path)) {
      mkdirSync(folder, { recursive: true });
      await make(draft);
      // A source that was edited meanwhile may be in the bundle or not.
      if (hashCode(root, BUNDLED_SOURCES) !== sources) return undefined;
      if (!existsSync(path)) renameSync(draft, path);
      removeOld(folder);
    }
    markUsed(path);
    if (statSync(path).isDirectory()) setInterval(markUsed, MARK_EVERY_MS, path).unref();
    return path;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  } finally {
    if (existsSync(draft)) rmSync(draft, { recursive: true, force: true });
  }
}

function markUsed(path: string): void {
  try {
    utimesSync(path, new Date(), new Date());
  } catch {
    // A bundle on a read-only disk is still good.
  }
}

function removeOld(folder: string): void {
  const entries = readdirSync(folder)
    .map((name) => join(folder, name))
    .flatMap((path) => {
      const stats = statSync(path, { throwIfNoEntry: false });
      return stats === undefined ? [] : { path, stats };
    })
    .sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  for (const { path, stats } of entries.slice(KEPT_MAX)) {
    if (stats.isFile() || Date.now() - stats.mtimeMs > IN_USE_MS)
      rmSync(path, { recursive: true, force: true });
  }
}
