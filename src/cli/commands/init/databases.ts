/** The databases that `umpire init` recognizes in a project. Each has the name of its function in `umpire/services`. */
import type { DatabaseKind } from '../../../systems/services/compose-recognition.ts';

export interface KnownDatabase {
  readonly title: string;
  /** Its key in `uses`. A test gets only one database for each key. */
  readonly key: string;
  /** The environment variable with its URL. */
  readonly variable: string;
  /** The names of its drivers. */
  readonly npm: RegExp;
  readonly python: RegExp;
  /** Matches a schema of Prisma, or settings of Django, that choose it. */
  readonly configuration?: RegExp;
  /** Present if it takes `migrate` and queries. */
  readonly main?: {
    /** Tells how to log in without the URL. */
    readonly account: string;
    /** A query for the ids of all orders, as source text. */
    readonly example: string;
  };
}

const SQL_EXAMPLE = "'SELECT id FROM orders'";

export const DATABASES: Readonly<Record<DatabaseKind, KnownDatabase>> = {
  postgres: {
    title: 'PostgreSQL',
    key: 'db',
    variable: 'DATABASE_URL',
    npm: /^(pg|postgres|pg-promise|pg-boss|slonik|graphile-worker|@prisma\/adapter-pg|@mikro-orm\/postgresql)$/,
    python: /^(psycopg2?(-.*)?|asyncpg|aiopg|pg8000|postgres(ql)?(-.*)?)$/,
    configuration:
      /provider\s*=\s*"postgres(ql)?"|^[^#\n]*django\.(db\.backends\.postgresql|contrib\.gis\.db\.backends\.postgis)/m,
    main: { account: 'The user and the database are postgres', example: SQL_EXAMPLE },
  },
  mysql: {
    title: 'MySQL or MariaDB',
    key: 'db',
    variable: 'DATABASE_URL',
    npm: /^(mysql2?|mariadb|promise-mysql|serverless-mysql|@prisma\/adapter-mariadb|@mikro-orm\/(mysql|mariadb))$/,
    python:
      /^(mysqlclient|pymysql|aiomysql|asyncmy|mariadb|mysql(-connector.*)?|(flask-mysql|django-mysql).*)$/,
    configuration: /provider\s*=\s*"mysql"|^[^#\n]*django\.(contrib\.gis\.)?db\.backends\.mysql/m,
    main: { account: 'The user and the database are app', example: SQL_EXAMPLE },
  },
  mongodb: {
    title: 'MongoDB',
    key: 'db',
    variable: 'MONGODB_URI',
    npm: /^(mongodb|mongoose|monk|agenda|@typegoose\/typegoose|@(nestjs\/mongoose|mikro-orm\/mongodb))$/,
    python:
      /^(pymongo|motor|beanie|odmantic|(flask-)?mongoengine|flask-pymongo|django-mongodb-backend)$/,
    configuration: /provider\s*=\s*"mongodb"|^[^#\n]*ENGINE.*django_mongodb_backend/m,
    main: {
      account: 'The user is root in the database admin, and the data is in the database test',
      example: "{ collection: 'orders', pipeline: [{ $project: { _id: 1 } }] }",
    },
  },
  redis: {
    title: 'Redis',
    key: 'redis',
    variable: 'REDIS_URL',
    npm: /^(redis|ioredis|iovalkey|bull|bullmq|bee-queue|@redis\/client|@keyv\/redis)$/,
    python: /^(redis|aioredis|valkey|rq|arq|django-rq|(django|flask|channels)-redis)$/,
  },
};

/** A project may have drivers for several databases. Its configuration then decides, or else the order of `DATABASES`. */
export function databasesOf(
  registry: 'npm' | 'python',
  packages: readonly string[],
  configurations: readonly string[],
): DatabaseKind[] {
  const kinds = Object.keys(DATABASES) as DatabaseKind[];
  const chosen = kinds.filter((kind) =>
    configurations.some((text) => DATABASES[kind].configuration?.test(text)),
  );
  const installed = kinds.filter((kind) =>
    packages.some((name) => DATABASES[kind][registry].test(name)),
  );
  const byKey = Map.groupBy([...chosen, ...installed], (kind) => DATABASES[kind].key);
  return Array.from(byKey.values(), ([first]) => first as DatabaseKind);
}
