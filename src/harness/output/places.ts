/**
 * Finds the lines of source that a stack trace names.
 * `error-stack-parser-es` reads only the frames of JavaScript, but these lines also come from Python.
 */
import { isAbsolute, join, sep } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { bundleFolder, projectRoot } from '../../build/installation.ts';
import { originalOf, pathOf } from '../../build/source-maps.ts';
import { PYTHON_FRAME } from './python-traceback.ts';

export interface Place {
  readonly file: string;
  /** Counted from 1. */
  readonly line: number;
}

/** A frame of JavaScript, or the place of an assertion. */
const FRAME = /^\s*at (?:async )?(?:.*? \((?=.*\)(?: \{)?$))?(.+?):(\d+)(?::(\d+))?\)?(?: \{)?$/;
const OWN = (bundleFolder ?? join(projectRoot, 'src')) + sep;
const OWN_LIBRARY = /node_modules[\\/](dockerode|docker-modem|testcontainers)[\\/]/;

/** The innermost place comes first. Those inside Node.js and Umpire are left out. */
export function placesIn(lines: readonly string[]): Place[] {
  const matching = (pattern: RegExp): Place[] =>
    lines.flatMap((text) => {
      const [, file = '', line, column = 1] = pattern.exec(text) ?? [];
      if (line === undefined || file.startsWith('node:') || pathOf(file).startsWith(OWN)) return [];
      const place = { file: pathOf(file), line: Number(line) };
      // The loader has already led the places in TypeScript to their sources.
      const mayHaveMap = /\.[cm]?js$/.test(place.file) && isAbsolute(place.file);
      const original = mayHaveMap && originalOf({ ...place, column: Number(column) });
      return original ? { file: original.file, line: original.line } : place;
    });
  return [...matching(FRAME), ...matching(PYTHON_FRAME).reverse()];
}

/** Describes an error that has reached the event loop of the harness. It blames the client only if the stack shows its code. */
export function describeUnhandled(error: unknown): string {
  const text = error instanceof Error ? (error.stack ?? error.message) : messageOf(error);
  const files = text
    .split('\n')
    .flatMap((line) => FRAME.exec(line)?.[1] ?? [])
    .filter((file) => !file.startsWith('node:'));
  const isOwn = (file: string): boolean => pathOf(file).startsWith(OWN) || OWN_LIBRARY.test(file);
  const remedy = "for example by client.on('error', …)";
  if (files.length > 0 && !files.some(isOwn))
    return `the client does not handle an error, ${remedy}: ${text}`;
  if (files.length > 0 && files.every(isOwn))
    return `Umpire's own code has thrown an error; please report it: ${text}`;
  return `an error was not handled, and its stack does not show whose it is. If it is the client's, handle it, ${remedy}. Otherwise please report it: ${text}`;
}
