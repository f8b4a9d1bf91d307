/**
 * A standalone server: a transaction is committed when it is durable on its disk.
 * Upstream: ZooKeeperServer with Prep → Sync → Final.
 */

import { OpCode, opName } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import type { Zxid } from '../../../wire/zxid.ts';
import type { ClientPort } from '../clients/client-port.ts';
import type { ServingRole } from '../clients/serving.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import type { Request } from '../pipeline/request.ts';
import type { DecidedTxn, Replica } from '../replica/replica.ts';
import type { SessionTracker } from '../session/session-tracker.ts';
import { Primary } from './primary.ts';

export class Standalone implements ServingRole {
  readonly mode = 'standalone';
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #primary: Primary;
  readonly #pending: DecidedTxn[] = [];
  readonly #unsubscribe: () => void;

  constructor(context: CoreContext, replica: Replica, clientPort: ClientPort) {
    this.#context = context;
    this.#replica = replica;
    this.#primary = new Primary(context, replica, replica.storage.lastLogged, (request) =>
      this.submitWrite(request),
    );
    this.#unsubscribe = replica.storage.onFlushed((zxid) => this.#flushed(zxid));
    clientPort.serve(this);
  }

  stop(): void {
    this.#unsubscribe();
    this.#primary.stop();
  }

  get tracker(): SessionTracker {
    return this.#primary.tracker;
  }

  get holdings(): Holdings {
    return { ...this.#primary.holdings, proposals: this.#pending.length };
  }

  submitWrite(request: Request): number | undefined {
    if (this.#primary.isExhausted) this.#primary.beginEpoch();
    const decided = this.#primary.decide(request);
    if (decided === 'malformed') return ErrorCode.MarshallingError;
    this.#context.trace('ProposalSent', {
      zxid: decided.zxid,
      op: opName(request.type),
      session: request.sessionId,
      cxid: request.cxid,
    });
    this.#pending.push(decided);
    const { txn } = decided.txn;
    this.#replica.log(decided, txn.type === OpCode.multi ? txn.body.length : 1);
    return undefined;
  }

  #flushed(zxid: Zxid): void {
    let count = 0;
    for (const decided of this.#pending) {
      if (decided.zxid > zxid) break;
      count++;
    }
    for (const decided of this.#pending.splice(0, count)) {
      this.#context.trace('TxnFlushed', { zxid: decided.zxid });
      this.#primary.applied(decided);
      this.#replica.apply(decided);
    }
  }

  submitSync(): boolean {
    return false;
  }
  checkSession(request: Request): 'ok' | 'expired' | 'moved' {
    return this.#primary.checkSession(request);
  }
  touch(sessionId: bigint, timeoutMs: number): boolean {
    return this.#primary.touch(sessionId, timeoutMs);
  }
  /** No wait is needed: the client port queues the requests of the session behind those of its earlier connections. */
  reopen(sessionId: bigint, timeoutMs: number, done: (isValid: boolean) => void): void {
    done(this.#primary.revalidate(sessionId, timeoutMs));
  }
}
