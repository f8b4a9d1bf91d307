/** Joins a socket of the simulated network with a real one of the server. Each side holds the other back when it is full. */
import type { ReadChunk } from '../../interfaces/service-program.ts';
import type { Scheduled } from '../simulation/event-queue.ts';
import type { Socket, SocketOwner } from '../simulation/network.ts';
import type { Order, StepRecord } from './stepper.ts';

/** The server may send so many bytes that the network has not taken yet. */
const CREDIT_BYTES = 128 << 10;
const NO_BYTES = Buffer.alloc(0);

export class ServerConnection implements SocketOwner {
  readonly kernel = {
    hasUnread: (): boolean => this.#input.length > 0,
    ended: (): void => this.#end('shut'),
  };
  holdsLocks = false;
  readonly #id: number;
  readonly #socket: Socket;
  readonly #read: ReadChunk;
  readonly #onOrders: (connection: ServerConnection) => void;
  readonly #orders: Order[];
  /** The bytes of the client that the server has not taken. */
  #input: Uint8Array = NO_BYTES;
  #isFull = false;
  /** How the client has ended. The server learns it after the bytes. */
  #ending: 'shut' | 'close' | undefined;
  #undrainedBytes = 0;
  #creditBytes = 0;
  #isClosedByServer = false;
  readonly #keepAlive = { 'keep-idle': 0, 'keep-interval': 75, 'keep-count': 9 };
  #probe: Scheduled | undefined;
  /** TCP_USER_TIMEOUT, or 0. */
  #timeoutUs = 0;

  /** `onOrders` is called when `takeOrders` has something. */
  constructor(
    id: number,
    socket: Socket,
    read: ReadChunk,
    onOrders: (connection: ServerConnection) => void,
  ) {
    this.#id = id;
    this.#socket = socket;
    this.#read = read;
    this.#onOrders = onOrders;
    this.#orders = [
      { kind: 'open', id, value: CREDIT_BYTES, bytes: Buffer.from(`${socket.remote.address}\0`) },
    ];
    socket.writeIn = (bytes) => {
      const { write, holdsLocks } = read(bytes, false);
      this.holdsLocks = holdsLocks;
      return write;
    };
    onOrders(this);
  }

  get isOrphan(): boolean {
    return !this.#socket.isEnded && this.#socket.peer?.isAbandoned === true;
  }

  /** True if something happens as soon as the server has taken the input, so the server must not run ahead. */
  get awaitsTaken(): boolean {
    return this.#ending !== undefined || this.#socket.peer?.hasOutput === true;
  }

  takeOrders(): Order[] {
    const [id, orders] = [this.#id, this.#orders.splice(0)];
    if (this.#input.length > 0 && !this.#isFull)
      orders.push({ kind: 'data', id, bytes: this.#input });
    if (this.#ending === 'close' || (this.#ending === 'shut' && this.#input.length === 0)) {
      orders.push({ kind: this.#ending, id });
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
      if (this.#ending !== undefined && !this.#isFull) this.#onOrders(this);
    } else if (kind === 'room') {
      this.#isFull = false;
      this.#onOrders(this);
    } else if (kind === 'close') {
      this.#isClosedByServer = true;
      this.#socket.pump();
      if (value !== 0) this.#socket.reset();
      else this.drained(0);
    } else if (kind in this.#keepAlive) {
      Object.assign(this.#keepAlive, { [kind]: value });
      this.#probeLater(0);
    }
  }

  /** The bytes of one step leave together. */
  pump(): void {
    this.#socket.pump();
  }

  established(): void {}

  received(bytes: Uint8Array): void {
    this.#read(bytes, true);
    this.#input = this.#input.length === 0 ? bytes : Buffer.concat([this.#input, bytes]);
    this.#onOrders(this);
  }

  drained(sizeBytes: number): void {
    this.#undrainedBytes -= sizeBytes;
    this.#creditBytes += sizeBytes;
    if (this.#isClosedByServer && this.#undrainedBytes === 0) this.#socket.close();
    if (this.#creditBytes < CREDIT_BYTES / 2) return;
    this.#orders.push({ kind: 'credit', id: this.#id, value: this.#creditBytes });
    this.#creditBytes = 0;
    this.#onOrders(this);
  }

  closed(): void {
    this.#end('close');
  }

  #end(ending: 'shut' | 'close'): void {
    this.#ending = ending;
    this.#onOrders(this);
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
