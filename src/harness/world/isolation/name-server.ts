/** A name server that knows no name, so that a lookup fails at once. It reports the names that were asked for. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import dnsPacket from 'dns-packet';
import type { HostAndPort } from '../../interfaces/node-address.ts';

const NO_SUCH_NAME = 3;

/** Resolves with the port. The server does not keep the process alive. */
export async function serveNames(at: HostAndPort, onName: (name: string) => void): Promise<number> {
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
      // Many servers look up their own address when they start.
      if (type !== 'PTR') onName(name);
    }
    const flags = dnsPacket.RECURSION_DESIRED | dnsPacket.RECURSION_AVAILABLE | NO_SUCH_NAME;
    socket.send(
      dnsPacket.encode({ type: 'response', id, flags, questions }),
      port,
      address,
      () => {},
    );
  });
  await once(socket.bind(at.port, at.host).unref(), 'listening');
  return socket.address().port;
}
