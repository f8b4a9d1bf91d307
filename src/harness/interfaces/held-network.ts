/** A network in which every connection of a node ends in the harness. No byte reaches another node unless the harness writes it. */

/** The harness's end of a connection with one node. */
export interface HeldConnection {
  readonly state: 'connecting' | 'open' | 'closed';
  /** Completes a connection that the node has dialled. On real sockets the kernel has done so already. */
  accept(): void;
  /** Returns the bytes that the node has sent since the last call. */
  read(): readonly Uint8Array[];
  write(bytes: Uint8Array): void;
  close(): void;
}

export interface HeldDial {
  readonly to: number;
  /** A name of `System.ports`. */
  readonly port: string;
  readonly connection: HeldConnection;
}

export interface HeldNetwork {
  /** Returns the connections that this node has dialled since the last call. */
  takeDials(node: number): readonly HeldDial[];
  /** Dials a port of a node. The connection is closed if the node does not listen. */
  connect(node: number, port: string): HeldConnection;
}

/** A connection that keeps what arrives until it is read. Its world supplies the other direction. */
export class BufferedConnection implements HeldConnection {
  state: HeldConnection['state'];
  readonly received: Uint8Array[] = [];
  readonly #node: Pick<HeldConnection, 'accept' | 'write' | 'close'>;

  constructor(
    state: HeldConnection['state'],
    node: Pick<HeldConnection, 'accept' | 'write' | 'close'>,
  ) {
    this.state = state;
    this.#node = node;
  }

  accept(): void {
    if (this.state !== 'connecting') return;
    this.state = 'open';
    this.#node.accept();
  }

  read(): readonly Uint8Array[] {
    return this.received.splice(0);
  }

  write(bytes: Uint8Array): void {
    if (this.state === 'open') this.#node.write(bytes);
  }

  close(): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    this.#node.close();
  }
}
