/** The libraries that are not part of the bundles, because a simulated run loads them when it needs them. The package has each as one file. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { isBuilt, projectRoot } from './installation.ts';

export const SEPARATE_LIBRARIES = ['mongodb', 'mysql2/promise'] as const;

export type SeparateLibrary = (typeof SEPARATE_LIBRARIES)[number];

export const builtLibrary = (name: SeparateLibrary): string => `dist/libraries/${name}.cjs`;

export const fileOfLibrary = (name: SeparateLibrary): string =>
  isBuilt
    ? join(projectRoot, builtLibrary(name))
    : createRequire(join(projectRoot, 'package.json')).resolve(name);
