/** A Node program beside a real ensemble, and the links of servers with TLS. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { createEnsemble } from '../../src/api/server.ts';
import { runDecided } from '../support/cli/command-line.ts';
import { fileOf } from '../support/harness/zookeeper-applications.ts';
import { hasOpenssl, makeCertificate } from '../support/real-servers/certificate.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-uses-'));
afterAll(() => rmSync(folder, { recursive: true }));
if (!hasOpenssl) console.log('tls: skipped, openssl is missing');

test('a lost reply makes the naive program submit a job twice', async () => {
  const options =
    '--workload naive --world process --nodes 1 --nemesis zk-lose-reply --time-limit 8s --seed 1';
  const { exitCode, output } = await runDecided(folder, [
    'test',
    fileOf('jobs'),
    ...options.split(' '),
  ]);
  expect(output).toMatch(/lists \d+ twice/);
  expect(exitCode).toBe(1);
});

test.skipIf(!hasOpenssl)(
  'TLS goes with settings and passes a link, which cannot read it',
  async () => {
    const { key, cert } = makeCertificate();
    const keyStore = join(folder, 'server.pem');
    writeFileSync(keyStore, `${key}${cert}`);
    const ensemble = await createEnsemble({
      tls: { keyStore },
      settings: { extendedTypesEnabled: true },
    });
    try {
      const link = await ensemble.link();
      const client = await ZooKeeper.connect(link.connectString, { tls: { ca: cert } });
      expect((await client.create('/brief', '', { ttlMs: 1000 })).path).toBe('/brief');
      await expect(link.expireSession()).rejects.toThrow('TLS');
      await client.close();
    } finally {
      await ensemble.close();
    }
  },
);
