/** Shared by all commands: output, progress, the directory for results, Ctrl-C, and facts about this host. */

import { spawnSync } from 'node:child_process';
import { printable, withoutCommands } from '../../base/plain-text.ts';
import { isBuilt, projectRoot, readVersion } from '../../build/installation.ts';
import { jsonText } from '../../checker/history/values.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';
import type { JobHost, TriageOptions } from '../../jobs/tasks/job-context.ts';
import { parseDuration } from './arguments.ts';
import { ProgressDisplay } from './output/progress.ts';
import { Screen } from './output/screen.ts';

/** The terminal sends Ctrl-C to all processes, and on a busy machine `tsx` passes it on once more. */
const REPEATED_SIGNAL_MS = 500;

/** The options that say what a job does about its failures. */
export interface TriageFlags {
  readonly failFast?: boolean;
  readonly shrinkBudget?: string;
}

export interface GlobalOptions extends TriageFlags {
  readonly out: string;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose?: boolean;
}

export class Shell implements JobHost {
  readonly options: GlobalOptions;
  readonly progress: ProgressDisplay;
  readonly triage: TriageOptions;
  /** Aborted by the first Ctrl-C; the second one ends the process at once. */
  readonly signal: AbortSignal;
  readonly #controller = new AbortController();
  #interruptedMs = 0;
  readonly #onInterrupt = (): void => {
    if (this.#controller.signal.aborted) {
      const isRepeated = performance.now() - this.#interruptedMs < REPEATED_SIGNAL_MS;
      if (!isRepeated) process.exit(ExitCode.interrupted);
      return;
    }
    this.#interruptedMs = performance.now();
    this.progress.line('Interrupted: stopping. Press Ctrl-C again to quit at once.');
    this.#controller.abort();
  };

  constructor(options: GlobalOptions) {
    this.options = options;
    this.triage = triageOf(options);
    this.progress = new ProgressDisplay(options);
    this.signal = this.#controller.signal;
    process.on('SIGINT', this.#onInterrupt);
    process.on('SIGTERM', this.#onInterrupt);
  }

  get out(): string {
    return this.options.out;
  }

  /** The commit of the sources, `-dirty` where they were changed; null without git and in the built package. */
  get commit(): string | null {
    if (commit === undefined) commit = readCommit();
    return commit;
  }

  /** For people: to standard output, or to standard error where that belongs to `--json`. */
  print(text: string): void {
    this.#write(new Screen(this.#stream).format(text));
  }

  /** Prints data that the user asked for, without shortening or breaking long lines. */
  printWhole(text: string): void {
    this.#write(printable(text));
  }

  get #stream(): NodeJS.WriteStream {
    return this.options.json ? process.stderr : process.stdout;
  }

  /** The bar is removed first, because both streams may share one terminal. */
  #write(text: string): void {
    if (this.options.quiet) return;
    this.progress.done();
    this.#stream.write(`${text}\n`);
  }

  /** The one last line of `--json`. */
  printJson(value: unknown): void {
    if (this.options.json) process.stdout.write(`${withoutCommands(jsonText(value))}\n`);
  }

  close(): void {
    this.progress.done();
    process.off('SIGINT', this.#onInterrupt);
    process.off('SIGTERM', this.#onInterrupt);
  }
}

function triageOf({ failFast, shrinkBudget }: TriageFlags): TriageOptions {
  if (shrinkBudget === undefined) return { failsFast: failFast };
  const isOff = /^0(ms|s|m|h)?$/.test(shrinkBudget);
  return {
    failsFast: failFast,
    shrinkMs: isOff ? 0 : parseDuration(shrinkBudget, '--shrink-budget'),
  };
}

export { readVersion };

let commit: string | null | undefined;

function readCommit(): string | null {
  if (isBuilt) return null;
  const { status, stdout } = spawnSync(
    'git',
    ['describe', '--always', '--dirty', '--abbrev=12', '--exclude=*'],
    { cwd: projectRoot, encoding: 'utf8', timeout: 3_000, stdio: ['ignore', 'pipe', 'ignore'] },
  );
  return status === 0 ? stdout.trim() : null;
}
