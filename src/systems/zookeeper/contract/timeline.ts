/** The history of every node, from the replay of all transactions: its states and its changes. */

import { firstIndex } from '../../../base/search.ts';
import { aclOf, OPEN, type PlainAcl } from './acl.ts';
import { below, nameOf, type PlainNode, parentOf } from './plain-tree.ts';
import { NameSum } from './tables/name-hash.ts';
import { NumberTable } from './tables/number-table.ts';
import { NO_STAT } from './tables/stat-table.ts';
import type { Txn, Txns } from './transactions.ts';

/** Used instead of a transaction's index for nodes that existed from the start. */
export const FROM_START = -1;

/** Places in a row: of its one number, and of its integers. */
const SINCE = 0;
const BY = 0;
const STAT = 1;
const CHILDREN_A = 2;
const CHILDREN_B = 3;

/** Undefined while the node does not exist. */
type Content = Readonly<PlainNode> | undefined;

/** States of all nodes, in columns. */
class StateColumns {
  readonly rows = new NumberTable({ numbers: 1, integers: 4 });
  readonly data: (string | null)[] = [];
  /** By row; an open ACL has no entry. */
  readonly acls = new Map<number, PlainAcl>();
  readonly txns: Txns;

  constructor(txns: Txns) {
    this.txns = txns;
  }
}

/** One state of a node, beginning with the transaction that caused it. This is a view of one row. */
export class NodeState {
  readonly #columns: StateColumns;
  readonly #index: number;

  constructor(columns: StateColumns, index: number) {
    this.#columns = columns;
    this.#index = index;
  }

  /** Undefined for a state that existed from the start. */
  get by(): Txn | undefined {
    const place = this.#integer(BY);
    return place === FROM_START ? undefined : this.#columns.txns.at(place);
  }
  /** Row of its Stat; NO_STAT while the node does not exist. */
  get stat(): number {
    return this.#integer(STAT);
  }
  get data(): string | null {
    return this.#columns.data[this.#index] as string | null;
  }
  get acl(): PlainAcl {
    const { acls } = this.#columns;
    return acls.size === 0 ? OPEN : (acls.get(this.#index) ?? OPEN);
  }

  /** Whether the node had these children. */
  hasChildren(sum: NameSum): boolean {
    return sum.a === this.#integer(CHILDREN_A) && sum.b === this.#integer(CHILDREN_B);
  }

  #integer(column: number): number {
    return this.#columns.rows.integer(this.#index, column);
  }
}

/** Look at this many places one by one before starting a binary search. */
const NEAR = 8;

/** States of one node, in order. */
export class StateList {
  readonly #columns: StateColumns;
  readonly #indices: number[] = [];
  #lastPlace = -1;

  constructor(columns: StateColumns) {
    this.#columns = columns;
  }

  get length(): number {
    return this.#indices.length;
  }

  /** Index of the transaction that caused the newest state; undefined if there is none. */
  get newestBy(): number | undefined {
    const index = this.#indices.at(-1);
    return index === undefined ? undefined : this.#columns.rows.integer(index, BY);
  }

  at(place: number): NodeState | undefined {
    const index = this.#indices[place];
    return index === undefined ? undefined : new NodeState(this.#columns, index);
  }

  /** The zxid from which this state holds. */
  since(place: number): number {
    return this.#columns.rows.number(this.#indices[place] as number, SINCE);
  }

  /** Place of the last state at or before that zxid; -1 without one. */
  placeAt(zxid: number): number {
    // Callers mostly ask in the order of time, so the answer is the last place again or one of the next.
    const last = Math.min(this.#lastPlace + NEAR, this.length - 1);
    let place = this.#lastPlace;
    if (place < 0 || this.since(place) <= zxid) {
      while (place < last && this.since(place + 1) <= zxid) place++;
      if (place < last || last === this.length - 1) {
        this.#lastPlace = place;
        return place;
      }
    }
    this.#lastPlace = firstIndex(this.length, (at) => this.since(at) > zxid) - 1;
    return this.#lastPlace;
  }

  /** `by`: place of the transaction. */
  add(since: number, by: number, stat: number, node: Content, children: NameSum): void {
    const { rows } = this.#columns;
    const row = rows.add();
    rows.numbersOf(row)[rows.numbersAt(row) + SINCE] = since;
    const [integers, place] = [rows.integersOf(row), rows.integersAt(row)];
    integers[place + BY] = by;
    integers[place + STAT] = stat;
    integers[place + CHILDREN_A] = children.a;
    integers[place + CHILDREN_B] = children.b;
    this.#indices.push(this.#columns.data.push(node === undefined ? null : node.data) - 1);
    const acl = node === undefined ? OPEN : aclOf(node);
    if (acl !== OPEN) this.#columns.acls.set(row, acl);
  }
}

export type NodeChange = 'created' | 'deleted' | 'changed' | 'children';

/** The changes of a node that a watch can see, in order. */
export interface ChangeList {
  readonly zxids: number[];
  readonly kinds: NodeChange[];
}

const noChanges: ChangeList = { zxids: [], kinds: [] };
const noNames = new NameSum();

/** Names that were added and removed, to describe a difference, and the hash sum of the names that exist. */
class ChildNames {
  readonly sum = new NameSum();
  readonly #zxids: number[] = [];
  readonly #names: string[] = [];
  readonly #areThere: boolean[] = [];

  change(name: string, zxid: number, isThere: boolean): void {
    this.#zxids.push(zxid);
    this.#names.push(name);
    this.#areThere.push(isThere);
    this.sum.add(name, isThere ? 1 : -1);
  }

  at(zxid: number): ReadonlySet<string> {
    const names = new Set<string>();
    for (const [place, name] of this.#names.entries()) {
      if ((this.#zxids[place] as number) > zxid) break;
      if (this.#areThere[place] === true) names.add(name);
      else names.delete(name);
    }
    return names;
  }
}

/** The history of one node. */
export class NodeHistory {
  readonly path: string;
  /** Last component of the path. */
  readonly name: string;
  parent: NodeHistory | undefined;
  readonly states: StateList;
  readonly changes: ChangeList = { zxids: [], kinds: [] };
  #children: ChildNames | undefined;

  constructor(path: string, columns: StateColumns) {
    this.path = path;
    this.name = nameOf(path);
    this.states = new StateList(columns);
  }

  change(zxid: number, kind: NodeChange): void {
    this.changes.zxids.push(zxid);
    this.changes.kinds.push(kind);
  }

  changeChild(name: string, zxid: number, isThere: boolean): void {
    this.#children ??= new ChildNames();
    this.#children.change(name, zxid, isThere);
  }

  /** A new state; `by` is the place of its transaction. */
  keep(since: number, by: number, stat: number, node: Content): void {
    this.states.add(since, by, stat, node, this.#children?.sum ?? noNames);
  }

  /** Names of the children at that zxid. */
  childrenAt(zxid: number): ReadonlySet<string> {
    return this.#children?.at(zxid) ?? new Set();
  }
}

export class Timeline {
  readonly #columns: StateColumns;
  readonly #histories = new Map<string, NodeHistory>();
  /** Paths by session. */
  readonly #owned = new Map<string, Set<string>>();

  constructor(txns: Txns) {
    this.#columns = new StateColumns(txns);
  }

  /** Undefined if nothing was ever known of the node. */
  find(path: string): NodeHistory | undefined {
    return this.#histories.get(path === '' ? '/' : path);
  }

  /** The histories of all nodes that ever existed. */
  histories(): Iterable<NodeHistory> {
    return this.#histories.values();
  }

  /** Row of the Stat at that zxid; NO_STAT if the node did not exist. */
  statAt(path: string, zxid: number): number {
    return this.#stateAt(path, zxid)?.stat ?? NO_STAT;
  }

  #stateAt(path: string, zxid: number): NodeState | undefined {
    const states = this.find(path)?.states;
    return states?.at(states.placeAt(zxid));
  }

  /** The states of a node and of all nodes below it at that zxid. */
  subtreeAt(path: string, zxid: number): readonly NodeState[] {
    const state = this.#stateAt(path, zxid);
    if (state === undefined || state.stat === NO_STAT) return [];
    const names = [...(this.find(path)?.childrenAt(zxid) ?? [])];
    return [state, ...names.flatMap((name) => this.subtreeAt(below(path, name), zxid))];
  }

  addEphemeral(session: string, path: string): void {
    this.#owned.set(session, (this.#owned.get(session) ?? new Set<string>()).add(path));
  }

  /** The paths of all ephemeral nodes that the session has created. */
  everOwnedBy(session: string): Iterable<string> {
    return this.#owned.get(session) ?? [];
  }

  changes(path: string): ChangeList {
    return this.find(path)?.changes ?? noChanges;
  }

  historyOf(path: string): NodeHistory {
    let history = this.#histories.get(path);
    if (history === undefined) {
      history = new NodeHistory(path, this.#columns);
      this.#histories.set(path, history);
    }
    return history;
  }

  parentOf(history: NodeHistory): NodeHistory {
    history.parent ??= this.historyOf(parentOf(history.path));
    return history.parent;
  }
}
