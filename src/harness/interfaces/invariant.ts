/** A rule about the data in a database. The run evaluates its query on a direct connection, and records what a checker needs. */

/** The values are in the database's text form. */
export type Row = readonly string[];

/** The result of a query of an invariant. */
export interface QueryResult {
  readonly columns: Row;
  readonly rows: readonly Row[];
  /** @internal Present if each row stands for an event. It has the time of each row in the run. */
  readonly timesNs?: readonly number[];
}

// oxlint-disable-next-line typescript/no-explicit-any -- Only the test knows the shapes of its data and of its clients.
export type Untyped = any;

/** Gets a direct connection to each service, by its name in `uses`. Each element of its result is a row. */
export type QueryFunction = (services: Untyped) => readonly unknown[] | Promise<readonly unknown[]>;

/** An HTTP request that a service has carried out. */
export interface RecordedCall {
  /** The calls of a run are numbered from 1. Use it for the ids that the service assigns. */
  readonly id: number;
  readonly method: string;
  readonly path: string;
  /** The parts of the path that its route has named, such as `id` in `/charges/:id`. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, Untyped>>;
  /** Their names are in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** JSON and forms are parsed, and any other body is text. Without a body, it is an empty object. */
  readonly body: Untyped;
  /** The body of the response. */
  readonly response: Untyped;
}

/** A query with one row for each call that a service has carried out. */
export interface CallsQuery {
  /** The name of the service in `uses`. */
  readonly calls: string;
  /** The key of one route, such as `POST /charges`. Default: all routes except those that only read. */
  readonly route?: string;
  /** Returns the first column, or `null` to leave the call out. */
  value(call: RecordedCall): unknown;
}

/** A text for the service's `query`, a function, or an object that a service understands. */
export type Query = string | QueryFunction | CallsQuery | object;

/** How often the first column of a query has to contain the value of an acknowledged write. */
export const COUNTS = {
  'exactly-once': { isRequired: true, mayRepeat: false },
  'at-least-once': { isRequired: true, mayRepeat: true },
  'at-most-once': { isRequired: false, mayRepeat: false },
} as const;

export const countOf = ({ kind }: Invariant): (typeof COUNTS)[keyof typeof COUNTS] | undefined =>
  kind === 'always-empty' || kind === 'eventually-empty' ? undefined : COUNTS[kind];

/** The database has rejected a query because of its text or of the data, and not because of a fault. */
export class QueryError extends Error {
  override readonly name = 'QueryError';
}

export interface Invariant {
  readonly name: string;
  /**
   * - `always-empty`: the query never returns a row.
   * - `eventually-empty`: it returns no row once the system has settled.
   * - The others are in `COUNTS`. They too apply once the system has settled.
   */
  readonly kind: 'always-empty' | 'eventually-empty' | keyof typeof COUNTS;
  readonly query: string | object;
  /** The kind of entity whose ids the query returns. Otherwise it returns the values of the operations. */
  readonly by: string | undefined;
  /** The name of the service. It may be left out if only one service takes queries. */
  readonly database: string | undefined;
  /** True for the operations whose values the query returns, or which may have written its rows. */
  concerns(f: string): boolean;
  /** The test has named those operations. Otherwise they are all writes. */
  readonly namesOperations: boolean;
  /** The wait for a system that is still settling ends after so many milliseconds without progress. */
  readonly withinMs: number;
}

/** A row appeared between the indices `from` and `to` of the history, and was first seen at `timeNs`. */
export interface Appearance {
  readonly from: number;
  readonly to: number;
  readonly timeNs: number;
}

/** The note that a run adds to its history for an invariant: its violation, or else the last result of its query. */
export interface Observation {
  readonly invariant: string;
  /** The length of the history when the query began. */
  readonly sinceIndex: number;
  /** The number of rows. */
  readonly count: number;
  /** How often the query has succeeded in this run. */
  readonly looks: number;
  /** Operations or faults were still to come, so a row that is missing may only be late. */
  readonly isEarly?: true;
  /** The first rows, unless the data of services must not be stored. */
  readonly sample?: QueryResult;
  /** For a query that must be empty: when its first row appeared. */
  readonly appeared?: Appearance;
  /** For a query that counts: the values that operations have sent, each as often as it was returned. */
  readonly values?: readonly string[];
  /** The sent values that the query returned before the first operation. They prove nothing. */
  readonly initial?: readonly string[];
  /** The first value that has several new rows. It is `…` where the data of services must not be stored and no operation has sent it. */
  readonly repeated?: {
    readonly value: string;
    readonly count: number;
    readonly sample?: QueryResult;
    readonly timesNs?: readonly number[];
  };
  /** For a query that counts: the number of new rows whose values none of the invariant's operations has sent. */
  readonly foreign?: number;
  /** The new rows whose values no operation at all has sent. `isOwn`: the application also wrote such rows while it got no requests. */
  readonly unsent?: {
    readonly count: number;
    readonly sample?: QueryResult;
    readonly isOwn?: true;
  };
}
