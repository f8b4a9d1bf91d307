/**
 * Limits the connections of clients: all of them, and those from one address. As upstream, the port with TLS counts
 * its connections from an address by itself.
 * Upstream: NIOServerCnxnFactory, NettyServerCnxnFactory.
 */

import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import type { ClientConnection } from './client-connection.ts';

export class ConnectionLimits {
  readonly #context: CoreContext;
  readonly #byAddress = new Map<string, number>();
  #count = 0;

  constructor(context: CoreContext) {
    this.#context = context;
  }

  get holdings(): Holdings {
    return { 'counted connections': this.#count, 'counted addresses': this.#byAddress.size };
  }

  /** Counts a connection. Returns false if it must be refused, because there are too many. */
  add(connection: ClientConnection): boolean {
    const { maxClientConnections, throttling } = this.#context.config;
    const address = addressOf(connection);
    const fromAddress = this.#byAddress.get(address) ?? 0;
    if (isReached(throttling.maxConnections, this.#count)) {
      return this.#refuse(connection, 'too many connections', throttling.maxConnections);
    }
    if (isReached(maxClientConnections, fromAddress)) {
      const problem = 'too many connections from one address';
      return this.#refuse(connection, problem, maxClientConnections);
    }
    this.#byAddress.set(address, fromAddress + 1);
    this.#count++;
    return true;
  }

  #refuse({ remote }: ClientConnection, problem: string, limit: number): false {
    this.#context.metrics.counts.connectionRejected++;
    this.#context.log('warn', problem, { remote, limit });
    return false;
  }

  remove(connection: ClientConnection): void {
    const address = addressOf(connection);
    const fromAddress = this.#byAddress.get(address) ?? 0;
    if (fromAddress > 1) this.#byAddress.set(address, fromAddress - 1);
    else this.#byAddress.delete(address);
    this.#count--;
  }
}

/** 0 stands for no limit. */
function isReached(limit: number, count: number): boolean {
  return limit > 0 && count >= limit;
}

function addressOf({ host, isSecure }: ClientConnection): string {
  return isSecure ? `tls ${host}` : host;
}
