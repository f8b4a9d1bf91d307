/** Decides which connections a `reset` or a `lose-reply` breaks. The simulated network and the proxies share this rule. */
import type { Prng } from '../../base/prng.ts';

export interface BreakOrder {
  readonly how: 'reset' | 'lose-reply';
  /** The chance of each message. Below 100, the later messages of a dialogue also get their turn. */
  readonly percent: number;
}

/**
 * Of the connections that are opened during the fault, only one breaks in this time. So a retry mostly gets through. Each kind
 * of write has its own turns, so that a frequent one does not shield the others.
 */
export const BREAK_EVERY_MS = 250;

/** After a write has lost its reply, so many per mille of the reads can lose theirs: a view can hide a write. */
const READS_PER_MILLE = 50;

export class Breaks {
  /** One text for each connection that has ended by this fault. It names the lost message, if that is known. */
  readonly broken: string[] = [];
  /** While this is true, a link that reads its protocol loses mostly the replies to writes. */
  prefersWrites = true;
  readonly order: BreakOrder;
  readonly #prng: Prng;
  readonly #older = new WeakSet<object>();
  readonly #lastMs = new Map<string, number>();

  constructor(order: BreakOrder, prng: Prng) {
    this.order = order;
    this.#prng = prng;
  }

  /** Call it for each connection that is open when the fault begins. Returns true if that has to be reset now. */
  meets(connection: object, nowMs: number): boolean {
    this.#older.add(connection);
    if (this.order.how !== 'reset') return false;
    this.#lastMs.set('', nowMs);
    return true;
  }

  /** Returns true if a message that is known as no reply to a write has to pass. */
  sparesRead(): boolean {
    if (this.order.how !== 'lose-reply' || !this.prefersWrites) return false;
    return this.broken.length === 0 || !this.#prng.chance(READS_PER_MILLE);
  }

  /** Returns true if the connection has to be reset in the place of a message. A reply comes from the end that accepted. */
  takes(connection: object, isReply: boolean, nowMs: number, write = ''): boolean {
    const { how, percent } = this.order;
    if (how === 'lose-reply' && !isReply) return false;
    const kind = how === 'lose-reply' ? write : '';
    const dueMs = (this.#lastMs.get(kind) ?? -Infinity) + BREAK_EVERY_MS;
    if (!this.#older.has(connection) && nowMs < dueMs) return false;
    if (!this.#prng.chance(10 * percent)) return false;
    this.#lastMs.set(kind, nowMs);
    return true;
  }
}

/** The two groups of a node's connections. A busy one must not use up the turns of the other. */
export type Side = 'clients' | 'peers';

export interface NodeBreaks extends BreakOrder {
  readonly sides: readonly Side[];
}

/** The breaks of each node, in a world that has its connections as objects. */
export class BreaksByNode {
  readonly #open = new Map<number, readonly Breaks[]>();
  readonly #prngOf: (label: string) => Prng;
  readonly #attach: (node: number, side: Side, breaks: Breaks) => () => void;
  readonly #ends = new WeakMap<Breaks, () => void>();
  #count = 0;

  /** `attach` applies the breaks to one side of a node, and returns the function that ends them. */
  constructor(
    prngOf: (label: string) => Prng,
    attach: (node: number, side: Side, breaks: Breaks) => () => void,
  ) {
    this.#prngOf = prngOf;
    this.#attach = attach;
  }

  set(node: number, order: NodeBreaks | undefined): void {
    for (const breaks of this.#open.get(node) ?? []) this.#ends.get(breaks)?.();
    const begun = order?.sides.map((side) => {
      const breaks = new Breaks(order, this.#prngOf(`breaks/${node}/${side}/${++this.#count}`));
      this.#ends.set(breaks, this.#attach(node, side, breaks));
      return breaks;
    });
    this.#open.set(node, begun ?? []);
  }

  hasBroken(node: number): boolean {
    return this.#open.get(node)?.some(({ broken }) => broken.length > 0) === true;
  }
}
