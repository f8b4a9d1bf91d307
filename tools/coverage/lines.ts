/** The source lines of a bundle, and which of them V8's block coverage reports as executed. */
import { readFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { eachMapping, TraceMap } from '@jridgewell/trace-mapping';

/** A line counts as executed when its first token is. */
export interface SourceLine {
  /** Below the root, with `/`. */
  readonly file: string;
  readonly line: number;
  /** The place of its first token in the bundle. */
  readonly offset: number;
}

const INLINE_MAP = '//# sourceMappingURL=data:application/json;base64,';
const WITHOUT_CODE = /^\s*(\/\/|\/?\*|[\])};,\s]*$)/;

/** Returns the lines with code of the files that `isWanted` accepts, in the order of the bundle. */
export function linesOf(
  bundleFile: string,
  root: string,
  isWanted: (file: string) => boolean,
): SourceLine[] {
  const text = readFileSync(bundleFile, 'utf8');
  const encoded = text.slice(text.lastIndexOf(INLINE_MAP) + INLINE_MAP.length);
  const map = new TraceMap(Buffer.from(encoded, 'base64').toString());
  const starts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  const sources = new Map<string, { file: string; unseen: Set<number> }>();
  for (const source of map.resolvedSources) {
    const path = fileURLToPath(new URL(source, pathToFileURL(bundleFile)));
    const file = relative(root, path).split(sep).join('/');
    if (!isWanted(file)) continue;
    const numbers = readFileSync(path, 'utf8')
      .split('\n')
      .flatMap((line, index) => (WITHOUT_CODE.test(line) ? [] : [index + 1]));
    sources.set(source, { file, unseen: new Set(numbers) });
  }
  const lines: SourceLine[] = [];
  eachMapping(map, ({ source, originalLine, generatedLine, generatedColumn }) => {
    const own = source === null ? undefined : sources.get(source);
    if (own === undefined || originalLine === null) return;
    const offset = (starts[generatedLine - 1] as number) + generatedColumn;
    if (/\S/.test(text.charAt(offset)) && own.unseen.delete(originalLine)) {
      lines.push({ file: own.file, line: originalLine, offset });
    }
  });
  return lines;
}

/** Returns 1 for each of the ascending `offsets` that was executed, and 0 for the others. */
export function executedAt(
  offsets: Uint32Array,
  functions: readonly Profiler.FunctionCoverage[],
): Uint8Array {
  const executed = new Uint8Array(offsets.length);
  // Ranges nest, and the innermost one decides.
  const ranges = functions
    .flatMap((one) => one.ranges)
    .sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  for (const { startOffset, endOffset, count } of ranges) {
    executed.fill(
      Math.min(1, count),
      firstFrom(offsets, startOffset),
      firstFrom(offsets, endOffset),
    );
  }
  return executed;
}

function firstFrom(offsets: Uint32Array, offset: number): number {
  let [low, high] = [0, offsets.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((offsets[middle] as number) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}
