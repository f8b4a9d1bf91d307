/** The messages of a match: each on its way from one end to another, and which write a message belongs to. */
import type { WireWatcher } from '../harness/world/simulation/simulation-world.ts';
import type { TapEvent } from '../systems/zookeeper/nodes/wire-tap/tap-event.ts';
import { REGISTER } from './acts.ts';
import { countUntil, Track } from './track.ts';

/** A server by its number, a client by minus the number of its server. */
export type End = number;

export type Kind = 'vote' | 'write' | 'other';

/** One segment of a connection. */
export interface Flight {
  readonly from: End;
  readonly to: End;
  readonly sentUs: number;
  /** When it arrives, unless a cut holds it up. */
  readonly dueUs: number;
  readonly kind: Kind;
  arrivedUs: number;
}

/** No segment is longer on its way, unless it is held up. */
const LONGEST_US = 400_000;

const kinds: Readonly<Record<string, Kind>> = {
  notification: 'vote',
  request: 'write',
  reply: 'write',
  REQUEST: 'write',
  PROPOSAL: 'write',
  ACK: 'write',
  COMMIT: 'write',
};

export class Traffic {
  readonly watcher: WireWatcher;
  readonly #nowUs: () => number;
  readonly #flights = new Track<Flight>();
  readonly #stalled: Flight[] = [];
  readonly #running = new Map<object, Flight>();
  /** When something arrived, by `from>to`. */
  readonly #arrivals = new Map<string, number[]>();
  /** Of the messages that were decoded since the last segment was sent. */
  #kind: Kind = 'other';
  /** The value that each client writes now. */
  readonly #writing = new Map<End, string>();
  /** The session of a connection; the value of a request, by session and number. */
  readonly #sessions = new Map<number, string>();
  readonly #values = new Map<string, string>();

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs;
    this.watcher = {
      message: (event) => this.#message(event as TapEvent),
      segment: (step, segment, { from, to, dueUs }) => {
        if (step === 'sent') {
          if (segment.kind === 'data') this.#sent(segment, endOf(from), endOf(to), dueUs);
          this.#kind = 'other';
          return;
        }
        const flight = this.#running.get(segment);
        if (flight === undefined) return;
        if (step === 'stalled') this.#stalled.push(flight);
        else this.#arrived(segment, flight);
      },
    };
  }

  /** From now on the client writes this value. */
  writes(client: number, value: string): void {
    this.#writing.set(-client, value);
  }

  /** The value that a request writes to the register. */
  valueOf(session: string, request: number): string | undefined {
    return this.#values.get(`${session}/${request}`);
  }

  /** What was on its way at that time. */
  at(atUs: number): readonly Flight[] {
    const isUnderWay = ({ sentUs, arrivedUs }: Flight): boolean =>
      sentUs <= atUs && arrivedUs > atUs;
    const recent = this.#flights.between(atUs - LONGEST_US, atUs).filter(isUnderWay);
    const held = this.#stalled.filter(
      (flight) => flight.sentUs <= atUs - LONGEST_US && isUnderWay(flight),
    );
    return [...held, ...recent];
  }

  /** When `to` had last received anything from `from`; undefined if never. */
  lastHeardUs(from: End, to: End, atUs: number): number | undefined {
    const times = this.#arrivals.get(`${from}>${to}`) ?? [];
    return times[countUntil(times, atUs) - 1];
  }

  #sent(segment: object, from: End | undefined, to: End | undefined, dueUs: number): void {
    if (from === undefined || to === undefined) return;
    const sentUs = this.#nowUs();
    const flight = { from, to, sentUs, dueUs, kind: this.#kind, arrivedUs: Infinity };
    this.#running.set(segment, flight);
    this.#flights.add(sentUs, flight);
  }

  #arrived(segment: object, flight: Flight): void {
    this.#running.delete(segment);
    flight.arrivedUs = this.#nowUs();
    const pair = `${flight.from}>${flight.to}`;
    const times = this.#arrivals.get(pair);
    if (times === undefined) this.#arrivals.set(pair, [flight.arrivedUs]);
    else times.push(flight.arrivedUs);
  }

  #message(event: TapEvent): void {
    this.#kind = kinds[event.message] ?? this.#kind;
    if (event.message === 'connected') {
      this.#sessions.set(event.connection, event.session);
    } else if (event.message === 'request' && event.path === REGISTER && event.op === 'setData') {
      const value = this.#writing.get(endOf(`${event.from}`) ?? 0);
      const session = this.#sessions.get(event.connection);
      if (value !== undefined) this.#values.set(`${session}/${event.xid}`, value);
    }
  }
}

/** Undefined for machines that the page does not show. */
function endOf(machine: string): End | undefined {
  const client = /^cclient\/(\d+)\//.exec(machine)?.[1];
  if (client !== undefined) return -Number(client);
  const server = Number(machine);
  return Number.isNaN(server) ? undefined : server;
}
