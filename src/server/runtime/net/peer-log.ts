/**
 * Logs how each connection between two servers is protected, at both of its ends. An operator who turns on TLS or SASL by rolling
 * restarts sees here whether a server still calls without. The fields describe the socket, and not the settings.
 */

import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { hostPort } from '../../../base/host-port.ts';
import { LogMessage } from '../../../base/log-message.ts';
import type { ServerLog } from '../logging/log.ts';
import type { PeerAuth } from './peer-auth.ts';

const NONE = 'none';

export class PeerLog {
  readonly #log: ServerLog;
  readonly #peerAuth: Pick<PeerAuth, 'userOf'> | undefined;

  constructor(log: ServerLog, peerAuth?: Pick<PeerAuth, 'userOf'>) {
    this.#log = log;
    this.#peerAuth = peerAuth;
  }

  /** Each port has a message of its own, because the log limits equal messages. */
  accepted(listener: string, socket: Socket): void {
    const secure = socket as Partial<TLSSocket>;
    this.#log.write('info', LogMessage.peerAccepted(listener), {
      from: remoteOf(socket),
      to: localOf(socket),
      tls: secure.getProtocol?.() ?? NONE,
      certificate: secure.getPeerX509Certificate?.()?.subject ?? NONE,
      user: this.#peerAuth?.userOf(socket) ?? NONE,
    });
  }

  /** The handshakes of TLS and SASL are over. */
  dialed(socket: Socket): void {
    const ends = { from: localOf(socket), to: remoteOf(socket) };
    this.#log.write('info', LogMessage.peerDialed, ends);
  }
}

const localOf = (socket: Socket): string => formatAddress(socket.localAddress, socket.localPort);

export const remoteOf = (socket: Socket): string =>
  formatAddress(socket.remoteAddress, socket.remotePort);

/** `host:port`. An IPv4 address has its usual form, even on a dual-stack listener. */
function formatAddress(host = 'unknown', port = 0): string {
  const address = host.replace(/^::ffff:/, '');
  return hostPort(address, port);
}
