/** A Docker engine on a socket of the test. It runs nothing, but answers as the engine and its agents would. */
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createTcpServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { ContainerCreateOptions } from 'dockerode';
import {
  type AgentRequest,
  GREETING,
} from '../../../src/harness/world/container/agent-protocol.ts';

export interface Quirks {
  /** These match a request, such as `POST /containers/NAME/start`. */
  readonly fails?: RegExp;
  readonly hangs?: RegExp;
  readonly stopsHalfway?: RegExp;
  readonly babbles?: RegExp;
  readonly lacksImages?: boolean;
  /** A build on this base fails in `apt-get`. */
  readonly brokenBase?: string;
  readonly securityOptions?: readonly string[];
  readonly mayWrite?: (user: string, bind: string) => boolean;
  readonly links?: 'always open' | 'never open';
  readonly publishesNothing?: boolean;
}

/** The engine has a kernel of its own, as in a virtual machine. */
export const KERNEL_CLOCKS = { monotonicMs: 1000, wallMs: 5_000_000 };

const STDOUT = 1;
const STDERR = 2;

function frame(stream: number, line: string): Buffer {
  const head = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(line.length + 1, 4);
  return Buffer.concat([head, Buffer.from(`${line}\n`)]);
}

export class MockEngine {
  readonly asked: string[] = [];
  /** By name, which is also the id. */
  readonly containers = new Map<string, ContainerCreateOptions>();
  readonly buildArguments: Record<string, string>[] = [];
  readonly #quirks: Quirks;
  readonly #images = new Set<string>();
  readonly #streams = new Map<string, Duplex>();
  readonly #api = createServer((request, response) => void this.#serve(request, response));
  readonly #published = createTcpServer((socket) => {
    socket.resume().end(this.#quirks.publishesNothing === true ? '' : GREETING);
  });
  #isCut = false;

  constructor(quirks: Quirks) {
    this.#quirks = quirks;
    this.#api.on('upgrade', (request, socket, body) => {
      // As Podman does, it passes the body of the request on to the container.
      socket.unshift(body);
      this.#attach(request, socket);
    });
  }

  async listen(socketPath: string): Promise<void> {
    await once(this.#api.listen(socketPath), 'listening');
    await once(this.#published.listen(0, '127.0.0.1'), 'listening');
  }

  close(): void {
    for (const stream of this.#streams.values()) stream.destroy();
    this.#api.close().closeAllConnections();
    this.#published.close();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request).catch(() => '{}');
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
    const line = `${request.method} ${pathname}`;
    const { fails, hangs, stopsHalfway, babbles } = this.#quirks;
    this.asked.push(line);
    if (fails?.test(line)) response.writeHead(500).end('{"message":"out of order"}');
    else if (stopsHalfway?.test(line)) response.write('{');
    else if (babbles?.test(line)) response.end('<html>\n');
    else if (!hangs?.test(line)) {
      const [status, answer = {}] = this.#answer(line, searchParams, body);
      response.writeHead(status).end(`${JSON.stringify(answer)}\n`);
    }
  }

  #answer(line: string, query: URLSearchParams, body: string): [number, unknown?] {
    const [, kind, name = '', verb] = line.split('/');
    switch (line) {
      case 'GET /_ping':
        return [200];
      case 'GET /version':
        return [200, { Version: '28.0.0' }];
      case 'GET /info':
        return [200, { SecurityOptions: this.#quirks.securityOptions }];
      case 'GET /volumes':
        return [200, { Volumes: [] }];
      case 'GET /networks':
      case 'GET /images/json':
        return [200, []];
      case 'GET /containers/json':
        return [200, this.#list(query.get('filters') ?? '{}')];
      case 'POST /networks/create':
        return [201];
      case 'POST /build':
        return [200, this.#build(query)];
      case 'POST /images/create':
        this.#images.add(`${query.get('fromImage') ?? query.get('repo')}:${query.get('tag')}`);
        return [200];
      case 'POST /containers/create':
        this.containers.set(query.get('name') ?? '', JSON.parse(body) as ContainerCreateOptions);
        return [201, { Id: query.get('name') }];
    }
    if (kind !== 'images') return this.#aboutContainer(name, verb);
    const Id = line.slice('GET /images/'.length, -'/json'.length);
    // No engine has the name that testcontainers makes of one of our images and a mirror.
    const isMissing = this.#quirks.lacksImages ? !this.#images.has(Id) : Id.includes('/umpire-');
    return isMissing ? [404] : [200, { Id }];
  }

  #build(query: URLSearchParams): object {
    const given = JSON.parse(query.get('buildargs') ?? '{}') as Record<string, string>;
    this.buildArguments.push(given);
    if (given.BASE_IMAGE === this.#quirks.brokenBase)
      return { stream: '\u001b[91mE: no mirror\n', errorDetail: { message: 'exit code 100' } };
    this.#images.add(query.get('t') ?? '');
    return {};
  }

  /** A watchdog removes all that is listed, so the filter for its run has to work. */
  #list(filters: string): unknown[] {
    const { label = [] } = JSON.parse(filters) as { readonly label?: readonly string[] };
    const [key = '', value] = label[0]?.split('=') ?? [];
    return [...this.containers]
      .filter(([, { Labels }]) => value === undefined || Labels?.[key] === value)
      .map(([Id, { Labels }]) => ({ Id, Labels, Names: [`/${Id}`] }));
  }

  #aboutContainer(name: string, verb = 'remove'): [number, unknown?] {
    if (verb === 'json') return [200, this.#inspect(name)];
    // As Podman does.
    const isJoined = this.containers
      .values()
      .some(({ HostConfig }) => HostConfig?.NetworkMode === `container:${name}`);
    if (verb === 'remove' && isJoined) return [500, { message: 'it has dependent containers' }];
    if (verb === 'start') this.#start(name);
    if (verb === 'kill' || verb === 'remove') this.#streams.get(name)?.end();
    if (verb === 'remove') this.containers.delete(name);
    return [204];
  }

  #inspect(name: string): unknown {
    const { HostConfig = {} } = this.containers.get(name) ?? {};
    const { port } = this.#published.address() as AddressInfo;
    const bound = [{ HostIp: '127.0.0.1', HostPort: `${port}` }];
    const exposed = Object.keys((HostConfig.PortBindings ?? {}) as object);
    const Ports = Object.fromEntries(exposed.map((key) => [key, bound]));
    const Networks = {
      [HostConfig.NetworkMode ?? '']: { IPAddress: '127.0.0.1', Gateway: '127.0.0.1' },
    };
    return {
      Id: name,
      Name: name,
      Config: {},
      State: {},
      HostConfig,
      NetworkSettings: { Ports, Networks },
    };
  }

  #start(name: string): void {
    const stream = this.#streams.get(name);
    if (name.endsWith('-agent')) stream?.write(frame(STDOUT, '{"isReady":true}'));
    const { User = '', HostConfig, Entrypoint, Cmd = [] } = this.containers.get(name) ?? {};
    if (Entrypoint?.[0] !== 'cp') return;
    const [bind = ''] = HostConfig?.Binds ?? [];
    const [from = '', to = ''] = Cmd.map((file) => join(bind.split(':')[0] ?? '', file));
    if (this.#quirks.mayWrite?.(User, bind) ?? true) copyFileSync(from, to);
    else stream?.write(frame(STDERR, 'cp: Permission denied'));
    stream?.end();
  }

  #attach(request: IncomingMessage, socket: Duplex): void {
    this.#streams.set(request.url?.split('/')[2] ?? '', socket);
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    const lines = createInterface({ input: socket }).on('error', () => socket.destroy());
    lines.on('line', (line) => {
      const { id, task } = JSON.parse(line) as AgentRequest;
      if (task === 'drop' || task === 'accept') this.#isCut = task === 'drop';
      const { links } = this.#quirks;
      const isReached = links === undefined ? !this.#isCut : links === 'always open';
      socket.write(
        frame(STDOUT, JSON.stringify({ id, isReached, examined: {}, clocks: KERNEL_CLOCKS })),
      );
    });
  }
}
