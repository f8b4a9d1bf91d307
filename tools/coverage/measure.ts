/** Simulates plans on all cores, and finds the source lines that each of them executes. */
import { setEnvironmentData } from 'node:worker_threads';
import { projectRoot } from '../../src/build/installation.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { bundleOnce } from '../../src/harness/support/bundles.ts';
import type { Engine } from '../../src/jobs/engine/engine.ts';
import type { RunContext } from '../../src/jobs/engine/run-context.ts';
import type { Testbed } from '../../src/jobs/engine/testbed.ts';
import { type ObservedRun, observeRuns } from '../observed-runs.ts';
import { linesOf, type SourceLine } from './lines.ts';
import type { CoverageData, Covered } from './worker.ts';

export interface ExecutedLines {
  /** Code that nothing in the engine imports is not among these. */
  readonly lines: readonly SourceLine[];
  /** `executed` has an element for each of the lines. */
  readonly runs: readonly Partial<Covered>[];
}

export interface CodeCoverage extends ExecutedLines {
  /** In the order of the plans. */
  readonly runs: readonly ObservedRun<Covered>[];
}

const WORKER = { name: 'coverage', entryPoint: 'tools/coverage/worker.ts' };

/** Needs the sources. Rejects when the context's signal aborts. */
export async function measureCoverage(
  plans: readonly Plan[],
  isWanted: (file: string) => boolean,
  context: RunContext,
): Promise<CodeCoverage> {
  const { lines } = await prepareWorkers(isWanted, context.testbed);
  return { lines, runs: await observeRuns<Covered>(plans, { ...WORKER, data: {} }, context) };
}

/** Returns a testbed whose simulations without planted bugs are measured. They all count as the one run of `coverage`. */
export async function measuringTestbed<E extends Engine>(
  isWanted: (file: string) => boolean,
  testbed: Testbed<E>,
): Promise<{ readonly testbed: Testbed<E>; readonly coverage: ExecutedLines }> {
  const { lines, ofAll } = await prepareWorkers(isWanted, testbed);
  const engineFile = (zoo: readonly string[]): Promise<string> =>
    zoo.length === 0 ? bundleOnce(WORKER) : testbed.engineFile(zoo);
  return { testbed: { ...testbed, engineFile }, coverage: { lines, runs: [{ executed: ofAll }] } };
}

async function prepareWorkers(
  isWanted: (file: string) => boolean,
  testbed: Testbed,
): Promise<{ readonly lines: readonly SourceLine[]; readonly ofAll: Uint8Array }> {
  const engineFile = await testbed.engineFile([]);
  const lines = linesOf(engineFile, projectRoot, isWanted);
  const offsets = Uint32Array.from(lines, ({ offset }) => offset);
  const ofAll = new Uint8Array(new SharedArrayBuffer(lines.length));
  setEnvironmentData('coverage', { engineFile, offsets, ofAll } satisfies CoverageData);
  return { lines, ofAll };
}

export interface FileCoverage {
  readonly file: string;
  readonly lines: number;
  readonly missed: number;
  /** The first and last line of each stretch that no run executed. */
  readonly gaps: readonly (readonly [number, number])[];
}

/** The file with the most missed lines comes first. */
export function coverageByFile({ lines, runs }: ExecutedLines): FileCoverage[] {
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
