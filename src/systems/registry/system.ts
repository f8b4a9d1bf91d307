/** The AP service registry as a system under test. */

import type { NodeAddress } from '../../harness/interfaces/node-address.ts';
import type { MakeNodeProgram } from '../../harness/interfaces/nodes.ts';
import type { CoreSystem, System } from '../../harness/interfaces/system.ts';
import type { ClusterSpec } from '../../harness/plan/plan.ts';
import { plainCluster } from '../../harness/plan/plan.ts';
import {
  type RegistryConfig,
  type Repair,
  repairNames,
  timingsAt,
} from '../../registry/core/config.ts';
import { RegistryServer } from '../../registry/core/server.ts';
import { RegistryClient, RegistryError } from './client.ts';

export { leave, lookUp, register, request } from './client.ts';

/**
 * Parameters of a cluster. `speed` divides Netflix's timings: at 1 a heartbeat comes every 30 s. Each repair is on (1) or
 * off (0).
 */
export type RegistryCluster = ClusterSpec & { readonly speed: number } & Readonly<
    Record<Repair, number>
  >;

/** A simulation has the time for Netflix's own timings. In real worlds a heartbeat comes every second. */
const REAL_SPEED = 30;
const PROBE = 'GET / HTTP/1.0\r\n\r\n';

/** The AP service registry as a system under test. */
export const registry: CoreSystem = {
  name: 'registry',
  ports: { client: 8761, peer: 8762 },
  nodes: {
    kind: 'cores',
    clock: { kind: 'unreadable', why: 'the registry does not report its clock' },
    configure: configOf,
    makeServer: (config: RegistryConfig) => new RegistryServer(config),
  },
  client: {
    kind: 'core',
    open: (options, _, { speed = 1 }) => new RegistryClient(options, timingsAt(speed).renewalMs),
    errorOf(error) {
      if (!(error instanceof RegistryError)) return undefined;
      const { status } = error;
      if (status === undefined) return { code: 'NoAnswer', isDefinite: false };
      return { code: `Status${status}`, isDefinite: status >= 400 && status < 500 };
    },
    unansweredErrors: ['NoAnswer'],
  },
  roles: {
    kind: 'text',
    alive: PROBE,
    mode: PROBE,
    modeOf: (answer) => (answer.startsWith('HTTP/1.1 200') ? 'equal' : 'unreachable'),
  },
  linkProbe: { port: 'peer', bytes: new TextEncoder().encode(PROBE), awaitsProxies: true },
  observers: [],
  planner: {
    cluster: (nodes, prng): RegistryCluster => ({
      ...plainCluster(nodes),
      speed: prng === undefined ? REAL_SPEED : 1,
      hints: 1,
      heartbeats: 1,
      read: 0,
    }),
  },
};

/** `serverFile` is the bundle of `main.ts`. */
export function registryProgram(serverFile: string): MakeNodeProgram {
  return (self, all, cluster) => {
    const { host, port, peerPort, peers, repairs } = configOf(self, all, cluster);
    return {
      command: [
        process.execPath,
        serverFile,
        ...['--host', host, '--port', `${port}`, '--peer-port', `${peerPort}`],
        ...['--speed', `${cluster.speed}`, '--repair', repairs.join() || 'none'],
        ...peers.flatMap((peer) => ['--peer', `http://${peer.host}:${peer.port}${peer.path}`]),
      ],
      environment: { UMPIRE_PARENT_PIPE: '1', UMPIRE_DIAL_MAP: 'dial-map.json' },
      files: { 'dial-map.json': JSON.stringify(dialMapOf(self, all)) },
    };
  };
}

/** The registry's servers as processes. */
export function registryProcesses(serverFile: string): System {
  const { clock } = registry.nodes;
  return { ...registry, nodes: { kind: 'program', program: registryProgram(serverFile), clock } };
}

/** Peers have the true addresses of each other. This redirects them to proxies, where the world has some. */
function dialMapOf(self: NodeAddress, all: readonly NodeAddress[]): Record<string, string> {
  const redirected = all.flatMap(({ node, host, ports, dial: { peer = '' } }) => {
    const address = `${host}:${ports.peer}`;
    return node === self.node || address === peer ? [] : [[address, peer]];
  });
  return Object.fromEntries(redirected) as Record<string, string>;
}

function configOf(
  { node, clientHost, ports }: NodeAddress,
  all: readonly NodeAddress[],
  cluster: ClusterSpec,
): RegistryConfig {
  const { client: port = 0, peer: peerPort = 0 } = ports;
  const others = all.filter((other) => other.node !== node);
  return {
    host: clientHost,
    port,
    peerPort,
    peers: others.map((other) => {
      return { host: other.host, port: other.ports.peer ?? 0, path: '/eureka/v2' };
    }),
    timings: timingsAt(cluster.speed ?? 1),
    repairs: repairNames.filter((name) => cluster[name] === 1),
    isSelfPreserving: true,
  };
}
