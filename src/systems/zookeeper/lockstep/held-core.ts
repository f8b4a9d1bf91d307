/** One server core in lockstep. Its timers fire, and its connections deliver, only on command. */
import type { ConnectionId, Core } from '../../../base/core.ts';
import {
  BufferedConnection,
  type HeldConnection,
  type HeldDial,
} from '../../../harness/interfaces/held-network.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import type { TraceHash } from '../../../harness/world/simulation/trace-hash.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import type { ServerEffect, ServerEvent, ServerInput } from '../../../server/core/context/seam.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { HeldDisk } from './held-disk.ts';

export type MakeCore = (config: ServerConfig) => Core<ServerEvent, ServerEffect>;

interface HeldCoreOptions {
  readonly config: ServerConfig;
  readonly files: ServerFiles;
  readonly holdsDisk: boolean;
  readonly makeCore: MakeCore;
  readonly hash?: TraceHash;
  readonly onEvent: (event: ProtocolEvent) => void;
  readonly onExit: (code: number, reason: string, isCrash: boolean) => void;
}

const WALL_MS = 1_700_000_000_000;
const CRASH_EXIT_CODE = 70;
/** These timers are pauses within one step of the model, so they fire at once. */
const PAUSES = ['election/finalize', 'follower/dial'];
export const RETAIN_TIMER = 'replica/retain';

export class HeldCore {
  readonly disk: HeldDisk;
  readonly dials: HeldDial[] = [];
  readonly #options: HeldCoreOptions;
  readonly #timers = new Map<string, number>();
  readonly #inbox: ServerInput[] = [];
  readonly #listeners = new Set<string>();
  readonly #connections = new Map<ConnectionId, BufferedConnection>();
  #core: ReturnType<MakeCore> | undefined;
  #isStepping = false;
  #incarnation = 0;
  #nowMs = 0;
  #lastAccepted = -1;

  constructor(options: HeldCoreOptions) {
    this.#options = options;
    this.disk = new HeldDisk(options.files, (operation, result) =>
      this.#give({ type: 'file-completed', operation, result }),
    );
  }

  get isUp(): boolean {
    return this.#core !== undefined;
  }

  /** Returns when the server has read its disk. */
  start(): void {
    const { makeCore, config, holdsDisk } = this.#options;
    this.#core = makeCore(config);
    this.disk.isHolding = false;
    this.#give({ type: 'started', incarnation: ++this.#incarnation, seed: 'lockstep' });
    this.disk.isHolding = holdsDisk;
  }

  losePower(): void {
    this.#core = undefined;
    for (const connection of this.#connections.values()) connection.state = 'closed';
    for (const all of [this.#connections, this.#timers, this.#listeners]) all.clear();
    this.disk.losePower();
  }

  connect(listener: string): HeldConnection {
    this.#lastAccepted += 2;
    const connection = this.#lastAccepted as ConnectionId;
    const held = this.#open(connection, this.#listeners.has(listener) ? 'open' : 'closed');
    if (held.state === 'open')
      this.#give({ type: 'connection-accepted', connection, listener, remote: '10.0.1.1:50000' });
    return held;
  }

  /** The time of the next timer. */
  get dueMs(): number {
    return Math.min(...this.#timers.values());
  }

  /** Moves the server's clock, and fires the timers that are due. */
  advance(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const [timer, atMs] of this.#timers) if (atMs <= nowMs) this.fire(timer);
  }

  /** Moves the server's clock to this timer and fires it, if it is set. */
  fire(timer: string): void {
    // A late timer sets itself again, to give other input a turn.
    for (let dueMs = Infinity; ; dueMs = this.#nowMs) {
      const atMs = this.#timers.get(timer);
      if (atMs === undefined || atMs > dueMs) return;
      this.#timers.delete(timer);
      this.#nowMs = Math.max(this.#nowMs, atMs);
      this.#give({ type: 'timer-fired', timer });
    }
  }

  #open(connection: ConnectionId, state: HeldConnection['state']): BufferedConnection {
    const held = new BufferedConnection(state, {
      accept: () => this.#give({ type: 'connection-established', connection }),
      write: (bytes) => this.#give({ type: 'bytes-received', connection, bytes }),
      close: () => this.#give({ type: 'connection-closed', connection, reason: 'reset' }),
    });
    this.#connections.set(connection, held);
    return held;
  }

  /** Input that an effect causes waits, so that the core is never entered twice. */
  #give(input: ServerInput): void {
    this.#inbox.push(input);
    if (this.#isStepping) return;
    this.#isStepping = true;
    for (let next = this.#inbox.shift(); next !== undefined; next = this.#inbox.shift())
      this.#step(next);
    this.#isStepping = false;
    for (const timer of PAUSES) this.fire(timer);
    if (!this.disk.isHolding) this.fire(RETAIN_TIMER);
  }

  #step(input: ServerInput): void {
    const effects: ServerEffect[] = [];
    try {
      this.#core?.step({ ...input, now: this.#nowMs, wallMs: WALL_MS }, effects);
    } catch (error) {
      this.#exit(CRASH_EXIT_CODE, (error as Error).stack ?? String(error), true);
    }
    for (const effect of effects) if (this.isUp) this.#carryOut(effect);
  }

  #exit(code: number, reason: string, isCrash: boolean): void {
    this.losePower();
    this.#options.onExit(code, reason, isCrash);
  }

  #carryOut(effect: ServerEffect): void {
    this.#options.hash?.value(effect);
    switch (effect.type) {
      case 'file':
        this.disk.request(effect);
        return;
      case 'set-timer':
        this.#timers.set(effect.timer, effect.atMs);
        return;
      case 'cancel-timer':
        this.#timers.delete(effect.timer);
        return;
      case 'trace':
        this.#options.onEvent(effect.event);
        return;
      case 'halt':
        this.#exit(effect.code, effect.reason, false);
        return;
      case 'await-turn':
        this.#inbox.unshift({ type: 'turn-ended' });
        return;
      default:
        this.#useNetwork(effect);
    }
  }

  #useNetwork(effect: ServerEffect): void {
    if (effect.type === 'listen') {
      this.#listeners.add(effect.listener);
      this.#give({ type: 'listening', listener: effect.listener });
    } else if (effect.type === 'unlisten') this.#listeners.delete(effect.listener);
    else if (effect.type === 'dial') {
      const peer = this.#options.config.servers.find(({ host }) => host === effect.host);
      const port = effect.port === peer?.quorumPort ? 'quorum' : 'election';
      const connection = this.#open(effect.connection, 'connecting');
      this.dials.push({ to: peer?.sid ?? 0, port, connection });
    } else if (effect.type === 'send') {
      const { connection, bytes } = effect;
      this.#connections.get(connection)?.received.push(bytes);
      this.#give({ type: 'bytes-drained', connection, sizeBytes: bytes.length });
    } else if (effect.type === 'close') {
      const held = this.#connections.get(effect.connection);
      if (held !== undefined) held.state = 'closed';
    }
  }
}
