/**
 * The HTTP servers for administrators and for Prometheus. They read the state of the core between two steps, so
 * they cost nothing until somebody asks.
 * A router library would save nothing, because the commands are already in a table by name.
 * Upstream: JettyAdminServer, PrometheusMetricsProvider.
 */

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hostPort } from '../../../base/host-port.ts';
import { messageOf } from '../../../base/thrown.ts';
import { ALL_ADDRESSES } from '../../core/context/config.ts';
import type { WordTarget } from '../../core/monitoring/four-letter-words.ts';
import type { AdminSettings, HttpSettings, MetricsSettings } from '../config/http-settings.ts';
import { nodeHttp } from '../late-modules.ts';
import type { ServerLog } from '../logging/log.ts';
import { whyFromWebPage } from '../net/web-pages.ts';
import { Identity } from '../tls/tls-ports.ts';
import { commandNames, runCommand, toJson } from './admin-commands.ts';
import {
  AdminDataCommands,
  type AdminTarget,
  type AskServer,
  dataCommandNames,
} from './admin-data-commands.ts';
import { PROMETHEUS_CONTENT_TYPE, prometheusText } from './prometheus-text.ts';

const METRICS_PATH = '/metrics';

export interface HttpServers {
  /** Closes the ports and all connections at once. */
  close(): void;
}

const allCommandNames = [...commandNames, ...dataCommandNames].sort();

/** `ask` passes a command to the server. `onFailure` is called if the port for metrics cannot be opened. */
export function openHttpServers(
  { admin, metrics }: HttpSettings,
  target: AdminTarget,
  ask: AskServer,
  log: ServerLog,
  onFailure: (reason: string) => void,
): HttpServers {
  const servers: Server[] = [];
  const closers: (() => void)[] = [];
  if (admin !== undefined) {
    // As upstream: clients are served without the admin server too.
    const failed = (why: string): void =>
      log.write('warn', 'the admin server cannot be opened; the server works without it', {
        why,
        do: 'set admin.serverPort to a free port, or admin.enableServer=false',
      });
    const dataCommands = new AdminDataCommands(admin, target, ask, log);
    const server = open(admin, admin.path, target, log, failed, (request, response) => {
      const asked = pathOf(request).slice(admin.path.length + 1);
      if (dataCommands.answer(asked, request, response)) return;
      if (isRead(request, response)) answerCommand(admin, target, request, response);
    });
    if (admin.tls !== undefined) closers.push(encrypt(server, admin.tls, dataCommands, log));
    servers.push(server);
  }
  if (metrics !== undefined) {
    const failed = (why: string): void =>
      onFailure(`the port for metrics cannot be opened: ${why}`);
    servers.push(
      open(metrics, METRICS_PATH, target, log, failed, (request, response) => {
        if (isRead(request, response)) answerMetrics(metrics, target, request, response);
      }),
    );
  }
  return {
    close() {
      for (const close of closers) close();
      for (const server of servers) {
        server.close();
        server.closeAllConnections();
      }
    },
  };
}

/** Puts TLS between the port and its HTTP server. Returns a function that ends this. */
function encrypt(
  server: Server,
  { settings, isPlainAllowed }: NonNullable<AdminSettings['tls']>,
  dataCommands: AdminDataCommands,
  log: ServerLog,
): () => void {
  const identity = new Identity(settings, log);
  const [begin] = server.listeners('connection');
  const accept = identity.open({
    clientAuth: settings.clientAuth,
    isPlainAllowed,
    accepted(socket, subject) {
      if (subject !== undefined) dataCommands.identified(socket, subject);
      begin?.call(server, socket);
      socket.resume();
    },
    refused: (remote, why) =>
      log.write('warn', 'a TLS handshake failed', { port: 'admin', remote, why }),
  });
  server.removeAllListeners('connection');
  server.on('connection', accept);
  return () => identity.close();
}

function open(
  { host, port, tls }: Pick<AdminSettings, 'host' | 'port' | 'tls'>,
  path: string,
  target: WordTarget,
  log: ServerLog,
  failed: (why: string) => void,
  answer: (request: IncomingMessage, response: ServerResponse) => void,
): Server {
  const server = nodeHttp().createServer((request, response) => {
    try {
      const refusal = whyFromWebPage(request, () => [
        host,
        ...target.status().config.servers.map((one) => one.host),
      ]);
      if (refusal === undefined) answer(request, response);
      else send(response, 403, 'text/plain', `${refusal}\n`);
    } catch (error) {
      log.write('error', 'a request over HTTP failed', { url: request.url, why: messageOf(error) });
      send(response, 500, 'text/plain', 'the server could not answer; its log has the reason\n');
    }
  });
  server.on('error', (error: NodeJS.ErrnoException) => {
    failed(`${hostPort(host, port)}: ${error.code ?? error.message}`);
  });
  server.on('listening', () => {
    const address = server.address() as AddressInfo;
    log.write('info', 'serving HTTP', {
      url: `http${tls === undefined ? '' : 's'}://${hostPort(host, address.port)}${path}`,
    });
  });
  return server.listen(host === ALL_ADDRESSES ? { port } : { host, port });
}

/** Refuses other methods. */
function isRead({ method }: IncomingMessage, response: ServerResponse): boolean {
  if (method === 'GET' || method === 'HEAD') return true;
  send(response, 405, 'text/plain', `${method} is not supported here; use GET\n`);
  return false;
}

function send(response: ServerResponse, status: number, type: string, text: string): void {
  response.writeHead(status, { 'content-type': type });
  response.end(text);
}

function pathOf({ url = '/' }: IncomingMessage): string {
  return url.replace(/\?.*$/, '').replace(/\/$/, '');
}

function answerCommand(
  { path }: AdminSettings,
  target: WordTarget,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const asked = pathOf(request);
  if (asked === path) {
    const links = allCommandNames.map((name) => `<a href="${path}/${name}">${name}</a>\n<br/>\n`);
    send(response, 200, 'text/html; charset=utf-8', links.join(''));
  } else if (asked.startsWith(`${path}/`)) {
    const fields = runCommand(asked.slice(path.length + 1), target);
    send(response, 200, 'application/json', toJson(fields));
  } else send(response, 404, 'text/plain', `the commands are listed at ${path}\n`);
}

function answerMetrics(
  { hasProcess }: MetricsSettings,
  target: WordTarget,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  if (pathOf(request) !== METRICS_PATH) {
    send(response, 404, 'text/plain', `the metrics are at ${METRICS_PATH}\n`);
    return;
  }
  send(response, 200, PROMETHEUS_CONTENT_TYPE, prometheusText(target.status(), hasProcess));
}
