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
import { namedVariables } from '../support/node-variables.ts';
import { noteSecrets } from '../support/secrets.ts';
import { outside } from '../world/programs/guest.ts';
import { checkArgument, RULES } from '../world/programs/script-arguments.ts';
import { NotConnectedError } from '../world/real/library-client.ts';
import { allowedAddressesOf } from './allowed-addresses.ts';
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
  /** The number of the node, starting at 1. */
  readonly id: number;
  readonly host: string;
  /** The node's port numbers, by the names in the system's `ports`. */
  readonly ports: Readonly<Record<Port, number>>;
  /**
   * For each port, the `host:port` that the node being started must use to connect to this node. It differs from `host` and `ports` only if
   * Umpire uses proxies to inject partitions; see `linkProbe`.
   */
  readonly dial: Readonly<Record<Port, string>>;
}

/** The role of a node that is serving. Use `equal` in a system that has no leader. */
export type Role = 'leader' | 'follower' | 'equal';

/** The role of a node in a group that has a leader of its own, such as a shard. The name must stay the same after a failover. */
export interface GroupRole {
  readonly role: Role;
  readonly group: string | number;
}

/** The argument of `defineSystem`. */
export interface SystemDefinition<Client, Port extends string = string, Uses = object> {
  /** The name of the system in reports and in the names of run directories. */
  readonly name: string;
  /**
   * The TCP ports of a node by name, with the client port first. If every node has its own IP address, the nodes use exactly these numbers.
   * If the nodes share the loopback address, Umpire assigns free ports instead, so read the numbers from `node.ports`.
   */
  readonly ports: Readonly<Record<Port, number>>;
  /**
   * Returns the command and files that run a node. The program must stay in the foreground, and may start child processes. Umpire calls
   * this function once for each node, and after a kill runs the same command again in the same directory. If the function reads `start`,
   * Umpire calls it again for every restart.
   */
  program(self: Node<Port>, all: readonly Node<Port>[], start: NodeStart & Uses): NodeProgram;
  /** Excludes a node, such as an arbiter or a proxy, from clients, faults or progress checks. `id` runs from 1 to `nodes`. */
  kind?(id: number, nodes: number): NodeKind | undefined;
  /**
   * Runs the nodes in containers of this Docker image, which must already be pulled or built. If `program` returns an empty `command`, the
   * image's own command runs.
   */
  readonly image?: string;
  /**
   * Services from `umpire/services` that the nodes depend on, such as `{ db: postgres() }`. Umpire starts them before the nodes, and
   * injects faults into them too. The last argument of `program` and `open` has each service's address under the same name.
   */
  readonly uses?: { readonly [Name in keyof Uses]: UsedService<Uses[Name]> };
  /**
   * Addresses outside the test to which the nodes, services, clients and migrations may connect, as `host:port` or as the path of a Unix
   * socket. Umpire blocks all others, including the services on this host's loopback address. Default: none.
   */
  readonly allowedAddresses?: readonly string[];
  /** Reports a violation if `role` ever shows two leaders at the same time. Default: true if the system has `uses` and `role`. */
  readonly singleLeader?: boolean;
  /**
   * Allows nodes to crash. Umpire always restarts a node that exits by itself, and normally reports the exit as a violation. With `true`,
   * crashes are only counted, but a crash loop is still a violation. Default: false.
   */
  readonly mayCrash?: boolean;
  /** Custom faults from `defineFault`. Umpire injects them along with the built-in faults, and a `script` can name them. */
  readonly faults?: readonly FaultKind[];
  /**
   * Returns the node's current role, or a list of roles if the node is in several groups. The node counts as not serving if this function
   * returns `undefined`, throws, or takes longer than two seconds. Default: a node is `equal` as soon as its first port accepts
   * connections.
   */
  role?(
    node: Node<Port>,
    all: readonly Node<Port>[],
  ): Promise<Role | GroupRole | readonly GroupRole[] | undefined>;
  /**
   * The longest time, in milliseconds, from the loss of a leader until another node leads. Some faults wait for the new leader, for up to
   * twice this time. In a system without leaders, setting this option makes some faults last this long. Use `never` if the leader is fixed.
   * Default: 45,000.
   */
  readonly failoverMs?: number | 'never';
  /** Forms the cluster. It runs once, after every node accepts connections on one of its ports and before the first call of `role`. */
  bootstrap?(all: readonly Node<Port>[], used: Uses): unknown;
  /**
   * An extra readiness condition for the whole cluster, such as that all nodes agree on who is serving. Umpire polls it after startup and
   * after the faults, until it returns true.
   */
  isReady?(all: readonly Node<Port>[]): Promise<boolean>;
  /** Connects one client to its node. Default: an HTTP client that sends requests to the node's first port. */
  open(node: Node<Port>, all: readonly Node<Port>[], used: Uses): Client | Promise<Client>;
  /** Closes a client that `open` returned. */
  close?(client: Client): unknown;
  /**
   * Returns true for errors after which the operation certainly had no effect. After any other error or a timeout, the checkers assume that
   * the operation may have taken effect.
   */
  isRefusal?(error: unknown): boolean;
  /**
   * What a power loss can do to unflushed changes in the node's `data` directory. `ordered`, the default, behaves much like a journaling
   * file system. `strict` keeps only what was explicitly flushed, so a new file also needs a flush of its directory. With either value, a
   * run on real nodes is not exercised if no node wrote to `data` before a power loss.
   */
  readonly disk?: 'ordered' | 'strict';
  /** Replaces imported modules in the simulation, as in `{ bcrypt: './fake-bcrypt.mjs' }`. Paths are relative to the test file. */
  readonly simulatedModules?: Readonly<Record<string, string | URL>> | undefined;
  /**
   * Reads the node's wall clock, in milliseconds since 1970. Umpire uses it to verify clock faults, so without it real nodes get no clock
   * faults.
   */
  clock?(node: Node<Port>): Promise<number>;
  /**
   * Enables partitions in the `process` world, where all nodes share the loopback address. To verify a partition, Umpire sends `text` to
   * `port`, so choose a text that makes the node close the connection. The nodes must connect to each other through the addresses in
   * `dial`.
   */
  readonly linkProbe?: { readonly port: Port; readonly text: string };
}

/** Options for a system that a Compose file describes. Use `compose` and `nodes` instead of `program`. */
export interface ComposeDefinition<Port extends string = string> {
  /** The path of the Compose file, relative to the test file. */
  readonly compose: string;
  /**
   * The Compose services that are nodes, in the order of their ids. Each replica is one node. Any other service that a node connects to
   * gets the same faults as a service in `uses`.
   */
  readonly nodes: readonly string[];
  /** The name of the system in reports. Default: `compose`. */
  readonly name?: string;
  /** The ports inside the containers, by name. Default: `client`, which is the first port that each service publishes or exposes. */
  readonly ports?: Readonly<Record<Port, number>>;
}

/** The argument of a module's `start`: the node, all nodes, and the address of each service, as in `ModuleStart<{ db: ServiceAccess }>`. */
export type ModuleStart<Uses = object, Port extends string = string> = Node<Port> & {
  readonly nodes: readonly Node<Port>[];
} & Uses;

/** Options for a system whose nodes each load a module. Use `module` instead of `program` and `open`. */
export interface ModuleDefinition<Port extends string = string, Uses = object, Exports = unknown> {
  /**
   * The path of a JavaScript or TypeScript module, relative to the test file. Each node loads the module and, if it exports `start`, awaits
   * `start({ id, host, ports, dial, nodes, ...uses })`. The other exported functions and the methods of the default export are the
   * operations, which are called with `(value, key)`.
   */
  readonly module: TypedModule<Exports>;
  /** The name of the system in reports. Default: the module's file name. */
  readonly name?: string;
  /** The TCP ports of a node by name. They are needed only if the nodes connect to each other. */
  readonly ports?: Readonly<Record<Port, number>>;
  /** Extra environment variables. A function receives the same argument as `start`, so it can pass on the address of a service. */
  readonly environment?: Variables | ((node: ModuleStart<Uses, Port>) => Variables);
  /** Returns the node's current role, like `role` of `SystemDefinition`. Use `node.invoke({ f })` to call a function of the module. */
  role?(
    node: Node<Port> & CommandClient,
    all: readonly Node<Port>[],
  ): Promise<Role | GroupRole | readonly GroupRole[] | undefined>;
}

/** Options for an application that a command starts. Use `command` instead of `program`. */
export interface CommandDefinition<Port extends string = string, Uses = object> {
  /**
   * A shell command, or an array with a program and its arguments. Each node runs it in the folder of the test file, with the environment
   * variables `PORT` and `HOST`. `DATABASE_URL` points to the first PostgreSQL server in `uses`, and `REDIS_URL` to the first Redis server.
   * `DATABASE_READ_URL` and `REDIS_READ_URL` point to their replicas.
   */
  readonly command: string | readonly string[];
  /** The name of the system in reports. Default: `app`. */
  readonly name?: string;
  /** The TCP ports of a node by name. The first port is passed in `PORT`. Default: `{ http: 3000 }`. */
  readonly ports?: Readonly<Record<Port, number>>;
  /** Extra environment variables. A function receives the node and the address of each service. */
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
  allowedAddresses: true,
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
/** Describes an HTTP service. It needs no `open`, because Umpire provides the HTTP client. */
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
/** Describes a system whose nodes each load a module. The exported functions of the module are the operations. */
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
/** Describes a system from a Compose file, or a system whose `client` is a program in any language. */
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
  const allowedAddresses = allowedAddressesOf(name, definition.allowedAddresses ?? []);
  const common = { clock, crashes, allowedAddresses, ...(disk && { disk }) };
  const program: MakeNodeProgram = (self, all, _, start = { count: 1, variant: undefined }) => {
    const made = definition.program(nodeOf(self), nodesOf(all), withAccess<Uses>(start, self));
    refuseUnknownMembers(`the program of ${name}`, made, programMembers);
    checkImageMembers(definition, made);
    noteSecrets({ ...namedVariables(), ...made.environment }, 'test');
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
        const nodes = all.filter(({ node }) => served.includes(node));
        return new NodeHttpClient(
          urlOf(address),
          new Map(nodes.map((one) => [urlOf(one), one.node])),
        );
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
    socket.on('timeout', () => end(() => failed(new Error(`no response from ${host}:${port}`))));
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
