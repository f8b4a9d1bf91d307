/**
 * Collects what passes on the wires of one run. A world opens a tap for each connection that it carries and
 * gives it the bytes of either direction as their sender sent them. The system decodes them. What comes out is one
 * list of events in the order of sending, which the checks read after the run.
 */

import { type Parser, StreamParser } from './stream-parser.ts';

/** The tap keeps at most this many events. It reports to the checks that events are missing. */
const MAX_EVENTS = 1_000_000;

/** A node, or a client of the plan as `client 3`. */
export type Endpoint = number | string;

export interface WireMessage {
  readonly message: string;
  /** Of a `gap`: bytes that could not be read. */
  readonly reason?: string;
}

/** One message that passed between two nodes, or between a client and a node. */
export interface WireEvent extends WireMessage {
  /** Counts from 1 over all connections. */
  readonly n: number;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  /** Name of the port that was dialled. */
  readonly link: string;
  /** Counts from 1 over all links. */
  readonly connection: number;
  readonly from: Endpoint;
  readonly to: Endpoint;
}

type Emit = (message: WireMessage) => void;

/** Parsers of the bytes that the dialler of a link sends, and of those that it receives. */
export type DecodeWire = (
  link: string,
  forward: Emit,
  backward: Emit,
) => readonly [forward: Parser, backward: Parser];

export interface ConnectionTap {
  /** `forward`: sent by the one who dialled. */
  bytes(direction: 'forward' | 'backward', chunk: Uint8Array): void;
  /** Bytes of that direction were not seen: nothing more of it can be read. */
  gap(direction: 'forward' | 'backward', reason: string): void;
  /** The connection has ended. */
  closed(): void;
}

/** The recording that a world returns after the run. */
export interface WireRecording {
  /** The wires that were tapped. */
  readonly links: readonly string[];
  readonly events: readonly WireEvent[];
  /** Events that were seen and not kept. */
  readonly dropped: number;
}

export class WireTap {
  readonly #nowNs: () => number;
  readonly #decode: DecodeWire;
  readonly #links: readonly string[];
  readonly #events: WireEvent[] = [];
  readonly #listener: ((event: WireEvent) => void) | undefined;
  #count = 0;
  #connections = 0;

  /** A `listener` receives the events as they happen. Then the tap keeps none, so that it can run without end. */
  constructor(
    links: readonly string[],
    nowNs: () => number,
    decode: DecodeWire,
    listener?: (event: WireEvent) => void,
  ) {
    this.#decode = decode;
    this.#links = links;
    this.#nowNs = nowNs;
    this.#listener = listener;
  }

  recording(): WireRecording {
    const dropped = this.#count - this.#events.length;
    return { links: this.#links, events: this.#events, dropped };
  }

  connection(link: string, dialler: Endpoint, acceptor: Endpoint): ConnectionTap {
    const connection = ++this.#connections;
    const emit = (from: Endpoint, to: Endpoint) => (message: WireMessage) =>
      this.#emit({ ...message, n: 0, time: 0, link, connection, from, to });
    const forward = emit(dialler, acceptor);
    const backward = emit(acceptor, dialler);
    forward({ message: 'opened' });
    const [there, back] = this.#decode(link, forward, backward);
    const streams = { forward: new StreamParser(there), backward: new StreamParser(back) };
    let isClosed = false;
    return {
      bytes: (direction, chunk) => {
        if (!isClosed) streams[direction].push(chunk);
      },
      gap: (direction, reason) => {
        if (!isClosed) (direction === 'forward' ? forward : backward)({ message: 'gap', reason });
      },
      closed: () => {
        if (!isClosed) forward({ message: 'closed' });
        isClosed = true;
      },
    };
  }

  #emit(event: WireEvent): void {
    this.#count++;
    if (this.#listener !== undefined) {
      this.#listener({ ...event, n: this.#count, time: this.#nowNs() });
      return;
    }
    if (this.#events.length >= MAX_EVENTS) return;
    this.#events.push({ ...event, n: this.#count, time: this.#nowNs() });
  }
}

/** One recording of two, in the order of time. */
export function mergeRecordings(one: WireRecording, other: WireRecording): WireRecording {
  const shift = one.events.reduce((most, { connection }) => Math.max(most, connection), 0);
  const shifted = other.events.map((event) => ({
    ...event,
    connection: event.connection + shift,
  }));
  const events = [...one.events, ...shifted]
    .sort((a, b) => a.time - b.time)
    .map((event, index) => ({ ...event, n: index + 1 }));
  const links = [...new Set([...one.links, ...other.links])];
  return { links, events, dropped: one.dropped + other.dropped };
}
