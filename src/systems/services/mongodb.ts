/** MongoDB as a service that an application under test uses. */

import { messageOf } from '../../base/thrown.ts';
import type { ServiceFault } from '../../harness/define/checked-names.ts';
import { PRELOAD } from '../../harness/interfaces/group.ts';
import type { Untyped } from '../../harness/interfaces/invariant.ts';
import type { UsedService } from '../../harness/interfaces/used-service.ts';
import { checkOptionsBy, RULES, type Rule } from '../../harness/support/arguments.ts';
import { packageAdvice } from '../../harness/support/install-advice.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import { MOUNT } from '../../harness/world/container/agent-protocol.ts';
import type { ServiceAccess } from './access.ts';
import type { SimulatedServer } from './controls.ts';
import {
  COPY_DATA,
  type CommandsAt,
  type DatabaseDetails,
  type Login,
  randomPassword,
  type ServerOptions,
} from './description.ts';
import { MigratedData, type MigrateOptions, migrateRules } from './migration.ts';
import { addressOf, mongodbTranslator } from './mongodb-addresses.ts';
import { followDocuments } from './mongodb-changes.ts';
import { runCommand, withClient } from './mongodb-client.ts';
import { mongodbMeaningOf } from './mongodb-commands.ts';
import { mongodbMigrator, ROOT } from './mongodb-dump.ts';
import { mongodbProtocol, WEAK } from './mongodb-protocol.ts';
import { DEFAULT_DATABASE, MongodbQueries, runText } from './mongodb-queries.ts';
import { mongodbRefusals } from './mongodb-refusals.ts';
import {
  followersOf,
  formReplicaSet,
  ownAddressOf,
  roleOf,
  SET_NAME,
} from './mongodb-replica-set.ts';
import {
  type CommonServiceOptions,
  commonOptionsOf,
  DATABASE_RULES,
  DETAILS,
  notWithImage,
  service,
} from './service.ts';

/** The options of `mongodb`. */
export interface MongodbOptions extends CommonServiceOptions, MigrateOptions {
  /** The database in `url`, which `schema` and invariants use too. Default: `test`. */
  readonly database?: string;
  /** Creates collections, indexes and first documents. It gets the official driver's `Db`, after `migrate` and before the nodes start. */
  readonly schema?: (db: Untyped) => unknown;
  /** The number of secondaries, up to 4. With 2, the replica set of three elects a new primary after a failure. Default: 0. */
  readonly replicas?: number;
  /** The sections of `mongod.conf`, such as `{ setParameter: { transactionLifetimeLimitSeconds: 10 } }`. */
  readonly settings?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

const PORT = 27_017;
/** The stock `electionTimeoutMillis` is 10 s, and an election can fail. */
const ELECTION_MS = 40_000;
/** No client notices these. A stock server fills two files of 100 MB for its journal, and collects its statistics every second. */
const FRUGAL = {
  storage: { wiredTiger: { engineConfig: { configString: 'log=(file_max=5MB)' } } },
  setParameter: { diagnosticDataCollectionEnabled: false },
};

type Settings = Readonly<Record<string, unknown>>;

const isSection = (value: unknown): value is Settings => value?.constructor === Object;

function merged(defaults: Settings, given: Settings): Settings {
  const all = { ...defaults, ...given };
  for (const [name, section] of Object.entries(defaults))
    if (isSection(section) && isSection(given[name])) all[name] = merged(section, given[name]);
  return all;
}

const DATABASE_NAME: Rule = [
  'the name of a database',
  (value) => typeof value === 'string' && /^[\w-]+$/.test(value),
];
const SECTIONS: Rule = [
  'an object with the sections of mongod.conf, such as { net: { maxIncomingConnections: 100 } }',
  (value) => isSection(value) && Object.values(value).every(isSection),
];

const PACKAGES = { brew: 'mongodb/brew/mongodb-community', conda: 'mongodb' };

const FIND = `if ! command -v mongod >/dev/null 2>&1; then
  echo 'error: MongoDB is not installed. Give mongodb() an image, or ${packageAdvice('MongoDB', PACKAGES)}' >&2
  exit 1
fi`;

/** The first argument is the server's folder. The members of a replica set with users need a common key, in a private file. */
const START = `${FIND}
cd "$1" || exit
shift
[ -z "$${PRELOAD}" ] || LD_PRELOAD=$${PRELOAD} exec mongod "$@"
(umask 077; echo "$UMPIRE_PASSWORD" >key) || exit
exec mongod "$@" --keyFile key --setParameter enableLocalhostAuthBypass=false`;

/** Outside of its replica set, a server would show the state of its last checkpoint, unless it replays its oplog. */
export const openScript = (
  database: string,
  isMember = true,
): string => `# Opens the kept data with mongosh, which gets the arguments of this script. Without mongosh, it prints a URL for any client.
${FIND}
stop() { kill -9 $server; wait; }
${COPY_DATA}
mongod --dbpath "$copy/data" --bind_ip "$copy/mongodb.sock" --nounixsocket ${isMember ? '--setParameter recoverFromOplogAsStandalone=true ' : ''}>"$copy/log" &
server=$!
until grep -q 'Waiting for connections' "$copy/log"; do
  kill -0 $server 2>/dev/null || { tail "$copy/log" >&2; exit 1; }
  sleep 0.1
done
url=mongodb://$(echo "$copy/mongodb.sock" | sed 's|/|%2F|g')/${shellWord(database)}
if command -v mongosh >/dev/null 2>&1; then
  mongosh --quiet "$url" "$@"
  exit
fi
echo "$url"
echo 'mongosh is not installed. Connect to this URL with another client, and press Enter when you are done.' >&2
read -r _ || :`;

const ORPHAN_NOTE =
  'may still keep the transaction of a node that lost its power, which blocks its documents for a minute or more. Set setParameter: { transactionLifetimeLimitSeconds: 10 } in `settings` of mongodb(), and in production';

const WEAK_WRITES =
  "acknowledged writes with w: 1, which MongoDB loses if the primary fails before they are journaled and replicated. Use w: 'majority', which is the default";

/**
 * Starts a real MongoDB server for the system under test. It is a replica set, so transactions and change streams work.
 *
 * @example
 * ```ts
 * import { mongodb } from 'umpire/services';
 * export const uses = { db: mongodb({ schema: (db) => db.collection('users').createIndex({ mail: 1 }, { unique: true }) }) };
 * ```
 */
export function mongodb(options: MongodbOptions = {}): UsedService<ServiceAccess, SimulatedServer> {
  checkOptionsBy('mongodb', options, {
    ...DATABASE_RULES,
    ...migrateRules(options),
    database: DATABASE_NAME,
    schema: RULES.condition,
    settings: SECTIONS,
  });
  const { image, database = DEFAULT_DATABASE, schema, settings = {}, replicas = 0 } = options;
  if (image !== undefined && replicas > 0) throw notWithImage('replicas');
  const members = replicas + 1;
  const migrated = new MigratedData(options, mongodbMigrator);
  let queries = new MongodbQueries(database);

  function urlOf({ password }: Login, all: readonly Login[], ...parameters: string[]): string {
    const login = password ? `${ROOT}:${password}@` : '';
    parameters.unshift(all.length > 1 ? `replicaSet=${SET_NAME}` : 'directConnection=true');
    if (password) parameters.push('authSource=admin');
    return `mongodb://${login}${all.map(addressOf).join()}/${database}?${parameters.join('&')}`;
  }
  const details: DatabaseDetails = {
    makePassword: randomPassword,
    openScript: () => openScript(database),
    meaningOf: mongodbMeaningOf,
    followChanges: followDocuments,
    queryObject: (at, query) => queries.aggregate(at, query),
    whyUnseen: () => queries.whyUnseen(),
    orphanNote: (orphans) => (orphans.some((one) => one.holdsLocks) ? ORPHAN_NOTE : undefined),
    weaknessOf: ({ kind }) => (kind.includes(WEAK) ? WEAK_WRITES : undefined),
    translator: mongodbTranslator,
    async form(first, peers) {
      await formReplicaSet(first, image === undefined ? peers : [await ownAddressOf(first)]);
      const { password: pwd } = first;
      if (pwd !== undefined) await runCommand(first, { createUser: ROOT, pwd, roles: ['root'] });
    },
    stepped: {
      versionScript: `${FIND}\nmongod --version | sed -n 's/^db version v/MongoDB /p'`,
      stopSignal: 'SIGTERM',
      dataVersion: () => migrated.version,
    },
  };
  const empty: ServerOptions = {
    port: PORT,
    protocol: mongodbProtocol,
    variable: 'MONGODB_URI',
    program: ({ host, port, password = '' }: Login) => ({
      command: [
        ...['sh', '-c', START, 'sh', image === undefined ? '.' : MOUNT],
        ...['--config', 'mongod.conf', '--dbpath', 'data', '--replSet', SET_NAME],
        ...['--bind_ip', host, '--port', `${port}`, '--nounixsocket'],
      ],
      files: { 'mongod.conf': JSON.stringify(merged(FRUGAL, settings)) },
      environment: { UMPIRE_PASSWORD: password },
    }),
    url: (first, all) => urlOf(first, all),
    ping: (at) => runCommand(at, { ping: 1 }),
    role: roleOf,
    clock: async (at) => (await runCommand(at, { hello: 1 })).localTime.getTime(),
    query: runText,
    connect: (at) => queries.connect(at),
  };
  const election = {
    withinMs: ELECTION_MS,
    followersOf,
    readVariable: 'MONGODB_READ_URI',
    readUrl: (first: Login, all: readonly Login[]) =>
      urlOf(first, all, 'readPreference=secondaryPreferred'),
  };
  const ofDatabase = { [DETAILS]: { ...details, ...(replicas > 0 && { election }) } };
  const limitsConnections = settings.net?.maxIncomingConnections !== undefined;
  const refusals = mongodbRefusals({ members, limitsConnections });
  const described = service({
    ...empty,
    ...ofDatabase,
    ...commonOptionsOf(options),
    servers: members,
    errors: refusals as Record<ServiceFault, CommandsAt>,
    async setup(at: Login) {
      queries = new MongodbQueries(database);
      await migrated.load(at);
      await withClient(at, (client) => schema?.(client.db(database))).catch((cause: unknown) => {
        throw new Error(`its \`schema\` failed: ${messageOf(cause)}`, { cause });
      });
    },
  });
  return migrated.addTo(described, { ...empty, ...details, image });
}
