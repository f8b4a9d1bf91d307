/**
 * The services that nodes may use: `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`. Each is a pure state machine, so that
 * one seed gives one run.
 */
import type { Prng } from '../../../base/prng.ts';
import { canonicalText } from '../../../checker/history/values.ts';
import type { Body } from '../node/message.ts';
import { excerpt } from './parse-message.ts';

export interface Service {
  /** `from`: name of the sender; `nowMs`: milliseconds since the world began. */
  answer(request: Body, from: string, nowMs: number): Body;
}

export const serviceNames = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'] as const;

export function makeServices(
  prngOf: (label: string) => Prng,
): ReadonlyMap<(typeof serviceNames)[number], Service> {
  return new Map<(typeof serviceNames)[number], Service>([
    ['lin-kv', new LinearizableStore()],
    ['seq-kv', new SequentialStore(prngOf('seq-kv'))],
    ['lww-kv', new LastWriteWinsStore(prngOf('lww-kv'))],
    ['lin-tso', new TimestampOracle()],
  ]);
}

const refusal = (code: number, text: string): Body => ({ type: 'error', code, text });

/** The effect of a request on one key. Undefined is a missing key. */
interface Effect {
  readonly reply: Body;
  /** Present if the request changes the key. */
  readonly written?: { readonly value: unknown };
}

function decide(request: Body, current: unknown): Effect {
  const { type, key, value, from, to } = request;
  if (key === undefined) return { reply: refusal(12, `${type} needs a key`) };
  const missing = refusal(20, `key ${excerpt(key)} does not exist`);
  switch (type) {
    case 'read':
      return { reply: current === undefined ? missing : { type: 'read_ok', value: current } };
    case 'write':
      if (value === undefined) return { reply: refusal(12, 'write needs a value') };
      return { reply: { type: 'write_ok' }, written: { value } };
    case 'cas': {
      if (to === undefined) return { reply: refusal(12, 'cas needs "to"') };
      const written = { value: to };
      if (current === undefined) {
        if (request.create_if_not_exists !== true) return { reply: missing };
        return { reply: { type: 'cas_ok' }, written };
      }
      if (canonicalText(current) !== canonicalText(from)) {
        const text = `current value ${excerpt(current)} is not ${excerpt(from)}`;
        return { reply: refusal(22, text) };
      }
      return { reply: { type: 'cas_ok' }, written };
    }
    default:
      return { reply: refusal(10, `this service does not know ${type}`) };
  }
}

class LinearizableStore implements Service {
  readonly #values = new Map<string, unknown>();

  answer(request: Body): Body {
    const key = canonicalText(request.key);
    const { reply, written } = decide(request, this.#values.get(key));
    if (written !== undefined) this.#values.set(key, written.value);
    return reply;
  }
}

interface Version {
  /** The state that this write made. States count from 1. */
  readonly state: number;
  readonly value: unknown;
}

/** How many past states a client may still meet. */
const PAST_STATES = 64;

/**
 * Clients meet past states, but never go back. A request that changes nothing in a past state took place there. Any
 * other write is applied to the newest state.
 */
class SequentialStore implements Service {
  readonly #prng: Prng;
  readonly #versions = new Map<string, Version[]>();
  /** The newest state that each client has seen. */
  readonly #seen = new Map<string, number>();
  #newest = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  answer(request: Body, from: string): Body {
    const key = canonicalText(request.key);
    const oldest = Math.max(this.#seen.get(from) ?? 0, this.#newest - PAST_STATES);
    const past = this.#prng.int(oldest, this.#newest);
    const there = this.#valueAt(key, past);
    const attempt = decide(request, there);
    const changes =
      attempt.written !== undefined &&
      (there === undefined || canonicalText(there) !== canonicalText(attempt.written.value));
    if (!changes) {
      this.#seen.set(from, past);
      return attempt.reply;
    }
    const { reply, written } = decide(request, this.#valueAt(key, this.#newest));
    if (written !== undefined) this.#write(key, written.value);
    this.#seen.set(from, this.#newest);
    return reply;
  }

  #valueAt(key: string, state: number): unknown {
    return this.#versions.get(key)?.findLast((version) => version.state <= state)?.value;
  }

  #write(key: string, value: unknown): void {
    this.#newest++;
    const versions = this.#versions.get(key) ?? [];
    this.#versions.set(key, versions);
    versions.push({ state: this.#newest, value });
    // The version before the oldest state that can be met is still the value there.
    while ((versions[1]?.state ?? Number.POSITIVE_INFINITY) <= this.#newest - PAST_STATES) {
      versions.shift();
    }
  }
}

interface Stamped {
  /** Milliseconds of the replica's own clock, and the replica. */
  readonly stamp: readonly [number, number];
  readonly value: unknown;
}

const REPLICAS = 5;
const GOSSIP_MS = 50;
const MAX_SKEW_MS = 10;

/** Replicas answer alone, and merge now and then. The newest write of a key wins, so updates are lost. */
class LastWriteWinsStore implements Service {
  readonly #prng: Prng;
  readonly #replicas = Array.from({ length: REPLICAS }, () => new Map<string, Stamped>());
  readonly #skewsMs: readonly number[];
  #gossipedMs = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
    this.#skewsMs = this.#replicas.map(() => prng.int(-MAX_SKEW_MS, MAX_SKEW_MS));
  }

  answer(request: Body, _from: string, nowMs: number): Body {
    this.#gossip(nowMs);
    const place = this.#prng.int(0, REPLICAS - 1);
    const replica = this.#replicas[place] as Map<string, Stamped>;
    const key = canonicalText(request.key);
    const { reply, written } = decide(request, replica.get(key)?.value);
    if (written !== undefined) {
      const stamp = [nowMs + (this.#skewsMs[place] ?? 0), place] as const;
      merge(replica, key, { stamp, value: written.value });
    }
    return reply;
  }

  /** Catches up with the rounds that were due. More than a few rounds change nothing further. */
  #gossip(nowMs: number): void {
    const due = Math.floor((nowMs - this.#gossipedMs) / GOSSIP_MS);
    this.#gossipedMs += due * GOSSIP_MS;
    for (let round = 0; round < Math.min(due, 20); round++) {
      const [from, to] = this.#prng.shuffle(this.#replicas);
      for (const [key, value] of from ?? []) if (to !== undefined) merge(to, key, value);
    }
  }
}

function merge(replica: Map<string, Stamped>, key: string, theirs: Stamped): void {
  const [ms, place] = replica.get(key)?.stamp ?? [Number.NEGATIVE_INFINITY, 0];
  const isNewer = theirs.stamp[0] > ms || (theirs.stamp[0] === ms && theirs.stamp[1] >= place);
  if (isNewer) replica.set(key, theirs);
}

class TimestampOracle implements Service {
  #next = 0;

  answer({ type }: Body): Body {
    if (type !== 'ts') return refusal(10, `this service does not know ${type}`);
    return { type: 'ts_ok', ts: this.#next++ };
  }
}
