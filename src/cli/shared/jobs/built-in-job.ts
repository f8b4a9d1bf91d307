/** The job of `umpire run` with options: ZooKeeper servers that Umpire starts. */
import { readVersion } from '../../../build/installation.ts';
import type { Job } from '../../../pipeline/job.ts';
import { testbed } from '../../../pipeline/systems/testbed.ts';
import { conformanceSummary } from '../output/conformance-text.ts';
import { featuresSummary } from '../output/features-text.ts';
import { knownBugsSummary } from '../output/known-bugs-text.ts';
import {
  type AskedRun,
  againCommands,
  commandWithOptions,
  onlyRunOptions,
  type RunOptions,
} from '../run-options.ts';
import { commandsOf } from './job-commands.ts';

export function builtInJob(options: RunOptions, request: AskedRun): Job {
  const { world = 'simulation', seed, system, hasRareSettings } = request;
  return {
    ...{ name: world, request, world, testbed, title: titleOf(system) },
    ...commandsOf(onlyRunOptions(options), request, commandWithOptions),
    again: againCommands(options, seed),
    remarksOn: ({ results }) => [
      ...conformanceSummary(results),
      ...knownBugsSummary(results),
      ...(hasRareSettings === true ? featuresSummary(results) : []),
    ],
  };
}

function titleOf(system = 'umpire'): string {
  const own = `Umpire's ZooKeeper server ${readVersion()}`;
  const names: Readonly<Record<string, string>> = {
    umpire: own,
    apache: 'Apache ZooKeeper',
    mixed: `Apache ZooKeeper and ${own} in one ensemble`,
  };
  return names[system] ?? system;
}
