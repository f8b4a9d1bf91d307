/**
 * Global setup of the tests that start the command line or a server: bundles both once, since loading their sources
 * takes seconds at each start. The command line is the one that a clone keeps. `npm run try-package` tests the package.
 */
import { dirname } from 'node:path';
import { keptModules } from '../../../src/build/modules.ts';
import { bundleOnce } from '../../../src/harness/support/bundles.ts';

export async function setup(): Promise<void> {
  // Vitest calls this for each project.
  if (process.env.UMPIRE_TEST_BUILD !== undefined) return;
  const [server, modules] = await Promise.all([
    bundleOnce({ name: 'server', entryPoint: 'src/server/main.ts' }),
    keptModules(),
  ]);
  process.env.UMPIRE_TEST_BUILD = dirname(server);
  if (modules !== undefined) process.env.UMPIRE_TEST_MODULES = modules;
}
