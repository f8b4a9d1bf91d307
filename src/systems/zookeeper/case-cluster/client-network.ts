/** The network of one client of a case: its port, its outages, and the rule of when those may have ended its session. */
import type { CaseSite } from '../../../harness/world/programs/case-site.ts';
import type { Socket } from '../../../harness/world/simulation/network.ts';

export const CLIENTS = ['a', 'b', 'c'] as const;

/** Each client dials a port of its own, by which the servers and the wire know it. */
const FIRST_PORT = 3000;
/** After an outage, the pauses between the attempts of a client and the servers that refuse it take at most this time. */
const RETURN_MS = 700;

export const portOf = (clientIndex: number): number => FIRST_PORT + clientIndex;

/** The index of the client that has dialled this connection. Connections between servers have an index that no client has. */
export const clientIndexOf = ({ dialler }: Socket): number => dialler.dialledPort - FIRST_PORT;

export class ClientNetwork {
  /** The time at which the last outage has no more effect on the connection. It is 0 before the first one. */
  backMs = 0;
  readonly #site: CaseSite;
  readonly #sessionMs: number;
  #upMs = 0;
  #outagesMs = 0;

  constructor(site: CaseSite, sessionMs: number) {
    this.#site = site;
    this.#sessionMs = sessionMs;
  }

  get isUp(): boolean {
    return this.#site.nowMs >= this.#upMs;
  }

  /** The servers may have heard the last of a client a third of its timeout before an outage. */
  get mayExpire(): boolean {
    return this.#outagesMs > (2 * this.#sessionMs) / 3;
  }

  beginOutage(outageMs: number): void {
    this.#upMs = Math.max(this.#upMs, this.#site.nowMs + outageMs);
    this.backMs = this.#upMs + RETURN_MS;
    this.#outagesMs += outageMs + RETURN_MS;
  }

  /** The outages so far do not count for a new session. */
  beginSession(): void {
    this.#outagesMs = 0;
  }
}
