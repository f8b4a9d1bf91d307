/** Offers the servers and the links of an ensemble by HTTP on loopback. Requests and answers are JSON. */

import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { messageOf } from '../base/thrown.ts';
import { EnvironmentError } from '../jobs/summary/errors.ts';
import { whyFromWebPage } from '../server/runtime/net/web-pages.ts';
import type { EmbeddedEnsemble } from '../server/tools/embedded-ensemble.ts';
import type { Link, LostReply } from '../server/tools/link.ts';

type Body = Readonly<Record<string, unknown>>;
type Route = (id: number, body: Body) => Promise<unknown>;
type Routes = Readonly<Record<string, Route>>;

const HOST = '127.0.0.1';
const MAX_BODY_CHARACTERS = 1 << 16;

class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export async function serveControl(
  ensemble: EmbeddedEnsemble,
  port: number,
): Promise<{ readonly url: string; readonly close: () => void }> {
  const routes = { ...serverRoutes(ensemble), ...linkRoutes(ensemble) };
  const server = createServer((request, response) => {
    const send = (status: number, value: unknown): void => {
      response.writeHead(status, { 'content-type': 'application/json' });
      response.end(`${JSON.stringify(value)}\n`);
    };
    answer(routes, request).then(
      (value) => send(200, value),
      (error: unknown) => send(statusOf(error), { error: messageOf(error) }),
    );
  });
  await once(server.listen(port, HOST), 'listening').catch((error: unknown) => {
    throw new EnvironmentError({
      code: 'port-not-free',
      what: `The port ${port} cannot be opened.`,
      why: messageOf(error),
      next: 'Choose another one with --port, or leave the option out.',
    });
  });
  return {
    url: `http://${HOST}:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
}

function serverRoutes({ servers, connectString }: EmbeddedEnsemble): Routes {
  const state = async (): Promise<unknown> => ({
    connectString,
    servers: servers.map((one) => ({
      id: one.sid,
      role: one.role,
      connectString: one.connectString,
    })),
  });
  const onServer =
    (action: 'kill' | 'stop' | 'start'): Route =>
    async (id) => {
      const server = servers[id - 1];
      if (server === undefined)
        throw new Refusal(404, `there is no server ${id}; see GET /servers`);
      await server[action]();
      return state();
    };
  return {
    'GET /servers': state,
    'POST /servers/ID/kill': onServer('kill'),
    'POST /servers/ID/stop': onServer('stop'),
    'POST /servers/ID/start': onServer('start'),
  };
}

function linkRoutes(ensemble: EmbeddedEnsemble): Routes {
  type Entry = { readonly id: number; readonly link: Link; readonly lostReplies: LostReply[] };
  const entries = new Map<number, Entry>();
  let lastId = 0;
  const onLink =
    (act?: (entry: Entry, body: Body) => unknown): Route =>
    async (id, body) => {
      const entry = entries.get(id);
      if (entry === undefined)
        throw new Refusal(404, `there is no link ${id}; POST /links makes one`);
      await act?.(entry, body);
      return { id, connectString: entry.link.connectString, lostReplies: entry.lostReplies };
    };
  return {
    'POST /links': async () => {
      const id = ++lastId;
      entries.set(id, { id, link: await ensemble.link(), lostReplies: [] });
      return onLink()(id, {});
    },
    'GET /links/ID': onLink(),
    'DELETE /links/ID': onLink(({ id, link }) => {
      entries.delete(id);
      return link.close();
    }),
    'POST /links/ID/cut': onLink(({ link }) => link.cut()),
    'POST /links/ID/heal': onLink(({ link }) => link.heal()),
    'POST /links/ID/delay': onLink(({ link }, { ms }) => link.delay(ms as number)),
    'POST /links/ID/expire-session': onLink(({ link }) => link.expireSession()),
    // The answer does not wait for the loss, so that a test with one thread can send the request next.
    'POST /links/ID/lose-reply': onLink(({ link, lostReplies }, match) => {
      link.loseReply(match).then(
        (lost) => lostReplies.push(lost),
        () => {},
      );
    }),
  };
}

async function answer(routes: Routes, request: IncomingMessage): Promise<unknown> {
  const { method, url = '' } = request;
  const refusal = whyFromWebPage(request);
  if (refusal !== undefined) throw new Refusal(403, refusal);
  // A router library would replace only this lookup, and the response for a wrong path needs the table.
  const route = routes[`${method} ${url.replace(/\d+/, 'ID')}`];
  if (route === undefined) {
    throw new Refusal(404, `there is no ${method} ${url}, only ${Object.keys(routes).join(', ')}`);
  }
  return route(Number(/\d+/.exec(url)?.[0]), await bodyOf(request));
}

async function bodyOf(request: IncomingMessage): Promise<Body> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) {
    if (text.length <= MAX_BODY_CHARACTERS) text += chunk;
  }
  if (text.length > MAX_BODY_CHARACTERS) {
    throw new Refusal(413, `the body has more than ${MAX_BODY_CHARACTERS} characters`);
  }
  const expected = 'the body must be a JSON object, such as {"op": "create"}';
  text = text.trim() || '{}';
  if (!text.startsWith('{')) throw new Refusal(400, expected);
  try {
    return JSON.parse(text) as Body;
  } catch (error) {
    throw new Refusal(400, `${expected}: ${messageOf(error)}`);
  }
}

/** 409: the request is right, but the state of the servers or the link does not allow it. */
function statusOf(error: unknown): number {
  if (error instanceof Refusal) return error.status;
  return error instanceof RangeError ? 400 : 409;
}
