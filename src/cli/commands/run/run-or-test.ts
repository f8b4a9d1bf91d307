/** Gives `umpire run` and `umpire test` the same options, and chooses the system that they test. */
import type { Command } from 'commander';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { runJob } from '../../../jobs/tasks/job.ts';
import { connectOptions, parseRunning } from '../../shared/jobs/connect.ts';
import { type TestOptions, testJob, testOptions } from '../../shared/jobs/test-job.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import { type RunFlags, type RunOptions, runFlags, runOptions } from '../../shared/run-options.ts';
import type { Shell } from '../../shared/shell.ts';

export type SharedOptions = RunOptions & RunFlags & TestOptions;

const builtInOptions = Object.entries({ ...runFlags, ...runOptions }).filter(
  ([name]) => !(name in testOptions),
);

/** The help of `test` for the options that mean more to `run`. */
const FOR_TEST_FILES: Readonly<Record<string, string>> = {
  world:
    'where the nodes run: simulation, process, namespace or container; default: container if the nodes need Docker, otherwise namespace if available, otherwise process',
  workload: 'comma-separated workloads from the test file; default: all',
  without: 'faults or fault families to skip, even in a script, such as kill-all,db-kill',
  nodes: 'number of nodes; default: 3, or random for many simulated runs',
  seed: 'seed in hexadecimal, or "random"; default: random',
  timeLimit:
    'length of one run, not counting waits for the system to recover; default: 90s with the default faults, otherwise 10s, or random for many simulated runs',
  failoverTime:
    'longest time to elect a new leader, or "never" for a fixed leader; some faults wait up to twice as long; default: 45s',
};

const ONLY_FOR_FILES = [
  ['failoverTime', '--failover-time', '--fault-length'],
  ['without', '--without', '--nemesis'],
] as const;

/** Only `run` has the options of the built-in server. */
export function addSharedOptions(command: Command): void {
  const isTest = command.name() === 'test';
  const groups = {
    [isTest ? 'Run options:' : 'Options for any system:']: Object.entries(testOptions).filter(
      ([name]) => !(name in connectOptions),
    ),
    'Options for ZooKeeper servers that Umpire starts:': isTest ? [] : builtInOptions,
    'Options for a running cluster:': Object.entries(connectOptions),
  };
  for (const [heading, options] of Object.entries(groups)) {
    command.optionsGroup(heading);
    for (const [name, { flags, about }] of options) {
      const text = (isTest ? FOR_TEST_FILES[name] : undefined) ?? about;
      command.option(flags, text);
    }
  }
}

/** If neither a file nor an option names a system, `run` tests the built-in server and `test` reads the default file. */
export async function runOrTest(
  name: 'run' | 'test',
  file: string | undefined,
  options: SharedOptions,
  shell: Shell,
): Promise<number> {
  const builtInFlag = builtInOptions
    .find(([option]) => option in options)?.[1]
    .flags.replace(/ .*/, '');
  const isBuiltIn = name === 'run' && file === undefined && options.connect === undefined;
  const isZooKeeper = isBuiltIn || (file === undefined && options.connect !== undefined);
  for (const [option, flag, instead] of ONLY_FOR_FILES) {
    if (!isZooKeeper || options[option] === undefined) continue;
    throw new UsageError({
      code: 'bad-options',
      what: `${flag} needs a file that describes the system.`,
      next: `For a ZooKeeper ensemble, use ${instead}.`,
    });
  }
  if (isBuiltIn) {
    // This refuses the options that need --connect.
    parseRunning(options, true);
    return await (await import('./job-command.ts')).runOwnServers(options, shell);
  }
  if (builtInFlag === undefined)
    return printSummary(shell, await runJob(await testJob(file, options, shell), shell));
  throw new UsageError({
    code: 'options-apart',
    what: `${builtInFlag} does not go with --connect.`,
    why: 'It concerns the ZooKeeper servers that Umpire starts itself.',
    next: `Leave out ${builtInFlag}. To test those servers, leave out --connect.`,
  });
}
