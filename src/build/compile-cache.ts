/** Lets Node.js keep the compiled code of the command line, which shortens each later start. */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';
import { bundleFolder, isBuilt } from './installation.ts';
import { privateCacheFolder } from './user-cache.ts';

export function keepCompiledCode(): void {
  // Node's default is in the shared temporary folder, where another user could plant code.
  // A clone has a new bundle after each edit, so its compiled code is removed with the bundle.
  const folder = isBuilt ? privateCacheFolder() : bundleFolder;
  if (folder !== undefined) enableCompileCache(join(folder, 'compiled'));
}
