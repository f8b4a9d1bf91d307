/** The roles of a primary and its replicas, in any world. It moves their addresses when the roles change. */

import { counted } from '../../base/counted.ts';
import { all, race, sleep, type Task, type Timers, until, untilDone } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type {
  MovableAddress,
  ServiceChange,
  ServiceProgram,
} from '../../harness/interfaces/service-program.ts';
import type { Login, Replication, ReplicationStatus } from './description.ts';

export interface Server extends ServiceProgram, Login {
  readonly name: string;
}

export interface Addresses {
  /** It leads to the primary. */
  readonly primary: Pick<MovableAddress, 'moveTo'>;
  /** It leads the replicas to the primary. */
  readonly replication: MovableAddress;
  /** One for each replica. */
  readonly reads: readonly MovableAddress[];
}

const POLL_MS = 50;
/** A paused server never answers. */
const STATUS_MS = 2000;
const POLLS_PER_GOAL = 100;
const CATCH_UP_MS = 15_000;
/** A server that answers so often without serving has failed to start. */
const START_POLLS = 2400;

export function* operate<T>(server: ServiceProgram, run: (at: Login) => Promise<T>): Task<T> {
  const answer = yield* until<{ readonly value: T } | { readonly error: unknown }>((done) =>
    server.operate?.(run, done),
  );
  if ('error' in answer) throw new Error(messageOf(answer.error));
  return answer.value;
}

/** Polls until the condition holds. It throws if the server fails meanwhile. */
function* awaitThat(timers: Timers, server: ServiceProgram, holds: () => Task<boolean>): Task {
  while (!(yield* holds())) {
    const failure = server.failure();
    if (failure !== undefined) throw new Error(failure);
    yield* sleep(timers, POLL_MS);
  }
}

export function awaitServing(timers: Timers, server: ServiceProgram): Task {
  let polls = 0;
  return awaitThat(timers, server, () => {
    if (++polls > START_POLLS) throw new Error('it does not serve');
    return until((done) => server.isServing(done));
  });
}

export class ReplicaSet {
  readonly #timers: Timers;
  readonly #replication: Replication;
  readonly #addresses: Addresses;
  #primary: Server;
  /** In the order of the addresses for reads. A promotion gives the place of its replica to the old primary. */
  readonly #replicas: Server[];
  /** The old primaries that have not yet rejoined. */
  readonly #deposed: Server[] = [];
  readonly #stopped = new Set<Server>();
  #paused: Server | undefined;

  /** The first server is the primary. */
  constructor(
    timers: Timers,
    replication: Replication,
    servers: readonly Server[],
    addresses: Addresses,
  ) {
    this.#timers = timers;
    this.#replication = replication;
    this.#addresses = addresses;
    this.#primary = servers[0] as Server;
    this.#replicas = servers.slice(1);
  }

  get primary(): Server {
    return this.#primary;
  }

  *setUp(): Task {
    for (const replica of this.#replicas) yield* this.#follow(replica);
  }

  /** Changes the primary. A script may promote a replica during another fault, whose heal then finds nothing to undo. */
  *change(change: ServiceChange): Task {
    const { action } = change;
    if (action === 'start' && !this.#stopped.has(this.#primary)) return;
    if (action === 'resume' && this.#paused !== this.#primary) return;
    yield* this.#change(this.#primary, change);
  }

  *catchUp(): Task {
    const replicas = this.#following().map((replica) => this.#awaitCatchUp(replica));
    yield* race(all(replicas), sleep(this.#timers, CATCH_UP_MS));
  }

  /** Returns what it has done. `onReplaced` is called when the old primary can acknowledge nothing more. */
  *promote(lagMs: number, onReplaced: () => void): Task<string> {
    const { replication } = this.#addresses;
    const old = this.#primary;
    replication.setCut(true);
    try {
      if (this.#following().length === 0) throw new Error('no replica is left to promote');
      yield* sleep(this.#timers, lagMs);
      if (!this.#stopped.has(old)) yield* this.#change(old, { action: 'kill' });
      yield* this.#promote(yield* this.#mostAdvanced());
      this.#deposed.push(old);
    } finally {
      replication.setCut(false);
      onReplaced();
    }
    // The last bytes of the old primary may still reach the other replicas.
    for (const replica of this.#following()) yield* this.#follow(replica);
    return `has promoted ${this.#primary.name}, after ${old.name} had been cut off from ${counted(this.#replicas.length, 'replica')} for ${lagMs} ms and killed`;
  }

  /** A replica that follows the primary. */
  standby(): Server {
    const [first] = this.#following();
    if (first === undefined) throw new Error('no replica follows the primary');
    return first;
  }

  /** The primary and this replica exchange their roles. No write is lost, and no session ends. */
  *switchTo(next: Server): Task {
    const old = this.#primary;
    const { host, port } = this.#addresses.replication;
    const holdWrites = (isHeld: boolean): Task<unknown> =>
      operate(old, async (at) => await this.#replication.holdWrites?.(at, isHeld));
    yield* holdWrites(true);
    try {
      yield* this.#awaitCatchUp(next);
      yield* this.#promote(next);
      yield* operate(old, (at) => this.#replication.follow(at, { host, port }));
    } finally {
      yield* holdWrites(false);
    }
    yield* this.#awaitCatchUp(old);
  }

  *#promote(next: Server): Task {
    yield* operate(next, (at) => this.#replication.promote(at));
    this.#replicas[this.#replicas.indexOf(next)] = this.#primary;
    this.#primary = next;
    this.#addresses.primary.moveTo(next);
    this.#addresses.replication.moveTo(next);
  }

  *rejoin(): Task {
    for (const server of [...this.#deposed]) {
      if (this.#stopped.has(server)) yield* this.#change(server, { action: 'start' });
      yield* awaitServing(this.#timers, server);
      yield* this.#follow(server);
      this.#deposed.splice(this.#deposed.indexOf(server), 1);
    }
  }

  *roles(): Task<{ readonly hasPrimary: boolean; readonly areAllFollowing: boolean }> {
    const servers = [this.#primary, ...this.#replicas];
    const [primary, ...others] = yield* all(servers.map((server) => this.#statusOf(server)));
    return {
      hasPrimary: primary?.role === 'primary',
      areAllFollowing: others.every((status) => status?.role === 'following'),
    };
  }

  #following(): readonly Server[] {
    return this.#replicas.filter((replica) => !this.#deposed.includes(replica));
  }

  *#change(server: Server, change: ServiceChange): Task {
    const { action } = change;
    if (action === 'kill' || action === 'power-loss') this.#stopped.add(server);
    if (action === 'start') this.#stopped.delete(server);
    if (action === 'pause') this.#paused = server;
    else if (this.#paused === server) this.#paused = undefined;
    yield* untilDone((done) => server.change(change, done));
  }

  /** The address for reads leads to the server only when it has the data of the primary. */
  *#follow(server: Server): Task {
    const { host, port } = this.#addresses.replication;
    const read = this.#addresses.reads[this.#replicas.indexOf(server)];
    read?.moveTo(this.#primary);
    yield* operate(server, (at) => this.#replication.follow(at, { host, port }));
    if (this.#replication.restartsToFollow) {
      yield* this.#change(server, { action: 'kill' });
      yield* this.#change(server, { action: 'start' });
    }
    yield* this.#awaitCatchUp(server);
    read?.moveTo(server);
  }

  *#awaitCatchUp(replica: Server): Task {
    yield* awaitThat(this.#timers, replica, () => this.#hasCaughtUp(replica));
  }

  /** The primary goes on writing, so the replica gets a moment to reach the position that the primary had before it. */
  *#hasCaughtUp(replica: Server): Task<boolean> {
    const goal = yield* this.#statusOf(this.#primary);
    for (let polls = 0; goal !== undefined && polls < POLLS_PER_GOAL; polls++) {
      const status = yield* this.#statusOf(replica);
      if (status?.role !== 'following' || status.history !== goal.history) return false;
      if (status.applied >= goal.applied) return true;
      yield* sleep(this.#timers, POLL_MS);
    }
    return false;
  }

  *#mostAdvanced(): Task<Server> {
    let best: { readonly server: Server; readonly received: number } | undefined;
    for (const server of this.#following()) {
      const { received } = yield* operate(server, (at) => this.#replication.statusOf(at));
      if (best === undefined || received > best.received) best = { server, received };
    }
    return best?.server as Server;
  }

  /** Returns undefined while the server is down, paused or starting. */
  *#statusOf(server: Server): Task<ReplicationStatus | undefined> {
    const ask = operate(server, (at) => this.#replication.statusOf(at).catch(() => undefined));
    return (yield* race(ask, sleep(this.#timers, STATUS_MS))) ?? undefined;
  }
}
