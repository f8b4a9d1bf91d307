/** Starts the servers of a service in its group, in any world. */

import { all, race, sleep, type Task } from '../../base/task.ts';
import type { Server as GroupServer } from '../../harness/interfaces/group.ts';
import type { NodeControls, ServiceSite } from '../../harness/interfaces/running-service.ts';
import { SIGTERM_GRACE_MS } from '../../harness/nemesis/faults.ts';
import { type Description, type Login, loginAt, serverKindOf } from './description.ts';

export interface Server extends GroupServer {
  readonly login: Login;
  /** Runs a function that talks to the server itself, without a link. */
  operate<T>(run: (at: Login) => Promise<T>): Task<T>;
}

export interface ServerRequest {
  /** One server is started for each. They get each other's addresses. */
  readonly names: readonly string[];
  readonly description: Description;
  readonly password: string | undefined;
  readonly takesFaults: boolean;
}

const START_MS = 120_000;
/** A paused server never answers. */
const ANSWER_MS = 2000;

/** Throws an error with this text if the task takes longer. */
export function* within(
  site: ServiceSite,
  limitMs: number,
  task: Task<unknown>,
  late: string,
): Task {
  function* giveUp(): Task {
    yield* sleep(site.world, limitMs);
    throw new Error(late);
  }
  yield* race(task, giveUp());
}

/** Returns when the servers serve, and have got their first data from `setup`. */
export function* startServers(site: ServiceSite, request: ServerRequest): Task<readonly Server[]> {
  const { world, group } = site;
  const { names, description, password, takesFaults } = request;
  const kind = serverKindOf(description, password, takesFaults, (why) => site.fail(why));
  const added = yield* group.addServers(names, kind);
  const servers = added.map((server): Server => {
    const login = loginAt(server, password);
    return { ...server, login, operate: (run) => group.call(() => run(login)) };
  });
  for (const { node } of servers) yield* world.inject({ action: 'start', node });
  const serving = all(servers.map(({ node }) => site.awaitServer(node)));
  yield* within(site, START_MS, serving, `it did not serve within ${START_MS / 1000} s`);

  const logins = servers.map(({ login }) => login);
  for (const [index, server] of servers.entries())
    yield* group.fill(server, async () => {
      if (index > 0) return;
      if (description.form) await description.form(server.login, server.peers ?? logins);
      await description.setup?.(server.login, logins);
    });
  return servers;
}

/** Returns undefined while the server is down, paused or starting. */
export function* tryToAsk<T>(
  site: ServiceSite,
  server: Server,
  ask: (at: Login) => Promise<T>,
): Task<T | undefined> {
  const asked = server.operate((at) => Promise.try(ask, at).catch(() => undefined));
  return (yield* race(asked, sleep(site.world, ANSWER_MS))) ?? undefined;
}

/** Shuts the server down as an operator would, and starts it again. */
export function* restartServer(world: Pick<NodeControls, 'inject'>, node: number): Task {
  yield* world.inject({ action: 'kill', node, graceMs: SIGTERM_GRACE_MS, isForced: true });
  yield* world.inject({ action: 'start', node });
}

/** False if a fault keeps the server down or paused. */
export function* isRunning({ world }: ServiceSite, { node }: Server): Task<boolean> {
  const { state } = yield* world.probe({ probe: 'process', node });
  return state === 'running';
}
