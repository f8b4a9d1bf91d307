/** Replication of MySQL and MariaDB by the binary log. A replica begins with a dump of its primary. */
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import type { Login, Replication, ReplicationStatus } from './description.ts';
import { databasesOf, dumpOf, loadDump } from './mysql-dump.ts';
import { BINLOG_INDEX } from './mysql-program.ts';
import { setReadOnly } from './mysql-refusals.ts';
import { askValue, inSession, OTHERS, quotedName, type Session } from './mysql-session.ts';

type LogPlace = readonly [file: string, offset: string];

/** The name of a file of the log ends with its number. */
const positionOf = (file = '', offset = '0'): number =>
  Number(/\d*$/.exec(file)?.[0]) * 2 ** 32 + Number(offset);

const endOfLog = async (session: Session): Promise<LogPlace> =>
  (await session.rows('SHOW BINARY LOGS')).at(-1) as unknown as LogPlace;

/** Undefined for a primary. The names of MariaDB's columns become those of MySQL. */
async function replicaStatusOf(session: Session): Promise<Record<string, string> | undefined> {
  const [status] = await session.records('SHOW REPLICA STATUS');
  const renamed = (name: string): string =>
    name.replace('Master', 'Source').replace('Slave', 'Replica');
  return (
    status &&
    Object.fromEntries(Object.entries(status).map(([name, value]) => [renamed(name), value]))
  );
}

async function statusOf(session: Session): Promise<ReplicationStatus> {
  const status = await replicaStatusOf(session);
  if (status === undefined) {
    const position = positionOf(...(await endOfLog(session)));
    return { role: 'primary', received: position, applied: position };
  }
  const isFollowing = status.Replica_IO_Running === 'Yes' && status.Replica_SQL_Running === 'Yes';
  return {
    role: isFollowing ? 'following' : 'disconnected',
    received: positionOf(status.Source_Log_File, status.Read_Source_Log_Pos),
    applied: positionOf(status.Relay_Source_Log_File, status.Exec_Source_Log_Pos),
  };
}

/** Returns the place in the log that belongs to the session's snapshot. MySQL has to hold its commits for that moment. */
async function beginSnapshot(session: Session): Promise<LogPlace> {
  const begin =
    'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT';
  if (await session.isMariaDb()) {
    const rows = await session.rows(`${begin}; SHOW STATUS LIKE 'Binlog_snapshot_%'`);
    return rows.map(([, value]) => value) as unknown as LogPlace;
  }
  await session.results(`FLUSH TABLES WITH READ LOCK; ${begin}`);
  const place = await endOfLog(session);
  await session.results('UNLOCK TABLES');
  return place;
}

async function follow(session: Session, primary: HostAndPort, source: Login): Promise<void> {
  const { place, dump } = await inSession(source, async (other) => ({
    place: await beginSnapshot(other),
    dump: await dumpOf(other, { hasEvents: false }),
  }));
  await session.killOthers();
  await session.results(
    `STOP REPLICA; RESET REPLICA ALL; SET sql_log_bin = 0, foreign_key_checks = 0; SET GLOBAL read_only = 1`,
  );
  for (const name of await databasesOf(session))
    await session.results(`DROP DATABASE ${quotedName(name)}`);
  await loadDump(session, dump);
  const options = `SOURCE_HOST = '${primary.host}', SOURCE_PORT = ${primary.port}, SOURCE_USER = 'root',
    SOURCE_PASSWORD = '${source.password ?? ''}', SOURCE_LOG_FILE = '${place[0]}', SOURCE_LOG_POS = ${place[1]},
    SOURCE_CONNECT_RETRY = 1, SOURCE_SSL = 0`;
  const change = (await session.isMariaDb())
    ? `CHANGE MASTER TO ${options.replaceAll('SOURCE_', 'MASTER_')}, MASTER_USE_GTID = no`
    : `SET PERSIST read_only = 1; CHANGE REPLICATION SOURCE TO ${options}, SOURCE_RETRY_COUNT = 86400, GET_SOURCE_PUBLIC_KEY = 1`;
  await session.results(`${change}; START REPLICA`);
}

/** The received log may end inside of a transaction, so the replica never reaches that position. It is done when it stands still. */
async function promote(session: Session): Promise<void> {
  await session.results('STOP REPLICA IO_THREAD');
  for (let idlePolls = 0; idlePolls < 2;) {
    await session.results('DO SLEEP(0.02)');
    const status = await replicaStatusOf(session);
    if (status?.Replica_SQL_Running !== 'Yes')
      throw new Error(`the replica has stopped: ${status?.Last_SQL_Error}`);
    idlePolls = /read all relay log/.test(`${status.Replica_SQL_Running_State}`)
      ? idlePolls + 1
      : 0;
  }
  await session.results(
    `STOP REPLICA; RESET REPLICA ALL; ${setReadOnly(false)} /*!80000 , PERSIST read_only = 0 */`,
  );
}

/** A stock MariaDB has no binary log. It gets one only for its first standby. */
async function allowStandby(session: Session): Promise<{ readonly needsRestart: boolean }> {
  if ((await session.value('SELECT @@log_bin')) === '1') return { needsRestart: false };
  if (!(await session.isMariaDb())) throw new Error('its binary log is off');
  await session.results(`SELECT '' INTO DUMPFILE './${BINLOG_INDEX}'`);
  return { needsRestart: true };
}

export function mysqlReplication(
  replicas: number,
  settings: Readonly<Record<string, string | number>>,
): Replication {
  const waitsForReplica = Object.entries(settings).some(
    ([name, value]) =>
      /semi.sync.(master|source).enabled/.test(name) && /^(1|on|true)$/i.test(`${value}`),
  );
  return {
    replicas,
    fault: 'failover',
    readVariable: 'DATABASE_READ_URL',
    restartsToFollow: false,
    allowStandby: (at) => inSession(at, allowStandby),
    countSessions: async (at) => Number(await askValue(at, `SELECT COUNT(*) FROM ${OTHERS}`)),
    endSessions: (at) => inSession(at, (session) => session.killOthers()),
    follow: (at, primary, source) => inSession(at, (session) => follow(session, primary, source)),
    promote: (at) => inSession(at, promote),
    statusOf: (at) => inSession(at, statusOf),
    remedy: waitsForReplica
      ? undefined
      : 'To keep them, turn on semisynchronous replication in `settings` of mysql(), and in production. In MariaDB, set rpl_semi_sync_master_enabled: 1 and rpl_semi_sync_slave_enabled: 1',
  };
}
