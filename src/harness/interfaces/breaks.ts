/** Decides what a fault does to each connection and each message. The simulated network and the proxies share this rule. */
import type { Prng } from '../../base/prng.ts';

export interface BreakOrder {
  /**
   * - `reset`, `close`: both ends get a reset, or an orderly close.
   * - `lose-reply`: a reset takes the place of a reply.
   * - `truncate`: only the beginning of a message arrives, and then a reset or a close.
   * - `fragment`: messages arrive in small pieces.
   * - `half-open`: the connections that are open now lose all bytes, and are reset at the heal. New ones work.
   * - `late-reply`: a reply waits until the caller has given up, and sends its next request.
   * - `blackhole`: a connection loses all bytes for good. Only the end that accepted it gets a reset.
   */
  readonly how:
    | ('reset' | 'lose-reply' | 'close' | 'truncate' | 'fragment')
    | ('half-open' | 'late-reply' | 'blackhole');
  /** The chance of each message. Below 100, the later messages of a dialogue also get their turn. */
  readonly percent: number;
  /**
   * A message of a new connection, counted from 1 in both directions. For `blackhole` it is the first that is lost. For `reset` it
   * is the last that arrives, so that the answer to it meets a connection that has ended.
   */
  readonly message?: number | undefined;
}

/** Up to this message a `blackhole` aims at the handshake, so it resets the open connections. Otherwise these go silent at once. */
const HANDSHAKE_MESSAGES = 4;
/** A request that follows sooner belongs to a pipeline or to another caller, so it does not show that a caller has given up. */
const GIVE_UP_MS = 240;

/**
 * Of the connections that are opened during the fault, only one breaks in this time. So a retry mostly gets through. Each kind
 * of write has its own turns, so that a frequent one does not shield the others.
 */
export const BREAK_EVERY_MS = 250;

/**
 * On a fast link a call is seldom under way. So a `reset` that aims at the next handshake leaves so many per mille of the open
 * connections alone until their next message.
 */
const IN_CALL_PER_MILLE = 500;

/** After a write has lost its reply, so many per mille of the reads can lose theirs: a view can hide a write. */
const READS_PER_MILLE = 50;
/** A client sends the next request only after a reply, so `truncate` spares most requests. */
const REQUESTS_PER_MILLE = 200;
/** If no write comes for so long, the reply to any request can be lost. */
const WRITE_WITHIN_MS = 3000;
const MAX_PIECES = 12;
/** The time between two pieces, so that the receiver reads them one by one. */
export const PIECE_MS = 2;

const ENDING: readonly BreakOrder['how'][] = ['reset', 'lose-reply', 'close', 'truncate'];

/** A write to a service. Writes of one `kind` differ only in their values. */
export interface Write {
  readonly text: string;
  readonly kind: string;
  /** Its reply suggests that it has changed nothing, as that of an UPDATE without rows does. */
  readonly isEmpty: boolean;
}

/** The first write that a chunk acknowledges, or false if there is none. Undefined if the protocol is not known. */
export type AcknowledgedWrite = Write | false | undefined;

/** How a fault ends a connection. */
export interface Severance {
  /** So many bytes of the present message still arrive. */
  readonly passedBytes: number;
  /** The ends get a FIN, and not a reset. */
  readonly isOrderly: boolean;
}

export class Breaks {
  /** One text for each connection that this fault has disturbed. It names the lost message, if that is known. */
  readonly broken: string[] = [];
  readonly order: BreakOrder;
  readonly #prng: Prng;
  readonly #older = new WeakSet<object>();
  /** These connections are reset at their next message. */
  readonly #doomed = new WeakSet<object>();
  readonly #disturbed = new WeakSet<object>();
  readonly #lastMs = new Map<string, number>();
  /** The connections whose replies wait, each with the time of its last request. */
  readonly #waitingMs = new WeakMap<object, number>();
  readonly #messages = new WeakMap<object, number>();
  #firstReadMs: number | undefined;
  /** While this is true, a link that reads its protocol loses mostly the replies to writes. */
  #prefersWrites = true;

  constructor(order: BreakOrder, prng: Prng) {
    this.order = order;
    this.#prng = prng;
  }

  /** Call it for each connection that is open when the fault begins. Returns true if that has to end now. */
  meets(connection: object, nowMs: number): boolean {
    this.#older.add(connection);
    if (this.order.how === 'blackhole') return (this.order.message ?? 1) <= HANDSHAKE_MESSAGES;
    if (this.order.how !== 'reset' && this.order.how !== 'close') return false;
    if (this.order.message === undefined) this.#lastMs.set('', nowMs);
    else if (this.#prng.chance(IN_CALL_PER_MILLE)) this.#doomed.add(connection);
    return !this.#doomed.has(connection);
  }

  /** Returns true if a message that is known as no reply to a write has to pass. */
  #sparesRead(nowMs: number): boolean {
    this.#firstReadMs ??= nowMs;
    if (this.broken.length === 0) this.#prefersWrites = nowMs < this.#firstReadMs + WRITE_WITHIN_MS;
    if (this.order.how !== 'lose-reply' || !this.#prefersWrites) return false;
    return this.broken.length === 0 || !this.#prng.chance(READS_PER_MILLE);
  }

  /** Returns true if the connection has to end in the place of a message. A reply comes from the end that accepted. */
  takes(connection: object, isReply: boolean, nowMs: number, write?: AcknowledgedWrite): boolean {
    const { how, percent, message } = this.order;
    if (how === 'reset' && message !== undefined)
      return this.#doomed.has(connection) || this.#isAimedAt(connection, nowMs);
    if (write === false && this.#sparesRead(nowMs)) return false;
    if (!ENDING.includes(how)) return false;
    if (how === 'lose-reply' && !isReply) return false;
    if (how === 'truncate' && !isReply && !this.#prng.chance(REQUESTS_PER_MILLE)) return false;
    const kind = how === 'lose-reply' && write ? write.kind : '';
    const dueMs = (this.#lastMs.get(kind) ?? -Infinity) + BREAK_EVERY_MS;
    if (!this.#older.has(connection) && nowMs < dueMs) return false;
    if (!this.#prng.chance(10 * percent)) return false;
    this.#lastMs.set(kind, nowMs);
    return true;
  }

  /** `sizeBytes`: of the message in whose place the connection ends, if there is one. */
  severance(sizeBytes = 0): Severance {
    const { how, message } = this.order;
    if (message !== undefined) return { passedBytes: sizeBytes, isOrderly: false };
    if (how !== 'truncate') return { passedBytes: 0, isOrderly: how === 'close' };
    const passedBytes = sizeBytes < 2 ? 0 : this.#prng.int(1, sizeBytes - 1);
    return { passedBytes, isOrderly: this.#prng.chance(500) };
  }

  /** True if nothing passes on this connection. The heal has to reset it. */
  silences(connection: object): boolean {
    return this.order.how === 'half-open' && this.#older.has(connection);
  }

  /** Call it for each message. Returns true if the connection is silent from this one on, also after the heal. */
  swallows(connection: object, nowMs: number): boolean {
    if (this.order.how !== 'blackhole') return false;
    if (!this.#older.has(connection) && !this.#isAimedAt(connection, nowMs)) return false;
    this.broken.push('');
    return true;
  }

  /** Counts a message of a new connection. Returns true if it is the one of the order, and another break is due. */
  #isAimedAt(connection: object, nowMs: number): boolean {
    const count = (this.#messages.get(connection) ?? 0) + 1;
    this.#messages.set(connection, count);
    if (count !== (this.order.message ?? 1)) return false;
    if (nowMs < (this.#lastMs.get('') ?? -Infinity) + BREAK_EVERY_MS) return false;
    this.#lastMs.set('', nowMs);
    return true;
  }

  /** Call it for each message. Returns true while the replies of the connection have to wait. The heal ends all such waits. */
  delaysReplies(connection: object, isReply: boolean, nowMs: number): boolean {
    if (this.order.how !== 'late-reply') return false;
    const lastMs = this.#waitingMs.get(connection);
    if (lastMs === undefined) {
      if (!isReply || !this.#prng.chance(10 * this.order.percent)) return false;
      this.disturb(connection);
    } else if (isReply) return true;
    else if (nowMs >= lastMs + GIVE_UP_MS) {
      this.#waitingMs.delete(connection);
      return false;
    }
    this.#waitingMs.set(connection, nowMs);
    return true;
  }

  /** The pieces in which a message arrives. Undefined if it stays whole. */
  piecesOf(connection: object, bytes: Uint8Array): readonly Uint8Array[] | undefined {
    if (this.order.how !== 'fragment' || bytes.length < 2) return undefined;
    this.disturb(connection);
    // Headers and terminators are at the ends of a message, so half of the cuts are near them.
    const draw = (): number => {
      const near = this.#prng.int(1, Math.min(8, bytes.length - 1));
      const anywhere = this.#prng.int(1, bytes.length - 1);
      return this.#prng.pick([near, bytes.length - near, anywhere, anywhere]);
    };
    const cuts = Array.from({ length: this.#prng.int(1, MAX_PIECES - 1) }, draw);
    const ends = [...new Set([...cuts, bytes.length])].sort((a, b) => a - b);
    return ends.map((end, index) => bytes.subarray(ends[index - 1] ?? 0, end));
  }

  /** Counts a connection that the fault has met. The resets of `blackhole` only prepare it. */
  disturb(connection: object, lost = ''): void {
    if (this.order.how === 'blackhole') return;
    if (!this.#disturbed.has(connection)) this.broken.push(lost);
    this.#disturbed.add(connection);
  }
}

/**
 * A part of a node's connections. A busy part must not use up the turns of another. For the server of a service, it is the id of a node
 * that calls the service.
 */
export type Side = 'clients' | 'peers' | number;

/** A connection from this node that a fault has disturbed. `request` has lost its reply, or is empty. */
export interface BrokenCall {
  readonly node: number;
  readonly request: string;
}

export interface NodeBreaks extends BreakOrder {
  readonly sides: readonly Side[];
}

/** Applies the breaks to one side of a node, and returns the function that ends them. */
export type Attach = (node: number, side: Side, breaks: Breaks) => () => void;

/** The breaks of each node, in a world that has its connections as objects. */
export class BreaksByNode {
  readonly #open = new Map<number, readonly { readonly side: Side; readonly breaks: Breaks }[]>();
  readonly #prngOf: (label: string) => Prng;
  readonly #attach: Attach;
  readonly #ends = new WeakMap<Breaks, () => void>();
  #count = 0;

  constructor(prngOf: (label: string) => Prng, attach: Attach) {
    this.#prngOf = prngOf;
    this.#attach = attach;
  }

  set(node: number, order: NodeBreaks | undefined): void {
    for (const { breaks } of this.#open.get(node) ?? []) this.#ends.get(breaks)?.();
    const begun = order?.sides.map((side) => {
      const breaks = new Breaks(order, this.#prngOf(`breaks/${node}/${side}/${++this.#count}`));
      this.#ends.set(breaks, this.#attach(node, side, breaks));
      return { side, breaks };
    });
    this.#open.set(node, begun ?? []);
  }

  hasBroken(node: number): boolean {
    return this.#open.get(node)?.some(({ breaks }) => breaks.broken.length > 0) === true;
  }

  /** The result of the probe `connections`. */
  probe(node: number): {
    readonly probe: 'connections';
    readonly state: 'reset' | 'undisturbed';
    readonly broken: readonly BrokenCall[];
  } {
    const state = this.hasBroken(node) ? 'reset' : 'undisturbed';
    return { probe: 'connections', state, broken: this.#brokenCalls(node) };
  }

  /** For the server of a service: the first disturbed connection of each caller. */
  #brokenCalls(server: number): BrokenCall[] {
    return (this.#open.get(server) ?? []).flatMap(({ side, breaks: { broken, order } }) => {
      const [lost] = broken;
      if (lost === undefined || typeof side !== 'number') return [];
      return { node: side, request: order.how === 'lose-reply' ? lost : '' };
    });
  }
}
