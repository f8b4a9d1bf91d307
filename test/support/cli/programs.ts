/** Arguments for `node` that start this project's programs: from the bundles of setup/build.ts, or else from the sources. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { projectRoot } from '../../../src/build/installation.ts';

const { UMPIRE_TEST_BUILD: built, UMPIRE_TEST_MODULES: modules } = process.env;
const loader = pathToFileURL(join(projectRoot, 'test/support/setup/loader.mjs')).href;

/** The path of a TypeScript file follows. */
export const typeScriptArguments = ['--import', loader];

export const commandLineArguments = [
  modules === undefined ? join(projectRoot, 'tools/scripts/start.js') : join(modules, 'umpire.js'),
];

export const serverArguments =
  built === undefined
    ? [...typeScriptArguments, join(projectRoot, 'src/server/main.ts')]
    : [join(built, 'server.mjs')];
