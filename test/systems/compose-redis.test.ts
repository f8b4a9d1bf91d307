/** The faults of a Compose file's Redis change only a single server to which they can log in. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { askText } from '../../src/harness/world/real/probes.ts';
import { composeDatabaseOf } from '../../src/systems/services/compose-databases.ts';
import { singleRedisErrors } from '../../src/systems/services/compose-redis.ts';
import { newFolder } from '../support/stacks/run.ts';

const host = '127.0.0.1';

test.each([
  ['replicaof 127.0.0.1 0', 'right', 'it is a replica', 'role:slave'],
  ['', 'wrong', 'WRONGPASS', 'role:master'],
])('a server with "%s" and the %s password is left as it is', async (line, word, why, role) => {
  const listener = createServer().listen(0, host);
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  await once(listener.close(), 'close');
  const cwd = newFolder();
  writeFileSync(join(cwd, 'my.conf'), `bind ${host}\nport ${port}\nrequirepass right\n${line}\n`);
  const server = spawn('redis-server', ['my.conf'], { cwd, stdio: 'ignore' });
  onTestFinished(() => void server.kill('SIGKILL'));
  const info = () => askText(host, port, 'AUTH right\r\nINFO replication\r\nQUIT\r\n');
  await expect.poll(info, { timeout: 60_000 }).toContain(role);

  const database = composeDatabaseOf({ image: 'redis' });
  const access = database.accessTo({
    environment: {},
    command: ['redis-server', 'my.conf'],
    workingFolder: '/etc',
    readFile: async (path) => (path === '/etc/my.conf' ? `requirepass '${word}'\n` : undefined),
  });
  const login = await access.loginAt({ host, port });
  const commands = singleRedisErrors()['read-only'](login, prngStream('1', 'fault'));
  await expect(commands.start()).rejects.toThrow(why);
  await commands.heal();
  expect(await commands.trial()).toBeUndefined();
  expect(await info()).toContain(role);
});
