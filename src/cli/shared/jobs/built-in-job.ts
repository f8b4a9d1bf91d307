/** The job of `umpire run` with options: ZooKeeper servers that Umpire starts. */

import { readVersion } from '../../../build/installation.ts';
import { isSingleRun } from '../../../jobs/plans/plan-run.ts';
import type { Job } from '../../../jobs/tasks/job.ts';
import { testbed } from '../../../main-job/testbeds/built-in.ts';
import { conformanceSummary } from '../output/conformance-text.ts';
import { featuresSummary } from '../output/features-text.ts';
import { knownBugsSummary } from '../output/known-bugs-text.ts';
import {
  type AskedRun,
  againCommands,
  commandWithOptions,
  onlyRunOptions,
  optionWords,
  type RunOptions,
} from '../run-options.ts';
import { commandsOf, notOfPlans, realWorldOf, seedArguments } from './job-commands.ts';

export function builtInJob(options: RunOptions, request: AskedRun): Job {
  const { world = 'simulation', seed, system, hasRareSettings } = request;
  return {
    ...{ name: world, request, world, testbed, title: titleOf(system) },
    ...commandsOf(onlyRunOptions(options), request, commandWithOptions),
    again: againCommands(options, seed),
    argumentsFor(run) {
      // The seed of a portfolio's run means another plan than the same seed of a single run. `--runs` tells them apart.
      const isPortfolio = world === 'simulation' && !isSingleRun(request);
      const runs =
        isPortfolio && request.workloads.length === 1 ? (options.runs ?? '1') : undefined;
      const workload = isPortfolio ? options.workload : run.workload;
      const own = { ...options, ...notOfPlans, runs, workload, world: realWorldOf(run) };
      return seedArguments(run, ...optionWords(own));
    },
    detailsOn: ({ results }) => conformanceSummary(results),
    remarksOn: ({ results }) => [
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
