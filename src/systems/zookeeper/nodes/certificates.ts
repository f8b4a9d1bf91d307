/**
 * The certificates of one run. Their keys are derived from a number of the plan, so servers and clients agree without sharing a
 * file. They protect nothing. Node.js cannot make certificates, and node-forge signs only with RSA, whose keys are slow to make.
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto';

/** All are PEM. */
export interface Credentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

const AUTHORITY = 'test authority';
const Tag = { integer: 2, bits: 3, bytes: 4, text: 12, time: 24, list: 48, set: 49 } as const;

/** One element of DER. */
function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [129, length] : [130, length >> 8, length];
  return Buffer.concat([Uint8Array.of(tag, ...size), body]);
}

const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const ED25519 = hex('300506032b6570');
const COMMON_NAME = hex('0603550403');
const OTHER_NAMES = hex('0603551d11');
const IS_AUTHORITY = hex('300f0603551d130101ff040530030101ff');
const VERSION_3 = hex('a003020102');
const VALID = ['20000101000000Z', '99991231235959Z'].map((at) => der(Tag.time, Buffer.from(at)));

const nameOf = (name: string): Buffer =>
  der(Tag.list, der(Tag.set, der(Tag.list, COMMON_NAME, der(Tag.text, Buffer.from(name)))));

function keyOf(seed: number, name: string): KeyObject {
  const secret = createHash('sha256').update(`${seed}/${name}`).digest();
  const key = der(
    Tag.list,
    der(Tag.integer, hex('00')),
    ED25519,
    der(Tag.bytes, der(Tag.bytes, secret)),
  );
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

function certificateOf(seed: number, name: string, extension: Uint8Array): string {
  const signed = der(
    Tag.list,
    VERSION_3,
    der(Tag.integer, hex('01'), Buffer.from(name)),
    ED25519,
    nameOf(AUTHORITY),
    der(Tag.list, ...VALID),
    nameOf(name),
    createPublicKey(keyOf(seed, name)).export({ format: 'der', type: 'spki' }),
    der(0xa3, der(Tag.list, extension)),
  );
  const signature = der(Tag.bits, hex('00'), sign(null, signed, keyOf(seed, AUTHORITY)));
  const lines =
    der(Tag.list, signed, ED25519, signature)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----\n'].join('\n');
}

/** The credentials of `CN=name`, for these addresses of IPv4. */
export function credentialsOf(seed: number, name: string, hosts: readonly string[]): Credentials {
  const addresses = hosts.map((host) => der(0x87, Uint8Array.from(host.split('.'), Number)));
  const otherNames = der(Tag.list, OTHER_NAMES, der(Tag.bytes, der(Tag.list, ...addresses)));
  return {
    ca: certificateOf(seed, AUTHORITY, IS_AUTHORITY),
    cert: certificateOf(seed, name, otherNames),
    key: keyOf(seed, name).export({ format: 'pem', type: 'pkcs8' }) as string,
  };
}
