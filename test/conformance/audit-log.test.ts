/** The same requests leave the same lines in the audit logs of this server and of Apache's. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ZooKeeper } from '../../src/api/client.ts';
import { apacheMissing, freePorts, startApache } from '../support/real-servers/apache.ts';
import { startUmpire, untilMode } from '../support/real-servers/umpire.ts';

const missing = apacheMissing();
if (missing !== undefined) console.log(`audit-log: skipped, ${missing}`);

async function change(port: number): Promise<void> {
  const client = await ZooKeeper.connect(`127.0.0.1:${port}`);
  const refused = (call: Promise<unknown>) => expect(call).rejects.toThrow();
  await client.addAuth('digest', 'alice:secret');
  await client.create('/a', 'x');
  await client.create('/a/n-', 'x', { mode: 'ephemeralSequential' });
  await client.create('/a/e', 'x', { mode: 'ephemeral' });
  await client.create('/c', 'x', { mode: 'container' });
  await client.setData('/a', 'y');
  await client.setAcl('/a', [
    { perms: 31, id: { scheme: 'world', id: 'anyone' } },
    { perms: 5, id: { scheme: 'ip', id: '10.0.0.1' } },
  ]);
  await refused(client.create('/a'));
  await refused(client.delete('/missing'));
  await refused(client.setData('/a', 'z', { version: 77 }));
  await client.getData('/a');
  await client
    .transaction()
    .create('/m', 'x')
    .setData('/a', 'm')
    .check('/a', -1)
    .delete('/m')
    .commit();
  await refused(client.transaction().create('/m', 'x').delete('/missing').commit());
  await client.delete('/c');
  await client.close();
}

/** Without the time, with one session id, and with the users in order: Apache's server keeps them in a set. */
const linesOf = (log: string): string[] =>
  log
    .split('\n')
    .flatMap((line) => /\b(?:session|user)=.*result=.*/.exec(line)?.[0] ?? [])
    .map((line) => line.replace(/0x[0-9a-f]+/, 'ID'))
    .map((line) => line.replace(/(?<=user=)\S+/, (users) => users.split(',').sort().join(',')));

test.skipIf(missing !== undefined)('the audit logs are equal', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-audit-'));
  const [theirPort = 0, ourPort = 0] = await freePorts(2);
  const config = { 'audit.enable': 'true' };
  const options = { dir: join(dir, 'apache'), clientPort: theirPort, config };
  const systemProperties = { 'zookeeper.audit.enable': 'true' };
  const theirs = await startApache({ ...options, systemProperties });
  const ours = startUmpire({ dir: join(dir, 'umpire'), clientPort: ourPort, config });
  try {
    await untilMode(ourPort);
    await change(theirPort);
    await change(ourPort);
    const read = () => readFileSync(join(ours.dataDir, 'zookeeper_audit.log'), 'utf8');
    // The last lines may be written after the client has closed its session.
    for (const logOf of [read, theirs.log])
      await expect.poll(logOf).toMatch(/(ephemeralZNodeDeletion.*){2}/s);
    const log = read();
    expect(log).toMatch(/^\d{4}-\d\d-\d\d [\d:]+,\d{3} INFO audit\.Slf4jAuditLogger: user=/);
    expect(linesOf(log)).toEqual(linesOf(theirs.log()));
    expect(linesOf(log).length).toBeGreaterThan(15);
  } finally {
    await theirs.stop();
    await ours.stop();
    rmSync(dir, { recursive: true });
  }
});
