/**
 * The outside host names of the real nodes in one run. For each node, a name gets an address of its loopback that leads to that node's
 * link. The world opens those addresses, and gives the nodes the names and the authorities.
 */
import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { createServer, rootCertificates, type Server } from 'node:tls';
import { describeDistrust, type HostName, type NameRoute } from '../../interfaces/host-name.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import { splice } from '../../support/splice.ts';
import { writeTrustedFiles } from '../../support/trusted-certificates.ts';

const REJECTION = /ALERT_(UNKNOWN_CA|\w*CERTIFICATE)/;

/** No other link has this port while the run lasts. */
const addressFor = ({ port }: HostAndPort): string => `127.77.${port >> 8}.${port & 255}`;

export class HostNames {
  readonly #authorities = new Set<string>();
  readonly #routes = new Map<number, NameRoute[]>();
  readonly #servers: Server[] = [];

  get isEmpty(): boolean {
    return this.#authorities.size === 0;
  }

  async add(
    name: HostName,
    links: ReadonlyMap<number, HostAndPort>,
    fail: (why: string) => void,
  ): Promise<void> {
    this.#authorities.add(name.credentials.authority);
    for (const [node, link] of links) {
      for (const { port, isSecure } of name.ports) {
        const at = { host: addressFor(link), port };
        const target = isSecure ? await this.#endTls(name, link, fail) : link;
        this.#routes.getOrInsert(node, []).push({ name: name.host, at, target });
      }
    }
  }

  async #endTls(
    name: HostName,
    link: HostAndPort,
    fail: (why: string) => void,
  ): Promise<HostAndPort> {
    const { certificate: cert, key } = name.credentials;
    const server = createServer(
      { cert, key, ALPNProtocols: ['http/1.1'], noDelay: true },
      (socket) => splice(socket, connect({ ...link, noDelay: true })),
    );
    server.on('tlsClientError', ({ code = '' }: NodeJS.ErrnoException) => {
      if (REJECTION.test(code)) fail(`${describeDistrust(name.host)} (${code})`);
    });
    this.#servers.push(server);
    await once(server.listen(0, link.host).unref(), 'listening');
    return { host: link.host, port: (server.address() as AddressInfo).port };
  }

  /** Leaves out the node's own ports, at which it may listen on all addresses. */
  routesOf(node: number, ownPorts: Readonly<Record<string, number>>): readonly NameRoute[] {
    const own = Object.values(ownPorts);
    return (this.#routes.get(node) ?? []).filter(({ at }) => !own.includes(at.port));
  }

  /** Nodes that may reach real addresses need the usual authorities too. */
  writeAuthorities(folder: string, reachesOutside: boolean): void {
    writeTrustedFiles(folder, [...this.#authorities], reachesOutside ? rootCertificates : []);
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }
}
