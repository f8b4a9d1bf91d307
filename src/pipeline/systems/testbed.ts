/**
 * The systems that the commands test: our server, alone or with Apache's, and the registry with Eureka's rules; with bugs
 * of the zoo on request.
 */

import { pathToFileURL } from 'node:url';
import { HarnessError } from '../../harness/harness-error.ts';
import { worldOfProcesses } from '../../harness/runner/other-world.ts';
import type { SelfCheckRuns } from '../../harness/runner/self-check.ts';
import type { RealWorldName, Testbed, WorldPlan } from '../../harness/runner/testbed.ts';
import { diskProgram } from '../../harness/world/fuse/mounted-disk.ts';
import type { World } from '../../harness/world/world.ts';
import { registry } from '../../systems/registry/system.ts';
import {
  makeRealWorld,
  programFile,
  whyNoContainers,
} from '../../systems/zookeeper/hosts/real-worlds.ts';
import { aimedEntries, readZoo, zooEntries } from '../../systems/zookeeper/zoo.ts';
import type { CommandEngine } from './engine.ts';

export const ENGINE = 'src/pipeline/systems/engine.ts';

const engineFile = (zoo: readonly string[]) => programFile('engine', ENGINE, zoo);

async function importEngine(zoo: readonly string[]): Promise<CommandEngine> {
  if (zoo.length === 0) return (await import('./engine.ts')).engine;
  const { href } = pathToFileURL(await engineFile(zoo));
  return ((await import(href)) as { readonly engine: CommandEngine }).engine;
}

export const testbed: Testbed<CommandEngine> = {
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

const REGISTRY = 'src/registry/';

async function makeRegistryWorld(
  name: RealWorldName,
  engine: CommandEngine,
  { cluster, seed, zoo = [] }: WorldPlan,
): Promise<World> {
  if (name !== 'process' && name !== 'namespace') {
    throw new HarnessError(
      'no-such-world',
      `The registry cannot run in the world ${name}.`,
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
