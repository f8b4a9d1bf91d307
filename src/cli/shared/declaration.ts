/** The parts that the declarations of commands share. A declaration loads the code of its command on use. */
import type { Command } from 'commander';
import { DEFAULT_STORE, LATEST } from './defaults.ts';
import { addOnUse } from './lazy-options.ts';
import type { Shell, TriageFlags } from './shell.ts';

export interface OutputOptions extends TriageFlags {
  readonly out?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
}

/** Runs the work of a command in a shell, and keeps its exit code. */
export type Act = (
  work: (shell: Shell) => Promise<number> | number,
  options: OutputOptions,
) => Promise<void>;

/** Adds the options that choose where and how a command reports. */
export function output(command: Command): Command {
  return command
    .option('--out <directory>', 'directory in which runs are stored', DEFAULT_STORE)
    .option('--json', 'print one line of JSON at the end')
    .option('--quiet', 'print only errors');
}

export const shrinkBudgetOption = [
  '--shrink-budget <duration>',
  'time limit for shrinking the first simulated failure of each property; 0 disables shrinking; default: 15s, or four times the length of a single run; 5s with --fail-fast; 0 for a single run without a test file',
] as const;

const verboseOption = [
  '--verbose',
  'also print details that normally appear only in the report',
] as const;

/** Adds the options that say what a command with many runs does about failures, and how much it prints. */
export function triage(command: Command): Command {
  return command
    .option('--fail-fast', 'stop at the first failure')
    .option(...shrinkBudgetOption)
    .option(...verboseOption);
}

/** Adds the arguments of a command that takes a stored run or a seed. `stored` describes the other forms of the first one. */
export function takingSeed(command: Command, stored: string): Command {
  addOnUse(command, async () => (await import('./stored/seed-options.ts')).addSeedOptions(command));
  return command
    .option(...verboseOption)
    .argument(
      '[run]',
      `a seed, followed by the options that were printed with the failure; ${stored}`,
      LATEST,
    )
    .argument('[file...]', 'the test file or, after a seed, the arguments of a Maelstrom node');
}

export const redisOption = [
  '--redis <url>',
  'URL of the Redis server that holds the queue; default: $UMPIRE_REDIS_URL, or localhost',
] as const;

export const trustOption = [
  '--trust',
  'run the commands and files of a plan from another machine without asking for confirmation',
] as const;
