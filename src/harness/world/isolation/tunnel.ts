/** Carries TCP connections between network namespaces, through a Unix socket. The first line of a connection names its target. */

import { once } from 'node:events';
import { connect, createServer, type ListenOptions, type Server, type Socket } from 'node:net';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import { STREAM, splice } from '../../support/splice.ts';

/** The header has a fixed size, so that no byte of the connection is read with it. */
const HEADER_BYTES = 300;

async function listen(at: ListenOptions, accept: (socket: Socket) => void): Promise<Server> {
  const server = createServer(STREAM, accept).listen(at).unref();
  await once(server, 'listening');
  return server;
}

/** Makes the connections that `forward` asks for, in the network namespace of this process. */
export async function serveTunnel(path: string): Promise<void> {
  await listen({ path }, (socket) => {
    const readHeader = (): void => {
      const header: Buffer | null = socket.read(HEADER_BYTES);
      if (header?.length !== HEADER_BYTES) return;
      socket.off('readable', readHeader);
      const target: HostAndPort = JSON.parse(header.toString());
      splice(socket, connect({ ...target, ...STREAM }));
    };
    socket.on('readable', readHeader).on('error', () => socket.destroy());
  });
}

/** Leads the connections to `at` through the tunnel, and from its other end to `target`. */
export function forward(at: HostAndPort, tunnel: string, target: HostAndPort): Promise<Server> {
  return listen(at, (socket) => {
    const other = connect({ path: tunnel, ...STREAM });
    other.write(JSON.stringify(target).padEnd(HEADER_BYTES));
    splice(socket, other);
  });
}
