/**
 * A plain in-memory ZooKeeper that runs programs of many clients, one call at a time in an order that a
 * seed draws, and loses connections: before a request took effect, after it did, or while a create is still
 * under way. Such a create happens at a drawn time, at the latest before the next write of its session. Time
 * passes only when nothing else can happen.
 */

import { type Prng, prngStream } from '../../../src/base/prng.ts';
import {
  CancelledError,
  type ClientCall,
  type Program,
  type WatchFired,
  type WatchHandle,
  ZkError,
  type ZkReply,
  type ZkRequest,
} from '../../../src/client/core/program.ts';
import type { Service } from '../../../src/harness/interfaces/world.ts';
import {
  CreateMode,
  type MultiOperation,
  type MultiResult,
  OpCode,
  type Stat,
} from '../../../src/wire/client.ts';
import { ErrorCode, type ErrorName, isDefinite } from '../../../src/wire/error-code.ts';
import { type SessionId, zxidFrom } from '../../../src/wire/zxid.ts';

interface Node {
  data: Uint8Array | null;
  readonly czxid: bigint;
  mzxid: bigint;
  pzxid: bigint;
  version: number;
  created: number;
  readonly owner: bigint;
}
interface FakeWatch {
  readonly session: bigint;
  readonly path: string;
  readonly isChild: boolean;
  fired?: WatchFired;
  /** Events of a persistent recursive watch that no program has received. */
  readonly queue?: WatchFired[];
}
interface Task {
  readonly body: Program<unknown>;
  readonly session: bigint;
  readonly ended: (outcome: { value?: unknown; error?: unknown }) => void;
  call?: ClientCall;
  deadlineMs?: number;
  isCancelled: boolean;
}

export interface FakeOptions {
  readonly seed?: string;
  readonly lossPerMille?: number;
  readonly services?: ReadonlyMap<string, Service>;
}

/** 2026-01-01. */
export const WALL_MS = 1_767_225_600_000;

export class FakeEnsemble {
  readonly nodes = new Map<string, Node>();
  readonly watches: FakeWatch[] = [];
  readonly sent: Array<{ readonly session: bigint; readonly request: ZkRequest }> = [];
  /** The next requests' fates; drawn at random once it is empty. */
  fates: Array<'ok' | 'lost-before' | 'lost-after' | 'lost-under-way' | ErrorName> = [];
  now = 0;
  /** How far the wall clocks of clients are off, by session. */
  readonly clocks = new Map<number, number>();
  zxid = 0n;
  #underWay: Array<{ readonly session: bigint; readonly request: ZkRequest }> = [];
  readonly #expired = new Set<bigint>();
  readonly #prng: Prng;
  readonly #options: FakeOptions;
  readonly #tasks: Task[] = [];

  constructor(options: FakeOptions = {}) {
    this.#options = options;
    this.#prng = prngStream(options.seed ?? 'fake', 'ensemble');
  }

  start<T>(
    session: number,
    body: Program<T>,
    ended: (outcome: { value?: T; error?: unknown }) => void = () => {},
  ): { cancel(): void } {
    const task: Task = {
      body,
      session: BigInt(session),
      ended: ended as Task['ended'],
      isCancelled: false,
    };
    this.#tasks.push(task);
    this.#take(task, () => body.next());
    return {
      cancel: () => {
        if (task.isCancelled || !this.#tasks.includes(task)) return;
        task.isCancelled = true;
        this.#take(task, () => body.throw(new CancelledError()));
      },
    };
  }

  /** Runs one program to its end, and whatever else runs meanwhile. */
  run<T>(session: number, body: Program<T>): T {
    let outcome: { value?: T; error?: unknown } | undefined;
    this.start(session, body, (ended) => {
      outcome = ended;
    });
    while (outcome === undefined) {
      if (!this.turn()) throw new Error('nothing can happen any more');
    }
    if (outcome.error !== undefined) throw outcome.error;
    return outcome.value as T;
  }

  /** Until every program has ended. */
  settle(): void {
    while (this.#tasks.length > 0) {
      if (!this.turn()) throw new Error(`${this.#tasks.length} programs wait for ever`);
    }
  }

  expire(session: number): void {
    const id = BigInt(session);
    this.#expired.add(id);
    this.zxid++;
    for (const [path, { owner }] of [...this.nodes]) if (owner === id) this.#remove(path);
    for (const watch of this.watches) {
      if (watch.session !== id) continue;
      const ended = { type: 'session', path: watch.path } as const;
      if (watch.queue === undefined) watch.fired ??= ended;
      else watch.queue.push(ended);
    }
  }

  /** Performs one call of one program; false if nothing can happen. */
  turn(): boolean {
    if (this.#underWay.length > 0 && this.#prng.chance(100)) this.#arrive();
    const able = this.#tasks.filter((task) => this.#isAble(task));
    if (able.length > 0) {
      this.#perform(this.#prng.pick(able));
      return true;
    }
    const waiting = this.#tasks.filter(({ deadlineMs }) => deadlineMs !== undefined);
    if (waiting.length === 0) return false;
    this.now = Math.min(...waiting.map(({ deadlineMs }) => deadlineMs ?? 0));
    return true;
  }

  #isAble({ call, deadlineMs }: Task): boolean {
    if (deadlineMs !== undefined && this.now >= deadlineMs) return true;
    if (call?.call === 'await-watch') {
      const { fired, queue = [] } = this.#watch(call.watch);
      return fired !== undefined || queue.length > 0;
    }
    return call?.call !== 'sleep';
  }

  #watch(handle: WatchHandle): FakeWatch {
    const watch = this.watches[handle - 1];
    if (watch === undefined) throw new Error(`no watch ${handle}`);
    return watch;
  }

  #take(task: Task, advance: () => IteratorResult<ClientCall, unknown>): void {
    delete task.call;
    delete task.deadlineMs;
    try {
      const { done, value } = advance();
      if (done !== true) {
        task.call = value;
        if (value.call === 'sleep') task.deadlineMs = this.now + value.durationMs;
        if (value.call === 'await-watch' && value.timeoutMs !== undefined) {
          task.deadlineMs = this.now + value.timeoutMs;
        }
        return;
      }
      this.#end(task, { value });
    } catch (error) {
      this.#end(task, { error });
    }
  }

  #end(task: Task, outcome: { value?: unknown; error?: unknown }): void {
    this.#tasks.splice(this.#tasks.indexOf(task), 1);
    if (!task.isCancelled) task.ended(outcome);
  }

  #perform(task: Task): void {
    const { call, session, body } = task;
    if (call === undefined) throw new Error('a program without a call');
    let value: unknown;
    try {
      value = this.#answer(call, session);
    } catch (error) {
      this.#take(task, () => body.throw(error));
      return;
    }
    this.#take(task, () => body.next(value));
  }

  #answer(call: ClientCall, session: bigint): unknown {
    switch (call.call) {
      case 'now':
        return this.now;
      case 'wall-clock':
        return WALL_MS + this.now + (this.clocks.get(Number(session)) ?? 0);
      case 'session':
        return {
          state: this.#expired.has(session) ? 'lost' : 'connected',
          sessionId: session as SessionId,
          negotiatedTimeoutMs: 4000,
          lastContactMs: this.now,
          lastAnsweredSendMs: this.now,
          server: 1,
        };
      case 'connected':
        if (this.#expired.has(session)) throw failure('SessionExpired');
        return undefined;
      case 'sleep':
        return undefined;
      case 'await-watch': {
        const { fired, queue } = this.#watch(call.watch);
        return queue === undefined ? fired : queue.shift();
      }
      case 'external':
        return this.#options.services?.get(call.target)?.(call.value, Number(session), []);
      case 'request':
        return this.#request(call.request, session);
      case 'pipeline':
        return call.requests.map((request) => this.#part(request, session));
    }
  }

  #part(request: ZkRequest, session: bigint): ZkReply | ZkError {
    try {
      return this.#request(request, session);
    } catch (error) {
      if (error instanceof ZkError) return error;
      throw error;
    }
  }

  #request(request: ZkRequest, session: bigint): ZkReply {
    if (this.#expired.has(session)) throw failure('SessionExpired');
    this.sent.push({ session, request });
    const isLost = this.#prng.chance(this.#options.lossPerMille ?? 0);
    const drawn = this.#prng.pick(['lost-before', 'lost-after', 'lost-under-way'] as const);
    const fate = this.fates.shift() ?? (isLost ? drawn : 'ok');
    if (isWrite(request)) this.#arrive(session);
    if (fate === 'lost-under-way' && request.op === 'create') {
      this.#underWay.push({ session, request });
      throw failure('ConnectionLoss');
    }
    if (fate === 'lost-before' || fate === 'lost-under-way') throw failure('ConnectionLoss');
    if (fate !== 'ok' && fate !== 'lost-after') throw failure(fate);
    const reply = this.#apply(request, session);
    if (fate === 'lost-after') throw failure('ConnectionLoss');
    return reply;
  }

  /** Creates under way take effect: those of one session, or all. */
  #arrive(session?: bigint): void {
    const isDue = (one: { readonly session: bigint }): boolean =>
      session === undefined || one.session === session;
    const due = this.#underWay.filter(isDue);
    this.#underWay = this.#underWay.filter((one) => !isDue(one));
    for (const { request, session: owner } of due) {
      try {
        if (!this.#expired.has(owner)) this.#apply(request, owner);
      } catch (error) {
        if (!(error instanceof ZkError)) throw error;
      }
    }
  }

  #apply(request: ZkRequest, session: bigint): ZkReply {
    switch (request.op) {
      case 'create':
        return this.#create(request, session);
      case 'delete':
        this.#node(request.path);
        this.zxid++;
        this.#remove(request.path);
        return { zxid: zxidFrom(this.zxid) };
      case 'setData': {
        const node = this.#node(request.path);
        this.zxid++;
        if (request.version !== -1 && request.version !== node.version) {
          throw failure('BadVersion');
        }
        node.data = request.data;
        node.version++;
        node.mzxid = this.zxid;
        this.#fire(request.path, false, 'nodeDataChanged');
        return { zxid: zxidFrom(this.zxid), stat: statOf(node) };
      }
      case 'getData': {
        const node = this.#node(request.path);
        return { ...this.#read(request, session, node), data: node.data };
      }
      case 'exists': {
        const node = this.nodes.get(request.path);
        return this.#read(request, session, node);
      }
      case 'getChildren': {
        const node = request.path === '/' ? undefined : this.#node(request.path);
        return { ...this.#read(request, session, node), children: this.children(request.path) };
      }
      case 'getEphemerals': {
        const isOwn = ([path, { owner }]: [string, Node]): boolean =>
          owner === session && path.startsWith(request.path);
        const children = [...this.nodes].filter(isOwn).map(([path]) => path);
        return { zxid: zxidFrom(this.zxid), children };
      }
      case 'multi':
        return this.#multi(request.operations, session);
      case 'addWatch':
        this.watches.push({ session, path: request.path, isChild: false, queue: [] });
        return { zxid: zxidFrom(this.zxid), watch: this.watches.length as WatchHandle };
      case 'sync':
        return { zxid: zxidFrom(this.zxid), path: request.path };
      case 'close':
        this.expire(Number(session));
        return { zxid: zxidFrom(this.zxid) };
      default:
        throw new Error(`the fake has no ${request.op}`);
    }
  }

  /** What the recipes need: a missing node, one too many or a wrong version fails the whole. */
  #multi(operations: readonly MultiOperation[], session: bigint): ZkReply {
    const before = this.zxid;
    const zxid = zxidFrom(before + 1n);
    const isCreate = ({ type }: MultiOperation): boolean => type === OpCode.create2;
    const deleted = operations.filter(({ type }) => type === OpCode.delete);
    const errorOf = (operation: MultiOperation): number => {
      const { request } = operation;
      const node = this.nodes.get(request.path ?? '');
      if (isCreate(operation)) {
        const isFree =
          node === undefined || deleted.some((one) => one.request.path === request.path);
        return isFree ? ErrorCode.Ok : ErrorCode.NodeExists;
      }
      if (node === undefined) return ErrorCode.NoNode;
      const version = 'version' in request ? request.version : -1;
      return version === -1 || version === node.version ? ErrorCode.Ok : ErrorCode.BadVersion;
    };
    const failed = operations.findIndex((operation) => errorOf(operation) !== ErrorCode.Ok);
    this.zxid = before + 1n;
    if (failed >= 0) {
      const err = errorOf(operations[failed] as MultiOperation);
      const results = operations.map((_, at): MultiResult => {
        return { type: OpCode.error, err: at === failed ? err : ErrorCode.Ok };
      });
      return { zxid, results };
    }
    for (const { type, request } of operations) {
      const path = request.path ?? '';
      this.zxid = before;
      if (type === OpCode.create2) {
        const mode = request.flags === CreateMode.ephemeral ? 'ephemeral' : 'persistent';
        this.#create({ op: 'create', path, data: request.data, mode }, session);
      } else if (type === OpCode.delete) this.#apply({ op: 'delete', path, version: -1 }, session);
      else if (type === OpCode.setData) {
        this.#apply({ op: 'setData', path, data: request.data, version: -1 }, session);
      }
    }
    this.zxid = before + 1n;
    return { zxid, results: [] };
  }

  #read(
    request: ZkRequest & { readonly path: string; readonly watch?: boolean },
    session: bigint,
    node: Node | undefined,
  ): ZkReply {
    const reply = {
      zxid: zxidFrom(this.zxid),
      stat: node === undefined ? null : statOf(node),
    };
    if (request.watch !== true) return reply;
    const isChild = request.op === 'getChildren';
    this.watches.push({ session, path: request.path, isChild });
    return { ...reply, watch: this.watches.length as WatchHandle };
  }

  #create(request: ZkRequest & { readonly op: 'create' }, session: bigint): ZkReply {
    const parentPath = request.path.slice(0, request.path.lastIndexOf('/'));
    const parent = parentPath === '' ? undefined : this.#node(parentPath);
    const isSequential = request.mode.endsWith('Sequential');
    const created = parent?.created ?? 0;
    // As %010d prints it.
    const number =
      created < 0 ? `-${String(-created).padStart(9, '0')}` : String(created).padStart(10, '0');
    const path = isSequential ? `${request.path}${number}` : request.path;
    if (this.nodes.has(path)) throw failure('NodeExists');
    this.zxid++;
    const node: Node = {
      data: request.data,
      czxid: this.zxid,
      mzxid: this.zxid,
      pzxid: this.zxid,
      version: 0,
      created: 0,
      owner: request.mode.startsWith('ephemeral') ? session : 0n,
    };
    this.nodes.set(path, node);
    if (parent !== undefined) {
      parent.created = (parent.created + 1) | 0;
      parent.pzxid = this.zxid;
    }
    this.#fire(path, false, 'nodeCreated');
    this.#fire(parentPath, true, 'nodeChildrenChanged');
    return { zxid: zxidFrom(this.zxid), path, stat: statOf(node) };
  }

  children(path: string): string[] {
    const prefix = path === '/' ? '/' : `${path}/`;
    return [...this.nodes.keys()]
      .filter((name) => name.startsWith(prefix) && !name.includes('/', prefix.length))
      .map((name) => name.slice(prefix.length))
      .reverse();
  }

  /** Watches on this node's data that have not fired. */
  watchersOf(path: string): number {
    return this.watches.filter((watch) => watch.path === path && watch.fired === undefined).length;
  }

  #node(path: string): Node {
    const node = this.nodes.get(path);
    if (node === undefined) throw failure('NoNode', this.zxid);
    return node;
  }

  #remove(path: string): void {
    this.nodes.delete(path);
    this.#fire(path, false, 'nodeDeleted');
    this.#fire(path.slice(0, path.lastIndexOf('/')), true, 'nodeChildrenChanged');
  }

  #fire(path: string, isChild: boolean, type: WatchFired['type']): void {
    for (const watch of this.watches) {
      const isBelow = path === watch.path || path.startsWith(`${watch.path}/`);
      if (watch.queue !== undefined) {
        if (isBelow && !isChild) watch.queue.push({ type, path });
      } else if (watch.path === path && watch.isChild === isChild) watch.fired ??= { type, path };
    }
  }
}

function isWrite({ op }: ZkRequest): boolean {
  return op === 'create' || op === 'delete' || op === 'setData' || op === 'multi';
}

function failure(name: ErrorName, zxid?: bigint): ZkError {
  const details = zxid === undefined ? {} : { zxid: zxidFrom(zxid) };
  return new ZkError(name, isDefinite(ErrorCode[name]), details);
}

function statOf(node: Node): Stat {
  return {
    czxid: node.czxid,
    mzxid: node.mzxid,
    ctime: 0n,
    mtime: 0n,
    version: node.version,
    cversion: node.created,
    aversion: 0,
    ephemeralOwner: node.owner,
    dataLength: node.data?.length ?? 0,
    numChildren: 0,
    pzxid: node.pzxid,
  };
}
