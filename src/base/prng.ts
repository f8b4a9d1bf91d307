/**
 * Random streams, one per label. `stream(seed, 'link/1→2')` depends only on the seed and the label. So if
 * one fault or operation is removed, the random numbers of all others stay the same. The generator is
 * pure-rand's xoroshiro128+ in an exact version, because a seed is only useful if it always gives the same
 * stream.
 */

import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';

/** A seeded source of random numbers. The same seed gives the same draws. */
export class Prng {
  #generator: ReturnType<typeof xoroshiro128plus>;

  constructor(seed: number) {
    this.#generator = xoroshiro128plus(seed);
  }

  /** Only `RandomStreams` may do this. It is static, so that it is not a member of the streams that users get. */
  static reseed(prng: Prng, seed: number): void {
    prng.#generator = xoroshiro128plus(seed);
  }

  /** A uniform integer in [low, high], both included. */
  int(low: number, high: number): number {
    return low === high ? low : uniformInt(this.#generator, low, high);
  }

  /** True with probability `perMille` / 1000. */
  chance(perMille: number): boolean {
    return this.int(0, 999) < perMille;
  }

  /** Literal types are kept, so that a union of operations stays one. */
  pick<const T>(values: readonly T[]): T {
    return values[this.int(0, values.length - 1)] as T;
  }

  /** A new array in random order. */
  shuffle<T>(values: readonly T[]): T[] {
    const shuffled = [...values];
    for (let index = shuffled.length - 1; index > 0; index--) {
      const other = this.int(0, index);
      [shuffled[index], shuffled[other]] = [shuffled[other] as T, shuffled[index] as T];
    }
    return shuffled;
  }

  bytes(sizeBytes: number): Uint8Array {
    const bytes = new Uint8Array(sizeBytes);
    for (let index = 0; index < sizeBytes; index++) bytes[index] = this.int(0, 255);
    return bytes;
  }
}

/** Returns the random stream for one purpose, which `label` names. Streams of other labels are independent. `seed`: hex. */
export function prngStream(seed: string, label: string): Prng {
  return new Prng(hash32(`${seed}/${label}`));
}

/** Hands out the streams of one run, so that a fork can give all of them another seed. */
export class RandomStreams {
  #seed: string;
  readonly #labels = new Map<Prng, string>();

  constructor(seed: string) {
    this.#seed = seed;
  }

  /** The seed since the last fork. */
  get seed(): string {
    return this.#seed;
  }

  /** Until the next fork it equals `prngStream(seed, label)`. */
  stream(label: string): Prng {
    const prng = prngStream(this.#seed, label);
    this.#labels.set(prng, label);
    return prng;
  }

  /** Every stream goes on as a new stream of this seed and its own label would begin. */
  fork(seed: string): void {
    this.#seed = seed;
    for (const [prng, label] of this.#labels) Prng.reseed(prng, hash32(`${seed}/${label}`));
  }
}

/** FNV-1a over UTF-16 code units with a final avalanche (murmur3's). */
export function hash32(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) {
    hash ^= text.charCodeAt(index);
    hash = Math.imul(hash, 0x01000193);
  }
  hash ^= hash >>> 16;
  hash = Math.imul(hash, 0x85ebca6b);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) | 0;
}
