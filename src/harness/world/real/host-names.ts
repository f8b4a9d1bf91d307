/**
 * The outside host names of the real nodes in one run. Each node gets an /etc/hosts of its own, in which a name has an address that leads
 * to that node's link.
 */
import { once } from 'node:events';
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { createServer, rootCertificates } from 'node:tls';
import { describeDistrust, type HostName } from '../../interfaces/host-name.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type { InnerNetwork, ProgramStart, Sandbox } from '../../interfaces/sandbox.ts';
import { allEnded } from '../../support/all-ended.ts';
import { splice } from '../../support/splice.ts';
import { BUNDLE, withTrustedFiles, writeTrustedFiles } from '../../support/trusted-certificates.ts';

/** The lists of Debian and of Red Hat. libcurl reads no variable. */
const SYSTEM_BUNDLES = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt'];
const REJECTION = /ALERT_(UNKNOWN_CA|\w*CERTIFICATE)/;

/** No other link has this port while the run lasts. */
const addressFor = ({ port }: HostAndPort): string => `127.77.${port >> 8}.${port & 255}`;

export class HostNames {
  readonly #sandbox: Sandbox | undefined;
  readonly #networks: ReadonlyMap<number, InnerNetwork>;
  readonly #authorities = new Set<string>();
  /** The lines of each node. */
  readonly #hosts = new Map<number, string>();
  readonly #releases: (() => unknown)[] = [];
  #folder: string | undefined;

  /** `networks` has the nodes that have a network of their own. */
  constructor(sandbox: Sandbox | undefined, networks: ReadonlyMap<number, InnerNetwork>) {
    this.#sandbox = sandbox;
    this.#networks = networks;
  }

  async add(
    name: HostName,
    links: ReadonlyMap<number, HostAndPort>,
    fail: (why: string) => void,
  ): Promise<void> {
    const sandbox = this.#sandbox;
    if (sandbox === undefined || sandbox.whyOpen !== undefined) {
      const why = sandbox?.whyOpen ?? 'the nodes are not isolated';
      throw new Error(
        `its nodes would reach the real ${name.host}, because ${why}. Use --world simulation`,
      );
    }
    const folder = (this.#folder ??= sandbox.makeMountFolder());
    this.#authorities.add(name.credentials.authority);
    const usual = sandbox.allowed.tcp.length > 0 ? rootCertificates : [];
    writeTrustedFiles(folder, [...this.#authorities], usual);
    for (const [node, link] of links) {
      const host = addressFor(link);
      const network = this.#networks.get(node) ?? sandbox;
      for (const { port, isSecure } of name.ports) {
        const target = isSecure ? await this.#endTls(name, link, fail) : link;
        this.#releases.push(await network.lead({ host, port }, target));
      }
      const earlier = this.#hosts.get(node) ?? readFileSync(sandbox.pathTo('/etc/hosts'), 'utf8');
      this.#hosts.set(node, `${host} ${name.host}\n${earlier}`);
      writeFileSync(join(folder, `hosts-${node}`), `${this.#hosts.get(node)}`);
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
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    this.#releases.push(() => server.close());
    return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  }

  /** Returns the start of a program that sees the names of this node, and trusts their certificates. */
  giveTo(node: number, start: ProgramStart): ProgramStart {
    const folder = this.#folder;
    if (folder === undefined) return start;
    const bundles = SYSTEM_BUNDLES.filter(existsSync).map((path) => realpathSync(path));
    const mounts = new Map(bundles.map((path) => [path, join(folder, BUNDLE)]));
    mounts.set('/etc/hosts', join(folder, `hosts-${node}`));
    return { ...start, env: withTrustedFiles(folder, start.env), mounts };
  }

  async close(): Promise<void> {
    await allEnded(this.#releases.splice(0).map(async (release) => await release()));
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }
}
