/** PgBouncer as the pooler in front of PostgreSQL. */

import { type Orphan, PRELOAD } from '../../harness/interfaces/group.ts';
import type { Rule } from '../../harness/support/arguments.ts';
import { installAdvice } from '../../harness/support/install-advice.ts';
import type { Login, Pooler } from './description.ts';
import { postgresProtocol } from './postgres-protocol.ts';
import { inSession, Session } from './postgres-session.ts';
import { SETTINGS } from './service.ts';

/** The `pool_mode` of PgBouncer, or settings of `pgbouncer.ini`, such as `{ pool_mode: 'transaction', default_pool_size: 5 }`. */
export type PoolerOption =
  'session' | 'transaction' | 'statement' | Readonly<Record<string, string | number>>;

const MODES: readonly unknown[] = ['session', 'transaction', 'statement'];

export const POOLER: Rule = [
  "'session', 'transaction', 'statement', or an object with settings of PgBouncer",
  (value) => MODES.includes(value) || SETTINGS[1](value),
];

const FIND = `PATH=$PATH:/usr/sbin:/usr/local/bin:/opt/homebrew/bin
if ! command -v pgbouncer >/dev/null; then
  echo 'error: PgBouncer is not installed. Leave out the pooler of postgres(), or ${installAdvice('PgBouncer')}' >&2
  exit 1
fi`;

const START = `${FIND}
[ -z "$${PRELOAD}" ] || LD_PRELOAD=$${PRELOAD} exec pgbouncer pgbouncer.ini
exec pgbouncer pgbouncer.ini`;

/** After a failed login, a stock PgBouncer refuses all clients for 15 s. That would turn each short fault into a long outage. */
const DEFAULTS = { server_login_retry: 0.2 };
/** The default of Linux. */
const KEEP_ALIVE_S = 7200;

const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`;

export function pooledOrphanNoteOf(orphans: readonly Orphan[]): string | undefined {
  if (!orphans.some(({ holdsLocks }) => holdsLocks)) return undefined;
  return 'still keeps the locks of a node that lost its power. By default PgBouncer notices a dead client only after two hours. Set tcp_keepidle: 10 in `pooler` of postgres(), and in production';
}

export function pgbouncer(option: PoolerOption): Pooler {
  const settings = typeof option === 'string' ? { pool_mode: option } : option;
  const { pool_mode: mode = 'session', tcp_keepidle: idleS } = settings;
  return {
    hint:
      mode === 'session'
        ? undefined
        : `is behind PgBouncer in ${mode} mode, where each ${mode} may get another session. Locks of a session, SET and LISTEN do not work there`,
    loginsOf: (at) =>
      inSession(at, 'postgres', async (session) => {
        const { rows } = await session.select(
          'SELECT rolname FROM pg_roles WHERE rolcanlogin ORDER BY 1',
        );
        return rows.map(([name]) => `${name}`);
      }),
    describe: (primary, logins) => ({
      port: 6432,
      protocol: postgresProtocol,
      keepAliveMs: async () => 1000 * (Number(idleS) || KEEP_ALIVE_S),
      stepped: { versionScript: `${FIND}\npgbouncer --version | head -1`, stopSignal: 'SIGTERM' },
      program({ host, port, password }: Login) {
        const all = {
          ...DEFAULTS,
          ...settings,
          listen_addr: host,
          listen_port: port,
          unix_socket_dir: '',
          auth_type: password === undefined ? 'trust' : 'plain',
          auth_file: 'users.txt',
        };
        const lines = [
          '[databases]',
          `* = host=${primary.host} port=${primary.port}`,
          '[pgbouncer]',
          ...Object.entries(all).map(([name, value]) => `${name} = ${value}`),
        ];
        const users = logins.map((name) => `${quoted(name)} ${quoted(password ?? '')}\n`);
        return {
          command: ['sh', '-c', START],
          files: { 'pgbouncer.ini': `${lines.join('\n')}\n`, 'users.txt': users.join('') },
          refusesRoot: true,
        };
      },
      async ping(at) {
        const session = new Session(at);
        // PgBouncer refuses most parameters of a startup message.
        await session.open('postgres', 'postgres', {}).finally(() => session.close());
      },
    }),
  };
}
