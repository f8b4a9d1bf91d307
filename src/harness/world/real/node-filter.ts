/** The packet filter and the proxies in the network namespace of one node. They carry out one fault at a time. */
import { execFile } from 'node:child_process';
import type { BreakOrder } from '../../interfaces/breaks.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type { ConnectionBreaks } from './bad-links.ts';
import {
  BREAKS_TABLE,
  breakRules,
  type Detour,
  detourRules,
  FIRST_PROXY_PORT,
  type FilterOrder,
  needsProxy,
  type Surroundings,
  TRAFFIC_TABLE,
  trafficRules,
} from './filter-rules.ts';
import type { InterceptorTask, ProxyRoute } from './interceptor.ts';

/** Both functions act in the namespace of the node. */
export interface FilterSite extends Surroundings {
  /** Resolves with the output of the tool. */
  run(tool: 'nft' | 'ss', ...args: readonly string[]): Promise<string>;
  intercept(task: InterceptorTask): Promise<number>;
}

/** Only the target of a TCP connection has a port. */
interface Destination {
  readonly host: string;
  readonly port: number | undefined;
}

const endpointsIn = (listed: string): Destination[] =>
  Array.from(listed.matchAll(/(\d+(?:\.\d+){3})(?: \. (\d+))?/g), ([, host = '', port]) => ({
    host,
    port: port === undefined ? undefined : Number(port),
  }));

/** The arguments with which ss lists TCP connections with their timers. */
const WITH_TIMERS = '-Htno';
const RETRANSMITTING = /(\S+ +\S*?(\d+(?:\.\d+){3})\]?:\d+) +timer:\((?:on|persist),[^,]*,(\d+)\)/g;

/** The connections to these hosts that wait for an answer, each with the number of its retransmissions. */
function retransmissionsIn(listed: string, hosts: readonly string[]): [string, number][] {
  return [...listed.matchAll(RETRANSMITTING)]
    .filter(([, , host = '']) => hosts.includes(host))
    .map(([, ends = '', , count]) => [ends.replace(/ +/, ' '), Number(count)]);
}

export class NodeFilter {
  readonly site: FilterSite;
  /** The addresses of the services whose links have had a fault. */
  readonly services = new Set<string>();
  readonly #detours: Detour[] = [];
  /** The detours that the present fault uses. */
  #active: readonly Detour[] = [];
  /** By service: the detours through which the harness follows its calls. */
  readonly #followed = new Map<string, readonly Detour[]>();
  /** By service: its port, while its addresses are not known. */
  readonly #expected = new Map<string, number>();
  /** The proxies try these hosts by themselves, so only a dialled port shows that the node uses them. */
  readonly #triedHosts = new Set<string>();
  #order: FilterOrder | undefined;
  #turn = 0;
  /** Changes take effect in the order of their calls. */
  #changed: Promise<unknown> = Promise.resolve();

  constructor(site: FilterSite) {
    this.site = site;
  }

  /** Call it before the node starts. */
  prepare(): Promise<unknown> {
    return this.site.run('nft', trafficRules(this.site) + breakRules(undefined, 0, this.site));
  }

  /** The hosts and ports with which the node has had traffic so far, and its own ports that were dialled, without those of proxies. */
  async destinations(): Promise<readonly Destination[]> {
    const listed = await this.site.run('nft', `list table ${TRAFFIC_TABLE}`);
    const isOfProxy = ({ host, port }: Destination): boolean =>
      port === undefined
        ? this.#triedHosts.has(host)
        : this.#detours.some((one) => one.proxyPort === port && one.host === host);
    return endpointsIn(listed).filter((one) => !isOfProxy(one));
  }

  /** Without an order it ends the fault. */
  set(order: FilterOrder | undefined): Promise<void> {
    return this.#inTurn(() => this.#change(order));
  }

  /** New connections to this port wait until `follow`, so that none of them bypasses the proxies. */
  expect(service: string, port: number): Promise<void> {
    return this.#inTurn(async () => {
      this.#expected.set(service, port);
      await this.site.run('nft', this.#detourRules());
    });
  }

  /** Leads new connections with these addresses of a service to proxies that report each chunk. */
  follow(service: string, targets: readonly HostAndPort[]): Promise<void> {
    return this.#inTurn(async () => {
      const detours: Detour[] = [];
      for (const target of targets) {
        this.#triedHosts.add(target.host);
        detours.push(await this.#addDetour(target, []));
      }
      await this.site.intercept({ kind: 'follow', service, routes: this.#routesOf(detours) });
      this.#expected.delete(service);
      this.#followed.set(service, detours);
      await this.site.run('nft', this.#detourRules());
    });
  }

  /** Open connections stay with their proxies, as they do after a fault. */
  unfollow(service: string): Promise<void> {
    return this.#inTurn(async () => {
      this.#expected.delete(service);
      if (this.#followed.delete(service)) await this.site.intercept({ kind: 'unfollow', service });
      await this.site.run('nft', this.#detourRules());
    });
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    const changed = this.#changed.then(change);
    this.#changed = changed.catch(() => undefined);
    return changed;
  }

  #detourRules(): string {
    const active = [...this.#active, ...this.#followed.values()].flat();
    return detourRules(this.#detours, active, this.site, [...this.#expected.values()]);
  }

  #routesOf(detours: readonly Detour[]): ProxyRoute[] {
    return detours.map(({ host, port, proxyPort }) => ({
      proxyPort,
      to: { host, port: this.site.own.includes(host) ? port : proxyPort },
    }));
  }

  async hasBroken(): Promise<boolean> {
    await this.#changed;
    if (this.#order !== undefined && needsProxy(this.#order))
      return (await this.site.intercept({ kind: 'count' })) > 0;
    return /counter packets [1-9]/.test(await this.site.run('nft', `list table ${BREAKS_TABLE}`));
  }

  async #change(order: FilterOrder | undefined): Promise<void> {
    const { site } = this;
    const proxied = order !== undefined && needsProxy(order) ? order : undefined;
    const hadProxies = this.#order !== undefined && needsProxy(this.#order);
    const wasSilent = this.#order?.how === 'half-open';
    this.#order = order;
    for (const host of order?.service ?? []) this.services.add(host);
    const silenced = wasSilent ? await site.run('nft', `list set ${BREAKS_TABLE} silenced`) : '';
    let rules = breakRules(order, ++this.#turn, site);
    if (proxied !== undefined || hadProxies) {
      this.#active = proxied === undefined ? [] : await this.#detoursOf(proxied);
      const { how, percent = 100, message, delayMs } = proxied ?? {};
      await site.intercept({
        kind: 'set',
        routes: this.#routesOf(this.#active),
        order:
          how === undefined || how === 'delay'
            ? undefined
            : ({ how, percent, message } as BreakOrder),
        delayMs,
      });
      rules += this.#detourRules();
    }
    await site.run('nft', rules);
    const ends = endpointsIn(silenced).map(
      ({ host, port }) => `src ${host}:${port} or dst ${host}:${port}`,
    );
    // This resets both ends now. Where the kernel cannot do that, the filter resets them at their next retransmissions.
    if (ends.length > 0) await site.run('ss', '-HtnK', ends.join(' or ')).catch(() => {});
  }

  async #detoursOf({ sides = [], service }: FilterOrder): Promise<readonly Detour[]> {
    const { own, harness } = this.site;
    const isCovered = (host: string): boolean =>
      service?.includes(host) ??
      (!harness.includes(host) && sides.includes(own.includes(host) ? 'clients' : 'peers'));
    const seen = await this.destinations();
    for (const { host, port } of seen) {
      const isKnown = this.#detours.some((one) => one.host === host && one.port === port);
      if (port === undefined || isKnown || !isCovered(host)) continue;
      await this.#addDetour({ host, port }, seen);
    }
    return this.#detours.filter(({ host }) => isCovered(host));
  }

  /** Its proxy takes a port that is not in use, and that none of `seen` has. */
  async #addDetour({ host, port }: HostAndPort, seen: readonly Destination[]): Promise<Detour> {
    const listening = await this.site.run('ss', '-Htnl');
    let proxyPort = (this.#detours.at(-1)?.proxyPort ?? FIRST_PROXY_PORT - 1) + 1;
    while (seen.some((one) => one.port === proxyPort) || listening.includes(`:${proxyPort} `))
      proxyPort++;
    const detour = { host, port, proxyPort };
    this.#detours.push(detour);
    return detour;
  }
}

/** The parts of a network that its filters provide. Node 1 has the first filter. */
export function filteredNetwork(filters: readonly NodeFilter[]): {
  readonly breaks: ConnectionBreaks;
  usedLinks(): Promise<readonly (readonly [number, number])[]>;
  retransmissions(): Promise<ReadonlyMap<string, number>>;
} {
  const filterOf = (node: number): NodeFilter => filters[node - 1] as NodeFilter;
  const nodeAt = (host: string): number =>
    1 + filters.findIndex(({ site }) => site.own.includes(host));
  return {
    breaks: {
      prepare: () => Promise.all(filters.map((filter) => filter.prepare())),
      set: (node, order) => filterOf(node).set(order),
      hasBroken: (node) => filterOf(node).hasBroken(),
    },
    async usedLinks() {
      const seen = await Promise.all(filters.map((filter) => filter.destinations()));
      return seen
        .flatMap((own, index) => own.map(({ host }) => [index + 1, nodeAt(host)] as const))
        .filter(([from, to]) => to !== 0 && to !== from);
    },
    async retransmissions() {
      const nodes = filters.flatMap(({ site }) => site.own);
      // A host without ss has its engine in a virtual machine, which hides the connections of the clients.
      const ofClients = new Promise<string>((listed) =>
        execFile('ss', [WITH_TIMERS], { maxBuffer: Infinity }, (_, output) => listed(output)),
      );
      const ofNodes = filters.map(async ({ site, services }) =>
        retransmissionsIn(await site.run('ss', WITH_TIMERS), [
          ...nodes,
          ...site.harness,
          ...services,
        ]),
      );
      return new Map([
        ...(await Promise.all(ofNodes)).flat(),
        ...retransmissionsIn(await ofClients, nodes),
      ]);
    },
  };
}
