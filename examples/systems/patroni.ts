// Patroni with its default times: a failover after half a minute loses acknowledged rows. In synchronous mode it loses none.
// Each node runs PostgreSQL, Patroni, and a member of the etcd cluster that holds the leader's lease.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload, type Node } from 'umpire/harness';
import { etcd } from './etcd.ts';
import { connect, READ_ONLY } from './postgresql.ts';

type Member = Node<'sql' | 'api' | 'client' | 'peer'>;

const settingsOf = ({ id, host, ports }: Member, isSynchronous: boolean): object => ({
  scope: 'test',
  name: `node${id}`,
  watchdog: { mode: 'off' },
  restapi: { listen: `${host}:${ports.api}`, connect_address: `${host}:${ports.api}` },
  // With `etcd3`, Patroni 3.0.2 writes the leader's key without a condition. A deposed leader then takes it back after the heal.
  etcd: { host: `${host}:${ports.client}`, use_proxies: true },
  bootstrap: {
    initdb: ['no-sync'],
    // The standbys copy the table with their first backup. A table from `setup` could be lost as a whole.
    post_init: "/usr/lib/postgresql/15/bin/psql -c 'CREATE TABLE entries (id INT)'",
    dcs: {
      synchronous_mode: isSynchronous,
      synchronous_mode_strict: isSynchronous,
      postgresql: { use_pg_rewind: true, parameters: { wal_keep_size: '256MB' } },
    },
  },
  postgresql: {
    listen: `${host}:${ports.sql}`,
    connect_address: `${host}:${ports.sql}`,
    bin_dir: '/usr/lib/postgresql/15/bin',
    basebackup: [{ checkpoint: 'fast' }, 'no-sync'],
    authentication: {
      superuser: { username: 'postgres' },
      replication: { username: 'copy', password: 'unused' },
    },
    parameters: { unix_socket_directories: '' },
    pg_hba: ['host all,replication all all trust'],
  },
});

/** Patroni ends if etcd does not answer at its start. */
const start = ({ host, ports }: Member): string => `
export HOME=$PWD PATRONI_POSTGRESQL_DATA_DIR=$PWD/main PATRONI_POSTGRESQL_PGPASS=$PWD/pgpass
etcd --config-file=etcd.yml &
until python3 -c 'import urllib.request as r; r.urlopen("http://${host}:${ports.client}/health")' 2>/dev/null; do sleep 1; done
exec patroni patroni.yml`;

const hasRole = async ({ host, ports }: Member, role: string): Promise<boolean> =>
  (await fetch(`http://${host}:${ports.api}/${role}`)).ok;

const patroni = (isSynchronous: boolean) =>
  defineSystem({
    name: 'patroni',
    ports: { sql: 5432, api: 8008, ...etcd.ports },
    program: (self, all) => ({
      command: ['sh', '-c', start(self)],
      files: {
        'etcd.yml': `${etcd.program(self, all).files['etcd.yml']}\nenable-v2: true`,
        'patroni.yml': JSON.stringify(settingsOf(self, isSynchronous)),
      },
      refusesRoot: true,
    }),
    role: async (node) => {
      if (await hasRole(node, 'primary')) return 'leader';
      return (await hasRole(node, 'replica')) ? 'follower' : undefined;
    },
    // In synchronous mode only the synchronous standby may take over, and Patroni needs some seconds to choose one.
    isReady: async (all) =>
      !isSynchronous ||
      (await Promise.all(all.map((node) => hasRole(node, 'sync')))).includes(true),
    open: ({ host, ports }) => connect(host, ports.sql),
    close: (db) => db.end(),
    isRefusal: (error) => (error as { code?: string }).code === READ_ONLY,
  });

export const workloads = ['asynchronous', 'synchronous'].map((name) =>
  defineWorkload(patroni(name === 'synchronous'), {
    name,
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 100,
    final: [{ f: 'read' }],
    operations: {
      add: async (db, { value }) => {
        await db.query('INSERT INTO entries VALUES ($1)', [value]);
      },
      read: async (db) => (await db.query('SELECT id FROM entries')).rows.map(({ id }) => id),
    },
    check: checkSetFull,
  }),
);

export const options = { nemesis: 'partition-one', concurrency: 3 };
