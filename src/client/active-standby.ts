/**
 * Keeps one of several processes active, such as one of two NameNodes. It speaks Hadoop's protocol: see
 * `core/recipes/failover.ts` for the znodes and the order of steps.
 *
 *   const elector = new ActiveStandbyElector(client, '/hadoop-ha/mycluster');
 *   const self = writeActiveNodeInfo({ nameserviceId: 'mycluster', namenodeId: 'nn1', … });
 *   const candidacy = elector.join(self, { fence, becomeActive, becomeStandby });
 *   …
 *   await candidacy.quit();
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ZooKeeper } from './client.ts';
import {
  type ActiveLock,
  activeLockPath,
  leaveBreadcrumb,
  removeBreadcrumb,
  SLEEP_AFTER_FAILURE_MS,
  takeActiveLock,
} from './core/recipes/failover.ts';
import { awaitChange } from './core/recipes/lock.ts';
import { below } from './core/recipes/parents.ts';
import { hasCode } from './core/recipes/retry.ts';
import { zk } from './core/zk.ts';
import { unlessAborted } from './time-limit.ts';

/** The part of the process that the elector controls. Calls come one after another. */
export interface FailoverTarget {
  /**
   * Makes sure that another process is not active any more: asks it to stand by, or cuts it off. `earlier` is the data
   * that it joined with. If this rejects, the own process does not become active and stands again later.
   */
  fence(earlier: Uint8Array): Promise<void>;
  /** If this rejects, another process gets a chance first. Called again after a lost connection. */
  becomeActive(): Promise<void>;
  becomeStandby(): Promise<void>;
  /**
   * The connection is lost, so it is unknown which process is active. Hadoop's controller does nothing here: its
   * NameNode stays active until another one fences it.
   */
  enterNeutralMode?(): void;
  /** Called with the reason why the process did not become active, such as the error of `fence`. */
  couldNotBecomeActive?(error: unknown): void;
}

export interface Candidacy {
  /** Resolves after `quit`. Rejects if the election cannot go on, for example because the client was closed. */
  readonly ended: Promise<void>;
  /**
   * Leaves the election and ends the session. With `needsFencing` the next active process fences this one. Without it
   * this process must have stopped being active before. It does not wait for `fence`, but for the other calls.
   */
  quit(options?: { readonly needsFencing?: boolean }): Promise<void>;
}

/** Keeps one of several processes active, by the protocol of Hadoop's failover controller. */
export class ActiveStandbyElector {
  readonly #client: ZooKeeper;
  readonly #dir: string;

  /** `client` must be used by this elector alone, because the elector ends its session and begins new ones. */
  constructor(client: ZooKeeper, dir: string) {
    this.#client = client;
    this.#dir = dir;
  }

  /** Takes part in the election until `quit`. `data` names this process to the others; Hadoop has `ActiveNodeInfo`. */
  join(data: Uint8Array, target: FailoverTarget): Candidacy {
    const leaving = new AbortController();
    const member = new Member(this.#client, this.#dir, data, target, leaving.signal);
    const ended = member.run();
    // The caller may look at `ended` later.
    ended.catch(() => {});
    const quit = async ({ needsFencing = false } = {}): Promise<void> => {
      // If the process becomes active only after this, the caller cannot have stopped it. So the next one fences it.
      const hasStopped = member.isActive && !needsFencing;
      leaving.abort();
      await ended;
      await member.leave(hasStopped);
    };
    return { ended, quit };
  }
}

type State = 'neutral' | 'standby' | 'active';

class Member {
  #state: State = 'neutral';
  readonly #client: ZooKeeper;
  readonly #dir: string;
  readonly #data: Uint8Array;
  readonly #target: FailoverTarget;
  readonly #signal: AbortSignal;

  constructor(
    client: ZooKeeper,
    dir: string,
    data: Uint8Array,
    target: FailoverTarget,
    signal: AbortSignal,
  ) {
    this.#client = client;
    this.#dir = dir;
    this.#data = data;
    this.#target = target;
    this.#signal = signal;
  }

  get isActive(): boolean {
    return this.#state === 'active';
  }

  async run(): Promise<void> {
    const signal = this.#signal;
    try {
      while (!signal.aborted) await this.#standOnce();
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  async #standOnce(): Promise<void> {
    const signal = this.#signal;
    try {
      await this.#client.renewSession({ signal });
      await this.#untilChanged();
    } catch (error) {
      if (signal.aborted || !hasCode(error, 'SessionExpired')) throw error;
      this.#enterNeutralMode();
      // A closed client also reports SessionExpired. It cannot begin a new session, so this throws.
      await this.#client.renewSession({ signal });
    }
  }

  /** Ends the session, and with it the lock. `hasStopped`: this process need not be fenced. */
  async leave(hasStopped: boolean): Promise<void> {
    if (hasStopped) {
      await ignoringLoss(this.#client.run(removeBreadcrumb(zk, this.#dir, this.#data)));
    }
    await ignoringLoss(this.#client.run(zk.close()));
  }

  /** Becomes active or standby, and waits until the lock changes or the connection is lost. */
  async #untilChanged(): Promise<void> {
    const client = this.#client;
    const lost = new AbortController();
    const disconnected = (): void => lost.abort(lost);
    client.once('disconnected', disconnected);
    const signal = AbortSignal.any([this.#signal, lost.signal]);
    try {
      const take = () => takeActiveLock(zk, this.#dir, this.#data);
      const lock = await client.run(below(zk, this.#dir, take), { signal });
      if (lock === undefined) await this.#becomeStandby();
      else if (!(await this.#becomeActive(lock))) {
        lost.signal.throwIfAborted();
        return;
      }
      await client.run(awaitChange(zk, activeLockPath(this.#dir), undefined), { signal });
    } catch (error) {
      if (error !== lost) throw error;
      this.#enterNeutralMode();
    } finally {
      client.off('disconnected', disconnected);
    }
  }

  async #becomeActive(lock: ActiveLock): Promise<boolean> {
    if (this.#state === 'active') return true;
    try {
      const { earlier } = lock;
      if (earlier !== undefined) {
        await unlessAborted(this.#signal, () => this.#target.fence(earlier));
      }
      await this.#client.run(leaveBreadcrumb(zk, lock), { signal: this.#signal });
      await this.#target.becomeActive();
      this.#state = 'active';
      return true;
    } catch (error) {
      if (this.#signal.aborted) throw error;
      this.#target.couldNotBecomeActive?.(error);
      await ignoringLoss(this.#client.run(zk.close()));
      await sleep(SLEEP_AFTER_FAILURE_MS, undefined, { signal: this.#signal });
      return false;
    }
  }

  async #becomeStandby(): Promise<void> {
    if (this.#state === 'standby') return;
    this.#state = 'standby';
    await this.#target.becomeStandby();
  }

  #enterNeutralMode(): void {
    if (this.#state === 'neutral') return;
    this.#state = 'neutral';
    this.#target.enterNeutralMode?.();
  }
}

/** Without a connection the session ends by its timeout, and a breadcrumb that stays only causes a needless fencing. */
async function ignoringLoss(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!hasCode(error, 'SessionExpired') && !hasCode(error, 'ConnectionLoss')) throw error;
  }
}
