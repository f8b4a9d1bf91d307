/**
 * Searches for truth values that satisfy all clauses and leave a graph without a cycle. Edges belong to
 * literals: the graph has an edge while its literal is true. The search learns a clause from every conflict
 * (CDCL). It keeps a topological order of the nodes up to date, so that an edge along that order costs
 * nothing.
 */
import { Chains } from '../history/chains.ts';
import { IntList } from '../history/int-list.ts';
import type { Meter } from '../linearizability/budget.ts';
import type { Sorted } from './edges.ts';
import { range } from './versions.ts';

/** `2 * variable` says that the variable is true, `2 * variable + 1` that it is false. */
export type Literal = number;

/** Always true: its edges are certain. */
export const TRUE: Literal = 0;
export const not = (literal: Literal): Literal => literal ^ 1;

type Clause = Literal[];

const NONE = -1;
/** After a conflict, so many of the last variables are decided again at once. */
const NEARBY = 100;
const BYTES_PER_EDGE = 32;
const BYTES_PER_VARIABLE = 400;

export class AcyclicSearch {
  /** Place of each node in the topological order, and the node at each place. */
  readonly position: Int32Array;
  readonly order: Int32Array;
  /** Nodes on the cycles that were found. */
  readonly touched = new Set<number>();

  readonly #meter: Meter;

  readonly #certain: Sorted;
  // The other edges that the graph has now, newest first for each node.
  readonly #first: Int32Array;
  readonly #edgeFrom = new IntList();
  readonly #edgeTo = new IntList();
  readonly #edgeNext = new IntList();
  readonly #edgeLiteral = new IntList();
  // Nodes that a search through the graph has visited, and the start and the literal of the edge that led to each.
  readonly #seen: Int32Array;
  readonly #cameFrom: Int32Array;
  readonly #cameBy: Int32Array;
  #round = 0;

  // By literal. Each edge is two items. Most literals are in no clause.
  readonly #edges = new Chains();
  readonly #watches = new Map<Literal, Clause[]>();
  // By variable.
  readonly #value: (boolean | undefined)[] = [];
  readonly #level = new IntList();
  readonly #reason: (Clause | undefined)[] = [];
  readonly #leansFrom = new IntList();
  readonly #leansTo = new IntList();

  readonly #trail = new IntList();
  // By level: the length of the trail and the number of edges where it began.
  readonly #levelTrail = new IntList();
  readonly #levelEdges = new IntList();
  #propagated = 0;
  /**
   * The open variables by their place in the order, so that those which depend on each other are decided together.
   * After a conflict the search goes on nearby, and returns to the earlier variables in the end. To decide them all
   * again after each conflict would take quadratic time.
   */
  #agenda: number[] = [];
  #cursor = 0;
  #isRefuted = false;

  /** `certain` has the edges that the graph always has. */
  constructor(certain: Sorted, meter: Meter) {
    const { order } = certain;
    this.#certain = certain;
    this.#meter = meter;
    this.order = order;
    this.position = new Int32Array(order.length);
    for (let at = 0; at < order.length; at++) this.position[order[at] as number] = at;
    this.#first = new Int32Array(order.length).fill(NONE);
    this.#seen = new Int32Array(order.length);
    this.#cameFrom = new Int32Array(order.length);
    this.#cameBy = new Int32Array(order.length);
    // The first variable is TRUE.
    this.#assign(this.variable(0, 0), undefined);
  }

  get sizeBytes(): number {
    return this.#edgeTo.length * BYTES_PER_EDGE + this.#value.length * BYTES_PER_VARIABLE;
  }

  /** Adds a variable. The search tries it as true first while `from` comes before `to` in the order. */
  variable(from: number, to: number): Literal {
    this.#value.push(undefined);
    this.#level.push(0);
    this.#reason.push(undefined);
    this.#leansFrom.push(from);
    return 2 * this.#leansTo.push(to);
  }

  /** Takes back all decisions. This is necessary before anything is added. */
  restart(): void {
    this.#backTo(0);
    this.#agenda = [];
  }

  addEdge(literal: Literal, from: number, to: number): void {
    if (this.#isRefuted) return;
    if (this.#valueOf(literal) === true) {
      if (this.#insert(literal, from, to) !== undefined) this.#isRefuted = true;
    }
    if (literal === TRUE) return;
    this.#edges.add(literal, from);
    this.#edges.add(literal, to);
  }

  addClause(literals: readonly Literal[]): void {
    const open = literals.filter((literal) => this.#valueOf(literal) !== false);
    if (open.some((literal) => this.#valueOf(literal) === true)) return;
    if (open.length === 0) this.#isRefuted = true;
    else if (open.length === 1) this.#assign(open[0] as Literal, undefined);
    else this.#watch(open);
  }

  /**
   * Returns true if there is an assignment. `refine` is called when all variables have a value. It adds
   * clauses for the rules that the order still breaks and returns true. It returns false if there is nothing
   * to add.
   */
  solve(refine: () => boolean): boolean {
    while (!this.#isRefuted) {
      this.#meter.tick(this.sizeBytes);
      const conflict = this.#propagate();
      if (conflict !== undefined) {
        if (this.#levelTrail.length === 0) return false;
        this.#learn(conflict);
      } else if (!this.#decide() && !refine()) {
        return true;
      }
    }
    return false;
  }

  isTrue(literal: Literal): boolean {
    return this.#valueOf(literal) === true;
  }

  #valueOf(literal: Literal): boolean | undefined {
    const value = this.#value[literal >> 1];
    return value === undefined ? undefined : value === ((literal & 1) === 0);
  }

  #decide(): boolean {
    if (this.#trail.length === this.#value.length) return false;
    if (this.#agenda.length === 0) this.#planDecisions();
    while (this.#value[this.#agenda[this.#cursor] as number] !== undefined) {
      this.#cursor = (this.#cursor + 1) % this.#agenda.length;
    }
    const variable = this.#agenda[this.#cursor] as number;
    this.#levelTrail.push(this.#trail.length);
    this.#levelEdges.push(this.#edgeTo.length);
    const from = this.position[this.#leansFrom.at(variable)] as number;
    const isTrue = from < (this.position[this.#leansTo.at(variable)] as number);
    this.#assign(isTrue ? 2 * variable : 2 * variable + 1, undefined);
    return true;
  }

  #planDecisions(): void {
    const places = this.#leansTo.view().map((node) => this.position[node] as number);
    this.#agenda = range(0, places.length)
      .filter((variable) => this.#value[variable] === undefined)
      .sort((a, b) => (places[a] as number) - (places[b] as number));
    this.#cursor = 0;
  }

  #assign(literal: Literal, reason: Clause | undefined): void {
    const variable = literal >> 1;
    this.#value[variable] = (literal & 1) === 0;
    this.#level.set(variable, this.#levelTrail.length);
    this.#reason[variable] = reason;
    this.#trail.push(literal);
  }

  #backTo(level: number): void {
    if (level >= this.#levelTrail.length) return;
    const trail = this.#levelTrail.at(level);
    const edges = this.#levelEdges.at(level);
    for (let at = trail; at < this.#trail.length; at++) {
      this.#value[this.#trail.at(at) >> 1] = undefined;
    }
    this.#trail.length = trail;
    this.#propagated = Math.min(this.#propagated, trail);
    for (let edge = this.#edgeTo.length - 1; edge >= edges; edge--) {
      this.#first[this.#edgeFrom.at(edge)] = this.#edgeNext.at(edge);
    }
    this.#edgeFrom.length = edges;
    this.#edgeTo.length = edges;
    this.#edgeNext.length = edges;
    this.#edgeLiteral.length = edges;
    this.#levelTrail.length = level;
    this.#levelEdges.length = level;
  }

  /** Derives the consequences of the true literals. Returns a clause that is violated, if there is one. */
  #propagate(): Clause | undefined {
    while (this.#propagated < this.#trail.length) {
      const literal = this.#trail.at(this.#propagated++);
      const edges = this.#edges.of(literal);
      for (let at = 0; at < edges.length; at += 2) {
        const conflict = this.#insert(literal, edges[at] as number, edges[at + 1] as number);
        if (conflict !== undefined) return conflict;
      }
      const conflict = this.#propagateClauses(not(literal));
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  /** The first two literals of a clause are watched; one of them has just become false. */
  #propagateClauses(lost: Literal): Clause | undefined {
    const watches = this.#watches.get(lost);
    if (watches === undefined) return undefined;
    let kept = 0;
    for (let at = 0; at < watches.length; at++) {
      const clause = watches[at] as Clause;
      if (clause[0] === lost) {
        clause[0] = clause[1] as Literal;
        clause[1] = lost;
      }
      const other = clause[0] as Literal;
      const place =
        this.#valueOf(other) === true
          ? NONE
          : clause.findIndex((literal, index) => index > 1 && this.#valueOf(literal) !== false);
      if (place !== NONE) {
        clause[1] = clause[place] as Literal;
        clause[place] = lost;
        this.#watchesOf(clause[1]).push(clause);
        continue;
      }
      watches[kept++] = clause;
      if (this.#valueOf(other) === true) continue;
      if (this.#valueOf(other) === undefined) {
        this.#assign(other, clause);
        continue;
      }
      while (++at < watches.length) watches[kept++] = watches[at] as Clause;
      watches.length = kept;
      return clause;
    }
    watches.length = kept;
    return undefined;
  }

  #watch(clause: Clause): void {
    this.#watchesOf(clause[0] as Literal).push(clause);
    this.#watchesOf(clause[1] as Literal).push(clause);
  }

  #watchesOf(literal: Literal): Clause[] {
    return this.#watches.getOrInsertComputed(literal, () => []);
  }

  /**
   * Learns the clause of the first unique implication point, and goes back to where it has a new consequence.
   */
  #learn(conflict: Clause): void {
    const now = this.#levelTrail.length;
    const seen = new Set<number>();
    const learned: Clause = [TRUE];
    let open = 0;
    let reason: Clause | undefined = conflict;
    let at = this.#trail.length;
    let point: Literal;
    do {
      for (const literal of reason ?? []) {
        const variable = literal >> 1;
        const level = this.#level.at(variable);
        if (seen.has(variable) || level === 0) continue;
        seen.add(variable);
        if (level === now) open++;
        else learned.push(literal);
      }
      do point = this.#trail.at(--at);
      while (!seen.has(point >> 1) || this.#level.at(point >> 1) !== now);
      reason = this.#reason[point >> 1];
      open--;
    } while (open > 0);
    learned[0] = not(point);
    let back = 0;
    for (let index = 1; index < learned.length; index++) {
      const level = this.#level.at((learned[index] as Literal) >> 1);
      if (level <= back) continue;
      back = level;
      [learned[1], learned[index]] = [learned[index] as Literal, learned[1] as Literal];
    }
    this.#backTo(back);
    this.#cursor = Math.max(0, this.#cursor - NEARBY);
    if (learned.length > 1) this.#watch(learned);
    this.#assign(learned[0] as Literal, learned);
  }

  /** Adds an edge to the graph. If it closes a cycle, returns the clause that forbids the cycle. */
  #insert(literal: Literal, from: number, to: number): Clause | undefined {
    const low = this.position[to] as number;
    const high = this.position[from] as number;
    if (low <= high) {
      const conflict = this.#moveBehind(from, to, low, high);
      if (conflict !== undefined) return [...new Set([not(literal), ...conflict])];
    }
    const edge = this.#edgeTo.push(to);
    this.#edgeFrom.push(from);
    this.#edgeLiteral.push(literal);
    this.#edgeNext.push(this.#first[from] as number);
    this.#first[from] = edge;
    return undefined;
  }

  /** Puts `to`, and everything behind it that stands before `from`, right behind `from`. */
  #moveBehind(from: number, to: number, low: number, high: number): Clause | undefined {
    const { position, order } = this;
    const round = ++this.#round;
    const found = [to];
    this.#seen[to] = round;
    this.#cameFrom[to] = NONE;
    const visit = (node: number, next: number, literal: Literal): void => {
      if (this.#seen[next] === round || (position[next] as number) > high) return;
      this.#seen[next] = round;
      this.#cameFrom[next] = node;
      this.#cameBy[next] = literal;
      found.push(next);
    };
    const { begin, targets } = this.#certain;
    for (const node of found) {
      for (let at = begin[node] as number; at < (begin[node + 1] as number); at++) {
        visit(node, targets[at] as number, TRUE);
      }
      for (let edge = this.#first[node] as number; edge !== NONE; edge = this.#edgeNext.at(edge)) {
        visit(node, this.#edgeTo.at(edge), this.#edgeLiteral.at(edge));
      }
      if (this.#seen[from] === round) return this.#cycleTo(from);
    }
    found.sort((a, b) => (position[a] as number) - (position[b] as number));
    let place = low;
    for (let at = low; at <= high; at++) {
      const node = order[at] as number;
      if (this.#seen[node] === round) continue;
      order[place] = node;
      position[node] = place++;
    }
    for (const node of found) {
      order[place] = node;
      position[node] = place++;
    }
    return undefined;
  }

  #cycleTo(end: number): Clause {
    const clause: Clause = [];
    let node = end;
    this.touched.add(node);
    while (this.#cameFrom[node] !== NONE) {
      clause.push(not(this.#cameBy[node] as Literal));
      node = this.#cameFrom[node] as number;
      this.touched.add(node);
    }
    return clause;
  }
}
