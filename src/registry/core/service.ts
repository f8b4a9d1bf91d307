/**
 * One server of an AP service registry, as a pure core. Every server answers for itself and takes every registration,
 * also while it is cut off from the others. So lists may be old, and differ between servers for a while.
 *
 * It opens no port. Requests come from server.ts in a simulation, and from node:http in a process.
 */

import * as z from 'zod';
import type { Core, Effects } from '../../base/core.ts';
import { hostPort } from '../../base/host-port.ts';
import type { ServerEffect, ServerEvent } from '../../base/server-core.ts';
import type { RegistryConfig } from './config.ts';
import { EurekaApi } from './eureka.ts';
import type { HttpRequest, HttpResponse } from './http.ts';
import { HttpCalls } from './http-calls.ts';
import { parseJson, readInstance } from './instance.ts';
import { NacosApi } from './nacos.ts';
import { FROM_PEER } from './peer.ts';
import { PersistentInstances } from './persistent.ts';
import { ReadRepair } from './read-repair.ts';
import { Registry } from './registry.ts';
import type { Turn } from './turn.ts';

/** Exit code. */
export const CANNOT_LISTEN = 14;

export class RegistryService implements Core<ServerEvent, ServerEffect> {
  readonly #config: RegistryConfig;
  readonly #turn: Turn = { now: 0, wallMs: 0, effects: [] };
  readonly #calls = new HttpCalls();
  readonly #registry: Registry;
  readonly #eureka: EurekaApi;
  readonly #nacos: NacosApi;
  readonly #persistent: PersistentInstances | undefined;

  constructor(config: RegistryConfig) {
    this.#config = config;
    this.#registry = new Registry(config, this.#calls, this.#turn);
    const readRepair = new ReadRepair(this.#registry, this.#calls, this.#turn);
    this.#eureka = new EurekaApi(this.#registry, readRepair, this.#turn);
    const { zookeeper } = config;
    this.#persistent =
      zookeeper === undefined ? undefined : new PersistentInstances(zookeeper, this.#turn);
    this.#nacos = new NacosApi(this.#registry, this.#persistent, this.#turn);
  }

  step(event: ServerEvent, effects: Effects<ServerEffect>): void {
    Object.assign(this.#turn, { now: event.now, wallMs: event.wallMs, effects });
    switch (event.type) {
      case 'started':
        this.#start(event.seed);
        return;
      case 'listening':
        if (event.listener === 'client') this.#reportAddress();
        return;
      case 'listen-failed':
        effects.push({ type: 'halt', code: CANNOT_LISTEN, reason: event.reason });
        return;
      case 'stop-requested':
        effects.push({ type: 'halt', code: 0, reason: 'it was asked to stop' });
        return;
      case 'timer-fired':
        if (this.#calls.take(event, effects) || this.#persistent?.take(event) === true) return;
        if (this.#registry.timerFired(event.timer)) return;
        this.#eureka.clearCache();
        this.#setCacheTimer();
        return;
      case 'connection-established':
      case 'bytes-received':
      case 'bytes-drained':
      case 'connection-closed':
        if (!this.#calls.take(event, effects)) this.#persistent?.take(event);
        return;
      default:
    }
  }

  #start(seed: string): void {
    this.#registry.start(seed);
    this.#setCacheTimer();
    this.#copyFrom(0);
  }

  #reportAddress(): void {
    const url = `http://${hostPort(this.#config.host, this.#config.port)}`;
    const fields = { eureka: `${url}/eureka/v2`, nacos: `${url}/nacos/v1` };
    this.#turn.effects.push({ type: 'log', level: 'info', message: 'ready for clients', fields });
  }

  /** A server that starts takes over the list of the first peer that has one. */
  #copyFrom(index: number): void {
    const to = this.#config.peers[index];
    if (to === undefined) return;
    const { timings } = this.#config;
    const done = (response?: HttpResponse): void => {
      const instances = response?.status === 200 ? instancesIn(response.body) : [];
      for (const value of instances) {
        const instance = readInstance(value, this.#turn.wallMs);
        if (instance !== undefined) this.#registry.register(instance, true);
      }
      if (instances.length === 0) this.#copyFrom(index + 1);
    };
    const call = {
      to,
      method: 'GET',
      target: '/apps',
      headers: FROM_PEER,
      timeoutMs: timings.requestMs,
      done,
    };
    this.#calls.send(call, this.#turn.now, this.#turn.effects);
  }

  /** At whole multiples of the wall clock, as in Netflix's server. */
  #setCacheTimer(): void {
    const { cacheMs } = this.#config.timings;
    const atMs = this.#turn.now + cacheMs - (this.#turn.wallMs % cacheMs);
    this.#turn.effects.push({ type: 'set-timer', timer: 'cache', atMs });
  }

  /** Call it directly after `step`. `respond` is called once, in this step or a later one. */
  answer(request: HttpRequest, respond: (response: HttpResponse) => void): void {
    const [path = '', query] = request.target.split('?', 2);
    const parts = decodePath(path);
    const [api, ...rest] = parts ?? [];
    if (parts === undefined) respond({ status: 400, body: 'the path is not escaped correctly' });
    else if (api === undefined) respond(this.#status());
    else if (api === 'eureka') {
      const below = rest[0] === 'v2' ? rest.slice(1) : rest;
      this.#eureka.answer(request, below, new URLSearchParams(query), respond);
    } else if (api === 'nacos' && rest[0] === 'v1' && rest[1] === 'ns') {
      this.#nacos.answer(request, rest.slice(2), query ?? '', respond);
    } else respond({ status: 404, body: 'the APIs begin at /eureka/v2/apps and /nacos/v1/ns' });
  }

  #status(): HttpResponse {
    const { leases } = this.#registry;
    const { peers } = this.#config;
    const status = {
      instances: leases.size,
      isPreserving: leases.isPreserving,
      peers: peers.map(({ host, port }) => hostPort(host, port)),
    };
    return { status: 200, body: JSON.stringify(status) };
  }
}

/** The parts between slashes, without empty ones. Undefined if an escape is broken. */
function decodePath(path: string): readonly string[] | undefined {
  try {
    return path.split('/').flatMap((part) => (part === '' ? [] : [decodeURIComponent(part)]));
  } catch {
    return undefined;
  }
}

const listSchema = z.looseObject({
  applications: z.looseObject({
    application: z.array(z.looseObject({ instance: z.array(z.unknown()) })),
  }),
});

function instancesIn(body: string): readonly unknown[] {
  const list = listSchema.safeParse(parseJson(body)).data;
  return list?.applications.application.flatMap(({ instance }) => instance) ?? [];
}
