/** The one way from a stored plan to its system. */

import { statSync } from 'node:fs';
import type { Runnable } from '../../harness/interfaces/runnable.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { checkRunnable } from '../../harness/run/plan-mistakes.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import type { PlanSource, Testbed } from '../engine/testbed.ts';
import { enterWorldOf } from '../engine/testbed.ts';
import { requireInjectable } from '../plans/plan-run.ts';
import { type JobContext, type JobHost, withTestbed } from './job-context.ts';

export interface FoundPlan {
  /** The plan's file, the directory of its run, or the seed that gave it. */
  readonly path: string;
  readonly plan: Plan;
  readonly source: PlanSource;
}

export interface PlanSystem {
  /** With the testbed of the plan's system. */
  readonly context: JobContext;
  readonly workload: Runnable;
  readonly world: WorldName;
}

/** Without `asked`, the world is one that fits the plan. This may load the user's code, so the caller has to get consent first. */
export async function systemOf(
  { plan, path, source }: FoundPlan,
  asked: WorldName | undefined,
  host: JobHost,
): Promise<PlanSystem> {
  const chosen = asked ?? (plan.running === undefined ? undefined : 'running');
  const say = (line: string): void => host.progress.line(line);
  const { testbed, world } = await source.open(plan, chosen, { path, say });
  return { context: withTestbed(host, testbed), workload: await workloadOf(plan, testbed), world };
}

/** As `systemOf`, for a plan that will run. Rejects before any node starts if the plan has a mistake, or cannot run there. */
export async function prepareToRun(...args: Parameters<typeof systemOf>): Promise<PlanSystem> {
  const [{ plan, path }] = args;
  const found = await systemOf(...args);
  const { context, workload, world } = found;
  const isRun = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  await enterWorldOf(context.testbed, world, [context.out, ...(isRun ? [path] : [])], plan.running);
  checkRunnable(plan, workload);
  await requireInjectable(plan, world, context);
  return found;
}

/** Throws HarnessError if this version does not have the workload of a stored plan. */
async function workloadOf(plan: Plan, testbed: Testbed): Promise<Runnable> {
  const { workloads } = await testbed.importEngine([]);
  const workload = workloads.get(plan.workload);
  if (workload !== undefined) return workload;
  if (plan.file !== undefined)
    throw new HarnessError(
      'unknown-workload',
      `The plan needs the workload ${plan.workload}, which ${plan.file} does not export.`,
      'Name the test file that has it after the plan.',
      `It exports ${[...workloads.keys()].join(', ')}.`,
    );
  throw new HarnessError(
    'unknown-workload',
    `The plan needs the workload ${plan.workload}, which this version does not have.`,
    'Use the version that wrote the plan.',
  );
}
