/**
 * A client of the registry. It follows Eureka's clients: an instance that was registered is kept alive by heartbeats,
 * and is registered again when a server does not know it. Programs call `register`, `leave` and `lookUp`.
 */
import type { Effects } from '../../base/core.ts';
import { prngStream } from '../../base/prng.ts';
import type {
  ClientEffect,
  ClientEvent,
  ClientOptions,
  Host,
  Program,
  SessionView,
} from '../../client/core/program.ts';
import { ProgramClient } from '../../harness/define/program-client.ts';
import type { HttpResponse } from '../../registry/core/http.ts';
import { HttpCalls } from '../../registry/core/http-calls.ts';
import { parseJson } from '../../registry/core/instance.ts';
import type { Turn } from '../../registry/core/turn.ts';

const TARGET = 'registry';

interface Registration {
  readonly service: string;
  /** `host:port`. */
  readonly address: string;
}

type Request =
  | { readonly f: 'request'; readonly method: string; readonly target: string }
  | ({ readonly f: 'register' | 'leave' } & Registration)
  | { readonly f: 'lookUp'; readonly service: string };

/**
 * Enters an instance, which stays listed while this client lives. Where no server answers, this throws and the client
 * goes on trying. `address`: `host:port`.
 */
export function* register(service: string, address: string): Program<void> {
  yield { call: 'external', target: TARGET, value: { f: 'register', service, address } };
}

/** Takes an instance of this client out. If no server learns of it, the instance stays listed until its lease ends. */
export function* leave(service: string, address: string): Program<void> {
  yield { call: 'external', target: TARGET, value: { f: 'leave', service, address } };
}

/** The addresses of the instances that can be used, as one server knows them. */
export function* lookUp(service: string): Program<readonly string[]> {
  const value = { f: 'lookUp', service };
  return (yield { call: 'external', target: TARGET, value }) as readonly string[];
}

/** Sends any request to the API, such as `GET /eureka/v2/apps`. Returns the answer, also if its status is an error. */
export function* request(method: string, target: string): Program<HttpResponse> {
  const value = { f: 'request', method, target };
  return (yield { call: 'external', target: TARGET, value }) as HttpResponse;
}

/** `status` undefined: no server answered, so the request may have had its effect. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError';
  readonly status: number | undefined;

  constructor(response: HttpResponse | undefined) {
    super(
      response === undefined
        ? 'no server of the registry answered'
        : `the registry answered ${response.status}: ${response.body}`,
    );
    this.status = response?.status;
  }
}

interface Kept extends Registration {
  /** Of its last change, in milliseconds since 1970. */
  stamp: number;
}

const BEAT = 'beat/';
/** For one server. */
const REQUEST_MS = 1000;

export class RegistryClient extends ProgramClient {
  readonly #renewalMs: number;
  readonly #calls = new HttpCalls();
  readonly #turn: Turn<ClientEffect> = { now: 0, wallMs: 0, effects: [] };
  readonly #kept = new Map<string, Kept>();
  /** The client stays with one server while that one answers. */
  #host: number;

  /** `renewalMs`: between two heartbeats. */
  constructor(options: ClientOptions, renewalMs: number) {
    super(options);
    this.#renewalMs = renewalMs;
    this.#host = prngStream(options.seed, 'host').int(0, options.hosts.length - 1);
  }

  override get session(): SessionView {
    return { ...super.session, server: this.#server.server };
  }

  get #server(): Host {
    return this.options.hosts[this.#host % this.options.hosts.length] as Host;
  }

  override step(event: ClientEvent, effects: Effects<ClientEffect>): void {
    Object.assign(this.#turn, { now: event.now, wallMs: event.wallMs, effects });
    if (event.type === 'timer-fired' && event.timer.startsWith(BEAT)) {
      this.#beat(event.timer.slice(BEAT.length));
    } else if (event.type !== 'timer-fired' || !this.#calls.take(event, effects)) {
      super.step(event, effects);
    }
  }

  protected override connectionEvent(event: ClientEvent, effects: Effects<ClientEffect>): void {
    if ('connection' in event) this.#calls.take(event, effects);
  }

  protected override external(
    call: number,
    target: string,
    value: unknown,
    effects: Effects<ClientEffect>,
  ): void {
    if (target !== TARGET) {
      super.external(call, target, value, effects);
      return;
    }
    const request = value as Request;
    const finish = (isGood: boolean, response: HttpResponse | undefined, result?: unknown): void =>
      this.answer(
        call,
        isGood ? { value: result } : { error: new RegistryError(response) },
        this.#turn.now,
        this.#turn.effects,
      );
    if (request.f === 'request') {
      this.#ask(request.method, request.target, '', (response) =>
        finish(response !== undefined, response, response),
      );
      return;
    }
    if (request.f === 'lookUp') {
      this.#ask('GET', pathOf(request), '', (response) => {
        const isKnown = response?.status === 200;
        const addresses = isKnown ? addressesIn(response.body) : [];
        finish(isKnown || response?.status === 404, response, addresses);
      });
      return;
    }
    const { service, address } = request;
    const key = `${service}/${address}`;
    if (request.f === 'register') {
      const kept = { service, address, stamp: this.#turn.wallMs };
      this.#kept.set(key, kept);
      this.#enter(kept, (response) => finish(response?.status === 204, response));
      this.#beatLater(key);
    } else {
      this.#kept.delete(key);
      this.#ask('DELETE', pathOf(request), '', (response) =>
        finish(response?.status === 200 || response?.status === 404, response),
      );
    }
  }

  #enter({ service, address, stamp }: Kept, done: (response?: HttpResponse) => void): void {
    const colon = address.lastIndexOf(':');
    const host = address.slice(0, colon);
    const instance = {
      instanceId: address,
      app: service.toUpperCase(),
      hostName: host,
      ipAddr: host,
      port: { $: Number(address.slice(colon + 1)), '@enabled': 'true' },
      vipAddress: service,
      status: 'UP',
      lastDirtyTimestamp: stamp,
      dataCenterInfo: {
        '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
        name: 'MyOwn',
      },
    };
    this.#ask('POST', pathOf({ service }), JSON.stringify({ instance }), done);
  }

  #beat(key: string): void {
    const kept = this.#kept.get(key);
    if (kept === undefined) return;
    this.#ask('PUT', `${pathOf(kept)}?lastDirtyTimestamp=${kept.stamp}`, '', (response) => {
      if (this.#kept.get(key) !== kept) return;
      if (response?.status === 404) {
        kept.stamp = this.#turn.wallMs;
        this.#enter(kept, () => {});
      }
      this.#beatLater(key);
    });
  }

  #beatLater(key: string): void {
    const { now, effects } = this.#turn;
    effects.push({ type: 'set-timer', timer: BEAT + key, atMs: now + this.#renewalMs });
  }

  /** Asks one server after another, until one answers. */
  #ask(
    method: string,
    target: string,
    body: string,
    done: (response?: HttpResponse) => void,
    attempt = 1,
  ): void {
    const { host, port } = this.#server;
    const call = {
      to: { host, port, path: '' },
      method,
      target,
      body,
      timeoutMs: REQUEST_MS,
      done: (response?: HttpResponse) => {
        if (response !== undefined) {
          done(response);
          return;
        }
        this.#host++;
        if (attempt >= this.options.hosts.length) done();
        else this.#ask(method, target, body, done, attempt + 1);
      },
    };
    this.#calls.send(call, this.#turn.now, this.#turn.effects);
  }
}

function pathOf({
  service,
  address,
}: {
  readonly service: string;
  readonly address?: string;
}): string {
  const parts = [service, address].filter((part) => part !== undefined);
  return `/eureka/v2/apps/${parts.map(encodeURIComponent).join('/')}`;
}

function addressesIn(body: string): readonly string[] {
  const { application } = parseJson(body) as {
    readonly application: {
      readonly instance: readonly { readonly instanceId: string; readonly status: string }[];
    };
  };
  return application.instance
    .filter(({ status }) => status === 'UP')
    .map(({ instanceId }) => instanceId);
}
