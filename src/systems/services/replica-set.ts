/** The roles of a primary and its replicas, in any world. It moves their addresses when the roles change. */

import { counted } from '../../base/counted.ts';
import { all, race, sleep, type Task } from '../../base/task.ts';
import type { Address } from '../../harness/interfaces/group.ts';
import type { ServiceSite } from '../../harness/interfaces/running-service.ts';
import { linksBetween } from '../../harness/nemesis/faults.ts';
import type { Replication, ReplicationStatus } from './description.ts';
import { isRunning, type Server, tryToAsk } from './servers.ts';

export interface Addresses {
  /** It leads to the primary. */
  readonly primary: Pick<Address, 'moveTo'>;
  /** It leads the replicas to the primary. */
  readonly replication: Address;
  /** One for each replica. */
  readonly reads: readonly Address[];
}

const POLL_MS = 50;
const POLLS_PER_GOAL = 100;
const CATCH_UP_MS = 15_000;

export class ReplicaSet {
  readonly #site: ServiceSite;
  readonly #replication: Replication;
  readonly #addresses: Addresses;
  #primary: Server;
  /** In the order of the addresses for reads. A promotion gives the place of its replica to the old primary. */
  readonly #replicas: Server[];
  /** The old primaries that have not yet rejoined. */
  readonly #deposed: Server[] = [];

  /** The first server is the primary. */
  constructor(
    site: ServiceSite,
    replication: Replication,
    servers: readonly Server[],
    addresses: Addresses,
  ) {
    this.#site = site;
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

  *catchUp(): Task {
    const replicas = this.following().map((replica) => this.#awaitCatchUp(replica));
    yield* race(all(replicas), sleep(this.#site.world, CATCH_UP_MS));
  }

  /** Returns what it has done. `onReplaced` is called when the old primary can acknowledge nothing more. */
  *promote(lagMs: number, kill: (server: number) => Task, onReplaced: () => void): Task<string> {
    const { world } = this.#site;
    const old = this.#primary;
    const links = linksBetween(
      [old.node],
      this.#replicas.map(({ node }) => node),
    );
    const switchLinks = (action: 'cut' | 'join'): Task<unknown> =>
      all(links.map(([from, to]) => world.inject({ action, from, to })));
    if (this.following().length === 0) {
      onReplaced();
      throw new Error('no replica is left to promote');
    }
    yield* switchLinks('cut');
    try {
      yield* sleep(world, lagMs);
      yield* kill(old.node);
      yield* this.#promote(yield* this.#mostAdvanced());
      this.#deposed.push(old);
    } finally {
      onReplaced();
      yield* switchLinks('join');
    }
    // The last bytes of the old primary may still reach the other replicas.
    for (const replica of this.following()) yield* this.#follow(replica);
    return `has promoted ${this.#primary.name}, after ${old.name} had been cut off from ${counted(this.#replicas.length, 'replica')} for ${lagMs} ms and killed`;
  }

  /** A replica that follows the primary. */
  standby(): Server {
    const [first] = this.following();
    if (first === undefined) throw new Error('no replica follows the primary');
    return first;
  }

  /** The primary and this replica exchange their roles. No write is lost, and no session ends. */
  *switchTo(next: Server): Task {
    const old = this.#primary;
    const { host, port } = this.#addresses.replication.of(old.node);
    const holdWrites = (isHeld: boolean): Task<unknown> =>
      old.operate(async (at) => await this.#replication.holdWrites?.(at, isHeld));
    yield* holdWrites(true);
    try {
      yield* this.#awaitCatchUp(next);
      yield* this.#promote(next);
      yield* old.operate((at) => this.#replication.follow(at, { host, port }, next.login));
    } finally {
      yield* holdWrites(false);
    }
    yield* this.#awaitCatchUp(old);
  }

  *#promote(next: Server): Task {
    yield* next.operate((at) => this.#replication.promote(at));
    this.#replicas[this.#replicas.indexOf(next)] = this.#primary;
    this.#primary = next;
    this.#addresses.primary.moveTo(next);
    this.#addresses.replication.moveTo(next);
  }

  /** Makes replicas of the old primaries, as far as they run again. */
  *rejoin(): Task {
    for (const server of [...this.#deposed]) {
      if (!(yield* isRunning(this.#site, server))) continue;
      yield* this.#site.awaitServer(server.node);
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

  following(): readonly Server[] {
    return this.#replicas.filter((replica) => !this.#deposed.includes(replica));
  }

  /** The address for reads leads to the server only when it has the data of the primary. */
  *#follow(server: Server): Task {
    const { world } = this.#site;
    const { node } = server;
    const { host, port } = this.#addresses.replication.of(node);
    const read = this.#addresses.reads[this.#replicas.indexOf(server)];
    read?.moveTo(this.#primary);
    yield* server.operate((at) =>
      this.#replication.follow(at, { host, port }, this.#primary.login),
    );
    if (this.#replication.restartsToFollow) {
      yield* world.inject({ action: 'kill', node });
      yield* world.inject({ action: 'start', node });
    }
    yield* this.#awaitCatchUp(server);
    read?.moveTo(server);
  }

  *#awaitCatchUp(replica: Server): Task {
    while (!(yield* this.#hasCaughtUp(replica))) {
      this.#site.requireAlive();
      yield* sleep(this.#site.world, POLL_MS);
    }
  }

  /** The primary goes on writing, so the replica gets a moment to reach the position that the primary had before it. */
  *#hasCaughtUp(replica: Server): Task<boolean> {
    const goal = yield* this.#statusOf(this.#primary);
    for (let polls = 0; goal !== undefined && polls < POLLS_PER_GOAL; polls++) {
      const status = yield* this.#statusOf(replica);
      if (status?.role !== 'following' || status.history !== goal.history) return false;
      if (status.applied >= goal.applied) return true;
      yield* sleep(this.#site.world, POLL_MS);
    }
    return false;
  }

  *#mostAdvanced(): Task<Server> {
    let best: { readonly server: Server; readonly received: number } | undefined;
    for (const server of this.following()) {
      const { received } = yield* server.operate((at) => this.#replication.statusOf(at));
      if (best === undefined || received > best.received) best = { server, received };
    }
    return best?.server as Server;
  }

  /** Returns undefined while the server is down, paused or starting. */
  #statusOf(server: Server): Task<ReplicationStatus | undefined> {
    return tryToAsk(this.#site, server, (at) => this.#replication.statusOf(at));
  }
}
