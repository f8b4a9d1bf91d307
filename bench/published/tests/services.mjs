/** The services of the tests that Umpire has no function for. */
import { service } from 'umpire/services';
import { commandOf } from './glue.mjs';

/** One of the servers of programs/servers.mjs. */
export const server = (kind) =>
  service({
    program: ({ host, port }) => ({ command: [...commandOf('servers'), kind, host, `${port}`] }),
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

/** MariaDB without accounts, with the database `app`. Every start runs `schema`, which has one statement on each line. */
export const mariadb = (schema) =>
  service({
    program: ({ host, port }) => ({
      command: [
        'sh',
        '-c',
        `mkdir -p data/app && sync data && PATH="$PATH:/usr/sbin" exec mariadbd --no-defaults \
          --user="$(id -un)" --datadir="$PWD/data" --init-file="$PWD/schema.sql" --socket= \
          --bind-address=${host} --port=${port} --skip-grant-tables --innodb-log-file-size=8M`,
      ],
      files: { 'schema.sql': `USE app;\n${schema}\n` },
    }),
  });
