/** What the seam promises about one connection, judged from the core's events and from the other end. */
import {
  type ConnectionEvent,
  type ConnectionId,
  INPUT_AFTER_PAUSE_MAX_BYTES,
} from '../../../base/core.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import type { Socket, SocketOwner } from '../../../harness/world/simulation/network.ts';
import { patternOf } from './rig.ts';

/** A driver need not report fewer bytes as drained. */
const UNREPORTED_BYTES = 16 * 1024;

/** One direction of a connection. */
class Flow {
  sentBytes = 0;
  arrivedBytes = 0;
  /** They are compared at the end, because a chunk must never change. */
  readonly #chunks: Uint8Array[] = [];
  readonly #stream: number;

  constructor(stream: number) {
    this.#stream = stream;
  }

  next(sizeBytes: number): Uint8Array {
    this.sentBytes += sizeBytes;
    return patternOf(this.#stream, this.sentBytes - sizeBytes, sizeBytes);
  }

  arrived(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.arrivedBytes += bytes.length;
  }

  demandPrefix(receiver: string): void {
    const isPrefix =
      this.arrivedBytes <= this.sentBytes &&
      Buffer.concat(this.#chunks).equals(patternOf(this.#stream, 0, this.arrivedBytes));
    demand(isPrefix, `${receiver} got other bytes than were sent.`);
  }
}

export class PlainStream {
  id: ConnectionId | undefined;
  /** The other end, once it exists. */
  peer: Socket | undefined;
  readonly input: Flow;
  readonly output: Flow;
  state: 'opening' | 'open' | 'lost' | 'closed' = 'opening';
  /** The core or the other end has ended the connection in good order. */
  closer: 'core' | 'peer' | undefined;
  /** The connection was reset, or its bytes may have been given up. */
  isBroken = false;
  hasPeerClosed = false;
  hasPeerSeenEnd = false;
  /** The input that had arrived when the core paused. */
  pausedAtBytes: number | undefined;
  #drainedBytes = 0;

  constructor(number: number) {
    this.input = new Flow(2 * number);
    this.output = new Flow(2 * number + 1);
  }

  /** Plays the kernel and the program at the other end. */
  get owner(): SocketOwner {
    const ended = (): void => {
      this.hasPeerSeenEnd = true;
    };
    return {
      kernel: { hasUnread: () => false, ended },
      established() {},
      drained() {},
      closed: ended,
      received: (bytes) => {
        this.output.arrived(bytes);
        this.peer?.consumed(bytes.length);
      },
    };
  }

  take(event: ConnectionEvent): void {
    const { type } = event;
    const isOpening = type === 'connection-accepted' || type === 'connection-established';
    const isExpected =
      this.state === (isOpening ? 'opening' : 'open') ||
      (this.state === 'opening' && type === 'connection-closed');
    demand(isExpected, `The core got ${type} for a connection that was ${this.state}.`);
    if (isOpening) this.state = 'open';
    else if (type === 'bytes-received') {
      this.input.arrived(event.bytes);
      const afterBytes = this.input.arrivedBytes - (this.pausedAtBytes ?? Infinity);
      demand(
        afterBytes <= INPUT_AFTER_PAUSE_MAX_BYTES,
        `The core got ${afterBytes} bytes after it had paused the connection.`,
      );
    } else if (type === 'bytes-drained') {
      this.#drainedBytes += event.sizeBytes;
      demand(
        this.#drainedBytes <= this.output.sentBytes,
        'More bytes were reported as drained than were sent.',
      );
    } else {
      demand(
        this.isBroken || this.closer === 'peer',
        `The core lost a connection without a reason: ${event.reason}`,
      );
      demand(
        this.isBroken || this.input.arrivedBytes === this.input.sentBytes,
        'The core got the end of a connection before its last bytes.',
      );
      this.state = 'lost';
    }
  }

  /** Returns the promise that is not kept yet, if both ends read and no call fails any more. */
  get debt(): string | undefined {
    const { state, input, output, isBroken, closer } = this;
    if (state === 'opening')
      return isBroken && this.id === undefined
        ? undefined
        : 'A connection was neither opened nor reported as closed.';
    if (state === 'open' && (closer !== undefined || this.peer?.isEnded === true))
      return 'The core never got the end of a connection.';
    if (state !== 'open' && this.peer?.isEnded === false && !this.hasPeerSeenEnd && !isBroken)
      return 'The other end never saw the end of a connection.';
    if (isBroken || closer === 'peer') return undefined;
    if (output.arrivedBytes < output.sentBytes)
      return `The other end got only ${output.arrivedBytes} of ${output.sentBytes} bytes.`;
    if (state !== 'open') return undefined;
    if (input.arrivedBytes < input.sentBytes)
      return `The core got only ${input.arrivedBytes} of ${input.sentBytes} bytes.`;
    return output.sentBytes - this.#drainedBytes < UNREPORTED_BYTES
      ? undefined
      : `Only ${this.#drainedBytes} of ${output.sentBytes} bytes were reported as drained.`;
  }
}
