/** The main job as a job: its own list of runs, stored with the observed patterns. */

import { summarizeMany } from '../jobs/stored/save-many.ts';
import type { Summary } from '../jobs/summary/summary.ts';
import { type Job, type JobWork, runJob } from '../jobs/tasks/job.ts';
import type { JobContext } from '../jobs/tasks/job-context.ts';
import type { ZooKeeperEngine } from '../systems/zookeeper/engine.ts';
import type { JobRequest } from '../systems/zookeeper/scenarios/job-scenario.ts';
import { JOB_FOLDER } from './job-seed.ts';
import type { JudgedJob } from './lanes/judge-job.ts';
import { runLanes } from './lanes/run-lanes.ts';
import { selfCheckRuns } from './testbeds/built-in.ts';
import { saveObservations } from './tolerance/save-tolerance.ts';

/** With it, the full job takes the path that the tests of users take. It is below the project's root. */
export const TEST_FILE = 'examples/ensemble/umpire.ts';

interface MainJobParts extends Pick<Job, 'again' | 'argumentsFor'> {
  /** The job of `umpire test` for `TEST_FILE`. */
  readonly testFile: Job | undefined;
}

interface FinishedJob {
  readonly summary: Summary;
  readonly many: JudgedJob;
  readonly durationMs: number;
}

export async function runMainJob(
  request: JobRequest,
  { again, testFile, ...own }: MainJobParts,
  context: JobContext<ZooKeeperEngine>,
): Promise<FinishedJob> {
  const { seed, isFromModel, world = 'simulation' } = request;
  const { testbed } = context;
  const [folder, name] = isFromModel
    ? ['from-model', 'plans from models']
    : [JOB_FOLDER, request.isShort === true ? 'short main job' : 'main job'];
  const ran = {} as { many: JudgedJob; durationMs: number };
  const work: JobWork = {
    folder,
    async run(triaged) {
      const startedMs = Date.now();
      ran.many = await runLanes(request, selfCheckRuns(), { ...triaged, testbed }, testFile);
      ran.durationMs = Date.now() - startedMs;
      return ran.many;
    },
    save(directory, many, about) {
      const summary = summarizeMany(directory, { ...about, name, seed, again }, many);
      saveObservations(directory, ran.many.seen);
      return summary;
    },
  };
  const argumentsFor: Job['argumentsFor'] = (run) =>
    (testFile?.request.workloads.includes(run.workload) ? testFile : own).argumentsFor(run);
  const commands = { command: again[0] ?? '', again, argumentsFor, options: { seed } };
  const summary = await runJob({ name, request, world, testbed, work, ...commands }, context);
  return { summary, ...ran };
}
