/**
 * The machine behind an outside host name in a simulation. It ends TLS, and continues each connection as one of its caller, so that the
 * plain messages pass through that node's link to the service.
 */
import { messageOf } from '../../../base/thrown.ts';
import { describeDistrust, type HostName } from '../../interfaces/host-name.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import {
  CONNECT_TIMEOUT_MS,
  type Machine,
  type Socket,
  type SocketOwner,
} from '../simulation/network.ts';
import type { Site } from './site.ts';
import { HANDSHAKE_BYTE, TlsServer } from './tls-server.ts';

interface Relay {
  readonly site: Site;
  readonly name: HostName;
  readonly target: HostAndPort;
  fail(why: string): void;
}

function send(socket: Socket, bytes: Uint8Array): void {
  socket.send(bytes);
  socket.pump();
}

/** Passes the end of one socket on to the other. */
function passingOn(
  own: () => Socket,
  other: () => Socket,
  receive: (bytes: Uint8Array) => void,
  beforeEnd?: () => void,
): SocketOwner {
  return {
    established(): void {},
    drained(): void {},
    received(bytes): void {
      own().consumed(bytes.length);
      receive(bytes);
    },
    closed(_, code): void {
      if (other().isEnded) return;
      if (code !== 'EOF') return other().reset();
      beforeEnd?.();
      other().close();
    },
  };
}

function relay(inner: Socket, isSecure: boolean, { site, name, target, fail }: Relay): SocketOwner {
  const { host, credentials } = name;
  const refuse = (what: string): void =>
    site.fail(
      `${inner.remote.name} uses ${what} for ${host}, which cannot be simulated`,
      'Use --world process.',
    );
  let tls: TlsServer | undefined;
  let isNew = true;
  const fromService = (bytes: Uint8Array): void => (tls ? tls.write(bytes) : send(inner, bytes));
  const outer: Socket = site.network.dial(
    inner.remote,
    target.host,
    target.port,
    CONNECT_TIMEOUT_MS,
    passingOn(
      () => outer,
      () => inner,
      fromService,
      () => tls?.end(),
    ),
  );
  function fromNode(bytes: Uint8Array): void {
    // A simulated Node.js program encrypts nothing. See tls-client.ts.
    if (isNew && isSecure && bytes[0] === HANDSHAKE_BYTE) {
      tls = new TlsServer(credentials, {
        send: (sealed) => send(inner, sealed),
        receive: (plain) => send(outer, plain),
        rejected: (alert) => fail(`${describeDistrust(host)} (TLS alert ${alert})`),
        unsupported: refuse,
      });
    }
    isNew = false;
    if (tls === undefined) return send(outer, bytes);
    try {
      tls.push(bytes);
    } catch (error) {
      refuse(`a form of TLS that Umpire cannot read (${messageOf(error)})`);
    }
  }
  return passingOn(
    () => inner,
    () => outer,
    fromNode,
  );
}

export function serveHostName(machine: Machine, options: Relay): void {
  const { site, name } = options;
  machine.latencyUs = [0, 0];
  machine.narration = { narrator: () => () => [], isHidden: true };
  for (const { port, isSecure } of name.ports)
    machine.listeners.set(port, (socket) => relay(socket, isSecure, options));
  site.hosts.set(name.host, machine.address);
  site.hostNames.set(name.host, name);
}
