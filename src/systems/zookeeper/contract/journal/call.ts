/**
 * Requests and their replies. There may be millions, and one object for each would be slow to
 * garbage-collect. So they are stored in columns. A `Call` is a view of one row and is created when it is
 * needed.
 */

import type { NodeStat, PlainWrite } from '../plain-tree.ts';
import { type NameList, NameLists } from '../tables/name-lists.ts';
import { NumberTable } from '../tables/number-table.ts';
import { NO_PATH } from '../tables/paths.ts';
import { NO_STAT, oddField, StatTable } from '../tables/stat-table.ts';
import {
  JournalError,
  type JournalRecord,
  type JournalReply,
  type JournalRequest,
} from './journal.ts';
import { Requests } from './requests.ts';

/** The reply to one write. The reply to a multi has one of these for each part. */
export interface WriteReply {
  readonly error: string | undefined;
  readonly path: string | undefined;
  /** Row of its Stat. */
  readonly stat: number;
}

/** Fields that few replies have. */
interface RareFields extends Pick<JournalReply, 'acl' | 'count' | 'users'> {
  readonly error: string | undefined;
  readonly path: string | undefined;
  readonly children: NameList | undefined;
  readonly results: readonly WriteReply[] | undefined;
}

type Op = JournalRequest['op'];
type Multi = Extract<JournalRequest, { readonly op: 'multi' }>;

/** One shared text for each kind of request, so that a comparison only compares references. */
const ops: readonly Op[] = [
  'create',
  'delete',
  'setData',
  'setAcl',
  'check',
  'multi',
  'close',
  'exists',
  'getData',
  'getChildren',
  'sync',
  'addWatch',
  'removeWatches',
  'setWatches',
  'ping',
  'getAcl',
  'getAllChildrenNumber',
  'getEphemerals',
  'whoAmI',
  'getConfig',
  'reconfig',
];
const opNumbers: ReadonlyMap<Op, number> = new Map(ops.map((op, number) => [op, number]));

const noRareFields: RareFields = {
  error: undefined,
  path: undefined,
  children: undefined,
  results: undefined,
};
const noReplies: readonly WriteReply[] = [];
const nothingWritten: readonly PlainWrite[] = [];

/** Columns of the numbers that are read often. */
const ZXID = 0;
const FLOOR = 1;
const START = 2;
const END = 3;
const NUMBERS = 4;

/** Columns of the integers, which are indices of values stored elsewhere. */
const STAT = 0;
const CONNECTION = 1;
const OP = 2;
const REST = 3;
const INTEGERS = 4;

/** Columns of the numbers that are read rarely. */
const XID = 0;
const START_TIME = 1;
const FLOOR_AT = 2;
const END_TIME = 3;
const SELDOM = 4;

/**
 * One request and its reply, as far as known when this view was created. If there is no answer, all fields of
 * the reply are absent.
 */
export class Call implements WriteReply {
  /** Index among all calls. */
  readonly index: number;
  readonly connection: Connection;
  /** Copied from the request. Requests have many shapes, so reading the field from each of them is slow. */
  readonly op: Op;
  /** Zxid in the reply's header; -1 without a reply. */
  readonly zxid: number;
  readonly #calls: Calls;
  readonly #numbers: Float64Array;
  readonly #numbersAt: number;
  readonly #integers: Int32Array;
  readonly #integersAt: number;

  constructor(calls: Calls, index: number) {
    this.#calls = calls;
    this.index = index;
    const { rows } = calls;
    const [numbers, numbersAt] = [rows.numbersOf(index), rows.numbersAt(index)];
    const [integers, integersAt] = [rows.integersOf(index), rows.integersAt(index)];
    this.#numbers = numbers;
    this.#numbersAt = numbersAt;
    this.#integers = integers;
    this.#integersAt = integersAt;
    this.connection = calls.connections[integers[integersAt + CONNECTION] as number] as Connection;
    this.op = ops[integers[integersAt + OP] as number] as Op;
    this.zxid = numbers[numbersAt + ZXID] as number;
  }

  get request(): JournalRequest {
    return this.#calls.requests.at(this.index, this.op);
  }
  /** The writes that it contains: a multi has several, a read has none. */
  get parts(): readonly PlainWrite[] {
    return partsOf(this.op, this.request);
  }
  /** Number of the requested path; NO_PATH if the request names none or several. */
  get pathNumber(): number {
    return this.#calls.requests.pathNumber(this.index);
  }
  /** Of a read. */
  get leavesWatch(): boolean {
    return this.#calls.requests.leavesWatch(this.index);
  }
  /** The identities that its connection had presented before it. */
  get identities(): readonly Identity[] {
    return this.connection.identities.filter(({ place }) => place < this.start);
  }
  get xid(): number {
    return this.#calls.xid(this.index);
  }
  /** Index of the request in the journal: its rank in real time. */
  get start(): number {
    return this.#number(START);
  }
  get startTime(): number {
    return this.#calls.seldom.number(this.index, START_TIME);
  }
  /** Largest zxid that any client had received when the request was sent, and where that client received it. */
  get floor(): number {
    return this.#number(FLOOR);
  }
  get floorAt(): number {
    return this.#calls.seldom.number(this.index, FLOOR_AT);
  }

  get isAnswered(): boolean {
    return this.end < Number.POSITIVE_INFINITY;
  }
  /** Index of the reply in the journal; infinite without a reply. */
  get end(): number {
    return this.#number(END);
  }
  get endTime(): number {
    return this.#calls.seldom.number(this.index, END_TIME);
  }
  get stat(): number {
    return this.#integer(STAT);
  }
  get data(): string | null | undefined {
    return this.#calls.data[this.index];
  }
  get error(): string | undefined {
    return this.#rareFields().error;
  }
  get path(): string | undefined {
    return this.#rareFields().path;
  }
  get children(): NameList | undefined {
    return this.#rareFields().children;
  }
  get results(): readonly WriteReply[] | undefined {
    return this.#rareFields().results;
  }
  get acl(): JournalReply['acl'] {
    return this.#rareFields().acl;
  }
  get count(): number | undefined {
    return this.#rareFields().count;
  }
  get users(): readonly string[] | undefined {
    return this.#rareFields().users;
  }
  /** The reply to each part; empty without an answer. */
  get writeReplies(): readonly WriteReply[] {
    return this.isAnswered ? (this.results ?? [this]) : noReplies;
  }

  // Not a private getter: each use would call into the engine's runtime.
  #rareFields(): RareFields {
    return this.#calls.rareFields[this.#integer(REST)] as RareFields;
  }

  #number(column: number): number {
    return this.#numbers[this.#numbersAt + column] as number;
  }

  #integer(column: number): number {
    return this.#integers[this.#integersAt + column] as number;
  }
}

/** Time and index of an entry in the journal. */
export interface Written {
  readonly place: number;
  readonly time: number;
}

/** The newest state of a node that a reply showed. */
interface Newest {
  stat: number;
  data: string | null | undefined;
}

/** All calls, in the order of their requests. */
export class Calls {
  readonly rows = new NumberTable({ numbers: NUMBERS, integers: INTEGERS });
  readonly seldom = new NumberTable({ numbers: SELDOM, integers: 0 });
  readonly requests = new Requests();
  readonly data: (string | null | undefined)[] = [];
  /** The first is that of most replies. */
  readonly rareFields: RareFields[] = [noRareFields];
  /** By their index. */
  readonly connections: Connection[] = [];
  /** Of all replies. */
  readonly stats = new StatTable();
  readonly #lists = new NameLists();
  /** By path, as the next ones are. */
  readonly #newest: Newest[] = [];

  get length(): number {
    return this.requests.length;
  }

  at(index: number): Call {
    return new Call(this, index);
  }

  opAt(index: number): Op {
    return ops[this.rows.integer(index, OP)] as Op;
  }

  xid(index: number): number {
    return this.seldom.number(index, XID);
  }

  [Symbol.iterator](): Iterator<Call, undefined> {
    let index = 0;
    const next = (): IteratorResult<Call, undefined> =>
      index < this.length
        ? { done: false, value: new Call(this, index++) }
        : { done: true, value: undefined };
    return { next };
  }

  /** Adds a request. Clients had received zxids up to `floor` when it was sent; `floorAt` is where. */
  ask(
    { connection, xid, request }: Pick<Call, 'connection' | 'xid' | 'request'>,
    { place, time }: Written,
    floor: number,
    floorAt: number,
  ): number {
    const op = opNumbers.get(request.op);
    if (op === undefined) throw new JournalError(place, `unknown request "${request.op}"`);
    const { rows, seldom } = this;
    const row = rows.add();
    this.requests.add(request);
    const [numbers, numbersAt] = [rows.numbersOf(row), rows.numbersAt(row)];
    numbers[numbersAt + ZXID] = -1;
    numbers[numbersAt + FLOOR] = floor;
    numbers[numbersAt + START] = place;
    numbers[numbersAt + END] = Number.POSITIVE_INFINITY;
    const [integers, integersAt] = [rows.integersOf(row), rows.integersAt(row)];
    integers[integersAt + STAT] = NO_STAT;
    integers[integersAt + CONNECTION] = connection.index;
    integers[integersAt + OP] = op;
    seldom.add();
    const [others, othersAt] = [seldom.numbersOf(row), seldom.numbersAt(row)];
    others[othersAt + XID] = xid;
    others[othersAt + START_TIME] = time;
    others[othersAt + FLOOR_AT] = floorAt;
    others[othersAt + END_TIME] = Number.POSITIVE_INFINITY;
    this.connections[connection.index] = connection;
    this.data.push(undefined);
    return row;
  }

  answer(index: number, reply: JournalReply, { place, time }: Written, zxid: number): void {
    const { rows, seldom } = this;
    const [numbers, numbersAt] = [rows.numbersOf(index), rows.numbersAt(index)];
    numbers[numbersAt + ZXID] = zxid;
    numbers[numbersAt + END] = place;
    seldom.numbersOf(index)[seldom.numbersAt(index) + END_TIME] = time;
    const path = this.requests.pathNumber(index);
    this.#keepState(index, path, reply, place);
    if (this.#isPlain(reply, index, path)) return;
    const rest = this.rareFields.push(this.#rareFieldsOf(reply, path, place)) - 1;
    rows.integersOf(index)[rows.integersAt(index) + REST] = rest;
  }

  /** Many replies show the same state of a node. They share the row of its Stat, and its data. */
  #keepState(index: number, path: number, { stat, data }: JournalReply, place: number): void {
    if (stat === undefined) {
      if (data !== undefined) this.data[index] = data;
      return;
    }
    const { rows, stats } = this;
    const [integers, integersAt] = [rows.integersOf(index), rows.integersAt(index)];
    const newest = this.#newestOf(path);
    if (newest.stat === NO_STAT || !stats.isStatWithTimes(newest.stat, stat)) {
      newest.stat = this.#addStat(stat, place);
      newest.data = this.requests.data(index);
    }
    integers[integersAt + STAT] = newest.stat;
    if (data === undefined) return;
    newest.data ??= data;
    this.data[index] = data === newest.data ? newest.data : data;
  }

  #addStat(stat: NodeStat, place: number): number {
    const odd = oddField(stat);
    if (odd === undefined) return this.stats.add(stat);
    throw new JournalError(place, `a Stat has ${odd}, which is not an integer of 32 bits`);
  }

  #newestOf(path: number): Newest {
    const newest = this.#newest[path] ?? { stat: NO_STAT, data: undefined };
    if (path !== NO_PATH) this.#newest[path] = newest;
    return newest;
  }

  /** True if the reply carries only a Stat and data. A path equal to the requested one adds nothing. */
  #isPlain(reply: JournalReply, index: number, asked: number): boolean {
    const { error, path, children, results } = reply;
    if (error !== undefined || children !== undefined || results !== undefined) return false;
    if ((reply.acl ?? reply.count ?? reply.users) !== undefined) return false;
    if (path === undefined) return true;
    const isCreate = this.opAt(index) === 'create';
    return !isCreate && asked !== NO_PATH && this.requests.paths.at(asked) === path;
  }

  #rareFieldsOf(reply: JournalReply, parent: number, place: number): RareFields {
    const { error, path, children, results } = reply;
    const list = children === undefined ? undefined : this.#lists.add(parent, children);
    const writeReplies = results?.map((part) => ({
      error: part.error,
      path: part.path,
      stat: part.stat === undefined ? NO_STAT : this.#addStat(part.stat, place),
    }));
    const fields = { error, path, children: list, results: writeReplies };
    return (reply.acl ?? reply.count ?? reply.users) === undefined
      ? fields
      : { ...reply, ...fields };
  }
}

function partsOf(op: Op, request: JournalRequest): readonly PlainWrite[] {
  switch (op) {
    case 'create':
    case 'delete':
    case 'setData':
    case 'setAcl':
      return [request as PlainWrite];
    case 'multi':
      return (request as Multi).operations;
    default:
      return nothingWritten;
  }
}

export interface Identity {
  readonly scheme: string;
  readonly auth: string;
  readonly digestIds?: readonly string[] | undefined;
  /** Index in the journal. */
  readonly place: number;
}

export interface Connection {
  /** Index among all connections. */
  readonly index: number;
  readonly client: string;
  readonly session: Session;
  readonly node: number | undefined;
  readonly time: number;
  /** When the client began to connect. The server heard from it then or later. */
  readonly begunTime: number;
  /** Largest zxid that this connection's handshake named, or an earlier handshake of the same session. */
  readonly lastZxidSeen: number;
  readonly identities: Identity[];
  /** Requests of setWatches that have no answer. */
  openRestores: number;
  /** The session timeout that the client asked for, if the journal has it. */
  readonly askedMs: number | undefined;
  /** The session timeout that the server granted. */
  readonly timeoutMs: number;
  /** Undefined if the client did not see the connection end. */
  end: Extract<JournalRecord, { readonly type: 'disconnected' }> | undefined;
}

export interface Session {
  /** Index among all sessions. */
  readonly index: number;
  readonly id: string;
  readonly client: string;
  /** A server without a leader granted it. */
  readonly isReadOnly: boolean;
  timeoutMs: number;
  readonly connections: Connection[];
  /** Largest zxid in any of its replies. */
  lastZxid: number;
  /** The same without pings, which do not show a state to the client. */
  lastAnswerZxid: number;
  /**
   * When the client sent its newest answered message. A server heard from the session at that time or later.
   */
  lastHeardTime: number;
  /** The request that closed the session, once it was answered. */
  closed: Call | undefined;
}
