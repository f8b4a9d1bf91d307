/** `umpire coverage`: the lines of the cores that no simulated plan of the main job executes. */

import { counted, formatCount } from '../../src/base/counted.ts';
import { commandLine } from '../../src/build/installation.ts';
import { runAndPrintJob } from '../../src/cli/commands/run/job-command.ts';
import { parseCount } from '../../src/cli/shared/arguments.ts';
import {
  onlyRunOptions,
  parseRunOptions,
  type RunOptions,
} from '../../src/cli/shared/run-options.ts';
import type { Shell } from '../../src/cli/shared/shell.ts';
import { withOwnServers } from '../../src/cli/shared/systems.ts';
import { ExitCode } from '../../src/harness/interfaces/result.ts';
import { createRunDirectory } from '../../src/harness/store/store.ts';
import { shownPath } from '../../src/jobs/summary/host.ts';
import { defaultPlans } from '../../src/main-job/list/default-plans.ts';
import { CORES } from '../../src/systems/zookeeper/source-folders.ts';
import {
  type CodeCoverage,
  coverageByFile,
  type ExecutedLines,
  type FileCoverage,
  measureCoverage,
  measuringTestbed,
} from './measure.ts';

export interface CoverageOptions
  extends Pick<RunOptions, 'seed' | 'runs' | 'workload' | 'nemesis'> {
  readonly maxMissed?: string;
  readonly full?: boolean;
}

interface Measured {
  readonly coverage: ExecutedLines;
  /** The number of simulated runs. */
  readonly runs: number;
  /** Prints what is left to say about the runs, and returns their exit code. */
  finish(): number;
}

/** These files only word the answers to operators' commands. */
const STATUS_TEXTS = [
  'src/server/core/monitoring/status-texts.ts',
  'src/server/core/monitoring/monitor-values.ts',
];
/** All plans and their results are held in memory. */
const RUNS_MAX = 5000;

function isCounted(file: string): boolean {
  return CORES.some((core) => file.startsWith(core)) && !STATUS_TEXTS.includes(file);
}

export async function coverageCommand(options: CoverageOptions, shell: Shell): Promise<number> {
  const maxMissed =
    options.maxMissed === undefined
      ? Number.POSITIVE_INFINITY
      : parseCount(options.maxMissed, '--max-missed', 0, 1_000_000);
  if (options.runs !== undefined) parseCount(options.runs, '--runs', 1, RUNS_MAX);
  const { seed } = parseRunOptions(onlyRunOptions(options));
  const measure = options.full === true ? ofJob : ofPlans;
  // `--seed random` must be drawn only once.
  const { coverage, runs, finish } = await measure({ ...options, seed }, shell);

  const files = coverageByFile(coverage);
  for (const { file, missed, lines, gaps } of files.filter((one) => one.missed > 0)) {
    const places = gaps.map(([first, last]) => (first === last ? first : `${first}-${last}`));
    shell.print(`${`${missed} of ${lines}`.padStart(10)}  ${file}: ${places.join(', ')}`);
  }
  const { missed } = sumOf(files);
  shell.print(
    `\nThese ${formatCount(missed)} lines were never executed in ${counted(runs, 'run')} of seed ${seed}.`,
  );
  const folders = CORES.map((folder) => ({
    folder,
    ...sumOf(files.filter(({ file }) => file.startsWith(folder))),
  }));
  for (const { folder, lines, missed: own } of folders) {
    const percent = Math.floor((1000 * (lines - own)) / lines) / 10;
    shell.print(`${folder}  ${percent} % of ${formatCount(lines)} lines were executed`);
  }
  shell.printJson({ seed, runs, missed, folders, files });
  const exitCode = finish();
  if (exitCode !== ExitCode.pass || missed <= maxMissed) return exitCode;
  shell.print(
    `That is ${missed - maxMissed} more than the ${maxMissed} of --max-missed. Add a plan that reaches the new code.`,
  );
  return ExitCode['not-exercised'];
}

async function ofPlans(options: CoverageOptions, shell: Shell): Promise<Measured> {
  const request = parseRunOptions(onlyRunOptions(options));
  const context = await withOwnServers(shell);
  const { workloads } = await context.testbed.importEngine([]);
  const coverage = await measureCoverage(defaultPlans(request, workloads), isCounted, context);
  shell.progress.done();
  return { coverage, runs: coverage.runs.length, finish: () => reportFailedRuns(coverage, shell) };
}

async function ofJob(options: CoverageOptions, shell: Shell): Promise<Measured> {
  const given = { ...onlyRunOptions(options), full: true };
  const { testbed, coverage } = await measuringTestbed(
    isCounted,
    (await withOwnServers(shell)).testbed,
  );
  const { exitCode, results } = await runAndPrintJob(given, parseRunOptions(given), shell, testbed);
  const runs = results.filter(({ world }) => world === 'simulation').length;
  return { coverage, runs, finish: () => exitCode };
}

function sumOf(files: readonly FileCoverage[]): Pick<FileCoverage, 'lines' | 'missed'> {
  return {
    lines: files.reduce((sum, { lines }) => sum + lines, 0),
    missed: files.reduce((sum, { missed }) => sum + missed, 0),
  };
}

/** Stores the plans of the runs that failed, and returns the exit code of the first. */
function reportFailedRuns({ runs }: CodeCoverage, shell: Shell): number {
  const failed = runs.filter(({ result }) => !['pass', 'not-exercised'].includes(result.verdict));
  if (failed[0] === undefined) return ExitCode.pass;
  const directory = createRunDirectory(shell.options.out, 'coverage', Date.now());
  for (const { plan, result } of failed) {
    const name = `${plan.seed}.json`;
    directory.write(name, JSON.stringify(plan));
    shell.print(`✕ ${result.verdict}: ${result.sentence}`);
    shell.print(`  ${commandLine('replay', shownPath(directory.file(name)))}`);
  }
  return ExitCode[failed[0].result.verdict];
}
