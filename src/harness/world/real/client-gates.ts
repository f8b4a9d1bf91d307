/** Proxies in front of the nodes, which all clients dial. They cut clients off where the network cannot. */

import { required } from '../../../base/assert.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { ClientLinks } from './bad-links.ts';
import { LinkProxy } from './link-proxy.ts';
import { roundTripMs } from './probes.ts';
import type { RealServer } from './real-server.ts';

const LOOPBACK = '127.0.0.1';
const SILENCE_MS = 1000;

type ClientPort = Pick<RealServer, 'clientHost' | 'clientPort'>;

interface Gate {
  readonly node: number;
  readonly targetPort: number;
  readonly port: number;
  readonly proxy: LinkProxy;
}

export class ClientGates implements ClientLinks {
  /** The first gate of a node is that of its clients' port. */
  readonly #gates: Gate[] = [];

  /** A client library may use any port of `nodes`. */
  async open(servers: readonly RealServer[], nodes: readonly NodeAddress[]): Promise<void> {
    for (const { node, clientHost, clientPort } of servers) {
      const { ports = {} } = nodes.find((one) => one.node === node) ?? {};
      for (const targetPort of new Set([clientPort, ...Object.values(ports)])) {
        const proxy = new LinkProxy(targetPort, { host: clientHost, announces: false });
        this.#gates.push({ node, targetPort, proxy, port: await proxy.open() });
      }
    }
  }

  clientPortOf(node: number): ClientPort {
    const { port } = required(this.#gatesOf(node)[0], `the gate of node ${node}`);
    return { clientHost: LOOPBACK, clientPort: port };
  }

  /** The node as its clients dial it. */
  inFrontOf(address: NodeAddress): NodeAddress {
    const gates = this.#gatesOf(address.node);
    const ports = Object.entries(address.ports).map(
      ([name, port]) =>
        [name, gates.find(({ targetPort }) => targetPort === port)?.port ?? port] as const,
    );
    const dial = Object.fromEntries(ports.map(([name, port]) => [name, `${LOOPBACK}:${port}`]));
    return {
      ...address,
      host: LOOPBACK,
      clientHost: LOOPBACK,
      ports: Object.fromEntries(ports),
      dial,
    };
  }

  async setCut(node: number, isCut: boolean): Promise<void> {
    for (const { proxy } of this.#gatesOf(node)) {
      for (const direction of ['forward', 'backward'] as const)
        proxy[isCut ? 'cut' : 'join'](direction);
    }
  }

  async isCut(node: number): Promise<boolean> {
    return (
      (await roundTripMs(LOOPBACK, this.clientPortOf(node).clientPort, SILENCE_MS)) === Infinity
    );
  }

  proxiesOf(node: number): readonly LinkProxy[] {
    return this.#gatesOf(node).map(({ proxy }) => proxy);
  }

  close(): void {
    for (const { proxy } of this.#gates) proxy.close();
  }

  #gatesOf(node: number): readonly Gate[] {
    return this.#gates.filter((gate) => gate.node === node);
  }
}
