/**
 * Recognizes PostgreSQL and Redis among the services of a Compose file. A port is no evidence: a proxy has the same port, and may lead
 * to a server outside of the run, which no fault may change.
 */
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { mountOf } from '../../harness/world/container/compose/host-paths.ts';

export type DatabaseKind = 'postgres' | 'redis';

const POSTGRES_IMAGE = /^(postgres|postgresql|postgis|pgvector|timescaledb)$/;
const REDIS_IMAGE = /^(redis|valkey|redis-stack|redis-stack-server)$/;
const POSTGRES_DATA = /^\/var\/lib\/postgresql(\/data)?\/?$/;
const REDIS_SERVER = /(^|[\s/'"])(redis|valkey)-server(\s|$)/;

/** Its entry point and its command as one line. */
export const commandLineOf = ({ entrypoint, command }: ComposeService): string =>
  [entrypoint ?? [], command ?? []].flat().join(' ');

export function databaseKindOf(service: ComposeService): DatabaseKind | undefined {
  const line = commandLineOf(service);
  const image = /([^/:@]+)(:[^/@]*)?(@.*)?$/.exec(service.image ?? '')?.[1] ?? '';
  // The official images pass options on to their server. Any other command may be a client, such as psql.
  const runsOwnServer = line === '' || line.startsWith('-');
  if (line.includes('--sentinel')) return undefined;
  if (REDIS_SERVER.test(line) || (runsOwnServer && REDIS_IMAGE.test(image))) return 'redis';
  if (/^(\S*\/)?postgres(\s|$)/.test(line) || (runsOwnServer && POSTGRES_IMAGE.test(image)))
    return 'postgres';
  const mounts = (service.volumes ?? []).map(mountOf);
  const hasData = mounts.some(({ target, read_only }) => !read_only && POSTGRES_DATA.test(target));
  return hasData ? 'postgres' : undefined;
}
