/** Isolation levels, each defined by the anomalies that it forbids. */

/**
 * Each level forbids the anomalies under it and those of all levels before it.
 *
 * The names are Adya's (1999), those of Bailis et al. (read-atomic, 2014) and Jepsen's. Histories have no
 * predicates, and without these `repeatable-read`, Adya's PL-2.99, forbids the same as `serializable`. Databases mean
 * less by the name: PostgreSQL's REPEATABLE READ is `snapshot-isolation`. So is MariaDB's with
 * `innodb_snapshot_isolation=ON`; without that it allows lost updates, and promises `read-committed` only. Source:
 * https://jepsen.io/analyses/mysql-8.0.34
 */
const forbidden = {
  'read-uncommitted': {
    'unwritten-read': 'a read returned what was never written',
    'duplicate-elements': 'an element is in a list twice',
    'incompatible-order': 'two reads contradict each other about the order of a list',
    internal: 'a transaction did not see its own writes as it made them',
    G0: 'writes of transactions are interleaved',
  },
  'read-committed': {
    G1a: 'a transaction read a value that a failed transaction had written',
    G1b: 'a transaction read an intermediate state of another transaction',
    G1c: 'transactions depend on what the others wrote, in a cycle',
  },
  'read-atomic': {
    'non-repeatable-read': 'a transaction read a key twice and got different values',
    'fractured-read': 'a transaction saw only some of the writes of another transaction',
  },
  'snapshot-isolation': {
    'lost-update': 'transactions read the same state of a key, and all changed it',
    'G-single': 'a transaction missed a write, and saw something that came after it',
    'long-fork': 'transactions saw independent writes in different orders',
  },
  'repeatable-read': {
    G2: 'transactions missed what the others wrote, in a cycle (write skew)',
  },
  serializable: {},
  // Every level forbids these anomalies, in the order that the transactions must respect.
  'strict-serializable': {
    'stale-read': 'a transaction missed what was written before it began',
    'future-read': 'a transaction saw what was written after it had ended',
  },
} as const;

type Forbidden = typeof forbidden;
export type IsolationLevel = keyof Forbidden;
type NamesAt<Level extends IsolationLevel> = Level extends IsolationLevel
  ? keyof Forbidden[Level]
  : never;
export type AnomalyName = NamesAt<IsolationLevel>;

/** From the weakest to the strongest. */
export const isolationLevels = Object.keys(forbidden) as readonly IsolationLevel[];

/** The order that transactions must respect, in addition to the data. */
export const transactionOrders = ['any', 'session', 'real-time'] as const;
export type TransactionOrder = (typeof transactionOrders)[number];

export function isAtLeast(level: IsolationLevel, other: IsolationLevel): boolean {
  return isolationLevels.indexOf(level) >= isolationLevels.indexOf(other);
}

/** The weakest level that forbids an anomaly. */
export function weakestAgainst(anomaly: AnomalyName): IsolationLevel {
  return isolationLevels.find((level) => anomaly in forbidden[level]) as IsolationLevel;
}

/** The anomaly as a clause of a sentence. */
export function meaningOf(anomaly: AnomalyName): string {
  const names: Readonly<Record<string, string>> = forbidden[weakestAgainst(anomaly)];
  return names[anomaly] as string;
}
