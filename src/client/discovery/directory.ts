/**
 * A directory: the providers of a service, watched in ZooKeeper and kept in memory. Calls use the list in memory. So they go on
 * while ZooKeeper is away, and after the session has expired; then the directory begins a new one and reads the list again.
 */

import { hostPort } from '../../base/host-port.ts';
import type { KeptRegistration, ProgramRunner } from '../recipes.ts';
import { Service } from '../recipes.ts';
import { type Balancer, weightedRandom } from './balance.ts';
import {
  type Attempt,
  type CallOptions,
  type CountedProvider,
  callOne,
  type Provider,
} from './call.ts';
import { curatorLayout, type Endpoint, type Layout } from './layout.ts';
import { NodeList } from './node-list.ts';

/** The options of `Directory.open`. */
export interface DirectoryOptions {
  /** Default: `curatorLayout()`, so `/services/NAME`. */
  readonly layout?: Layout;
  /** Default: `weightedRandom()`. */
  readonly balance?: Balancer;
  /** Chooses the providers that this program can call, such as those of one version. Default: all. */
  readonly accepts?: (endpoint: Required<Endpoint>) => boolean;
  /**
   * Keeps the last list when ZooKeeper lists no provider any more. This guards against a registry that was emptied by mistake.
   * The price: calls still go to providers that have all left. Default: false.
   */
  readonly keepsLast?: boolean;
  /** Gives up opening. */
  readonly signal?: AbortSignal;
}

/**
 * Registers a provider of a service, and registers it again after its session has expired or its node was deleted. Resolves
 * with the first registration. `client` may be used for other things too.
 *
 * @example
 * ```ts
 * import { ZooKeeper } from 'umpire/client';
 * import { provide } from 'umpire/discovery';
 * const client = await ZooKeeper.connect('127.0.0.1:2181');
 * await provide(client, 'orders', { host: '10.0.0.1', port: 7001 });
 * ```
 */
export function provide(
  client: ProgramRunner,
  service: string,
  endpoint: Endpoint,
  layout: Layout = curatorLayout(),
): Promise<KeptRegistration> {
  const { name, data } = layout.write(service, endpoint, Date.now());
  return new Service(client, layout.directoryOf(service)).keepRegistered(name, data);
}

/**
 * The providers of a service, watched in ZooKeeper and kept in memory, so that calls go on while it is away.
 *
 * @example
 * ```ts
 * import { ZooKeeper } from 'umpire/client';
 * import { Directory } from 'umpire/discovery';
 * const orders = await Directory.open(await ZooKeeper.connect('127.0.0.1:2181'), 'orders');
 * await orders.call(({ address }, signal) => fetch(`http://${address}/orders/7`, { signal }));
 * ```
 */
export class Directory {
  readonly service: string;
  /**
   * Resolves after `close`. Rejects if the list can no longer be kept up to date, for example because the client was closed.
   * Calls go on with the last list in both cases.
   */
  readonly ended: Promise<void>;
  readonly #options: DirectoryOptions;
  readonly #layout: Layout;
  readonly #balance: Balancer;
  readonly #closing = new AbortController();
  /** By address. A provider keeps its counters as long as it is listed. */
  #providers: ReadonlyMap<string, CountedProvider> = new Map();

  private constructor(
    client: ProgramRunner,
    service: string,
    options: DirectoryOptions,
    opened: () => void,
  ) {
    this.service = service;
    this.#options = options;
    this.#layout = options.layout ?? curatorLayout();
    this.#balance = options.balance ?? weightedRandom();
    const { hasData } = this.#layout;
    const { signal } = this.#closing;
    const path = this.#layout.directoryOf(service);
    const list = new NodeList(client, path, { hasData, signal }, (nodes, isComplete) => {
      this.#update(nodes);
      if (isComplete) opened();
    });
    this.ended = list.follow();
  }

  /**
   * Resolves when the providers are known, even if there are none. Waits for ZooKeeper as long as `signal` lets it. Creates the
   * service's node if it is missing.
   */
  static async open(
    client: ProgramRunner,
    service: string,
    options: DirectoryOptions = {},
  ): Promise<Directory> {
    const { signal } = options;
    signal?.throwIfAborted();
    let giveUp = (): void => undefined;
    try {
      return await new Promise<Directory>((resolve, reject) => {
        const directory = new Directory(client, service, options, () => resolve(directory));
        // This also handles a later end, which would otherwise end the process.
        directory.ended.catch(reject);
        giveUp = () => {
          directory.#closing.abort();
          reject(signal?.reason as Error);
        };
        signal?.addEventListener('abort', giveUp);
      });
    } finally {
      signal?.removeEventListener('abort', giveUp);
    }
  }

  /** The providers that calls may go to now. */
  get providers(): readonly Provider[] {
    return [...this.#providers.values()];
  }

  /**
   * Calls one provider, and another if it cannot be reached; `retries` also repeats other failures. Rejects with a `CallError` if none answered.
   *
   *     const reply = await orders.call(({ address }, signal) => fetch(`http://${address}/orders/7`, { signal }));
   */
  call<T>(attempt: Attempt<T>, options: CallOptions = {}): Promise<T> {
    return callOne(this.service, [...this.#providers.values()], this.#balance, attempt, options);
  }

  /** Ends the watches. Calls go on with the last list. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.ended.catch(() => undefined);
  }

  #update(nodes: ReadonlyMap<string, string | null>): void {
    const { accepts = () => true, keepsLast = false } = this.#options;
    const next = new Map<string, CountedProvider>();
    for (const [name, data] of nodes) {
      const endpoint = this.#layout.read(name, data);
      if (endpoint === undefined || !accepts(endpoint)) continue;
      const address = hostPort(endpoint.host, endpoint.port);
      const known = this.#providers.get(address);
      const counters = { active: 0, calls: 0, failures: 0, totalMs: 0 };
      next.set(address, Object.assign(known ?? { address, ...counters, ...endpoint }, endpoint));
    }
    if (next.size > 0 || !keepsLast) this.#providers = next;
  }
}
