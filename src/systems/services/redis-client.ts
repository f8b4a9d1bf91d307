/** The direct connection to Redis that the function of an invariant gets. */
import { connect, type Socket } from 'node:net';
import { QueryError } from '../../harness/interfaces/invariant.ts';
import type { Connection } from '../../harness/interfaces/running-service.ts';
import {
  type Parser,
  readLine,
  StreamParser,
  type Want,
} from '../../harness/messages/wire-tap/stream-parser.ts';
import type { Login } from './description.ts';

/** A reply of Redis. */
export type RedisReply = string | number | null | readonly RedisReply[];

/** What the function of an invariant gets for `redis()`. */
export interface RedisClient {
  /** Sends one command, such as `call('HGET', 'stock', 'apples')`. It rejects if the server responds with an error. */
  call(...command: readonly (string | number)[]): Promise<RedisReply>;
}

const SILENCE_MS = 60_000;
/** A fault of the server can cause these errors. */
const FAULT = /^(LOADING|BUSY|MASTERDOWN|OOM|READONLY|MISCONF|ERR max number of clients)/;

function* readReply(): Generator<Want, RedisReply | Error, Uint8Array> {
  const line = yield* readLine();
  const [type, text] = [line.charAt(0), line.slice(1)];
  const size = Number(text);
  if (type === '+') return text;
  if (type === '-') return FAULT.test(text) ? new Error(text) : new QueryError(text);
  if (type === ':') return size;
  if (size < 0) return null;
  if (type === '$') return Buffer.from(yield { take: size + 2 }).toString('utf8', 0, size);
  const elements: (RedisReply | Error)[] = [];
  while (elements.length < size) elements.push(yield* readReply());
  return elements.find((one) => one instanceof Error) ?? (elements as RedisReply[]);
}

const encode = (command: readonly (string | number)[]): string =>
  `*${command.length}\r\n${command.map((word) => `$${Buffer.byteLength(`${word}`)}\r\n${word}\r\n`).join('')}`;

/** It connects at the first command, because most functions use only some of the services. */
export async function redisConnection({ host, port, password, user }: Login): Promise<Connection> {
  const waiting: PromiseWithResolvers<RedisReply>[] = [];
  let socket: Socket | undefined;

  function* replies(): Parser {
    for (;;) {
      const reply = yield* readReply();
      if (reply instanceof Error) waiting.shift()?.reject(reply);
      else waiting.shift()?.resolve(reply);
    }
  }
  function open(): Socket {
    const parser = new StreamParser(replies());
    const opened = connect({ host, port, noDelay: true, timeout: SILENCE_MS });
    const fail = (error: Error): void => {
      opened.destroy();
      for (const { reject } of waiting.splice(0)) reject(error);
    };
    opened.on('data', (bytes: Buffer) => parser.push(bytes));
    opened.on('error', fail);
    opened.on('timeout', () => fail(new Error('Redis does not respond')));
    opened.on('close', () => fail(new Error('Redis has closed the connection')));
    return opened;
  }
  function send(command: readonly (string | number)[]): Promise<RedisReply> {
    socket ??= open();
    if (socket.destroyed) return Promise.reject(new Error('the connection to Redis has ended'));
    const reply = Promise.withResolvers<RedisReply>();
    waiting.push(reply);
    socket.write(encode(command));
    return reply.promise;
  }

  let login: Promise<unknown> | undefined;
  const client: RedisClient = {
    async call(...command) {
      if (command.length === 0) throw new QueryError('call() needs a command, such as GET');
      if (password) await (login ??= send(['AUTH', ...(user ? [user] : []), password]));
      return await send(command);
    },
  };
  return { client, close: () => socket?.destroy() };
}
