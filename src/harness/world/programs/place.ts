/** Finds the line of the user's code that is running. */
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { bundleFolder } from '../../../build/installation.ts';

const OWN_FOLDER = bundleFolder ?? dirname(fileURLToPath(import.meta.url));
const OWN_FOLDERS = [pathToFileURL(OWN_FOLDER).href, OWN_FOLDER];

/** Set during work that an earlier callback asked for. */
let asker: Error | undefined;

/** Remembers the present stack. V8 formats it only if it is read. */
export function callSite(): Error {
  if (asker !== undefined) return asker;
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 50;
  const error = new Error('here');
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

export const deepStack = (): string => callSite().stack ?? '';

/** A refusal during `work` names the line of `site`. */
export function onBehalfOf<T>(site: Error | undefined, work: () => T): T {
  const before = asker;
  asker = site;
  try {
    return work();
  } finally {
    asker = before;
  }
}

/** `file:line`. For a line in a package, its caller outside of packages is added. */
export function placeInProgram(): string | undefined {
  // The frames below the event loop are those of the harness.
  const [ofGuest = ''] = deepStack().split('#enter');
  const places = Array.from(
    ofGuest.matchAll(/^ +at (?:.*? \((?=.*\)$))?(.+:\d+):\d+\)?$/gm),
    ([, place = '']) => place,
  ).filter((place) => !['node:', ...OWN_FOLDERS].some((start) => place.startsWith(start)));
  const [first] = places;
  const own = places.find((place) => !place.includes('node_modules'));
  return own === undefined || own === first ? first : `${first}, called from ${own}`;
}

/** True for an error that V8 has raised in the simulator's own code. The errors that Node would give there have codes. */
export function isOwnError(error: unknown): error is Error {
  if (!(error instanceof TypeError || error instanceof ReferenceError) || 'code' in error)
    return false;
  const [, place = ''] = /^ +at (?:.*? \()?(.+)$/m.exec(`${error.stack}`) ?? [];
  return OWN_FOLDERS.some((folder) => place.startsWith(folder));
}
