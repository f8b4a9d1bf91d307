/** Moves a command that tests a user's processes into a network namespace of its own. The first process stays outside, to serve the tunnel. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { WorldName } from '../../interfaces/world.ts';
import { temporaryFolder } from '../../support/bundles.ts';
import {
  enterNetwork,
  enterNewNamespaces,
  isInOwnNetwork,
  whyNoNamespaces,
} from '../namespace/enter.ts';
import { listeningSockets } from './private-mounts.ts';
import { forward, serveTunnel } from './tunnel.ts';

/** Names the folder of the first process, which has its tunnel and its list of sockets. */
const OUTSIDE = 'UMPIRE_OUTSIDE';

/** What an isolated program needs from the network namespace in which the command was started. */
export interface Outside {
  readonly tunnel: string;
  readonly sockets: readonly string[];
}

async function serveOutside(): Promise<string> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'sockets.json'), JSON.stringify(listeningSockets()));
  await serveTunnel(join(folder, 'tunnel'));
  return folder;
}

/** Undefined unless `enterIsolation` has started this process. */
let entered: string | undefined;

export const isIsolated = (): boolean => entered !== undefined;

let serving: Promise<string> | undefined;

export async function outside(): Promise<Outside> {
  serving ??= entered === undefined ? serveOutside() : Promise.resolve(entered);
  const folder = await serving;
  const sockets: string[] = JSON.parse(readFileSync(join(folder, 'sockets.json'), 'utf8'));
  return { tunnel: join(folder, 'tunnel'), sockets };
}

/** For a harness of the process world: a command that enters the host's mount namespace, from which containers get their mounts. */
export const hostMounts = (): readonly string[] | undefined =>
  isIsolated() ? ['nsenter', `--target=${process.ppid}`, '--mount', '--'] : undefined;

const reached = new Set([0]);

/** Lets an isolated harness connect to these ports of the host's loopback, such as those that Docker has published. It skips port 0. */
export async function reachHostPorts(ports: readonly number[]): Promise<void> {
  for (const port of ports) {
    if (entered === undefined || reached.has(port)) continue;
    reached.add(port);
    const address = { host: '127.0.0.1', port };
    await forward(address, join(entered, 'tunnel'), address);
  }
}

/** Like `enterNamespaces`, it runs the same command line again. It returns at once if the world or the host has no such isolation. */
export async function enterIsolation(world: WorldName): Promise<void> {
  if (isIsolated() || (world !== 'process' && world !== 'namespace')) return;
  if (process.env[OUTSIDE] !== undefined && isInOwnNetwork()) {
    entered = process.env[OUTSIDE];
    delete process.env[OUTSIDE];
    return;
  }
  if (whyNoNamespaces() !== undefined) return;
  process.env[OUTSIDE] = await serveOutside();
  await (world === 'namespace' ? enterNewNamespaces() : enterNetwork());
}
