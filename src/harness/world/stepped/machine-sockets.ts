/** The listeners and connections of a stepped machine, on the simulated network. */
import { formatCount } from '../../../base/counted.ts';
import type { Prng } from '../../../base/prng.ts';
import type { Orphan, ReadChunk } from '../../interfaces/group.ts';
import { covered, dialled, isLoopback, keyOf, keyToDial } from '../simulation/addresses.ts';
import {
  type Accept,
  CONNECT_TIMEOUT_MS,
  MAX_SOCKETS_PER_MACHINE,
  type Machine,
  type Network,
} from '../simulation/network.ts';
import { MachineConnection } from './machine-connection.ts';
import { addressBytes, endpointIn, type Order, type StepRecord } from './records.ts';

export interface MachineSocketsOptions {
  readonly network: Network;
  readonly machine: Machine;
  readonly prng: Prng;
  /** Follows the protocol of an incoming connection. */
  readonly reader?: (() => ReadChunk) | undefined;
  /** Called when `takeOrders` has something. */
  onOrders(): void;
  /** Ends the run. The text continues the name of the machine. */
  refuse(what: string): void;
}

/** The ids of incoming connections. The program's own sockets have higher ones. */
const FIRST_ID = 1024;
const LAST_ID = 32_767;

export class MachineSockets {
  readonly #options: MachineSocketsOptions;
  /** For each listening socket, the addresses that lead to it, by their keys in `Machine.listeners`. */
  readonly #listeners = new Map<number, ReadonlyMap<number, string>>();
  readonly #connections = new Map<number, MachineConnection>();
  readonly #withOrders = new Set<MachineConnection>();
  /** While nothing listens at this port, the machine accepts connections and resets them. */
  #heldPort: number | undefined;
  #lastId = LAST_ID;

  constructor(options: MachineSocketsOptions) {
    this.#options = options;
  }

  holdPort(port: number | undefined): void {
    this.#heldPort = port;
    this.#updateListeners();
  }

  orphans(): readonly Orphan[] {
    return [...this.#connections.values()].filter(({ isOrphan }) => isOrphan);
  }

  /** The machine has lost its power, so its peers do not learn of the end of its connections. */
  forgetAll(): void {
    for (const connection of this.#connections.values()) connection.forget();
    this.#connections.clear();
    this.#withOrders.clear();
    this.#listeners.clear();
  }

  /** `mayRunAhead` is false if something happens as soon as the program has taken its input. */
  takeOrders(): { readonly orders: Order[]; readonly mayRunAhead: boolean } {
    const connections = [...this.#withOrders];
    this.#withOrders.clear();
    const orders = connections.flatMap((one) => one.takeOrders());
    for (const { kind, id = 0 } of orders) if (kind === 'close') this.#connections.delete(id);
    return { orders, mayRunAhead: !connections.some(({ awaitsTaken }) => awaitsTaken) };
  }

  take(record: StepRecord): void {
    const { kind, id } = record;
    if (kind === 'listen') this.#listen(record);
    else if (kind === 'connect') this.#connect(record);
    else if (kind === 'unlisten') {
      this.#listeners.delete(id);
      this.#updateListeners();
    } else {
      this.#connections.get(id)?.take(record);
      if (kind === 'close') this.#connections.delete(id);
    }
  }

  /** The bytes of one step leave together. */
  pump(id: number): void {
    this.#connections.get(id)?.pump();
  }

  #listen({ id, value, bytes }: StepRecord): void {
    const { address, port } = endpointIn(bytes);
    const addresses = covered(this.#options.machine, address, value !== 0);
    this.#listeners.set(id, new Map(addresses.map((one) => [keyOf({ address: one, port }), one])));
    this.#updateListeners();
  }

  #updateListeners(): void {
    const { listeners } = this.#options.machine;
    for (const [key, accept] of listeners) if (accept === this.#accept) listeners.delete(key);
    for (const addresses of this.#listeners.values())
      for (const key of addresses.keys()) listeners.set(key, this.#accept);
    if (this.#heldPort !== undefined) listeners.set(this.#heldPort, this.#accept);
  }

  readonly #accept: Accept = (socket) => {
    const { prng, reader } = this.#options;
    const key = socket.dialler.dialledPort;
    // With SO_REUSEPORT several sockets listen at one port.
    const candidates = [...this.#listeners].filter(([, addresses]) => addresses.has(key));
    const chosen = candidates[candidates.length > 1 ? prng.int(0, candidates.length - 1) : 0];
    if (chosen === undefined) return undefined;
    const [listener, addresses] = chosen;
    const local = addresses.get(key) as string;
    const source = dialled.get(socket.dialler)?.[0];
    const peer = isLoopback(local) ? (source?.address ?? local) : socket.remote.address;
    do this.#lastId = this.#lastId === LAST_ID ? FIRST_ID : this.#lastId + 1;
    while (this.#connections.has(this.#lastId));
    const connection = this.#add(this.#lastId);
    const peerPort = source?.port ?? this.#lastId;
    const numbers = Buffer.from(Uint16Array.of(peerPort, listener).buffer);
    connection.accept(
      socket,
      Buffer.concat([addressBytes(local), addressBytes(peer), numbers]),
      reader?.(),
    );
    return connection;
  };

  #connect({ id, bytes }: StepRecord): void {
    const { network, machine, refuse } = this.#options;
    const peer = endpointIn(bytes);
    const host = isLoopback(peer.address) ? machine.address : peer.address;
    if (!network.hasMachineAt(host)) {
      refuse(`connects to port ${peer.port} of ${host}, an address outside of the simulation`);
    } else if (network.isFull(machine)) {
      refuse(`has reached the limit of ${formatCount(MAX_SOCKETS_PER_MACHINE)} open connections`);
    } else {
      const connection = this.#add(id);
      const key = keyToDial(machine, peer);
      const socket = network.dial(machine, host, key, CONNECT_TIMEOUT_MS, connection);
      dialled.set(socket, [endpointIn(bytes.subarray(bytes.length / 2)), peer]);
      connection.connect(socket);
    }
  }

  #add(id: number): MachineConnection {
    const connection = new MachineConnection(id, () => {
      if (this.#connections.get(id) !== connection) return;
      this.#withOrders.add(connection);
      this.#options.onOrders();
    });
    this.#connections.set(id, connection);
    return connection;
  }
}
