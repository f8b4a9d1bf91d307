// MariaDB, without any fault: clients read a row, change it and write it back, and updates are lost.
import { createConnection, type RowDataPacket } from 'mysql2/promise';
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

export const system = defineSystem({
  name: 'mariadb',
  ports: { sql: 3306 },
  program: ({ host, ports }) => ({
    command: ['sh', 'start.sh'],
    files: {
      'start.sh': `[ -d data/mysql ] || mariadb-install-db --no-defaults --datadir=$PWD/data --user=root
        exec mariadbd --no-defaults --datadir=$PWD/data --user=root --skip-grant-tables \
          --bind-address=${host} --port=${ports.sql} --socket=socket`,
    },
  }),
  open: ({ host, ports }) => createConnection({ host, port: ports.sql, database: 'test' }),
  close: (db) => db.destroy(),
  // After these errors MariaDB has rolled the transaction back.
  isRefusal: (error) => /deadlock|Record has changed/i.test(String(error)),
});

const additions = (name: string, setting: string) =>
  defineWorkload(system, {
    name,
    setup: (db) => db.query("CREATE OR REPLACE TABLE lists (items TEXT) SELECT '' AS items"),
    draw: (_, id) => ({ f: 'add', value: id }),
    final: [{ f: 'read' }],
    // There is no replica, so Umpire need not wait for late writes.
    catchUpMs: 0,
    operations: {
      add: async (db, { value }) => {
        await db.query(`SET ${setting}`);
        await db.beginTransaction();
        const [[row]] = await db.query<RowDataPacket[]>('SELECT items FROM lists');
        await db.query('UPDATE lists SET items = ?', [`${row?.items},${value}`]);
        await db.commit();
      },
      read: async (db) => {
        const [[row]] = await db.query<RowDataPacket[]>('SELECT items FROM lists');
        return String(row?.items).split(',').slice(1).map(Number);
      },
    },
    check: checkSetFull,
  });

export const workloads = [
  additions('default', "tx_isolation = 'REPEATABLE-READ'"),
  additions('serializable', "tx_isolation = 'SERIALIZABLE'"),
];

export const options = { nodes: 1, nemesis: 'none', timeLimit: '3s' };
