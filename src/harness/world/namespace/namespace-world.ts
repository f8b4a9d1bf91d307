/**
 * The namespace world: nodes are child processes, each with a network namespace and an address of its own. Any program
 * that runs on Linux can be a node, also one that gossips the addresses of its peers. Clients in the harness's process
 * dial the nodes directly.
 */

import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { Support } from '../../interfaces/primitives.ts';
import { allNodesOf } from '../../interfaces/processes.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { ChildWorld, childSupport } from '../real/child-world.ts';
import type { RealWorldOptions } from '../real/real-world.ts';
import type { ServerProcess } from '../real/server-process.ts';
import { requireWorld } from '../shared/platform.ts';
import { isInNamespaces } from './enter.ts';
import { namespaceLinks } from './link-tools.ts';
import { NamespaceNetwork } from './namespace-network.ts';

/** Runs each node as a process with its own network namespace. It needs Linux and `enterNamespaces`. */
export class NamespaceWorld extends ChildWorld {
  readonly name = 'namespace';
  #network: NamespaceNetwork | undefined;

  /** Throws HarnessError outside of the namespaces that `enterNamespaces` makes. */
  constructor(options: RealWorldOptions) {
    requireWorld('namespace');
    if (!isInNamespaces()) {
      throw new HarnessError(
        'not-in-namespaces',
        'The harness does not run in network namespaces of its own.',
        'Call `await enterNamespaces()` first in the main program.',
      );
    }
    super(options, false);
  }

  protected override environment(): Readonly<Record<string, string>> {
    const reported = super.environment();
    if (this.tap === undefined) return reported;
    return { ...reported, 'wires tapped': 'client alone: nodes speak to each other directly' };
  }

  protected listSupport(): Support {
    return { ...childSupport(this.options.system), ...namespaceLinks() };
  }

  protected async prepare(): Promise<{
    servers: readonly ServerProcess[];
    network: NamespaceNetwork;
  }> {
    const { cluster, system } = this.options;
    const { length } = allNodesOf(system, cluster.nodes);
    const network = await NamespaceNetwork.open(length, this.options.interceptorProgram);
    this.#network = network;
    const { sandbox } = this.options;
    for (let node = 1; sandbox !== undefined && node <= length; node++) {
      const guard = await sandbox.guardNode(network.launcherFor(node), network.harnessAddress);
      this.guards.push(guard);
      this.names.networks.set(node, guard);
    }
    await this.startServices(this.services, network.harnessAddress);
    const seen = Array.from({ length }, (_, index): NodeAddress => {
      const host = network.addressOf(index + 1);
      const { ports } = system;
      const dial = Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`] as const);
      return { node: index + 1, host, clientHost: host, ports, dial: Object.fromEntries(dial) };
    });
    const placements = await this.withRelays(
      network.harnessAddress,
      seen.map(({ node }) => ({
        seen,
        launcher: network.launcherFor(node),
        listProcesses: () => network.processesOf(node),
      })),
    );
    return { servers: await this.makeServers(placements), network };
  }

  protected override async release(): Promise<void> {
    await super.release();
    await this.#network?.close();
  }
}
