/** ZooKeeper as a service that an application under test uses. */
import { settled } from '../../../base/task.ts';
import type { UsedService } from '../../../harness/interfaces/used-service.ts';
import type { ServerSettings } from '../../../server/tools/embedded-settings.ts';
import type { SimulatedEnsemble } from './controls.ts';
import type { ZooKeeperAccess } from './deployment.ts';
import { serviceFaults } from './faults.ts';
import { deployOnSockets } from './real-deployment.ts';
import { deployInSimulation } from './simulated-deployment.ts';

/** The options of `zookeeper`. */
export interface ZooKeeperServiceOptions {
  /** Default: 3. */
  readonly servers?: number;
  /** Settings of `zoo.cfg`. By default a tick is 500 ms, sessions last from 1 to 40 s, and connections have no limit. */
  readonly settings?: ServerSettings;
}

const SERVERS_MAX = 9;
const WORDS = '4lw.commands.whitelist';

/**
 * An ensemble of Umpire's servers beside the system under test. Each node reaches it through a link of its own.
 *
 * @example
 * ```ts
 * import { defineSystem } from 'umpire/harness';
 * import { zookeeper } from 'umpire/services';
 * export const system = defineSystem({
 *   name: 'scheduler',
 *   ports: { http: 7000 },
 *   uses: { zk: zookeeper({ servers: 3 }) },
 *   program: (self, _all, { zk }) => ({ command: ['scheduler', `${self.ports.http}`, zk.connectString] }),
 *   open: (node) => node,
 * });
 * ```
 */
export function zookeeper(
  options: ZooKeeperServiceOptions = {},
): UsedService<ZooKeeperAccess, SimulatedEnsemble> {
  const { servers = 3, settings: given = {}, ...others } = options;
  if (typeof options !== 'object' || Object.keys(others).length > 0) {
    throw new RangeError(`zookeeper() takes { servers, settings }, not ${JSON.stringify(options)}`);
  }
  if (!Number.isInteger(servers) || servers < 1 || servers > SERVERS_MAX) {
    throw new RangeError(`servers must be a whole number from 1 to ${SERVERS_MAX}, not ${servers}`);
  }
  const settings = {
    maxClientCnxns: 0,
    maxSessionTimeout: 40_000,
    ...given,
    // Faults are verified with this word.
    [WORDS]: `${given[WORDS] ?? '*'},srvr`,
  };
  return {
    faults: serviceFaults,
    start(site) {
      const { place } = site.group;
      return place.kind === 'simulated'
        ? deployInSimulation({ servers, settings }, place.cores, site)
        : settled(deployOnSockets({ servers, settings }, place.host, site));
    },
  };
}
