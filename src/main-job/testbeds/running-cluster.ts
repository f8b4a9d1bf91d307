/** A ZooKeeper ensemble that runs already, as a testbed. */

import { workloads } from '../../../workloads/index.ts';
import { makeEngine } from '../../jobs/engine/engine.ts';
import type { PlanSource, Testbed } from '../../jobs/engine/testbed.ts';
import { UsageError } from '../../jobs/summary/errors.ts';
import { forRunningCluster, makeRunningWorld } from '../../systems/zookeeper/hosts/running.ts';
import { zookeeper } from '../../systems/zookeeper/system.ts';

/** ZooKeeper's workloads, with the checks that see only what clients see. */
export function runningTestbed(): Testbed {
  const engine = makeEngine(forRunningCluster(workloads));
  return {
    traits: zookeeper.traits,
    async engineFile() {
      throw new UsageError({
        code: 'not-simulated',
        what: 'A cluster that is already running cannot be simulated.',
        next: 'Use `umpire run --world simulation` for the servers of this project.',
      });
    },
    importEngine: async () => engine,
    makeWorld: async (_, plan) => makeRunningWorld(plan),
    whyNoContainers: async () => 'the cluster is already running',
  };
}

export const source: PlanSource = {
  shrinksIn: 'simulation',
  open: async (_, world = 'running') => ({ testbed: runningTestbed(), world }),
};
