/**
 * Searches for an order of the transactions that explains all their reads, as the isolation level requires.
 *
 * A transaction is one node, or two if its reads and its writes may be apart (snapshot isolation): its start, when it
 * takes its snapshot, and its commit. Certain dependencies are edges. An open question, such as which of two writers
 * came first, becomes a variable only when the current order breaks a rule there. So the search decides only the
 * questions that matter.
 */

import { type History, NEVER, Outcome } from '../history/columns.ts';
import { IntList } from '../history/int-list.ts';
import { PackedLists } from '../history/packed-lists.ts';
import { Values } from '../history/values.ts';
import { type Meter, SearchStopped } from '../linearizability/budget.ts';
import { AcyclicSearch, type Literal, not, TRUE } from './acyclic-search.ts';
import { Edges } from './edges.ts';
import { isAtLeast, type TransactionOrder } from './levels.ts';
import { isOrdered, type Rules } from './rules.ts';
import {
  BEGINNING,
  ByVersion,
  beginningOf,
  type Read,
  type Recovered,
  UNPLACED,
  type Version,
} from './versions.ts';

export type Ordering =
  /** Starts (`2 * transaction`) and commits (`2 * transaction + 1`). */
  | { readonly isPossible: true; readonly events: Int32Array }
  /** The transactions on the cycles that ruled out every order. */
  | { readonly isPossible: false; readonly among: readonly number[] };

export function findOrder(
  history: History,
  recovered: Recovered,
  rules: Rules,
  meter: Meter,
  assumption?: Assumption,
): Ordering {
  return new Search(history, recovered, rules, meter, assumption).run();
}

/** Assumes that transactions respect an order that the rules do not require. This saves most of the search. */
export interface Assumption {
  readonly order: TransactionOrder;
  /** Transactions that may break the assumption. */
  readonly except: ReadonlySet<number>;
}

const none: ReadonlySet<number> = new Set();

/** In the list of work, it stands for the next function. */
const OTHER = -1;

/** Number of versions to process before the clock is checked again. */
const WORK_BETWEEN_LOOKS = 100_000;

class Search {
  readonly #facts: Recovered;
  readonly #seesCommitted: boolean;
  readonly #isSplit: boolean;
  readonly #isAtomic: boolean;
  readonly #seesLatest: boolean;
  readonly #search: AcyclicSearch;
  readonly #certain = new Edges();
  /** A cycle of certain dependencies that contradict each other; empty if there is none. */
  readonly #cycle: readonly number[];
  readonly #history: History;
  readonly #rules: Rules;
  readonly #meter: Meter;
  #work = 0;

  /** Numbers for pairs of writers, and the literal of each pair. */
  readonly #pairs = new PackedLists(new Values());
  readonly #pairLiterals = new IntList();
  readonly #choices = new Map<Read, readonly Literal[]>();
  /** Edges between two writers that a third transaction's reads caused. */
  readonly #caused: (readonly [from: number, to: number, reader: number])[] = [];
  // For the current order: the latest version of each key, and the version that came after each version.
  readonly #latest: Int32Array;
  readonly #next: ByVersion;
  /** What the current order breaks, in the order of discovery. A missed version is three items; anything else is OTHER. */
  readonly #todo = new IntList();
  #otherTodo: (() => void)[] = [];

  constructor(
    history: History,
    recovered: Recovered,
    rules: Rules,
    meter: Meter,
    assumption: Assumption | undefined,
  ) {
    this.#history = history;
    this.#rules = rules;
    this.#meter = meter;
    this.#facts = recovered;
    this.#latest = new Int32Array(recovered.keys.length);
    this.#next = new ByVersion(recovered);
    this.#seesCommitted = isAtLeast(rules.level, 'read-committed');
    this.#isSplit = rules.level === 'snapshot-isolation';
    this.#isAtomic = isAtLeast(rules.level, 'read-atomic');
    this.#seesLatest = isAtLeast(rules.level, 'snapshot-isolation');
    const priorities = this.#addCertain();
    this.#addOrder(rules.order, none, priorities);
    if (assumption !== undefined) this.#addOrder(assumption.order, assumption.except, priorities);
    const sorted = this.#certain.sort(priorities.view());
    this.#cycle = sorted.cycle;
    this.#search = new AcyclicSearch(sorted, meter);
  }

  run(): Ordering {
    const count = this.#start(this.#facts.count);
    const isPossible = this.#cycle.length === 0 && this.#search.solve(() => this.#refine());
    if (isPossible) {
      const events = new Int32Array(2 * this.#facts.count);
      let at = 0;
      for (const node of this.#search.order) {
        if (node >= count) continue;
        if (!this.#isSplit) events[at++] = 2 * node;
        events[at++] = this.#isSplit ? node : 2 * node + 1;
      }
      return { isPossible, events };
    }
    const among = new Set<number>();
    const { touched } = this.#search;
    for (const node of [...this.#cycle, ...touched]) {
      if (node < count) among.add(this.#isSplit ? node >> 1 : node);
    }
    for (const [from, to, reader] of this.#caused) {
      if (touched.has(from) && touched.has(to)) among.add(reader);
    }
    return { isPossible, among: [...among].sort((a, b) => a - b) };
  }

  /** The steps of the search do not measure its time: one step may look at all versions of all reads. */
  #worked(versions: number): void {
    this.#work += versions;
    if (this.#work < WORK_BETWEEN_LOOKS) return;
    this.#work = 0;
    if (this.#search.sizeBytes > this.#meter.maxBytes) throw new SearchStopped('bytes');
    this.#meter.look();
  }

  #writerOf(version: Version): number {
    return this.#facts.writerOf(version);
  }

  #start(transaction: number): number {
    return this.#isSplit ? 2 * transaction : transaction;
  }

  #commit(transaction: number): number {
    return this.#isSplit ? 2 * transaction + 1 : transaction;
  }

  /** Adds the certain dependencies. Returns the moment at which each node was recorded. */
  #addCertain(): IntList {
    const { start, end } = this.#history;
    const facts = this.#facts;
    for (let version = 0; version < facts.versionCount; version++) {
      const before = facts.previousOf(version);
      if (facts.placeOf(version) !== UNPLACED) this.#next.set(before, version);
      if (facts.writerOf(before) === BEGINNING) continue;
      this.#certain.add(this.#commit(facts.writerOf(before)), this.#start(facts.writerOf(version)));
    }
    const recordedAt = new IntList();
    for (let node = 0; node < facts.count; node++) {
      if (this.#isSplit) {
        recordedAt.push(start[facts.rowOf(node)] as number);
        this.#certain.add(this.#start(node), this.#commit(node));
      }
      recordedAt.push(end[facts.rowOf(node)] as number);
      if (!this.#seesCommitted) continue;
      for (const read of facts.readsOf(node)) {
        const seen = facts.sourceOf(read);
        if (seen === undefined) continue;
        const writer = facts.writerOf(seen);
        if (writer !== BEGINNING) this.#certain.add(this.#commit(writer), this.#start(node));
        const next = this.#seesLatest ? this.#next.get(seen) : undefined;
        if (next === undefined || facts.writerOf(next) === node) continue;
        this.#certain.add(this.#start(node), this.#commit(facts.writerOf(next)));
      }
    }
    return recordedAt;
  }

  #addOrder(order: TransactionOrder, except: ReadonlySet<number>, recordedAt: IntList): void {
    if (order === 'session') this.#addSessions(except);
    if (order === 'real-time') this.#addRealTime(except, recordedAt);
  }

  /** A transaction comes after the last one of its session that got an answer. */
  #addSessions(except: ReadonlySet<number>): void {
    const { process, outcome } = this.#history;
    const last = new Map<number, number>();
    for (let node = 0; node < this.#facts.count; node++) {
      const row = this.#facts.rowOf(node);
      if (except.has(node)) continue;
      const session = process[row] as number;
      const before = last.get(session);
      if (before !== undefined) this.#certain.add(this.#commit(before), this.#start(node));
      if (outcome[row] === Outcome.ok) last.set(session, node);
    }
  }

  /**
   * A transaction that had ended comes before one that began later. This would need an edge for nearly every
   * pair. Instead, ends have edges into a chain of extra nodes, and the chain has edges to beginnings.
   */
  #addRealTime(except: ReadonlySet<number>, recordedAt: IntList): void {
    const { start, end, eventCount } = this.#history;
    const events = new Int32Array(eventCount).fill(-1);
    for (let node = 0; node < this.#facts.count; node++) {
      const row = this.#facts.rowOf(node);
      if (except.has(node)) continue;
      events[start[row] as number] = 2 * node;
      if (end[row] !== NEVER) events[end[row] as number] = 2 * node + 1;
    }
    let link: number | undefined;
    let isOpen = false;
    for (let rank = 0; rank < eventCount; rank++) {
      const event = events[rank] as number;
      if (event === -1) continue;
      if (event % 2 === 0) {
        if (link !== undefined) this.#certain.add(link, this.#start(event / 2));
        isOpen = false;
        continue;
      }
      if (!isOpen) {
        const before = link;
        link = recordedAt.push(rank);
        if (before !== undefined) this.#certain.add(before, link);
        isOpen = true;
      }
      recordedAt.set(link as number, rank);
      this.#certain.add(this.#commit((event - 1) / 2), link as number);
    }
  }

  /** Checks the current order, and creates variables where it breaks a rule. */
  #refine(): boolean {
    this.#todo.length = 0;
    this.#otherTodo = [];
    const facts = this.#facts;
    for (let key = 0; key < this.#latest.length; key++) this.#latest[key] = beginningOf(key);
    this.#next.clear();
    const count = this.#start(facts.count);
    for (const node of this.#search.order) {
      if (node >= count) continue;
      const isStart = !this.#isSplit || node % 2 === 0;
      const transaction = this.#isSplit ? node >> 1 : node;
      if (isStart && this.#seesCommitted) {
        for (const read of facts.readsOf(transaction)) this.#checkRead(transaction, read);
      }
      if (isStart && this.#isSplit) continue;
      for (const version of facts.writesOf(transaction)) this.#checkWrite(transaction, version);
    }
    if (this.#todo.length === 0) return false;
    this.#search.restart();
    const todo = this.#todo;
    const others = this.#otherTodo.values();
    for (let at = 0; at < todo.length;) {
      const reader = todo.at(at++);
      if (reader === OTHER) others.next().value?.();
      else this.#addMiss(reader, todo.at(at++), todo.at(at++));
    }
    return true;
  }

  #later(add: () => void): void {
    this.#todo.push(OTHER);
    this.#otherTodo.push(add);
  }

  #checkWrite(transaction: number, version: Version): void {
    const key = this.#facts.keyOf(version);
    const before = this.#latest[key] as Version;
    this.#next.set(before, version);
    this.#latest[key] = version;
    if (!this.#isSplit || this.#writerOf(before) === BEGINNING) return;
    const { position } = this.#search;
    const wasOver =
      (position[this.#commit(this.#writerOf(before))] as number) <
      (position[this.#start(transaction)] as number);
    if (!wasOver) this.#later(() => this.#pair(before, version));
  }

  #checkRead(reader: number, read: Read): void {
    const seen = this.#seenBy(reader, read);
    if (seen === undefined) {
      this.#later(() => this.#choose(reader, read));
      return;
    }
    if (!this.#isAtomic) return;
    const next = this.#next.get(seen);
    if (next === undefined) return;
    if (!this.#seesLatest) {
      this.#checkWhole(reader, read, seen);
      return;
    }
    // This is the usual case, and a function for each would take much memory.
    this.#todo.push(reader);
    this.#todo.push(read);
    this.#todo.push(seen);
  }

  /** Either the next version came before the one that was read, or the reader came before the next version. */
  #addMiss(reader: number, read: Read, seen: Version): void {
    const next = this.#next.get(seen) as Version;
    const isSeen = this.#isSeen(reader, read, seen);
    const [from, to] = [this.#start(reader), this.#commit(this.#writerOf(next))];
    if (isSeen !== undefined) this.#imply([isSeen, this.#pair(seen, next)], from, to);
  }

  /**
   * If a read sees a transaction, it sees all its writes. So that transaction wrote nothing newer than the
   * value read.
   */
  #checkWhole(reader: number, read: Read, seen: Version): void {
    const reads = this.#facts.readsOf(reader);
    for (let newer = this.#next.get(seen); newer !== undefined; newer = this.#next.get(newer)) {
      const writer = this.#writerOf(newer);
      const others = reads.map((other) => [other, this.#seenBy(reader, other)] as const);
      const by = isOrdered(
        this.#history,
        this.#facts.rowOf(writer),
        this.#facts.rowOf(reader),
        this.#rules.order,
      )
        ? ([read, seen] as const)
        : others.find(([, version]) => version !== undefined && this.#writerOf(version) === writer);
      if (by?.[1] === undefined) continue;
      const [other, otherSeen] = by as readonly [Read, Version];
      const [from, to] =
        this.#writerOf(seen) === BEGINNING
          ? [this.#start(reader), this.#commit(writer)]
          : [this.#commit(writer), this.#start(this.#writerOf(seen))];
      this.#later(() => {
        const isSeen = this.#isSeen(reader, read, seen);
        const isOtherSeen = this.#isSeen(reader, other, otherSeen);
        if (isSeen !== undefined && isOtherSeen !== undefined) {
          this.#caused.push([from, to, reader]);
          this.#imply([isSeen, isOtherSeen], from, to);
        }
      });
    }
  }

  /** Adds an edge that exists while all of the literals are true. */
  #imply(literals: readonly Literal[], from: number, to: number): void {
    const open = literals.filter((literal) => literal !== TRUE);
    if (open.length < 2) {
      this.#search.addEdge(open[0] ?? TRUE, from, to);
      return;
    }
    const literal = this.#search.variable(from, to);
    this.#search.addEdge(literal, from, to);
    this.#search.addClause([...open.map(not), literal]);
  }

  /**
   * Undefined if the read could have seen several versions and had no variables for that yet. They are
   * created now.
   */
  #isSeen(reader: number, read: Read, version: Version): Literal | undefined {
    const sources = this.#facts.sourcesOf(read);
    if (sources.length === 1) return TRUE;
    const literal = this.#choices.get(read)?.[sources.indexOf(version)];
    if (literal === undefined) this.#choose(reader, read);
    return literal;
  }

  /** The version that a read sees in the current order; undefined if there is none. */
  #seenBy(reader: number, read: Read): Version | undefined {
    const certain = this.#facts.sourceOf(read);
    if (certain !== undefined) return certain;
    const sources = this.#facts.sourcesOf(read);
    this.#worked(sources.length);
    const { position } = this.#search;
    const now = position[this.#start(reader)] as number;
    const choice = this.#choices.get(read);
    let found: Version | undefined;
    let foundAt = -2;
    for (const [index, version] of sources.entries()) {
      const at =
        this.#writerOf(version) === BEGINNING
          ? -1
          : (position[this.#commit(this.#writerOf(version))] as number);
      if (at >= now || at <= foundAt) continue;
      if (choice !== undefined && !this.#search.isTrue(choice[index] as Literal)) continue;
      found = version;
      foundAt = at;
    }
    return found;
  }

  #choose(reader: number, read: Read): void {
    if (this.#choices.has(read)) return;
    const sources = this.#facts.sourcesOf(read);
    this.#worked(sources.length);
    const literals = sources.map((version) => {
      const writer = this.#writerOf(version);
      if (writer === BEGINNING) return this.#search.variable(0, 0);
      const [from, to] = [this.#commit(writer), this.#start(reader)];
      const literal = this.#search.variable(from, to);
      this.#search.addEdge(literal, from, to);
      return literal;
    });
    this.#search.addClause(literals);
    this.#choices.set(read, literals);
  }

  /** Requires that one version comes before another one of the same key. */
  #pair(a: Version, b: Version): Literal {
    if (this.#facts.isKnownBefore(a, b)) return TRUE;
    if (this.#facts.isKnownBefore(b, a)) return not(TRUE);
    const [one, other] = [this.#writerOf(a), this.#writerOf(b)];
    if (one > other) return not(this.#pair(b, a));
    const pair = this.#pairs.numberOf([one, other]);
    if (pair < this.#pairLiterals.length) return this.#pairLiterals.at(pair);
    const literal = this.#search.variable(this.#commit(one), this.#commit(other));
    this.#pairLiterals.push(literal);
    this.#search.addEdge(literal, this.#commit(one), this.#start(other));
    this.#search.addEdge(not(literal), this.#commit(other), this.#start(one));
    return literal;
  }
}
