/**
 * Explains in words why a few transactions have no order. Certain dependencies come first. If one of two
 * writers of a key cannot have been first, the other one was. In the end the dependencies form a cycle.
 */
import type { History } from '../history/columns.ts';
import { isRead, isSameKey, type Micro, showKey, showMicro } from './input.ts';
import { isAtLeast } from './levels.ts';
import { isOrdered, type Rules } from './rules.ts';
import {
  BEGINNING,
  beginningOf,
  type Read,
  type Recovered,
  range,
  type Version,
} from './versions.ts';

export interface Explanation {
  /** The steps that matter of each transaction. */
  readonly members: readonly string[];
  readonly sentences: readonly string[];
  /**
   * How often on the cycle a transaction missed a write of another one; 1 if only a reason has such a miss.
   */
  readonly misses: number;
}

interface Link {
  readonly from: number;
  readonly to: number;
  /** Empty between the start and the commit of one transaction. */
  readonly why: string;
  readonly isMiss: boolean;
  /** The cycle that the opposite order would create, if that is the reason for this link. */
  readonly otherwise?: readonly Link[];
}

export function explain(history: History, core: Recovered, rules: Rules): Explanation {
  return new Story(history, core, rules).explain();
}

class Story {
  readonly #history: History;
  readonly #core: Recovered;
  readonly #rules: Rules;
  readonly #nodes: readonly number[];
  readonly #versions: readonly Version[];
  #links: Link[] = [];

  constructor(history: History, core: Recovered, rules: Rules) {
    this.#history = history;
    this.#core = core;
    this.#rules = rules;
    this.#nodes = range(0, core.count);
    this.#versions = range(0, core.versionCount);
  }

  explain(): Explanation {
    const members = this.#nodes.map((node) => this.#showTransaction(node));
    this.#addCertain();
    const cycle = this.#findCycle();
    if (cycle === undefined) {
      const end = `no order of these ${members.length} transactions explains all that they read`;
      return { members, sentences: [end], misses: 1 };
    }
    const steps: string[] = [];
    const explained = new Set<string>();
    let hasMiss = false;
    const explainLink = ({ why, otherwise }: Link): void => {
      if (why === '' || explained.has(why)) return;
      explained.add(why);
      const [assumed, ...path] = otherwise ?? [];
      const others = path.filter((link) => link.why !== '');
      for (const link of others) if (link.otherwise !== undefined) explainLink(link);
      hasMiss ||= others.some((link) => link.isMiss) || assumed?.isMiss === true;
      const reasons = others.map((link) => link.why).join(', and ');
      if (assumed === undefined) steps.push(why);
      else if (!assumed.isMiss) steps.push(`${why}, because ${reasons}`);
      else steps.push(`${why}: otherwise ${assumed.why}, although ${reasons}`);
    };
    for (const link of cycle) explainLink(link);
    const first = this.#nameOf(cycle[0]?.from as number);
    return {
      members,
      sentences: [...steps, `so ${first} would have to come before itself`],
      misses: cycle.filter(({ isMiss }) => isMiss).length || Number(hasMiss),
    };
  }

  #start = (transaction: number): number => 2 * transaction;

  /** The same node as the start if transactions take effect at one moment. */
  #commit = (transaction: number): number =>
    this.#rules.level === 'snapshot-isolation' ? 2 * transaction + 1 : 2 * transaction;

  #nameOf = (node: number): string => `T${(node >> 1) + 1}`;

  #add(from: number, to: number, why: string, isMiss = false): void {
    this.#links.push({ from, to, why, isMiss });
  }

  #addCertain(): void {
    const core = this.#core;
    for (const node of this.#nodes) {
      const reads = isAtLeast(this.#rules.level, 'read-committed') ? core.readsOf(node) : [];
      const name = `T${node + 1}`;
      if (this.#start(node) !== this.#commit(node))
        this.#add(this.#start(node), this.#commit(node), '');
      for (const read of reads) {
        const seen = core.sourceOf(read);
        const writer = seen === undefined ? BEGINNING : core.writerOf(seen);
        if (writer === BEGINNING) continue;
        const why = `${name} ${this.#showRead(node, read)}, which T${writer + 1} wrote`;
        this.#add(this.#commit(writer), this.#start(node), why);
      }
      for (const other of this.#nodes) {
        if (!isOrdered(this.#history, core.rowOf(other), core.rowOf(node), this.#rules.order))
          continue;
        const where = this.#rules.order === 'session' ? ' in the same session' : '';
        this.#add(
          this.#commit(other),
          this.#start(node),
          `T${other + 1} had ended before ${name} began${where}`,
        );
      }
      if (this.#rules.level === 'read-atomic') this.#addWhole(node, reads);
    }
    for (const a of [...range(0, core.keys.length).map(beginningOf), ...this.#versions]) {
      for (const b of this.#versions) {
        if (this.#core.keyOf(a) === this.#core.keyOf(b) && this.#core.isKnownBefore(a, b))
          this.#links.push(...this.#precede(a, b));
      }
    }
  }

  /** A transaction sees all writes of another one if it saw one of them, or if the other one had ended. */
  #addWhole(node: number, reads: readonly Read[]): void {
    for (const read of reads) {
      const seen = this.#core.sourceOf(read);
      if (seen === undefined) continue;
      for (const newer of this.#versions) {
        const isSeen = this.#links.some(
          ({ from, to }) =>
            from === this.#commit(this.#core.writerOf(newer)) && to === this.#start(node),
        );
        if (this.#core.keyOf(newer) !== this.#core.keyOf(seen) || newer === seen || !isSeen)
          continue;
        const what = `T${node + 1} ${this.#showRead(node, read)}`;
        const writer = `T${this.#core.writerOf(newer) + 1}`;
        if (this.#core.writerOf(seen) === BEGINNING) {
          this.#add(
            this.#start(node),
            this.#commit(this.#core.writerOf(newer)),
            `${what} and missed what ${writer} wrote`,
            true,
          );
        } else {
          const why = `${what} though it comes after ${writer}, so that ${writer} wrote ${this.#key(this.#core.keyOf(seen))} before T${this.#core.writerOf(seen) + 1}`;
          this.#add(
            this.#commit(this.#core.writerOf(newer)),
            this.#start(this.#core.writerOf(seen)),
            why,
            true,
          );
        }
      }
    }
  }

  /** Adds the links that follow if one version of a key comes before another one. */
  #precede(a: Version, b: Version, otherwise?: readonly Link[]): Link[] {
    const links: Link[] = [];
    const because = otherwise === undefined ? {} : { otherwise };
    const [from, to] = [this.#core.writerOf(a), this.#core.writerOf(b)];
    const order = `T${from + 1} wrote ${this.#key(this.#core.keyOf(a))} before T${to + 1}`;
    if (from !== BEGINNING) {
      links.push({
        from: this.#commit(from),
        to: this.#start(to),
        why: order,
        isMiss: false,
        ...because,
      });
    }
    if (!isAtLeast(this.#rules.level, 'snapshot-isolation')) return links;
    for (const reader of this.#nodes) {
      const read = this.#core.readsOf(reader).find((one) => this.#core.sourceOf(one) === a);
      if (read === undefined || reader === to) continue;
      const why = `T${reader + 1} ${this.#showRead(reader, read)} and missed what T${to + 1} wrote`;
      links.push({
        from: this.#start(reader),
        to: this.#commit(to),
        why: from === BEGINNING ? why : `${why} after T${from + 1}`,
        isMiss: true,
        ...because,
      });
    }
    return links;
  }

  #findCycle(): readonly Link[] | undefined {
    const open = this.#versions.flatMap((a, at) =>
      this.#versions.slice(at + 1).flatMap((b) => {
        const isOpen =
          this.#core.keyOf(a) === this.#core.keyOf(b) &&
          !this.#core.isKnownBefore(a, b) &&
          !this.#core.isKnownBefore(b, a);
        return isOpen ? [[a, b] as const, [b, a] as const] : [];
      }),
    );
    for (;;) {
      const cycle = shortestCycle(this.#links);
      if (cycle !== undefined) return cycle;
      const isNew =
        open.some(([a, b]) => this.#refute(a, b, false)) ||
        open.some(([a, b]) => this.#refute(a, b, true));
      if (!isNew) return undefined;
    }
  }

  /** If the opposite order closes a cycle, adds that `b` comes before `a`. Returns true if that is new. */
  #refute(a: Version, b: Version, isMiss: boolean): boolean {
    const found = this.#precede(a, b)
      .filter((link) => link.isMiss === isMiss)
      .map((link) => cycleThrough(link, this.#links))
      .find((one) => one !== undefined);
    if (found === undefined) return false;
    const known = new Set(this.#links.map(({ why }) => why));
    const links = this.#precede(b, a, found).filter(({ why }) => !known.has(why));
    this.#links.push(...links);
    return links.length > 0;
  }

  #key(key: number): string {
    return showKey(this.#core.keys[key]);
  }

  #showRead(node: number, read: Read): string {
    return shorten(showMicro(this.#micros(node)[this.#core.microOf(read)] as Micro));
  }

  #micros(node: number): readonly Micro[] {
    return this.#core.microsOf(this.#core.rowOf(node));
  }

  #isOn = ([, name]: Micro, key: number): boolean => isSameKey(name, this.#core.keys[key]);

  #showTransaction(node: number): string {
    const reads = this.#core.readsOf(node).map((read) => this.#core.keyOfRead(read));
    const writes = this.#core.writesOf(node).map((version) => this.#core.keyOf(version));
    // A transaction's own writes explain what it reads afterwards.
    const keysOf = (micro: Micro): readonly number[] =>
      isRead(micro) ? reads : [...writes, ...reads];
    return this.#micros(node)
      .filter((micro) => keysOf(micro).some((key) => this.#isOn(micro, key)))
      .map((micro) => shorten(showMicro(micro)))
      .join(', ');
  }
}

const LONGEST = 80;

/** Shortens a long list: its end is the important part. */
const shorten = (text: string): string =>
  text.length <= LONGEST ? text : `${text.slice(0, LONGEST / 4)} … ${text.slice(-LONGEST / 2)}`;

function shortestCycle(links: readonly Link[]): readonly Link[] | undefined {
  let best: readonly Link[] | undefined;
  for (const link of links) {
    const cycle = cycleThrough(link, links);
    if (cycle !== undefined && (best === undefined || cycle.length < best.length)) best = cycle;
  }
  return best;
}

/** The link, and a shortest path back to its start. */
function cycleThrough(first: Link, links: readonly Link[]): readonly Link[] | undefined {
  const cameBy = new Map<number, Link>([[first.to, first]]);
  for (const node of cameBy.keys()) {
    if (node === first.from) {
      const cycle: Link[] = [];
      let link = cameBy.get(node) as Link;
      for (; link !== first; link = cameBy.get(link.from) as Link) cycle.unshift(link);
      return [first, ...cycle];
    }
    for (const link of links)
      if (link.from === node && !cameBy.has(link.to)) cameBy.set(link.to, link);
  }
  return undefined;
}
