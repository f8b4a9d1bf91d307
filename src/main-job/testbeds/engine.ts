/**
 * The engine of the simulation workers: our server and its workloads, and the registry with Eureka's rules. With bugs of
 * the zoo it comes from a bundle.
 */

import { isMainThread } from 'node:worker_threads';
import { registryDiscovery } from '../../../workloads/discovery/registry-workload.ts';
import { workloads } from '../../../workloads/index.ts';
import { mixed } from '../../../workloads/mixed/workload.ts';
import { steady } from '../../../workloads/production/steady.ts';
import { production } from '../../../workloads/production/workload.ts';
import { tolerance } from '../../../workloads/tolerance/workload.ts';
import { withOriginalPlaces } from '../../build/source-maps.ts';
import type { Runnable } from '../../harness/interfaces/runnable.ts';
import type { World } from '../../harness/interfaces/world.ts';
import { comparingChecker } from '../../harness/tolerance/pattern-fault.ts';
import { NamespaceWorld } from '../../harness/world/namespace/namespace-world.ts';
import { ProcessWorld } from '../../harness/world/process/process-world.ts';
import type { RealWorldOptions } from '../../harness/world/real/real-world.ts';
import { serveCalls } from '../../jobs/engine/worker-pool.ts';
import { registryProcesses } from '../../systems/registry/system.ts';
import { makeZooKeeperEngine, type ZooKeeperEngine } from '../../systems/zookeeper/engine.ts';
import { lockstep } from '../../systems/zookeeper/lockstep/workload.ts';
import { wordOf } from '../../systems/zookeeper/scenarios/quorum-patterns.ts';
import { search } from '../../systems/zookeeper/searches.ts';

export interface CommandEngine extends ZooKeeperEngine {
  /** `serverFile`: the bundle of the registry's server. */
  readonly makeRegistryWorld: (
    name: 'process' | 'namespace',
    options: Omit<RealWorldOptions, 'system'>,
    serverFile: string,
  ) => World;
}

/** The workload only observes. It must not read the model with which it is compared. */
const compared = { ...tolerance, checkers: [...tolerance.checkers, comparingChecker(wordOf())] };

export const engine: CommandEngine = {
  ...makeZooKeeperEngine(
    new Map<string, Runnable>([
      ...workloads,
      [lockstep.name, lockstep] as const,
      [search.name, search] as const,
      [mixed.name, mixed] as const,
      [production.name, production] as const,
      [steady.name, steady] as const,
      [tolerance.name, compared] as const,
      [registryDiscovery.name, registryDiscovery] as const,
    ]),
  ),
  makeRegistryWorld(name, options, serverFile) {
    const all = { ...options, system: registryProcesses(serverFile) };
    return name === 'process' ? new ProcessWorld(all) : new NamespaceWorld(all);
  },
};
// The bundle of a worker is gone after the job. So the stack of a server's crash names the lines of the sources.
const isInBundle = (file: string): boolean => file === import.meta.url && file.endsWith('.mjs');
if (!isMainThread)
  Error.prepareStackTrace = withOriginalPlaces(Error.prepareStackTrace, isInBundle);
serveCalls(engine);
