/** Two of Apache's servers and one of ours that talk to each other by TLS, and authenticate by password. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import {
  type ApacheServer,
  apacheMissing,
  freePorts,
  startApache,
} from '../support/real-servers/apache.ts';
import { hasOpenssl, makeCertificate } from '../support/real-servers/certificate.ts';
import { startUmpire, type UmpireServer, untilMode } from '../support/real-servers/umpire.ts';

const missing = apacheMissing() ?? (hasOpenssl ? undefined : 'openssl is missing');
if (missing !== undefined) console.log(`secure-ensemble: skipped, ${missing}`);

describe.skipIf(missing !== undefined)('an ensemble with TLS', () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-secure-ensemble-'));
  const running = new Map<number, ApacheServer | UmpireServer>();
  afterAll(async () => {
    for (const server of running.values()) await server.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  it('serves under leaders of both kinds', async () => {
    const store = join(dir, 'key-and-certificate.pem');
    const { cert, key } = makeCertificate();
    writeFileSync(store, key + cert);
    const ports = await freePorts(9);
    const port = (sid: number): number => ports[sid - 1] as number;
    const loginConfig = join(dir, 'jaas.conf');
    const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
    writeFileSync(
      loginConfig,
      `QuorumServer { ${module} user_peer="a password"; };
      QuorumLearner { ${module} username="peer" password="a password"; };`,
    );
    const systemProperties = { 'java.security.auth.login.config': loginConfig };
    const config = {
      initLimit: 10,
      syncLimit: 5,
      ...Object.fromEntries(
        [1, 2, 3].map((sid) => [
          `server.${sid}`,
          `127.0.0.1:${ports[sid + 2] as number}:${ports[sid + 5] as number}`,
        ]),
      ),
      sslQuorum: 'true',
      'ssl.quorum.keyStore.location': store,
      'ssl.quorum.trustStore.location': store,
      'quorum.auth.enableSasl': 'true',
      'quorum.auth.learnerRequireSasl': 'true',
      'quorum.auth.serverRequireSasl': 'true',
    };
    const options = (sid: number) => ({
      dir: join(dir, String(sid)),
      clientPort: port(sid),
      myid: sid,
      config,
    });
    const startOurs = (): void => {
      running.set(3, startUmpire({ ...options(3), config: { ...config, ...systemProperties } }));
    };
    const write = async (sid: number, path: string): Promise<void> => {
      const client = await ZooKeeper.connect(`127.0.0.1:${port(sid)}`, {
        connectTimeoutMs: 60_000,
      });
      await client.create(path);
      await client.close();
    };

    startOurs();
    for (const sid of [1, 2]) {
      running.set(
        sid,
        await startApache({ ...options(sid), systemProperties }, { untilServing: false }),
      );
    }
    const modes = await Promise.all([1, 2, 3].map((sid) => untilMode(port(sid))));
    expect(modes).toEqual(['follower', 'follower', 'leader']);
    await write(1, '/first');
    await running.get(3)?.stop();
    await write(2, '/without-ours');
    startOurs();
    expect(await untilMode(port(3))).toBe('follower');
    await write(3, '/third');
  });
});
