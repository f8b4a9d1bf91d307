/** The real storage and database of one server process, without the rest of the server. */

import type { FileEffect } from '../../../base/file.ts';
import { bytesOfText, textOfBytes } from '../../../base/latin1.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import type { ServerEffect } from '../../../server/core/context/seam.ts';
import { ServerContext } from '../../../server/core/context/server-context.ts';
import { Storage } from '../../../server/core/storage/storage.ts';
import { Database } from '../../../server/core/tree/database.ts';
import { OPEN_ACL, OpCode } from '../../../wire/client.ts';
import { encodeLogEntry } from '../../../wire/storage.ts';
import { decodeTxn, encodeTxn, type Txn } from '../../../wire/txn.ts';
import { zxidFrom } from '../../../wire/zxid.ts';
import type { Machine } from './machine.ts';
import type { Entry } from './oracle.ts';

const OPERATIONS_MAX = 10_000;

export class StorageProcess {
  readonly context: ServerContext;
  readonly storage: Storage;
  readonly database: Database;
  readonly messages: string[] = [];
  /** Among operations on different files, the newest completes first. */
  isReordering = false;
  /** A tick passes after each operation. */
  isSlow = false;
  readonly #machine: Machine;
  readonly #operations: FileEffect[] = [];
  readonly #effects = { push: (effect: ServerEffect): void => this.#take(effect) };
  readonly #timers = new Set<string>();
  #unapplied: Entry[] | undefined;

  constructor(config: ServerConfig, machine: Machine) {
    this.context = new ServerContext(config, { incarnation: 1, seed: 'search' }, () => {
      throw new Error('The storage reports no protocol events.');
    });
    this.context.enter(0, 0, this.#effects);
    this.storage = new Storage(this.context);
    this.database = new Database(config.thresholds);
    this.#machine = machine;
    this.storage.witnessRegularly();
  }

  #take(effect: ServerEffect): void {
    if (effect.type === 'file') this.#operations.push(effect);
    else if (effect.type === 'log') this.messages.push(effect.message);
    else if (effect.type === 'set-timer') this.#timers.add(effect.timer);
    else if (effect.type === 'halt') this.#machine.exit(effect.reason);
  }

  get isIdle(): boolean {
    return this.#operations.length === 0;
  }

  /** Completes file operations until none is left, or `count` of them. */
  run(count = OPERATIONS_MAX): void {
    const waiting = this.#operations;
    for (let done = 0; done < count; done++) {
      // The end of a turn may ask for another one.
      this.context.turnEnded();
      this.context.turnEnded();
      const path = waiting.at(this.isReordering ? -1 : 0)?.request.path;
      const [next] = waiting.splice(
        waiting.findIndex(({ request }) => request.path === path),
        1,
      );
      if (next === undefined) return;
      const result = this.#machine.perform(next.request);
      this.context.fileCompleted({ type: 'file-completed', operation: next.operation, result });
      if (this.isSlow) this.tick();
    }
    demand(count < OPERATIONS_MAX, 'The file operations do not end.');
  }

  /** Starts a procedure, and returns its result when the disk is idle. */
  complete<T = void>(begin: (done: (result: T) => void) => void): T {
    const results: T[] = [];
    begin((result) => void results.push(result));
    this.run();
    demand(results.length === 1, `The procedure reported its end ${results.length} times.`);
    // Otherwise a recovery must follow.
    if (this.storage.isReady) this.#machine.demandFlushed();
    return results[0] as T;
  }

  tick(): void {
    this.context.enter(this.context.now() + this.context.config.tickTimeMs, 0, this.#effects);
    for (const timer of this.#timers) this.context.timerFired(timer);
  }

  /** A follower too may apply a transaction before its own flush. */
  append(entry: Entry): void {
    this.storage.append(entry.zxid, encodeTxn(txnOf(entry)));
    this.storage.flush();
    if (this.#unapplied === undefined) this.database.apply(txnOf(entry));
    else this.#unapplied.push(entry);
  }

  /** The transactions that `work` logs are applied only after it. */
  unapplied(work: () => void): void {
    this.#unapplied = [];
    work();
    for (const entry of this.#unapplied) this.database.apply(txnOf(entry));
    this.#unapplied = undefined;
  }

  load(history: readonly Entry[]): void {
    this.database.clear();
    for (const entry of history) this.database.apply(txnOf(entry));
  }

  /** The entries that the tree holds. */
  entries(): Entry[] {
    const { tree } = this.database;
    const root = tree.get('/');
    demand(root !== undefined, 'The tree has no root.');
    return Array.from(tree.children(root), ({ stat, data }) => ({
      zxid: zxidFrom(stat.czxid),
      text: data === null ? '' : textOfBytes(data),
    }))
      .filter(({ zxid }) => zxid > 0n)
      .sort((one, other) => Number(one.zxid - other.zxid));
  }
}

/** Each entry creates a znode that is named after its zxid. */
function txnOf({ zxid, text }: Entry): Txn {
  const body = { path: `/${zxid}`, data: bytesOfText(text), acl: OPEN_ACL, isEphemeral: false };
  return {
    header: { clientId: 1n, cxid: 1, zxid, time: 0n, type: OpCode.create },
    txn: { type: OpCode.create, body: { ...body, parentCversion: 1 } },
  };
}

export const loggedBytesOf = (entry: Entry): Uint8Array => encodeLogEntry(encodeTxn(txnOf(entry)));

export function entryOf({ bytes }: { readonly bytes: Uint8Array }): Entry {
  const { header, txn } = decodeTxn(bytes);
  const data = txn.type === OpCode.create ? txn.body.data : null;
  return { zxid: zxidFrom(header.zxid), text: data === null ? '' : textOfBytes(data) };
}
