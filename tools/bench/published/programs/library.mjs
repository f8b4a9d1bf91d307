/** Loads the version under test. */
import { createRequire } from 'node:module';

export { setTimeout as sleep } from 'node:timers/promises';

/** The name of the version under test in package.json, or that of its conda environment. */
export const alias = process.env.PUBLISHED_LIBRARY;
if (!alias) throw new Error('Set PUBLISHED_LIBRARY to an alias, as tools/bench/published/README.md says.');

/** The `environment` of a node that loads it. */
export const environment = { PUBLISHED_LIBRARY: alias };

/** Whether the version under test belongs to this package. */
export const isLibrary = (name) => alias.startsWith(`${name}-`);

/** Whether the fixed version of a rebuilt application is under test. */
export const isFixed = alias === 'application-fixed';

/** The place where main.ts installs the libraries. */
export const folder = new URL('../../../../node_modules/.cache/published/', import.meta.url);

export const load = createRequire(folder);

/** The default export of the version under test, whether it is CommonJS or an ES module. */
export const loadDefault = () => load(alias).default ?? load(alias);

/** The entry of a table for the package of the version under test. */
export const ofLibrary = (table) => Object.entries(table).find(([name]) => isLibrary(name))?.[1];

export const log = (error) => console.log(`error: ${error?.message}`);
