/** The held network of real nodes. Each node has a relay, and dials the listeners of that relay in place of its peers. */
import { messageOf } from '../../../base/thrown.ts';
import {
  BufferedConnection,
  type HeldConnection,
  type HeldDial,
  type HeldNetwork,
} from '../../interfaces/held-network.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { Relay, RelayOrder, RelayReport } from './socket-relay.ts';

interface Site {
  readonly address: NodeAddress;
  readonly relay: Relay;
  readonly connections: Map<number, BufferedConnection>;
  readonly dials: HeldDial[];
}

export class RelayedNetwork implements HeldNetwork {
  /** The first order that a relay did not carry out. */
  failure: string | undefined;
  readonly #sites = new Map<number, Site>();
  readonly #listeners = new Map<number, Omit<HeldDial, 'connection'>>();
  #lastId = 0;

  /** Returns all nodes as this node has to see them. It reaches its relay at `host`. */
  async add(
    node: number,
    all: readonly NodeAddress[],
    relay: Relay,
    host: string,
  ): Promise<readonly NodeAddress[]> {
    const address = all.find((one) => one.node === node) as NodeAddress;
    const site: Site = { address, relay, connections: new Map(), dials: [] };
    this.#sites.set(node, site);
    relay.onReport = (report) => this.#take(site, report);
    const relayed = async (peer: NodeAddress): Promise<NodeAddress> => {
      if (peer === address) return peer;
      const [ports, dial] = [{ ...peer.ports }, { ...peer.dial }];
      for (const port of Object.keys(ports).slice(1)) {
        const id = ++this.#lastId;
        this.#listeners.set(id, { to: peer.node, port });
        ports[port] = (await relay.carryOut({ order: 'listen', id, host })) as number;
        dial[port] = `${host}:${ports[port]}`;
      }
      return { ...peer, host, ports, dial };
    };
    return await Promise.all(all.map(relayed));
  }

  takeDials(node: number): readonly HeldDial[] {
    return (this.#sites.get(node) as Site).dials.splice(0);
  }

  connect(node: number, port: string): HeldConnection {
    const site = this.#sites.get(node) as Site;
    const { host, ports } = site.address;
    const id = ++this.#lastId;
    this.#order(site, { order: 'connect', id, host, port: ports[port] as number });
    return this.#open(site, id);
  }

  #open(site: Site, id: number): BufferedConnection {
    const connection = new BufferedConnection('connecting', {
      accept: () => {},
      write: (bytes) =>
        this.#order(site, { order: 'write', id, bytes: Buffer.from(bytes).toString('base64') }),
      close: () => this.#order(site, { order: 'close', id }),
    });
    site.connections.set(id, connection);
    return connection;
  }

  #order({ relay, address }: Site, order: RelayOrder): void {
    relay.carryOut(order).catch((error: unknown) => {
      this.failure ??= `the relay of server ${address.node} failed: ${messageOf(error)}`;
    });
  }

  #take(site: Site, report: RelayReport): void {
    if (report.report === 'accepted') {
      const target = this.#listeners.get(report.listener) as Omit<HeldDial, 'connection'>;
      site.dials.push({ ...target, connection: this.#open(site, report.id) });
      return;
    }
    const connection = site.connections.get(report.id) as BufferedConnection;
    if (report.report === 'received') connection.received.push(Buffer.from(report.bytes, 'base64'));
    else if (report.report === 'connected') connection.accept();
    else {
      connection.state = 'closed';
      site.connections.delete(report.id);
    }
  }
}
