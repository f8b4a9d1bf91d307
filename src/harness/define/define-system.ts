/**
 * Describes a system under test by what its owner knows: how a node runs, which role it has, and how a client library
 * connects to it.
 */

import { connect } from 'node:net';
import { messageOf } from '../../base/thrown.ts';
import { CANCELLED, PROGRAM_FAILED } from '../history/outcome.ts';
import type {
  ClassifyError,
  ClientLibrary,
  ClientSite,
  KnownError,
} from '../interfaces/client-driver.ts';
import { type FaultKind, hasCondition } from '../interfaces/fault-kind.ts';
import type { NodeAddress } from '../interfaces/node-address.ts';
import { nodesTaking } from '../interfaces/node-kinds.ts';
import type { NodeProgram } from '../interfaces/node-program.ts';
import type {
  CrashPolicy,
  MakeNodeProgram,
  NodeClock,
  NodeKind,
  NodeStart,
  Nodes,
} from '../interfaces/nodes.ts';
import type { GroupModes } from '../interfaces/primitives.ts';
import type { AskedRoles } from '../interfaces/roles.ts';
import type { System } from '../interfaces/system.ts';
import type { UsedService } from '../interfaces/used-service.ts';
import { singleLeader } from '../judge/single-leader.ts';
import { HarnessError } from '../support/harness-error.ts';
import { outside } from '../world/programs/guest.ts';
import { checkArgument, RULES } from '../world/programs/script-arguments.ts';
import { NotConnectedError } from '../world/real/library-client.ts';
import type { FaultsOf, ModuleClient, Observed, TypedModule } from './checked-names.ts';
import { type ClientCommand, ClientProcess, type CommandClient } from './command-client.ts';
import { withoutCommand } from './command-nodes.ts';
import { isFailedAssertion } from './function-check.ts';
import { type HttpClient, HttpError, NodeHttpClient } from './http-client.ts';
import { moduleClient, originOf, requireStarted } from './module-client.ts';
import {
  checkClient,
  checkImageMembers,
  composeOf,
  imageOf,
  kindsOf,
  withoutModule,
} from './node-members.ts';
import type { DefinedSystem } from './opaque.ts';
import { PartlyDoneError } from './partly-done.ts';
import { Refused } from './refused.ts';
import {
  checkChoice,
  checkMilliseconds,
  refuseUnknownMembers,
  requireMembers,
} from './required-members.ts';
import { faultsOfUsed, withAccess } from './uses.ts';

/** One node of a system under test, with its address and its ports. */
export interface Node<Port extends string = string> {
  /** Counted from 1. */
  readonly id: number;
  readonly host: string;
  /** Numbers of its ports, by their names. */
  readonly ports: Readonly<Record<Port, number>>;
  /**
   * `host:port` by which the node that is being started has to dial this one. It differs from `host` and `ports` only
   * where links are cut by proxies; see `linkProbe`.
   */
  readonly dial: Readonly<Record<Port, string>>;
}

/** `equal`: it serves, and no node leads. */
export type Role = 'leader' | 'follower' | 'equal';

/** The role of a node in a group that has a leader of its own, such as a shard. The name must stay the same after a failover. */
export interface GroupRole {
  readonly role: Role;
  readonly group: string | number;
}

/** The argument of `defineSystem`. */
export interface SystemDefinition<Client, Port extends string = string, Uses = object> {
  /** For reports and the names of run directories. */
  readonly name: string;
  /**
   * TCP ports of a node, by name; the clients' port first. They are these very numbers where every node has an address
   * of its own, and free ones where all nodes share the loopback address.
   */
  readonly ports: Readonly<Record<Port, number>>;
  /**
   * How a node runs: it stays in the foreground and may start further processes. Called once for each node; after a
   * kill the same command runs again in the same directory. A function that reads `start` is called for each start.
   */
  program(self: Node<Port>, all: readonly Node<Port>[], start: NodeStart & Uses): NodeProgram;
  /** For nodes that take no clients or no faults, such as an arbiter or a proxy. `id` counts from 1 to `nodes`. */
  kind?(id: number, nodes: number): NodeKind | undefined;
  /** A Docker image that the engine has. The nodes then run in containers, and an empty `command` is that of the image. */
  readonly image?: string;
  /**
   * Services that the nodes depend on, from `umpire/services`. They start first, and their faults are drawn too. The last
   * argument of `program` and `open` has the node's access to each, under the same name.
   */
  readonly uses?: { readonly [Name in keyof Uses]: UsedService<Uses[Name]> };
  /** Checks throughout a run that `role` never shows two leaders. Default: true if the system has `uses`. */
  readonly singleLeader?: boolean;
  /**
   * A node that exits by itself is always restarted. With `true` that exit is no violation, and a pass counts the crashes. A node that
   * crashes in a loop is still a violation. Default: false.
   */
  readonly mayCrash?: boolean;
  /** Results of `defineFault`. They are drawn beside the built-in faults, and a script can name them. */
  readonly faults?: readonly FaultKind[];
  /**
   * The role that a node has now. If it returns undefined, throws, or takes longer than two seconds, the node does not
   * serve. Without this function a node is equal to the others as soon as its first port accepts connections. A node in
   * several groups returns a list.
   */
  role?(
    node: Node<Port>,
    all: readonly Node<Port>[],
  ): Promise<Role | GroupRole | readonly GroupRole[] | undefined>;
  /**
   * The longest time from the loss of a leader until another node leads. Some faults wait for that, for at most twice this
   * time, by default for 90 seconds. Without leaders, some faults last this long. `never`: the leader is fixed.
   */
  readonly failoverMs?: number | 'never';
  /** Forms the cluster. It runs once, when each node accepts connections at one of its ports, and before `role` is asked. */
  bootstrap?(all: readonly Node<Port>[], used: Uses): unknown;
  /** True once all nodes agree on who serves. Asked after the start and after the faults, until it is true. */
  isReady?(all: readonly Node<Port>[]): Promise<boolean>;
  /** Connects one client. Each client belongs to one node. Without `open`, clients send HTTP requests to the first port. */
  open(node: Node<Port>, all: readonly Node<Port>[], used: Uses): Client | Promise<Client>;
  close?(client: Client): unknown;
  /**
   * True for errors after which the operation certainly did not happen. After any other error, and after a timeout, it
   * may have happened.
   */
  isRefusal?(error: unknown): boolean;
  /**
   * What a power loss may do to unflushed changes below `data`. `ordered`, the default, is close to a journaling file
   * system. `strict` keeps only what was flushed explicitly, so each new name needs a flush of its directory. With
   * either value, a run on real nodes is not exercised if no node has written there before a power loss.
   */
  readonly disk?: 'ordered' | 'strict';
  /** Files that simulated programs get in the place of modules, by the names that they import. Paths start at the test file. */
  readonly simulatedModules?: Readonly<Record<string, string | URL>> | undefined;
  /** The node's wall clock, in milliseconds since 1970. Without it clocks are left alone. */
  clock?(node: Node<Port>): Promise<number>;
  /**
   * Allows partitions where all nodes share the loopback address: a text that makes a node close a connection to this
   * port. Nodes must dial each other by `dial`, then.
   */
  readonly linkProbe?: { readonly port: Port; readonly text: string };
}

/** `compose` and `nodes` take the place of `program`. */
export interface ComposeDefinition<Port extends string = string> {
  /** The path of a Compose file, from the test file. */
  readonly compose: string;
  /** The services that are nodes, in the order of their ids. Each replica is a node. The others get the faults of `uses`, if a node dials them. */
  readonly nodes: readonly string[];
  /** Default: `compose`. */
  readonly name?: string;
  /** Ports inside the containers. Default: `client` is the first one that each service publishes or exposes. */
  readonly ports?: Readonly<Record<Port, number>>;
}

/** The argument of a module's `start`: its node, all nodes, and the access to each service, as in `ModuleStart<{ db: ServiceAccess }>`. */
export type ModuleStart<Uses = object, Port extends string = string> = Node<Port> & {
  readonly nodes: readonly Node<Port>[];
} & Uses;

/** `module` takes the place of `program` and `open`. */
export interface ModuleDefinition<Port extends string = string, Uses = object, Exports = unknown> {
  /**
   * The path of a JavaScript or TypeScript module, from the test file. Each node loads it, and awaits its export
   * `start({ id, host, ports, dial, nodes, ...uses })` if there is one. The other exported functions, and the methods of its
   * default export, are the operations. They get `(value, key)`.
   */
  readonly module: TypedModule<Exports>;
  /** Default: the name of the module's file. */
  readonly name?: string;
  /** Only nodes that dial each other need ports. */
  readonly ports?: Readonly<Record<Port, number>>;
  /** Variables beside those of the harness. A function gets the argument of `start`, so it can pass on the address of a service. */
  readonly environment?: Variables | ((node: ModuleStart<Uses, Port>) => Variables);
  /** As in other systems. `node.invoke({ f })` calls a function of the module. */
  role?(
    node: Node<Port> & CommandClient,
    all: readonly Node<Port>[],
  ): Promise<Role | GroupRole | readonly GroupRole[] | undefined>;
}

/** `command` takes the place of `program`. */
export interface CommandDefinition<Port extends string = string, Uses = object> {
  /**
   * A line of shell, or a program with its arguments. Each node runs it in the folder of the test file, with the variables `PORT` and
   * `HOST`. The first PostgreSQL server of `uses` is in `DATABASE_URL`, and the first Redis server in `REDIS_URL`.
   * Their replicas are in `DATABASE_READ_URL` and `REDIS_READ_URL`.
   */
  readonly command: string | readonly string[];
  /** Default: `app`. */
  readonly name?: string;
  /** The first port is in `PORT`. Default: `{ http: 3000 }`. */
  readonly ports?: Readonly<Record<Port, number>>;
  /** Further variables. A function gets the node, and its access to each service. */
  readonly environment?: Variables | ((node: ModuleStart<Uses, Port>) => Variables);
}

type Variables = Readonly<Record<string, string>>;

type WithNodes<Client, Port extends string, Uses, Without extends string> =
  | Omit<SystemDefinition<Client, Port, Uses>, Without>
  | (Omit<SystemDefinition<Client, Port, Uses>, Without | 'name' | 'ports' | 'program'> &
      (ComposeDefinition<Port> | CommandDefinition<Port, Uses>));

type AnyDefinition<Client, Port extends string, Uses> = SystemDefinition<Client, Port, Uses> &
  Partial<ComposeDefinition<Port>> & { readonly client?: ClientCommand };

type OfPrograms = 'name' | 'ports' | 'program' | 'image' | 'open' | 'close' | 'role';
type OfModules = keyof ModuleDefinition | Exclude<keyof SystemDefinition<unknown>, OfPrograms>;
type OfAny = keyof AnyDefinition<unknown, string, object> | keyof CommandDefinition;

export { Refused };

/** Docker closes a forwarded connection within this time if the node refuses it. */
const FORWARDING_MS = 150;
const FAILED_PORT_MS = 1000;

const members = {
  name: true,
  ports: true,
  program: true,
  bootstrap: true,
  kind: true,
  image: true,
  faults: true,
  uses: true,
  singleLeader: true,
  mayCrash: true,
  role: true,
  failoverMs: true,
  isReady: true,
  open: true,
  close: true,
  isRefusal: true,
  clock: true,
  disk: true,
  simulatedModules: true,
  linkProbe: true,
} as const;
const programMembers = {
  command: true,
  environment: true,
  cwd: true,
  files: true,
  refusesRoot: true,
  user: true,
  image: true,
  dataPath: true,
} as const;

/**
 * Describes a system under test: how a node runs, and how a client connects to it.
 *
 * @example
 * ```ts
 * import { defineSystem } from 'umpire/harness';
 * export const system = defineSystem({
 *   name: 'my-store',
 *   ports: { client: 7000 },
 *   program: (self) => ({ command: ['my-store', '--listen', `${self.host}:${self.ports.client}`] }),
 *   open: (node) => new URL(`http://${node.host}:${node.ports.client}`),
 * });
 * ```
 */
export function defineSystem<
  Client,
  const Port extends string,
  Uses = object,
  Member extends keyof SystemDefinition<Client> = keyof SystemDefinition<Client>,
  Own extends string = string,
>(
  definition: SystemDefinition<Client, Port, Uses> & Observed<Member, Own>,
): DefinedSystem<Client, FaultsOf<Uses, Member, Own>>;
/** The same for an HTTP service, which needs no `open`. */
export function defineSystem<
  const Port extends string = 'http',
  Uses = object,
  Member extends OfAny = OfAny,
  Own extends string = string,
>(
  definition: WithNodes<HttpClient, Port, Uses, 'open' | 'close'> & {
    readonly open?: never;
    readonly client?: never;
  } & Observed<Member, Own>,
): DefinedSystem<HttpClient, FaultsOf<Uses, Member, Own>>;
/** The same for nodes that are a module, whose exported functions are the operations. */
export function defineSystem<
  const Port extends string = never,
  Uses = object,
  Exports = unknown,
  Member extends OfModules = OfModules,
  Own extends string = string,
>(
  definition: ModuleDefinition<Port, Uses, Exports> &
    Omit<SystemDefinition<CommandClient, Port, Uses>, OfPrograms> &
    Observed<Member, Own>,
): DefinedSystem<
  unknown extends Exports ? CommandClient : ModuleClient<Exports>,
  FaultsOf<Uses, Member, Own>
>;
/** The same for the services of a Compose file, and for a `client` that is a program in any language. */
export function defineSystem<
  Client = CommandClient,
  const Port extends string = 'client',
  Uses = object,
  Member extends OfAny = OfAny,
  Own extends string = string,
>(
  definition: (
    | WithNodes<Client, Port, Uses, never>
    | (WithNodes<Client, Port, Uses, 'open' | 'close'> & { readonly client: ClientCommand })
  ) &
    Observed<Member, Own>,
): DefinedSystem<Client, FaultsOf<Uses, Member, Own>>;
export function defineSystem<Client, const Port extends string, Uses = object>(
  given: object,
): DefinedSystem<Client> {
  return systemOf<Client, Port, Uses>(given);
}

function systemOf<Client, Port extends string, Uses>(given: object, module?: string): System {
  if (Reflect.get(given, 'command') !== undefined) return systemOf(withoutCommand(given));
  if (Reflect.get(given, 'module') !== undefined) {
    const plain = withoutModule(given);
    return systemOf(plain.definition, plain.module);
  }
  const definition = given as AnyDefinition<Client, Port, Uses>;
  const { role, linkProbe, failoverMs, compose, client } = definition;
  const name = compose === undefined ? definition.name : (definition.name ?? 'compose');
  const ports = definition.ports ?? {};
  const hasPort = compose !== undefined || Object.keys(ports).length > 0;
  const maySpeakHttp = hasPort && definition.close === undefined;
  requireMembers(name === undefined ? 'the system' : `the system ${name}`, definition, [
    ...(compose === undefined ? (['name', 'ports', 'program'] as const) : (['nodes'] as const)),
    ...(maySpeakHttp || client !== undefined ? [] : (['open'] as const)),
  ]);
  if (compose === undefined)
    checkArgument(`program of the system ${name}`, definition.program, RULES.condition);
  if (client !== undefined) checkClient(name, definition);
  refuseUnknownMembers<SystemDefinition<Client, Port, Uses>>(`the system ${name}`, definition, {
    ...members,
    ...(compose && { compose: true, nodes: true }),
    ...(client && { client: true }),
  });
  checkMilliseconds(`the system ${name}`, 'failoverMs', failoverMs, 1, 'never');
  checkArgument(
    `simulatedModules of the system ${name}`,
    definition.simulatedModules ?? {},
    RULES.modules,
  );
  checkChoice(`the system ${name}`, 'disk', definition.disk ?? 'ordered', ['ordered', 'strict']);
  checkArgument(`mayCrash of the system ${name}`, definition.mayCrash ?? false, RULES.flag);
  const uses = definition.uses as System['uses'];
  if (definition.singleLeader === true)
    requireMembers(`the system ${name}, which has singleLeader,`, definition, ['role']);
  const hasSingleLeader = definition.singleLeader ?? (uses !== undefined && role !== undefined);
  const ownFaults = checkedFaults(name, definition.faults ?? []);
  const aimed = ownFaults.find((kind) => hasCondition(kind, 'roles'));
  if (aimed !== undefined)
    requireMembers(`the system ${name}, whose fault ${aimed.name} targets a role,`, definition, [
      'role',
    ]);
  return {
    name,
    ports,
    faults: checkedFaults(name, [...ownFaults, ...faultsOfUsed(name, uses ?? {}, ownFaults)]),
    ...(uses && { uses }),
    ...kindsOf(definition),
    nodes: definedNodes(name, definition, module),
    client: definedClient(name, definition),
    roles: definedRoles(definition),
    ...(linkProbe && {
      linkProbe: { port: linkProbe.port, bytes: new TextEncoder().encode(linkProbe.text) },
    }),
    observers: hasSingleLeader ? [{ kind: 'leaders', causes: [singleLeader] }] : [],
  };
}

function nodeOf<Port extends string>({
  node: id,
  host,
  ports,
  dial,
  call,
}: NodeAddress): Node<Port> {
  return { id, host, ports, dial, ...(call && moduleClient(call)) } as Node<Port>;
}

function nodesOf<Port extends string>(all: readonly NodeAddress[]): readonly Node<Port>[] {
  return all.map(nodeOf<Port>);
}

function definedNodes<Client, Port extends string, Uses>(
  name: string,
  definition: AnyDefinition<Client, Port, Uses>,
  module: string | undefined,
): Nodes {
  const { disk, simulatedModules } = definition;
  const readClock = definition.clock?.bind(definition);
  const clock: NodeClock =
    readClock === undefined
      ? { kind: 'unreadable', why: 'the system has no `clock` to verify it by' }
      : { kind: 'asked', read: (address) => readClock(nodeOf(address)) };
  const crashes: CrashPolicy = definition.mayCrash === true ? 'allowed' : 'reported';
  const common = { clock, crashes, ...(disk && { disk }) };
  const program: MakeNodeProgram = (self, all, _, start = { count: 1, variant: undefined }) => {
    const made = definition.program(nodeOf(self), nodesOf(all), withAccess<Uses>(start, self));
    refuseUnknownMembers(`the program of ${name}`, made, programMembers);
    checkImageMembers(definition, made);
    return made;
  };
  const image = imageOf(definition);
  if (definition.compose !== undefined)
    return { kind: 'compose', ...common, ...composeOf(name, definition) };
  if (image !== undefined) return { kind: 'image', ...common, image, program };
  if (module !== undefined) return { kind: 'module', ...common, module, program, simulatedModules };
  return { kind: 'program', ...common, program, simulatedModules };
}

function definedClient<Client, Port extends string, Uses>(
  name: string,
  definition: AnyDefinition<Client, Port, Uses>,
): ClientLibrary {
  let hasWarned = false;
  const isRefusal = (error: unknown): boolean => {
    const answer: unknown = definition.isRefusal?.(error);
    if (answer && answer !== true && !hasWarned) {
      hasWarned = true;
      const warning = `Warning: isRefusal of the system ${name} returned a value that is not true or false, which counts as false.\n`;
      // In a simulation the warning is no output of the run, because a second run of the seed would lack it.
      outside(() => process.stderr.write(warning));
    }
    return answer === true;
  };
  const classify: ClassifyError = (error) => errorOf(error, isRefusal);
  const { client: command, close } = definition;
  if (command !== undefined) {
    return {
      kind: 'command',
      async open(address, all, site) {
        const request = { node: nodeOf(address), nodes: nodesOf(all), uses: address.uses ?? {} };
        return await ClientProcess.open(command, request, site as ClientSite);
      },
      close: (opened) => (opened as ClientProcess).close(),
      errorOf: classify,
    };
  }
  if (definition.open === undefined) {
    const urlOf = ({ host, ports }: NodeAddress): string =>
      `http://${host}:${Object.values(ports)[0]}`;
    return {
      kind: 'library',
      speaksHttp: true,
      async open(address, all) {
        const served = nodesTaking('clients', { name, ...kindsOf(definition) }, all.length);
        const urls = all.filter(({ node }) => served.includes(node)).map(urlOf);
        return new NodeHttpClient(urlOf(address), urls);
      },
      errorOf: classify,
    };
  }
  return {
    kind: 'library',
    open: async (address, all) =>
      await definition.open(nodeOf(address), nodesOf(all), { ...address.uses } as Uses),
    ...(close && { close: (opened: unknown) => close.call(definition, opened as Client) }),
    errorOf: classify,
  };
}

function definedRoles<Client, Port extends string, Uses>(
  definition: AnyDefinition<Client, Port, Uses>,
): AskedRoles {
  const { role, isReady, bootstrap, failoverMs } = definition;
  return {
    kind: role === undefined ? 'equal' : 'reported',
    failoverMs,
    async ask(address, all) {
      const node = nodeOf<Port>(address);
      if (role === undefined) {
        await (address.call ? requireStarted(address.call) : acceptsConnections(address));
        return 'equal';
      }
      const found = await role.call(definition, node, nodesOf(all));
      return found === undefined ? 'not-serving' : modeOf(found);
    },
    ...(bootstrap && {
      async bootstrap(all: readonly NodeAddress[]): Promise<boolean> {
        const listens = (node: NodeAddress): Promise<boolean> =>
          Promise.any(
            node.call
              ? [requireStarted(node.call)]
              : Object.values(node.ports).map((port) => acceptsConnections(node, port)),
          ).then(
            () => true,
            () => false,
          );
        if ((await Promise.all(all.map(listens))).includes(false)) return false;
        await bootstrap.call(definition, nodesOf(all), { ...all[0]?.uses } as Uses);
        return true;
      },
    }),
    ...(isReady === undefined ? {} : { isReady: (all) => isReady.call(definition, nodesOf(all)) }),
  };
}

function checkedFaults(system: string, faults: readonly FaultKind[]): readonly FaultKind[] {
  const subject = `\`faults\` of the system ${system}`;
  if (!Array.isArray(faults) || faults.some((fault) => typeof fault?.effect !== 'function')) {
    throw new HarnessError(
      'definition-invalid',
      `${subject} must be a list of results of defineFault`,
      'To choose among the built-in faults, use --nemesis.',
    );
  }
  const twice = faults.find(
    ({ name }, index) => faults.findIndex((other) => other.name === name) < index,
  );
  if (twice === undefined) return faults;
  throw new HarnessError(
    'definition-invalid',
    `${subject} has two faults called ${twice.name}`,
    'Rename one.',
  );
}

const roles: readonly unknown[] = ['leader', 'follower', 'equal'] satisfies Role[];

function modeOf(found: Role | GroupRole | readonly GroupRole[]): Role | GroupModes {
  if (roles.includes(found)) return found as Role;
  const all = [found].flat() as readonly (Partial<GroupRole> | null)[];
  const modes = new Map(all.map((one) => [`${one?.group}`, one?.role as Role]));
  const isValid = (one: (typeof all)[number]): boolean =>
    roles.includes(one?.role) &&
    ['string', 'number'].includes(typeof one?.group) &&
    one?.group !== '';
  if (all.every(isValid) && modes.size === all.length) return Object.fromEntries(modes);
  throw new Error(
    `role() returned ${JSON.stringify(found)}, which is not one of ${roles.join(', ')}, or { role, group } once for each group`,
  );
}

function acceptsConnections(
  { host, ports, isForwarded }: NodeAddress,
  port = Object.values(ports)[0] ?? 0,
): Promise<void> {
  return new Promise((accepted, failed) => {
    const socket = connect({ host, port, timeout: FAILED_PORT_MS });
    const end = (then: () => void): void => {
      socket.destroy();
      then();
    };
    socket.on('connect', () =>
      isForwarded ? setTimeout(end, FORWARDING_MS, accepted) : end(accepted),
    );
    socket.on('end', () => failed(new Error(`${host}:${port} closed the connection`)));
    socket.on('timeout', () => end(() => failed(new Error(`no answer from ${host}:${port}`))));
    socket.on('error', (error) => end(() => failed(error)));
  });
}

function errorOf(error: unknown, isRefusal: (error: unknown) => boolean): KnownError | undefined {
  if (error instanceof NotConnectedError) {
    return { code: 'NotConnected', isDefinite: true, reason: messageOf(error.cause) };
  }
  if (error instanceof HttpError) return error.known;
  if (error instanceof PartlyDoneError) {
    const known = errorOf(error.cause, isRefusal);
    return known && { ...known, isDefinite: false, reason: error.message };
  }
  if (isFailedAssertion(error))
    return { code: 'ERR_ASSERTION', isDefinite: false, reason: firstLineOf(error) };
  const refusal = { isDefinite: true, isAnswered: true };
  if (error instanceof Refused) return { code: error.message || 'refused', ...refusal };
  if (isRefusal(error)) return { code: codeOf(error), ...refusal };
  // The judge leaves out operations with these two codes of the harness.
  const own = codeOf(error);
  const code = own === CANCELLED || own === PROGRAM_FAILED ? `Error: ${own}` : own;
  // A module is the system under test, so its TypeError is no mistake of the test.
  const origin = originOf(error);
  if (origin !== undefined) return { code, isDefinite: false, reason: origin };
  return isMistake(error) ? undefined : { code, isDefinite: false };
}

/**
 * Errors that only wrong code throws. A TypeError with a cause is none of them: `fetch` throws it where a server cannot
 * be reached.
 */
function isMistake(error: unknown): boolean {
  if (error instanceof ReferenceError) return true;
  return error instanceof TypeError && (error.cause === undefined || isMistake(error.cause));
}

const MAX_CODE_CHARACTERS = 100;

/** A code where the error has one, else the beginning of its message. */
function codeOf(error: unknown): string {
  for (let cause = error; cause instanceof Object; cause = (cause as Error).cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (typeof code === 'string') return code;
  }
  return firstLineOf(error);
}

const firstLineOf = (error: unknown): string =>
  (messageOf(error).split('\n')[0] ?? '').slice(0, MAX_CODE_CHARACTERS) || 'error';
