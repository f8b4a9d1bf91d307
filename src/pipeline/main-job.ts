/** Runs the main job, and stores its result with its report. */

import type { RunContext } from '../harness/runner/context.ts';
import { createRunDirectory } from '../harness/store/store.ts';
import type { ZooKeeperEngine } from '../systems/zookeeper/engine.ts';
import { runJob } from '../systems/zookeeper/job/run-job.ts';
import type { JobRequest } from '../systems/zookeeper/scenarios/job-scenario.ts';
import type { PipelineContext } from './context.ts';
import type { Job } from './job.ts';
import { summarizeMany } from './stored/save-many.ts';
import type { Summary } from './summary.ts';
import { selfCheckRuns } from './systems/testbed.ts';
import { saveObservations } from './tolerance.ts';
import { Triage } from './triage.ts';

interface FinishedJob {
  readonly summary: Summary;
  readonly many: Awaited<ReturnType<typeof runJob>>;
  readonly durationMs: number;
}

export async function runMainJob(
  request: JobRequest,
  { again, argumentsFor }: Pick<Job, 'again' | 'argumentsFor'>,
  context: PipelineContext & RunContext<ZooKeeperEngine>,
): Promise<FinishedJob> {
  const { seed, isFromModel } = request;
  const startedMs = Date.now();
  const [folder, name] = isFromModel
    ? ['from-model', 'plans from models']
    : ['default', request.isShort === true ? 'short main job' : 'main job'];
  const directory = createRunDirectory(context.out, folder, startedMs);
  const triage = new Triage(argumentsFor, context);
  const many = await runJob(request, selfCheckRuns(), {
    ...triage.context,
    testbed: context.testbed,
  });
  const durationMs = Date.now() - startedMs;
  const about = { name, seed, commit: context.commit, startedMs, again };
  const triaged = { ...(await triage.finish(many)), setAside: many.setAside };
  const summary = summarizeMany(directory, about, triaged);
  saveObservations(directory, many.seen);
  return { summary, many, durationMs };
}
