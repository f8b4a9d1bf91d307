/**
 * Runs a test file from a test runner. `umpire test` runs in a process of its own, because namespaces need a new process,
 * and the fake timers and mocks of the runner must not reach the harness.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { required } from '../../base/assert.ts';
import { plainLines } from '../../base/plain-text.ts';
import { isBuilt, projectRoot } from '../../build/installation.ts';
import type { Verdict } from '../../checker/verdict.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { NAMED_VARIABLES } from '../../harness/support/node-variables.ts';

/** The options of `umpire test`, in camel case. Times have a unit, as in `'20s'`. They replace the file's own options. */
export interface TestFileOptions {
  readonly world?: 'simulation' | 'process' | 'namespace' | 'container';
  /**
   * The folder `regression` of a shrunk run, or another stored run or `plan.json`. It runs in place of drawn plans. Of the other options, only `world`, `times`, `out` and `verbose` go
   * with it.
   */
  readonly plan?: string | URL;
  /** With `plan`: the number of runs on real nodes. Default: as for `umpire replay`. */
  readonly times?: number;
  readonly workload?: string | readonly string[];
  readonly nemesis?: string | readonly string[];
  readonly without?: string | readonly string[];
  readonly nodes?: number;
  readonly concurrency?: number;
  /** Default: that of `umpire test`, which is `'90s'` and has time for all phases. `'10s'` is a quick look. */
  readonly timeLimit?: string;
  readonly seed?: string;
  readonly runs?: number;
  readonly budget?: string;
  readonly shard?: string;
  readonly twice?: number | string;
  readonly failFast?: boolean;
  /** The time for shrinking a simulated violation. Default: `'15s'`. `'0'` turns that off. */
  readonly shrinkBudget?: string;
  /** The error of a failed run has all its reasons, and not only the first ones. */
  readonly verbose?: boolean;
  readonly failoverTime?: string;
  readonly faultLength?: string;
  readonly nemesisInterval?: string;
  /** For a cluster that runs already: its addresses, and the commands of its faults. */
  readonly connect?: string | readonly string[];
  readonly path?: string;
  readonly kill?: string;
  readonly start?: string;
  readonly pause?: string;
  readonly resume?: string;
  /** The folder for results. Default: `store`. */
  readonly out?: string;
  /** Further environment variables for the test file and its nodes. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Ends the run and its nodes, as Ctrl-C does. */
  readonly signal?: AbortSignal;
}

/** The outcome of `runTestFile`. The error of a run that did not pass has these members too. */
export interface TestFileResult {
  readonly verdict: Verdict;
  readonly sentence: string;
  readonly seed: string;
  /** The absolute path of `report.html`. */
  readonly report: string;
}

/** The last line of `--json`. */
interface Summary extends Omit<TestFileResult, 'report'> {
  readonly reasons: readonly string[];
  readonly violated?: readonly string[];
  readonly needs?: readonly string[];
  readonly queries?: readonly string[];
  readonly paths: { readonly report?: string; readonly result: string };
}

const REASONS_MAX = 3;
const OUTPUT_MAX = 4_000_000;
const COMPLAINT_MAX = 4000;

/**
 * Runs a test file in any world. It rejects unless the verdict is a pass, with the verdict's sentence and the report's path.
 *
 * @example
 * ```ts
 * import { runTestFile } from 'umpire/harness';
 * await runTestFile('umpire.ts', { nemesis: 'kill', timeLimit: '5s' });
 * ```
 */
export async function runTestFile(
  file: string | URL,
  { environment, signal, plan, ...options }: TestFileOptions = {},
): Promise<TestFileResult> {
  signal?.throwIfAborted();
  const cwd = process.cwd();
  const path = pathOf(file);
  const child = spawn(
    process.execPath,
    [
      join(projectRoot, isBuilt ? 'dist/umpire.js' : 'tools/scripts/start.js'),
      ...(plan === undefined ? ['test'] : ['replay', pathOf(plan)]),
      path,
      '--json',
      '--quiet',
      ...flagsOf(options),
    ],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
      // The test runner reports to GitHub itself.
      env: {
        ...process.env,
        GITHUB_ACTIONS: undefined,
        GITHUB_STEP_SUMMARY: undefined,
        ...environment,
        [NAMED_VARIABLES]: Object.keys(environment ?? {}).join(),
      },
    },
  );
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => {
      output[name] = (output[name] + text).slice(-OUTPUT_MAX);
    });
  }
  const interrupt = (): void => void child.kill('SIGTERM');
  signal?.addEventListener('abort', interrupt);
  process.on('exit', interrupt);
  await once(child, 'close').finally(() => {
    signal?.removeEventListener('abort', interrupt);
    process.off('exit', interrupt);
  });
  for (const warning of output.stderr.match(/^Warning: .*\n/gm) ?? [])
    process.stderr.write(warning);
  const summary = summaryIn(output.stdout);
  if (summary === undefined || (summary.verdict === 'pass' && child.exitCode !== 0)) {
    const end = child.signalCode ?? `exit code ${child.exitCode}`;
    throw new Error(
      `The test of ${path} exited without a verdict (${end}).\n${output.stderr.trim().slice(-COMPLAINT_MAX)}`,
    );
  }
  const { verdict, sentence, seed, paths } = summary;
  const result: TestFileResult = {
    verdict,
    sentence,
    seed,
    report: resolve(cwd, required(paths.report, 'the path of the report')),
  };
  if (verdict === 'pass') return result;
  const title = verdict.toUpperCase().replace('-', ' ');
  const reasons = summary.reasons.filter((reason) => !sentence.includes(reason));
  const { replay } = JSON.parse(readFileSync(resolve(cwd, paths.result), 'utf8')) as RunResult;
  const lines = [
    `${title}  ${sentence}`,
    ...reasons.slice(0, options.verbose ? Infinity : REASONS_MAX).map((reason) => `  · ${reason}`),
    ...row('broken', summary.violated),
    ...row('needs', summary.needs),
    ...row('queries', summary.queries),
    `report  ${result.report}`,
    `seed    ${seed}`,
    ...replay.slice(0, 1).map((command) => `replay  ${command}`),
  ];
  throw Object.assign(new Error(plainLines(lines.join('\n'))), result);
}

const row = (label: string, lines: readonly string[] = []): string[] =>
  lines.map((line, index) => `${(index === 0 ? label : '').padEnd(7)} ${line}`);

const pathOf = (file: string | URL): string =>
  String(file).startsWith('file:') ? fileURLToPath(String(file)) : resolve(String(file));

/** The command line has the table of the options, and refuses a name that it lacks. */
function flagsOf(
  options: Omit<TestFileOptions, 'environment' | 'signal' | 'plan'>,
): readonly string[] {
  return Object.entries(options)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => [name.replace(/[A-Z]/g, '-$&').toLowerCase(), value])
    .map(([flag, value]) => (value === true ? `--${flag}` : `--${flag}=${String(value)}`));
}

/** The test file may print lines of its own. */
function summaryIn(output: string): Summary | undefined {
  for (const line of (output.match(/\{"verdict":[^\n]*/g) ?? []).reverse()) {
    try {
      const summary = JSON.parse(line) as Summary;
      if (summary.paths?.report !== undefined) return summary;
    } catch {
      // It is a line of the test file.
    }
  }
  return undefined;
}
