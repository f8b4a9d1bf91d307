/** Apache's client at this server's port for TLS, and the names of certificate owners as Java writes them. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createServer, type EmbeddedServer } from '../../src/api/server.ts';
import { isDistinguishedName } from '../../src/server/core/access/distinguished-name.ts';
import { nameText } from '../../src/server/runtime/tls/subject.ts';
import { apacheMissing, QUICK_JAVA } from '../support/real-servers/apache.ts';
import { hasOpenssl, makeCertificate } from '../support/real-servers/certificate.ts';

const missing = apacheMissing() ?? (hasOpenssl ? undefined : 'openssl is missing');
if (missing !== undefined) console.log(`server-tls: skipped, ${missing}`);
/** zkCli.sh has a class path of its own, which lacks what TLS needs. */
const classPath = ['zookeeper', 'netty-codec', 'netty-resolver', 'slf4j-simple']
  .map((name) => `/usr/share/java/${name}.jar`)
  .join(':');
const compiler = spawnSync('java', ['--list-modules'], { encoding: 'utf8' }).stdout ?? '';
const hasJava = compiler.includes('jdk.compiler');
if (!hasJava) console.log('names of owners: skipped, apt-get install default-jdk-headless');

describe.skipIf(missing !== undefined)('zkCli with TLS', () => {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-server-tls-'));
  const store = join(dir, 'key-and-certificate.pem');
  let server: EmbeddedServer;

  beforeAll(async () => {
    const { cert, key } = makeCertificate();
    writeFileSync(store, key + cert);
    server = await createServer({ tls: { keyStore: store, trustStore: store }, tickTimeMs: 3000 });
  });
  afterAll(async () => {
    await server.close();
    rmSync(dir, { recursive: true });
  });

  it('reads and writes, and is known by its certificate', async () => {
    const properties = {
      'client.secure': true,
      clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNetty',
      'ssl.keyStore.location': store,
      'ssl.trustStore.location': store,
    };
    const flags = Object.entries(properties).map(([key, value]) => `-Dzookeeper.${key}=${value}`);
    const commands = ['create /secure hello x509:CN=localhost:cdrwa', 'get /secure'];
    const main = 'org.apache.zookeeper.ZooKeeperMain';
    const args = ['-cp', classPath, ...flags, main, '-server', server.connectString];
    const child = spawn('java', [...QUICK_JAVA, ...args]);
    child.stdin.end([...commands, 'getAcl /secure', 'quit', ''].join('\n'));
    const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr)]);
    expect(errors).toMatch(/Created \/secure/);
    const lines = output.split('\n');
    expect(lines).toContain('hello');
    expect(lines).toContain("'x509,'CN=localhost");
  });
});

describe.skipIf(!hasJava)('names of certificate owners', () => {
  const java = (inputs: readonly Uint8Array[]): string[] => {
    const program = fileURLToPath(
      new URL('../support/foreign-clients/x500-names.java', import.meta.url),
    );
    const input = inputs.map((bytes) => `${Buffer.from(bytes).toString('base64')}\n`).join('');
    const { stdout } = spawnSync('java', [...QUICK_JAVA, program], { input, encoding: 'utf8' });
    return stdout.trimEnd().split('\n');
  };

  const der = (tag: number, ...parts: readonly Uint8Array[]): Uint8Array => {
    const content = Buffer.concat(parts);
    const { length } = content;
    const size = length < 128 ? [length] : [0x82, length >> 8, length];
    return Buffer.concat([Uint8Array.of(tag, ...size), content]);
  };
  /** CN, O, DC, the address of e-mail, and the serial number. */
  const types = ['550403', '55040a', '0992268993f22c640119', '2a864886f70d010901', '550405'];
  const value = fc.string({ unit: fc.constantFrom(...'ab ,=+<>#;"\\\r\n\0ä€:@'), maxLength: 6 });
  const attribute = fc
    .tuple(fc.constantFrom(...types), fc.constantFrom(0x0c, 0x13, 0x16, 0x1c, 0x04), value)
    .map(([type, tag, content]) =>
      der(0x30, der(0x06, Buffer.from(type, 'hex')), der(tag, Buffer.from(content))),
    );
  const parts = fc.array(attribute, { minLength: 1, maxLength: 2 });
  const names = fc.array(parts, { maxLength: 3 }).map((name) => {
    return der(0x30, ...name.map((attributes) => der(0x31, ...attributes)));
  });

  it('have the text that Java gives them', async () => {
    const samples = await fc.sample(names, { numRuns: 2000, seed: 1 });
    const ours = samples.map((name) => Buffer.from(nameText(name)).toString('base64'));
    expect(ours).toEqual(java(samples).map((line) => line.split(' ')[1]));
  });

  it('are accepted in ACLs if Java accepts them', async () => {
    const pieces = [
      'CN=',
      'O=',
      'a',
      ' ',
      ',',
      '+',
      ';',
      '"',
      '\\',
      '\\,',
      '1.2.3=',
      '#0c0141',
      '<',
    ];
    const texts = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 6 });
    const samples = await fc.sample(texts, { numRuns: 3000, seed: 1 });
    const ours = samples.map((sample) => `${isDistinguishedName(sample)}`);
    const encoded = samples.map((sample) => Buffer.from(sample));
    expect(ours).toEqual(java(encoded).map((line) => line.split(' ')[0]));
    expect(new Set(ours).size).toBe(2);
  });
});
