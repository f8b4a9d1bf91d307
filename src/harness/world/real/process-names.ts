/** Gives the outside host names to nodes that are processes. Each gets an /etc/hosts of its own. */
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostsLinesOf } from '../../interfaces/host-name.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import type { InnerNetwork, ProgramStart, Sandbox } from '../../interfaces/sandbox.ts';
import { allEnded } from '../../support/all-ended.ts';
import { BUNDLE, SYSTEM_BUNDLES, withTrustedFiles } from '../../support/trusted-certificates.ts';
import type { HostNames } from './host-names.ts';

export class ProcessNames {
  /** By node, if each has a network of its own. */
  readonly networks = new Map<number, InnerNetwork>();
  readonly #releases: (() => Promise<unknown>)[] = [];
  #folder: string | undefined;

  async open(
    names: HostNames,
    nodes: readonly NodeAddress[],
    sandbox: Sandbox | undefined,
  ): Promise<void> {
    if (names.isEmpty) return;
    if (sandbox === undefined || sandbox.whyOpen !== undefined) {
      const why = sandbox?.whyOpen ?? 'they have no sandbox';
      throw new Error(
        `the nodes would reach the real hosts instead of their stand-ins, because their network is open: ${why}. Use --world simulation`,
      );
    }
    const folder = sandbox.makeMountFolder();
    const usual = readFileSync(sandbox.pathTo('/etc/hosts'), 'utf8');
    this.#folder = folder;
    names.writeAuthorities(folder, sandbox.allowed.tcp.length > 0);
    for (const { node, ports } of nodes) {
      const routes = names.routesOf(node, ports);
      const network = this.networks.get(node) ?? sandbox;
      for (const { at, target } of routes) this.#releases.push(await network.lead(at, target));
      writeFileSync(join(folder, `hosts-${node}`), hostsLinesOf(routes) + usual);
    }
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
    await allEnded(this.#releases.splice(0).map((release) => release()));
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }
}
