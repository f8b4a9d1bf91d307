/** The roles of servers that elect their leader themselves. */

import { all, sleep, type Task } from '../../base/task.ts';
import type { ServiceSite } from '../../harness/interfaces/running-service.ts';
import type { Description } from './description.ts';
import { isRunning, type Server, tryToAsk } from './servers.ts';

const POLL_MS = 200;
/** How long a fault waits for a server with the role that it targets. */
const FIND_MS = 3000;

type Role = 'leader' | 'follower';

export class ElectedRoles {
  readonly #site: ServiceSite;
  readonly #servers: readonly Server[];
  readonly #role: Description['role'];
  readonly #election: Description['election'];

  /** Without `role`, the first server counts as the leader. */
  constructor(site: ServiceSite, servers: readonly Server[], { role, election }: Description) {
    this.#site = site;
    this.#servers = servers;
    this.#role = role;
    this.#election = election;
  }

  /** Returns undefined if no server has the role in time. The `excluded` servers are not asked. */
  *find(
    role: Role,
    withinMs = FIND_MS,
    excluded: readonly number[] = [],
  ): Task<Server | undefined> {
    const { world } = this.#site;
    const ask = this.#role;
    if (ask === undefined) return this.#servers[role === 'leader' ? 0 : 1];
    const deadlineNs = world.nowNs() + withinMs * 1e6;
    const servers = this.#servers.filter(({ node }) => !excluded.includes(node));
    for (;;) {
      const roles = yield* all(servers.map((server) => tryToAsk(this.#site, server, ask)));
      const found = servers[roles.indexOf(role)];
      if (found !== undefined || world.nowNs() >= deadlineNs) return found;
      this.#site.requireAlive();
      yield* sleep(world, POLL_MS);
    }
  }

  /** Waits for a leader, unless a fault still holds a server down. */
  *settle(): Task {
    if (this.#role === undefined) return;
    const running = yield* all(this.#servers.map((server) => isRunning(this.#site, server)));
    if (running.includes(false)) return;
    let leader: Server;
    do leader = (yield* this.find('leader', Infinity)) as Server;
    while (!(yield* this.#isFollowed(leader)));
  }

  /** A leader that was cut off or paused may not know yet that it has been replaced. */
  *#isFollowed(leader: Server): Task<boolean> {
    const site = this.#site;
    const election = this.#election;
    if (election === undefined) return true;
    const haveCaughtUp = yield* tryToAsk(site, leader, (at) => election.followersOf(at));
    for (let waitedMs = 0; waitedMs < FIND_MS; waitedMs += POLL_MS) {
      if (haveCaughtUp && (yield* tryToAsk(site, leader, haveCaughtUp))) return true;
      yield* sleep(site.world, POLL_MS);
    }
    return false;
  }
}
