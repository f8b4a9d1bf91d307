/** Facts about this host, as results and messages show them. */
import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { readVersion } from '../../build/installation.ts';

/** Short paths where the working directory is above them. */
export function shownPath(path: string): string {
  const short = relative(process.cwd(), path);
  return short === '' || short.startsWith('..') ? path : short;
}

export function describeEnvironment(): Record<string, string> {
  return {
    umpire: readVersion(),
    'node version': process.version,
    platform: `${process.platform} ${process.arch}, ${availableParallelism()} cores`,
  };
}
