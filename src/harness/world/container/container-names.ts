/** Gives the outside host names to nodes in containers. A node shares the loopback and the /etc/hosts of its agent. */
import { chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { BUNDLE, SYSTEM_BUNDLES, withTrustedFiles } from '../../support/trusted-certificates.ts';
import type { ContainerAgent } from './container-agent.ts';
import type { LaunchRequest } from './container-world.ts';

const TRUSTED_MOUNT = '/umpire-trusted';

/** What the container of a node needs to trust the certificates of the names. */
export interface Trust {
  /** Paths of this host, by their paths in the container. */
  readonly mounts: ReadonlyMap<string, string>;
  /** `given` are the lines of the container's environment. The result has only the variables that change. */
  variablesBeside(given: readonly string[]): Readonly<Record<string, string>>;
}

function variablesBeside(lines: readonly string[]): Readonly<Record<string, string>> {
  const given = Object.fromEntries(lines.map((line) => line.split(/=(.*)/s, 2)));
  const all = Object.entries(withTrustedFiles(TRUSTED_MOUNT, given));
  const changed = all.filter(([name, value]) => value !== given[name]);
  return Object.fromEntries(changed.map(([name, value]) => [name, `${value}`]));
}

/** Returns undefined if the run has no such names. */
export async function openNames(
  { hostNames, directory, allowed }: LaunchRequest,
  nodes: readonly NodeAddress[],
  agents: readonly ContainerAgent[],
): Promise<Trust | undefined> {
  if (hostNames === undefined || hostNames.isEmpty) return undefined;
  const folder = join(directory, 'trusted');
  hostNames.writeAuthorities(folder, allowed.length > 0);
  // The user of an image may have any id.
  chmodSync(folder, 0o755);
  for (const name of readdirSync(folder)) chmodSync(join(folder, name), 0o644);
  for (const [index, { node, ports }] of nodes.entries())
    await agents[index]?.perform({ task: 'names', routes: hostNames.routesOf(node, ports) });
  const mounts = new Map(SYSTEM_BUNDLES.map((path) => [path, join(folder, BUNDLE)]));
  return { mounts: mounts.set(TRUSTED_MOUNT, folder), variablesBeside };
}
