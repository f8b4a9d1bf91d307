/** Redis in a Compose file. Its settings are read as the official image reads them. */
import { posix } from 'node:path';
import type {
  ComposeDatabase,
  DatabaseContainer,
} from '../../harness/interfaces/compose-database.ts';
import type { ComposeService } from '../../harness/world/container/compose/compose-file.ts';
import { askText } from '../../harness/world/real/probes.ts';
import { commandLineOf } from './compose-recognition.ts';
import { faultsOf, guarded } from './compose-support.ts';
import { type Errors, guardedReaderOf, type Login } from './description.ts';
import { OPEN } from './redis.ts';
import { redisConnection } from './redis-client.ts';
import { redisMeaningOf, redisProtocol } from './redis-protocol.ts';
import { authOf, redisRefusals } from './redis-refusals.ts';

const REDIS_FILES = ['dump.rdb', 'appendonlydir', 'appendonly.aof'];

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

export function composeRedis(service: ComposeService): ComposeDatabase {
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
      connect: async ({ host, port }) =>
        await redisConnection({
          host,
          port,
          password: await redisSettingOf(container, 'requirepass'),
        }),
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
