// MariaDB Galera on three servers: with lazy flushing, a crash of all loses commits.
import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise';
import { checkSetFull } from 'umpire/checker';
import { defineSystem, defineWorkload, type Node } from 'umpire/harness';

type Member = Node<'sql' | 'peer' | 'increments' | 'copy'>;

async function open({ host, ports }: Member): Promise<Connection> {
  const db = await createConnection({ host, port: ports.sql, database: 'test' });
  return db.on('error', () => {}); // The query that fails reports it.
}

/** Node 1 founds the cluster, and the others copy its files. After a crash each node finds its position in its own. */
const start = (id: number): string => `
options="--defaults-file=$PWD/my.cnf --datadir=$PWD/data"
if [ -d data/mysql ]; then
  how=--wsrep-start-position=$(mariadbd $options --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')
elif [ ${id} = 1 ]; then
  mariadb-install-db $options --wsrep-on=OFF
  how=--wsrep-new-cluster
fi
exec mariadbd $options --skip-grant-tables $how`;

export const galera = (setting: string) =>
  defineSystem({
    name: 'galera',
    ports: { sql: 3306, peer: 4567, increments: 4568, copy: 4444 },
    program: ({ id, host, ports }, all) => ({
      command: ['sh', 'start.sh'],
      refusesRoot: true, // Under root, the rsync that copies the files changes its user and cannot write.
      files: {
        'start.sh': start(id),
        'my.cnf': `[mysqld]
          ${setting}
          bind-address=${host}
          port=${ports.sql}
          socket=socket
          skip-name-resolve
          binlog_format=ROW
          innodb_log_file_size=8M
          wsrep_on=ON
          wsrep_provider=/usr/lib/galera/libgalera_smm.so
          wsrep_node_name=n${id}
          wsrep_node_address=${host}:${ports.peer}
          wsrep_sst_receive_address=${host}:${ports.copy}
          wsrep_cluster_address=gcomm://${all.map(({ dial }) => dial.peer)}
          wsrep_provider_options="gcache.size=16M;ist.recv_addr=${host}:${ports.increments}"`,
      },
    }),
    role: async (node) => {
      const db = await open(node);
      const state = db.query<RowDataPacket[]>("SHOW STATUS LIKE 'wsrep_local_state_comment'");
      const [[row]] = await state.finally(() => db.destroy());
      return row?.Value === 'Synced' ? 'equal' : undefined;
    },
    failoverMs: 60_000,
    open,
    close: (db) => db.destroy(),
    isRefusal: (error) => /deadlock|Record has changed/i.test(String(error)),
  });

const inserts = (name: string, flush: number) =>
  defineWorkload(galera(`innodb_flush_log_at_trx_commit=${flush}`), {
    name,
    setup: (db) => db.query('CREATE TABLE IF NOT EXISTS numbers (number INT PRIMARY KEY)'),
    draw: (_, id) => ({ f: 'add', value: id }),
    pauseMs: 50,
    script: [{ fault: 'kill-all', afterMs: 2500, forMs: 100, params: { staggerMs: 0 } }],
    final: [{ f: 'read' }],
    operations: {
      add: async (db, { value }) => {
        await db.query('INSERT INTO numbers VALUES (?)', [value]);
      },
      read: async (db) => {
        await db.query('SET wsrep_sync_wait = 1');
        const [rows] = await db.query<RowDataPacket[]>('SELECT number FROM numbers');
        return rows.map((row) => row.number);
      },
    },
    check: checkSetFull,
  });

export const workloads = [inserts('lazy', 0), inserts('flush', 1)];

export const options = { timeLimit: '3s' };
