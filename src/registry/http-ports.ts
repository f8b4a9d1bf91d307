/** The registry on real ports. node:http reads each request, and the driver passes it to the core as a command. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Core, Effects } from '../base/core.ts';
import { hostPort } from '../base/host-port.ts';
import type { ServerEffect, ServerEvent, ServerInput } from '../base/server-core.ts';
import { ALL_ADDRESSES } from '../server/core/context/config.ts';
import { nodeHttp } from '../server/runtime/late-modules.ts';
import { whyFromWebPage } from '../server/runtime/net/web-pages.ts';
import { listenersOf, type RegistryConfig, type RegistryListener } from './core/config.ts';
import {
  contentTypeOf,
  type HttpRequest,
  type HttpResponse,
  MAX_BODY_BYTES,
  MAX_HEAD_BYTES,
} from './core/http.ts';
import { RegistryService } from './core/service.ts';

export class HttpPorts implements Core<ServerEvent, ServerEffect> {
  readonly #config: RegistryConfig;
  readonly #service: RegistryService;
  readonly #enqueue: (input: ServerInput) => void;
  /** Requests that wait for their step, by the id of their command. */
  readonly #waiting = new Map<number, { request: HttpRequest; response: ServerResponse }>();
  #nextId = 1;

  /** `enqueue` gives an input to the driver. */
  constructor(config: RegistryConfig, enqueue: (input: ServerInput) => void) {
    this.#config = config;
    this.#service = new RegistryService(config);
    this.#enqueue = enqueue;
  }

  step(event: ServerEvent, effects: Effects<ServerEffect>): void {
    this.#service.step(event, effects);
    if (event.type === 'started') for (const one of listenersOf(this.#config)) this.#listen(one);
    if (event.type !== 'command-asked') return;
    const waiting = this.#waiting.get(event.id);
    if (waiting === undefined) return;
    this.#waiting.delete(event.id);
    this.#service.answer(waiting.request, (answer) => send(waiting.response, answer));
  }

  #listen({ listener, host, port }: RegistryListener): void {
    const options = {
      maxHeaderSize: MAX_HEAD_BYTES,
      requireHostHeader: false,
      keepAliveTimeout: 0,
    };
    const server = nodeHttp().createServer(options, (message, response) =>
      this.#read(message, response),
    );
    // Otherwise a client that ends its side after the request, as nc does, could lose the answer.
    Object.assign(server, { httpAllowHalfOpen: true })
      .on('listening', () => this.#enqueue({ type: 'listening', listener }))
      .on('error', ({ code, message }: NodeJS.ErrnoException) => {
        this.#enqueue({
          type: 'listen-failed',
          listener,
          reason: `${hostPort(host, port)}: ${code ?? message}`,
        });
      })
      .listen(host === ALL_ADDRESSES ? { port } : { host, port });
  }

  #read(message: IncomingMessage, response: ServerResponse): void {
    const refusal = whyFromWebPage(message, () =>
      [this.#config, ...this.#config.peers].map(({ host }) => host),
    );
    if (refusal !== undefined) send(response, { status: 403, body: `${refusal}\n` });
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    message.on('data', (chunk: Buffer) => {
      sizeBytes += chunk.length;
      if (sizeBytes <= MAX_BODY_BYTES) chunks.push(chunk);
      else if (!response.headersSent)
        send(response, { status: 413, body: 'the body is too long\n' });
    });
    message.on('end', () => {
      if (response.headersSent) return;
      const request: HttpRequest = {
        method: message.method ?? '',
        target: message.url ?? '',
        headers: new Map(
          Object.entries(message.headers).map(([name, value]) => [name, String(value)]),
        ),
        body: new TextDecoder().decode(Buffer.concat(chunks)),
        isKept: response.shouldKeepAlive,
      };
      const id = this.#nextId++;
      this.#waiting.set(id, { request, response });
      this.#enqueue({
        type: 'command-asked',
        id,
        command: request.method,
        argument: request.target,
      });
    });
  }
}

function send(response: ServerResponse, { status, body }: HttpResponse): void {
  const headers = {
    'Content-Type': contentTypeOf(body),
    'Content-Length': Buffer.byteLength(body),
  };
  response.writeHead(status, status === 204 ? {} : headers).end(body);
}
