/** The options of the main job: `umpire run` without options, with `--job`, `--full` or `--from-model`. */

import { faultKinds } from '../../../harness/nemesis/faults.ts';
import type { ArgumentsFor } from '../../../harness/plan/printed-seed.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { JobRequest } from '../../../systems/zookeeper/scenarios/job-scenario.ts';
import { zooEntries } from '../../../systems/zookeeper/zoo.ts';
import { parseCount } from '../arguments.ts';
import {
  type AskedRun,
  flagOf,
  jobFlagOf,
  onlyRunOptions,
  optionWords,
  type RunFlags,
  type RunOptions,
  runFlags,
  runOptions,
} from '../run-options.ts';
import { notOfPlans, realWorldOf, seedArguments } from './job-commands.ts';

type OptionName = keyof RunOptions;

const COMMON = ['world', 'nemesis', 'seed', 'budget', 'twice', 'zoo'] as const;
const OF_JOB = [...COMMON, 'timeLimit', 'concurrency'] as const;
const taken: Readonly<Record<keyof RunFlags, readonly OptionName[]>> = {
  job: OF_JOB,
  full: OF_JOB,
  fromModel: [...COMMON, 'runs'],
};
/** The behaviours for real servers are drawn before the first run. */
const ZAB_RUNS_MAX = 500;

export function jobRequest(options: RunOptions & RunFlags, asked: AskedRun): JobRequest {
  const mode = jobFlagOf(options) ?? 'job';
  const { flags } = runFlags[mode];
  const flagNamed = (name: OptionName): string => flagOf(runOptions[name].flags);
  const given = Object.keys(onlyRunOptions(options)) as OptionName[];
  const refused = given.filter((name) => !taken[mode].includes(name)).map(flagNamed);
  const special = asked.nemesis.find((kind) => kind === 'members' || !faultKinds.has(kind));
  if (special !== undefined && refused.length === 0) refused.push(`--nemesis ${special}`);
  if (refused.length > 0) {
    throw new UsageError({
      code: 'not-for-job',
      what: `${flags} does not take ${refused.join(', ')}.`,
      why: 'The job has its own list of workloads and ensembles.',
      next: `Leave out ${flags}, or use only ${taken[mode].map(flagNamed).join(', ')}.`,
    });
  }
  if (options.runs !== undefined) parseCount(options.runs, '--runs', 1, ZAB_RUNS_MAX);
  // An unknown bug is refused before it can look like a failure of the containers.
  zooEntries(asked.zoo ?? []);
  const world = options.world === undefined ? undefined : asked.world;
  return { ...asked, world, isFromModel: mode === 'fromModel', isShort: mode === 'job' };
}

export function mainJobArguments(options: RunOptions & RunFlags): ArgumentsFor {
  // With --from-model, --runs is the number of ZAB's behaviours among which the seed is searched.
  const runs = options.fromModel === true ? options.runs : undefined;
  return (run) => {
    // A seed names the same run in both sizes of the job.
    const size = { job: undefined, full: undefined };
    const own = { ...options, ...notOfPlans, ...size, runs, world: realWorldOf(run) };
    return seedArguments(run, ...optionWords(own, { ...runFlags, ...runOptions }));
  };
}
