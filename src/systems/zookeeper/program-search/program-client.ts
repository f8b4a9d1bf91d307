/** Makes the calls of one client on the shipped `ZooKeeper`, and records what it sees. The wire shows which request belongs to a call. */
import { type ConnectOptions, ZooKeeper } from '../../../client/client.ts';
import type { WatchFired } from '../../../client/core/program.ts';
import { zk } from '../../../client/core/zk.ts';
import type { CaseSite } from '../../../harness/world/programs/case-site.ts';
import type { Socket } from '../../../harness/world/simulation/network.ts';
import {
  OpCode,
  opName,
  ReplyHeader,
  RequestHeader,
  WatcherType,
  WatchTypeRequest,
  Xid,
} from '../../../wire/client.ts';
import { JuteReader } from '../../../wire/jute.ts';
import { ClientNetwork } from '../case-cluster/client-network.ts';
import type { Role } from '../case-cluster/servers.ts';
import { TappedFrames } from '../case-cluster/tapped-frames.ts';
import { digestId } from '../contract/acl.ts';
import {
  type Call,
  type ClientSetup,
  type Controller,
  chainOf,
  isTooLarge,
  type Makers,
  type Outage,
  optionsOf,
  SESSION_MAX_MS,
  serversOf,
} from './program.ts';
import { callText } from './program-text.ts';
import { fullPath, type Link, type Made, type Outcome, type Session } from './records.ts';

/** What the clients of a run share. */
export interface Shared {
  readonly site: CaseSite;
  readonly address: string;
  readonly signalOf: (controller: Controller) => AbortSignal;
  /** The newest zxid that a call has returned. */
  newestAcknowledged: number;
}

interface Wire {
  readonly link: Link;
  readonly session: Session;
  /** The frames of requests and of replies. */
  readonly readers: readonly [TappedFrames, TappedFrames];
  /** The calls whose requests come next, each with the identities before it. */
  readonly calls: (readonly [Made, readonly string[]])[];
}

const hasRequest = ({ method, args }: Call): boolean =>
  method !== 'renewSession' && args[0] !== 'external';

export class ProgramClient {
  readonly sessions: Session[] = [];
  /** The calls that have not settled. */
  readonly open = new Set<Made>();
  readonly #shared: Shared;
  readonly #name: string;
  readonly #setup: ClientSetup;
  readonly #network: ClientNetwork;
  readonly #wires = new Map<Socket, Wire>();
  #client: ZooKeeper | undefined;
  /** The only server that accepts it. */
  #server: Role;
  #unsent: Made[] = [];
  #isClosed = false;
  /** So many more connections may end, because the program has given a reason. */
  #excusedLosses = 0;

  constructor(shared: Shared, name: string, setup: ClientSetup) {
    this.#shared = shared;
    this.#name = name;
    this.#setup = setup;
    this.#network = new ClientNetwork(
      shared.site,
      setup.options.sessionTimeoutMs ?? SESSION_MAX_MS,
    );
    this.#server = setup.to;
    this.#beginSession();
  }

  get #session(): Session {
    return this.sessions.at(-1) as Session;
  }

  get #wire(): Wire {
    return [...this.#wires.values()].at(-1) as Wire;
  }

  get #state(): string | undefined {
    return this.#client?.session.state;
  }

  get isAway(): boolean {
    return this.#state !== 'lost' && (this.#state !== 'connected' || !this.reaches(undefined));
  }

  /** True if a session may have ended on this side alone. */
  get hasLeftSession(): boolean {
    return this.sessions.some(({ seen }) => seen.some(({ type }) => type === 'ended'));
  }

  async connect(hosts: readonly string[]): Promise<void> {
    const options = optionsOf(this.#setup.options, this.#makers(undefined)) as ConnectOptions;
    const client = await ZooKeeper.connect(serversOf(hosts, this.#setup), options);
    this.#client = client;
    this.#connected();
    client.on('connected', () => this.#connected());
    client.on('expired', () => this.#session.seen.push({ type: 'ended' }));
    client.on('disconnected', () => {
      if (this.#excusedLosses-- <= 0 && !this.#session.mayExpire)
        this.#shared.site.failCase(`Client ${this.#name} lost its connection without a reason.`);
    });
  }

  /** Resolves when the call has settled, with its value if it has one. */
  call(call: Call): Promise<unknown> {
    const signal = call.options.signal && this.#shared.signalOf(call.options.signal);
    const isAborted = (): boolean => signal?.aborted === true;
    if (call.method === 'renewSession' && this.#state === 'lost' && !this.#isClosed)
      this.#beginSession();
    const { seen } = this.#session;
    if (call.method === 'close') seen.push({ type: 'ended' });
    if (call.method === 'addAuth' && call.args[0] !== 'digest') this.#excusedLosses += 2;
    const { newestAcknowledged } = this.#shared;
    const made: Made = {
      ...call,
      text: () => callText(this.#name, call),
      newestAcknowledged,
      isAborted,
    };
    const settled = (outcome: Outcome): unknown => {
      this.open.delete(made);
      this.#unsent = this.#unsent.filter((one) => one !== made);
      if ('value' in outcome)
        this.#shared.newestAcknowledged = Math.max(
          this.#shared.newestAcknowledged,
          made.reply?.zxid ?? 0,
        );
      seen.push({
        type: 'answer',
        call: made,
        outcome,
        state: this.#state ?? '',
        isAborted: isAborted(),
      });
      return 'value' in outcome ? outcome.value : undefined;
    };
    const watch = (event: WatchFired): void =>
      void seen.push({ type: 'event', call: made, event, isAborted: isAborted() });
    this.open.add(made);
    if (hasRequest(call) && !isTooLarge(this.#setup, call) && !this.#isClosed)
      this.#unsent.push(made);
    this.#isClosed ||= call.method === 'close';
    this.#release();
    let result: unknown = this.#client;
    for (const [method, ...args] of chainOf(call, this.#makers(watch)))
      result = Reflect.apply(Reflect.get(result as object, method), result, args);
    return (result as Promise<unknown>).then(
      (value) => settled({ value }),
      (error: unknown) => settled({ error }),
    );
  }

  /** Whether this server accepts the client now. A standalone server has no role. */
  reaches(server: Role | undefined): boolean {
    return this.#network.isUp && (server ?? this.#server) === this.#server;
  }

  /** The server does not notice the end of the connection, and may get its last bytes after those of the next one. */
  loseNetwork({ outageMs, to, lateMs }: Outage): void {
    const { site } = this.#shared;
    this.#server = to;
    // A handshake that arrives late may end the next connection too.
    this.#excusedLosses += 2;
    this.#network.beginOutage(outageMs);
    this.#session.mayExpire = this.#network.mayExpire;
    const socket = [...this.#wires.keys()].at(-1);
    if (socket === undefined || socket.isEnded) return;
    socket.peer?.pause();
    site.queue.after(1000 * lateMs, () => socket.peer?.resume());
    socket.fail('the network is down');
  }

  /** Takes the bytes that either end of one of its connections sends. */
  tap(sender: Socket, bytes: Uint8Array): void {
    const { dialler } = sender;
    const wire = this.#wires.get(dialler) ?? {
      link: {},
      session: this.#session,
      readers: [new TappedFrames(), new TappedFrames()],
      calls: [],
    };
    if (!this.#wires.has(dialler)) wire.session.lastLink = wire.link;
    this.#wires.set(dialler, wire);
    const side = sender === dialler ? 0 : 1;
    for (const { frame, isHandshake } of wire.readers[side].take(bytes)) {
      if (isHandshake) continue;
      if (side === 0) this.#requested(wire, new JuteReader(frame));
      else replied(wire, frame);
    }
  }

  #requested({ link, session, calls }: Wire, reader: JuteReader): void {
    const { xid, type } = RequestHeader.read(reader);
    if (xid < 0 || type === OpCode.sasl) return;
    this.#release();
    const [call, ids = []] = calls[0] ?? [];
    // The client removes a persistent watch by itself when its program has ended.
    if (type === OpCode.removeWatches && !isRemoval(session, call, reader)) return;
    if (call === undefined) {
      this.#shared.site.failCase(
        `Client ${this.#name} sent ${opName(type)}, although no call waited.`,
      );
      return;
    }
    calls.shift();
    call.sent = { link, xid, ids };
    session.sent.push(call);
  }

  /** A connected client sends the calls that wait. An identity counts from its place among them on. */
  #release(): void {
    const { ids } = this.#session;
    for (const call of this.#state === 'connected' ? this.#unsent.splice(0) : []) {
      if (call.isAborted()) continue;
      if (call.method !== 'addAuth') this.#wire.calls.push([call, [...ids]]);
      const id = call.args[0] === 'digest' && `digest:${digestId(call.args[1] as string)}`;
      if (id && !ids.includes(id)) ids.push(id);
    }
  }

  #connected(): void {
    this.#session.id = this.#client?.session.sessionId ?? 0n;
    this.#session.seen.push({ type: 'connected', link: this.#wire.link });
    this.#release();
  }

  #beginSession(): void {
    const { sasl } = this.#setup.options;
    const ids = sasl === undefined ? [] : [`sasl:${sasl.user}`];
    this.sessions.push({
      client: this.#name,
      address: this.#shared.address,
      setup: this.#setup,
      id: 0n,
      ids,
      sent: [],
      seen: [],
      mayExpire: false,
    });
    this.#network.beginSession();
  }

  #makers(watch: unknown): Makers {
    return {
      watch,
      externals: { echo: (value: unknown) => value },
      signal: this.#shared.signalOf,
      program: (name, args) => Reflect.apply(Reflect.get(zk, name), zk, args),
    };
  }
}

function isRemoval(session: Session, call: Made | undefined, reader: JuteReader): boolean {
  if (call?.method !== 'removeWatches') return false;
  const { path, type } = WatchTypeRequest.read(reader);
  return (
    path === fullPath(session, call.args[0] as string) &&
    type === WatcherType[call.options.type ?? 'any']
  );
}

function replied({ link, session }: Wire, frame: Uint8Array): void {
  const { xid, zxid } = ReplyHeader.read(new JuteReader(frame));
  if (xid === Xid.setWatches) link.restoredAt = Number(zxid);
  const call = session.sent.findLast(({ sent }) => sent?.link === link && sent.xid === xid);
  if (call !== undefined) call.reply = { zxid: Number(zxid), sizeBytes: frame.length };
}
