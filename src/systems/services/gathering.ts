/** Real processes need different times to load. This holds their first connections to a service, and lets them through together. */
import type { LinkProxy } from '../../harness/world/real/link-proxy.ts';

export class Gathering {
  readonly #proxies: readonly LinkProxy[];
  readonly #limitMs: number;
  readonly #arrived = new Set<number>();
  #timer: NodeJS.Timeout | undefined;
  #isOver = false;

  /** There is one proxy for each node. The first node waits for the others for at most `limitMs`. */
  constructor(proxies: readonly LinkProxy[], limitMs: number) {
    this.#proxies = proxies;
    this.#limitMs = limitMs;
    for (const proxy of proxies) proxy.cut('forward');
  }

  connects(node: number): void {
    if (this.#isOver) return;
    this.#timer ??= setTimeout(() => this.end(), this.#limitMs);
    this.#arrived.add(node);
    if (this.#arrived.size === this.#proxies.length) this.end();
  }

  end(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#timer);
    for (const proxy of this.#proxies) proxy.join('forward');
  }
}
