/**
 * The order in which a client tries its servers. The list is shuffled once with the client's seed and then
 * used round robin. So the clients of an ensemble spread over its servers, and a replay makes the same
 * choices. Before each attempt the client waits for a random time, from a range that doubles with each
 * failure in a row. So the clients of a failed server do not all arrive at the next server together.
 * Upstream: StaticHostProvider.
 */
import { assert } from '../../base/assert.ts';
import { type Prng, prngStream } from '../../base/prng.ts';
import type { Host } from './program.ts';

const FIRST_CEILING_MS = 10;
const LAST_CEILING_MS = 1000;

export class HostList {
  readonly #hosts: readonly Host[];
  readonly #prng: Prng;
  readonly #reasons = new Map<Host, string>();
  readonly #addresses = new Map<Host, number>();
  #turn: number;
  #next = 0;
  #failures = 0;

  constructor(hosts: readonly Host[], seed: string) {
    assert(hosts.length > 0, 'a client needs at least one host');
    this.#prng = prngStream(seed, 'hosts');
    this.#hosts = this.#prng.shuffle(hosts);
    this.#turn = prngStream(seed, 'addresses').int(0, 1 << 20);
  }

  /** The number of servers, where each address of a name counts. */
  get size(): number {
    return this.#hosts.reduce((sum, host) => sum + (this.#addresses.get(host) ?? 1), 0);
  }

  /** It grows with each round, so that a name is dialled at its next address. */
  get turn(): number {
    return this.#turn;
  }

  resolved(host: Host, addresses: number): void {
    this.#addresses.set(host, addresses);
  }

  next(): Host {
    if (this.#next === 0) this.#turn++;
    const host = this.#hosts[this.#next] as Host;
    this.#next = (this.#next + 1) % this.#hosts.length;
    return host;
  }

  /** Makes this host the next one, with the address of this round. */
  prefer(host: Host): void {
    this.#next = Math.max(0, this.#hosts.indexOf(host));
    if (this.#next === 0) this.#turn--;
  }

  succeeded(): void {
    this.#failures = 0;
    this.#reasons.clear();
  }

  failed(host: Host, reason: string): void {
    this.#reasons.set(host, reason);
  }

  /** The latest reason of each host that failed since one succeeded. */
  get failures(): ReadonlyMap<Host, string> {
    return this.#reasons;
  }

  /**
   * Draws the pause before the next attempt. It never takes more than an eighth of the session timeout,
   * so that a session with a short timeout is not lost to pauses alone.
   */
  drawPauseMs(sessionTimeoutMs: number): number {
    const doubled = FIRST_CEILING_MS * 2 ** Math.min(this.#failures, 7);
    this.#failures++;
    const ceiling = Math.min(doubled, LAST_CEILING_MS, Math.floor(sessionTimeoutMs / 8));
    return this.#prng.int(0, Math.max(0, ceiling));
  }
}
