/** Streaming replication of PostgreSQL: the commands that change the role of a server, and the script that copies the primary. */
import { PRELOAD } from '../../harness/interfaces/group.ts';
import type { Login, Replication, ReplicationStatus } from './description.ts';
import { inSession, OTHERS, runStatements } from './postgres-session.ts';

/** The primary keeps its log for a replica that is behind, and a replica reconnects sooner than after 5 s. Neither changes what is durable. */
export const REPLICATION_SETTINGS = { wal_keep_size: '1GB', wal_retrieve_retry_interval: '200ms' };

/** A part of the start script. A server that has been told its primary replaces its data with a copy of the primary's data. */
export const CLONE = `
PRIMARY=$(sed -n "s/^primary_conninfo = '\\(.*\\)'$/\\1/p" "$PGDATA/postgresql.auto.conf")
if [ -n "$PRIMARY" ]; then
  find "$PGDATA" -mindepth 1 -delete
  export PRIMARY BIN=$(dirname "$(realpath "$(command -v postgres)")")
  clone='"$BIN/pg_basebackup" -d "$PRIMARY" -D "$PGDATA" -R -X fetch -c fast --no-manifest'
  [ -z "$${PRELOAD}" ] || LD_PRELOAD=$${PRELOAD} exec sh -c "$clone"' && exec postgres -k "" "$@"' sh "$@"
  eval "$clone"
fi`;

const STATUS = `SELECT
  CASE WHEN NOT pg_is_in_recovery() THEN 'primary'
    WHEN EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming') THEN 'following'
    ELSE 'disconnected' END,
  greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn(), '0/0') - '0/0',
  CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0'`;

export function isSynchronous(settings: Readonly<Record<string, string | number>>): boolean {
  const { synchronous_standby_names: names = '', synchronous_commit: commit = 'on' } = settings;
  return names !== '' && /^(on|true|yes|1|remote_write|remote_apply)$/i.test(`${commit}`);
}

/** It fails unless the server's log is fit for a standby that serves reads. */
export const REQUIRE_HOT_STANDBY = `DO $$ BEGIN
  IF current_setting('wal_level') = 'minimal' OR current_setting('hot_standby') = 'off' THEN
    RAISE 'a standby needs wal_level = replica and hot_standby = on';
  END IF;
END $$`;

const REQUIRE_SENDERS = `DO $$ BEGIN
  IF current_setting('max_wal_senders') = '0' THEN RAISE 'max_wal_senders is 0'; END IF;
END $$`;

const run = async (at: Login, ...statements: readonly string[]): Promise<string> =>
  (await runStatements(at, 'postgres', ...statements)).value;

export function postgresReplication(replicas: number, waitsForReplica: boolean): Replication {
  return {
    replicas,
    fault: 'failover',
    readVariable: 'DATABASE_READ_URL',
    restartsToFollow: true,
    async allowStandby(at) {
      const changes = Object.entries(REPLICATION_SETTINGS).map(
        ([name, value]) => `ALTER SYSTEM SET ${name} = '${value}'`,
      );
      await run(at, REQUIRE_HOT_STANDBY, REQUIRE_SENDERS, ...changes, 'SELECT pg_reload_conf()');
      return { needsRestart: false };
    },
    countSessions: async (at) => Number(await run(at, `SELECT count(*) FROM ${OTHERS}`)),
    endSessions: async (at) =>
      Number(await run(at, `SELECT count(pg_terminate_backend(pid)) FROM ${OTHERS}`)),
    follow(at, { host, port }) {
      const password = at.password === undefined ? '' : ` password=${at.password}`;
      const primary = `host=${host} port=${port} user=postgres${password} sslmode=disable gssencmode=disable`;
      return run(at, `ALTER SYSTEM SET primary_conninfo = '${primary}'`);
    },
    async promote(at) {
      const isPromoted = await run(
        at,
        'ALTER SYSTEM RESET primary_conninfo',
        'SET statement_timeout = 0',
        'SELECT pg_promote()',
      );
      if (isPromoted !== 't') throw new Error('the replica was not promoted within a minute');
    },
    statusOf: (at) =>
      inSession(at, 'postgres', async (session) => {
        const { rows } = await session.select(STATUS);
        const [role, received, applied] = rows[0] ?? [];
        return {
          role: role as ReplicationStatus['role'],
          received: Number(received),
          applied: Number(applied),
        };
      }),
    remedy: waitsForReplica
      ? undefined
      : "To keep them, set synchronous_standby_names: '*' in `settings` of postgres(), and in production",
  };
}
