/**
 * Balancers: each chooses one provider for a call. They are Dubbo's four. They read no clock and draw no random numbers of
 * their own, so that a test can repeat every choice.
 */
import { md5 } from '@noble/hashes/legacy.js';

/** A balancer's view of a provider. Every call has the same object for the same provider. */
export interface Candidate {
  /** `host:port` */
  readonly address: string;
  /** The provider's share of the calls, relative to the weights of the others; more than 0. */
  readonly weight: number;
  /** Calls that have not ended yet. */
  readonly active: number;
}

/** What a balancer may use to choose a provider. */
export interface Choice {
  /** Calls with the same key go to the same provider, if the balancer looks at keys. */
  readonly key?: string | undefined;
  /** Returns a number from 0 up to, but not including, 1. */
  readonly random: () => number;
}

/** `candidates` is never empty. */
export type Balancer = <C extends Candidate>(candidates: readonly C[], choice: Choice) => C;

/** Chooses at random. A provider of weight 2 gets twice as many calls as one of weight 1. */
export function weightedRandom(): Balancer {
  return byWeight;
}

function byWeight<C extends Candidate>(candidates: readonly C[], { random }: Choice): C {
  let left = random() * totalWeight(candidates);
  const found = candidates.find(({ weight }) => {
    left -= weight;
    return left < 0;
  });
  return found ?? (candidates.at(-1) as C);
}

function totalWeight(candidates: readonly Candidate[]): number {
  return candidates.reduce((sum, { weight }) => sum + weight, 0);
}

/**
 * Chooses in turn, by weight and without bursts: of weights 5, 1 and 1 the calls go to a a b a c a a. Upstream: nginx's
 * smooth weighted round robin.
 */
export function roundRobin(): Balancer {
  /** Grows by the weight with every call, and falls by the total when the provider is chosen. */
  const credits = new WeakMap<Candidate, number>();
  return (candidates) => {
    let best = candidates[0] as (typeof candidates)[number];
    let highest = Number.NEGATIVE_INFINITY;
    for (const candidate of candidates) {
      const credit = (credits.get(candidate) ?? 0) + candidate.weight;
      credits.set(candidate, credit);
      if (credit > highest) [best, highest] = [candidate, credit];
    }
    credits.set(best, highest - totalWeight(candidates));
    return best;
  };
}

/** Chooses the provider with the fewest open calls, so that a slow one gets fewer. Ties are broken at random, by weight. */
export function leastActive(): Balancer {
  return (candidates, choice) => {
    const least = Math.min(...candidates.map(({ active }) => active));
    return byWeight(
      candidates.filter(({ active }) => active === least),
      choice,
    );
  };
}

/** Four points from each digest, as in Dubbo, which has 160 points for each provider. */
const DIGESTS = 40;
const CIRCLE = 2 ** 32;

/**
 * Chooses by the key of the call. When a provider leaves, only its own keys move. Every provider has the points that Dubbo
 * gives it, so a key goes to the same provider as a Dubbo call with that first argument. Weights are ignored.
 */
export function consistentHash(): Balancer {
  const points = new WeakMap<Candidate, readonly number[]>();
  const pointsOf = (candidate: Candidate): readonly number[] => {
    const known = points.get(candidate) ?? pointsOnCircle(candidate.address);
    points.set(candidate, known);
    return known;
  };
  return (candidates, { key }) => {
    if (key === undefined) {
      throw new TypeError('consistentHash chooses by the key of a call: give call() a key');
    }
    const [at = 0] = numbersOf(key);
    let best = candidates[0] as (typeof candidates)[number];
    let nearest = CIRCLE;
    for (const candidate of candidates) {
      const distance = distanceToNext(pointsOf(candidate), at);
      // Of two providers on one point, Dubbo takes the later one.
      if (distance <= nearest) [best, nearest] = [candidate, distance];
    }
    return best;
  };
}

function pointsOnCircle(address: string): readonly number[] {
  const digests = Array.from({ length: DIGESTS }, (_, index) => numbersOf(`${address}${index}`));
  return digests.flat().sort((a, b) => a - b);
}

/** The MD5 digest of a text as four little-endian numbers. */
function numbersOf(text: string): readonly number[] {
  const digest = md5(new TextEncoder().encode(text));
  const view = new DataView(digest.buffer, digest.byteOffset);
  return [0, 4, 8, 12].map((offset) => view.getUint32(offset, true));
}

/** From `at` clockwise to the first of the sorted points. */
function distanceToNext(points: readonly number[], at: number): number {
  let [low, high] = [0, points.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((points[middle] as number) < at) low = middle + 1;
    else high = middle;
  }
  const next = points[low] ?? (points[0] as number) + CIRCLE;
  return next - at;
}
