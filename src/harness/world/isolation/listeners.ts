/** The sockets that Umpire needs in an isolated network namespace. */
import type { Server } from 'node:net';
import { hostname } from 'node:os';
import { hostPort } from '../../../base/host-port.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import { serveNames } from './name-server.ts';
import { forward, serveTunnel } from './tunnel.ts';

/** An address of the namespace itself. Nodes with a namespace of their own have a route to it. The allowed names are in /etc/hosts. */
export const NAME_SERVER = '10.76.0.1';

export type ListenerOrder =
  | {
      readonly kind: 'forward';
      readonly at: HostAndPort;
      readonly tunnel: string;
      readonly target: HostAndPort;
    }
  | { readonly kind: 'close'; readonly at: HostAndPort }
  | { readonly kind: 'tunnel'; readonly path: string }
  | { readonly kind: 'name-server' }
  | { readonly kind: 'take-names' };

const forwarding = new Map<string, Server>();
const keyOf = ({ host, port }: HostAndPort): string => hostPort(host, port);
const askedNames = new Set<string>();

function noteName(name: string): void {
  // Many servers look up their own name when they start.
  if (name !== hostname()) askedNames.add(name);
}

/** Only `take-names` has a result: the names that were asked for since the last time. */
export async function carryOut(order: ListenerOrder): Promise<readonly string[]> {
  if (order.kind === 'take-names') {
    const names = [...askedNames];
    askedNames.clear();
    return names;
  }
  if (order.kind === 'forward')
    forwarding.set(keyOf(order.at), await forward(order.at, order.tunnel, order.target));
  else if (order.kind === 'close') {
    forwarding.get(keyOf(order.at))?.close();
    forwarding.delete(keyOf(order.at));
  } else if (order.kind === 'tunnel') await serveTunnel(order.path);
  else await serveNames({ host: NAME_SERVER, port: 53 }, noteName);
  return [];
}
