/**
 * Where this code runs from: a clone of the project, whose sources run as they are, or the built package, whose
 * modules lie side by side in `dist` (tools/scripts/build.ts).
 */
import { readFileSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));

export const isBuilt = basename(here) === 'dist';

/** The folder of package.json. */
export const projectRoot = isBuilt ? dirname(here) : join(here, '../..');

/** The folder of the bundles, if this code runs from one: `dist`, or the one that a clone keeps (modules.ts). */
export const bundleFolder = import.meta.filename?.endsWith('.js') ? import.meta.dirname : undefined;

const ownFolders = [bundleFolder ?? 'src', ...(bundleFolder ? [] : ['spec', 'workloads'])].map(
  (folder) => resolve(projectRoot, folder) + sep,
);

/** True for the path of a file from which this copy of Umpire runs. */
export const isOwnFile = (file: string): boolean =>
  ownFolders.some((folder) => file.startsWith(folder));

export function readVersion(): string {
  const manifest = readFileSync(join(projectRoot, 'package.json'), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}

/** The commands that have a script of their own in package.json. That of `run` is called `jepsen`. */
const WITH_SCRIPT =
  /^(run|replay|shrink|check|zoo|tolerance|spec|claims|evidence|serve|list|doctor)$/;

/** A command line that works for the reader: `npm run replay -- store/latest`, or `npx umpire replay …`. */
export function commandLine(command: string, options = ''): string {
  if (isBuilt) return `npx umpire ${command} ${options}`.trimEnd();
  if (!WITH_SCRIPT.test(command)) {
    return `npm run umpire -- ${command} ${options}`.trimEnd();
  }
  const script = command === 'run' ? 'jepsen' : command;
  return options === '' ? `npm run ${script}` : `npm run ${script} -- ${options}`;
}

/** Shows the help of a command such as `server start`; without a command, of the whole program. */
export function helpLine(path: readonly string[] = []): string {
  const [name, ...rest] = path;
  if (isBuilt) return ['npx umpire', ...path, '--help'].join(' ');
  if (name === undefined || name === 'run') {
    return ['npm run jepsen --', ...path, '--help'].join(' ');
  }
  return commandLine(name, [...rest, '--help'].join(' '));
}
