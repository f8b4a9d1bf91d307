/** The rows of both tables of controls for MySQL. rows.ts describes a row. */
import { sized } from '../setup/size.ts';
import { SERVICE_FAULTS } from './service-faults.ts';

/** Fewer connections make `db-full` cheaper. */
const LONE = { settings: { max_connections: 20 } };
const ASYNCHRONOUS = { replicas: 1 };
const SEMISYNCHRONOUS = {
  replicas: 1,
  settings: { rpl_semi_sync_master_enabled: 1, rpl_semi_sync_slave_enabled: 1 },
};
const ERRORS = ['cancel', 'terminate', 'deadlock', 'lock-timeout', 'read-only', 'full'];

const row = (database, faults, forMs = 300) => ({
  title: `${faults.join(', ')}${database.replicas ? ' with a replica' : ''}`,
  system: 'mysql',
  world: 'simulation',
  database,
  script: faults.map((fault) => ({ fault: `db-${fault}`, afterMs: 300, forMs })),
  members: { pauseMs: 50, catchUpMs: 2000, progressMs: 5000 },
  timeLimitMs: 1000,
  nodes: 1,
  concurrency: 1,
});

const deadClient = (settings) => ({
  ...row({ settings }, []),
  title: `the power loss of a node with a lock, with ${JSON.stringify(settings)}`,
  bug: 'holds a lock',
  script: [{ fault: 'power-loss', target: 1, afterMs: 1000, forMs: 500 }],
  members: { pauseMs: 200, catchUpMs: 2000, progressMs: 15_000 },
});

/** Only its fault causes the error that the program hides. */
export const brokenRows = [
  { ...row(LONE, ['cancel']), bug: 'ER_QUERY_INTERRUPTED' },
  { ...row(LONE, ['terminate']), bug: 'PROTOCOL_CONNECTION_LOST' },
  { ...row(LONE, ['deadlock']), bug: 'ER_LOCK_DEADLOCK' },
  { ...row(LONE, ['lock-timeout']), bug: 'ER_LOCK_WAIT_TIMEOUT' },
  { ...row(LONE, ['read-only']), bug: 'ER_OPTION_PREVENTS_STATEMENT' },
  { ...row(LONE, ['full']), bug: 'ER_CON_COUNT_ERROR' },
  { ...row({ settings: { innodb_flush_log_at_trx_commit: 2 } }, ['power-loss']) },
  { ...row(ASYNCHRONOUS, ['promote']), reason: /rpl_semi_sync_master_enabled: 1/ },
  {
    ...row(LONE, ['failover'], 1000),
    bug: 'keeps a read-only session',
    sentence: /^Unavailable/,
    reason: /left sessions on a standby/,
  },
  { ...deadClient({}), sentence: /^Unavailable/, reason: /Set tcp_keepalive_time: 10/ },
];

export const correctRows = [
  row(LONE, [...ERRORS, 'lose-reply', 'power-loss', 'failover', 'power-loss']),
  row(SEMISYNCHRONOUS, ['lag', 'promote', 'failover']),
  deadClient({ tcp_keepalive_time: 10 }),
  ...sized(
    [],
    [
      deadClient({ idle_transaction_timeout: 10 }),
      ...[...SERVICE_FAULTS, ...ERRORS, 'failover']
        .filter((name) => name !== 'blackhole')
        .map((name) => row(LONE, [name], 15_000)),
    ],
  ),
];
