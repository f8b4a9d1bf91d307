/** Carries TCP connections between network namespaces, through a Unix socket. The first line of a connection names its target. */
import { once } from 'node:events';
import { connect, createServer, type ListenOptions, type Socket } from 'node:net';
import type { HostAndPort } from '../../interfaces/node-address.ts';

const STREAM = { allowHalfOpen: true, noDelay: true };
/** The header has a fixed size, so that no byte of the connection is read with it. */
const HEADER_BYTES = 300;

function splice(one: Socket, other: Socket): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    from.unref().on('error', () => to.destroy());
    from.pipe(to);
  }
}

async function listen(at: ListenOptions, accept: (socket: Socket) => void): Promise<void> {
  await once(createServer(STREAM, accept).listen(at).unref(), 'listening');
}

/** Makes the connections that `forward` asks for, in the network namespace of this process. */
export function serveTunnel(path: string): Promise<void> {
  return listen({ path }, (socket) => {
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
export function forward(at: HostAndPort, tunnel: string, target: HostAndPort): Promise<void> {
  return listen(at, (socket) => {
    const other = connect({ path: tunnel, ...STREAM });
    other.write(JSON.stringify(target).padEnd(HEADER_BYTES));
    splice(socket, other);
  });
}
