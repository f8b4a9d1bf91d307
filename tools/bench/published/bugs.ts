/** The published bugs of the benchmark. */
import { apiBugs } from './apis.ts';
import { applicationBugs } from './applications.ts';
import { condaBugs } from './conda.ts';
import { mongodbBugs } from './mongodb.ts';
import { mysqlBugs } from './mysql.ts';
import { requestBugs } from './requests.ts';

/** The default faults were designed with the first set in view. The others were collected afterwards. */
export const sets = [
  'development',
  'held-out',
  'third',
  'applications',
  'requests',
  'apis',
  'mysql',
  'mongodb',
] as const;

/**
 * A package with an exact version. It comes from npm, or from conda-forge if it begins with `conda:`.
 * `application@buggy` and `application@fixed` are not packages. They select a version of a rebuilt application.
 */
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

/** The name of a release in package.json, or of its conda environment: `@redis/client@1.6.0` is `redis-client-1.6.0`. */
export const aliasOf = (release: Release): string =>
  release.replace(/^@/, '').replace(/[@/:]/g, '-');

export const bugs: readonly Bug[] = [
  ...condaBugs,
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
  {
    id: 'socket-io-ack',
    library: 'Socket.IO',
    buggy: 'socket.io-client@4.7.4',
    fixed: 'socket.io-client@4.8.4',
    report: 'https://github.com/socketio/socket.io/issues/4964',
    bug: 'A request never ends if the connection is lost before its acknowledgement.',
    test: 'replies.mjs',
    set: 'held-out',
  },
  {
    id: 'pg-boss-outage',
    library: 'pg-boss',
    buggy: 'pg-boss@8.4.1',
    // Version 10 crashes if it cannot complete a job, and later ones need Node.js 22.
    fixed: 'pg-boss@9.0.3',
    report: 'https://github.com/timgit/pg-boss/pull/374',
    bug: 'A periodic check of the maintenance crashes the process while the database is down.',
    test: 'jobs.mjs',
    set: 'held-out',
  },
  {
    id: 'grpc-reconnect',
    library: 'grpc-js',
    buggy: '@grpc/grpc-js@1.0.1',
    fixed: '@grpc/grpc-js@1.14.7',
    report: 'https://github.com/grpc/grpc-node/issues/1411',
    bug: 'After a call has found the server down, later calls get no answer.',
    test: 'replies.mjs',
    set: 'held-out',
  },
  {
    id: 'typeorm-crash',
    library: 'TypeORM',
    buggy: 'typeorm@0.2.25',
    fixed: 'typeorm@1.1.4',
    report: 'https://github.com/typeorm/typeorm/pull/6262',
    bug: 'A connection to PostgreSQL that ends while it is out of the pool crashes the process.',
    test: 'bank.mjs',
    set: 'held-out',
  },
  {
    id: 'nats-write-crash',
    library: 'NATS.js',
    buggy: 'nats@2.6.1',
    fixed: 'nats@2.29.3',
    report: 'https://github.com/nats-io/nats.deno/issues/271',
    bug: 'A write to a broken connection crashes the process.',
    test: 'pubsub.mjs',
    set: 'held-out',
  },
  {
    id: 'pg-listen-reconnect',
    library: 'pg-listen',
    buggy: 'pg-listen@1.2.0',
    fixed: 'pg-listen@1.7.0',
    report: 'https://github.com/andywer/pg-listen/issues/14',
    bug: 'A subscriber hears nothing after a reconnect.',
    test: 'pubsub.mjs',
    set: 'held-out',
  },
  {
    id: 'redis-semaphore-refresh',
    library: 'redis-semaphore',
    buggy: 'redis-semaphore@5.3.0',
    fixed: 'redis-semaphore@5.8.0',
    report: 'https://github.com/swarthy/redis-semaphore/issues/175',
    bug: 'A late refresh silently takes an expired lock again, although another holder has had it in between.',
    test: 'lock.mjs',
    set: 'held-out',
  },
  {
    id: 'nedb-fsync',
    library: 'NeDB',
    buggy: 'nedb@1.4.0',
    fixed: 'nedb@1.8.0',
    report: 'https://github.com/louischatriot/nedb/issues/235',
    bug: 'A compaction replaces the data file with one that is not flushed, so a power loss can empty the database.',
    test: 'documents.mjs',
    set: 'held-out',
  },
  {
    id: 'bullmq-demoted',
    library: 'BullMQ',
    buggy: 'bullmq@1.34.2',
    fixed: 'bullmq@6.9.0',
    report: 'https://github.com/taskforcesh/bullmq/issues/648',
    bug: 'A worker takes no more jobs after its server was a replica for a moment, and has answered UNBLOCKED or READONLY.',
    test: 'jobs.mjs',
    set: 'third',
  },
  {
    id: 'rate-limit-redis-noscript',
    library: 'rate-limit-redis',
    buggy: 'rate-limit-redis@3.0.1',
    // Version 6.0.1 fails for good if it once cannot load its script again.
    fixed: 'rate-limit-redis@4.3.1',
    report: 'https://github.com/express-rate-limit/rate-limit-redis/issues/144',
    bug: 'Once the server has lost its scripts, every request fails with NOSCRIPT.',
    test: 'limiter.mjs',
    set: 'third',
  },
  {
    id: 'mikro-orm-commit',
    library: 'MikroORM',
    buggy: '@mikro-orm/postgresql@4.3.3',
    // The two versions share one core. The fix is in @mikro-orm/knex, which package.json pins for each.
    fixed: '@mikro-orm/postgresql@4.3.4',
    report: 'https://github.com/mikro-orm/mikro-orm/pull/1177',
    bug: 'A commit succeeds although the server has answered COMMIT with an error.',
    test: 'commits.mjs',
    set: 'third',
  },
  {
    id: 'postgres-reserve',
    library: 'Postgres.js',
    buggy: 'postgres@3.4.9',
    fixed: 'postgres@4.4.0',
    report: 'https://github.com/porsager/postgres/issues/1199',
    bug: 'A reserved connection whose session the server has ended goes back into the pool, and the next query on it hangs or crashes the process.',
    test: 'commits.mjs',
    set: 'third',
  },
  {
    id: 'redis-handshake',
    library: 'node-redis',
    buggy: '@redis/client@1.5.11',
    fixed: '@redis/client@6.4.0',
    report: 'https://github.com/redis/node-redis/issues/2632',
    bug: 'A client never connects again if a new connection closes during its handshake.',
    test: 'pubsub.mjs',
    set: 'third',
  },
  ...applicationBugs,
  ...requestBugs,
  ...mysqlBugs,
  ...apiBugs,
  ...mongodbBugs,
];
