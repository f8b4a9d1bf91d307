/** Copies a folder without its sockets and pipes. If that fails, no part of the copy is left. */
import { cpSync, lstatSync, rmSync } from 'node:fs';

export function copyFiles(folder: string, target: string): void {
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
