/** The HTTP server of an API in one run. It runs the routes, honours idempotency keys, and does to each call what the active fault says. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { messageOf } from '../../../base/thrown.ts';
import type { Listening } from '../../../harness/interfaces/group.ts';
import type { RecordedCall } from '../../../harness/interfaces/invariant.ts';
import type { HostAndPort } from '../../../harness/interfaces/node-address.ts';
import type { ServiceSite } from '../../../harness/interfaces/running-service.ts';
import { type Encoded, encodeBody, parseBody, parseForm } from './bodies.ts';
import { API_FAULTS, type ApiFault, type Disturbance } from './disturbance.ts';
import { Pauses } from './pauses.ts';
import {
  ApiResponse,
  describeMissingRoute,
  isReadingMethod,
  type Match,
  type Route,
  type Router,
} from './routes.ts';
import { type Webhook, type WebhookOptions, Webhooks } from './webhooks.ts';

export interface ProviderOptions {
  readonly router: Router;
  readonly routes: Readonly<Record<string, Route<unknown>>>;
  readonly makeState: () => unknown;
  /** The header in lower case, or undefined if the API ignores such keys. */
  readonly idempotencyKey: string | undefined;
  readonly timeoutMs: number;
  readonly webhook: WebhookOptions | undefined;
}

/** A call that the API has carried out. */
export interface Entry {
  readonly route: string;
  readonly call: RecordedCall;
  readonly timeNs: number;
}

interface Reply extends Encoded {
  readonly status: number;
}

interface Incoming extends Match {
  readonly request: IncomingMessage;
  readonly url: URL;
  readonly text: string;
}

function replyOf({ status, body, headers }: ApiResponse): Reply {
  const encoded = encodeBody(body);
  const named = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]);
  return {
    status,
    text: encoded.text,
    headers: { ...encoded.headers, ...Object.fromEntries(named) },
  };
}

const errorReply = (status: number, message: string, headers = {}): Reply =>
  replyOf(new ApiResponse(status, { error: { message } }, headers));

const TIMED_OUT = errorReply(504, 'Gateway timeout');
const REFUSALS: Partial<Record<ApiFault, Reply>> = {
  'rate-limit': errorReply(429, 'Too many requests', { 'retry-after': '1' }),
  error: errorReply(500, 'Internal server error'),
  unavailable: errorReply(503, 'Service unavailable'),
};
/** A server that closed an idle connection could make a call fail without any fault. */
const NO_TIMEOUTS = {
  keepAliveTimeout: 0,
  requestTimeout: 0,
  connectionsCheckingInterval: 2 ** 30,
};

export class Provider {
  readonly entries: Entry[] = [];
  /** The most webhooks that one call of each route has sent. */
  readonly webhookCounts = new Map<string, number>();
  readonly webhooks: Webhooks;
  state: unknown;
  disturbance: Disturbance | undefined;
  readonly #site: ServiceSite;
  readonly #options: ProviderOptions;
  readonly #pauses = new Pauses();
  /** By idempotency key. The reply is absent while the route runs. */
  readonly #keys = new Map<string, { readonly request: string; reply?: Reply }>();
  #count = 0;

  constructor(site: ServiceSite, options: ProviderOptions) {
    this.#site = site;
    this.#options = options;
    this.webhooks = new Webhooks(site, options.webhook, this.#pauses);
  }

  async listen(at: HostAndPort): Promise<Listening> {
    this.state = this.#options.makeState();
    const server = createServer(
      NO_TIMEOUTS,
      (request, response) => void this.#serve(request, response),
    );
    await once(server.listen(at), 'listening');
    const close = (): void => {
      this.#pauses.stop();
      server.close().closeAllConnections();
    };
    return { port: (server.address() as AddressInfo).port, close };
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const gone = new Promise((closed) => response.once('close', closed));
    // A request whose connection breaks before its end has no effect.
    const text = await readText(request).catch(() => undefined);
    if (text === undefined) return;
    const send = (reply: Reply): void => {
      response.statusCode = reply.status;
      response.setHeaders(new Map(Object.entries(reply.headers))).end(reply.text);
    };
    try {
      send(await this.#replyTo(request, text, gone));
    } catch (error) {
      const why = error instanceof Error ? error.stack : inspect(error);
      this.#site.fail(`its route for ${request.method} ${request.url} failed: ${why}`);
      response.destroy();
    }
  }

  async #replyTo(request: IncomingMessage, text: string, gone: Promise<unknown>): Promise<Reply> {
    const { method = '', url: target = '' } = request;
    const url = new URL(target.startsWith('/') ? `http://api${target}` : target, 'http://api');
    const match = this.#options.router.match(method, url.pathname);
    if (match === undefined) {
      const why = describeMissingRoute(method, url.pathname);
      this.#site.fail(why);
      return errorReply(501, `Umpire's stand-in for this API failed: ${why}`);
    }
    const incoming = { ...match, request, url, text };
    const { disturbance } = this;
    if (disturbance === undefined || (disturbance.route ?? match.route) !== match.route)
      return await this.#once(incoming, undefined);
    if (disturbance.route !== undefined) this.disturbance = undefined;
    return await disturbance.during(() => this.#disturb(incoming, disturbance, gone));
  }

  async #disturb(
    incoming: Incoming,
    disturbance: Disturbance,
    gone: Promise<unknown>,
  ): Promise<Reply> {
    const { fault } = disturbance;
    if (API_FAULTS[fault].isOfWebhooks) return await this.#once(incoming, disturbance);
    disturbance.count++;
    const refusal = REFUSALS[fault];
    if (refusal !== undefined) return refusal;
    const reply = fault === 'timeout-before' ? TIMED_OUT : await this.#once(incoming, undefined);
    await this.#pauses.wait(this.#options.timeoutMs, gone, disturbance.ended);
    return fault === 'late-response' ? reply : TIMED_OUT;
  }

  /** A repeated idempotency key gets the response of its first call. */
  async #once(incoming: Incoming, disturbance: Disturbance | undefined): Promise<Reply> {
    const { idempotencyKey: header } = this.#options;
    const { method = '', url, headers } = incoming.request;
    const key = header === undefined || isReadingMethod(method) ? undefined : headers[header];
    const request = `${method} ${url} ${incoming.text}`;
    const earlier = key === undefined ? undefined : this.#keys.get(`${key}`);
    if (earlier !== undefined && earlier.request !== request)
      return errorReply(400, 'This idempotency key was used for a different request');
    if (earlier !== undefined)
      return earlier.reply ?? errorReply(409, 'A request with this idempotency key is in progress');
    if (key !== undefined) this.#keys.set(`${key}`, { request });
    const webhooks: Webhook[] = [];
    const reply = await this.#run(incoming, webhooks);
    if (key !== undefined) this.#keys.set(`${key}`, { request, reply });
    const { route } = incoming;
    this.webhookCounts.set(route, Math.max(webhooks.length, this.webhookCounts.get(route) ?? 0));
    await this.webhooks.send(webhooks.splice(0), disturbance);
    return reply;
  }

  /** Adds the webhooks that the route sends before it returns. */
  async #run({ route, params, request, url, text }: Incoming, webhooks: Webhook[]): Promise<Reply> {
    let body: unknown;
    try {
      body = parseBody(text, request);
    } catch (error) {
      return errorReply(400, `The body is no valid JSON: ${messageOf(error)}`);
    }
    const { method = '', headers } = request;
    const query = parseForm(url.search.slice(1));
    const call = { id: ++this.#count, method, path: url.pathname, params, query, headers, body };
    let hasReturned = false;
    const result = await this.#options.routes[route]?.({
      ...call,
      state: this.state,
      respond: (...given) => new ApiResponse(...given),
      sendWebhook: (event, path) => {
        const webhook = this.webhooks.make(event, path);
        if (hasReturned) void this.webhooks.send([webhook], undefined);
        else webhooks.push(webhook);
      },
    });
    hasReturned = true;
    const response = result instanceof ApiResponse ? result : new ApiResponse(200, result);
    const timeNs = this.#site.world.nowNs();
    if (response.status < 400)
      this.entries.push({ route, call: { ...call, response: response.body }, timeNs });
    return replyOf(response);
  }
}
