/**
 * Lets the harness decide the fate of calls whose proxy runs in another process. Each chunk waits in the proxy until the harness has read
 * it. The harness sends one fate for each chunk, in the order of the chunks.
 */
import { required } from '../../../base/assert.ts';
import type { Fate } from '../../interfaces/service-calls.ts';
import type { Gate } from './link-proxy.ts';

/** Reports and orders are JSON. Bytes are in Base64. */
export type GateReport = { readonly service: string; readonly connection: number } & (
  | { readonly report: 'chunk'; readonly isRequest: boolean; readonly bytes: string }
  | { readonly report: 'closed' }
);

export type GateOrder =
  | { readonly order: 'decide'; readonly fate: Fate }
  | { readonly order: 'release'; readonly connection: number };

interface Waiting {
  /** False for an event that waits only for the chunks before it. */
  readonly needsFate: boolean;
  go(fate: Fate): void;
}

/** The gates of all connections of one node to one service. */
export class CallGates {
  /** While it is false, chunks pass without the harness. */
  isFollowed = true;
  readonly #service: string;
  readonly #report: (report: GateReport) => void;
  readonly #waiting: Waiting[] = [];
  readonly #releases = new Map<number, () => void>();
  #connections = 0;

  constructor(service: string, report: (report: GateReport) => void) {
    this.#service = service;
    this.#report = report;
  }

  /** Returns the gate of a new connection. */
  add(release: () => void): Gate {
    const service = this.#service;
    const connection = ++this.#connections;
    this.#releases.set(connection, release);
    return {
      pass: (direction, chunk, go) => {
        const needsFate = this.isFollowed && chunk !== undefined;
        this.#waiting.push({ needsFate, go });
        if (!needsFate) return this.#passDecided();
        const isRequest = direction === 'forward';
        const bytes = chunk.toString('base64');
        this.#report({ report: 'chunk', service, connection, isRequest, bytes });
      },
      closed: () => {
        this.#releases.delete(connection);
        if (this.isFollowed) this.#report({ report: 'closed', service, connection });
      },
    };
  }

  carryOut(order: GateOrder): void {
    if (order.order === 'release') {
      this.#releases.get(order.connection)?.();
      return;
    }
    required(this.#waiting.shift(), 'the chunk of a fate').go(order.fate);
    this.#passDecided();
  }

  #passDecided(): void {
    while (this.#waiting[0]?.needsFate === false) this.#waiting.shift()?.go(undefined);
  }
}
