/** What a user writes in `defineSystem`. */

import type { FaultKind } from '../interfaces/fault-kind.ts';
import type { NodeProgram } from '../interfaces/node-program.ts';
import type { NodeKind, NodeStart } from '../interfaces/nodes.ts';
import type { UsedService } from '../interfaces/used-service.ts';
import type { TypedModule } from './checked-names.ts';
import type { ClientCommand, CommandClient } from './command-client.ts';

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
   * variables `PORT` and `HOST`. `DATABASE_URL` points to the first SQL database in `uses`, and `REDIS_URL` to the first Redis server.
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

/** One entry of `processes`. */
export interface ProcessDefinition {
  /** A shell command, or an array with a program and its arguments. */
  readonly command: string | readonly string[];
  /** The number of copies, up to 20. Default: 1. For the process that serves requests, it is the default of `--nodes`. */
  readonly count?: number;
  /** Runs the command again every so many milliseconds, as cron does. A run that takes longer delays the next one. */
  readonly everyMs?: number;
  /** Runs the command until it has exited with code 0, starting together with the other processes. */
  readonly once?: boolean;
  /** Extra environment variables for this process. They replace those of the system with the same names. */
  readonly environment?: Variables;
}

/** Options for an application with several processes. Use `processes` instead of `command`. */
export interface ProcessesDefinition<Port extends string = string, Uses = object>
  extends Omit<CommandDefinition<Port, Uses>, 'command'> {
  /**
   * The processes by name, each with a command like that of `CommandDefinition`. The process named `web`, or else the first one, serves the
   * requests. The others are workers or jobs. Each copy of a process is a node with its own log, and gets faults such as `worker-kill`.
   * With `image`, the commands run in containers of that image.
   */
  readonly processes: Readonly<Record<string, string | readonly string[] | ProcessDefinition>>;
}

export type Variables = Readonly<Record<string, string>>;

/** Any definition, before it has been checked. The options that are present decide how its nodes run. */
export type GivenSystem = Partial<
  SystemDefinition<unknown> &
    ComposeDefinition &
    CommandDefinition &
    ProcessesDefinition & { readonly module: string; readonly client: ClientCommand }
>;
