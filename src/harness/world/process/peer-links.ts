/** The proxies between nodes: one for each port that a node has for its peers, in each directed link. */

import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { System } from '../../interfaces/system.ts';
import type { WireTap } from '../../messages/wire-tap/wire-tap.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { DELAY_PROBE_MS, type LinkDefect } from '../real/bad-links.ts';
import { LinkProxy } from '../real/link-proxy.ts';
import { probeLink } from '../real/probes.ts';
import type { LinkState, PeerNetwork } from '../real/real-world.ts';

/** A node by its true address. */
export type PeerAddress = Omit<NodeAddress, 'dial'>;

interface DirectedLink {
  readonly from: number;
  readonly to: number;
  readonly name: string;
  readonly proxy: LinkProxy;
  readonly proxyPort: number;
}

export class PeerLinks implements PeerNetwork {
  readonly #system: System;
  readonly #links: readonly DirectedLink[];

  private constructor(system: System, links: readonly DirectedLink[]) {
    this.#system = system;
    this.#links = links;
  }

  static async open(
    system: System,
    peers: readonly PeerAddress[],
    tap: WireTap | undefined,
  ): Promise<PeerLinks> {
    const links: DirectedLink[] = [];
    // Without a probe no cut could be verified, so that nothing is gained by proxies.
    const [, ...names] = system.linkProbe === undefined ? [] : Object.keys(system.ports);
    const { port } = system.linkProbe ?? {};
    if (port !== undefined && peers.length > 1 && !names.includes(port))
      throw new HarnessError(
        'definition-invalid',
        `\`linkProbe\` names the port ${JSON.stringify(port)}, which the nodes do not use to connect to each other`,
        'Name one of `ports`, but not the first, which is the client port.',
      );
    for (const { node: from } of peers) {
      for (const { node: to, ports } of peers) {
        if (to === from) continue;
        for (const name of names) {
          const proxy = new LinkProxy(ports[name] as number, {
            announces: system.linkProbe?.awaitsProxies === true,
            probeBytes: system.linkProbe?.bytes,
            ...(tap === undefined ? {} : { tap: () => tap.connection(name, from, to) }),
          });
          links.push({ from, to, name, proxy, proxyPort: await proxy.open() });
        }
      }
    }
    return new PeerLinks(system, links);
  }

  /** All nodes as `from` sees them: it dials the proxies of its own links. */
  seenFrom(from: number, peers: readonly PeerAddress[]): readonly NodeAddress[] {
    return peers.map((peer) => {
      const dial = Object.entries(peer.ports).map(([name, port]) => {
        const link = this.#links.find(
          (each) => each.from === from && each.to === peer.node && each.name === name,
        );
        return [name, `127.0.0.1:${link?.proxyPort ?? port}`] as const;
      });
      return { ...peer, dial: Object.fromEntries(dial) };
    });
  }

  /** Bytes from `from` to `to` stall, on connections that either of them dialled. */
  cut(from: number, to: number, done: () => void): void {
    for (const { proxy } of this.#between(from, to)) proxy.cut('forward');
    for (const { proxy } of this.#between(to, from)) proxy.cut('backward');
    done();
  }

  join(from: number, to: number, done: () => void): void {
    for (const { proxy } of this.#between(from, to)) proxy.join('forward');
    for (const { proxy } of this.#between(to, from)) proxy.join('backward');
    done();
  }

  readonly delay: LinkDefect = {
    set: async (from, to, delayMs) => {
      for (const { proxy } of this.#between(from, to)) proxy.delay('forward', delayMs);
      for (const { proxy } of this.#between(to, from)) proxy.delay('backward', delayMs);
    },
    measure: async (from, to) => {
      const startMs = performance.now();
      const state = await new Promise((done) => this.probe(from, to, done, DELAY_PROBE_MS));
      return state === 'open' ? performance.now() - startMs : Infinity;
    },
  };

  probe(from: number, to: number, done: (state: LinkState) => void, silenceMs?: number): void {
    const { linkProbe } = this.#system;
    const link = this.#between(from, to).find(({ name }) => name === linkProbe?.port);
    if (link === undefined || linkProbe === undefined) done('blocked');
    else probeLink(link.proxy, link.proxyPort, linkProbe.bytes, done, silenceMs);
  }

  proxiesOf(node: number): readonly LinkProxy[] {
    return this.#links
      .filter(({ from, to }) => from === node || to === node)
      .map(({ proxy }) => proxy);
  }

  /** Without proxies the traffic is not known. */
  async usedLinks(): Promise<readonly (readonly [number, number])[] | undefined> {
    if (this.#system.linkProbe === undefined) return undefined;
    const used = this.#links.filter(({ proxy }) => proxy.isUsed);
    return used.map(({ from, to }) => [from, to]);
  }

  close(): void {
    for (const { proxy } of this.#links) proxy.close();
  }

  #between(from: number, to: number): readonly DirectedLink[] {
    return this.#links.filter((link) => link.from === from && link.to === to);
  }
}
