/** A cluster of two systems: a ZooKeeper ensemble, and servers of the registry that keep persistent instances in it. */

import type { NodeAddress } from '../harness/interfaces/node-address.ts';
import type { CoreNodes, MakeServer } from '../harness/interfaces/nodes.ts';
import type { CoreSystem, System } from '../harness/interfaces/system.ts';
import { bundleOnce } from '../harness/support/bundles.ts';
import { RegistryServer } from '../registry/core/server.ts';
import { registry, registryProgram } from '../systems/registry/system.ts';
import { drawEnsemble } from '../systems/zookeeper/nodes/cluster.ts';
import { makeUmpireServer } from '../systems/zookeeper/nodes/umpire.ts';
import { umpireProgram, zookeeper } from '../systems/zookeeper/system.ts';

/** The nodes of the ensemble. All others are servers of the registry. */
export const KEEPERS = [1, 2, 3];

const isKeeper = ({ node }: NodeAddress): boolean => KEEPERS.includes(node);
const without = (all: readonly NodeAddress[], left: (node: NodeAddress) => boolean) =>
  all.filter((node) => !left(node));
const keepersIn = (all: readonly NodeAddress[]) => all.filter(isKeeper);

const configure: CoreNodes['configure'] = (self, all, cluster) => {
  if (isKeeper(self)) return zookeeper.nodes.configure(self, keepersIn(all), cluster);
  const own = registry.nodes.configure(self, without(all, isKeeper), cluster);
  const hosts = keepersIn(all).map(({ host, ports }) => ({
    host,
    port: ports.client,
  }));
  return { ...(own as object), zookeeper: hosts };
};

const makeServer: MakeServer = (config: object) =>
  'sid' in config ? makeUmpireServer(config as never) : new RegistryServer(config as never);

/** ZooKeeper reads the first four letters, and the registry the whole line. */
const question = (word: string): string => `${word} / HTTP/1.0\r\n\r\n`;

export const registryWithZooKeeper: CoreSystem = {
  ...registry,
  name: 'registry-with-zookeeper',
  ports: { ...zookeeper.ports, peer: registry.ports.peer as number },
  planner: {
    cluster: (nodes) => ({
      ...drawEnsemble(KEEPERS.length),
      ...registry.planner.cluster(nodes),
      tickTimeMs: 200,
    }),
  },
  nodes: { ...registry.nodes, configure, makeServer },
  roles: {
    kind: 'text',
    alive: question(zookeeper.roles.alive),
    mode: question(zookeeper.roles.mode),
    modeOf: (answer) => (answer.startsWith('HTTP') ? registry : zookeeper).roles.modeOf(answer),
  },
};

/** The same as processes, without proxies: nodes can be killed, but links cannot be cut. */
export async function registryWithZooKeeperProcesses(): Promise<System> {
  const [registryFile, zookeeperFile] = await Promise.all([
    bundleOnce({ name: 'registry', entryPoint: 'src/registry/main.ts' }),
    bundleOnce({ name: 'server', entryPoint: 'src/server/main.ts' }),
  ]);
  const servers = registryProgram(registryFile);
  const keepers = umpireProgram(zookeeperFile);
  const { linkProbe: _, ...system } = registryWithZooKeeper;
  return {
    ...system,
    nodes: {
      kind: 'program',
      clock: registry.nodes.clock,
      program(self, all, cluster) {
        if (isKeeper(self)) return keepers(self, keepersIn(all), cluster);
        const own = servers(self, without(all, isKeeper), cluster);
        const hosts = keepersIn(all).map(
          ({ clientHost, ports }) => `${clientHost}:${ports.client}`,
        );
        return { ...own, command: [...own.command, '--zookeeper', hosts.join()] };
      },
    },
  };
}
