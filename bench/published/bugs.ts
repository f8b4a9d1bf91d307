/** The published bugs of the benchmark. */

/** The default faults were designed with the first set in view. The second was collected afterwards. */
export const sets = ['development', 'held-out'] as const;

/** A package of npm with an exact version. */
export type Release = `${string}@${number}.${number}.${number}`;

export interface Bug {
  readonly id: string;
  readonly library: string;
  readonly buggy: Release;
  /** A version without the bug, which is often much later than the first such version. */
  readonly fixed: Release;
  /** The address of the issue, pull request or changelog. */
  readonly report: string;
  readonly bug: string;
  /** A file in `tests`. */
  readonly test: string;
  readonly set: (typeof sets)[number];
}

/** The name of a release in package.json: `@redis/client@1.6.0` is `redis-client-1.6.0`. */
export const aliasOf = (release: Release): string =>
  release.replace(/^@/, '').replace(/[@/]/g, '-');

export const bugs: readonly Bug[] = [
  {
    id: 'postgres-crash',
    library: 'Postgres.js',
    buggy: 'postgres@3.4.9',
    fixed: 'postgres@4.4.0',
    report: 'https://github.com/porsager/postgres/issues/1208',
    bug: 'A connection that ends inside a transaction crashes the process.',
    test: 'bank.mjs',
    set: 'development',
  },
  {
    id: 'redis-watch',
    library: 'node-redis',
    buggy: '@redis/client@1.6.0',
    fixed: '@redis/client@6.4.0',
    report: 'https://github.com/redis/node-redis/pull/2682',
    bug: 'A reconnect drops WATCH, and the transaction commits without its guard.',
    test: 'watch.mjs',
    set: 'development',
  },
  {
    id: 'redis-resubscribe',
    library: 'node-redis',
    buggy: '@node-redis/client@1.0.0',
    fixed: '@redis/client@6.4.0',
    report: 'https://github.com/redis/node-redis/issues/1764',
    bug: 'A subscriber hears nothing after a reconnect.',
    test: 'pubsub.mjs',
    set: 'development',
  },
  {
    id: 'bullmq-idle-worker',
    library: 'BullMQ',
    buggy: 'bullmq@6.3.2',
    fixed: 'bullmq@6.9.0',
    report: 'https://github.com/taskforcesh/bullmq/issues/4585',
    bug: 'An idle worker takes no more jobs after an outage that outlasts its blocking read.',
    test: 'jobs.mjs',
    set: 'development',
  },
];
