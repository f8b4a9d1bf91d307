/**
 * Shows the calls of the nodes to one database of a Compose project to the observer of the services. The packet filter of each node leads
 * its connections to a proxy in its agent, which asks the harness about each chunk. No connection leaves the networks of the project.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { messageOf } from '../../../../base/thrown.ts';
import type { ReadChunk } from '../../../interfaces/group.ts';
import type { Fate } from '../../../interfaces/service-calls.ts';
import type { UsedServices } from '../../../interfaces/used-services.ts';
import type { GateOrder } from '../../real/call-gates.ts';
import type { ContainerAgent } from '../container-agent.ts';
import { contains } from './compose-system.ts';

const POLL_MS = 50;

export interface FollowOptions {
  readonly key: string;
  readonly port: number;
  readonly container: Docker.Container;
  readonly services: UsedServices;
  /** Node 1 has the first. */
  readonly agents: readonly ContainerAgent[];
  /** It is called for each connection. */
  reader(): ReadChunk;
  fail(why: string): void;
}

type Decide = (bytes: Uint8Array, isRequest: boolean) => Fate;

export class FollowedCalls {
  readonly #options: FollowOptions;
  #isOver = false;
  #redirected: Promise<unknown> | undefined;

  constructor(options: FollowOptions) {
    this.#options = options;
  }

  /** Call it before the nodes start, because an open connection cannot be led to a proxy. */
  async start(): Promise<void> {
    const { key, port, services, agents, fail } = this.#options;
    try {
      await Promise.all(agents.map((agent) => agent.packetFilter.expect(key, port)));
    } catch (error) {
      services.note(
        `Umpire cannot see the calls to ${key}, because that needs nft: ${messageOf(error)}`,
      );
      return;
    }
    for (const [index, agent] of agents.entries()) this.#listen(index + 1, agent);
    this.#redirected = this.#redirect().catch((error: unknown) =>
      fail(`its connections could not be led to a proxy: ${messageOf(error)}`),
    );
  }

  /** New connections then go straight to the database, and the older ones no longer wait for the harness. */
  async stop(): Promise<void> {
    const { key, agents } = this.#options;
    this.close();
    if (this.#redirected === undefined) return;
    await this.#redirected;
    await Promise.all(agents.map((agent) => agent.packetFilter.unfollow(key)));
  }

  close(): void {
    this.#isOver = true;
  }

  /** A container gets its addresses when it starts. */
  async #redirect(): Promise<void> {
    const { key, port, container, agents } = this.#options;
    let info = await container.inspect();
    while (!info.State.Running || info.State.Restarting) {
      await sleep(POLL_MS);
      if (this.#isOver) return;
      info = await container.inspect();
    }
    const networks = Object.values(info.NetworkSettings.Networks);
    const follow = ({ addresses, packetFilter }: ContainerAgent): Promise<void> => {
      const shared = networks.filter(({ IPAddress, IPPrefixLen }) =>
        addresses.some((own) => contains(`${IPAddress}/${IPPrefixLen}`, own)),
      );
      const targets = shared.map(({ IPAddress }) => ({ host: IPAddress, port }));
      return packetFilter.follow(key, targets);
    };
    await Promise.all(agents.map(follow));
  }

  #listen(node: number, agent: ContainerAgent): void {
    const { key: service, reader, services, fail } = this.#options;
    const connections = new Map<number, Decide>();
    const send = (order: GateOrder): void => {
      agent.packetFilter.site
        .intercept({ kind: 'gate', service, order })
        .catch((error: unknown) => fail(`the proxy of node ${node} failed: ${messageOf(error)}`));
    };
    const open = (connection: number): Decide => {
      const read = reader();
      const release = (): void => send({ order: 'release', connection });
      const follow = services.follow({ node, service, release });
      return (bytes, isRequest) => follow(read(bytes, isRequest), isRequest);
    };
    agent.onGateReport(service, (report) => {
      if (report.report === 'closed') {
        connections.delete(report.connection);
        return;
      }
      const decide = connections.getOrInsertComputed(report.connection, open);
      const fate = decide(Buffer.from(report.bytes, 'base64'), report.isRequest);
      send({ order: 'decide', fate });
    });
  }
}
