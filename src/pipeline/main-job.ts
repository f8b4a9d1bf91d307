/** Runs the main job, and stores its result with its report. */
import type { RunContext } from '../harness/runner/context.ts';
import { createRunDirectory, RunDirectory } from '../harness/store/store.ts';
import type { ZooKeeperEngine } from '../systems/zookeeper/engine.ts';
import { runJob } from '../systems/zookeeper/job/run-job.ts';
import type { JobRequest } from '../systems/zookeeper/scenarios/job-scenario.ts';
import type { PipelineContext } from './context.ts';
import { summarizeMany } from './stored/save-many.ts';
import { saveFinished } from './stored/save-run.ts';
import type { Summary } from './summary.ts';
import { selfCheckRuns } from './systems/testbed.ts';
import { saveObservations } from './tolerance.ts';

interface FinishedJob {
  readonly summary: Summary;
  readonly many: Awaited<ReturnType<typeof runJob>>;
  readonly durationMs: number;
}

/** `again` has the commands that repeat it. */
export async function runMainJob(
  request: JobRequest,
  again: readonly string[],
  context: PipelineContext & RunContext<ZooKeeperEngine>,
): Promise<FinishedJob> {
  const { seed, isFromModel } = request;
  const startedMs = Date.now();
  const [folder, name] = isFromModel
    ? ['from-model', 'plans from models']
    : ['default', 'default job'];
  const directory = createRunDirectory(context.out, folder, startedMs);
  const many = await runJob(request, selfCheckRuns(), context);
  const durationMs = Date.now() - startedMs;
  const about = { name, seed, commit: context.commit, startedMs, again };
  const summary = summarizeMany(directory, about, many);
  saveObservations(directory, many.seen);
  for (const [index, run] of many.setAside.entries()) {
    saveFinished(new RunDirectory(directory.file(`set-aside/${index + 1}`)), run);
  }
  return { summary, many, durationMs };
}
