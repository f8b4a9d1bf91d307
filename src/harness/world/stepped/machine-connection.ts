/** Joins a socket of the simulated network with one of a stepped program. Each side holds the other back when it is full. */
import { constants } from 'node:os';
import { required } from '../../../base/assert.ts';
import type { ReadChunk } from '../../interfaces/group.ts';
import type { Scheduled } from '../simulation/event-queue.ts';
import type { CloseCode, Socket, SocketOwner } from '../simulation/network.ts';
import type { Order, StepRecord } from './records.ts';

/** The program may send so many bytes that the network has not taken yet. */
const CREDIT_BYTES = 128 << 10;
const NO_BYTES = Buffer.alloc(0);

export class MachineConnection implements SocketOwner {
  readonly kernel = {
    hasUnread: (): boolean => this.#input.length > 0,
    ended: (): void => {
      this.#hasPeerEnded = true;
      this.#end({ kind: 'shut' });
    },
  };
  holdsLocks = false;
  readonly #id: number;
  readonly #onOrders: () => void;
  readonly #orders: Order[] = [];
  #wire: Socket | undefined;
  /** The bytes of the peer that the program has not taken. */
  #input: Uint8Array = NO_BYTES;
  #isFull = false;
  #hasPeerEnded = false;
  /** How the peer has ended. The program learns of a `shut` after the bytes. */
  #ending: Order | undefined;
  /** How the program has ended. The peer learns it after the bytes. */
  #ownEnding: 'shut' | 'close' | undefined;
  #undrainedBytes = 0;
  #creditBytes = 0;
  readonly #keepAlive = { 'keep-idle': 0, 'keep-interval': 75, 'keep-count': 9 };
  #probe: Scheduled | undefined;
  /** TCP_USER_TIMEOUT, or 0. */
  #timeoutUs = 0;

  /** `onOrders` is called when `takeOrders` has something. */
  constructor(id: number, onOrders: () => void) {
    this.#id = id;
    this.#onOrders = onOrders;
  }

  get #socket(): Socket {
    return required(this.#wire, 'the socket of a connection');
  }

  /** `addresses` are the bytes of the order `open`. */
  accept(socket: Socket, addresses: Uint8Array, read: ReadChunk | undefined): void {
    this.#wire = socket;
    this.#order({ kind: 'open', value: CREDIT_BYTES, bytes: addresses });
    if (read === undefined) return;
    socket.network.readProtocol(socket, (bytes, isRequest) => {
      const reading = read(bytes, isRequest);
      this.holdsLocks = reading.holdsLocks;
      return reading;
    });
  }

  connect(socket: Socket): void {
    this.#wire = socket;
  }

  /** No timer of this end runs any more. */
  forget(): void {
    this.#probe?.cancel();
    this.#timeoutUs = 0;
  }

  get isOrphan(): boolean {
    return !this.#socket.isEnded && this.#socket.peer?.isAbandoned === true;
  }

  /** True if something happens as soon as the program has taken the input, so the program must not run ahead. */
  get awaitsTaken(): boolean {
    return this.#ending !== undefined || this.#socket.peer?.hasOutput === true;
  }

  takeOrders(): Order[] {
    const orders = this.#orders.splice(0);
    const ending = this.#ending;
    if (this.#input.length > 0 && !this.#isFull)
      orders.push({ kind: 'data', id: this.#id, bytes: this.#input });
    if (ending !== undefined && (ending.kind === 'close' || this.#input.length === 0)) {
      orders.push({ ...ending, id: this.#id });
      this.#ending = undefined;
    }
    return orders;
  }

  take({ kind, value, bytes }: StepRecord): void {
    if (kind === 'data') {
      this.#undrainedBytes += bytes.length;
      this.#socket.send(bytes);
      if (this.#timeoutUs > 0) this.#awaitAcknowledgement(this.#timeoutUs);
    } else if (kind === 'user-timeout') {
      this.#timeoutUs = value * 1000;
    } else if (kind === 'taken') {
      this.#input = this.#input.subarray(value);
      this.#isFull = this.#input.length > 0;
      this.#socket.consumed(value);
      if (this.#ending !== undefined && !this.#isFull) this.#onOrders();
    } else if (kind === 'room') {
      this.#isFull = false;
      this.#onOrders();
    } else if (kind === 'close' || kind === 'shut') {
      this.#socket.pump();
      this.#ownEnding = kind;
      if (value !== 0) this.#socket.reset();
      else this.drained(0);
    } else if (kind in this.#keepAlive) {
      Object.assign(this.#keepAlive, { [kind]: value });
      this.#probeLater(0);
    }
  }

  pump(): void {
    this.#socket.pump();
  }

  established(): void {
    this.#order({ kind: 'connected', value: CREDIT_BYTES });
  }

  received(bytes: Uint8Array): void {
    // The kernel responds to bytes for a closed socket with a reset.
    if (this.#ownEnding === 'close') {
      this.#socket.reset();
      return;
    }
    this.#input = this.#input.length === 0 ? bytes : Buffer.concat([this.#input, bytes]);
    this.#onOrders();
  }

  drained(sizeBytes: number): void {
    this.#undrainedBytes -= sizeBytes;
    this.#creditBytes += sizeBytes;
    if (this.#undrainedBytes === 0 && this.#ownEnding === 'close') this.#socket.close();
    if (this.#undrainedBytes === 0 && this.#ownEnding === 'shut') this.#socket.shutDown();
    if (this.#creditBytes < CREDIT_BYTES / 2) return;
    this.#order({ kind: 'credit', value: this.#creditBytes });
    this.#creditBytes = 0;
  }

  closed(_reason: string, code: CloseCode): void {
    // After the peer's FIN, a reset is EPIPE, which no read reports. But bytes that are dropped here must cause an error.
    const hasAll = this.#hasPeerEnded && this.#input.length === 0;
    const error = code === 'ECONNRESET' && hasAll ? 'EPIPE' : code;
    this.#end({ kind: 'close', value: error === 'EOF' ? 0 : constants.errno[error] });
  }

  #order(order: Order): void {
    this.#orders.push({ ...order, id: this.#id });
    this.#onOrders();
  }

  #end(ending: Order): void {
    this.#ending = ending;
    this.#onOrders();
  }

  #awaitAcknowledgement(waitUs: number): void {
    const socket = this.#socket;
    socket.network.queue.after(waitUs, () => {
      const { isEnded, stalledUs } = socket;
      if (isEnded || stalledUs === undefined || this.#timeoutUs === 0) return;
      if (stalledUs < this.#timeoutUs) this.#awaitAcknowledgement(this.#timeoutUs - stalledUs);
      else socket.fail('its data was not acknowledged in time', 'ETIMEDOUT');
    });
  }

  #probeLater(missed: number): void {
    const socket = this.#socket;
    const { 'keep-idle': idle, 'keep-interval': interval, 'keep-count': count } = this.#keepAlive;
    this.#probe?.cancel();
    if (idle === 0 || socket.isEnded) return;
    this.#probe = socket.network.queue.after((missed === 0 ? idle : interval) * 1e6, () => {
      // As on Linux, the user's timeout replaces the count of probes.
      const isInTime = missed === 0 || (idle + missed * interval) * 1e6 < this.#timeoutUs;
      if (socket.isEnded || socket.keepAlive()) this.#probeLater(0);
      else if (this.#timeoutUs > 0 ? isInTime : missed < count) this.#probeLater(missed + 1);
      else socket.fail('no probe of keep-alive was answered', 'ETIMEDOUT');
    });
  }
}
