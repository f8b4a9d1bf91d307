/** The databases that Umpire knows in a Compose file. */
import type { ComposeDatabase } from '../../harness/interfaces/compose-database.ts';
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { composeMongodb } from './compose-mongodb.ts';
import { composeMysql } from './compose-mysql.ts';
import { composePostgres } from './compose-postgres.ts';
import { type DatabaseKind, databaseKindOf } from './compose-recognition.ts';
import { composeRedis } from './compose-redis.ts';

const DATABASES: Readonly<Record<DatabaseKind, (service: ComposeService) => ComposeDatabase>> = {
  mysql: composeMysql,
  mongodb: composeMongodb,
  postgres: composePostgres,
  redis: composeRedis,
};

export function composeDatabaseOf(service: ComposeService): ComposeDatabase | undefined {
  const kind = databaseKindOf(service);
  return kind && DATABASES[kind](service);
}
