/** Makes the simulated job that a shard or a campaign has stored as options. */
import { faultKindsOf } from '../../../harness/nemesis/faults.ts';
import type { JobOptions } from '../../../jobs/stored/shard-files.ts';
import type { Job } from '../../../jobs/tasks/job.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import { parseRunOptions, type RunOptions } from '../run-options.ts';
import type { Shell } from '../shell.ts';
import { builtInJob } from './built-in-job.ts';
import { maelstromJob } from './maelstrom-job.ts';
import { testJob } from './test-job.ts';

/** The user's file that the job loads, if it has one. */
export function moduleOf({ file, bin }: JobOptions): string | undefined {
  return file ?? bin;
}

/** `ownCopy` is loaded in place of the file that the options name. The plans keep that name, so they are the same everywhere. */
export async function storedJob(stored: JobOptions, shell: Shell, ownCopy?: string): Promise<Job> {
  const { file, bin, nodesFile: _, ...others } = stored;
  const options = { ...(others as RunOptions), world: 'simulation' };
  if (bin !== undefined)
    return await maelstromJob({ ...options, bin: ownCopy ?? bin }, [], shell, ownCopy && bin);
  if (file === undefined)
    return builtInJob(stored as RunOptions, parseRunOptions(options, faultKindsOf(zookeeper)));
  const job = await testJob(ownCopy ?? file, options, shell);
  return ownCopy === undefined ? job : { ...job, request: { ...job.request, file } };
}
