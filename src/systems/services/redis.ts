/** Redis as a service that an application under test uses. */

import type { ServiceFault } from '../../harness/define/checked-names.ts';
import { PRELOAD } from '../../harness/interfaces/group.ts';
import type { UsedService } from '../../harness/interfaces/used-service.ts';
import { checkOptionsBy, isWord, type Rule } from '../../harness/support/arguments.ts';
import { installAdvice } from '../../harness/support/install-advice.ts';
import { MOUNT } from '../../harness/world/container/agent-protocol.ts';
import { askText } from '../../harness/world/real/probes.ts';
import type { ServiceAccess } from './access.ts';
import type { SimulatedServer } from './controls.ts';
import {
  COPY_DATA,
  type CommandsAt,
  type DatabaseDetails,
  type Login,
  randomPassword,
} from './description.ts';
import { redisConnection } from './redis-client.ts';
import { redisMeaningOf, redisProtocol } from './redis-protocol.ts';
import { authOf, redisRefusals } from './redis-refusals.ts';
import { redisReplication } from './redis-replication.ts';
import {
  type CommonServiceOptions,
  commonOptionsOf,
  DATABASE_RULES,
  DETAILS,
  service,
} from './service.ts';

type Value = string | number;

/** The options of `redis`. */
export interface RedisOptions extends CommonServiceOptions {
  /** The number of asynchronous replicas, up to 4. Connect to them with `readUrl`. Default: 0. */
  readonly replicas?: number;
  /**
   * Settings for `redis.conf`. An array repeats the directive once for each value. By default, Umpire sets `appendonly yes` and
   * `appendfsync always`, so that a crash loses no acknowledged write.
   */
  readonly settings?: Readonly<Record<string, string | number | readonly (string | number)[]>>;
}

const DIRECTIVES: Rule = [
  'an object of strings, numbers and lists of them that are not empty',
  (value) =>
    value?.constructor === Object &&
    Object.values(value).every((one) => [one].flat().length > 0 && [one].flat().every(isWord)),
];

const DURABLE = { appendonly: 'yes', appendfsync: 'always' };

/** A stock server loses its latest writes at every kill, which would hide all other findings. So a run names what Umpire has set. */
function durabilityNoteOf(
  settings: Readonly<Record<string, Value | undefined>>,
): string | undefined {
  const added = Object.entries(DURABLE).filter(([name]) => !(name in settings));
  if (added.length === 0 || settings.appendonly === 'no') return undefined;
  const names = added.map((setting) => setting.join(' ')).join(' and ');
  return `ran with ${names}. A stock Redis does not, and loses acknowledged writes in a crash: give redis() the \`settings\` of your production server`;
}

const FIND = `for name in redis valkey ''; do ! command -v "$name"-server >/dev/null 2>&1 || break; done
if [ -z "$name" ]; then
  echo 'error: Redis is not installed. Give redis() an image, or ${installAdvice('Redis')}' >&2
  exit 1
fi`;

/**
 * The arguments are the server's folder, and optionally a folder of modules.
 *
 * A power loss can tear the last command. The server then does not start until an operator has cut it off. The allocator starts its
 * thread in a way that the simulation cannot follow. On arm64 the server checks the kernel for a bug, and would exit because a
 * simulated machine has no /proc/self/smaps.
 */
export const START = `${FIND}
cd "$1/data" || exit
for file in appendonly.aof appendonlydir/*.manifest; do [ ! -e "$file" ] || echo y | $name-check-aof --fix "$file"; done
[ -z "$${PRELOAD}" ] || LD_PRELOAD=$${PRELOAD} exec $name-server ../redis.conf --jemalloc-bg-thread no --ignore-warnings ARM64-COW-BUG
modules=$2
set --
for file in \${modules:+"$modules"/*.so}; do
  [ ! -f "$file" ] || [ ! -s "$file" ] || [ ! -x "$file" ] || set -- "$@" --loadmodule "$file"
done
exec $name-server ../redis.conf "$@"`;

/** The entry point of the official image loads the modules in this folder, but only if its command is `redis-server`. */
const IMAGE_MODULES = '/usr/local/lib/redis/modules';

/** Only one thread runs at a time, so a loop that waits for another thread without a system call never ends. */
const NO_IO_THREADS =
  'the setting `io-threads` cannot be simulated, because these threads wait for each other in busy loops. Leave it out of `settings`';

export const OPEN = `# Opens the kept data with redis-cli, which gets the arguments of this script.
${FIND}
stop() { kill -9 $server; wait; }
${COPY_DATA}
if ls "$copy/data" | grep -q appendonly; then log=yes; else log=no; fi
$name-server --port 0 --unixsocket "$copy/socket" --dir "$copy/data" --appendonly $log >"$copy/log" &
server=$!
until $name-cli -s "$copy/socket" ping 2>/dev/null | grep -q PONG; do
  kill -0 $server 2>/dev/null || { cat "$copy/log" >&2; exit 1; }
  sleep 0.1
done
$name-cli -s "$copy/socket" "$@"`;

/**
 * Starts a real Redis server for the system under test. If Redis is not installed, Umpire uses Valkey.
 *
 * @example
 * ```ts
 * import { redis } from 'umpire/services';
 * export const uses = { queue: redis({ settings: { appendfsync: 'everysec' } }) };
 * ```
 */
export function redis(options: RedisOptions = {}): UsedService<ServiceAccess, SimulatedServer> {
  checkOptionsBy('redis', options, { ...DATABASE_RULES, settings: DIRECTIVES });
  const { image, settings: directives = {}, replicas = 0 } = options;
  // If a directive has only one value, the server takes the last.
  const settings = Object.fromEntries(
    Object.entries(directives).map(([name, values]) => [name, [values].flat().at(-1)]),
  );
  const users = [directives.user ?? []].flat();
  const own =
    settings.requirepass === undefined
      ? undefined
      : `${settings.requirepass}`.replace(/^(["'])(.*)\1$/, '$2');
  const hasOwnUsers = 'aclfile' in settings || users.some((user) => /^default\b/.test(`${user}`));
  // A module that is loaded twice stops the server, so the user's own list replaces the image's.
  const modules = 'loadmodule' in settings ? '' : IMAGE_MODULES;
  const folders = image === undefined ? ['.'] : [MOUNT, modules];
  const details: DatabaseDetails = {
    openScript: () => OPEN,
    meaningOf: redisMeaningOf,
    replication: redisReplication(replicas, settings.requirepass),
    makePassword: () => (own === undefined && !hasOwnUsers ? randomPassword() : own || undefined),
    keepAliveMs: async () => 1000 * Number(settings['tcp-keepalive'] ?? 300) || undefined,
    durabilityNote: durabilityNoteOf(settings),
    stepped: { versionScript: `${FIND}\n$name-server --version`, stopSignal: 'SIGTERM' },
    whyNotSimulated: Number(settings['io-threads']) > 1 ? NO_IO_THREADS : undefined,
    whyNoFakeClock: 'the memory allocator of Redis hangs under libfaketime',
  };
  const ofDatabase = { [DETAILS]: details };
  return service({
    ...ofDatabase,
    ...commonOptionsOf(options),
    port: 6379,
    protocol: redisProtocol,
    connect: redisConnection,
    variable: 'REDIS_URL',
    errors: redisRefusals(settings.requirepass) as Record<ServiceFault, CommandsAt>,
    program({ host, port, password: requirepass = '' }: Login) {
      const all = {
        ...DURABLE,
        'protected-mode': 'no',
        requirepass,
        // A stock primary waits 5 s for further replicas before it sends its data.
        ...(image === undefined && {
          masterauth: settings.requirepass ?? requirepass,
          'repl-diskless-sync-delay': 0,
        }),
        ...directives,
        bind: host,
        port,
      };
      const lines = Object.entries(all).flatMap(([name, values]) =>
        [values].flat().map((value) => `${name} ${value === '' ? '""' : value}\n`),
      );
      return {
        command: ['sh', '-c', START, 'sh', ...folders],
        files: { 'redis.conf': lines.join('') },
      };
    },
    url: ({ host, port, password }: Login) =>
      `redis://${password ? `default:${encodeURIComponent(password)}@` : ''}${host}:${port}`,
    async ping(at) {
      const commands = [...authOf(at, settings.requirepass), 'PING', 'QUIT', ''];
      const answer = await askText(at.host, at.port, commands.join('\r\n'));
      if (!/^(\+PONG|-NOAUTH)/m.test(answer))
        throw new Error(answer.trim() || 'it does not respond');
    },
  });
}
