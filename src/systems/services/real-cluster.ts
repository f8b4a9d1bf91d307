/** The servers of a cluster as real processes. Its addresses are proxies. */

import { settled } from '../../base/task.ts';
import type {
  HostAndPort,
  MovableAddress,
  ServiceLink,
} from '../../harness/interfaces/service-program.ts';
import type { ServiceRun } from '../../harness/interfaces/used-services.ts';
import { diskSetting } from '../../harness/nemesis/service-faults.ts';
import { allEnded } from '../../harness/support/all-ended.ts';
import { promised } from '../../harness/support/promised.ts';
import { LinkProxy } from '../../harness/world/real/link-proxy.ts';
import { roundTripMs } from '../../harness/world/real/probes.ts';
import {
  type Cluster,
  type ClusterSite,
  type Entrances,
  type NodeLinks,
  startCluster,
} from './cluster.ts';
import type { Description } from './description.ts';
import { DIRECTIONS, RealLinks } from './real-links.ts';
import { type RealService, startService } from './real-service.ts';

const LOOPBACK = '127.0.0.1';

/** `host`: the address at which the nodes reach their proxies. */
export async function startRealCluster(
  description: Description,
  host: string,
  run: ServiceRun,
): Promise<Cluster & RealService> {
  const servers: RealService[] = [];
  const proxies: LinkProxy[] = [];
  const allLinks: RealLinks[] = [];

  async function addServer(name: string, own: Description): Promise<RealService> {
    // Each replica may become the primary, and then lose its power. Only the cluster has links to the nodes.
    const losesPower =
      own.replication?.replicas || name === run.name ? run.cluster[diskSetting(run.name)] : 0;
    const cluster = { ...run.cluster, nodes: 0, [diskSetting(name)]: losesPower ?? 0 };
    const print = (line: string): void => run.print(name === run.name ? line : `[${name}] ${line}`);
    const server = await startService({ ...own, image: undefined }, host, {
      ...run,
      name,
      cluster,
      print,
    });
    servers.push(server);
    return server;
  }

  async function linkNodes(
    { write, readOf, servers: [first] }: Entrances,
    front: Description,
  ): Promise<NodeLinks> {
    const idleMs = first && (await front.keepAliveMs?.(first));
    const options = { host, run, description, idleMs };
    const writes = await RealLinks.open(() => write, options);
    allLinks.push(writes);
    const reads = readOf && (await RealLinks.open(readOf, options));
    if (reads !== undefined) allLinks.push(reads);
    return {
      linkOf: (node) =>
        reads ? together(writes.linkOf(node), reads.linkOf(node)) : writes.linkOf(node),
      readAddressOf: (node) => (reads ?? writes).linkOf(node),
      users: (done) => done([...new Set(allLinks.flatMap(({ users }) => [...users]))]),
      moveTo: (server) => writes.moveTo(server),
      gather: (limitMs) => writes.gather(limitMs),
      refuse: () => writes.refuse(),
      accept: (done) => writes.accept(done),
      orphans: () => allLinks.flatMap((links) => links.orphans()),
    };
  }

  const site: ClusterSite = {
    schedule(delayMs, action) {
      const timer = setTimeout(action, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
    isOver: () => run.isOver(),
    addServer: (name, own) => settled(addServer(name, own)),
    addAddress([first]) {
      const { host, port } = first as HostAndPort;
      const proxy = new LinkProxy(port, { host, announces: false });
      proxies.push(proxy);
      return settled(addressThrough(proxy, run));
    },
    linkNodes: (entrances, front) => settled(linkNodes(entrances, front)),
  };
  const stop = async (): Promise<void> => {
    for (const one of [...allLinks, ...proxies]) one.close();
    await allEnded(servers.map(async (server) => await server.stop?.()));
  };
  const abandon = (node: number): void => {
    for (const links of allLinks) links.abandon(node);
  };
  try {
    return { ...(await promised(startCluster(site, run.name, description))), stop, abandon };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function addressThrough(proxy: LinkProxy, { sandbox }: ServiceRun): Promise<MovableAddress> {
  const port = await proxy.open(LOOPBACK);
  await sandbox?.open({ host: LOOPBACK, port });
  return {
    host: LOOPBACK,
    port,
    moveTo: (server) => proxy.retarget(server.host, server.port),
    setCut(isCut): void {
      for (const direction of DIRECTIONS) proxy[isCut ? 'cut' : 'join'](direction);
    },
    setDelay(delayMs): void {
      for (const direction of DIRECTIONS) proxy.delay(direction, delayMs);
    },
    roundTrip: (silenceMs, done) => void roundTripMs(LOOPBACK, port, silenceMs).then(done),
  };
}

/** The faults of a node's link act on both of its proxies. */
function together(write: ServiceLink & HostAndPort, read: ServiceLink): ServiceLink & HostAndPort {
  const both = [write, read];
  return {
    ...write,
    setCut(isCut): void {
      for (const link of both) link.setCut(isCut);
    },
    setDelay(delayMs): void {
      for (const link of both) link.setDelay(delayMs);
    },
    breakConnections(breaks) {
      const ends = both.map((link) => link.breakConnections(breaks));
      return () => {
        for (const end of ends) end();
      };
    },
  };
}
