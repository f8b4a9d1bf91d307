/** The proxies that run in the network namespace of one node. Its packet filter leads connections to them during faults and cases. */
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '../../../base/assert.ts';
import { prngStream } from '../../../base/prng.ts';
import { type BreakOrder, Breaks } from '../../interfaces/breaks.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import { CallGates, type GateOrder, type GateReport } from './call-gates.ts';
import { LinkProxy } from './link-proxy.ts';
import { accepts, roundTripMs } from './probes.ts';

const POLL_MS = 20;

export interface ProxyRoute {
  readonly proxyPort: number;
  readonly to: HostAndPort;
}

/** These are JSON, and so is each answer. */
export type InterceptorTask =
  /** Ends the last fault, and begins this one on the proxies of `routes`. */
  | {
      readonly kind: 'set';
      readonly routes: readonly ProxyRoute[];
      readonly order?: BreakOrder | undefined;
      readonly delayMs?: number | undefined;
    }
  /** The proxies of `routes` report each chunk and wait for its fate, until `unfollow`. */
  | { readonly kind: 'follow'; readonly service: string; readonly routes: readonly ProxyRoute[] }
  | { readonly kind: 'unfollow'; readonly service: string }
  | { readonly kind: 'gate'; readonly service: string; readonly order: GateOrder }
  /** Answers with the number of connections that the fault has disturbed. */
  | { readonly kind: 'count' }
  /** Answers with 1 if the port accepts a connection. */
  | ({ readonly kind: 'dial' } & HostAndPort)
  /** Answers with milliseconds, or with -1 after silence. */
  | ({ readonly kind: 'round-trip'; readonly silenceMs: number } & HostAndPort);

export class Interceptor {
  onReport: (report: GateReport) => void = () => {};
  /** By service. */
  readonly #gates = new Map<string, CallGates>();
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
    if (task.kind === 'set') await this.#setFault(task);
    else if (task.kind === 'follow') await this.#follow(task.service, task.routes);
    else if (task.kind === 'unfollow') this.#gatesOf(task.service).isFollowed = false;
    else this.#gatesOf(task.service).carryOut(task.order);
    return 0;
  }

  async #setFault(task: Extract<InterceptorTask, { kind: 'set' }>): Promise<void> {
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
  }

  #gatesOf(service: string): CallGates {
    return required(this.#gates.get(service), `the gates of ${service}`);
  }

  async #follow(service: string, routes: readonly ProxyRoute[]): Promise<void> {
    const gates = new CallGates(service, (report) => this.onReport(report));
    this.#gates.set(service, gates);
    for (const { proxyPort, to } of routes) {
      const proxy = await this.#proxyAt(proxyPort, to, gates);
      // An application may wait for the port of its service, and take the first connection as a sign that the service is ready.
      proxy.refuse();
      void this.#acceptWithTarget(proxy, to, gates);
    }
  }

  async #acceptWithTarget(proxy: LinkProxy, to: HostAndPort, gates: CallGates): Promise<void> {
    while (gates.isFollowed && !(await accepts(to.host, to.port))) await sleep(POLL_MS);
    await proxy.accept();
  }

  async #proxyAt(proxyPort: number, to: HostAndPort, gates?: CallGates): Promise<LinkProxy> {
    const known = this.#proxies.get(proxyPort);
    if (known !== undefined) return known;
    const gate = gates?.add.bind(gates);
    const proxy = new LinkProxy(to.port, { host: to.host, announces: false, gate });
    await proxy.open('0.0.0.0', proxyPort);
    this.#proxies.set(proxyPort, proxy);
    return proxy;
  }
}
