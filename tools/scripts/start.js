/**
 * Starts the command line of a clone. A kept bundle loads many times faster than the sources. Where none can be kept, tsx runs
 * the sources. This file is JavaScript, because the module hooks of tsx would slow down the bundle too.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { require } from 'tsx/cjs/api';

// A crash must not end with 1, the code of a violation. The command line has a guard of its own.
const crashed = () => {
  process.exitCode = 5;
};
process.on('exit', crashed);
// `umpire` alone prints its help, but `npm run jepsen` alone is the main job.
if (process.argv.length === 2 && process.env.npm_lifecycle_event === 'jepsen')
  process.argv.push('run');
const folder = await require('../../src/build/modules.ts', import.meta.url).keptModules();
process.off('exit', crashed);
if (folder === undefined) {
  (await import('tsx/esm/api')).register();
  await import('../../src/cli/main.ts');
} else await import(pathToFileURL(join(folder, 'umpire.js')).href);
