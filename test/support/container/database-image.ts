/** Images with this host's databases. The engine keeps them, because packing takes seconds. */
import { execFileSync } from 'node:child_process';
import { type Engine, findEngine } from '../../../src/harness/world/container/docker.ts';
import { hostBaseTag, packHostBase } from '../../../src/harness/world/container/image-base.ts';

const POSTGRES = ['postgres', 'initdb', 'pg_ctl', 'psql', 'pg_dump', 'pg_dumpall', 'pg_restore'];
const DATABASES = {
  name: 'databases',
  needed: [
    ...'sh cp rm mkdir ls id grep sed chmod sleep mktemp dirname cat locale'.split(' '),
    ...['redis-server', 'redis-cli', 'redis-check-aof'],
  ],
  wanted: [],
  trees: [
    ...POSTGRES.map((name) => `/usr/lib/postgresql/*/bin/${name}`),
    ...['plpgsql', 'dict_snowball'].map((name) => `/usr/lib/postgresql/*/lib/${name}.so`),
    '/usr/share/postgresql',
    '/usr/share/zoneinfo/UTC',
    '/usr/share/zoneinfo/Etc',
    '/etc/passwd',
  ],
};

export const MARIADB = {
  name: 'mariadb',
  needed: [
    ...'sh rm mkdir ls id grep sed chmod chown dirname cat expr tr uname'.split(' '),
    'mariadb-install-db',
  ],
  wanted: [],
  trees: ['/usr/sbin/mariadbd', '/usr/bin/my_print_defaults', '/usr/share/mysql', '/etc/passwd'],
};

export async function databaseImage(content = DATABASES): Promise<string> {
  const tag = hostBaseTag(content);
  if (execFileSync('docker', ['images', '-q', tag], { encoding: 'utf8' }) !== '') return tag;
  return await packHostBase(((await findEngine()) as Engine).docker, content);
}
