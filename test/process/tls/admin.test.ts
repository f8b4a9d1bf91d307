import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../src/api/client.ts';
import { parseServerConfig } from '../../../src/server/runtime/config/zoo-cfg.ts';
import { hasOpenssl, makeCertificate } from '../../support/real-servers/certificate.ts';
import { runTestServer } from '../../support/real-servers/running-server.ts';

if (!hasOpenssl) console.warn('skipped: openssl is missing');

test.skipIf(!hasOpenssl)(
  'the admin server takes requests with and without TLS on one port',
  async () => {
    const dir = mkdtempSync(join(tmpdir(), 'umpire-https-'));
    const [own, stranger] = [makeCertificate('/CN=root'), makeCertificate()];
    const file = join(dir, 'own.pem');
    writeFileSync(file, own.key + own.cert);
    const { http } = parseServerConfig(
      [
        ...[
          `dataDir=${dir}`,
          'clientPort=0',
          'admin.serverAddress=127.0.0.1',
          'admin.serverPort=0',
        ],
        ...['admin.portUnification=true', 'admin.rateLimiterIntervalInMS=0'],
        ...[`ssl.quorum.keyStore.location=${file}`, `ssl.quorum.trustStore.location=${file}`],
      ].join('\n'),
      { file: 'zoo.cfg', readDynamicConfig: String, readLoginConfig: String, readMyId: String },
    );
    const server = await runTestServer(http);
    const client = await ZooKeeper.connect(server.connectString);
    await client.setAcl('/', [{ perms: 30, id: { scheme: 'world', id: 'anyone' } }]);
    await client.close();
    const url = server.url('/commands');
    expect(url).toMatch(/^https:/);
    const ask = (options: RequestOptions): Promise<number | string> =>
      new Promise((answered) => {
        const asked = get(`${url}/snapshot?streaming=false`, options, (answer) => {
          answer.resume();
          answered(answer.statusCode ?? 0);
        });
        asked.on('error', ({ code }: NodeJS.ErrnoException) => answered(`${code}`));
      });
    const headers = { authorization: 'x509' };
    const trusted = { ca: own.cert, headers };
    expect(await ask({ ...trusted, cert: own.cert, key: own.key })).toBe(403);
    expect(await ask(trusted)).toBe(401);
    expect(await ask({ ...trusted, cert: stranger.cert, key: stranger.key })).toBe('ECONNRESET');
    expect((await fetch(`${url.replace('https', 'http')}/ruok`)).status).toBe(200);
    await server.close();
    rmSync(dir, { recursive: true });
  },
);
