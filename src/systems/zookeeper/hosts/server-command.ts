/** Starts the server of this package from a test file. */
import { bundleOnce } from '../../../harness/support/bundles.ts';
import { HEAP_FLAGS } from '../../../server/runtime/heap-limits.ts';

/** Returns the command that runs Umpire's server in the foreground, for `program` of a system. Add the path of a `zoo.cfg`. */
export async function serverCommand(): Promise<readonly string[]> {
  const file = await bundleOnce({ name: 'server', entryPoint: 'src/server/main.ts' });
  return [process.execPath, ...HEAP_FLAGS, file];
}
