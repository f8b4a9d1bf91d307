/** The sockets that Umpire needs in an isolated network namespace. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { hostname } from 'node:os';
import dnsPacket from 'dns-packet';
import type { HostAndPort } from '../../interfaces/service-program.ts';
import { forward, serveTunnel } from './tunnel.ts';

/** An address of the namespace itself. Nodes with a namespace of their own have a route to it. */
export const NAME_SERVER = '10.76.0.1';
const NO_SUCH_NAME = 3;

export type ListenerOrder =
  | {
      readonly kind: 'forward';
      readonly at: HostAndPort;
      readonly tunnel: string;
      readonly target: HostAndPort;
    }
  | { readonly kind: 'tunnel'; readonly path: string }
  | { readonly kind: 'name-server' }
  | { readonly kind: 'take-names' };

const askedNames = new Set<string>();

/** It knows no name. The allowed names are in /etc/hosts. */
async function serveNames(): Promise<void> {
  const socket = createSocket('udp4');
  socket.on('message', (bytes, { address, port }) => {
    let query: dnsPacket.Packet;
    try {
      query = dnsPacket.decode(bytes);
    } catch {
      // A name server ignores a malformed query.
      return;
    }
    const { id, questions = [] } = query;
    for (const { type, name } of questions) {
      // Many servers look up their own name and address when they start.
      if (type !== 'PTR' && name !== hostname()) askedNames.add(name);
    }
    const flags = dnsPacket.RECURSION_DESIRED | dnsPacket.RECURSION_AVAILABLE | NO_SUCH_NAME;
    socket.send(
      dnsPacket.encode({ type: 'response', id, flags, questions }),
      port,
      address,
      () => {},
    );
  });
  await once(socket.bind(53, NAME_SERVER).unref(), 'listening');
}

/** Only `take-names` has a result: the names that were asked for since the last time. */
export async function carryOut(order: ListenerOrder): Promise<readonly string[]> {
  if (order.kind === 'take-names') {
    const names = [...askedNames];
    askedNames.clear();
    return names;
  }
  if (order.kind === 'forward') await forward(order.at, order.tunnel, order.target);
  else if (order.kind === 'tunnel') await serveTunnel(order.path);
  else await serveNames();
  return [];
}
