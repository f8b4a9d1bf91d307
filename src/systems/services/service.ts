/** Any program as a service. `postgres` and `redis` are made with the same function. */

import type { Prng } from '../../base/prng.ts';
import { messageOf } from '../../base/thrown.ts';
import type { OwnFaults, ServiceFault } from '../../harness/define/checked-names.ts';
import { type FaultKind, hasTag } from '../../harness/interfaces/fault-kind.ts';
import { QueryError, type QueryResult } from '../../harness/interfaces/invariant.ts';
import { NO_SERVICE, type UsedService } from '../../harness/interfaces/used-service.ts';
import type { Abilities } from '../../harness/interfaces/world.ts';
import {
  onlyWithFiles,
  PARTITION_OF_SERVERS,
  type ServiceFaultRow,
  serviceFault,
  serviceFaultRows,
} from '../../harness/nemesis/service-faults.ts';
import {
  checkArgument,
  checkOptionsBy,
  isWord,
  RULES,
  type Rule,
  whole,
} from '../../harness/support/arguments.ts';
import { faketimeLibrary, NO_FAKETIME } from '../../harness/world/real/clock-fault.ts';
import { installationOf } from '../../harness/world/stepped/installation.ts';
import { whyNoStepper } from '../../harness/world/stepped/stepper.ts';
import type { ServiceAccess } from './access.ts';
import { Cluster } from './cluster.ts';
import type { SimulatedServer } from './controls.ts';
import { databaseFaultRows } from './database-faults.ts';
import {
  type DatabaseDetails,
  type Description,
  type ErrorCommands,
  type ServerAddress,
  type ServerOptions,
} from './description.ts';

/** The options that `postgres`, `redis` and `service` share. */
export interface CommonServiceOptions<Own extends string = never> {
  /** Runs the server in a container of this Docker image, which must already be pulled or built. Default: a process on this host. */
  readonly image?: string;
  /**
   * The faults that Umpire may inject into this service. Default: all, except that a default run stops a `service` only if it has files,
   * and has no faults of its clock and no errors of its disk.
   */
  readonly faults?: readonly (ServiceFault | NoInfer<Own>)[];
}

/** The options of `service`. Only `program` is required. */
export interface ServiceOptions<Own extends string = never>
  extends CommonServiceOptions<Own>,
    ServerOptions {
  /** The service's own faults, by their names. Each function returns the commands of one fault, for the leader. */
  readonly errors?: {
    readonly [Name in Own]: (server: ServerAddress, random: Prng) => ErrorCommands;
  };
}

/** The key under which a built-in database passes its `DatabaseDetails` to `service`. */
export const DETAILS = Symbol('details');

export const TEXT: Rule = ['a string', (value) => typeof value === 'string'];
export const SETTINGS: Rule = [
  'an object of strings and numbers',
  (value) => value?.constructor === Object && Object.values(value).every(isWord),
];
const NAMES: Rule = ['a list of names', (value) => Array.isArray(value) && value.every(TEXT[1])];
const MOST_REPLICAS = 4;
const MOST_SERVERS = 9;
export const DATABASE_RULES: Readonly<Record<keyof CommonServiceOptions | 'replicas', Rule>> = {
  image: TEXT,
  replicas: whole(0, MOST_REPLICAS),
  faults: NAMES,
};

/** The options of a database that it passes on to `service`. */
export const commonOptionsOf = <Own extends string = never>({
  image,
  faults,
}: CommonServiceOptions<Own>): CommonServiceOptions<Own> => ({
  ...(image !== undefined && { image }),
  ...(faults !== undefined && { faults }),
});

const isErrorName = (name: string): boolean =>
  /^[a-z]\w*(-\w+)*$/i.test(name) && !(name in serviceFaultRows) && name !== 'partition';

const RULES_OF_SERVICE: Readonly<Record<keyof ServiceOptions, Rule>> = {
  program: RULES.condition,
  port: whole(1, 65_535),
  image: TEXT,
  faults: NAMES,
  url: RULES.condition,
  variable: ['the name of an environment variable', (value) => /^[a-z_]\w*$/i.test(`${value}`)],
  ping: RULES.condition,
  setup: RULES.condition,
  protocol: RULES.condition,
  query: RULES.condition,
  connect: RULES.condition,
  errors: [
    'an object of functions, whose names are words that no fault of a service has already',
    (value) =>
      value?.constructor === Object &&
      Object.entries(value).every(([name, one]) => isErrorName(name) && RULES.condition[1](one)),
  ],
  clock: RULES.condition,
  servers: whole(1, MOST_SERVERS),
  role: RULES.condition,
};

/**
 * Any program beside the system under test. It also runs in the simulation. With `protocol`, `query` and `errors` it gets all that
 * `postgres` has: requests in reports, invariants, and faults of its own.
 *
 * @example
 * ```ts
 * import { service } from 'umpire/services';
 * export const uses = { bank: service({ program: ({ host, port }) => ({ command: ['bank', `${host}:${port}`] }) }) };
 * ```
 */
export function service<Own extends string = never>(
  options: ServiceOptions<Own>,
): UsedService<ServiceAccess & OwnFaults<Own>, SimulatedServer> {
  checkOptionsBy('service', options, RULES_OF_SERVICE);
  checkArgument('program of service()', options.program, RULES.condition);
  const { [DETAILS]: details } = options as { readonly [DETAILS]?: DatabaseDetails };
  const description: Description = { ...options, ...(details ?? checkedQueryOf(options)) };
  const { image, variable, replication } = description;
  refuseSeveralInImage(description);
  const faults = faultsOf(description, options.faults);
  return {
    variable,
    showsCalls: description.protocol !== undefined,
    readVariable: replication?.replicas
      ? replication.readVariable
      : description.election?.readVariable,
    faults,
    whyNotIn(world) {
      if (world === 'namespace' && image !== undefined)
        return 'network namespaces have no route to its container';
      return world === 'simulation' ? whyNotSimulated(description) : undefined;
    },
    start(site) {
      const why = site.group.place.kind === 'simulated' && whyNotSimulated(description);
      if (why) throw new Error(`${why}. A test file can run it with --world process`);
      return Cluster.start(site, description);
    },
  };
}

/** A result of another shape would fail much later, in code that does not know where it came from. */
function checkedQueryOf({ query }: ServerOptions): Pick<ServerOptions, 'query'> {
  if (query === undefined) return {};
  return {
    async query(server, text): Promise<QueryResult> {
      const result = await query(server, text);
      const { columns, rows } = result ?? {};
      if (Array.isArray(columns) && Array.isArray(rows) && rows.every(Array.isArray))
        return { columns, rows: rows.map((row) => row.map(String)) };
      throw new QueryError(
        "`query` of the service must return columns and rows, as in { columns: ['id'], rows: [['1'], ['2']] }",
      );
    },
  };
}

function refuseSeveralInImage({ image, replication, pooler, servers = 1 }: Description): void {
  const options = { replicas: replication?.replicas, pooler, servers: servers > 1 };
  const [option] = Object.entries(options).find(([, isGiven]) => isGiven) ?? [];
  if (image !== undefined && option !== undefined) throw notWithImage(option);
}

export const notWithImage = (option: string): TypeError =>
  new TypeError(
    `\`${option}\` cannot be combined with \`image\`. Leave \`image\` out, and install the server on this host`,
  );

function faultsOf(
  description: Description,
  asked: readonly string[] | undefined,
): UsedService['faults'] {
  const { errors, replication, pooler, image, servers = 1 } = description;
  const rows = new Map<string, ServiceFaultRow>([
    ...Object.entries(serviceFaultRows),
    ...databaseFaultRows({
      errors,
      // The sessions on a standby would be those of the pooler, which no application can close.
      standbyFor: pooler === undefined ? replication?.fault : undefined,
      hasReplicas: (replication?.replicas ?? 0) > 0,
      electionMs: description.election?.withinMs,
      isInContainer: image !== undefined,
    }),
  ]);
  if (servers > 1) rows.set('partition', PARTITION_OF_SERVERS);
  checkArgument('faults of this service', asked ?? [], [
    `a list of some of ${[...rows.keys()].join(', ')}`,
    () => (asked ?? []).every((fault) => rows.has(fault)),
  ]);

  function kindOf(name: string, fault: string): FaultKind {
    const row = rows.get(fault) as ServiceFaultRow;
    const plain = serviceFault(name, fault, row);
    const ofClock = {
      of: 'world',
      whyNot: (world: Abilities) => whyNoClock(description, world),
    } as const;
    const kind = row.movesClock ? { ...plain, needs: [...plain.needs, ofClock] } : plain;
    if (asked === undefined)
      return description.stepped === undefined && hasTag(kind, 'stops')
        ? onlyWithFiles(kind, name)
        : kind;
    const isOptional = kind.occasion === 'on-request' || kind.occasion === 'by-name';
    return isOptional ? { ...kind, occasion: hasTag(kind, 'refuses') ? 'phases' : 'always' } : kind;
  }
  return (name) => (asked ?? [...rows.keys()]).map((fault) => kindOf(name, fault));
}

function whyNoClock(
  { clock, image, whyNoFakeClock }: Description,
  { name }: Abilities,
): string | undefined {
  if (name === 'simulation') return undefined;
  if (image !== undefined) return 'the harness cannot move the clock of a program in an image';
  if (clock === undefined) return whyNoFakeClock ?? 'the service has no `clock` to verify it by';
  return faketimeLibrary === undefined ? NO_FAKETIME : undefined;
}

function whyNotSimulated(description: Description): string | undefined {
  const { image, pooler } = description;
  if (image !== undefined) return 'an `image` cannot be simulated';
  return (
    description.whyNotSimulated ??
    whyNotStepped(description) ??
    (pooler && whyNotStepped(pooler.describe(NO_SERVICE, [])))
  );
}

function whyNotStepped({ stepped, program }: Description): string | undefined {
  if (stepped === undefined) return undefined;
  try {
    const why = whyNoStepper();
    if (why !== undefined) return `to run on the simulated clock, ${why}`;
    installationOf(stepped, program);
    return undefined;
  } catch (error) {
    return messageOf(error).replace(/\.$/, '');
  }
}
