/** `umpire/services`: services that a system under test depends on, for `uses` of `defineSystem`. */

export type { ServiceFault } from '../harness/define/checked-names.ts';
export type { QueryResult, RecordedCall } from '../harness/interfaces/invariant.ts';
export type { Connection } from '../harness/interfaces/running-service.ts';
export { readLine } from '../harness/messages/wire-tap/stream-parser.ts';
export type { ServiceAccess } from '../systems/services/access.ts';
export {
  type ApiLinkFault,
  type ApiOptions,
  api,
} from '../systems/services/api/api.ts';
export type { ApiFault } from '../systems/services/api/disturbance.ts';
export type { ApiCall, ApiResponse, Route } from '../systems/services/api/routes.ts';
export type { ApiAccess, ApiClient } from '../systems/services/api/running-api.ts';
export type { WebhookOptions } from '../systems/services/api/webhooks.ts';
export type { SimulatedServer } from '../systems/services/controls.ts';
export type {
  ErrorCommands,
  Protocol,
  ProtocolListener,
  ServerAddress,
} from '../systems/services/description.ts';
export type { MigrateOptions } from '../systems/services/migration.ts';
export type { Migration } from '../systems/services/migration-result.ts';
export type { MigrationTarget } from '../systems/services/migration-run.ts';
export { type MongodbOptions, mongodb } from '../systems/services/mongodb.ts';
export { type MysqlFault, type MysqlOptions, mysql } from '../systems/services/mysql.ts';
export type { PoolerOption } from '../systems/services/pgbouncer.ts';
export { type PostgresOptions, postgres } from '../systems/services/postgres.ts';
export { type RedisOptions, redis } from '../systems/services/redis.ts';
export type { RedisClient, RedisReply } from '../systems/services/redis-client.ts';
export {
  type CommonServiceOptions,
  type ServiceOptions,
  service,
} from '../systems/services/service.ts';
export type { SimulatedEnsemble } from '../systems/zookeeper/service/controls.ts';
export type { ZooKeeperAccess } from '../systems/zookeeper/service/deployment.ts';
export { type ZooKeeperServiceOptions, zookeeper } from '../systems/zookeeper/service/service.ts';
