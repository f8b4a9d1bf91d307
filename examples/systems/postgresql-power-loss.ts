// One PostgreSQL loses its power: with `fsync=off` committed rows are gone. With its defaults none is.
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';
import { connect } from './postgresql.ts';

export const oneServer = (options: string) =>
  defineSystem({
    name: 'postgresql',
    ports: { sql: 5432 },
    program: ({ host, ports }) => ({
      command: ['sh', 'start.sh'],
      refusesRoot: true,
      files: {
        // What exists when the server first serves is durable. A table from `setup` could vanish as a whole.
        'start.sh': `export PATH=$PATH:/usr/lib/postgresql/15/bin PGDATA=$PWD/data/main
          if [ ! -e $PGDATA ]; then
            initdb --no-sync --auth=trust --username=postgres --wal-segsize=1
            echo 'host all all all trust' >>$PGDATA/pg_hba.conf
            echo 'CREATE TABLE numbers (number INT)' | postgres --single postgres
          fi
          exec postgres -h ${host} -p ${ports.sql} -k '' ${options}`,
      },
    }),
    role: async ({ host, ports }) => {
      await (await connect(host, ports.sql)).end();
      return 'equal';
    },
    open: ({ host, ports }) => connect(host, ports.sql),
    close: (db) => db.end(),
    // After a serialization failure or a deadlock the transaction is rolled back.
    isRefusal: (error) => ['40001', '40P01'].includes((error as { code: string }).code),
  });

const inserts = (name: string, options: string) =>
  defineWorkload(oneServer(options), {
    name,
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 50,
    script: Array.from({ length: 3 }, () => ({ fault: 'power-loss', forMs: 100 })),
    final: [{ f: 'read' }],
    // There is no replica, so Umpire need not wait for late writes.
    catchUpMs: 0,
    operations: {
      add: async (db, { value }) => {
        await db.query('INSERT INTO numbers VALUES ($1)', [value]);
      },
      read: async (db) =>
        (await db.query('SELECT number FROM numbers')).rows.map((row) => row.number),
    },
    check: checkSetFull,
  });

export const workloads = [inserts('fsync-off', '-c fsync=off'), inserts('default', '')];

export const options = { nodes: 1, concurrency: 3, timeLimit: '3s' };
