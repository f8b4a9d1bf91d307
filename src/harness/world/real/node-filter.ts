/** The packet filter and the proxies in the network namespace of one node. They carry out one fault at a time. */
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
  /** Resolves with the output of nft. */
  nft(commands: string): Promise<string>;
  intercept(task: InterceptorTask): Promise<number>;
}

/** A datagram's destination has no port. */
interface Destination {
  readonly host: string;
  readonly port: number | undefined;
}

export class NodeFilter {
  readonly site: FilterSite;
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
    return this.site.nft(trafficRules(this.site) + breakRules(undefined, 0, this.site));
  }

  /** What the node has dialled or sent to so far, and its own ports that were dialled. */
  async destinations(): Promise<readonly Destination[]> {
    const listed = await this.site.nft(`list table ${TRAFFIC_TABLE}`);
    return Array.from(
      listed.matchAll(/(\d+(?:\.\d+){3})(?: \. (\d+))?/g),
      ([, host = '', port]) => ({
        host,
        port: port === undefined ? undefined : Number(port),
      }),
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
    return /counter packets [1-9]/.test(await this.site.nft(`list table ${BREAKS_TABLE}`));
  }

  async #change(order: FilterOrder | undefined): Promise<void> {
    const { site } = this;
    const proxied = order !== undefined && needsProxy(order) ? order : undefined;
    const hadProxies = this.#order !== undefined && needsProxy(this.#order);
    this.#order = order;
    let rules = breakRules(order, ++this.#turn, site);
    if (proxied !== undefined || hadProxies) {
      const active = proxied === undefined ? [] : await this.#detoursOf(proxied);
      const { how, percent = 100, delayMs } = proxied ?? {};
      await site.intercept({
        kind: 'set',
        routes: active.map(({ host, port, proxyPort }) => ({
          proxyPort,
          to: { host, port: site.own.includes(host) ? port : proxyPort },
        })),
        order: how === undefined || how === 'delay' ? undefined : ({ how, percent } as BreakOrder),
        delayMs,
      });
      rules += detourRules(this.#detours, active, site);
    }
    await site.nft(rules);
  }

  async #detoursOf({ sides = [], service }: FilterOrder): Promise<readonly Detour[]> {
    const { own, harness } = this.site;
    const isCovered = (host: string): boolean =>
      service?.includes(host) ??
      (!harness.includes(host) && sides.includes(own.includes(host) ? 'clients' : 'peers'));
    for (const { host, port } of await this.destinations()) {
      const isKnown = this.#detours.some((one) => one.host === host && one.port === port);
      if (port === undefined || isKnown || !isCovered(host)) continue;
      this.#detours.push({ host, port, proxyPort: FIRST_PROXY_PORT + this.#detours.length });
    }
    return this.#detours.filter(({ host }) => isCovered(host));
  }
}

/** The parts of a network that its filters provide. Node 1 has the first filter. */
export function filteredNetwork(filters: readonly NodeFilter[]): {
  readonly breaks: ConnectionBreaks;
  usedLinks(): Promise<readonly (readonly [number, number])[]>;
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
  };
}
