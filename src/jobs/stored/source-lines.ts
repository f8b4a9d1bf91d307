/** Reads the lines of source at which a crash, an error or a broken assertion happened, so that the report can show them later. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { shortened } from '../../base/plain-text.ts';
import type { SourceLines } from '../../harness/interfaces/result.ts';
import { type Place, placesIn } from '../../harness/output/places.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import { shownPath } from '../summary/host.ts';
import { tracesOf } from './failure-traces.ts';

/** So many lines are kept on each side. */
const CONTEXT = 3;
const LINE_LENGTH = 200;
const FILE_BYTES_MAX = 20e6;
const OF_PACKAGE =
  /[\\/](node_modules|site-packages|lib[\\/]python3\.\d+t?)[\\/]|^\/usr\/(local\/)?lib\//;

/** The innermost line, and if that is in a package, the user's line that led there. */
export function sourcesOf(run: FinishedRun): SourceLines[] {
  const { plan, result } = run;
  if (plan.file === undefined) return [];
  const folder = dirname(resolve(plan.file));
  let inPackage: SourceLines[] | undefined;
  for (const { frames, time, error } of tracesOf(run)) {
    const found = placesIn(frames).flatMap((place) => {
      const file = locate(place.file, folder, result.world);
      return (file && linesAt({ ...place, file }, time)) || [];
    });
    const own = found.find(({ file }) => !OF_PACKAGE.test(`/${file}`));
    const shown = found
      .filter((one, index) => index === 0 || one === own)
      .map((one, index) => (index === 0 && error !== undefined ? { ...one, error } : one));
    if (own !== undefined) return shown;
    inPackage ??= shown;
  }
  return inPackage ?? [];
}

/** Only files of the user's project and of its packages are read. In a container the same file has another path. */
function locate(path: string, folder: string, world: string): string | undefined {
  if (world !== 'container' && isAbsolute(path)) {
    const isInside = [folder, process.cwd()].some((root) => !relative(root, path).startsWith('..'));
    return isInside || path.includes('node_modules') ? path : undefined;
  }
  const parts = path.split('/');
  if (OF_PACKAGE.test(path) || parts.includes('..')) return undefined;
  return parts.map((_, index) => join(folder, ...parts.slice(index))).find(isReadable);
}

function isReadable(file: string): boolean {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size < FILE_BYTES_MAX;
  } catch {
    return false;
  }
}

function linesAt({ file, line }: Place, time: number): SourceLines | undefined {
  let all: string[];
  try {
    all = isReadable(file) ? readFileSync(file, 'utf8').trimEnd().split(/\r?\n/) : [];
  } catch {
    // The message of the finding still names the file and the line.
    return undefined;
  }
  if (line < 1 || line > all.length) return undefined;
  const first = Math.max(1, line - CONTEXT);
  const lines = all.slice(first - 1, line + CONTEXT).map((one) => shortened(one, LINE_LENGTH));
  return { file: shownPath(file), line, time, first, lines };
}
