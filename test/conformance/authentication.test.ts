/** kazoo and our client authenticate by SASL, and kazoo as the super user: at this server, and at Apache's with the same files. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { Permission, toText, type ZkError, ZooKeeper } from '../../src/api/client.ts';
import { apacheMissing, freePorts, startApache } from '../support/real-servers/apache.ts';
import { startUmpire, untilMode } from '../support/real-servers/umpire.ts';

const python = '/usr/bin/python3';
const hasKazoo =
  spawnSync(python, ['-c', 'import kazoo, puresasl'], { stdio: 'ignore' }).status === 0;
const missing = hasKazoo ? undefined : 'apt-get install python3-kazoo';
if (missing !== undefined) console.log(`authentication: skipped: ${missing}`);
const noApache = missing ?? apacheMissing();
if (noApache !== undefined) console.log(`authentication at Apache's server: skipped: ${noApache}`);

const jaas = `Server {
  org.apache.zookeeper.server.auth.DigestLoginModule required
  user_alice="a \\"quoted\\" password"
  user_bob="bob";
};`;
const superDigest = `root:${createHash('sha1').update('root:secret').digest('base64')}`;
const answers = `alice: b'hers'
auth: [Id(scheme='sasl', id='alice')]
nobody: NoAuthError
bob: NoAuthError
root: b'hers'
a wrong super password: NoAuthError
wrong password: AuthFailedError
unknown user: AuthFailedError
unknown scheme: InvalidACLError
`;

async function ask(kind: 'umpire' | 'apache'): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-authentication-'));
  const [clientPort = 0] = await freePorts(1);
  const loginConfig = join(dir, 'jaas.conf');
  mkdirSync(dir, { recursive: true });
  writeFileSync(loginConfig, jaas);
  const flags = {
    'java.security.auth.login.config': loginConfig,
    'DigestAuthenticationProvider.superDigest': superDigest,
  };
  const config = {
    'authProvider.1': 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  };
  const server =
    kind === 'umpire'
      ? startUmpire({ dir, clientPort, config: { ...config, ...flags } })
      : await startApache({
          dir,
          clientPort,
          config: { ...config, 'DigestAuthenticationProvider.superDigest': superDigest },
          systemProperties: flags,
        });
  try {
    await untilMode(clientPort);
    const script = fileURLToPath(
      new URL('../support/foreign-clients/kazoo-auth.py', import.meta.url),
    );
    const run = spawnSync(python, [script, `127.0.0.1:${clientPort}`], {
      encoding: 'utf8',
      timeout: 60_000,
    });
    expect(await askOwnClient(clientPort)).toEqual([
      'alice reads hers',
      'bob: NoAuth',
      'alice with a wrong password: AuthFailed',
    ]);
    // kazoo also logs there; what matters is an exception that ended the script.
    return run.status === 0 ? run.stdout : run.stdout + run.stderr;
  } finally {
    await server.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

/** The client of this project, at the node that the script has left: only alice may read it. */
async function askOwnClient(port: number): Promise<string[]> {
  const address = `127.0.0.1:${port}`;
  const answers: string[] = [];
  const alice = { user: 'alice', password: 'a "quoted" password' };
  for (const sasl of [alice, { user: 'bob', password: 'bob' }, { ...alice, password: 'x' }]) {
    const name = sasl.password === 'x' ? 'alice with a wrong password' : sasl.user;
    try {
      const client = await ZooKeeper.connect(address, { sasl, connectTimeoutMs: 30_000 });
      const acl = [{ perms: Permission.all, id: { scheme: 'sasl', id: 'alice' } }];
      if (sasl === alice) await client.create('/own-client', 'hers', { acl });
      try {
        answers.push(`${name} reads ${toText((await client.getData('/own-client')).data)}`);
      } finally {
        await client.close();
      }
    } catch (error) {
      answers.push(`${name}: ${(error as ZkError).code}`);
    }
  }
  return answers;
}

describe('authentication of clients', () => {
  test.skipIf(missing !== undefined)('at this server', async () => {
    expect(await ask('umpire')).toBe(answers);
  });
  test.skipIf(noApache !== undefined)("at Apache's server", async () => {
    expect(await ask('apache')).toBe(answers);
  });
});
