/** Limits for clients and hashes of passwords mean the same to Apache's server and to this one. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Permission, ZkError, ZooKeeper } from '../../src/api/client.ts';
import { apacheMissing, freePorts, startApache } from '../support/real-servers/apache.ts';
import { startUmpire, untilMode } from '../support/real-servers/umpire.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`limits at Apache's server: skipped: ${missing}`);

const config = {
  largeRequestThreshold: 1000,
  largeRequestMaxBytes: 1500,
  maxClientCnxns: 2,
  'DigestAuthenticationProvider.digestAlg': 'SHA-256',
};

const codeOf = (answer: Promise<unknown>): Promise<string> =>
  answer.then(
    () => 'ok',
    (error: unknown) => (error instanceof ZkError ? error.code : String(error)),
  );

async function answersOf(start: typeof startApache | typeof startUmpire): Promise<unknown> {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-limits-'));
  const [clientPort = 0] = await freePorts(1);
  const server = await start({ dir, clientPort, config });
  try {
    await untilMode(clientPort);
    const address = `127.0.0.1:${clientPort}`;
    const client = await ZooKeeper.connect(address, { connectTimeoutMs: 60_000 });
    await client.addAuth('digest', 'ann:secret');
    const acl = [{ perms: Permission.all, id: { scheme: 'auth', id: '' } }];
    const sizes: string[] = [];
    for (const size of [900, 1300, 2000]) {
      sizes.push(await codeOf(client.create(`/${size}`, new Uint8Array(size), { acl })));
    }
    const hashed = (await client.getAcl('/900')).acl;
    const second = await ZooKeeper.connect(address, { connectTimeoutMs: 60_000 });
    const third = await codeOf(ZooKeeper.connect(address, { connectTimeoutMs: 3000 }));
    await second.close();
    await client.close();
    return { sizes, hashed, third };
  } finally {
    await server.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

test.skipIf(missing !== undefined)('both servers answer alike', async () => {
  const answers = await answersOf(startApache);
  expect(answers).toMatchObject({ sizes: ['ok', 'ok', 'ConnectionLoss'], third: 'ConnectionLoss' });
  expect(await answersOf(startUmpire)).toEqual(answers);
});
