/** The promise façade and the socket driver, on real sockets against a server of a few lines. */

import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  Election,
  Lock,
  Queue,
  type WatchFired,
  ZkError,
  ZooKeeper,
  zk,
} from '../../../src/api/client.ts';
import { put } from '../../../src/client/core/recipes/queue.ts';
import {
  ConnectRequest,
  ConnectResponse,
  encodeFrame,
  encodeReply,
  OpCode,
  PathWatchRequest,
  RequestHeader,
  WatchEventType,
  WatcherEvent,
  Xid,
} from '../../../src/wire/client.ts';
import { FrameReader } from '../../../src/wire/frame-reader.ts';
import { decode, JuteReader } from '../../../src/wire/jute.ts';

class TinyServer {
  readonly handshakes: ConnectRequest[] = [];
  readonly sockets = new Set<Socket>();
  /** Paths whose requests get no answer. */
  readonly silent = new Set<string>();
  isExpired = false;
  /** Answers handshakes and nothing else. */
  isMute = false;
  /** Sent in one piece with the next answer. */
  eventWithAnswer: Uint8Array | undefined;
  readonly #server: Server;
  #zxid = 0n;

  constructor() {
    this.#server = createServer((socket) => this.#serve(socket));
  }

  listen(): Promise<number> {
    return new Promise((resolve) => {
      this.#server.listen(0, '127.0.0.1', () => {
        const address = this.#server.address();
        resolve(typeof address === 'object' && address !== null ? address.port : 0);
      });
    });
  }

  async close(): Promise<void> {
    this.dropConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  dropConnections(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  #serve(socket: Socket): void {
    this.sockets.add(socket);
    const frames = new FrameReader(1 << 20);
    let isOpen = false;
    socket.on('close', () => this.sockets.delete(socket));
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      frames.push(bytes);
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
        if (isOpen) this.#answer(socket, new JuteReader(frame));
        else this.#shakeHands(socket, frame);
        isOpen = true;
      }
    });
  }

  #shakeHands(socket: Socket, frame: Uint8Array): void {
    this.handshakes.push(decode(ConnectRequest, frame));
    const response: ConnectResponse = {
      protocolVersion: 0,
      timeoutMs: this.isExpired ? 0 : 3000,
      sessionId: this.isExpired ? 0n : 5n,
      password: new Uint8Array(16),
      readOnly: false,
    };
    socket.write(encodeFrame((writer) => ConnectResponse.write(writer, response)));
  }

  #answer(socket: Socket, body: JuteReader): void {
    const { xid, type } = RequestHeader.read(body);
    this.#zxid++;
    const zxid = this.#zxid;
    if (this.isMute) return;
    if (type === OpCode.ping) socket.write(encodeReply({ xid: Xid.ping, zxid, err: 0 }));
    else if (type === OpCode.closeSession) socket.end(encodeReply({ xid, zxid, err: 0 }));
    else if (type === OpCode.exists) {
      const { path } = PathWatchRequest.read(body);
      if (this.silent.has(path ?? '')) return;
      const answer = encodeReply({ xid, zxid, err: -101 });
      socket.write(Buffer.concat([answer, this.eventWithAnswer ?? Buffer.alloc(0)]));
    } else socket.write(encodeReply({ xid, zxid, err: -6 }));
  }

  notifyCreated(path: string): void {
    for (const socket of this.sockets) socket.write(created(path));
  }
}

function created(path: string): Uint8Array {
  const event = { type: WatchEventType.nodeCreated, state: 3, path };
  return encodeReply({ xid: Xid.notification, zxid: -1n, err: 0 }, WatcherEvent, event);
}

describe('the façade', () => {
  let server: TinyServer;
  let port: number;
  let client: ZooKeeper;

  beforeEach(async () => {
    server = new TinyServer();
    port = await server.listen();
    client = await ZooKeeper.connect(`127.0.0.1:${port}`, {
      sessionTimeoutMs: 3000,
      externals: { double: (value) => Number(value) * 2 },
    });
  });
  afterEach(async () => {
    await client.close();
    await server.close();
  });

  it('opens, asks and closes', async () => {
    expect(client.session).toMatchObject({ state: 'connected', sessionId: 5n });
    expect(await client.exists('/a')).toMatchObject({ stat: null });
    await expect(client.sync('/a')).rejects.toMatchObject({ code: 'Unimplemented', path: '/a' });
    const waiting = client.run(zk.sleep(60_000));
    const outcome = expect(waiting).rejects.toMatchObject({ code: 'SessionExpired' });
    await client.close();
    await outcome;
    await client.close();
    await expect(client.exists('/a')).rejects.toMatchObject({ code: 'SessionExpired' });
  });

  it('reports lost and new connections, and keeps its session', async () => {
    const states: string[] = [];
    client.on('disconnected', () => states.push('disconnected'));
    const back = new Promise<void>((resolve) => {
      client.on('connected', () => {
        states.push('connected');
        resolve();
      });
    });
    server.silent.add('/slow');
    const lost = client.exists('/slow');
    await client.exists('/slow', { signal: AbortSignal.timeout(20) }).catch(() => {});
    server.dropConnections();
    await expect(lost).rejects.toMatchObject({ code: 'ConnectionLoss', definite: false });
    expect(await client.exists('/a')).toMatchObject({ stat: null });
    await back;
    expect(states).toEqual(['disconnected', 'connected']);
    expect(server.handshakes.map(({ sessionId }) => sessionId)).toEqual([0n, 5n]);
  });

  it('reports its end, and a watch does too', async () => {
    const expired = new Promise((resolve) => client.once('expired', resolve));
    const fired = new Promise<WatchFired>((resolve) => {
      void client.exists('/a', { watch: resolve });
    });
    await client.exists('/b');
    server.isExpired = true;
    server.dropConnections();
    await expired;
    expect(await fired).toEqual({ type: 'session', path: '/a' });
    expect(client.session.state).toBe('lost');
  });

  it('calls a watch after the answer, unless its signal was aborted', async () => {
    const fired: string[] = [];
    const controller = new AbortController();
    await client.exists('/a', { watch: ({ type }) => fired.push(`kept ${type}`) });
    await client.exists('/a', {
      watch: () => fired.push('ended'),
      signal: controller.signal,
    });
    controller.abort();
    server.notifyCreated('/a');
    server.notifyCreated('/a');
    await expect.poll(() => fired).toEqual(['kept nodeCreated']);
  });

  it('calls a watch after the answer, also where both arrive together', async () => {
    server.eventWithAnswer = created('/a');
    const seen: string[] = [];
    await client.exists('/a', { watch: () => seen.push('event') });
    seen.push('answer');
    await expect.poll(() => seen).toEqual(['answer', 'event']);
  });

  it('explains why the server refuses a path without a slash', () => {
    const refused = (path: string) => new ZkError('BadArguments', true, { path }).message;
    expect(refused('a')).toBe('BadArguments for a: a path begins with /');
    expect(refused('/a//b')).toBe('BadArguments for /a//b');
  });

  it('refuses values of a wrong type, and the session goes on', async () => {
    const wrong = (value: unknown) => value as never;
    const refused = async (call: Promise<unknown>, why: RegExp) => {
      await expect(call).rejects.toThrow(TypeError);
      await expect(call).rejects.toThrow(why);
    };
    await refused(
      client.create('/a', wrong({ port: 1 })),
      /not of the type object; JSON.stringify/,
    );
    await refused(client.setData('/a', wrong(5)), /not of the type number/);
    await refused(
      client.create('/a', '', { mode: wrong('ephemral') }),
      /the mode ephemral is unknown; .* ephe/,
    );
    await refused(
      client.addWatch('/a', wrong('recursive'), () => {}),
      /the mode recursive is unknown/,
    );
    await refused(client.exists(wrong(undefined)), /a path is a string, not of the type undefined/);
    await refused(client.setData('/a', wrong(new Uint16Array(1))), /not of the type Uint16Array/);
    await refused(client.setData('/a', wrong(new DataView(new ArrayBuffer(1)))), /type DataView/);
    await refused(client.exists('/a', { watch: wrong(true) }), /a watch is a function, not/);
    await refused(client.addWatch('/a', 'persistent', wrong(undefined)), /a watch is a function/);
    await refused(
      client.delete('/a', wrong(3)),
      /options are an object, .* not of the type number/,
    );
    await refused(client.create('/a', '', wrong('ephemeral')), /options are an object/);
    const lock = new Lock(client, '/lock');
    await refused(lock.acquire({ mode: wrong('read') }), /mode must be one of exclusive, shared/);
    expect(await client.exists('/a')).toMatchObject({ stat: null });
    expect(server.handshakes).toHaveLength(1);
  });

  it.each([0, -1, Number.NaN])('refuses a session timeout of %s', async (sessionTimeoutMs) => {
    const connecting = ZooKeeper.connect('127.0.0.1:1', { sessionTimeoutMs, connectTimeoutMs: 50 });
    await expect(connecting).rejects.toThrow(
      `sessionTimeoutMs must be a number above 0, not ${sessionTimeoutMs}`,
    );
  });

  it('puts nothing into a queue if the data has a wrong type', () => {
    const program = put(zk, '/queue', undefined as never);
    expect(() => program.next()).toThrow(/not of the type undefined/);
  });

  it('fails with the stack of the caller', async () => {
    const calls = [
      () => client.sync('/a'),
      () => client.getData('/a'),
      () => client.getData('/a', { watch: () => {} }),
      () => client.transaction().delete('/a').commit(),
      () => new Queue(client, '/a').put('item'),
    ];
    for (const call of calls) {
      const error = await call().catch((reason: unknown) => reason);
      expect((error as ZkError).stack).toMatch(/^ZkError: Unimplemented/);
      expect((error as ZkError).stack).toMatch(/facade\.test\.ts/);
    }
  });

  it('keeps the time limits of recipes where a server does not answer', async () => {
    server.isMute = true;
    const lock = new Lock(client, '/lock').acquire({ timeoutMs: 20 });
    const election = new Election(client, '/election').campaign('me', { timeoutMs: 20 });
    const item = new Queue(client, '/queue').take({ timeoutMs: 20 });
    await expect(item).rejects.toMatchObject({ code: 'OperationTimeout', definite: false });
    expect([await lock, await election]).toEqual([undefined, undefined]);
  });

  it('asks external services, whose failures and absence reach the program', async () => {
    expect(await client.run(zk.external('double', 21))).toBe(42);
    await expect(client.run(zk.external('triple', 1))).rejects.toThrow(/"triple"/);
  });

  it('rejects with the reason of an abort', async () => {
    server.silent.add('/slow');
    const controller = new AbortController();
    const call = client.exists('/slow', { signal: controller.signal });
    controller.abort(new Error('too slow'));
    await expect(call).rejects.toThrow('too slow');
    await expect(client.exists('/a', { signal: controller.signal })).rejects.toThrow('too slow');
  });
});

it('says what each server answered where no session begins in time', async () => {
  const gone = new TinyServer();
  const refusing = await gone.listen();
  await gone.close();
  const listen = async (serve: (socket: Socket) => void): Promise<[Server, number]> => {
    // The client resets a connection that it gives up with bytes still unread.
    const server = createServer((socket) => serve(socket.on('error', () => {})));
    await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
    return [server, (server.address() as AddressInfo).port];
  };
  const [closing, closingPort] = await listen((socket) => socket.end());
  const [web, webPort] = await listen((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  const hosts = [refusing, closingPort, webPort].map((port) => `127.0.0.1:${port}`);
  try {
    const reason = await ZooKeeper.connect(hosts, { connectTimeoutMs: 2000 }).catch((e) => e);
    expect(reason.stack).toMatch(/^.*\n.*facade\.test\.ts/);
    const error = String(reason);
    expect(error).toContain('within 2000 ms');
    expect(error).toContain(`${hosts[0]} refuses connections`);
    expect(error).toContain(`${hosts[1]} closed the connection`);
    expect(error).toContain(`${hosts[2]} does not speak ZooKeeper's protocol`);
  } finally {
    closing.close();
    web.close();
  }
});

it('says that a request to a closed client certainly did not happen', async () => {
  const server = new TinyServer();
  const client = await ZooKeeper.connect(`127.0.0.1:${await server.listen()}`);
  await client.close();
  const message = 'the client was closed';
  await expect(client.exists('/a')).rejects.toMatchObject({ message, definite: true });
  await server.close();
});

it('gives up a first connection when the signal aborts', async () => {
  const server = new TinyServer();
  const port = await server.listen();
  await server.close();
  const signal = AbortSignal.timeout(150);
  await expect(ZooKeeper.connect(`127.0.0.1:${port}`, { signal })).rejects.toThrow();
});
