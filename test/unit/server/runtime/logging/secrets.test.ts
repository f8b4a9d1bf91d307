/** Plants secrets in a server and its clients, and looks for them in everything that the server prints. */
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { ZooKeeper } from '../../../../../src/api/client.ts';
import { digestId } from '../../../../../src/server/core/access/auth.ts';
import { Server } from '../../../../../src/server/core/server.ts';
import { sessionPassword } from '../../../../../src/server/core/session/session-id.ts';
import { AUDIT_FILE } from '../../../../../src/server/runtime/logging/audit-file.ts';
import { toPlain } from '../../../../../src/server/runtime/logging/log.ts';
import { fourLetterWord } from '../../../../support/real-servers/apache.ts';
import { runTestServer, testAdmin } from '../../../../support/real-servers/running-server.ts';

const host = '127.0.0.1';
const PASSWORD = 'planted-password';
const SASL_PASSWORD = 'planted-sasl';
const SUPER_PASSWORD = 'planted-super';
const DATA = 'planted-data';
const hashOf = (user: string): string =>
  digestId(new TextEncoder().encode(user)).replace(/^.*:/, '');

afterEach(() => vi.restoreAllMocks());

test('no secret reaches a log, a dump, a command or a metric', async () => {
  const superUser = `super:${SUPER_PASSWORD}`;
  const server = await runTestServer(
    {
      admin: testAdmin,
      metrics: { host, port: 0, hasProcess: true },
    },
    {
      isAudited: true,
      saslUsers: new Map([['alice', SASL_PASSWORD]]),
      superDigest: `super:${hashOf(superUser)}`,
    },
  );
  const client = await ZooKeeper.connect(server.connectString);
  await client.addAuth('digest', `bob:${PASSWORD}`);
  await client.addAuth('digest', superUser);
  await client.create('/mine', DATA, { acl: [{ perms: 31, id: { scheme: 'auth', id: '' } }] });
  const own = { scheme: 'digest', id: `bob:${hashOf(`bob:${PASSWORD}`)}` };
  await client.setAcl('/mine', [{ perms: 31, id: own }]);
  await client.getData('/mine', { watch: () => undefined });
  await expect(client.addAuth('unknown', `bob:${PASSWORD}`)).rejects.toThrow();
  await sendBroken(server.connectString, PASSWORD);

  const port = Number(server.connectString.split(':')[1]);
  const words = 'conf cons dirs dump envi hash isro mntr ruok srvr stat wchc wchp wchs crst srst';
  const printed = await Promise.all(words.split(' ').map((word) => fourLetterWord(port, word)));
  const list = await (await fetch(server.url('/commands'))).text();
  const commands = [...list.matchAll(/href="\/commands(\/\w+)"/g)].map(([, name = '']) => name);
  for (const name of commands) {
    printed.push(await (await fetch(`${server.url('/commands')}${name}`)).text());
  }
  printed.push(await (await fetch(server.url('/metrics'))).text());
  const [, sessionId = ''] = /sid=(0x\w+)/.exec(printed.join('')) ?? [];
  // The next step is a broken invariant, so that the server prints its state and ends.
  vi.spyOn(Server.prototype, 'step').mockImplementation(() => {
    throw new Error('planted');
  });
  await fourLetterWord(port, 'ruok').catch(() => '');
  expect(await server.ended).toBe(70);
  const dump = server.lines.find(({ level }) => level === 'dump');
  expect(JSON.stringify(dump, toPlain)).toContain('lastProcessedZxid');
  printed.push(JSON.stringify(server.lines, toPlain));

  const audit = readFileSync(join(server.dataDir, AUDIT_FILE), 'utf8');
  expect(audit).toMatch(
    /user=127.0.0.1,bob,\S*\t.*operation=setAcl\tznode=\/mine\tacl=digest:bob:x:cdrwa/,
  );
  printed.push(audit);

  const everything = printed.join('\n');
  expect(everything).toContain('/mine');
  const session = Buffer.from(sessionPassword(BigInt(sessionId)));
  const secrets = [
    ...[
      PASSWORD,
      SASL_PASSWORD,
      SUPER_PASSWORD,
      DATA,
      hashOf(superUser),
      hashOf(`bob:${PASSWORD}`),
    ],
    ...[session.toString('hex'), session.toString('base64')],
  ];
  for (const secret of secrets) expect(everything).not.toContain(secret);
  await client.close().catch(() => undefined);
  await server.close();
});

/** Sends a frame that is no request, with `text` in it, and waits until the server closes the connection. */
function sendBroken(connectString: string, text: string): Promise<void> {
  const [, port] = connectString.split(':');
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: Number(port) });
    socket.write(Buffer.concat([Buffer.from([0, 0, 0, text.length]), Buffer.from(text)]));
    socket.on('error', reject);
    socket.on('close', () => resolve());
    socket.resume();
  });
}
