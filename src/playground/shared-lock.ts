/**
 * The clients take turns with a lock. Its holder writes to a store outside ZooKeeper. Each write carries the fencing
 * token of its lock: a number that grows with every grant. A fenced store refuses a token that is smaller than one that
 * it has seen.
 */
import { ensureNode } from '../../workloads/shared/operations.ts';
import type { Program } from '../client/core/program.ts';
import { acquireLock, releaseLock } from '../client/core/recipes/lock.ts';
import { zk } from '../client/core/zk.ts';
import type { OperationResult } from '../harness/interfaces/workload.ts';
import { formatHex } from '../wire/zxid.ts';
import type { Happening } from './notes.ts';
import { Track } from './track.ts';

const LOCK = '/lock';
/** The name under which clients reach the store. */
export const STORE = 'store';
const WRITES = 2;
/** The holder works for so long after each write. */
const WORK_MS = 700;

export interface StoreWrite {
  readonly client: number;
  /** Counts the grants of the lock. It stands for the fencing token, which is a zxid and hard to read. */
  readonly grant: number;
  /** A client with a later grant has written before. */
  readonly isStale: boolean;
  readonly isAccepted: boolean;
}

export class SharedLock {
  /** Each client that believes that it holds the lock, with the number of its grant. */
  readonly holders = new Track<ReadonlyMap<number, number>>();
  readonly writes = new Track<StoreWrite>();
  readonly #isFenced: boolean;
  readonly #nowUs: () => number;
  readonly #note: (note: Happening) => void;
  /** Their tokens. */
  readonly #grants: string[] = [];
  #highest = 0n;

  constructor(isFenced: boolean, nowUs: () => number, note: (note: Happening) => void) {
    this.#note = note;
    this.#isFenced = isFenced;
    this.#nowUs = nowUs;
    this.holders.add(0, new Map());
  }

  *setUp(): Program<void> {
    yield* ensureNode(LOCK);
  }

  /** One turn of a client: it waits for the lock, writes to the store while it works, and releases the lock. */
  *turn(client: number, id: string): Program<OperationResult> {
    const lock = yield* acquireLock(zk, LOCK, { id });
    if (lock === undefined) return { type: 'fail' };
    const token = formatHex(lock.fence);
    this.#grants.push(token);
    this.#believes(client, this.#grants.length);
    try {
      for (let write = 0; write < WRITES; write++) {
        yield* zk.external(STORE, token);
        yield* zk.sleep(WORK_MS);
      }
    } finally {
      this.#believes(client, undefined);
    }
    yield* releaseLock(zk, lock);
    return { type: 'ok' };
  }

  /** The store's answer to a write with this token. */
  write(client: number, token: string): StoreWrite {
    const isStale = BigInt(token) < this.#highest;
    const isAccepted = !isStale || !this.#isFenced;
    if (!isStale) this.#highest = BigInt(token);
    const write = { client, grant: this.#grants.indexOf(token) + 1, isStale, isAccepted };
    this.writes.add(this.#nowUs(), write);
    return write;
  }

  #believes(client: number, grant: number | undefined): void {
    const holders = new Map(this.holders.latest);
    if (grant === undefined) holders.delete(client);
    else {
      if (holders.size > 0) {
        this.#note({ kind: 'two-holders', clients: [...holders.keys(), client] });
      }
      holders.set(client, grant);
    }
    this.holders.add(this.#nowUs(), holders);
  }
}
