/** Sends a list of texts to a server that echoes them, and answers with what came back. */
import { promisify } from 'node:util';
import { echoService } from './grpc.mjs';
import { alias, load, loadDefault, log, ofLibrary, serve, url } from './serve.mjs';

function withIoredis() {
  const Redis = loadDefault();
  const redis = new Redis(url).on('error', log);
  return async (texts) => {
    if (texts.length === 1) return [await redis.echo(texts[0])];
    const results = await redis.pipeline(texts.map((text) => ['echo', text])).exec();
    for (const [error] of results) if (error) throw error;
    return results.map(([, reply]) => reply);
  };
}

function withNodeFetch() {
  const fetch = loadDefault();
  return async (texts) =>
    (await fetch(url, { method: 'POST', body: JSON.stringify(texts) })).json();
}

function withGrpc() {
  const { credentials, makeGenericClientConstructor } = load(alias);
  const Client = makeGenericClientConstructor(echoService);
  const client = new Client(new URL(url).host, credentials.createInsecure());
  const echo = promisify(client.echo.bind(client));
  // Without a deadline, a call may rightly wait for ever on a silent connection.
  return (texts) => echo(texts, { deadline: Date.now() + 2000 });
}

function withSocketIo() {
  // Its heartbeats end a silent connection, so a request needs no timeout.
  const socket = load(alias).io(url).on('connect_error', log);
  return (texts) => socket.emitWithAck('echo', texts);
}

const clients = {
  ioredis: withIoredis,
  'node-fetch': withNodeFetch,
  grpc: withGrpc,
  'socket.io': withSocketIo,
};

serve({ echo: ofLibrary(clients)() });
