/** A digest of everything in a project that a migration may read, so that the user does not have to list its inputs. */
import { createHash, type Hash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import process from 'node:process';

/** Reading a larger project would take longer than most migrations do. */
const MAX_ENTRIES = 20_000;
/** A larger file counts by its size and its time. */
const MAX_READ_BYTES = 256 * 1024;
/** These change without an effect on a migration. Ignored files do count, because a migration may run from `dist`. */
const SKIPPED = ['.git', '__pycache__'];
/** npm, pnpm and Yarn list the installed packages in these files of `node_modules`. */
const PACKAGE_LISTS = ['.package-lock.json', '.modules.yaml', '.yarn-state.yml', '.yarn-integrity'];
const READS_VARIABLE = /\benv(?:\.|\[['"`])(\w+)/g;

/** The repository of the folder. Without one, it is the outermost package, or the folder itself. */
function rootOf(start: string): string {
  let root = start;
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, '.git'))) return folder;
    if (existsSync(join(folder, 'package.json'))) root = folder;
  }
  return root;
}

/** The name `store` would not be enough: a project may keep its migrations in `src/store`. */
function hasResults(folder: string): boolean {
  const link = lstatSync(join(folder, 'latest'), { throwIfNoEntry: false });
  return link?.isSymbolicLink() === true && existsSync(join(folder, 'latest/plan.json'));
}

function entriesOf(folder: string): readonly string[] {
  const name = basename(folder);
  if (SKIPPED.includes(name) || hasResults(folder)) return [];
  if (name === 'node_modules') return PACKAGE_LISTS;
  return readdirSync(folder).sort();
}

/** Adds one file to the hash. For a folder it returns the entries. */
function visit(path: string, hash: Hash, folders: Set<string>): readonly string[] {
  const stats = statSync(path);
  if (stats.isDirectory()) {
    const real = realpathSync(path);
    if (folders.has(real)) return [];
    folders.add(real);
    // The packages of a Python environment have their versions in the names of their folders.
    if (basename(path) !== 'site-packages') return entriesOf(path);
    hash.update(readdirSync(path).sort().join());
  } else if (stats.size > MAX_READ_BYTES) {
    hash.update(`${path}\0${stats.size}\0${stats.mtimeMs}\0`);
  } else if (stats.isFile()) {
    const bytes = readFileSync(path);
    hash.update(`${path}\0${bytes.length}\0`).update(bytes);
    for (const [, name = ''] of bytes.toString('latin1').matchAll(READS_VARIABLE))
      hash.update(`${process.env[name]}\0`);
  }
  return [];
}

/**
 * Covers the files of the project around `folder`, the `others`, and the environment variables that those files read as
 * `env.NAME`. Returns undefined if there are too many files.
 */
export function projectDigest(folder: string, others: readonly string[]): string | undefined {
  const hash = createHash('sha256');
  const folders = new Set<string>();
  const paths = [rootOf(folder), ...others];
  for (const path of paths) {
    if (paths.length > MAX_ENTRIES) return undefined;
    try {
      for (const name of visit(path, hash, folders)) paths.push(join(path, name));
    } catch (error) {
      // The migration cannot read such a file either.
      const { code = '' } = error as NodeJS.ErrnoException;
      if (!['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM', 'ELOOP'].includes(code)) throw error;
    }
  }
  return hash.digest('hex');
}
