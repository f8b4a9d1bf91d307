/** Simulates plans on all cores, and finds the source lines that each of them executes. */
import { projectRoot } from '../../src/build/installation.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import type { RunContext } from '../../src/harness/runner/context.ts';
import { type ObservedRun, observeRuns } from '../observed-runs.ts';
import { linesOf, type SourceLine } from './lines.ts';
import type { Covered } from './worker.ts';

export interface CodeCoverage {
  /** Code that nothing in the engine imports is not among these. */
  readonly lines: readonly SourceLine[];
  /** In the order of the plans. `executed` has an element for each of the lines. */
  readonly runs: readonly ObservedRun<Covered>[];
}

/** Needs the sources. Rejects when the context's signal aborts. */
export async function measureCoverage(
  plans: readonly Plan[],
  isWanted: (file: string) => boolean,
  context: RunContext,
): Promise<CodeCoverage> {
  const engineFile = await context.testbed.engineFile([]);
  const lines = linesOf(engineFile, projectRoot, isWanted);
  const offsets = Uint32Array.from(lines, ({ offset }) => offset);
  const entryPoint = 'tools/coverage/worker.ts';
  const observer = { name: 'coverage', entryPoint, data: { engineFile, offsets } };
  return { lines, runs: await observeRuns<Covered>(plans, observer, context) };
}

export interface FileCoverage {
  readonly file: string;
  readonly lines: number;
  readonly missed: number;
  /** The first and last line of each stretch that no run executed. */
  readonly gaps: readonly (readonly [number, number])[];
}

/** The file with the most missed lines comes first. */
export function coverageByFile({ lines, runs }: CodeCoverage): FileCoverage[] {
  const marked = lines
    .map((line, index) => ({ ...line, isMissed: runs.every((run) => run.executed?.[index] !== 1) }))
    .sort((a, b) => a.line - b.line);
  return [...new Set(lines.map(({ file }) => file))]
    .map((file) => {
      const own = marked.filter((line) => line.file === file);
      const gaps: [number, number][] = [];
      for (const [index, { line, isMissed }] of own.entries()) {
        if (!isMissed) continue;
        const open = own[index - 1]?.isMissed === true ? gaps.pop() : undefined;
        gaps.push([open?.[0] ?? line, line]);
      }
      return { file, lines: own.length, missed: own.filter((one) => one.isMissed).length, gaps };
    })
    .sort((a, b) => b.missed - a.missed || (a.file < b.file ? -1 : 1));
}
