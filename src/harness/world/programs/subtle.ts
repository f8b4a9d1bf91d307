/** `crypto.subtle` with given keys. Node computes only on other threads, so the simulation waits for a worker that calls it. */
import real, { type webcrypto } from 'node:crypto';
import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';
import { guest, outside, refuse } from './guest.ts';
import type { AnyFunction } from './patches.ts';
import { refusing } from './refusals.ts';

const COMPUTED = [
  'decrypt',
  'deriveBits',
  'deriveKey',
  'digest',
  'encrypt',
  'exportKey',
  'importKey',
  'sign',
  'unwrapKey',
  'verify',
  'wrapKey',
];
/** These draw from OpenSSL's generator, which takes no seed. */
const UNSEEDED = /^(sign (RSA-PSS|ML-DSA)|(encrypt|wrapKey) RSA-OAEP)/i;

const WORKER = `
const { port, answers } = require('node:worker_threads').workerData;
port.on('message', async ([method, args]) => {
  try {
    port.postMessage({ value: await crypto.subtle[method](...args) });
  } catch ({ name, message, code }) {
    port.postMessage({ error: { name, message, code } });
  }
  Atomics.add(answers, 0, 1);
  Atomics.notify(answers, 0);
});`;

let worker: { readonly port: MessagePort; readonly answers: Int32Array; asked: number } | undefined;

function startWorker(): NonNullable<typeof worker> {
  const { port1, port2: port } = new MessageChannel();
  const answers = new Int32Array(new SharedArrayBuffer(4));
  new Worker(WORKER, {
    eval: true,
    execArgv: [],
    env: {},
    workerData: { port, answers },
    transferList: [port],
  }).unref();
  return { port: port1, answers, asked: 0 };
}

function compute(method: string, args: readonly unknown[]): unknown {
  // A worker whose wait was terminated is not asked again.
  const own = worker ?? startWorker();
  own.port.postMessage([method, args]);
  worker = undefined;
  while (Atomics.load(own.answers, 0) === own.asked) Atomics.wait(own.answers, 0, own.asked);
  own.asked++;
  worker = own;
  const { value, error } = receiveMessageOnPort(own.port)?.message ?? {};
  if (error === undefined) return value;
  if (typeof error.code === 'number') throw new DOMException(error.message, error.name);
  throw Object.assign(new TypeError(error.message), { code: error.code });
}

/** The order of each curve's base point (FIPS 186-4). */
const ORDERS: Readonly<Record<string, bigint>> = {
  prime256v1: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  secp384r1: (1n << 384n) - 0x389cb27e0bc8d220a7e5f24db74f58851313e695333ad68dn,
  secp521r1: (1n << 521n) - 0x5ae79787c40d069948033feb708f65a2fc44a36477663b851449048e16ec79bf7n,
};

const numberOf = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes).toString('hex')}`);

const power = (base: bigint, exponent: bigint, modulus: bigint): bigint =>
  exponent === 0n
    ? 1n
    : (power((base * base) % modulus, exponent >> 1n, modulus) * (exponent & 1n ? base : 1n)) %
      modulus;

/** A signature of ECDSA whose random number follows the seed. */
function seededSignature(digest: ArrayBuffer, given: webcrypto.CryptoKey): ArrayBuffer {
  const key = real.KeyObject.from(given);
  const secret = Buffer.from(`${key.export({ format: 'jwk' }).d}`, 'base64url');
  const name = `${key.asymmetricKeyDetails?.namedCurve}`;
  const [order, curve] = [ORDERS[name] as bigint, real.createECDH(name)];
  const hex = (value: bigint): string => value.toString(16).padStart(2 * secret.length, '0');
  // Whoever knows this number can compute the key, and seeds are public. So it also depends on the key and the message.
  const salt = guest().random.bytes(secret.length);
  const bytes = real.hkdfSync('sha512', secret, salt, new Uint8Array(digest), secret.length + 16);
  const k = 1n + (numberOf(new Uint8Array(bytes)) % (order - 1n));
  curve.setPrivateKey(hex(k), 'hex');
  const r = numberOf(curve.getPublicKey().subarray(1, 1 + secret.length)) % order;
  const z = numberOf(new Uint8Array(digest).subarray(0, secret.length));
  const s = (power(k, order - 2n, order) * (z + r * numberOf(secret))) % order;
  return new Uint8Array(Buffer.from(hex(r) + hex(s), 'hex')).buffer;
}

const computed =
  (method: string): AnyFunction =>
  async (...args) => {
    const algorithm = args[method === 'wrapKey' ? 3 : 0] as
      | { name?: string; hash?: unknown }
      | undefined;
    const use = `${method} ${algorithm?.name ?? algorithm}`;
    if (UNSEEDED.test(use)) refuse(`crypto.subtle.${use}`);
    let value = outside(() => compute(method, args));
    if (/^sign ECDSA$/i.test(use)) {
      const digest = outside(() => compute('digest', [algorithm?.hash, args[2]]));
      value = seededSignature(digest as ArrayBuffer, args[1] as webcrypto.CryptoKey);
    }
    await new Promise<void>((wake) => guest().later(wake));
    return value;
  };

export const subtle = (): object => ({
  ...refusing('crypto.subtle', real.subtle),
  ...Object.fromEntries(COMPUTED.map((method) => [method, computed(method)])),
});
