/** PostgreSQL and Redis in a Compose file. Their settings are read as the official images read them. */
import { posix } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../base/thrown.ts';
import type {
  ComposeDatabase,
  DatabaseContainer,
} from '../../harness/interfaces/compose-database.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import { serviceFault } from '../../harness/nemesis/service-faults.ts';
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { keepsData } from '../../harness/world/container/compose/host-paths.ts';
import { askText } from '../../harness/world/real/probes.ts';
import { commandLineOf, databaseKindOf } from './compose-recognition.ts';
import { databaseFaultRows } from './database-faults.ts';
import { type CommandsAt, type Errors, guardedReaderOf, type Login } from './description.ts';
import { openScript } from './postgres.ts';
import { followRows } from './postgres-changes.ts';
import { postgresMeaningOf, postgresProtocol } from './postgres-protocol.ts';
import { GREATEST_KEY_SQL, postgresQueries } from './postgres-queries.ts';
import { postgresRefusals } from './postgres-refusals.ts';
import { Session } from './postgres-session.ts';
import { OPEN } from './redis.ts';
import { redisMeaningOf, redisProtocol } from './redis-protocol.ts';
import { authOf, redisRefusals } from './redis-refusals.ts';

/** Nodes may serve before their database does, so the first query waits so long for it. */
const START_MS = 60_000;
const POLL_MS = 200;
const NOT_STARTED = /starting up|closed the connection|ECONN|EPIPE/;
const REDIS_FILES = ['dump.rdb', 'appendonlydir', 'appendonly.aof'];

function faultsOf(errors: Errors): ComposeDatabase['faults'] {
  const rows = databaseFaultRows({ errors, standbyFor: 'failover', isInContainer: true });
  return (name) => Array.from(rows, ([fault, row]) => serviceFault(name, fault, row));
}

/** A fault does nothing to a server for which `check` rejects. The run then names it as left out, with that reason. */
function guarded(refusals: Errors, check: (at: HostAndPort) => Promise<void>): Errors {
  const entries = Object.entries(refusals).map(([name, commandsAt]) => {
    const guardedAt: CommandsAt = (at, prng) => {
      const commands = (commandsAt as CommandsAt)(at, prng);
      const { heal, trial } = commands;
      let isFit = false;
      return {
        ...commands,
        async start() {
          if (!isFit) await check(at);
          isFit = true;
          return await commands.start();
        },
        ...(heal && { heal: async () => (isFit ? await heal() : undefined) }),
        ...(trial && { trial: async () => (isFit ? await trial() : undefined) }),
      };
    };
    return [name, guardedAt];
  });
  return Object.fromEntries(entries);
}

/** The value of a variable, or the content of the file that `NAME_FILE` names. */
async function variableOf(container: DatabaseContainer, name: string): Promise<string | undefined> {
  const { [name]: value, [`${name}_FILE`]: file } = container.environment;
  return (file ? (await container.readFile(file))?.replace(/\n+$/, '') : value) || undefined;
}

function composePostgres(service: ComposeService): ComposeDatabase {
  let database = 'postgres';
  async function requireSuperuserOfPrimary(at: Login): Promise<void> {
    const session = new Session(at);
    try {
      await session.open(database);
      await session.query(
        `SELECT WHERE current_setting('is_superuser') = 'on' AND NOT pg_is_in_recovery()`,
      );
      if (session.rowCount !== 1) throw new Error('it is a standby, or its user is no superuser');
    } finally {
      session.close();
    }
  }
  const port = /(?:\s-p\s*|\bport=)(\d+)/.exec(` ${commandLineOf(service)}`)?.[1];
  const all = postgresRefusals(() => database);
  // This fault restarts the server, which empties a tmpfs.
  const { 'read-only': _, ...withoutRestart } = all;
  const refusals = keepsData(service, { isDurable: true }) ? all : withoutRestart;
  return {
    port: Number(port ?? service.environment?.PGPORT ?? 5432),
    faults: faultsOf(guarded(refusals, requireSuperuserOfPrimary)),
    isDurable: true,
    accessTo(container) {
      const select = postgresQueries(() => database);
      let account: { readonly user: string; readonly password: string | undefined } | undefined;
      let deadlineMs: number | undefined;
      async function readAccount(): Promise<NonNullable<typeof account>> {
        if (account !== undefined) return account;
        const user = (await variableOf(container, 'POSTGRES_USER')) ?? 'postgres';
        database = (await variableOf(container, 'POSTGRES_DB')) ?? user;
        account = { user, password: await variableOf(container, 'POSTGRES_PASSWORD') };
        return account;
      }
      return {
        loginAt: async (at) => ({ ...at, ...(await readAccount()) }),
        greatestKeyQuery: GREATEST_KEY_SQL,
        followChanges: followRows,
        reader: (fail) => guardedReaderOf(postgresProtocol, fail),
        meaningOf: postgresMeaningOf,
        async select(at, sql) {
          deadlineMs ??= performance.now() + START_MS;
          for (;;) {
            try {
              const result = await select(at, sql);
              deadlineMs = 0;
              return result;
            } catch (error) {
              if (!NOT_STARTED.test(messageOf(error)) || performance.now() > deadlineMs)
                throw error;
            }
            await sleep(POLL_MS);
          }
        },
        async data() {
          const { user } = await readAccount();
          const { PGDATA = '/var/lib/postgresql/data' } = container.environment;
          return { paths: [`${PGDATA}/.`], folder: 'main', openScript: openScript(database, user) };
        },
      };
    },
  };
}

/** Reads a setting from the command, which may be a line of shell, or else from the configuration file that the command names. */
async function redisSettingOf(
  container: DatabaseContainer,
  name: string,
): Promise<string | undefined> {
  const { command, environment, workingFolder } = container;
  if (command.includes(`--${name}`)) return command[command.indexOf(`--${name}`) + 1];
  const valueIn = (text: string, start: string): string | undefined =>
    [...text.matchAll(new RegExp(`${start}${name}[ \\t]+(?:"(.*?)"|'(.*?)'|(\\S+))`, 'gm'))]
      .at(-1)
      ?.slice(1)
      .find((value) => value !== undefined);
  const line = [...command, environment.REDIS_ARGS, environment.VALKEY_EXTRA_FLAGS].join(' ');
  const given = valueIn(line, '--');
  if (given !== undefined)
    return given.replace(/\$\{?(\w+)\}?/g, (all, variable) => environment[variable] ?? all);
  const file = /\S+\.conf\b/.exec(line)?.[0];
  const text = file && (await container.readFile(posix.resolve(workingFolder, file)));
  return valueIn(text ?? '', '^[ \\t]*');
}

const askRedis = (at: Login, command: string): Promise<string> =>
  askText(at.host, at.port, [...authOf(at), command, 'QUIT', ''].join('\r\n'));

/** The heal of a fault makes the server a primary, which would break up a replicated group. */
async function requireSingleServer(at: Login): Promise<void> {
  const answer = await askRedis(at, 'INFO replication');
  const error = /^-(.*)/m.exec(answer)?.[1];
  if (error !== undefined || answer === '') throw new Error(error ?? 'it does not respond');
  if (!/^role:master\s+connected_slaves:0/m.test(answer))
    throw new Error('it is a replica, or has replicas');
}

export const singleRedisErrors = (): Errors => guarded(redisRefusals(), requireSingleServer);

function composeRedis(service: ComposeService): ComposeDatabase {
  return {
    port: Number(/--port\s+(\d+)/.exec(commandLineOf(service))?.[1] ?? 6379),
    faults: faultsOf(singleRedisErrors()),
    isDurable: false,
    accessTo: (container) => ({
      async loginAt(at): Promise<Login> {
        const password = await redisSettingOf(container, 'requirepass');
        // An inline command has the quotes of redis.conf.
        return { ...at, password: password && `"${password.replace(/["\\]/g, '\\$&')}"` };
      },
      reader: (fail) => guardedReaderOf(redisProtocol, fail),
      meaningOf: redisMeaningOf,
      save: (at) => askRedis(at, 'SAVE'),
      async data() {
        const folder = (await redisSettingOf(container, 'dir')) ?? '.';
        const paths = REDIS_FILES.map((name) =>
          posix.resolve(container.workingFolder, folder, name),
        );
        return { paths, folder: '.', openScript: OPEN };
      },
    }),
  };
}

export function composeDatabaseOf(service: ComposeService): ComposeDatabase | undefined {
  const kind = databaseKindOf(service);
  return kind && (kind === 'postgres' ? composePostgres(service) : composeRedis(service));
}
