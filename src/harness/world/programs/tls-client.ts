/**
 * `tls.connect` for a simulated Node.js program. OpenSSL cannot run in its event loop, so only the host names of services can be reached,
 * and the connection carries the plain bytes.
 */
import { connect, isIP, type NetConnectOpts, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { guest, refuse } from './guest.ts';
import { refusal } from './refusals.ts';

const HTTP = 'http/1.1';
const UNKNOWN = ['getPeerCertificate', 'getPeerX509Certificate', 'getCipher', 'renegotiate'];

/** It takes an object of options, or a port and a host before it, and then perhaps a listener. */
export function connectSecurely(...args: unknown[]): Socket {
  const [port, host] = args.filter((one) => typeof one === 'number' || typeof one === 'string');
  const given = args.find((one) => typeof one === 'object');
  const options = { port, host, ...given } as ConnectionOptions;
  const { hosts, hostNames } = guest().site;
  const target = `${options.host ?? 'localhost'}`.toLowerCase();
  const ports = hostNames.get(target)?.ports ?? [];
  const isSecure = ports.some((one) => one.isSecure && one.port === Number(options.port));
  // The lookup of any other outside name fails, so that connection never gets as far as TLS.
  const isUnknown = target !== 'localhost' && isIP(target) === 0 && !hosts.has(target);
  const protocols = Array.isArray(options.ALPNProtocols) ? options.ALPNProtocols : undefined;
  const isSimulated = isUnknown || (isSecure && protocols?.includes(HTTP) !== false);
  if (!isSimulated || options.socket) refuse('TLS');

  const socket = Object.assign(connect(options as NetConnectOpts), {
    encrypted: true,
    authorized: true,
    authorizationError: null,
    servername: options.servername ?? options.host,
    alpnProtocol: protocols === undefined ? false : HTTP,
    getProtocol: () => 'TLSv1.3',
    getSession: () => undefined,
    isSessionReused: () => false,
    ...Object.fromEntries(UNKNOWN.map((method) => [method, refusal(`${method} of TLS`)])),
  });
  const listener = args.find((one) => typeof one === 'function') as (() => void) | undefined;
  if (listener !== undefined) socket.once('secureConnect', listener);
  // The listeners of `connect` come first.
  return socket.once('ready', () => socket.emit('secureConnect'));
}
