/** The services of the tests that Umpire has no function for. */
import { service } from 'umpire/services';
import { environment } from '../programs/library.mjs';
import { commandOf } from './glue.mjs';

/** The guarantees of these tests hold when a server restarts with an empty memory, so it gets every fault. */
const faults = [
  ...['reset', 'lose-reply', 'cut', 'delay', 'kill', 'power-loss', 'close', 'truncate', 'fragment', 'half-open'],
  ...['sigterm', 'pause', 'late-reply', 'blackhole'],
];

/** One of the servers of programs/servers.mjs. */
export const server = (kind) =>
  service({
    faults,
    program: ({ host, port }) => ({ command: [...commandOf('servers'), kind, host, `${port}`], environment }),
  });

export const etcd = () =>
  service({
    program: ({ host, port }) => ({
      command: [
        'etcd',
        '--data-dir=data/etcd',
        `--listen-client-urls=http://${host}:${port}`,
        `--advertise-client-urls=http://${host}:${port}`,
        `--listen-peer-urls=http://${host}:0`,
      ],
    }),
  });

// Debian puts the server in a folder that only root has on the PATH.
const startNats = 'PATH="$PATH:/usr/sbin" exec nats-server "$@"';

export const nats = () =>
  service({
    faults,
    program: ({ host, port }) => ({
      command: ['sh', '-c', startNats, 'sh', '-a', host, '-p', `${port}`],
    }),
  });

// A new MariaDB survives a kill only after one orderly shutdown, so `--bootstrap` runs first.
const startMariadb = `
  PATH="$PATH:/usr/sbin"
  set -- mariadbd --no-defaults --user="$(id -un)" --datadir="$PWD/data" --socket= \
    --skip-grant-tables --innodb-log-file-size=8M --innodb-use-native-aio=0 "$@"
  if [ ! -d data/app ]; then
    mkdir data/app && "$@" --bootstrap <schema.sql && sync data data/* data/app/* || exit
  fi
  exec "$@"`;

/** MariaDB without accounts. Its database `app` begins with `schema`, which has one statement on each line. */
export const mariadb = (schema) =>
  service({
    program: ({ host, port }) => ({
      command: ['sh', '-c', startMariadb, 'sh', `--bind-address=${host}`, `--port=${port}`],
      files: { 'schema.sql': `USE app;\n${schema}\n` },
    }),
  });
