/**
 * The process world: servers are child processes on loopback with real sockets and files, clients live in
 * the harness's process. A user-space proxy stands in every directed link between nodes, and between a client and a
 * server where the wires are tapped. So each node has to take a list of its peers' addresses that is its own.
 */

import type { Support } from '../../interfaces/primitives.ts';
import { allNodesOf } from '../../interfaces/processes.ts';
import type { System } from '../../interfaces/system.ts';
import { NO_RIGHT_TO_MOUNT } from '../fuse/mount.ts';
import { ChildWorld, childSupport } from '../real/child-world.ts';
import { findFreePorts } from '../real/free-ports.ts';
import { asOrdinaryUser } from '../real/node-user.ts';
import { diskSupport } from '../real/real-disks.ts';
import type { RealWorldOptions } from '../real/real-world.ts';
import type { ServerProcess } from '../real/server-process.ts';
import { requireWorld } from '../shared/platform.ts';
import { type PeerAddress, PeerLinks } from './peer-links.ts';

const LOOPBACK = '127.0.0.1';
const NO_PROXIES =
  'nodes that share the loopback address connect to each other directly; network faults between them need a `linkProbe`, or network namespaces';
const ONLY_BY_NAME =
  'on loopback, clients have to connect to proxies on other ports; enable that with --nemesis connection';

export function processSupport(system: System, keepsClientPorts = false): Support {
  const gap = system.linkProbe === undefined ? NO_PROXIES : undefined;
  return {
    ...childSupport(system),
    cut: { gap },
    delay: { gap },
    'lose-packets': 'proxies on loopback pass on bytes, so they cannot lose single packets',
    'cut-clients': {},
    break: { gap: keepsClientPorts && gap !== undefined ? ONLY_BY_NAME : undefined },
  };
}

/** Runs each node as a process on loopback, with a proxy in each link between nodes. */
export class ProcessWorld extends ChildWorld {
  readonly name = 'process';
  #links: PeerLinks | undefined;

  constructor(options: RealWorldOptions) {
    requireWorld('process');
    super(options, options.system.linkProbe !== undefined);
  }

  protected listSupport(): Support {
    const { system, cluster, sandbox } = this.options;
    const support = processSupport(system, cluster.keepsClientPorts === 1);
    // The root of a user namespace could mount a disk, but not for the container of a service.
    const isIsolated = sandbox !== undefined && sandbox.whyOpen === undefined;
    const isOrdinary = isIsolated && asOrdinaryUser().length > 0;
    return isOrdinary ? { ...support, ...diskSupport(NO_RIGHT_TO_MOUNT) } : support;
  }

  protected async prepare(): Promise<{ servers: readonly ServerProcess[]; network: PeerLinks }> {
    const { cluster, system } = this.options;
    await this.startServices(this.services, LOOPBACK);
    const names = Object.keys(system.ports);
    const { length } = allNodesOf(system, cluster.nodes);
    const free = await findFreePorts(length * names.length);
    for (const port of free) await this.options.sandbox?.publish(port);
    const peers = Array.from({ length }, (_, index): PeerAddress => {
      const own = free.slice(names.length * index);
      const ports = Object.fromEntries(names.map((name, place) => [name, own[place] as number]));
      return { node: index + 1, host: LOOPBACK, clientHost: LOOPBACK, ports };
    });
    const links = await PeerLinks.open(system, peers, this.tap);
    this.#links = links;
    const forwarding = this.options.sandbox?.sharesNetwork === false && {
      isForwarded: true as const,
    };
    const placements = await this.withRelays(
      LOOPBACK,
      peers.map(({ node }) => ({
        seen: links.seenFrom(node, peers).map((peer) => ({ ...peer, ...forwarding })),
        watchdog: this.watchdog(),
      })),
    );
    return { servers: await this.makeServers(placements), network: links };
  }

  protected override async release(): Promise<void> {
    await super.release();
    this.#links?.close();
  }
}
