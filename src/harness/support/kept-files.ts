/** Keeps files in the user's cache, by a hash of their inputs. */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, linkSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { privateCacheFolder, usualCacheFolder } from '../../build/user-cache.ts';

const DRAFT = 'draft-';
/** No work takes so long. An older draft is that of a process that was killed. */
const DRAFT_MS = 600_000;

export function keptFolder(): string {
  const folder = privateCacheFolder();
  if (folder !== undefined) return folder;
  throw new Error(`it needs a folder that only this user can write, such as ${usualCacheFolder()}`);
}

/** The path of the result of these inputs, whether it is kept or not. */
export function keptPath(name: string, inputs: readonly string[]): string {
  const hash = createHash('sha256').update(inputs.join('\0')).digest('hex');
  return join(keptFolder(), `${name}-${hash.slice(0, 20)}`);
}

/** Returns the path of the result. `make` writes it to the given path, unless it is kept already. */
export function keptFile(
  name: string,
  inputs: readonly string[],
  make: (path: string) => void,
): string {
  const path = keptPath(name, inputs);
  if (existsSync(path)) return path;
  const folder = dirname(path);
  for (const old of readdirSync(folder).filter((one) => one.startsWith(DRAFT))) {
    const { mtimeMs = 0 } = lstatSync(join(folder, old), { throwIfNoEntry: false }) ?? {};
    if (mtimeMs < Date.now() - DRAFT_MS) rmSync(join(folder, old), { force: true });
  }
  // A pid would not be unique among containers that share the cache.
  const draft = join(folder, `${DRAFT}${randomUUID()}-${name}`);
  try {
    make(draft);
    // If several processes have made it, all use the first result.
    linkSync(draft, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(draft, { force: true });
  }
  return path;
}

function newestFirst(name: string): { path: string; timeMs: number; size: number }[] {
  const folder = keptFolder();
  return readdirSync(folder)
    .filter((one) => one.startsWith(`${name}-`))
    .map((one) => join(folder, one))
    .map((path) => {
      const { mtimeMs = 0, size = 0 } = lstatSync(path, { throwIfNoEntry: false }) ?? {};
      return { path, timeMs: mtimeMs, size };
    })
    .sort((one, other) => other.timeMs - one.timeMs);
}

/** Removes the results with this name, apart from the `count` that were changed last. */
export function removeOldest(name: string, count: number): void {
  for (const { path } of newestFirst(name).slice(count)) rmSync(path, { force: true });
}

/** Removes the oldest results with this name, until the others fit into `maxBytes`. */
export function limitBytes(name: string, maxBytes: number): void {
  let bytes = 0;
  for (const { path, size } of newestFirst(name)) {
    bytes += size;
    if (bytes > maxBytes) rmSync(path, { force: true });
  }
}
