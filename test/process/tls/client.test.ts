/** The client over TLS. A proxy decrypts for a server of ours; its certificate is made here. */
import { type AddressInfo, connect } from 'node:net';
import { createServer as createTlsServer, type Server } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { toText, ZooKeeper } from '../../../src/api/client.ts';
import { createServer, type EmbeddedServer } from '../../../src/api/server.ts';
import {
  type Certificate,
  hasOpenssl,
  makeCertificate,
} from '../../support/real-servers/certificate.ts';

if (!hasOpenssl) console.log('tls: skipped, openssl is missing');

describe.skipIf(!hasOpenssl)('a client with TLS', () => {
  let server: EmbeddedServer;
  let proxy: Server;
  let own: Certificate;
  let port: number;

  beforeAll(async () => {
    own = makeCertificate();
    server = await createServer();
    const plainPort = Number(server.connectString.split(':').at(-1));
    // As servers do by default, it asks for a certificate of the client.
    proxy = createTlsServer({ ...own, ca: own.cert, requestCert: true }, (secure) => {
      const plain = connect(plainPort, '127.0.0.1');
      secure.pipe(plain).pipe(secure);
      for (const socket of [secure, plain]) socket.on('error', () => socket.destroy());
    });
    proxy.on('tlsClientError', () => {});
    await new Promise<void>((listening) => proxy.listen(0, '127.0.0.1', listening));
    ({ port } = proxy.address() as AddressInfo);
  });
  afterAll(async () => {
    proxy.close();
    await server.close();
  });

  it.each(['localhost', '127.0.0.1'])('reads and writes at %s', async (host) => {
    const client = await ZooKeeper.connect(`${host}:${port}`, { tls: { ...own, ca: own.cert } });
    const { path } = await client.create('/tls-', 'secret', { mode: 'persistentSequential' });
    expect(toText((await client.getData(path)).data)).toBe('secret');
    await client.close();
  });

  it('refuses a server that it cannot trust, and says so', async () => {
    const reasonOf = (options: Parameters<typeof ZooKeeper.connect>[1]) =>
      ZooKeeper.connect(`127.0.0.1:${port}`, { connectTimeoutMs: 2000, ...options }).catch(String);
    expect(await reasonOf({ tls: own })).toMatch(/self-signed certificate/);
    // Without TLS the client must not get through either.
    expect(await reasonOf({})).toMatch(/no session/);
  });
});
