/** Finds the lines of source that a stack trace names. */
import { fileURLToPath } from 'node:url';

export interface Place {
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
}

/** A frame of JavaScript or of an assertion, and one of Go. */
const FRAME = /^\s*at (?:async )?(?:.*? \()?(.+?):(\d+)(?::\d+)?\)?(?: \{)?$|^\t(\S+\.go):(\d+)/;
const PYTHON_FRAME = /^\s+File "(.+)", line (\d+)/;

/** The innermost place comes first. Those inside Node.js are left out. */
export function placesIn(lines: readonly string[]): Place[] {
  const matching = (pattern: RegExp): Place[] =>
    lines.flatMap((text) => {
      const [file = '', line] = pattern.exec(text)?.slice(1).filter(Boolean) ?? [];
      if (line === undefined || file.startsWith('node:')) return [];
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
