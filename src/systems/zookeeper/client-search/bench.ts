/**
 * One real server core and a few clients, of which one meets faults. The programs of a case keep their outcomes in plain variables,
 * so a fault cannot take the evidence away.
 */

import { messageOf } from '../../../base/thrown.ts';
import { CancelledError, type Program, ZkError } from '../../../client/core/program.ts';
import { hasCode } from '../../../client/core/recipes/retry.ts';
import { zk } from '../../../client/core/zk.ts';
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import { EventQueue } from '../../../harness/world/simulation/event-queue.ts';
import { Server } from '../../../server/core/server.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { HeldCore } from '../lockstep/held-core.ts';
import { drawEnsemble, simulatedConfig } from '../nodes/cluster.ts';
import { BEAT_MS, FrameFaults, SESSION_MS, TICK_MS } from './frame-faults.ts';
import { type ClientSite, SearchedClient } from './searched-client.ts';

/** This node exists when a case begins. */
export const DIR = '/app';

export const REQUEST_MAX_BYTES = 512;

const LIMIT_MS = 90_000;
const STEPS_MAX = 20_000;

const address = { node: 1, host: 'server', clientHost: '', ports: { client: 2181 }, dial: {} };
const usual = simulatedConfig(address, [address], {
  ...drawEnsemble(1),
  tickTimeMs: TICK_MS,
  containerCheckMs: undefined,
  // Small allocations keep a start cheap.
  windowBlockBytes: 4096,
  valueChunkBytes: 4096,
  firstRows: 32,
});
const config = { ...usual, maxFrameSizeBytes: REQUEST_MAX_BYTES };

export interface Role {
  readonly name: string;
  /** The beat at which the program begins. Default: 0. */
  readonly beat?: number;
  /** After an expired session the program begins again on a new one, as the recipes with promises do it. */
  readonly renews?: boolean;
  /** The case does not wait for the end of the program. */
  readonly isEndless?: boolean;
}

export interface Actor {
  readonly name: string;
  client: SearchedClient;
  /** Present while the program is in a call that may be aborted, and after an abort. */
  abort?: 'possible' | 'done' | undefined;
}

/** One case of a recipe. It throws if the recipe breaks a promise. */
export type Play = (bench: Bench) => void;

export const beats = (count: number): Program<void> => zk.sleep(Math.round(count * BEAT_MS));

/** Returns the error of a call, or undefined after a success. The end of the session still ends the program. */
export function* codeOf(call: Program<unknown>): Program<ZkError['code'] | undefined> {
  try {
    yield* call;
    return undefined;
  } catch (error) {
    if (error instanceof ZkError && error.code !== 'SessionExpired') return error.code;
    throw error;
  }
}

/** Runs a call that takes a `signal`. Returns undefined if it was aborted. */
export function* abortable<T>(actor: Actor, call: Program<T>): Program<T | undefined> {
  actor.abort ??= 'possible';
  try {
    return yield* call;
  } catch (error) {
    if (error instanceof CancelledError) return undefined;
    throw error;
  } finally {
    if (actor.abort === 'possible') actor.abort = undefined;
  }
}

export class Bench {
  readonly choices: Choices;
  readonly #faults: FrameFaults;
  readonly #queue = new EventQueue();
  readonly #server: HeldCore;
  readonly #clients: SearchedClient[] = [];
  readonly #endedSessions = new Set<string>();
  readonly #running = new Set<string>();
  #inspector: SearchedClient | undefined;
  #tested: string | undefined;
  #failure: string | undefined;

  constructor(choices: Choices, faultCount: number) {
    this.choices = choices;
    this.#faults = new FrameFaults(choices, faultCount);
    this.#server = new HeldCore({
      config,
      files: new Map(),
      holdsDisk: false,
      makeCore: () => new Server(config),
      onEvent: ({ act, args }) => {
        if (act === 'SessionClosed') this.#endedSessions.add(args.session);
      },
      onExit: (_, reason) => {
        this.#failure ??= `The server ended: ${reason}`;
      },
    });
    this.#server.start();
    this.ask(zk.create(DIR));
  }

  get nowMs(): number {
    return this.#queue.nowUs / 1000;
  }

  /** Chooses the client that meets the faults. */
  test(...names: readonly string[]): void {
    this.#tested = this.choices.pick(names);
    this.choices.note(`Client ${this.#tested} meets the faults.`);
  }

  note({ name }: Actor, text: string): void {
    this.choices.note(`At ${this.nowMs} ms, client ${name} ${text}.`);
  }

  /** The server decides this. The client may not know it yet. */
  isAlive({ client }: Actor): boolean {
    return !this.#endedSessions.has(formatHex(client.session.sessionId));
  }

  /** True if the client has had the time to learn all that happened before this beat. */
  isSettled({ client }: Actor): boolean {
    return client.session.state === 'connected' && client.backUs / 1000 < this.nowMs - BEAT_MS / 2;
  }

  start(role: Role, program: (self: Actor) => Program<unknown>): Actor {
    const { name, beat = 0, renews = false, isEndless = false } = role;
    let isExposed = false;
    const hooks: Partial<ClientSite> = {
      faultAt: (frame, isToClient) =>
        isExposed ? this.#faults.at(frame, isToClient, actor.abort === 'possible') : undefined,
      note: (text) => this.note(actor, text),
      abort() {
        // The lost connection may have ended the call.
        if (actor.abort !== 'possible') return;
        actor.abort = 'done';
        actor.client.cancel();
      },
    };
    const actor: Actor = { name, client: this.#open(hooks) };
    const submit = (): void => this.#submit(actor.client, name, program(actor), expired);
    const expired = (): void => {
      this.note(actor, 'has lost its session');
      // The server last heard of a client up to a third of the timeout before an outage.
      if (!isExposed || this.#faults.outageMs <= (2 * SESSION_MS) / 3)
        this.#failure ??= `Client ${name} lost its session without a long outage.`;
      if (!renews || actor.abort === 'done') return;
      actor.client = this.#open(hooks);
      if (!isEndless) this.#running.add(name);
      submit();
    };
    if (!isEndless) this.#running.add(name);
    // The first millisecond is for the first handshake, which is the same in all cases.
    this.#queue.after(1000 * (1 + beat * BEAT_MS), () => {
      isExposed = name === this.#tested;
      submit();
    });
    return actor;
  }

  /** Returns when all programs have ended and the last outage is over. No fault comes after that. */
  run(): void {
    const isBack = ({ session: { state }, backUs }: SearchedClient): boolean =>
      (state === 'connected' || state === 'lost') && backUs < this.#queue.nowUs;
    let busyMs = this.nowMs;
    this.#drive(() => {
      if (this.#running.size > 0 || !this.#clients.every(isBack)) busyMs = this.nowMs;
      return this.nowMs > busyMs + BEAT_MS;
    });
    this.#faults.end();
  }

  /** Runs a program without faults, before `start` or after `run`. */
  ask<T>(program: Program<T>): T {
    const results: T[] = [];
    function* keeping(): Program<void> {
      results.push(yield* program);
    }
    this.#inspector ??= this.#open({});
    this.#submit(this.#inspector, 'inspector', keeping());
    this.#drive(() => results.length > 0);
    return results[0] as T;
  }

  /** The ephemeral nodes of those of the clients that still have their sessions. */
  nodesOf(actors: readonly Actor[]): string[] {
    const sessions = actors
      .map(({ client }) => client.session)
      .filter(({ state }) => state !== 'lost');
    function* ownedBelow(path: string): Program<string[]> {
      const { children, stat } = yield* zk.getChildren(path);
      const owned = sessions.some(({ sessionId }) => sessionId === stat.ephemeralOwner)
        ? [path]
        : [];
      for (const child of children) owned.push(...(yield* ownedBelow(`${path}/${child}`)));
      return owned;
    }
    return this.ask(ownedBelow(DIR));
  }

  demandNoNodes(actors: readonly Actor[]): void {
    const left = this.nodesOf(actors);
    demand(left.length === 0, `A living session has left ${left.join(' and ')} behind.`);
  }

  #open(hooks: Partial<ClientSite>): SearchedClient {
    const connect: ClientSite['connect'] = () => this.#server.connect('client');
    const client = new SearchedClient({ queue: this.#queue, connect, ...hooks });
    this.#clients.push(client);
    return client;
  }

  /** The core does not report the end of an aborted program, so the program does that itself. */
  #submit(
    client: SearchedClient,
    name: string,
    body: Program<unknown>,
    expired?: () => void,
  ): void {
    const ended = (error?: unknown): void => {
      this.#running.delete(name);
      if (hasCode(error, 'SessionExpired') && expired !== undefined) expired();
      else if (error !== undefined) this.#failure ??= `Client ${name}: ${messageOf(error)}`;
    };
    function* reporting(): Program<void> {
      try {
        yield* body;
        ended();
      } catch (error) {
        ended(error);
      }
    }
    client.submit(reporting());
  }

  #drive(isDone: () => boolean): void {
    for (let steps = 0; !isDone(); steps++) {
      const action = this.#queue.take(1000 * this.#server.dueMs);
      this.#server.advance(this.nowMs);
      action?.();
      for (const client of this.#clients) client.collect();
      if (this.#failure !== undefined) throw new Error(this.#failure);
      if (this.nowMs > LIMIT_MS || steps > STEPS_MAX)
        throw new Error(
          `These clients never finished: ${[...this.#running].join(', ') || this.#tested}.`,
        );
    }
  }
}
