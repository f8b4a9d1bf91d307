/** One user of a recipe with promises: its client, its outages, and the promises that hold for every call that waits. */
import { messageOf } from '../../../base/thrown.ts';
import { ZooKeeper } from '../../../client/client.ts';
import { hasCode } from '../../../client/core/recipes/retry.ts';
import type { WaitOptions } from '../../../client/recipes.ts';
import { type Choices, demand } from '../../../harness/interfaces/search.ts';
import type { CaseSite } from '../../../harness/world/programs/case-site.ts';
import { sleep } from '../../../harness/world/programs/timers.ts';
import type { Socket } from '../../../harness/world/simulation/network.ts';
import { OpCode } from '../../../wire/client.ts';
import { ClientNetwork } from '../case-cluster/client-network.ts';
import type { Servers } from '../case-cluster/servers.ts';

export const DIR = '/app/recipe';
const SESSION_MS = 3000;
/** A call may end so long after its time limit. */
const GRACE_MS = 510;
const PATIENCE_MS = 60_000;

/** What the users of one case share. */
export interface Scene {
  readonly recipe: string;
  readonly choices: Choices;
  readonly site: CaseSite;
  readonly servers: Servers;
  readonly users: readonly User[];
  /** Ends the faults, and resolves when all users have had the time to learn what happened. */
  settle(): Promise<void>;
}

/** One case of a recipe. It rejects if the recipe breaks a promise. */
export type Use = (scene: Scene) => Promise<void>;

export class User {
  readonly name: string;
  client!: ZooKeeper;
  readonly network: ClientNetwork;
  readonly #scene: Omit<Scene, 'users'>;

  constructor(scene: Omit<Scene, 'users'>, name: string) {
    this.#scene = scene;
    this.name = name;
    this.network = new ClientNetwork(scene.site, SESSION_MS);
  }

  get session(): bigint {
    return this.client.session.sessionId;
  }

  /** The servers decide this. The client may not know it yet. */
  lives(session = this.session): boolean {
    return session !== 0n && !this.hasLogged(OpCode.closeSession, session);
  }

  hasLogged(type: number, session = this.session): boolean {
    return this.#scene.servers.log.some(
      ({ header }) => header.type === type && header.clientId === session,
    );
  }

  async connect(port: number): Promise<void> {
    const hosts = this.#scene.servers.addPort(port, () => this.network.isUp);
    this.client = await ZooKeeper.connect(hosts, { sessionTimeoutMs: SESSION_MS, seed: this.name });
  }

  loseNetwork(socket: Socket, outageMs: number): void {
    const { site, choices } = this.#scene;
    choices.noteFault(this.#sentence(`loses its network for ${outageMs} ms`));
    this.network.beginOutage(outageMs);
    site.queue.after(0, () => socket.fail('the network is down'));
  }

  note(text: string): void {
    this.#scene.choices.note(this.#sentence(text));
  }

  demand(condition: boolean, text: string): void {
    if (!condition)
      this.#scene.site.failCase(`Client ${this.name} of the recipe ${this.#scene.recipe} ${text}.`);
    demand(condition, text);
  }

  pause(): Promise<void> {
    return sleep(this.#scene.choices.pick([0, 0, 20, 300, 1200]));
  }

  /** Resolves with undefined if an outage explains the failure of the call. The user then has a session again. */
  async call<T>(what: string, call: () => Promise<T>): Promise<T | undefined> {
    const startMs = this.#scene.site.nowMs;
    this.note(`calls ${what}`);
    try {
      return await call();
    } catch (error) {
      const isExcused = hasCode(error, 'SessionExpired')
        ? this.network.mayExpire
        : (hasCode(error, 'ConnectionLoss') || hasCode(error, 'OperationTimeout')) &&
          this.network.backMs > startMs;
      this.demand(isExcused, `got an error from ${what} without a reason: ${messageOf(error)}`);
      this.note(`gets ${messageOf(error)}`);
      if (this.client.session.state === 'lost') await this.client.renewSession();
      return undefined;
    }
  }

  /**
   * Draws a time limit and an abort for a call. It gives up by resolving with undefined or false, and only at that limit. If it
   * `isDue`, the longest limit is enough in spite of all outages.
   */
  wait<T>(
    what: string,
    call: (options: WaitOptions) => Promise<T>,
    isDue = true,
  ): Promise<T | undefined> {
    const { choices, site } = this.#scene;
    const timeoutMs = choices.pick([0, 200, 2000, PATIENCE_MS]);
    const abortMs = choices.pick([Infinity, Infinity, Infinity, 1, 250]);
    const stop = new AbortController();
    const timer = abortMs === Infinity ? undefined : setTimeout(() => stop.abort(), abortMs);
    const startMs = site.nowMs;
    return this.call(`${what} with a limit of ${timeoutMs} ms`, async () => {
      try {
        const value = await call({ timeoutMs, ...(timer && { signal: stop.signal }) });
        const hasGivenUp = value === undefined || value === false;
        if (hasGivenUp) this.note('gives up');
        const isEarly = hasGivenUp && site.nowMs - startMs < timeoutMs - 2;
        this.demand(!isEarly, `gave up ${what} before its time`);
        const isStarved = hasGivenUp && isDue && timeoutMs === PATIENCE_MS;
        this.demand(!isStarved, `waited in vain for ${what}, although nobody was in its way`);
        return value;
      } catch (error) {
        if (error !== stop.signal.reason) throw error;
        this.note('has aborted its call');
        return undefined;
      } finally {
        clearTimeout(timer);
        const isLate = site.nowMs - startMs > Math.min(timeoutMs + GRACE_MS, abortMs + 2);
        this.demand(!isLate, `waited for ${what} beyond its time limit or its signal`);
      }
    });
  }

  /** Work that outlives sessions must reject when its client is closed, and so must work that begins `later`. */
  async closeDuring(work: Promise<unknown>, later = () => work): Promise<void> {
    this.note('closes its client');
    const ends = await Promise.allSettled([work, this.client.close().then(later)]);
    const isTold = ends.every((end) => 'reason' in end && hasCode(end.reason, 'SessionExpired'));
    this.demand(isTold, 'was not told that the close has ended its work');
  }

  #sentence(text: string): string {
    return `At ${this.#scene.site.nowMs.toFixed(1)} ms, client ${this.name} ${text}.`;
  }
}

/** Each user takes a few turns, with pauses between them. */
export async function inTurns(
  { users, choices }: Scene,
  turn: (user: User, round: number) => Promise<void>,
): Promise<void> {
  const rounds = choices.pick([1, 2, 4]);
  await Promise.all(
    users.map(async (user) => {
      for (let round = 0; round < rounds; round++) {
        await user.pause();
        await turn(user, round);
      }
    }),
  );
}
