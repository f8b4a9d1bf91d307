/** Says where each built-in system is loaded from. None is loaded before a command needs it, because they are most of the package. */
import type { Plan } from '../../harness/plan/plan.ts';
import type { PlanSource } from '../../jobs/engine/testbed.ts';
import { type JobContext, type JobHost, withTestbed } from '../../jobs/tasks/job-context.ts';
import type { CommandEngine } from '../../main-job/testbeds/engine.ts';
import { fileSource } from './test-file.ts';

export const systems = {
  /** ZooKeeper's servers and the registry, which Umpire starts. */
  started: () => import('../../main-job/testbeds/built-in.ts'),
  /** A ZooKeeper ensemble that runs already. */
  running: () => import('../../main-job/testbeds/running-cluster.ts'),
  maelstrom: () => import('../../systems/maelstrom/node-testbed.ts'),
};

export async function sourceOf({ system, file, running }: Plan): Promise<PlanSource> {
  if (system === 'maelstrom') return (await systems.maelstrom()).source;
  if (file !== undefined) return fileSource;
  return (await systems[running === undefined ? 'started' : 'running']()).source;
}

/** The context for runs of the servers that Umpire starts. */
export async function withOwnServers(host: JobHost): Promise<JobContext<CommandEngine>> {
  return withTestbed(host, (await systems.started()).testbed);
}
