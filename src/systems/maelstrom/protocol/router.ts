/**
 * The network between nodes, services and clients. It delays messages, drops those that meet a cut link, and keeps a
 * journal of all of them. The simulator and the world of real processes use the same router.
 */
import type { Prng } from '../../../base/prng.ts';
import type {
  Endpoint,
  MessageRecorder,
  TracedMessage,
} from '../../../harness/messages/message-trace.ts';
import { describeMessage } from '../../../harness/messages/narrator.ts';
import type { Message } from '../node/message.ts';
import { excerpt } from './parse-message.ts';

/** The part of a world that the protocol needs. */
export interface Timeline {
  /** Nanoseconds since the world began. */
  nowNs(): number;
  schedule(delayMs: number, action: () => void): { cancel(): void };
}

export interface Latency {
  /** Milliseconds. */
  readonly mean: number;
  readonly distribution: 'constant' | 'uniform' | 'exponential';
}

/** One message as it was sent. Its shape is that of an event of a wire tap. */
export interface JournalEntry {
  /** Counts from 1. */
  readonly n: number;
  /** Nanoseconds at which it was sent. */
  readonly time: number;
  /** `nodes`: between nodes; `services`: to or from a service; `clients`: to or from a client. */
  readonly link: 'nodes' | 'services' | 'clients';
  readonly connection: number;
  readonly from: string;
  readonly to: string;
  /** The type of its body. */
  readonly message: string;
  readonly body: Message['body'];
}

export type MessageWatcher = (step: 'send' | 'recv', message: Message) => void;

interface RouterOptions {
  readonly timeline: Timeline;
  readonly latency: Latency;
  readonly prng: Prng;
  readonly onMessage?: MessageWatcher | undefined;
  readonly recorder?: MessageRecorder | undefined;
  /** More latency in milliseconds, uniformly drawn for each message: so messages overtake each other. */
  readonly jitterMs?: readonly [number, number];
}

type Receive = (message: Message) => void;
type Kind = 'node' | 'service' | 'client';

/** How a message trace shows a node, a service or a client. A message to a dead node is shown as lost. */
interface Traced {
  readonly endpoint: Endpoint;
  readonly isDead?: () => boolean;
}

/** After this many messages the router keeps only those of clients, whose replies are checked. It counts all. */
const MAX_JOURNAL = 1_000_000;

export class Router {
  readonly #options: RouterOptions;
  readonly #ends = new Map<string, { readonly kind: Kind; readonly receive: Receive }>();
  readonly #traced = new Map<string, Traced>();
  readonly #cuts = new Set<string>();
  readonly #journal: JournalEntry[] = [];
  #count = 0;

  constructor(options: RouterOptions) {
    this.#options = options;
  }

  get journal(): readonly JournalEntry[] {
    return this.#journal;
  }

  /** All messages so far, also those that the journal did not keep. */
  get count(): number {
    return this.#count;
  }

  attach(name: string, kind: Kind, receive: Receive, traced?: Traced): void {
    this.#ends.set(name, { kind, receive });
    const { recorder } = this.#options;
    if (recorder === undefined || traced === undefined) return;
    this.#traced.set(name, traced);
    if (typeof traced.endpoint === 'number') recorder.nodeNames[traced.endpoint - 1] = name;
  }

  detach(name: string): void {
    this.#ends.delete(name);
  }

  has(name: string): boolean {
    return this.#ends.has(name);
  }

  names(kind: Kind): readonly string[] {
    return [...this.#ends].filter(([, end]) => end.kind === kind).map(([name]) => name);
  }

  /** Messages that are under way on the link are lost too. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from} ${to}`);
    this.#traceCut(from, to);
  }

  join(from: string, to: string): void {
    this.#cuts.delete(`${from} ${to}`);
    this.#traceCut(from, to);
  }

  /**
   * A message to a name that is not attached is lost. `sender` differs from `src` where a node passes on a request in
   * the name of a client, so that another node answers it.
   */
  send(message: Message, sender: string = message.src): void {
    const { dest } = message;
    this.#note(message, sender);
    this.#options.onMessage?.('send', message);
    const delayMs = this.#delayMs(sender, dest);
    const traced = this.#traceMessage(message, sender, delayMs);
    this.#carry(sender, dest, delayMs, () => {
      const end = this.#ends.get(dest);
      if (end === undefined) return;
      if (traced !== undefined && !this.#traced.get(dest)?.isDead?.())
        traced.arrivedUs = traced.dueUs;
      this.#options.onMessage?.('recv', message);
      end.receive(message);
    });
  }

  /**
   * Sends a message that no node receives, on the way that others take. Calls back when it arrives, or with false
   * after the time in which it must have arrived.
   */
  probe(from: string, to: string, timeoutMs: number, done: (hasArrived: boolean) => void): void {
    let isDone = false;
    const finish = (hasArrived: boolean): void => {
      if (isDone) return;
      isDone = true;
      timeout.cancel();
      done(hasArrived);
    };
    const timeout = this.#options.timeline.schedule(timeoutMs, () => finish(false));
    this.#carry(from, to, this.#delayMs(from, to), () => finish(true));
  }

  #carry(from: string, to: string, delayMs: number, arrive: () => void): void {
    this.#options.timeline.schedule(delayMs, () => {
      if (!this.#cuts.has(`${from} ${to}`)) arrive();
    });
  }

  /** Clients have no latency on purpose: it would hide anomalies, because operations would overlap more. */
  #delayMs(from: string, to: string): number {
    if (this.#linkOf(from, to) === 'clients') return 0;
    const { latency, prng, jitterMs } = this.#options;
    const jitter = jitterMs === undefined ? 0 : prng.int(jitterMs[0] * 1000, jitterMs[1] * 1000);
    return delayOf(latency, prng) + jitter / 1000;
  }

  #linkOf(from: string, to: string): JournalEntry['link'] {
    const kinds = [this.#ends.get(from)?.kind, this.#ends.get(to)?.kind];
    // A client that went away is no longer attached.
    if (kinds.includes('client') || kinds.includes(undefined)) return 'clients';
    return kinds.includes('service') ? 'services' : 'nodes';
  }

  #traceMessage(
    { dest, body }: Message,
    sender: string,
    delayMs: number,
  ): TracedMessage | undefined {
    const [from, to] = [sender, dest].map((name) => this.#traced.get(name)?.endpoint);
    if (from === undefined || to === undefined) return undefined;
    const { recorder, timeline } = this.#options;
    const { type: _, ...fields } = body;
    const text = describeMessage(typeName(body), fields, excerpt);
    const nowUs = timeline.nowNs() / 1000;
    return recorder?.add({ from, to }, text, nowUs, nowUs + Math.round(delayMs * 1000));
  }

  #traceCut(one: string, other: string): void {
    const [from, to] = [one, other].map((name) => this.#traced.get(name)?.endpoint);
    if (from === undefined || to === undefined) return;
    const { recorder, timeline } = this.#options;
    const isCut = this.#cuts.has(`${one} ${other}`) || this.#cuts.has(`${other} ${one}`);
    recorder?.setCut({ from, to }, isCut, timeline.nowNs() / 1000);
  }

  #note({ dest, body }: Message, sender: string): void {
    this.#count++;
    const link = this.#linkOf(sender, dest);
    if (this.#journal.length >= MAX_JOURNAL && link !== 'clients') return;
    this.#journal.push({
      n: this.#count,
      time: this.#options.timeline.nowNs(),
      link,
      connection: 1,
      from: sender,
      to: dest,
      message: typeName(body),
      body,
    });
  }
}

const typeName = ({ type }: Message['body']): string =>
  typeof type === 'string' ? type : excerpt(type);

/** Without logarithms, whose last digits differ between machines, an exponential delay is a sum of coin tosses. */
function delayOf({ mean, distribution }: Latency, prng: Prng): number {
  if (mean === 0 || distribution === 'constant') return mean;
  if (distribution === 'uniform') return prng.int(0, mean * 2000) / 1000;
  const STEPS = 16;
  let steps = 0;
  while (steps < 20 * STEPS && !prng.chance(Math.round(1000 / (STEPS + 1)))) steps++;
  return (steps * mean) / STEPS;
}
