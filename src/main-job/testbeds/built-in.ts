/**
 * The systems that the commands test: our server, alone or with Apache's, and the registry with Eureka's rules; with bugs
 * of the zoo on request.
 */

import { pathToFileURL } from 'node:url';
import type { World } from '../../harness/interfaces/world.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { diskProgram } from '../../harness/world/fuse/mounted-disk.ts';
import type { PlanSource, RealWorldName, Testbed, WorldPlan } from '../../jobs/engine/testbed.ts';
import {
  canBeSimulated,
  mayRunAsProcesses,
  worldOfProcesses,
} from '../../jobs/plans/other-world.ts';
import type { SelfCheckRuns } from '../../jobs/runs/self-check.ts';
import { UsageError } from '../../jobs/summary/errors.ts';
import { registry } from '../../systems/registry/system.ts';
import {
  makeRealWorld,
  programFile,
  whyNoContainers,
} from '../../systems/zookeeper/hosts/real-worlds.ts';
import { isProduction } from '../../systems/zookeeper/nodes/cluster.ts';
import { zookeeper } from '../../systems/zookeeper/system.ts';
import { aimedEntries, readZoo, zooEntries } from '../../systems/zookeeper/zoo.ts';
import type { CommandEngine } from './engine.ts';
import { regressionOf } from './regression.ts';

export const ENGINE = 'src/main-job/testbeds/engine.ts';

const engineFile = (zoo: readonly string[]) => programFile('engine', ENGINE, zoo);

async function importEngine(zoo: readonly string[]): Promise<CommandEngine> {
  if (zoo.length === 0) return (await import('./engine.ts')).engine;
  const { href } = pathToFileURL(await engineFile(zoo));
  return ((await import(href)) as { readonly engine: CommandEngine }).engine;
}

export const testbed: Testbed<CommandEngine> = {
  traits: {
    ...zookeeper.traits,
    mayRunAsProcesses: (plan) => mayRunAsProcesses(plan, zookeeper),
    regressionOf,
  },
  engineFile,
  importEngine,
  knownBugs: () => JSON.stringify([...readZoo().values()]),
  async makeWorld(name, plan, say) {
    const engine = await importEngine(plan.zoo ?? []);
    const system = plan.system ?? engine.workloads.get(plan.workload)?.system.name;
    const isRegistry = system === registry.name;
    return isRegistry
      ? await makeRegistryWorld(name, engine, plan)
      : await makeRealWorld(name, engine, plan, say);
  },
  whyNoContainers,
};

export const source: PlanSource = {
  // These systems fail in simulation too, where a run takes no time.
  shrinksIn: 'simulation',
  async open(plan, asked) {
    if (asked !== undefined) return { testbed, world: asked };
    if (isProduction(plan.cluster)) return { testbed, world: 'process' };
    const isReal = plan.system !== undefined || !canBeSimulated(plan, zookeeper);
    return { testbed, world: isReal ? worldOfProcesses() : 'simulation' };
  },
  requireReplay(plan, asked) {
    if (asked === 'simulation' && plan.system !== undefined) {
      throw new UsageError({
        code: 'system-not-here',
        what: `The plan is for the system ${plan.system}, which cannot be simulated.`,
        next: `Use --world ${worldOfProcesses()}.`,
      });
    }
  },
};

const REGISTRY = 'src/registry/';

async function makeRegistryWorld(
  name: RealWorldName,
  engine: CommandEngine,
  { cluster, seed, zoo = [] }: WorldPlan,
): Promise<World> {
  if (name !== 'process' && name !== 'namespace') {
    throw new HarnessError(
      'no-such-world',
      `The registry cannot run in the ${name} world.`,
      `Use --world simulation or ${worldOfProcesses()}.`,
    );
  }
  const bugs = zooEntries(zoo).filter(({ file }) => file.startsWith(REGISTRY));
  const ids = bugs.map(({ id }) => id);
  const serverFile = await programFile('registry', `${REGISTRY}main.ts`, ids);
  return engine.makeRegistryWorld(name, { cluster, seed, diskProgram: diskProgram() }, serverFile);
}

export function selfCheckRuns(): SelfCheckRuns {
  const bugs = aimedEntries().filter(({ isCanary }) => isCanary);
  return { bugs, inertWorkload: 'register', tracedWorkload: 'lock' };
}
