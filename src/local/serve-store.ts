/**
 * A web server over a store, for this host alone: it listens on loopback, answers only requests that name
 * it by a loopback name (a page elsewhere could otherwise have its own name resolve to here), only GET,
 * and only files of stored runs. Every page forbids itself to load anything from anywhere else. Other users
 * of this host can connect too, so a request needs the random token of the printed address.
 */

import { randomBytes, timingSafeEqual } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import {
  createServer,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type Server,
  type ServerResponse,
} from 'node:http';
import { extname, join, resolve, sep } from 'node:path';
import { messageOf } from '../base/thrown.ts';
import { followLatest } from '../harness/store/latest-run.ts';
import { RunDirectory } from '../harness/store/store.ts';
import { HarnessError } from '../harness/support/harness-error.ts';
import { readMetadata } from '../jobs/stored/stored-run.ts';
import { EnvironmentError } from '../jobs/summary/errors.ts';
import { html } from '../report/html.ts';
import {
  type ComparedRun,
  comparePage,
  filterOf,
  listLink,
  listPage,
  PAGE_POLICY,
  page,
  Store,
  type StoreEntry,
  withListLink,
} from '../report/store-page/index.ts';
import { whyFromWebPage } from '../server/runtime/net/web-pages.ts';

export interface StoreServer {
  readonly url: string;
  close(): Promise<void>;
}

const LOOPBACK = '127.0.0.1';

const fileTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.ndjson': 'text/plain; charset=utf-8',
  '.md': 'text/plain; charset=utf-8',
  '.xml': 'text/plain; charset=utf-8',
};

/** A report's own script and style are in its file; nothing else may be loaded. */
const REPORT_POLICY =
  "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:; form-action 'none'; base-uri 'none'";

/** `port` 0 takes any. Throws EnvironmentError where the port is taken. */
export async function serveStore(root: string, port: number): Promise<StoreServer> {
  const store = new Store(resolve(root));
  const token = randomBytes(16).toString('hex');
  const server = createServer((request, response) => {
    try {
      if (admit(token, request, response)) answer(resolve(root), store, request, response);
    } catch (error) {
      fail(response, error);
    }
  });
  await listen(server, port);
  const address = server.address();
  if (typeof address !== 'object' || address === null) throw new Error('the server has no address');
  return {
    url: `http://${LOOPBACK}:${address.port}/?token=${token}`,
    close: () =>
      new Promise((closed) => {
        server.close(() => closed());
        server.closeAllConnections();
      }),
  };
}

function listen(server: Server, port: number): Promise<void> {
  return new Promise((listening, failed) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const isTaken = error.code === 'EADDRINUSE';
      failed(
        new EnvironmentError({
          code: isTaken ? 'port-in-use' : 'port-unusable',
          what: `Port ${port} on ${LOOPBACK} ${isTaken ? 'is in use' : 'cannot be used'}.`,
          ...(isTaken ? {} : { why: error.message }),
          next: 'Choose another one with --port; 0 picks any free port.',
        }),
      );
    });
    server.listen({ host: LOOPBACK, port, exclusive: true }, listening);
  });
}

/** Refuses a request that may not see the store, and returns false then. Links have no token, so a browser keeps it in a cookie. */
function admit(token: string, request: IncomingMessage, response: ServerResponse): boolean {
  const refusal = whyFromWebPage(request);
  if (refusal !== undefined) {
    sendMessage(response, 403, `This store is served only to this host: ${refusal}.`);
    return false;
  }
  // A browser shares its cookies between all ports of a host.
  const name = `umpire-${request.socket.localPort}`;
  const offered = [
    new URL(request.url ?? '/', `http://${LOOPBACK}`).searchParams.get('token'),
    new URLSearchParams(request.headers.cookie?.replaceAll('; ', '&')).get(name),
  ].map((text) => Buffer.from(text ?? ''));
  const expected = Buffer.from(token);
  if (!offered.some((one) => one.length === expected.length && timingSafeEqual(one, expected))) {
    sendMessage(response, 403, 'Open the address that the command printed, with its token.');
    return false;
  }
  response.setHeader('Set-Cookie', `${name}=${token}; Path=/; HttpOnly; SameSite=Strict`);
  return true;
}

function answer(
  root: string,
  store: Store,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    sendMessage(response, 405, 'This server accepts only GET and HEAD requests.');
    return;
  }
  const url = new URL(request.url ?? '/', `http://${LOOPBACK}`);
  if (url.pathname === '/') {
    sendPage(response, 200, listPage(root, store.read(), filterOf(url.searchParams)));
  } else if (url.pathname === '/compare') {
    compare(root, store, url.searchParams, response);
  } else if (url.pathname.startsWith('/run/')) {
    sendFile(root, url.pathname.slice('/run/'.length), response);
  } else sendMessage(response, 404, 'There is no such page.');
}

/** The older run comes first. */
function compare(
  root: string,
  store: Store,
  query: URLSearchParams,
  response: ServerResponse,
): void {
  const asked = new Set(query.getAll('run'));
  const runs = store.read().filter(({ isRun, path }) => isRun && asked.has(path));
  const [b, a] = runs;
  if (a === undefined || b === undefined || runs.length > 2) {
    sendMessage(response, 404, `Select exactly two runs to compare. You selected ${runs.length}.`);
  } else sendPage(response, 200, comparePage(readRun(root, a), readRun(root, b)));
}

function readRun(root: string, { path, original }: StoreEntry): ComparedRun {
  const directory = new RunDirectory(join(root, path));
  // The version of the recording is that of its history.
  if (existsSync(directory.file('recording.json'))) readMetadata(directory);
  return { path, original, result: directory.readResult(), history: directory.readHistory() };
}

/** Only files that stand in the store, wherever links lead, and only of kinds that runs have. */
function sendFile(root: string, encoded: string, response: ServerResponse): void {
  // Static file servers such as `sirv` follow a symbolic link out of their root.
  const path = inside(root, encoded);
  const type = path === undefined ? undefined : fileTypes[extname(path)];
  if (path === undefined || type === undefined || !statSync(path).isFile()) {
    sendMessage(response, 404, 'There is no such file in this store.');
    return;
  }
  if (extname(path) === '.html') {
    const report = withListLink(readFileSync(path, 'utf8'));
    response.writeHead(200, headers(type, REPORT_POLICY)).end(report);
    return;
  }
  response.writeHead(200, headers(type, PAGE_POLICY));
  createReadStream(path)
    .on('error', () => response.destroy())
    .pipe(response);
}

function inside(root: string, encoded: string): string | undefined {
  try {
    const base = realpathSync(root);
    const path = realpathSync(followLatest(join(base, decodeURIComponent(encoded))));
    return path.startsWith(base + sep) ? path : undefined;
  } catch {
    // Not there, or no path at all.
    return undefined;
  }
}

function headers(type: string, policy: string): OutgoingHttpHeaders {
  return {
    'Content-Type': type,
    'Content-Security-Policy': policy,
    'X-Content-Type-Options': 'nosniff',
    'Referrer-Policy': 'no-referrer',
    'Cache-Control': 'no-store',
  };
}

function sendPage(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, headers('text/html; charset=utf-8', PAGE_POLICY));
  response.end(text);
}

function sendMessage(response: ServerResponse, status: number, sentence: string): void {
  const body = html`<section><p>${sentence}</p><p>${listLink}</p></section>`;
  sendPage(response, status, page('Umpire', ['stored runs'], body));
}

function fail(response: ServerResponse, error: unknown): void {
  const sentence = messageOf(error);
  if (response.headersSent) response.destroy();
  else sendMessage(response, error instanceof HarnessError ? 404 : 500, sentence);
}
