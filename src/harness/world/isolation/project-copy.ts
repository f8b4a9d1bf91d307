/** Finds the project around a test file, and copies it where no overlay can be mounted. */
import { constants, existsSync, realpathSync } from 'node:fs';
import { copyFile, lstat, mkdir, readdir, readlink, symlink } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, sep } from 'node:path';

const PROJECT_FILES = [
  'package.json',
  'node_modules',
  'pyproject.toml',
  'requirements.txt',
  'manage.py',
  'Gemfile',
  'go.mod',
  'Cargo.toml',
  'pom.xml',
  'composer.json',
];
/** The folders of installed packages, which have most files of a large project. */
const PACKAGE_FOLDERS = ['node_modules', 'site-packages'];
export const ENV_FILE = /^\.env($|\.|rc$)|\.env$/;

export const isWithin = (path: string, folder: string): boolean =>
  `${path}${sep}`.startsWith(`${folder}${sep}`);

/** The Git repository of `start`. Without one, it is the outermost folder that has a project file or is the working directory. */
export function projectRootOf(start: string): string {
  const shared = [homedir(), tmpdir()].filter(existsSync).map((path) => realpathSync(path));
  let root = realpathSync(start);
  for (let folder = root; folder !== dirname(folder); folder = dirname(folder)) {
    if (shared.includes(folder)) break;
    if (existsSync(join(folder, '.git'))) return folder;
    const hasFile = PROJECT_FILES.some((name) => existsSync(join(folder, name)));
    if (hasFile || folder === process.cwd()) root = folder;
  }
  return root;
}

export interface CopyOptions {
  readonly root: string;
  readonly copy: string;
  /** Umpire's temporary folder, which may lie in the project. */
  readonly scratch: string;
  readonly hidesEnvFiles: boolean;
}

/** Installed packages are linked instead of copied, except for hidden folders such as `.cache`, where tools write. */
export async function copyProject(options: CopyOptions, folder = options.root): Promise<void> {
  const { root, copy, scratch, hidesEnvFiles } = options;
  const moved = (path: string): string =>
    isWithin(path, root) ? copy + path.slice(root.length) : path;
  await mkdir(moved(folder));
  const hasPackages = PACKAGE_FOLDERS.includes(basename(folder));
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const { name } = entry;
    const path = join(folder, name);
    if (name === '.git' || path === scratch) continue;
    if (hidesEnvFiles && ENV_FILE.test(name) && !entry.isDirectory()) continue;
    try {
      if (entry.isSymbolicLink()) await symlink(moved(await linkTargetOf(path, root)), moved(path));
      else if (entry.isFile()) await copyFile(path, moved(path), constants.COPYFILE_FICLONE);
      else if (!entry.isDirectory()) continue;
      else if (hasPackages && isPackage(name)) await symlink(path, moved(path));
      else await copyProject(options, path);
    } catch (error) {
      // The tested programs could not read such a file either.
      const { code = '' } = error as NodeJS.ErrnoException;
      if (!['ENOENT', 'EACCES'].includes(code)) throw error;
    }
  }
}

/** A scope such as `@shop` may have links to the packages of a workspace. pnpm keeps all packages in `.pnpm`. */
const isPackage = (name: string): boolean => name === '.pnpm' || !/^[.@]/.test(name);

/** A relative link that leaves the project would lead nowhere from the copy. */
async function linkTargetOf(path: string, root: string): Promise<string> {
  const target = await readlink(path);
  const absolute = target.startsWith(sep) ? target : join(dirname(path), target);
  return isWithin(absolute, root) ? target : absolute;
}

/** Returns the paths below `folder`, relative to it, of all but folders that have changed since that time. */
export async function changedSince(folder: string, sinceMs: number, below = ''): Promise<string[]> {
  const changed: string[] = [];
  for (const entry of await readdir(join(folder, below), { withFileTypes: true })) {
    const path = join(below, entry.name);
    if (entry.isDirectory()) changed.push(...(await changedSince(folder, sinceMs, path)));
    else if ((await lstat(join(folder, path))).ctimeMs > sinceMs) changed.push(path);
  }
  return changed;
}
