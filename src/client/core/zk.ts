/**
 * ZooKeeper's operations for programs: `const { stat } = yield* zk.exists('/a')`. Each method is itself a
 * program of one call, with the answer's own type; errors arrive as thrown ZkErrors.
 */
import { assert } from '../../base/assert.ts';
import {
  type Acl,
  AddWatchMode,
  type ClientInfo,
  type MultiOperation,
  type MultiResult,
  OpCode,
  type Stat,
} from '../../wire/client.ts';
import { ErrorCode, errorRow } from '../../wire/error-code.ts';
import type { Zxid } from '../../wire/zxid.ts';
import {
  type ClientCall,
  type ConfigChange,
  type CreateModeName,
  type Program,
  type SessionView,
  type WatchFired,
  type WatchHandle,
  type WatchMode,
  type WatchType,
  ZkError,
  type ZkReply,
  type ZkRequest,
} from './program.ts';
import { type CreateOptions, createOperation } from './request-codec.ts';

export type { CreateOptions };

/** Bytes as a user may give them; text is UTF-8. */
export type Bytes = string | Uint8Array | null;

export interface Answer {
  /** The zxid of the reply header. The server had applied everything up to it. */
  readonly zxid: Zxid;
  /** Server id of the host that answered, where the host list says it. */
  readonly server?: number;
}
export interface Created extends Answer {
  /** With the sequence number, for sequential nodes. */
  readonly path: string;
  readonly stat: Stat;
}
/** The result of `exists`. `watch` is set if a watch was requested. */
export interface Existence extends Answer {
  readonly stat: Stat | null;
  readonly watch?: WatchHandle;
}
export interface NodeData extends Answer {
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  readonly watch?: WatchHandle;
}
export interface Children extends Answer {
  /** In no particular order. */
  readonly children: readonly string[];
  readonly stat: Stat;
  readonly watch?: WatchHandle;
}
export interface Written extends Answer {
  readonly stat: Stat;
}
export interface AccessList extends Answer {
  readonly acl: readonly Acl[];
  readonly stat: Stat;
}
export interface MultiAnswer extends Answer {
  readonly results: readonly MultiResult[];
}
/** An answer of a read that left a watch. */
export type Watched<T> = T & { readonly watch: WatchHandle };

const createModes: Readonly<Record<CreateModeName, true>> = {
  persistent: true,
  ephemeral: true,
  persistentSequential: true,
  ephemeralSequential: true,
  container: true,
};

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Throws for other types: a request with them could not be read by the server. */
export function toBytes(data: Bytes): Uint8Array | null {
  if (typeof data === 'string') return encoder.encode(data);
  if (data === null || isBytes(data)) return data;
  const type = ArrayBuffer.isView(data) ? (data as object).constructor.name : typeof data;
  throw new TypeError(
    `the data of a node is a string, a Uint8Array or null, not of the type ${type}; ` +
      'JSON.stringify makes a string of a value',
  );
}

/** Also for arrays that another context has made, as in Jest. So it does not use `instanceof`. */
function isBytes(data: Uint8Array): boolean {
  return ArrayBuffer.isView(data) && data.BYTES_PER_ELEMENT === 1;
}

/** Node data as text; null stays null. */
export function toText(data: Uint8Array | null): string | null {
  return data === null ? null : decoder.decode(data);
}

/** Callers without a compiler, or with a value of the type `any`, may give another one. */
function requireMode(mode: string, modes: object): void {
  if (Object.hasOwn(modes, mode)) return;
  throw new TypeError(`the mode ${mode} is unknown; use ${Object.keys(modes).join(', ')}`);
}

function* ask(request: ZkRequest): Program<ZkReply> {
  if ('path' in request && typeof request.path !== 'string') {
    throw new TypeError(`a path is a string, not of the type ${typeof request.path}`);
  }
  return (yield { call: 'request', request }) as ZkReply;
}

function* perform<T>(call: ClientCall): Program<T> {
  return (yield call) as T;
}

function* create(path: string, data: Bytes = null, options: CreateOptions = {}): Program<Created> {
  const { mode = 'persistent' } = options;
  requireMode(mode, createModes);
  return (yield* ask({ op: 'create', path, data: toBytes(data), ...options, mode })) as Created;
}

/** Version -1 stands for any. */
function* remove(path: string, version = -1): Program<Answer> {
  return yield* ask({ op: 'delete', path, version });
}

function exists(path: string, watch: true): Program<Watched<Existence>>;
function exists(path: string, watch?: boolean): Program<Existence>;
function* exists(path: string, watch = false): Program<Existence> {
  return (yield* ask({ op: 'exists', path, watch })) as Existence;
}

function getData(path: string, watch: true): Program<Watched<NodeData>>;
function getData(path: string, watch?: boolean): Program<NodeData>;
function* getData(path: string, watch = false): Program<NodeData> {
  return (yield* ask({ op: 'getData', path, watch })) as NodeData;
}

function* setData(path: string, data: Bytes, version = -1): Program<Written> {
  return (yield* ask({ op: 'setData', path, data: toBytes(data), version })) as Written;
}

function getChildren(path: string, watch: true): Program<Watched<Children>>;
function getChildren(path: string, watch?: boolean): Program<Children>;
function* getChildren(path: string, watch = false): Program<Children> {
  return (yield* ask({ op: 'getChildren', path, watch })) as Children;
}

function* getAcl(path: string): Program<AccessList> {
  return (yield* ask({ op: 'getAcl', path })) as AccessList;
}

/** The version is the node's aversion; -1 stands for any. */
function* setAcl(path: string, acl: readonly Acl[], version = -1): Program<Written> {
  return (yield* ask({ op: 'setAcl', path, acl, version })) as Written;
}

/** `digest` with `user:password`. It lasts as long as the session, over all its connections. */
function* addAuth(scheme: string, auth: string): Program<Answer> {
  return yield* ask({ op: 'addAuth', scheme, auth: encoder.encode(auth) });
}

/**
 * Sets a watch that stays. `awaitWatch` returns its events one by one. After a reconnect the next event is
 * `eventsMissed`. The node need not exist. `removeWatches` or the end of the program ends the watch.
 */
function* addWatch(path: string, mode: WatchMode): Program<Watched<Answer>> {
  requireMode(mode, AddWatchMode);
  return (yield* ask({ op: 'addWatch', path, mode })) as Watched<Answer>;
}

/** Ends this client's watches of one node. Throws NoWatcher if the server has none. */
function* removeWatches(path: string, type: WatchType = 'any'): Program<Answer> {
  return yield* ask({ op: 'removeWatches', path, type });
}

/** Returns the ephemeral nodes of this session whose paths begin with a text. */
function* getEphemerals(prefix = '/'): Program<readonly string[]> {
  return (yield* ask({ op: 'getEphemerals', path: prefix })).children ?? [];
}

/** Returns how many nodes there are below a node, at any depth. */
function* getAllChildrenNumber(path: string): Program<number> {
  return (yield* ask({ op: 'getAllChildrenNumber', path })).totalNumber ?? 0;
}

/** Returns the identities of this connection, without passwords. Servers before 3.7 do not know it. */
function* whoAmI(): Program<readonly ClientInfo[]> {
  return (yield* ask({ op: 'whoAmI' })).clientInfo ?? [];
}

/** Reads the ensemble's configuration, also through a chroot. */
function* getConfig(): Program<NodeData> {
  return (yield* ask({ op: 'getConfig' })) as NodeData;
}

/** Changes the ensemble's members, and returns the new configuration. */
function* reconfig(change: ConfigChange): Program<NodeData> {
  return (yield* ask({ op: 'reconfig', ...change })) as NodeData;
}

/** Brings the server up to the leader; not a quorum operation. */
function* sync(path: string): Program<Answer> {
  return yield* ask({ op: 'sync', path });
}

/**
 * Performs all operations or none. If a multi fails, the server sends a successful reply, and its results
 * show which operation failed. The error of that operation is thrown here.
 */
function* multi(operations: readonly MultiOperation[]): Program<MultiAnswer> {
  const reply = (yield* ask({ op: 'multi', operations })) as MultiAnswer;
  // Operations before the failed one are marked Ok, those behind it RuntimeInconsistency.
  const at = reply.results.findIndex(
    (result) => result.type === OpCode.error && result.err !== ErrorCode.Ok,
  );
  const failed = reply.results[at];
  if (failed === undefined || failed.type !== OpCode.error) return reply;
  const row = errorRow(failed.err);
  const path = operations[at]?.request.path ?? undefined;
  throw new ZkError(row?.name ?? 'SystemError', row?.definite ?? false, {
    zxid: reply.zxid,
    ...(path === undefined ? {} : { path }),
  });
}

/**
 * Sends the requests one behind the other, without waiting for answers in between. Servers handle and answer them in this
 * order. Each succeeds or fails on its own. Returns their answers and errors, and throws nothing.
 */
function* pipeline(requests: readonly ZkRequest[]): Program<readonly (ZkReply | ZkError)[]> {
  return yield* perform<readonly (ZkReply | ZkError)[]>({ call: 'pipeline', requests });
}

/** Parts of a multi. Version -1 stands for any. */
export const part = {
  create(path: string, data: Bytes = null, options: CreateOptions = {}): MultiOperation {
    const { mode = 'persistent', acl } = options;
    requireMode(mode, createModes);
    // In a multi, servers ignore the TTL of an ephemeral node, and then answer without its stat.
    const used = mode.startsWith('ephemeral') ? { mode, ...(acl && { acl }) } : options;
    return createOperation(path, toBytes(data), used);
  },
  delete(path: string, version = -1): MultiOperation {
    return { type: OpCode.delete, request: { path, version } };
  },
  setData(path: string, data: Bytes, version = -1): MultiOperation {
    return { type: OpCode.setData, request: { path, data: toBytes(data), version } };
  },
  /** Makes the whole multi fail if the node is missing (NoNode) or has another version (BadVersion). */
  check(path: string, version = -1): MultiOperation {
    return { type: OpCode.check, request: { path, version } };
  },
} as const;

/**
 * Waits for a watch. Returns undefined after `timeoutMs` (at once for 0). The watch then stays, and can be
 * awaited again.
 */
function awaitWatch(watch: WatchHandle): Program<WatchFired>;
function awaitWatch(watch: WatchHandle, timeoutMs?: number): Program<WatchFired | undefined>;
function* awaitWatch(watch: WatchHandle, timeoutMs?: number): Program<WatchFired | undefined> {
  return yield* perform<WatchFired | undefined>({
    call: 'await-watch',
    watch,
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
  });
}

function* sleep(durationMs: number): Program<void> {
  assert(Number.isSafeInteger(durationMs) && durationMs >= 0, 'a sleep has whole milliseconds', {
    durationMs,
  });
  yield* perform<undefined>({ call: 'sleep', durationMs });
}

/** ZooKeeper's operations for generator programs: `const { stat } = yield* zk.exists('/a')`. */
export const zk = {
  create,
  delete: remove,
  exists,
  getData,
  setData,
  getChildren,
  getAcl,
  setAcl,
  addAuth,
  addWatch,
  removeWatches,
  getEphemerals,
  getAllChildrenNumber,
  whoAmI,
  getConfig,
  reconfig,
  sync,
  multi,
  pipeline,
  awaitWatch,
  sleep,
  /** The client's own monotonic milliseconds. */
  now: () => perform<number>({ call: 'now' }),
  /** The wall clock of the client's machine, in milliseconds since 1970. It may jump. */
  wallClock: () => perform<number>({ call: 'wall-clock' }),
  session: () => perform<SessionView>({ call: 'session' }),
  /** Waits until connected; throws SessionExpired once the session is lost. */
  connected: () => perform<void>({ call: 'connected' }),
  /** Ends the session. */
  close: (): Program<Answer> => ask({ op: 'close' }),
  /** Asks a service outside ZooKeeper. */
  external: (target: string, value: unknown) =>
    perform<unknown>({ call: 'external', target, value }),
} as const;
export type Zk = typeof zk;
