/** The packet filter and the proxies in the network namespace of one node. They carry out one fault at a time. */
import { execFile } from 'node:child_process';
import type { BreakOrder } from '../../interfaces/breaks.ts';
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
import type { InterceptorTask } from './interceptor.ts';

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
    return endpointsIn(listed).filter(
      ({ host, port }) => !this.#detours.some((one) => one.proxyPort === port && one.host === host),
    );
  }

  /** Without an order it ends the fault. */
  set(order: FilterOrder | undefined): Promise<void> {
    const change = this.#changed.then(() => this.#change(order));
    this.#changed = change.catch(() => undefined);
    return change;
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
      const active = proxied === undefined ? [] : await this.#detoursOf(proxied);
      const { how, percent = 100, message, delayMs } = proxied ?? {};
      await site.intercept({
        kind: 'set',
        routes: active.map(({ host, port, proxyPort }) => ({
          proxyPort,
          to: { host, port: site.own.includes(host) ? port : proxyPort },
        })),
        order:
          how === undefined || how === 'delay'
            ? undefined
            : ({ how, percent, message } as BreakOrder),
        delayMs,
      });
      rules += detourRules(this.#detours, active, site);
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
      const listening = await this.site.run('ss', '-Htnl');
      let proxyPort = (this.#detours.at(-1)?.proxyPort ?? FIRST_PROXY_PORT - 1) + 1;
      while (seen.some((one) => one.port === proxyPort) || listening.includes(`:${proxyPort} `))
        proxyPort++;
      this.#detours.push({ host, port, proxyPort });
    }
    return this.#detours.filter(({ host }) => isCovered(host));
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
