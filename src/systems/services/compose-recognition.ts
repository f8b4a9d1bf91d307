/**
 * Recognizes the databases among the services of a Compose file. A port is no evidence: a proxy has the same port, and may lead
 * to a server outside of the run, which no fault may change.
 */
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { mountOf } from '../../harness/world/container/compose/host-paths.ts';

interface Signs {
  /** The name of its image, without registry and tag. */
  readonly image: RegExp;
  /** A command line that runs its server. */
  readonly server: RegExp;
  /** The folder of its data, by which an image with any name is recognized. */
  readonly data?: RegExp;
}

const SIGNS = {
  redis: {
    image: /^(redis|valkey|redis-stack|redis-stack-server)$/,
    server: /(^|[\s/'"])(redis|valkey)-server(\s|$)/,
  },
  postgres: {
    image: /^(postgres|postgresql|postgis|pgvector|timescaledb)$/,
    server: /^(\S*\/)?postgres(\s|$)/,
    data: /^\/var\/lib\/postgresql(\/data)?\/?$/,
  },
  mysql: {
    image: /^(mysql|mysql-server|mariadb|percona|percona-server)$/,
    server: /^(\S*\/)?(mysqld|mariadbd)(\s|$)/,
    data: /^\/var\/lib\/mysql\/?$/,
  },
  mongodb: {
    image: /^(mongo|mongodb-community-server)$/,
    server: /(^|[\s/'"])mongod(\s|$)/,
    data: /^\/data\/db\/?$/,
  },
} satisfies Record<string, Signs>;

export type DatabaseKind = keyof typeof SIGNS;

const kindWith = (hasSign: (signs: Signs) => boolean): DatabaseKind | undefined =>
  (Object.keys(SIGNS) as DatabaseKind[]).find((kind) => hasSign(SIGNS[kind]));

/** Its entry point and its command as one line. */
export const commandLineOf = ({ entrypoint, command }: ComposeService): string =>
  [entrypoint ?? [], command ?? []].flat().join(' ');

export function databaseKindOf(service: ComposeService): DatabaseKind | undefined {
  const line = commandLineOf(service);
  const image = /([^/:@]+)(:[^/@]*)?(@.*)?$/.exec(service.image ?? '')?.[1] ?? '';
  // The official images pass options on to their server. Any other command may be a client, such as psql.
  const runsOwnServer = line === '' || line.startsWith('-');
  if (line.includes('--sentinel')) return undefined;
  const written = (service.volumes ?? []).map(mountOf).filter(({ read_only }) => !read_only);
  return (
    kindWith((signs) => signs.server.test(line) || (runsOwnServer && signs.image.test(image))) ??
    kindWith(({ data }) => written.some(({ target }) => data?.test(target)))
  );
}
