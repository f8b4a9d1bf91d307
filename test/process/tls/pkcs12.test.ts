/** PKCS #12 files as OpenSSL writes them. With `-legacy` they have the encryption of Java 8. */
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readIdentity } from '../../../src/server/runtime/tls/identity.ts';
import type { StoreFile, TlsSettings } from '../../../src/server/runtime/tls/settings.ts';
import { hasOpenssl, makeCertificate } from '../../support/real-servers/certificate.ts';

describe.skipIf(!hasOpenssl)('PKCS #12 (needs openssl)', () => {
  let cwd = '';
  const openssl = (...words: string[]): Buffer =>
    execFileSync('openssl', words, { cwd, stdio: 'pipe' });
  const fingerprintOf = (pem: string | Buffer): string => new X509Certificate(pem).fingerprint256;

  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), 'umpire-pkcs12-'));
    const { cert, key } = makeCertificate();
    writeFileSync(join(cwd, 'ec'), key + cert);
    const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=rsa -keyout -';
    writeFileSync(join(cwd, 'rsa'), openssl(...request.split(' ')));
  });
  afterAll(() => rmSync(cwd, { recursive: true }));

  function pack(name: string, password: string, ...options: string[]): StoreFile {
    const file = join(cwd, `${name}${options.join('')}.p12`);
    openssl(
      'pkcs12',
      '-export',
      '-iter',
      '20',
      '-in',
      name,
      '-out',
      file,
      '-passout',
      `pass:${password}`,
      ...options,
    );
    return { file, password };
  }

  const read = (keyStore: StoreFile, trustStore: StoreFile): ReturnType<typeof readIdentity> =>
    readIdentity({ keyStore, trustStore, protocols: {} } as TlsSettings);

  test.each([
    ['ec', 'secret', []],
    ['rsa', 'secret', ['-macalg', 'sha512']],
    ['ec', 'secret', ['-legacy']],
    ['rsa', 'sécret', ['-legacy']],
    ['ec', 'sécret€', []],
    ['ec', '', []],
  ])(
    'a certificate of %s with the password "%s" and %j is read unchanged',
    (name, password, options) => {
      const { ca } = read(
        pack(name, password, ...options),
        pack(name, password, '-nokeys', ...options),
      );
      expect((ca as string[]).map(fingerprintOf)).toEqual([
        fingerprintOf(readFileSync(join(cwd, name))),
      ]);
    },
  );

  test('a trust store whose MAC cannot be checked is refused', () => {
    const trustStore = pack('ec', 'secret', '-nokeys', '-macalg', 'sha224');
    expect(() => read(pack('ec', 'secret'), trustStore)).toThrow(
      expect.objectContaining({ why: expect.stringContaining('unsupported MAC') }),
    );
  });

  test('a trust store may hold entries that the library cannot read', () => {
    const { ca } = read(pack('ec', 'secret'), pack('ec', 'secret', '-keypbe', 'camellia-128-cbc'));
    expect(ca).toHaveLength(1);
  });

  test.each(['secret', 'sécret'])('a changed trust store fails its MAC: %s', (password) => {
    const trustStore = pack('ec', password, '-nokeys', '-certpbe', 'NONE');
    const bytes = readFileSync(trustStore.file);
    bytes.write('x', bytes.indexOf('localhost'));
    writeFileSync(trustStore.file, bytes);
    expect(() => read(pack('ec', password), trustStore)).toThrow(
      expect.objectContaining({ why: expect.stringContaining('MAC could not be verified') }),
    );
  });
});
