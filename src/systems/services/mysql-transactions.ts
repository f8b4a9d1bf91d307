/** Follows the transaction and the locks of one MySQL session, to tell which reply acknowledges a write. */
import type { ProtocolListener } from './description.ts';
import { mysqlMeaningOf } from './mysql-meaning.ts';
import { type Outcome, STATUS } from './mysql-replies.ts';

export interface Statement {
  readonly text: string;
  /** False if the end of the text is unknown. It then counts as a write. */
  readonly isWhole: boolean;
}

/** A deadlock and a conflict under snapshot isolation end the transaction. Other errors undo only their statement. */
const ENDS_TRANSACTION = [1213, 1020];
const ROLLBACK = /(^|; ?)rollback( work)?( and (no )?chain)?;?$/i;
/** These commit, although a transaction is open afterwards. */
const COMMITS_AND_BEGINS = /^(begin|start transaction|commit)\b/i;

export class SessionState {
  readonly #listener: ProtocolListener;
  /** The writes of the open transaction. The name of the first tells one COMMIT from another. */
  #pending: { readonly kind: string; isEmpty: boolean } | undefined;
  #isInTransaction = false;
  #namedLocks = 0;
  #locksTables = false;

  constructor(listener: ProtocolListener) {
    this.#listener = listener;
  }

  /** `outcomes` has one entry for each result of the request. */
  answered({ text, isWhole }: Statement, outcomes: readonly Outcome[]): void {
    const { name, effect } = mysqlMeaningOf(text.replace(/\s+/g, ' ').trim());
    const { errorNumber } = outcomes.at(-1) as Outcome;
    const done = outcomes.filter(({ status }) => status !== undefined);
    const status = done.at(-1)?.status;
    // A procedure can commit before it fails.
    const hasEffect = status !== undefined || /^call\b/i.test(name);
    if (hasEffect && (effect === 'write' || !isWhole)) {
      this.#pending ??= { kind: name, isEmpty: true };
      // The count of a procedure is only that of its last statement.
      this.#pending.isEmpty &&= !/^call\b/i.test(name) && done.every(({ isEmpty }) => isEmpty);
    }
    if (status !== undefined) {
      this.#isInTransaction = (status & STATUS.inTransaction) !== 0;
      this.#noteLocks(name);
    }
    const isAborted = ENDS_TRANSACTION.includes(errorNumber ?? 0);
    if (isAborted) this.#isInTransaction = false;
    if (isAborted || ROLLBACK.test(name) || (effect === 'commit' && !hasEffect))
      this.#pending = undefined;
    const hasCommitted =
      !this.#isInTransaction || (effect !== 'write' && COMMITS_AND_BEGINS.test(name));
    if (this.#pending !== undefined && hasEffect && hasCommitted) {
      this.#listener.acknowledged(text, this.#pending.kind, this.#pending.isEmpty);
      this.#pending = undefined;
    }
    this.#listener.holds(this.#isInTransaction || this.#namedLocks > 0 || this.#locksTables);
  }

  /** The client has reset its session. */
  reset(): void {
    this.#pending = undefined;
    this.#isInTransaction = false;
    this.#namedLocks = 0;
    this.#locksTables = false;
    this.#listener.holds(false);
  }

  #noteLocks(name: string): void {
    if (/\bget_lock ?\(/i.test(name)) this.#namedLocks++;
    if (/\brelease_lock ?\(/i.test(name)) this.#namedLocks = Math.max(0, this.#namedLocks - 1);
    if (/\brelease_all_locks ?\(/i.test(name)) this.#namedLocks = 0;
    if (/^(un)?lock table/i.test(name)) this.#locksTables = /^lock/i.test(name);
  }
}
