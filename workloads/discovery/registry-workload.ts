/** Service discovery over the registry with Eureka's rules: every living node answers, perhaps with an old list. */
import type { System } from '../../src/harness/interfaces/system.ts';
import { timingsAt } from '../../src/registry/core/config.ts';
import { leave, lookUp, register, registry } from '../../src/systems/registry/system.ts';
import { discoveryOn, type ServiceRegistry } from './workload.ts';

/** For requests, on a busy host. */
const SLACK_MS = 3000;

/** Simulations are as short as those of other workloads, so that they need the short timings too. */
const system: System = {
  ...registry,
  planner: { cluster: (nodes) => registry.planner.cluster(nodes) },
};

const eurekaRegistry: ServiceRegistry = {
  title: "Eureka's rules",
  system,
  promises: {
    lists: 'available',
    limits({ speed = 1 }) {
      const { renewalMs, cacheMs, retryMs } = timingsAt(speed);
      // The next heartbeat of a provider shows a peer that it does not know it. A second one may be needed.
      return { answerMs: SLACK_MS, agreementMs: 2 * renewalMs + cacheMs + retryMs + SLACK_MS };
    },
  },
  timings: { speed: 1 },
  describeTimings: ({ cluster: { speed = 1 } }) =>
    `heartbeats every ${timingsAt(speed).renewalMs / 1000} s`,
  register,
  leave,
  lookUp,
};

export const registryDiscovery = discoveryOn(eurekaRegistry, 'registry-discovery');
