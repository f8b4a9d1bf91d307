/** Sockets under remote control. Orders and reports are JSON, so the relay runs in the harness or in the agent of a container. */
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** The sender of orders numbers listeners and connections from 1 upwards. Bytes are in Base64. */
export type RelayOrder = { readonly id: number } & (
  | { readonly order: 'listen'; readonly host: string }
  | { readonly order: 'connect'; readonly host: string; readonly port: number }
  | { readonly order: 'write'; readonly bytes: string }
  | { readonly order: 'close' }
);

/** Accepted connections have negative numbers. */
export type RelayReport = { readonly id: number } & (
  | { readonly report: 'accepted'; readonly listener: number }
  | { readonly report: 'connected' | 'closed' }
  | { readonly report: 'received'; readonly bytes: string }
);

export interface Relay {
  onReport: (report: RelayReport) => void;
  /** For `listen` it resolves with the port. */
  carryOut(order: RelayOrder): Promise<number | undefined>;
}

export class SocketRelay implements Relay {
  onReport: Relay['onReport'] = () => {};
  readonly #listeners: Server[] = [];
  readonly #sockets = new Map<number, Socket>();
  #lastAccepted = 0;

  async carryOut(order: RelayOrder): Promise<number | undefined> {
    const { id } = order;
    if (order.order === 'listen') return await this.#listen(id, order.host);
    if (order.order === 'connect')
      this.#add(id, connect({ host: order.host, port: order.port, noDelay: true }));
    else if (order.order === 'write') this.#sockets.get(id)?.write(order.bytes, 'base64');
    else this.#sockets.get(id)?.destroy();
    return undefined;
  }

  close(): void {
    for (const listener of this.#listeners) listener.close();
    for (const socket of this.#sockets.values()) socket.destroy();
  }

  #listen(listener: number, host: string): Promise<number> {
    const server = createServer({ noDelay: true }, (socket) => {
      const id = --this.#lastAccepted;
      this.#add(id, socket);
      this.onReport({ report: 'accepted', id, listener });
    });
    this.#listeners.push(server);
    return new Promise((opened, failed) => {
      server.on('error', failed);
      server.listen({ host, port: 0 }, () => opened((server.address() as AddressInfo).port));
    });
  }

  #add(id: number, socket: Socket): void {
    this.#sockets.set(id, socket);
    socket.on('connect', () => this.onReport({ report: 'connected', id }));
    socket.on('data', (chunk: Buffer) =>
      this.onReport({ report: 'received', id, bytes: chunk.toString('base64') }),
    );
    // The event `close` follows every error.
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#sockets.delete(id);
      this.onReport({ report: 'closed', id });
    });
  }
}
