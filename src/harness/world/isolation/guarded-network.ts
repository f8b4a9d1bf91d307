/** One network namespace without a way out. It forwards the allowed addresses, and records the attempts to reach any other. */

import { isIP } from 'node:net';
import { join } from 'node:path';
import { hostPort } from '../../../base/host-port.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type { InnerNetwork, NetworkGuard } from '../../interfaces/sandbox.ts';
import { temporaryFolder } from '../../support/bundles.ts';
import { sourceProgram } from '../../support/source-program.ts';
import { tryInNamespaces } from '../namespace/enter.ts';
import { HelperProcess } from '../namespace/helper-process.ts';
import { runTool } from '../namespace/link-tools.ts';
import {
  addSets,
  BLOCKED_SETS,
  BLOCKING_RULES,
  blockedIn,
  elementsIn,
} from '../real/blocking-rules.ts';
import { carryOut, type ListenerOrder, NAME_SERVER } from './listeners.ts';
import { serveTunnel } from './tunnel.ts';

const TABLE = 'inet umpire_guard';
const LOOPBACK = '127.0.0.1';
/** The name server, and the addresses of `NamespaceNetwork`. */
const OWN_ADDRESSES = '10.76.0.0/14';

/** A port of loopback that only ever refused connections belongs to a service of the host. */
const RULES = [
  `add table ${TABLE}`,
  ...addSets(TABLE, { ...BLOCKED_SETS, refused: 'inet_service', accepted: 'inet_service' }),
  `add chain ${TABLE} out { type filter hook output priority 10; }`,
  ...[
    'tcp flags == syn | ack add @accepted { tcp sport }',
    'ip saddr 127.0.0.0/8 tcp flags == rst | ack tcp sequence 0 add @refused { tcp sport }',
    'ip6 saddr ::1 tcp flags == rst | ack tcp sequence 0 add @refused { tcp sport }',
    'fib daddr type local accept',
    `ip daddr ${OWN_ADDRESSES} accept`,
    ...BLOCKING_RULES,
  ].map((rule) => `add rule ${TABLE} out ${rule}`),
].join('\n');

let isFilterUsable: boolean | undefined;

function canFilter(): boolean {
  isFilterUsable ??= tryInNamespaces(`nft '${RULES}'`) === undefined;
  return isFilterUsable;
}

/** The way out of the namespace. */
export interface Exit {
  readonly tunnel: string;
  readonly allowed: readonly HostAndPort[];
}

let ownTunnel: Promise<string> | undefined;

/** The tunnel of `Exit` leads to the host, and an isolated harness is not there. */
function tunnelToHarness(): Promise<string> {
  const path = join(temporaryFolder(), 'inner-tunnel');
  ownTunnel ??= serveTunnel(path).then(() => path);
  return ownTunnel;
}

const addressesOfNames = new Map([['localhost', LOOPBACK]]);

/** The address of an allowed host inside the namespaces. A name gets one from the range that is reserved for tests of networks. */
export function innerAddressOf(host: string): string {
  if (isIP(host) !== 0) return host;
  const index = addressesOfNames.size;
  return addressesOfNames.getOrInsert(host, `198.18.${index >> 8}.${index & 255}`);
}

export class GuardedNetwork implements NetworkGuard, InnerNetwork {
  readonly #launcher: readonly string[];
  readonly #exit: Exit;
  /** Absent in the namespace of the harness. */
  readonly #helper: HelperProcess<ListenerOrder, readonly string[]> | undefined;
  readonly #opened = new Set<string>();
  /** Without nftables, a connection fails because it has no route, and only names are recorded. */
  readonly #hasFilter = canFilter();
  #servesNames = false;
  #isClosed = false;

  /** `launcher` runs a program in the namespace. It is empty for the namespace of the harness. */
  constructor(launcher: readonly string[], exit: Exit) {
    this.#launcher = launcher;
    this.#exit = exit;
    if (launcher.length === 0) return;
    this.#helper = new HelperProcess('the forwarding process of a test', () => [
      ...launcher,
      process.execPath,
      ...sourceProgram('harness/world/isolation/listeners-main'),
    ]);
  }

  /** With a `gateway`, the name server is that of the namespace behind it. */
  async start(gateway?: string): Promise<this> {
    const commands = ['link set lo up'];
    if (gateway === undefined) commands.push(`addr add ${NAME_SERVER} dev lo`);
    else commands.push(`route add ${NAME_SERVER} via ${gateway}`);
    if (this.#hasFilter) {
      await this.#run(['nft', '-f', '-'], RULES);
      // Without a route, a packet would not get as far as the filter.
      commands.push('route add default dev lo');
    }
    await this.#run(['ip', '-batch', '-'], commands.join('\n'));
    this.#servesNames = gateway === undefined;
    if (this.#servesNames) await this.order({ kind: 'name-server' });
    for (const address of this.#exit.allowed) await this.open(address);
    return this;
  }

  async open(target: HostAndPort): Promise<void> {
    const { tunnel } = this.#exit;
    const host = innerAddressOf(target.host);
    const at = { host, port: target.port };
    const key = hostPort(host, at.port);
    if (this.#opened.has(key)) return;
    this.#opened.add(key);
    if (!host.startsWith('127.') && host !== '::1')
      await this.#run(['ip', 'addr', 'replace', host, 'dev', 'lo']);
    await this.order({ kind: 'forward', at, tunnel, target });
  }

  async lead(at: HostAndPort, target: HostAndPort): Promise<() => Promise<unknown>> {
    await this.order({ kind: 'forward', at, tunnel: await tunnelToHarness(), target });
    return async () => this.#isClosed || (await this.order({ kind: 'close', at }));
  }

  order(order: ListenerOrder): Promise<readonly string[]> {
    return this.#helper?.carryOut(order) ?? carryOut(order);
  }

  async takeBlocked(ownPorts: ReadonlySet<number>): Promise<readonly string[]> {
    const names = this.#servesNames ? await this.order({ kind: 'take-names' }) : [];
    if (!this.#hasFilter) return names;
    const listed = await this.#run(['nft', `list table ${TABLE}`]);
    const flushes = [...Object.keys(BLOCKED_SETS), 'refused'].map(
      (set) => `flush set ${TABLE} ${set}`,
    );
    await this.#run(['nft', flushes.join('; ')]);
    const accepted = elementsIn(listed, 'accepted');
    // Nothing can listen at port 0. Redis connects to it during a fault that makes it a replica of no server.
    const ofHost = elementsIn(listed, 'refused')
      .filter((port) => port !== '0')
      .filter((port) => !accepted.includes(port) && !ownPorts.has(Number(port)))
      .map((port) => `${LOOPBACK}:${port}`);
    return [...names, ...blockedIn(listed), ...ofHost];
  }

  close(): void {
    this.#isClosed = true;
    this.#helper?.close();
  }

  #run(command: readonly string[], input = ''): Promise<string> {
    return runTool([...this.#launcher, ...command], `${input}\n`);
  }
}
