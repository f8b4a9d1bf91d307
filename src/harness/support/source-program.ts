/** Finds a helper program of Umpire. Its source is listed in `moduleSources`. */
import { basename, join } from 'node:path';
import { bundleFolder, projectRoot } from '../../build/installation.ts';

/** The arguments with which `node` runs it. `path` begins below `src`, and has no ending. */
export const sourceProgram = (path: string): readonly string[] => [
  bundleFolder === undefined
    ? join(projectRoot, `src/${path}.ts`)
    : join(bundleFolder, `${basename(path)}.js`),
];
