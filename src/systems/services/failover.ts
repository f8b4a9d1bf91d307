/** Leaves sessions of the nodes on a real standby, while the address of the service leads to the primary again. */

import { counted } from '../../base/counted.ts';
import { sleep, type Task, type Timers } from '../../base/task.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import type { ServiceEnd } from '../../harness/interfaces/running-service.ts';
import type { Replication } from './description.ts';
import type { ReplicaSet } from './replica-set.ts';
import type { Server } from './servers.ts';

export interface FailoverSite extends Timers {
  /** The replicas of the test, or else one standby, which starts at the first call. Throws if none can follow the primary. */
  standbys(): Task<ReplicaSet>;
  /** New connections of the nodes go to this server. */
  leadNodesTo(server: Server): void;
  /** The address of a node that uses the service. A question through another link would make that link look used. */
  entrance(): Task<HostAndPort>;
}

/** How long the nodes get to reconnect before the roles change back. */
const RECONNECT_MS = 3000;
const POLL_MS = 50;

export class StandbyFailover {
  readonly #site: FailoverSite;
  readonly #replication: Replication;
  #set: ReplicaSet | undefined;
  /** Present from the start of a failover to its heal. */
  #standby: Server | undefined;
  /** The start of the first failover that has left sessions on a standby. */
  #strandedSinceNs: number | undefined;
  #startNs = 0;

  constructor(site: FailoverSite, replication: Replication) {
    this.#site = site;
    this.#replication = replication;
  }

  /** Waits for an up-to-date standby. It throws if the settings of the server allow none. */
  *prepare(): Task {
    const set = yield* this.#site.standbys();
    this.#set = set;
    // This throws before anything has changed, if the server does not accept the command.
    yield* set.primary.operate(async (at) => await this.#replication.holdWrites?.(at, false));
    yield* set.catchUp();
    this.#standby = set.standby();
  }

  /** Returns what it has done, or undefined if no session was affected. */
  *start(nowNs: number): Task<string | undefined> {
    const [set, standby] = [this.#set as ReplicaSet, this.#standby as Server];
    this.#startNs = nowNs;
    if (this.#replication.holdWrites !== undefined) return yield* this.#switchTwice(set, standby);
    // The primary could become a standby only by a restart. Its clients would then reconnect before its address has moved.
    this.#site.leadNodesTo(standby);
    const ended = yield* set.primary.operate((at) => this.#replication.endSessions(at));
    return `has ended ${counted(ended, 'session')}, and its address leads to the standby ${standby.name}`;
  }

  /**
   * The first switch closes the connections, as Sentinel does. The second leaves them open, as a hosted service does. Afterwards each
   * server has its former role.
   */
  *#switchTwice(set: ReplicaSet, standby: Server): Task<string | undefined> {
    const { primary } = set;
    const others = yield* this.#sessionsOn(standby);
    yield* set.switchTo(standby);
    const ended = yield* primary.operate((at) => this.#replication.endSessions(at));
    let moved = 0;
    for (let ms = 0; moved < Math.max(1, ended) && ms < RECONNECT_MS; ms += POLL_MS) {
      yield* sleep(this.#site, POLL_MS);
      moved = (yield* this.#sessionsOn(standby)) - others;
    }
    yield* set.switchTo(primary);
    if (moved <= 0) return undefined;
    return `has made ${standby.name} a replica while ${counted(moved, 'session')} used it as the primary`;
  }

  /** Asks the server that the nodes reach whether it is a standby. */
  *isInEffect(): Task<boolean> {
    const { primary } = this.#set as ReplicaSet;
    const switched = this.#replication.holdWrites && this.#standby;
    const { host, port } = switched ?? (yield* this.#site.entrance());
    const { role } = yield* primary.operate((at) =>
      this.#replication.statusOf({ ...at, host, port }),
    );
    return role !== 'primary';
  }

  /** Afterwards new sessions reach the primary. */
  *heal(): Task {
    const standby = this.#standby;
    if (standby === undefined) return;
    this.#standby = undefined;
    this.#site.leadNodesTo((this.#set as ReplicaSet).primary);
    if ((yield* this.#sessionsOn(standby)) > 0) this.#strandedSinceNs ??= this.#startNs;
  }

  hint(name: string): Pick<ServiceEnd, 'text' | 'sinceNs'> | undefined {
    if (this.#strandedSinceNs === undefined) return undefined;
    const text = `left sessions on a standby in a failover. A client has to close a connection that cannot write. If your production server has no standby, use --without ${name}-${this.#replication.fault}`;
    return { text, sinceNs: this.#strandedSinceNs };
  }

  #sessionsOn(server: Server): Task<number> {
    return server.operate((at) => this.#replication.countSessions(at));
  }
}
