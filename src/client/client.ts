/**
 * ZooKeeper's client with promises. It runs the programs of the client core.
 *
 *   const client = await ZooKeeper.connect('127.0.0.1:2181');
 *   await client.create('/a', 'hello', { mode: 'ephemeral' });
 *   const { data } = await client.getData('/a', { watch: (event) => console.log(event.type) });
 *   await client.close();
 *
 * A session survives lost connections. Calls that were not sent wait. Calls in flight reject with
 * ConnectionLoss, because it is unknown whether they happened. Watches are set again. When a session has
 * `expired`, it cannot be continued: `renewSession` begins a new one, without the old ephemeral nodes and
 * watches. Errors are ZkErrors, with the stack of the caller.
 */

import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import type { ConnectionOptions } from 'node:tls';
import { hostPort } from '../base/host-port.ts';
import { type DriverHandlers, SocketDriver } from '../program/socket-driver.ts';
import type { Acl, ClientInfo, MultiOperation, MultiResult } from '../wire/client.ts';
import { type ConnectString, parseConnectString } from './connect-string.ts';
import { ClientCore } from './core/client-core.ts';
import {
  type ClientOptions,
  type Host,
  type Program,
  type ProgramId,
  type ProgramOutcome,
  type SaslUser,
  type SessionView,
  type WatchFired,
  type WatchHandle,
  type WatchMode,
  type WatchType,
  ZkError,
} from './core/program.ts';
import {
  type AccessList,
  type Answer,
  type Bytes,
  type Children,
  type Created,
  type CreateOptions,
  type Existence,
  type NodeData,
  type Written,
  zk,
} from './core/zk.ts';
import { onAbort, withinMs } from './time-limit.ts';
import { Transaction } from './transaction.ts';

/** The options of `ZooKeeper.connect`. */
export interface ConnectOptions {
  /** The session timeout to request. The server may grant another one. */
  readonly sessionTimeoutMs?: number;
  /** Seed for the order of hosts and for the pauses between attempts. Default: random. */
  readonly seed?: string;
  /** How long to wait for the first session; 10 s by default, `Infinity` for no limit. */
  readonly connectTimeoutMs?: number;
  /** Gives up the first connection. */
  readonly signal?: AbortSignal;
  /** Largest request; 1,048,575 by default. Raise it together with the servers' jute.maxbuffer. */
  readonly maxRequestBytes?: number;
  /** Largest reply, such as a list of children; 16 MiB by default. */
  readonly maxReplyBytes?: number;
  /**
   * Encrypts connections: options of `tls.connect`, such as `ca`, and `cert` and `key` for servers that ask for a
   * certificate. `{}` trusts the usual authorities. Default: no encryption.
   */
  readonly tls?: ConnectionOptions;
  /**
   * Authenticates by SASL (DIGEST-MD5) on each connection. The client then has an identity of the scheme `sasl`. If a server
   * refuses the user, the session ends and calls reject with AuthFailed.
   */
  readonly sasl?: SaslUser;
  /**
   * Connects also to a server that has no leader, if its configuration allows reads there. It answers with old data, and
   * refuses writes with NotReadOnly. `session.isReadOnly` shows this. The client moves on when it finds a server with a leader. A
   * session that began on a server with a leader never continues on one without. Default: false.
   */
  readonly canBeReadOnly?: boolean;
  /** Services that programs reach by `zk.external`. */
  readonly externals?: Readonly<Record<string, (value: unknown) => unknown>>;
}

export interface CallOptions {
  /** Abandons the call. A call that still waits is not sent. The outcome of a call that was sent stays unknown. */
  readonly signal?: AbortSignal;
}
export interface ReadOptions extends CallOptions {
  /**
   * Called once, for the next change after the answer; with type `session` when the session ends first.
   * Aborting `signal` after the answer ends the watch.
   */
  readonly watch?: (event: WatchFired) => void;
}

export interface ClientEvents {
  connected: [session: SessionView];
  disconnected: [session: SessionView];
  /** The session has expired. Not emitted after `close`. */
  expired: [session: SessionView];
}

interface Waiter {
  readonly settle: (outcome: ProgramOutcome) => void;
}

const DEFAULT_SESSION_TIMEOUT_MS = 10_000;
const DEFAULT_CONNECT_TIMEOUT_MS = 10_000;

/**
 * A ZooKeeper client with promises. An error of the server rejects the call with a `ZkError`.
 *
 * @example
 * ```ts
 * import { toText, ZooKeeper } from 'umpire/client';
 * const client = await ZooKeeper.connect('127.0.0.1:2181');
 * await client.create('/greeting', 'hello', { mode: 'ephemeral' });
 * console.log(toText((await client.getData('/greeting')).data));
 * await client.close();
 * ```
 */
export class ZooKeeper extends EventEmitter<ClientEvents> {
  readonly #options: ClientOptions;
  #core: ClientCore;
  #driver: SocketDriver;
  /** The drivers of all sessions. A program may continue for a while after its session has ended. */
  readonly #drivers: SocketDriver[] = [];
  readonly #waiters = new Map<ProgramId, Waiter>();
  readonly #externals: ConnectOptions['externals'];
  readonly #tls: ConnectOptions['tls'];
  /** It resolves with the call of the newest watch that is due. Later answers wait for it. */
  #dueEvent: Promise<void> | undefined;
  #nextProgram = 1;
  #closed: Promise<void> | undefined;
  #isStopped = false;

  private constructor({ hosts, chroot }: ConnectString, options: ConnectOptions) {
    super();
    const {
      sessionTimeoutMs = DEFAULT_SESSION_TIMEOUT_MS,
      seed = randomUUID(),
      maxRequestBytes,
      maxReplyBytes,
      canBeReadOnly = false,
      sasl,
    } = options;
    // Else the client would give up each server at once, and report that the server does not answer.
    if (!(sessionTimeoutMs > 0)) {
      throw new TypeError(`sessionTimeoutMs must be a number above 0, not ${sessionTimeoutMs}`);
    }
    this.#externals = options.externals;
    this.#tls = options.tls;
    this.#options = {
      hosts,
      chroot,
      sessionTimeoutMs,
      seed,
      ...(maxRequestBytes === undefined ? {} : { maxRequestBytes }),
      ...(maxReplyBytes === undefined ? {} : { maxReplyBytes }),
      canBeReadOnly,
      ...(sasl === undefined ? {} : { sasl }),
    };
    [this.#core, this.#driver] = this.#openSession();
  }

  #openSession(): [ClientCore, SocketDriver] {
    const core = new ClientCore(this.#options, undefined, true);
    const handlers: DriverHandlers = {
      programEnded: (program, outcome) => this.#waiters.get(program)?.settle(outcome),
      // Call listeners outside the driver's loop, so that a listener that throws cannot stop it.
      sessionChanged: (session) => queueMicrotask(() => this.#sessionChanged(session)),
      external: (target, value) => this.#answerExternal(target, value),
    };
    const driver = new SocketDriver(core, handlers, undefined, this.#tls);
    this.#drivers.push(driver);
    driver.dispatch({ type: 'started' });
    return [core, driver];
  }

  /**
   * `servers` is `host:port,host:port`. With a suffix, as in `host:port/app`, the client sees the node `/app` as its
   * root. Resolves with the first session. Rejects after `connectTimeoutMs`, and says what each server answered.
   */
  static async connect(
    servers: string | readonly (string | Host)[],
    options: ConnectOptions = {},
  ): Promise<ZooKeeper> {
    const client = new ZooKeeper(parseConnectString(servers), options);
    const { connectTimeoutMs = DEFAULT_CONNECT_TIMEOUT_MS, signal } = options;
    const connected = (limited: AbortSignal) => client.run(zk.connected(), { signal: limited });
    const late = () => {
      throw client.#unreachable(connectTimeoutMs);
    };
    try {
      await withinMs(connectTimeoutMs, signal, connected, late);
      return client;
    } catch (error) {
      client.#stop();
      throw calledBy(error, ZooKeeper.connect);
    }
  }

  #unreachable(timeoutMs: number): ZkError {
    const reasons = this.#options.hosts.map((host) => {
      return `${hostPort(host.host, host.port)} ${this.#core.failures.get(host) ?? 'has not answered yet'}`;
    });
    const message = `no session with a ZooKeeper server within ${timeoutMs} ms: ${reasons.join('; ')}`;
    return new ZkError('ConnectionLoss', false, { message });
  }

  get session(): SessionView {
    return this.#core.session;
  }

  // ------------------------------------------------------------- operations

  create(
    path: string,
    data: Bytes = null,
    options: CreateOptions & CallOptions = {},
  ): Promise<Created> {
    return this.run(zk.create(path, data, options), options);
  }
  /** Deletes a node. If no version is given, the node may have any version. */
  delete(path: string, options: CallOptions & { readonly version?: number } = {}): Promise<Answer> {
    return this.run(zk.delete(path, options.version), options);
  }
  exists(path: string, options: ReadOptions = {}): Promise<Existence> {
    return this.#read(options, (watch: true) => zk.exists(path, watch), zk.exists(path));
  }
  getData(path: string, options: ReadOptions = {}): Promise<NodeData> {
    return this.#read(options, (watch: true) => zk.getData(path, watch), zk.getData(path));
  }
  getChildren(path: string, options: ReadOptions = {}): Promise<Children> {
    return this.#read(options, (watch: true) => zk.getChildren(path, watch), zk.getChildren(path));
  }
  setData(
    path: string,
    data: Bytes,
    options: CallOptions & { readonly version?: number } = {},
  ): Promise<Written> {
    return this.run(zk.setData(path, data, options.version), options);
  }
  /** Returns who may do what with a node. Without the right to administer it, hashes of passwords are left out. */
  getAcl(path: string, options: CallOptions = {}): Promise<AccessList> {
    return this.run(zk.getAcl(path), options);
  }
  /** `version` is the `aversion` of the node's Stat. */
  setAcl(
    path: string,
    acl: readonly Acl[],
    options: CallOptions & { readonly version?: number } = {},
  ): Promise<Written> {
    return this.run(zk.setAcl(path, acl, options.version), options);
  }
  /** Adds an identity to the session, such as `digest` with `user:password`. */
  async addAuth(scheme: string, auth: string, options: CallOptions = {}): Promise<void> {
    await this.run(zk.addAuth(scheme, auth), options);
  }
  /**
   * Calls `watch` for every change, until `signal` aborts or the session ends. The node need not exist. After a lost
   * connection the next event is `eventsMissed`: changes from that time are not reported.
   */
  addWatch(
    path: string,
    mode: WatchMode,
    watch: (event: WatchFired) => void,
    options: CallOptions = {},
  ): Promise<Answer> {
    const isLast = ({ type }: WatchFired): boolean => type === 'session' || type === 'watchRemoved';
    return this.#answerThenWatch(zk.addWatch(path, mode), watch, options, isLast);
  }
  /** Ends this client's watches of one node; each gets the event `watchRemoved`. Rejects with NoWatcher if the server has none. */
  removeWatches(
    path: string,
    options: CallOptions & { readonly type?: WatchType } = {},
  ): Promise<Answer> {
    return this.run(zk.removeWatches(path, options.type), options);
  }
  /** Returns this session's ephemeral nodes whose paths begin with `prefix`. */
  getEphemerals(prefix = '/', options: CallOptions = {}): Promise<readonly string[]> {
    return this.run(zk.getEphemerals(prefix), options);
  }
  /** Returns how many nodes there are below a node, at any depth. */
  getAllChildrenNumber(path: string, options: CallOptions = {}): Promise<number> {
    return this.run(zk.getAllChildrenNumber(path), options);
  }
  /** Returns the identities of this session's connection. */
  whoAmI(options: CallOptions = {}): Promise<readonly ClientInfo[]> {
    return this.run(zk.whoAmI(), options);
  }
  /** Returns the ensemble's configuration, also if the client has a chroot. */
  getConfig(options: CallOptions = {}): Promise<NodeData> {
    return this.run(zk.getConfig(), options);
  }
  /** Brings the server up to the leader, so that a following read is usually fresh. */
  sync(path: string, options: CallOptions = {}): Promise<Answer> {
    return this.run(zk.sync(path), options);
  }
  async multi(
    operations: readonly MultiOperation[],
    options: CallOptions = {},
  ): Promise<readonly MultiResult[]> {
    return (await this.run(zk.multi(operations), options)).results;
  }
  transaction(options: CallOptions = {}): Transaction {
    return new Transaction((operations) => this.multi(operations, options));
  }

  /** Runs a program, such as a recipe, on this session. */
  async run<T>(program: Program<T>, options: CallOptions = {}): Promise<T> {
    const outcome = await new Promise<ProgramOutcome>((resolve) => {
      this.#start(program, options, resolve);
    });
    return valueOf<T>(outcome, this.run);
  }

  /**
   * Begins a new session if the old one has expired, and resolves once it is connected, however long that takes. Ephemeral
   * nodes, watches, locks and added identities belong to the old session.
   */
  async renewSession(options: CallOptions = {}): Promise<void> {
    // While the session is being closed it is still connected, but takes no requests.
    if (this.#isStopped || this.#closed !== undefined) {
      valueOf(closedOutcome(true), this.renewSession);
    }
    if (this.session.state === 'lost') [this.#core, this.#driver] = this.#openSession();
    await this.run(zk.connected(), options);
  }

  /** Ends the session. Without a connection to a server, the session is left to expire. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  // ---------------------------------------------------------------- private

  async #close(): Promise<void> {
    try {
      await this.run(zk.close());
    } catch (error) {
      if (!(error instanceof ZkError)) throw error;
    } finally {
      this.#stop();
    }
  }

  #stop(): void {
    this.#isStopped = true;
    for (const driver of this.#drivers) driver.stop();
    for (const waiter of [...this.#waiters.values()]) waiter.settle(closedOutcome(false));
  }

  /** Returns the answer of a read. The program continues to run and waits for the watch. */
  async #read<T>(
    options: ReadOptions,
    watched: (watch: true) => Program<T & { readonly watch: WatchHandle }>,
    plain: Program<T>,
  ): Promise<T> {
    const { watch } = options;
    if (watch !== undefined) return this.#answerThenWatch(watched(true), watch, options);
    const outcome = await new Promise<ProgramOutcome>((resolve) => {
      this.#start(plain, options, resolve);
    });
    return valueOf<T>(outcome, this.#read);
  }

  async #answerThenWatch<T>(
    request: Program<T & { readonly watch: WatchHandle }>,
    watch: (event: WatchFired) => void,
    options: CallOptions,
    isLast: (event: WatchFired) => boolean = () => true,
  ): Promise<T> {
    if (typeof watch !== 'function') {
      throw new TypeError(`a watch is a function, not of the type ${typeof watch}`);
    }
    const outcome = await new Promise<ProgramOutcome>((resolve) => {
      const answered = (value: T): void =>
        after(this.#dueEvent, () => resolve({ ok: true, value }));
      const fired = (event: WatchFired): void =>
        this.#deliver(() => {
          if (options.signal?.aborted !== true) watch(event);
        });
      // After the answer, the end of the program no longer changes the promise.
      this.#start(answerThenWatch(request, answered, fired, isLast), options, resolve);
    });
    return valueOf<T>(outcome, this.#answerThenWatch);
  }

  /** An event may arrive together with earlier answers, and the caller gets those first. */
  #deliver(call: () => void): void {
    const due = new Promise<void>((called) => {
      setImmediate(() => {
        if (this.#dueEvent === due) this.#dueEvent = undefined;
        called();
        call();
      });
    });
    this.#dueEvent = due;
  }

  #start(
    body: Program<unknown>,
    options: CallOptions,
    ended: (outcome: ProgramOutcome) => void,
  ): void {
    // Else a version or a mode in their place would be ignored.
    if (typeof options !== 'object') {
      throw new TypeError(
        `options are an object, such as { version: 3 }, not of the type ${typeof options}`,
      );
    }
    const { signal } = options;
    if (signal?.aborted === true) {
      ended({ ok: false, error: signal.reason });
      return;
    }
    if (this.#isStopped) {
      ended(closedOutcome(true));
      return;
    }
    const driver = this.#driver;
    const program = this.#nextProgram++ as ProgramId;
    let earlierEvent: Promise<void> | undefined;
    const noted = withEnd(body, () => {
      earlierEvent = this.#dueEvent;
    });
    const settle = (outcome: ProgramOutcome): void => {
      this.#waiters.delete(program);
      stopListening?.();
      after(earlierEvent, () => ended(outcome));
    };
    const abort = (): void => {
      driver.dispatch({ type: 'program-cancelled', program });
      settle({ ok: false, error: signal?.reason });
    };
    this.#waiters.set(program, { settle });
    const stopListening = signal && onAbort(signal, abort);
    driver.dispatch({ type: 'program-submitted', program, body: noted });
  }

  #sessionChanged(session: SessionView): void {
    switch (session.state) {
      case 'connected':
        this.emit('connected', session);
        break;
      case 'disconnected':
        this.emit('disconnected', session);
        break;
      case 'lost':
        if (this.#closed === undefined) this.emit('expired', session);
        break;
      case 'connecting':
        break;
    }
  }

  async #answerExternal(target: string, value: unknown): Promise<unknown> {
    const service = this.#externals?.[target];
    if (service === undefined) throw new Error(`no external service "${target}" was given`);
    return await service(value);
  }
}

/** A failure gets the stack of the code that awaits `called`, a method of this client. */
function valueOf<T>(outcome: ProgramOutcome, called: (...args: never[]) => unknown): T {
  if (outcome.ok) return outcome.value as T;
  throw calledBy(outcome.error, called);
}

function calledBy(error: unknown, called: (...args: never[]) => unknown): unknown {
  if (error instanceof ZkError) Error.captureStackTrace(error, called);
  return error;
}

/** The outcome of a call on a closed client. A request that was never sent certainly did not happen. */
function closedOutcome(isDefinite: boolean): ProgramOutcome {
  const error = new ZkError('SessionExpired', isDefinite, { message: 'the client was closed' });
  return { ok: false, error };
}

function after(event: Promise<void> | undefined, action: () => void): void {
  if (event === undefined) action();
  else void event.then(action);
}

function* withEnd(body: Program<unknown>, ended: () => void): Program<unknown> {
  try {
    return yield* body;
  } finally {
    ended();
  }
}

function* answerThenWatch<T>(
  request: Program<T & { readonly watch: WatchHandle }>,
  answered: (answer: T) => void,
  fired: (event: WatchFired) => void,
  isLast: (event: WatchFired) => boolean,
): Program<void> {
  const answer = yield* request;
  answered(answer);
  let event: WatchFired;
  do {
    event = yield* zk.awaitWatch(answer.watch);
    fired(event);
  } while (!isLast(event));
}
