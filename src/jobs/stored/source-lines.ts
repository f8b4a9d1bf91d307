/** Reads the lines of source at which a crash or a broken assertion happened, so that the report can show them later. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { shortened } from '../../base/plain-text.ts';
import { violationsIn } from '../../checker/findings.ts';
import type { SourceLines } from '../../harness/interfaces/result.ts';
import { type Place, placesIn } from '../../harness/output/places.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import { shownPath } from '../summary/host.ts';

/** So many lines are kept on each side. */
const CONTEXT = 3;
const LINE_LENGTH = 200;
const FILE_BYTES_MAX = 20e6;
/** The trace of a real node's crash is among its last lines. */
const LAST_LINES = 60;
const OF_PACKAGE = /[\\/](node_modules|site-packages)[\\/]|^\/usr\/(local\/)?lib\//;

/** The innermost line, and if that is in a package, the user's line that led there. */
export function sourcesOf({ plan, result, recording }: FinishedRun): SourceLines[] {
  const [{ anomaly } = { anomaly: undefined }] = violationsIn(result.checks);
  if (plan.file === undefined || anomaly?.time === undefined) return [];
  const { time, kind, nodes, story } = anomaly;
  const printed = (recording.output ?? []).filter(
    (one) => one.node === nodes?.[0] && one.time <= time,
  );
  const trace =
    story ?? (kind === 'server-crashed' ? lastTrace(printed.map(({ text }) => text)) : []);
  const found = placesIn(trace).flatMap((place) => {
    const file = locate(place.file, dirname(resolve(plan.file as string)), result.world);
    return (file && linesAt({ ...place, file }, time)) || [];
  });
  const own = found.find(({ file }) => !OF_PACKAGE.test(`/${file}`));
  return found.filter((one, index) => index === 0 || one === own);
}

/** The last indented lines that have a frame among them. */
function lastTrace(output: readonly string[]): readonly string[] {
  const lines = output.slice(-LAST_LINES);
  const end = lines.findLastIndex((line) => /^\s+(at |File ")/.test(line)) + 1;
  return lines.slice(lines.slice(0, end).findLastIndex((line) => !/^\s/.test(line)) + 1, end);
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
