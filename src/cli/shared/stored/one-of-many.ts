/** A command for one run may get the directory of a job. It then takes the run that the job's report shows. */

import { RunDirectory } from '../../../harness/store/store.ts';
import { locateRun } from '../../../jobs/stored/stored-run.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import type { Shell } from '../shell.ts';

/** Says which run is taken, so that its verdict is not read as that of the job. */
export function noteOneOfMany(path: string, shell: Shell): void {
  const { job, directory = '' } = locateRun(path);
  if (job === undefined) return;
  shell.progress.line(
    `${path} has many runs, with the verdict ${job.verdict}. This command takes only ${shownPath(directory)}.`,
  );
}

/** Throws UsageError if a job found a violation outside its runs: the run would pass, and hide it. */
export function refuseHiddenViolation(path: string): void {
  const { job, directory = '' } = locateRun(path);
  if (job?.verdict !== 'violation') return;
  if (new RunDirectory(directory).readResult().verdict === 'violation') return;
  throw new UsageError({
    code: 'violation-of-job',
    what: `The violation of ${path} is in none of its stored runs.`,
    why: job.sentence,
    next: `Name one of its runs, or repeat the job: ${job.replay.join(', or ')}`,
  });
}
