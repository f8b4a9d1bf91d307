/** The published bugs of the benchmark. */

/** The default faults were designed with the first set in view. The second was collected afterwards. */
export const sets = ['development', 'held-out'] as const;

/** A package of npm with an exact version. */
export type Release = `${string}@${string}`;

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
  {
    id: 'ioredis-pipeline',
    library: 'ioredis',
    buggy: 'ioredis@4.16.0',
    fixed: 'ioredis@6.2.0',
    report: 'https://github.com/luin/ioredis/issues/965',
    bug: 'After a connection has ended inside the replies to a pipeline, commands get the replies of others.',
    test: 'replies.mjs',
    set: 'development',
  },
  {
    id: 'ioredis-resend',
    library: 'ioredis',
    buggy: 'ioredis@5.3.0',
    fixed: 'ioredis@6.2.0',
    report: 'https://github.com/luin/ioredis/issues/1718',
    bug: 'Unanswered commands never end if the next connection also closes before it is ready.',
    test: 'replies.mjs',
    set: 'development',
  },
  {
    id: 'node-fetch-cut-body',
    library: 'node-fetch',
    buggy: 'node-fetch@2.6.1',
    fixed: 'node-fetch@3.3.2',
    report: 'https://github.com/node-fetch/node-fetch/pull/1064',
    bug: 'A request never ends if its connection closes inside the chunked body of the response.',
    test: 'replies.mjs',
    set: 'development',
  },
  {
    id: 'bull-outage',
    library: 'Bull',
    buggy: 'bull@3.29.3',
    fixed: 'bull@4.16.5',
    report: 'https://github.com/OptimalBits/bull/issues/1873',
    bug: 'A worker takes no more jobs after an outage in which new connections open and close again.',
    test: 'jobs.mjs',
    set: 'development',
  },
  {
    id: 'knex-dead-connection',
    library: 'Knex',
    buggy: 'knex@0.95.12',
    fixed: 'knex@3.3.0',
    report: 'https://github.com/knex/knex/issues/4794',
    bug: 'A connection of mysql2 that ends during a query stays in the pool, and later queries fail on it.',
    test: 'bank.mjs',
    set: 'development',
  },
  {
    id: 'mqtt-resubscribe',
    library: 'MQTT.js',
    buggy: 'mqtt@4.3.8',
    fixed: 'mqtt@5.17.0',
    report: 'https://github.com/mqttjs/MQTT.js/issues/895',
    bug: 'A client with a persistent session does not subscribe again when the broker has lost that session.',
    test: 'pubsub.mjs',
    set: 'development',
  },
  {
    id: 'etcd3-two-leaders',
    library: 'etcd3',
    buggy: 'etcd3@1.1.1',
    fixed: 'etcd3@1.1.2',
    report: 'https://github.com/microsoft/etcd3/issues/176',
    bug: 'When a waiting candidate goes away, the next one is elected beside the leader.',
    test: 'election.mjs',
    set: 'development',
  },
  {
    id: 'write-file-atomic-fsync',
    library: 'write-file-atomic',
    buggy: 'write-file-atomic@1.3.1',
    fixed: 'write-file-atomic@7.0.0',
    report: 'https://github.com/npm/write-file-atomic/issues/16',
    bug: 'The new file is renamed before it is flushed, so a power loss leaves it damaged.',
    test: 'file.mjs',
    set: 'development',
  },
];
