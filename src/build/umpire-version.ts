/**
 * The exact version of this installation, for stored plans and results. A commit cannot serve as that: a package has none,
 * and all uncommitted changes look alike. Unlike `codeVersion`, this needs no bundle and covers the real worlds too.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isBuilt, projectRoot, readVersion } from './installation.ts';

const CODE: readonly string[] = isBuilt
  ? ['dist/', 'zoo/']
  : ['src/', 'spec/', 'workloads/', 'zoo/', 'package-lock.json'];

let known: string | null | undefined;

/**
 * The release and a hash of the code, such as `0.4.0+5f0c1d2e3a4b6978`. The files are read at the first call. Null if they
 * are missing, as in a program that has bundled Umpire.
 */
export function umpireVersion(): string | null {
  if (known !== undefined) return known;
  try {
    known = `${readVersion()}+${hashCode(projectRoot, CODE)}`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    known = null;
  }
  return known;
}

/** The package has no sources, so the build writes their seed here. */
export const BUILT_SEED = 'dist/seed.txt';

/** A clone and its package have the same seed. It leaves out the lock file, which `npm install` may rewrite. */
export function sourcesSeed(): string {
  if (isBuilt) return readFileSync(join(projectRoot, BUILT_SEED), 'utf8');
  return hashCode(projectRoot, ['src/', 'spec/', 'workloads/']);
}

/** 16 hex digits from the names and contents of code files. `paths` are below `root`; those of folders end with `/`. */
export function hashCode(root: string, paths: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of paths.flatMap((path) => codeFiles(root, path)).sort()) {
    const bytes = readFileSync(join(root, file));
    hash.update(`${file}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest('hex').slice(0, 16);
}

function codeFiles(root: string, path: string): readonly string[] {
  if (!path.endsWith('/')) return /(?<!\.d)\.([cm]?[jt]s|json|css)$/.test(path) ? [path] : [];
  return readdirSync(join(root, path), { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.'))
    .flatMap((entry) => codeFiles(root, `${path}${entry.name}${entry.isDirectory() ? '/' : ''}`));
}

/** Whether this very code wrote a file with this version. An unknown version equals no other. */
export function isThisVersion(stored: string | null | undefined): boolean {
  return typeof stored === 'string' && stored === umpireVersion();
}
