/**
 * The settings of TLS in zoo.cfg: those that begin with `ssl.` for clients, and with `ssl.quorum.` for other servers.
 * They hold passwords, so they are no part of the ServerConfig, which is printed. Upstream: X509Util.
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { nodeTls } from '../late-modules.ts';
import { type StoreFile, type TlsSettings, type TlsVersion, versions } from '../tls/settings.ts';
import type { ConfigEntries } from './config-entries.ts';

export const defaultProtocols = { oldest: 'TLSv1.2', newest: 'TLSv1.3' } as const;

export function readTlsSettings(
  entries: ConfigEntries,
  prefix: 'ssl.' | 'ssl.quorum.',
): TlsSettings {
  const keyStore = readStore(entries, `${prefix}keyStore`);
  if (keyStore === undefined) {
    const key = `${prefix}keyStore.location`;
    const whatToDo = `add ${key}=FILE: a PEM or PKCS #12 file with the certificate of this server and its key`;
    entries.fail(key, `TLS is on, and ${key} is not set`, whatToDo);
  }
  const trustStore = readStore(entries, `${prefix}trustStore`);
  refuseUnsafe(entries, prefix);
  return {
    keyStore,
    ...(trustStore === undefined ? {} : { trustStore }),
    clientAuth: clientAuth(entries, `${prefix}clientAuth`),
    protocols: protocols(entries, prefix),
    ...ciphers(entries, `${prefix}ciphersuites`),
  };
}

function readStore(entries: ConfigEntries, prefix: string): StoreFile | undefined {
  const file = entries.text(`${prefix}.location`);
  const password = readPassword(entries, prefix);
  const type = entries.text(`${prefix}.type`)?.toUpperCase();
  // The type needs no attention: the content of the file shows it.
  if (type !== undefined && !['PEM', 'PKCS12', 'JKS'].includes(type)) {
    const why = `${prefix}.type=${type} is not supported`;
    entries.fail(`${prefix}.type`, why, 'convert the file to PEM or PKCS12');
  }
  return file === undefined ? undefined : { file: resolve(file), password };
}

function readPassword(entries: ConfigEntries, prefix: string): string {
  const key = `${prefix}.passwordPath`;
  const file = entries.text(key);
  const password = entries.text(`${prefix}.password`) ?? '';
  if (file === undefined) return password;
  try {
    return readFileSync(resolve(file), 'utf8').replace(/\r?\n$/, '');
  } catch (error) {
    return entries.fail(key, (error as Error).message, 'make the file with the password readable');
  }
}

function clientAuth(entries: ConfigEntries, key: string): TlsSettings['clientAuth'] {
  const value = entries.text(key)?.toLowerCase() ?? 'need';
  if (value === 'need' || value === 'want' || value === 'none') return value;
  return entries.fail(key, `${key}=${value} is not known`, 'write need, want or none');
}

function protocols(entries: ConfigEntries, prefix: string): TlsSettings['protocols'] {
  const protocol = entries.text(`${prefix}protocol`);
  const enabled = entries.text(`${prefix}enabledProtocols`);
  const key = `${prefix}${enabled === undefined ? 'protocol' : 'enabledProtocols'}`;
  // Java's contexts of these two names also speak TLS 1.2 (ZOOKEEPER-4415).
  const listed = enabled ?? (protocol === 'TLS' || protocol === 'TLSv1.3' ? undefined : protocol);
  if (listed === undefined) return defaultProtocols;
  const wanted = listed.split(',').map((name) => name.trim());
  const places = wanted.map((name) => versions.indexOf(name as TlsVersion)).sort();
  if (places.includes(-1)) {
    entries.fail(key, `${listed} is not known`, `choose from ${versions.join(', ')}`);
  }
  return {
    oldest: versions[places[0] as number] as TlsVersion,
    newest: versions[places.at(-1) as number] as TlsVersion,
  };
}

function ciphers(entries: ConfigEntries, key: string): Pick<TlsSettings, 'ciphers'> {
  const listed = entries.text(key);
  if (listed === undefined) return {};
  const known = new Set(nodeTls().getCiphers());
  const names = listed.split(',').map((name) => openSslCipher(name.trim()));
  const unknown = names.find((name) => !known.has(name.toLowerCase()));
  if (unknown !== undefined) {
    const why = `${key}: Node.js does not have the cipher ${unknown}`;
    entries.fail(key, why, 'remove it; `node -p "tls.getCiphers()"` lists those that exist');
  }
  return { ciphers: names.join(':') };
}

/** `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256` → `ECDHE-RSA-AES128-GCM-SHA256`. TLS 1.3 has one name for each. */
export function openSslCipher(name: string): string {
  const [, exchange, cipher] = /^TLS_(\w+)_WITH_(\w+)$/.exec(name) ?? [];
  if (exchange === undefined || cipher === undefined) return name;
  const short = cipher
    .replace(/^AES_(\d+)/, 'AES$1')
    .replace('_CBC', '')
    .replace(/(POLY1305|CCM|CCM_8)_SHA256$/, '$1')
    .replace(/_CCM_8$/, '_CCM8');
  return `${exchange === 'RSA' ? '' : `${exchange}_`}${short}`.replaceAll('_', '-');
}

/** Checks that this server cannot do. Without them it would accept certificates that it should not. */
function refuseUnsafe(entries: ConfigEntries, prefix: string): void {
  for (const name of ['crl', 'ocsp']) {
    const key = `${prefix}${name}`;
    if (!entries.isTrue(key, false)) continue;
    const why = `${key}: this server does not ask whether a certificate was revoked`;
    entries.fail(key, why, 'remove the line if the server may run without it');
  }
}
