/**
 * Keeps the containers of one run away from the engine's host and from everything beyond it. An internal network would not do: it
 * has no published ports, and its containers still reach the host. The rules belong to an `nft` process in a container on the host's
 * network, and the kernel removes them when that process ends.
 */
import { readFileSync } from 'node:fs';
import { isIP, isIPv4 } from 'node:net';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type { NetworkGuard } from '../../interfaces/sandbox.ts';
import { addSets, BLOCKED_SETS, BLOCKING_RULES, blockedIn } from '../real/blocking-rules.ts';
import { AGENT_RIGHTS } from './container-agent.ts';
import { awaitEngine } from './engine-timeouts.ts';
import type { Trial } from './mounts.ts';
import { attach, type Streams, startPod } from './pod.ts';

/** The answer to this command marks the end of the answers before it. */
const MARK = 'describe ip ttl';
const MARKED = 'payload expression, datatype';
const OF_HOST = /^(localhost|127\..*|host\.(docker|containers)\.internal)$/;
const LISTENING = '0A';

export interface FirewallOptions {
  readonly helper: Trial;
  /** Those of all networks of the run. */
  readonly subnets: readonly string[];
  readonly gateway: string;
  readonly allowed: readonly HostAndPort[];
}

/** The gateway is new in this run, so only the harness's proxies listen on exactly that address. */
function portsAt(gateway: string): number[] {
  if (process.platform !== 'linux' || !isIPv4(gateway)) return [];
  const wanted = Buffer.from(gateway.split('.').map(Number)).reverse().toString('hex');
  return readFileSync('/proc/net/tcp', 'latin1')
    .split('\n')
    .map((line) => line.trim().split(/[\s:]+/))
    .filter(([, host, , , , state]) => host === wanted.toUpperCase() && state === LISTENING)
    .map(([, , port = '']) => Number.parseInt(port, 16));
}

const isOutsideName = (host: string): boolean => !OF_HOST.test(host) && isIP(host) === 0;

/** `resolved` has the first lines of the helper. */
function exceptionsFor({ host, port }: HostAndPort, resolved: readonly string[]): string[] {
  if (OF_HOST.test(host)) return [`fib daddr type local tcp dport ${port} accept`];
  if (host.includes(':')) return [];
  if (isIPv4(host)) return [`ip daddr ${host} tcp dport ${port} accept`];
  const prefix = `address ${host} `;
  const addresses = new Set(resolved.filter((line) => line.startsWith(prefix)));
  return [
    // The containers have to look the name up.
    'meta l4proto { tcp, udp } th dport 53 accept',
    ...Array.from(
      addresses,
      (line) => `ip daddr ${line.slice(prefix.length)} tcp dport ${port} accept`,
    ),
  ];
}

/**
 * The engine asks the outside for the name of a container while that container is stopped. Such a name has no dot, and the resolver
 * then tries it with each search domain.
 */
const withoutContainerNames = (names: ReadonlySet<string>): string[] =>
  [...names].filter((name) => !names.has(name.split('.')[0] as string));

export class RunFirewall implements NetworkGuard {
  readonly #table: string;
  #streams: Streams | undefined;
  #lines: string[] = [];
  readonly #askedNames = new Set<string>();
  #answered: () => void = () => {};

  private constructor(name: string) {
    this.#table = `inet ${name.replaceAll('-', '_')}`;
  }

  /** Rejects if the engine's host does not take the rules. The caller removes the container. */
  static async start(options: FirewallOptions): Promise<RunFirewall> {
    const firewall = new RunFirewall(options.helper.name);
    try {
      await firewall.#start(options);
      return firewall;
    } catch (error) {
      firewall.close();
      throw error;
    }
  }

  async #start({ helper, subnets, gateway, allowed }: FirewallOptions): Promise<void> {
    const names = allowed.map(({ host }) => host);
    const onLine = (line: string): void => {
      const [, asked] = /\basked (\S+)$/.exec(line) ?? [];
      if (asked !== undefined) this.#askedNames.add(asked);
      else if (line.includes(MARKED)) this.#answered();
      else this.#lines.push(line);
    };
    await startPod(helper.image, {
      ...helper,
      networkMode: 'host',
      create: { OpenStdin: true, StdinOnce: true, Cmd: ['firewall', gateway, ...names] },
      host: { CapAdd: AGENT_RIGHTS },
      onCreated: async (id) => {
        this.#streams = await attach(
          helper.docker,
          id,
          { onLine, onErrorLine: onLine },
          { hasInput: true },
        );
      },
    });
    const resolved = await this.#ask([]);
    const table = this.#table;
    const own = `{ ${subnets.join(', ')} }`;
    const [, port] = /^name-server (\d+)$/m.exec(resolved.join('\n')) ?? [];
    // The kernel sends few ICMP errors per second, so most refused lookups would wait for their timeout.
    const answerLookups = [
      `add chain ${table} lookups { type nat hook prerouting priority -110; }`,
      `add rule ${table} lookups ip saddr ${own} ip daddr != ${own} udp dport 53 dnat ip to ${gateway}:${port}`,
    ];
    const rules = [
      'ct direction reply accept',
      `ip daddr ${gateway} udp dport ${port} accept`,
      'iif lo accept',
      `ip daddr ${own} fib daddr type != local accept`,
      // Podman resolves the names of the containers at the gateway of each network.
      `ip daddr ${own} meta l4proto { tcp, udp } th dport 53 accept`,
      'fib daddr type { broadcast, multicast } accept',
      ...portsAt(gateway).map((port) => `ip daddr ${gateway} tcp dport ${port} accept`),
      ...allowed.flatMap((address) => exceptionsFor(address, resolved)),
      ...BLOCKING_RULES,
    ];
    await this.#ask([
      `add table ${table} { flags owner; }`,
      ...addSets(table, BLOCKED_SETS),
      ...(names.some(isOutsideName) ? [] : answerLookups),
      `add chain ${table} leaving`,
      ...rules.map((rule) => `add rule ${table} leaving ${rule}`),
      ...['input', 'forward'].flatMap((hook) => [
        `add chain ${table} ${hook} { type filter hook ${hook} priority -10; }`,
        `add rule ${table} ${hook} ip saddr ${own} jump leaving`,
      ]),
    ]);
  }

  /** The commands are one transaction. */
  async #ask(commands: readonly string[]): Promise<readonly string[]> {
    const streams = this.#streams as Streams;
    const answer = new Promise<boolean>((answered) => {
      this.#answered = () => answered(true);
      void streams.ended.then(() => answered(false));
    });
    streams.write(`${commands.join('; ')}\n${MARK}`);
    const isAnswered = await awaitEngine('run nft', answer);
    const lines = this.#lines.splice(0);
    const error = isAnswered ? lines.find((line) => line.includes('Error:')) : lines.join(' ');
    if (error !== undefined) throw new Error(`nft has failed on the engine's host: ${error}`);
    return lines;
  }

  async takeBlocked(): Promise<readonly string[]> {
    const listed = await this.#ask([`list table ${this.#table}`]);
    return [...withoutContainerNames(this.#askedNames), ...blockedIn(listed.join('\n'))];
  }

  close(): void {
    this.#streams?.close();
  }
}
