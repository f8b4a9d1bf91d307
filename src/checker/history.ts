/**
 * A history: the clients' requests, their answers, and the nemesis's actions, in the order in which the
 * harness saw them. An operation is an invocation and a completion of one process. `info` means that the
 * operation may or may not have happened; its process number is not used again.
 *
 * These are the records of a run, with all that a system adds to them. The engines need a million operations in
 * little memory, so they read columns of integers instead (`history/columns.ts`). Only `pairing.ts` and
 * `linearizability/check.ts` convert between the two.
 */
export type OperationType = 'invoke' | 'ok' | 'fail' | 'info';

/** A system may add fields of its own, by declaration merging. */
export interface HistoryEntry {
  readonly index: number;
  /** A logical thread; a client gets a new number after `info`. */
  readonly process: number | 'nemesis';
  /** Name of the process, if the recorder gave it one. */
  readonly processName?: string;
  readonly type: OperationType;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  /** Nanoseconds on the harness's monotonic clock since the start of the run; a safe integer. */
  readonly time: number;
  /** Name of an error of the system, or `timeout`. */
  readonly error?: string;
  /** On a `fail`: true if a server refused the operation, and false if no answer came. */
  readonly isAnswered?: boolean;
  /** On a `fail`: the operation sent no request, such as the release of a lock that is not held. */
  readonly isIdle?: true;
  /** The server that answered. */
  readonly node?: number;
  /** Name of that server, if the recorder gave it one. */
  readonly nodeName?: string;
  /** Id of the plan's client. */
  readonly client?: number;
  /** Id of the operation or fault in the plan. */
  readonly op?: string;
  /** The client ended with this operation, as a crashed process does. */
  readonly endsClient?: true;
}

/** An invocation paired with its completion; times are history indices. */
export interface Operation {
  readonly process: number;
  readonly f: string;
  readonly key: string | undefined;
  readonly invoke: HistoryEntry;
  /** Absent if the operation never completed, which means the same as `info`. */
  readonly completion: HistoryEntry | undefined;
}
