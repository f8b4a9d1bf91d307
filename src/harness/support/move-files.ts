/** Moves a folder. To another file system it is copied, without its sockets and pipes. If that fails, no part of the copy is left. */
import { cpSync, lstatSync, renameSync, rmSync } from 'node:fs';

/** The caller removes `folder` afterwards, because it stays if it was copied. */
export function moveFiles(folder: string, target: string): void {
  try {
    renameSync(folder, target);
  } catch {
    copyFiles(folder, target);
  }
}

function copyFiles(folder: string, target: string): void {
  const filter = (path: string): boolean => {
    const stats = lstatSync(path);
    return stats.isFile() || stats.isDirectory() || stats.isSymbolicLink();
  };
  try {
    cpSync(folder, target, {
      recursive: true,
      verbatimSymlinks: true,
      preserveTimestamps: true,
      filter,
    });
  } catch (error) {
    rmSync(target, { recursive: true, force: true });
    throw error;
  }
}
