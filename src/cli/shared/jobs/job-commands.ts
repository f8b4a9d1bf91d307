/** The options of a job as they are stored, and the commands that are made from them. */
import { printedSeed, type RunName } from '../../../harness/plan/printed-seed.ts';
import type { RunRequest } from '../../../jobs/plans/plan-run.ts';
import type { JobOptions } from '../../../jobs/stored/shard-files.ts';
import type { Job } from '../../../jobs/tasks/job.ts';

/** These options decide which runs take place, and not what the plan of a run is. */
export const notOfPlans = {
  seed: undefined,
  runs: undefined,
  testCount: undefined,
  budget: undefined,
  shard: undefined,
  twice: undefined,
};

export function commandsOf(
  given: JobOptions,
  { seed, shard }: RunRequest,
  commandWith: (options: JobOptions) => string,
): Pick<Job, 'options' | 'command'> {
  // The part is a number also where Kubernetes chose it.
  const options = { ...given, seed, ...(shard && { shard: `${shard.index + 1}/${shard.count}` }) };
  return { options, command: commandWith(options) };
}

/** The printed seed of a run, and the words that decided its plan. */
export function seedArguments(run: RunName, ...words: readonly string[]): string {
  return [printedSeed(run), ...words].join(' ');
}

/** For a system whose default world is the simulation. */
export const realWorldOf = ({ world }: RunName): string | undefined =>
  world === 'simulation' ? undefined : world;
