/**
 * Persistent instances, which a ZooKeeper ensemble keeps. They stay until they are taken out, and each operation needs a
 * quorum. So look-ups are current, and fail in a minority.
 */
import type { ConnectionId, Effects } from '../../base/core.ts';
import type { ServerEffect, ServerEvent } from '../../base/server-core.ts';
import { messageOf } from '../../base/thrown.ts';
import { ClientCore } from '../../client/core/client-core.ts';
import type {
  ClientEffect,
  ClientInput,
  Host,
  Program,
  ProgramId,
} from '../../client/core/program.ts';
import { ensureNode } from '../../client/core/recipes/parents.ts';
import { hasCode, retried } from '../../client/core/recipes/retry.ts';
import { part, toText, zk } from '../../client/core/zk.ts';
import {
  DEFAULT_CLUSTER,
  type Instance,
  type NacosPlace,
  parseJson,
  qualifiedId,
  readInstance,
} from './instance.ts';
import type { Turn } from './turn.ts';

const ROOT = '/umpire-registry';
const SESSION_TIMEOUT_MS = 10_000;
const TIMER = 'zookeeper/';
const LIMIT_TIMER = 'zookeeper-limit/';
const REQUEST_MS = 2000;

export type Outcome<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: string };

export class PersistentInstances {
  readonly #hosts: readonly Host[];
  readonly #turn: Turn;
  /** Undefined before the first request, and after a session was lost. */
  #client: ClientCore | undefined;
  readonly #programs = new Map<ProgramId, (outcome: Outcome<unknown>) => void>();
  /** The client's connections by the ids that the world knows. */
  readonly #connections = new Map<ConnectionId, ConnectionId>();
  /** Multiples of 4: the other even ids are those of `HttpCalls`. */
  #nextConnection = 4;
  #nextProgram = 1;

  constructor(hosts: readonly Host[], turn: Turn) {
    this.#hosts = hosts;
    this.#turn = turn;
  }

  add(instance: Instance, place: NacosPlace, done: (outcome: Outcome<void>) => void): void {
    const path = pathOf(instance.app, qualifiedId(place));
    const data = JSON.stringify(instance);
    this.#run(function* () {
      try {
        yield* zk.setData(path, data);
      } catch (error) {
        if (!hasCode(error, 'NoNode')) throw error;
        yield* ensureNode(zk, pathOf(instance.app));
        yield* zk.create(path, data);
      }
      yield* removeUnqualified(instance.app, place);
    }, done);
  }

  remove(app: string, place: NacosPlace, done: (outcome: Outcome<void>) => void): void {
    this.#run(function* () {
      try {
        yield* zk.delete(pathOf(app, qualifiedId(place)));
      } catch (error) {
        if (!hasCode(error, 'NoNode')) throw error;
      }
      yield* removeUnqualified(app, place);
    }, done);
  }

  list(app: string, done: (outcome: Outcome<readonly Instance[]>) => void): void {
    const { wallMs } = this.#turn;
    this.#run(function* () {
      const found: Instance[] = [];
      try {
        // Like a write it needs a quorum, so what is read after it is current.
        yield* zk.multi([part.check(pathOf(app))]);
        const { children } = yield* zk.getChildren(pathOf(app));
        for (const id of children) {
          const { data } = yield* zk.getData(`${pathOf(app)}/${id}`);
          const instance = readInstance(parseJson(toText(data) ?? ''), wallMs);
          if (instance !== undefined) found.push(instance);
        }
      } catch (error) {
        if (!hasCode(error, 'NoNode')) throw error;
      }
      return found;
    }, done);
  }

  /** Returns false if the event belongs to another part of the core. */
  take(event: ServerEvent): boolean {
    if (event.type === 'timer-fired') {
      const { timer } = event;
      if (timer.startsWith(LIMIT_TIMER)) {
        const program = Number(timer.slice(LIMIT_TIMER.length)) as ProgramId;
        this.#step({ type: 'program-cancelled', program });
        this.#end(program, { ok: false, error: `no answer within ${REQUEST_MS} ms` });
        return true;
      }
      if (!timer.startsWith(TIMER)) return false;
      this.#step({ type: 'timer-fired', timer: timer.slice(TIMER.length) });
      return true;
    }
    if (!('connection' in event)) return false;
    const connection = this.#connections.get(event.connection);
    if (connection === undefined) return false;
    if (event.type === 'connection-closed') this.#connections.delete(event.connection);
    this.#step({ ...event, connection });
    return true;
  }

  #run<T>(program: () => Program<T>, done: (outcome: Outcome<T>) => void): void {
    const id = this.#nextProgram++ as ProgramId;
    this.#programs.set(id, done as (outcome: Outcome<unknown>) => void);
    const atMs = this.#turn.now + REQUEST_MS;
    this.#turn.effects.push({ type: 'set-timer', timer: LIMIT_TIMER + id, atMs });
    if (this.#client === undefined) {
      this.#client = new ClientCore({
        hosts: this.#hosts,
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
        // Differs from server to server, and so does the host that each prefers.
        seed: `${this.#turn.now}`,
      });
      this.#step({ type: 'started' });
    }
    function* body(): Program<T> {
      yield* zk.connected();
      return yield* retried(zk, program);
    }
    this.#step({ type: 'program-submitted', program: id, body: body() });
  }

  #end(program: ProgramId, outcome: Outcome<unknown>): void {
    const done = this.#programs.get(program);
    this.#programs.delete(program);
    this.#turn.effects.push({ type: 'cancel-timer', timer: LIMIT_TIMER + program });
    done?.(outcome);
  }

  #step(input: ClientInput): void {
    const { now, wallMs } = this.#turn;
    const effects: ClientEffect[] = [];
    this.#client?.step({ ...input, now, wallMs }, effects);
    for (const effect of effects) this.#carryOut(effect, this.#turn.effects);
    // Last, because it may start the next program.
    for (const effect of effects) {
      if (effect.type !== 'program-ended') continue;
      const { program, outcome } = effect;
      const error = outcome.ok ? '' : messageOf(outcome.error);
      this.#end(program, outcome.ok ? outcome : { ok: false, error });
    }
  }

  /** Connections and timers are the server's own, under names that no other part uses. */
  #carryOut(effect: ClientEffect, out: Effects<ServerEffect>): void {
    switch (effect.type) {
      case 'dial': {
        const connection = this.#nextConnection as ConnectionId;
        this.#nextConnection += 4;
        this.#connections.set(connection, effect.connection);
        out.push({ ...effect, connection });
        return;
      }
      case 'send':
      case 'close':
      case 'pause-reading':
      case 'resume-reading':
        for (const [connection, own] of this.#connections) {
          if (own !== effect.connection) continue;
          if (effect.type === 'close') this.#connections.delete(connection);
          out.push({ ...effect, connection });
        }
        return;
      case 'set-timer':
      case 'cancel-timer':
        out.push({ ...effect, timer: TIMER + effect.timer });
        return;
      case 'session-changed':
        if (effect.session.state === 'lost') this.#client = undefined;
        return;
      default:
    }
  }
}

/** The older format names a node by the address alone, and has no namespace. Such a node stays until its instance changes. */
function* removeUnqualified(app: string, { address, cluster }: NacosPlace): Program<void> {
  const path = pathOf(app, address);
  try {
    const { data } = yield* zk.getData(path);
    const stored = readInstance(parseJson(toText(data) ?? ''), 0);
    if ((stored?.nacos?.clusterName || DEFAULT_CLUSTER) === cluster) yield* zk.delete(path);
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
  }
}

function pathOf(app: string, id?: string): string {
  const path = `${ROOT}/${encodeURIComponent(app)}`;
  return id === undefined ? path : `${path}/${encodeURIComponent(id)}`;
}
