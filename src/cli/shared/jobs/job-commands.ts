/** The options of a job as they are stored, and the commands that are made from them. */
import type { RunRequest } from '../../../harness/runner/plan-run.ts';
import type { Job } from '../../../pipeline/job.ts';
import type { JobOptions } from '../../../pipeline/stored/shard-files.ts';

/** `given` has the number of runs under the name `runsName`. */
export function commandsOf(
  given: JobOptions,
  { seed, shard, maxRuns = 0 }: RunRequest,
  commandWith: (options: JobOptions) => string,
  runsName = 'runs',
): Pick<Job, 'options' | 'command' | 'commandFor'> {
  // The part is a number also where Kubernetes chose it.
  const options = { ...given, seed, ...(shard && { shard: `${shard.index + 1}/${shard.count}` }) };
  return {
    options,
    command: commandWith(options),
    // The run is the only one in its shard. A shard has a number of runs, and no budget.
    commandFor(index) {
      const count = Math.max(maxRuns, index + 1);
      const alone = { [runsName]: `${count}`, shard: `${index + 1}/${count}`, budget: undefined };
      return commandWith({ ...options, ...alone });
    },
  };
}
