/**
 * A clone keeps its bundles between starts. The name of each is a hash of all sources, and of the installed files of the libraries in
 * it. So an edited source or another library gets a new one. A list beside the bundles names those files.
 */
import { createHash, randomUUID } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { projectRoot } from './installation.ts';
import { hashCode } from './umpire-version.ts';

/** All that a kept bundle may depend on. */
export const BUNDLED_SOURCES: readonly string[] = [
  ...['src/', 'spec/', 'workloads/', 'tools/'],
  ...['package.json', 'package-lock.json', 'tsconfig.json'],
];
const PACKAGE = /^(.*\/)?node_modules\/(@[^/]+\/)?[^/]+\//;
/** npm's record of the installed packages. It changes also if a new package hides one that is in a bundle. */
const INSTALLED = 'node_modules/.package-lock.json';
/** So many of the bundles that were used last are kept. */
const KEPT_MAX = 16;
/** A process loads parts of a folder at any time. It marks the folder once a minute, and an older mark means that it has ended. */
const MARK_EVERY_MS = 60_000;
const IN_USE_MS = 10 * MARK_EVERY_MS;

/**
 * Returns the path of the file or folder that `make` writes, and calls it only if there is none for these sources and this
 * `recipe`. `make` resolves with the files that it has read, as paths from `root`. Returns undefined if nothing can be kept, as on a
 * disk that is full or read-only.
 */
export async function keptBundle(
  recipe: unknown,
  make: (path: string) => Promise<readonly string[]>,
  root = projectRoot,
): Promise<string | undefined> {
  const folder = join(root, 'node_modules/.cache/umpire');
  const draft = join(folder, randomUUID());
  try {
    const sources = hashCode(root, BUNDLED_SOURCES);
    const name = hashOf([root, sources, recipe]);
    const list = join(`${folder}-libraries`, name);
    const pathWith = (files: readonly string[]): string =>
      join(folder, hashOf([name, ...files.map((file) => existsSync(file) && readFileSync(file))]));
    let path = existsSync(list) ? pathWith(readFileSync(list, 'utf8').split('\n')) : undefined;
    if (path === undefined || !existsSync(path)) {
      for (const one of [folder, dirname(list)]) mkdirSync(one, { recursive: true });
      const startMs = Date.now();
      const libraries = librariesIn(root, await make(draft));
      path = pathWith(libraries);
      // A source that was edited meanwhile may be in the bundle or not.
      if (hashCode(root, BUNDLED_SOURCES) !== sources) return undefined;
      if (libraries.some((file) => isChangedSince(file, startMs))) return undefined;
      if (!existsSync(path)) renameSync(draft, path);
      writeFileSync(list, libraries.join('\n'));
      for (const one of [folder, dirname(list)]) removeOld(one);
    }
    for (const one of [path, list]) markUsed(one);
    if (statSync(path).isDirectory()) setInterval(markUsed, MARK_EVERY_MS, path).unref();
    return path;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return undefined;
  } finally {
    if (existsSync(draft)) rmSync(draft, { recursive: true, force: true });
  }
}

function hashOf(parts: readonly unknown[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(Buffer.isBuffer(part) ? part : JSON.stringify([part]));
  return hash.digest('hex').slice(0, 16);
}

/** The package.json of a library decides which of its files are read. A linked library lies outside of `root`. */
function librariesIn(root: string, inputs: readonly string[]): readonly string[] {
  const files = inputs.filter((file) => !BUNDLED_SOURCES.some((path) => file.startsWith(path)));
  const manifests = files.flatMap((file) => file.match(PACKAGE)?.[0].concat('package.json') ?? []);
  return [...new Set([...files, ...manifests, INSTALLED])].map((file) => resolve(root, file));
}

/** A time in the future comes from a wrong clock, and says nothing. */
function isChangedSince(file: string, timeMs: number): boolean {
  const { mtimeMs = 0 } = statSync(file, { throwIfNoEntry: false }) ?? {};
  return mtimeMs > timeMs + 1 && mtimeMs <= Date.now() + 1;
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
