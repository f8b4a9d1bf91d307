/** The user's cache folder. It holds programs, so only this user may write it. */
import { lstatSync, mkdirSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

function isPrivate(folder: string): boolean {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const found = lstatSync(folder);
    // Windows has neither owners nor modes, and a user's folders are private there.
    if (process.geteuid === undefined) return found.isDirectory();
    return found.isDirectory() && found.uid === process.geteuid() && (found.mode & 0o222) === 0o200;
  } catch {
    return false;
  }
}

/** `env-paths` names another folder on macOS and Windows, which would lose the key that signs stored plans. */
export function usualCacheFolder(): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'umpire');
}

/** Creates the folder. Returns undefined if there is no private place for it. */
export function privateCacheFolder(): string | undefined {
  const fallback = join(tmpdir(), `umpire-cache-${process.geteuid?.()}`);
  return [usualCacheFolder(), fallback].find(isPrivate);
}
