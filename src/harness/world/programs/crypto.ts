/** The parts of `node:crypto` that use randomness or the thread pool. Random bytes come from the seed. */

import real from 'node:crypto';
import { guest, outside } from './guest.ts';
import { PASSED_EXPORTS } from './known-parts.ts';
import type { AnyFunction } from './patches.ts';
import { subtle } from './subtle.ts';
import { withCallback } from './timers.ts';

/** Uniform in [0, 1), with 53 bits. */
export function randomFraction(): number {
  const { random } = guest();
  return (random.int(0, 2 ** 26 - 1) * 2 ** 27 + random.int(0, 2 ** 27 - 1)) / 2 ** 53;
}

function fill<T extends ArrayBufferView | ArrayBuffer>(target: T, offset = 0, size?: number): T {
  // Node checks the arguments.
  outside(() => real.randomFillSync(target as never, offset, size));
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target);
  const width: number = Reflect.get(view as object, 'BYTES_PER_ELEMENT') ?? 1;
  const sizeBytes = size === undefined ? view.byteLength - offset * width : size * width;
  new Uint8Array(view.buffer, view.byteOffset + offset * width).set(
    guest().random.bytes(sizeBytes),
  );
  return target;
}

export const randomUUID = (): string =>
  fill(Buffer.alloc(16))
    .toString('hex')
    .replace(/(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-a$4-');

/** It begins with the 48 bits of the time in milliseconds. */
function randomUUIDv7(): string {
  const time = Date.now().toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${randomUUID().slice(15)}`;
}

const withOptionalCallback =
  (work: AnyFunction): AnyFunction =>
  (...args) =>
    (typeof args.at(-1) === 'function' ? withCallback(work) : work)(...args);

export const randomBytes = withOptionalCallback((size: number) => fill(Buffer.alloc(size)));

export const webcrypto = (): object => ({
  getRandomValues: (view: ArrayBufferView) =>
    fill(outside(() => real.getRandomValues(view as Uint8Array<ArrayBuffer>))),
  randomUUID,
  subtle: subtle(),
  CryptoKey: Reflect.get(globalThis, 'CryptoKey'),
});

export function crypto(): object {
  const members = Object.keys(real).flatMap((name): [string, unknown][] => {
    // Among the others are those that draw from OpenSSL's generator, which takes no seed.
    if (PASSED_EXPORTS.crypto?.test(name) !== true) return [];
    const synchronous: AnyFunction | undefined = Reflect.get(real, `${name}Sync`);
    return synchronous === undefined ? [] : [[name, withCallback(synchronous)]];
  });
  return {
    ...Object.fromEntries(members),
    ...webcrypto(),
    webcrypto: webcrypto(),
    randomUUIDv7,
    randomBytes,
    ...{ pseudoRandomBytes: randomBytes, prng: randomBytes, rng: randomBytes },
    randomFillSync: fill,
    randomFill: withCallback(fill),
    randomInt: withOptionalCallback((first: number, end?: number) => {
      const [low, high] = end === undefined ? [0, first] : [first, end];
      outside(() => real.randomInt(low, high));
      return low + Math.floor(randomFraction() * (high - low));
    }),
    sign: withOptionalCallback(real.sign),
    verify: withOptionalCallback(real.verify),
  };
}
