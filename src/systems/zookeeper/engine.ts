/** The engine for our own server. It also makes the worlds of real servers. */

import type { Runnable } from '../../harness/interfaces/runnable.ts';
import type { System } from '../../harness/interfaces/system.ts';
import type { World } from '../../harness/interfaces/world.ts';
import type { ClusterSpec } from '../../harness/plan/plan.ts';
import {
  ContainerWorld,
  type ContainerWorldOptions,
} from '../../harness/world/container/container-world.ts';
import { NamespaceWorld } from '../../harness/world/namespace/namespace-world.ts';
import { ProcessWorld } from '../../harness/world/process/process-world.ts';
import type { RealWorldOptions } from '../../harness/world/real/real-world.ts';
import { type Engine, makeEngine } from '../../jobs/engine/engine.ts';
import { isProduction } from './nodes/cluster.ts';
import { inProduction } from './nodes/production-setup.ts';
import { apacheProcesses, type SystemName, umpireProcesses, zookeeper } from './system.ts';

type Options<All> = Omit<All, 'system'>;

export interface Servers {
  readonly system: SystemName;
  /** The bundle of this project's server. */
  readonly serverFile: string;
  /** Runs a server of Apache's, where the system has them. */
  readonly apache?: readonly string[];
}

function processesOf({ system, serverFile, apache }: Servers, cluster: ClusterSpec): System {
  if (apache === undefined && isProduction(cluster))
    return inProduction(umpireProcesses(serverFile));
  return apache === undefined
    ? umpireProcesses(serverFile)
    : apacheProcesses(apache, system, serverFile);
}

export interface ZooKeeperEngine extends Engine {
  readonly makeProcessWorld: (options: Options<RealWorldOptions>, servers: Servers) => World;
  readonly makeNamespaceWorld: (options: Options<RealWorldOptions>, servers: Servers) => World;
  readonly makeContainerWorld: (options: Options<ContainerWorldOptions>) => World;
}

export function makeZooKeeperEngine(workloads: ReadonlyMap<string, Runnable>): ZooKeeperEngine {
  return {
    ...makeEngine(workloads),
    makeProcessWorld: (options, servers) =>
      new ProcessWorld({ ...options, system: processesOf(servers, options.cluster) }),
    makeNamespaceWorld: (options, servers) =>
      new NamespaceWorld({ ...options, system: processesOf(servers, options.cluster) }),
    makeContainerWorld: (options) =>
      new ContainerWorld({
        ...options,
        system: isProduction(options.cluster) ? inProduction(zookeeper) : zookeeper,
      }),
  };
}
