/** The client over TLS, against Apache's server. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { toText, ZooKeeper } from '../../src/api/client.ts';
import {
  type ApacheServer,
  apacheMissing,
  freePorts,
  startApache,
} from '../support/real-servers/apache.ts';
import {
  type Certificate,
  hasOpenssl,
  makeCertificate,
} from '../support/real-servers/certificate.ts';

const missing = apacheMissing() ?? (hasOpenssl ? undefined : 'openssl is missing');
if (missing !== undefined) console.log(`client-tls: skipped, ${missing}`);

describe.skipIf(missing !== undefined)('a client with TLS', () => {
  let dir: string;
  let server: ApacheServer;
  let securePort: number;
  let own: Certificate;

  beforeAll(async () => {
    own = makeCertificate();
    dir = mkdtempSync(join(tmpdir(), 'umpire-apache-'));
    const keyStore = join(dir, 'key-store.pem');
    const trustStore = join(dir, 'trust-store.pem');
    writeFileSync(keyStore, own.key + own.cert);
    writeFileSync(trustStore, own.cert);
    const [clientPort = 0, secureClientPort = 0] = await freePorts(2);
    securePort = secureClientPort;
    const config = {
      secureClientPort,
      maxSessionTimeout: 60_000,
      serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory',
      'ssl.keyStore.location': keyStore,
      'ssl.keyStore.type': 'PEM',
      'ssl.trustStore.location': trustStore,
      'ssl.trustStore.type': 'PEM',
    };
    server = await startApache({ dir, clientPort, config });
  });
  afterAll(async () => {
    await server.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  it('reads and writes, and is known by its certificate', async () => {
    const tls = { ...own, ca: own.cert };
    // The first handshake of a cold Java takes seconds on a busy host.
    const patient = { connectTimeoutMs: 60_000, sessionTimeoutMs: 60_000 };
    const client = await ZooKeeper.connect(`localhost:${securePort}`, { tls, ...patient });
    await client.create('/tls', 'secret');
    expect(toText((await client.getData('/tls')).data)).toBe('secret');
    expect(await client.whoAmI()).toContainEqual({ authScheme: 'x509', user: 'CN=localhost' });
    await client.close();
  });
});
