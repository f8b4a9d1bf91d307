/** Finds the lines of source that a stack trace names. */
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleFolder, projectRoot } from '../../build/installation.ts';

export interface Place {
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
}

/** A frame of JavaScript, or the place of an assertion. */
const FRAME = /^\s*at (?:async )?(?:.*? \()?(.+?):(\d+)(?::\d+)?\)?(?: \{)?$/;
const OWN = (bundleFolder ?? join(projectRoot, 'src')) + sep;
const PYTHON_FRAME = /^\s+File "(.+)", line (\d+)/;

/** The innermost place comes first. Those inside Node.js and Umpire are left out. */
export function placesIn(lines: readonly string[]): Place[] {
  const matching = (pattern: RegExp): Place[] =>
    lines.flatMap((text) => {
      const [, file = '', line] = pattern.exec(text) ?? [];
      if (line === undefined || file.startsWith('node:') || pathOf(file).startsWith(OWN)) return [];
      return { file: pathOf(file), line: Number(line) };
    });
  return [...matching(FRAME), ...matching(PYTHON_FRAME).reverse()];
}

function pathOf(file: string): string {
  try {
    return fileURLToPath(file);
  } catch {
    return file;
  }
}
