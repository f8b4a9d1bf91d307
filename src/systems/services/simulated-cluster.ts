/** The servers of a cluster on the simulated clock. Its addresses are routes of the simulated network. */

import { required } from '../../base/assert.ts';
import { now, start } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { ServiceSite, SimulatedService } from '../../harness/interfaces/used-services.ts';
import { type Cluster, type ClusterSite, startCluster } from './cluster.ts';
import { type Description, steppedOf } from './description.ts';
import { awaitServing } from './replica-set.ts';

/** A cluster needs simulated time to start. So the returned service gets the members of `complete` just before it first serves. */
export function simulateCluster<Access, Controls>(
  description: Description,
  site: ServiceSite,
  name: string,
  complete: (cluster: Cluster) => SimulatedService<Access, Controls>,
): SimulatedService<Access, Controls> {
  if (!hasServers(site))
    throw new TypeError('it can be simulated only together with Node.js programs');
  const clusterSite: ClusterSite = {
    schedule: (delayMs, action) => site.schedule(delayMs, action),
    *addServer(name, own) {
      const server = site.addServer(name, required(steppedOf(own), 'a stepped server'));
      yield* awaitServing(site, server);
      return server;
    },
    addAddress: (servers) => now(site.addAddress(servers)),
    linkNodes({ readOf, servers }) {
      const entrance = site.addAddress(servers);
      const { host, port } = entrance;
      return now({
        linkOf: (node) => ({ ...site.linksTo(servers).linkOf(node), host, port }),
        readAddressOf: readOf ?? (() => ({ host, port })),
        moveTo: entrance.moveTo,
        users: (done) => site.linksTo(servers).users(done),
      });
    },
  };
  let failure: string | undefined;
  let onStarted: ((isServing: boolean) => void) | undefined;
  const notYet = (): never => {
    throw new Error(`the service ${name} has not started`);
  };
  const service: SimulatedService<Access, Controls> = {
    isServing(done): void {
      onStarted = done;
    },
    failure: () => failure,
    accessOf: notYet,
    controls: notYet,
  };
  start(startCluster(clusterSite, name, description), (outcome) => {
    if (outcome.state === 'returned') Object.assign(service, complete(outcome.value));
    if (outcome.state === 'failed') failure = messageOf(outcome.error);
    onStarted?.(failure === undefined);
  });
  return service;
}

const hasServers = (site: ServiceSite): site is Required<ServiceSite> =>
  site.addServer !== undefined;
