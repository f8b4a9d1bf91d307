/** TLS at the port for clients, with settings of zoo.cfg and certificates that are made here. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { type ConnectOptions, ZooKeeper } from '../../../src/api/client.ts';
import { createEnsemble } from '../../../src/api/server.ts';
import { openSslCipher } from '../../../src/server/runtime/config/tls-settings.ts';
import { parseServerConfig } from '../../../src/server/runtime/config/zoo-cfg.ts';
import { findFreePorts } from '../../../src/server/runtime/net/free-ports.ts';
import { runServer } from '../../../src/server/runtime/run-server.ts';
import { StartupError } from '../../../src/server/runtime/startup-error.ts';
import { fourLetterWord } from '../../support/real-servers/apache.ts';
import {
  type Certificate,
  hasOpenssl,
  makeCertificate,
} from '../../support/real-servers/certificate.ts';

if (!hasOpenssl) console.log('tls: skipped, openssl is missing');

const parse = (lines: readonly string[]) =>
  parseServerConfig(lines.join('\n'), {
    file: 'zoo.cfg',
    readDynamicConfig: () => '',
    readLoginConfig: () => '',
    readMyId: () => '1',
  });

describe.skipIf(!hasOpenssl)('TLS at the client port', () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-tls-ports-'));
  const file = (name: string) => join(dir, name);
  let own: Certificate;
  let other: Certificate;
  let trusting: { readonly tls: NonNullable<ConnectOptions['tls']> };
  const closing: Array<() => Promise<void>> = [];

  beforeAll(() => {
    [own, other] = [makeCertificate(), makeCertificate('/O=Example, Ltd/CN=alice')];
    trusting = { tls: { ...own, ca: own.cert } };
    writeFileSync(file('own.pem'), own.key + own.cert);
    writeFileSync(file('both.pem'), own.cert + other.cert);
    const args = ['pkcs12', '-export', '-passout', 'pass:changeit', '-in'];
    spawnSync('openssl', [...args, file('both.pem'), '-nokeys', '-out', file('trust.p12')]);
    spawnSync('openssl', [...args, file('own.pem'), '-out', file('own.p12')]);
  });
  afterEach(async () => {
    for (const close of closing.splice(0)) await close();
  });
  afterAll(() => rmSync(dir, { recursive: true }));

  /** Starts a server with these lines of zoo.cfg. A port is named by its setting. */
  async function serve(...lines: string[]) {
    const dataDir = mkdtempSync(join(dir, 'data-'));
    const ports = await findFreePorts('127.0.0.1', 2);
    const text = [...lines, `dataDir=${dataDir}`]
      .join('\n')
      .replace(/PORT/g, () => `${ports.shift()}`);
    const { config, tls, warnings } = parse([text, '4lw.commands.whitelist=*']);
    expect(warnings).toEqual([]);
    const log: string[] = [];
    const server = runServer({
      config: { ...config, preallocationSizeBytes: 0 },
      tls,
      log: {
        write: (_level, message, fields) => log.push(`${message} ${JSON.stringify(fields)}`),
        dump: (state) => log.push(JSON.stringify(state)),
      },
      onHalt: () => undefined,
    });
    closing.push(() => server.abandon());
    await vi.waitFor(() => expect(server.isServing()).toBe(true), 20_000);
    return { port: config.clientPort, securePort: config.secureClientPort ?? -1, log };
  }

  async function ask(port: number, options: ConnectOptions): Promise<string[]> {
    const client = await ZooKeeper.connect(`127.0.0.1:${port}`, options);
    try {
      await client.create('/node-', 'data', { mode: 'ephemeralSequential' });
      return (await client.whoAmI()).map(({ authScheme, user }) => `${authScheme} ${user}`);
    } finally {
      await client.close();
    }
  }
  /** Why the server ended the connection. */
  const refusal = (port: number, tls?: ConnectOptions['tls']) =>
    new Promise<string>((resolve) => {
      const address = { port, host: '127.0.0.1' };
      const socket =
        tls === undefined ? connect(address) : connectTls({ ...address, ...tls, ca: own.cert });
      socket.on('error', (error: Error & { reason?: string }) =>
        resolve(error.reason ?? error.message),
      );
      socket.on('close', () => resolve('closed'));
      socket.write(new Uint8Array(8));
    });

  test('a port of its own, with files of PKCS #12: the certificate is an identity', async () => {
    const { port, securePort, log } = await serve(
      'clientPort=PORT',
      'secureClientPort=PORT',
      'secureClientPortAddress=127.0.0.1',
      `ssl.keyStore.location=${file('own.p12')}`,
      'ssl.keyStore.password=changeit',
      `ssl.trustStore.location=${file('trust.p12')}`,
      'ssl.trustStore.password=changeit',
      'X509AuthenticationProvider.superUser=CN=alice,O=Example\\\\, Ltd',
    );
    expect(await ask(port, {})).toEqual(['ip 127.0.0.1']);
    expect(await ask(securePort, trusting)).toEqual(['ip 127.0.0.1', 'x509 CN=localhost']);
    expect(await ask(securePort, { tls: { ...other, ca: own.cert } })).toEqual([
      'ip 127.0.0.1',
      'super ',
      'x509 CN=alice,O=Example\\, Ltd',
    ]);
    // An ACL for the one owner, which the super user passes and a client without a certificate does not.
    const acl = [{ perms: 31, id: { scheme: 'x509', id: 'CN=localhost' } }];
    const localhost = await ZooKeeper.connect(`127.0.0.1:${securePort}`, trusting);
    await localhost.create('/private', 'x', { acl });
    const alice = await ZooKeeper.connect(`127.0.0.1:${securePort}`, {
      tls: { ...other, ca: own.cert },
    });
    const stranger = await ZooKeeper.connect(`127.0.0.1:${port}`);
    await expect(stranger.setData('/private', 'y')).rejects.toThrow(/NoAuth/);
    await localhost.setData('/private', 'y');
    await alice.setData('/private', 'z');
    for (const client of [localhost, alice, stranger]) await client.close();

    expect(await refusal(securePort, {})).toMatch(/certificate required/);
    expect(await refusal(securePort)).toBe('closed');
    expect(await refusal(securePort, makeCertificate())).toBe('closed');
    const reasons = [/did not return a certificate/, /wrong version/, /is not trusted/];
    await vi.waitFor(() => {
      for (const reason of reasons) expect(log.join()).toMatch(reason);
    }, 20_000);
    expect(log.join()).not.toContain('changeit');
    expect(await fourLetterWord(port, 'conf')).toContain(`secureClientPort=${securePort}\n`);
  });

  test('one port for clients with and without TLS', async () => {
    const { port } = await serve(
      'clientPort=PORT',
      'client.portUnification=true',
      'ssl.clientAuth=want',
      `ssl.keyStore.location=${file('own.pem')}`,
      `ssl.trustStore.location=${file('own.pem')}`,
    );
    expect(await ask(port, {})).toEqual(['ip 127.0.0.1']);
    expect(await ask(port, trusting)).toEqual(['ip 127.0.0.1', 'x509 CN=localhost']);
    expect(await ask(port, { tls: { ca: own.cert } })).toEqual(['ip 127.0.0.1']);
    expect(await refusal(port, other)).toBe('closed');
    expect(await fourLetterWord(port, 'ruok')).toBe('imok');
  });

  test('new certificates are used without a restart, and broken ones are not', async () => {
    const keyStore = file('changing.pem');
    writeFileSync(keyStore, own.key + own.cert);
    const { securePort, log } = await serve(
      'secureClientPort=PORT',
      'ssl.clientAuth=none',
      `ssl.keyStore.location=${keyStore}`,
    );
    const shown = () =>
      new Promise<string | undefined>((resolve, reject) => {
        const socket: TLSSocket = connectTls(
          { port: securePort, host: '127.0.0.1', rejectUnauthorized: false },
          () => {
            resolve(socket.getPeerX509Certificate()?.subject);
            socket.destroy();
          },
        );
        socket.on('error', reject);
      });
    const client = await ZooKeeper.connect(`127.0.0.1:${securePort}`, { tls: { ca: own.cert } });
    expect(await shown()).toBe('CN=localhost');
    writeFileSync(keyStore, other.key + own.cert);
    await vi.waitFor(() => expect(log.join()).toContain('the old certificates stay'), 20_000);
    expect(await shown()).toBe('CN=localhost');
    writeFileSync(keyStore, other.key + other.cert);
    await vi.waitFor(async () => expect(await shown()).toContain('CN=alice'), 20_000);
    await client.create('/of-the-old-connection');
    await client.close();
  });

  test('an ensemble inside of a test', async () => {
    const tls = { keyStore: file('own.pem'), trustStore: file('both.pem') };
    const ensemble = await createEnsemble({ servers: 3, tls, saslUsers: { bob: 'secret' } });
    closing.push(() => ensemble.close());
    const alice = { ca: own.cert, cert: other.cert, key: other.key };
    const client = await ZooKeeper.connect(ensemble.connectString, { tls: alice });
    const acl = [
      { perms: 31, id: { scheme: 'auth', id: '' } },
      { perms: 1, id: { scheme: 'sasl', id: 'bob' } },
    ];
    await client.create('/mine', 'x', { acl });
    const owners = (await client.getAcl('/mine')).acl.map(({ id }) => id.id);
    expect(owners).toEqual(['CN=alice,O=Example\\, Ltd', 'bob']);
    await client.close();
  });

  test('a file that cannot be used is named, with what to do', () => {
    const start = (name: string, password = '') => {
      const lines = ['dataDir=/zk', 'secureClientPort=1', `ssl.keyStore.location=${file(name)}`];
      const { config, tls } = parse([...lines, `ssl.keyStore.password=${password}`]);
      try {
        const log = { write: () => undefined, dump: () => undefined };
        runServer({ config: { ...config, dataDir: dir }, log, onHalt() {}, tls });
      } catch (error) {
        if (error instanceof StartupError)
          return [error.message, error.why, error.whatToDo].join('\n');
        throw error;
      }
      throw new Error('the file was accepted');
    };
    writeFileSync(file('keys.jks'), Buffer.from('feedfeed00000002', 'hex'));
    writeFileSync(file('half.pem'), own.cert);
    expect(start('missing.pem')).toMatch(/missing.pem.*\n.*ENOENT/);
    expect(start('half.pem')).toMatch(/half.pem.*\n.*\n.*its private key/);
    expect(start('own.p12', 'guess')).toMatch(/own.p12.*\n.*mac verify failure/);
    expect(start('keys.jks')).toContain(
      `keytool -importkeystore -srckeystore ${file('keys.jks')} -destkeystore`,
    );
  });
});

describe('settings of TLS', () => {
  test.each([
    [['secureClientPort=2'], 'ssl.keyStore.location is not set'],
    [['secureClientPortAddress=::1'], 'without secureClientPort'],
    [['secureClientPort=2', 'ssl.keyStore.location=a', 'ssl.clientAuth=maybe'], 'maybe'],
    [['secureClientPort=2', 'ssl.keyStore.location=a', 'ssl.crl=true'], 'revoked'],
    [['secureClientPort=2', 'ssl.keyStore.location=a', 'ssl.enabledProtocols=SSLv3'], 'SSLv3'],
    [['secureClientPort=2', 'ssl.keyStore.location=a', 'ssl.ciphersuites=TLS_NONE'], 'TLS_NONE'],
  ])('%j is refused', (lines, why) => {
    const refuse = () => parse(['dataDir=/zk', 'clientPort=1', ...lines]);
    expect(refuse).toThrow(StartupError);
    expect(refuse).toThrow(expect.objectContaining({ why: expect.stringContaining(why) }));
  });

  test('ciphers have the names of Java', () => {
    expect(
      ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'TLS_RSA_WITH_AES_256_CBC_SHA'].map(openSslCipher),
    ).toEqual(['ECDHE-RSA-AES128-GCM-SHA256', 'AES256-SHA']);
    expect(openSslCipher('TLS_AES_128_GCM_SHA256')).toBe('TLS_AES_128_GCM_SHA256');
    expect(openSslCipher('TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256')).toBe(
      'ECDHE-ECDSA-CHACHA20-POLY1305',
    );
  });
});
