/** A ZooKeeper ensemble that runs already, as a testbed. */
import { workloads } from '../../../workloads/index.ts';
import { makeEngine } from '../../harness/runner/engine.ts';
import type { Testbed } from '../../harness/runner/testbed.ts';
import { forRunningCluster, makeRunningWorld } from '../../systems/zookeeper/hosts/running.ts';
import { UsageError } from '../errors.ts';

/** ZooKeeper's workloads, with the checks that see only what clients see. */
export function runningTestbed(): Testbed {
  const engine = makeEngine(forRunningCluster(workloads));
  return {
    async engineFile() {
      throw new UsageError({
        code: 'not-simulated',
        what: 'A cluster that runs already cannot be simulated.',
        next: 'Use `umpire run --world simulation` for the servers of this project.',
      });
    },
    importEngine: async () => engine,
    makeWorld: async (_, plan) => makeRunningWorld(plan),
    whyNoContainers: async () => 'the cluster runs already',
  };
}
