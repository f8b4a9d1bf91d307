/** The proxies that run in the network namespace of one node. Its packet filter leads connections to them during a fault. */
import { prngStream } from '../../../base/prng.ts';
import { type BreakOrder, Breaks } from '../../interfaces/breaks.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import { LinkProxy } from './link-proxy.ts';
import { accepts, roundTripMs } from './probes.ts';

/** These are JSON, and so is each answer. */
export type InterceptorTask =
  /** Ends the last fault, and begins this one on the proxies of `routes`. */
  | {
      readonly kind: 'set';
      readonly routes: readonly { readonly proxyPort: number; readonly to: HostAndPort }[];
      readonly order?: BreakOrder | undefined;
      readonly delayMs?: number | undefined;
    }
  /** Answers with the number of connections that the fault has disturbed. */
  | { readonly kind: 'count' }
  /** Answers with 1 if the port accepts a connection. */
  | ({ readonly kind: 'dial' } & HostAndPort)
  /** Answers with milliseconds, or with -1 after silence. */
  | ({ readonly kind: 'round-trip'; readonly silenceMs: number } & HostAndPort);

export class Interceptor {
  readonly #proxies = new Map<number, LinkProxy>();
  #breaks: Breaks | undefined;
  #ends: (() => void)[] = [];
  #faults = 0;

  async carryOut(task: InterceptorTask): Promise<number> {
    if (task.kind === 'count') return this.#breaks?.broken.length ?? 0;
    if (task.kind === 'dial') return Number(await accepts(task.host, task.port));
    if (task.kind === 'round-trip') {
      const ms = await roundTripMs(task.host, task.port, task.silenceMs);
      return ms === Infinity ? -1 : ms;
    }
    const { routes, order, delayMs = 0 } = task;
    for (const end of this.#ends.splice(0)) end();
    this.#breaks = order && new Breaks(order, prngStream('0', `breaks/${++this.#faults}`));
    for (const { proxyPort, to } of routes) {
      const proxy = await this.#proxyAt(proxyPort, to);
      const delay = (ms: number): void => {
        for (const direction of ['forward', 'backward'] as const) proxy.delay(direction, ms);
      };
      delay(delayMs);
      this.#ends.push(this.#breaks ? proxy.breakConnections(this.#breaks) : () => delay(0));
    }
    return 0;
  }

  async #proxyAt(proxyPort: number, { host, port }: HostAndPort): Promise<LinkProxy> {
    const known = this.#proxies.get(proxyPort);
    if (known !== undefined) return known;
    const proxy = new LinkProxy(port, { host, announces: false });
    await proxy.open('0.0.0.0', proxyPort);
    this.#proxies.set(proxyPort, proxy);
    return proxy;
  }
}
