/** The one way from a stored plan to its system: Umpire's own, a running cluster, a test file, or a node of Maelstrom. */
import { HarnessError } from '../../harness/harness-error.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { canBeSimulated, worldOfProcesses } from '../../harness/runner/other-world.ts';
import { checkRunnable } from '../../harness/runner/plan-mistakes.ts';
import { requireInjectable } from '../../harness/runner/plan-run.ts';
import type { Testbed } from '../../harness/runner/testbed.ts';
import type { Workload } from '../../harness/workload.ts';
import { enterWorld } from '../../harness/world/namespace/enter.ts';
import type { WorldName } from '../../harness/world/world.ts';
import { paramsIn } from '../../systems/maelstrom/stored-params.ts';
import { maelstrom } from '../../systems/maelstrom/system.ts';
import { isProduction } from '../../systems/zookeeper/nodes/cluster.ts';
import { zookeeper } from '../../systems/zookeeper/system.ts';
import { type PipelineContext, withTestbed } from '../context.ts';
import { isOnlyModule, nodeTestbed } from './maelstrom-node.ts';
import { runningTestbed } from './running-cluster.ts';
import {
  loadSystemFile,
  locateSystemFile,
  neededWorld,
  systemsOf,
  testbedOf,
} from './system-file.ts';

export interface PlanSystem {
  /** With the testbed of the plan's system. */
  readonly context: PipelineContext;
  readonly workload: Workload;
  readonly world: WorldName;
}

/**
 * Loads the system of a plan. `path` is the plan or its run; a test file is searched above it too. Without `asked`, the world is
 * one that fits the plan. This may load the user's code, so the caller has to get consent first.
 */
export async function systemOf(
  plan: Plan,
  path: string,
  asked: WorldName | undefined,
  given: PipelineContext,
): Promise<PlanSystem> {
  const { testbed, world } = await testbedFor(plan, path, asked, given);
  return { context: withTestbed(given, testbed), workload: await workloadOf(plan, testbed), world };
}

/** As `systemOf`, for a plan that will run. Rejects before any node starts if the plan has a mistake, or cannot run there. */
export async function prepareToRun(...args: Parameters<typeof systemOf>): Promise<PlanSystem> {
  const [plan] = args;
  const found = await systemOf(...args);
  const { context, workload, world } = found;
  await enterWorld(world, plan.running);
  checkRunnable(plan, workload);
  await requireInjectable(plan, world, context);
  return found;
}

async function testbedFor(
  plan: Plan,
  path: string,
  asked: WorldName | undefined,
  { testbed, progress }: PipelineContext,
): Promise<{ readonly testbed: Testbed; readonly world: WorldName }> {
  const { file, running, system, workload, cluster } = plan;
  const chosen = asked ?? (running === undefined ? undefined : 'running');
  if (system === maelstrom.name) {
    const params = paramsIn(plan);
    const world = chosen ?? (isOnlyModule(params.bin) ? 'simulation' : 'process');
    const node = { module: params.bin, workload, params, logged: [] };
    return { testbed: await nodeTestbed(node, world, (line) => progress.line(line)), world };
  }
  if (file !== undefined) {
    const loaded = await loadSystemFile(locateSystemFile(file, path));
    const world = chosen ?? neededWorld(systemsOf(loaded, [workload])) ?? worldOfProcesses();
    return { testbed: testbedOf(loaded), world };
  }
  if (running !== undefined) return { testbed: runningTestbed(), world: chosen ?? 'running' };
  if (chosen !== undefined) return { testbed, world: chosen };
  if (isProduction(cluster)) return { testbed, world: 'process' };
  const isReal = system !== undefined || !canBeSimulated(plan, zookeeper);
  return { testbed, world: isReal ? worldOfProcesses() : 'simulation' };
}

/** Throws HarnessError if this version does not have the workload of a stored plan. */
async function workloadOf(plan: Plan, testbed: Testbed): Promise<Workload> {
  const { workloads } = await testbed.importEngine([]);
  const workload = workloads.get(plan.workload);
  if (workload !== undefined) return workload;
  throw new HarnessError(
    'unknown-workload',
    `The plan needs the workload ${plan.workload}, which this version does not have.`,
    'Use the version that wrote the plan.',
  );
}
