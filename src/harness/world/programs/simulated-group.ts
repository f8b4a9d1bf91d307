/** The servers of one service on simulated machines. The network itself has the faults of their links. */

import { required } from '../../../base/assert.ts';
import { now, type Task, until } from '../../../base/task.ts';
import type {
  Address,
  ListenerKind,
  OpenGroup,
  Orphan,
  Server,
  ServerKind,
  Users,
} from '../../interfaces/group.ts';
import type { HostName } from '../../interfaces/host-name.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import type { Primitives } from '../../interfaces/primitives.ts';
import type { UsedServices } from '../../interfaces/used-services.ts';
import type { Narration } from '../../messages/narrator.ts';
import { withRefusals } from '../shared/refusing-links.ts';
import type { Machine } from '../simulation/network.ts';
import { SimulatedServiceSite } from '../simulation/service-site.ts';
import { Computer } from './computer.ts';
import { DatabaseHost } from './database-host.ts';
import type { Guest } from './guest.ts';
import { serveHostName } from './host-names.ts';
import { hostFor, type ProgramHost } from './program-host.ts';
import { programPrimitives } from './program-primitives.ts';
import type { Site } from './site.ts';
import { type Answer, ask } from './test-process.ts';

const PING_MS = 500;
const CALL_MS = 600_000;
const MAX_DELAY_MS = 10_000;
const LAST_LINES = 10;

interface Options {
  readonly site: Site;
  readonly services: UsedServices;
  /** The machines of the system's nodes, in the order of their ids. */
  readonly nodes: readonly Machine[];
  print(service: string, line: string): void;
  /** Returns the folder in which databases leave their data at the end. */
  readonly keptIn?: (() => string) | undefined;
}

interface SimulatedServer {
  readonly server: Server;
  readonly kind: ServerKind;
  readonly machine: Machine;
  readonly host: ProgramHost;
  readonly program: NodeProgram;
}

/** Returns the function that makes the group of each service of one simulation. */
export function simulatedGroups(options: Options): (name: string) => OpenGroup {
  const { site, print } = options;
  const cores = new SimulatedServiceSite(site);
  let operator: Guest | undefined;
  return (name) =>
    new SimulatedGroup(name, options, cores, () => {
      operator ??= new Computer(site, {
        name: 'the operator',
        hostname: 'operator',
        print: (line) => print(name, line),
        onExit(): void {},
      }).startResident();
      return operator;
    });
}

class SimulatedGroup implements OpenGroup {
  readonly place: OpenGroup['place'];
  readonly primitives: Primitives;
  readonly #name: string;
  readonly #options: Options;
  readonly #cores: SimulatedServiceSite;
  /** It runs the functions that talk to the servers. */
  #operator: () => Guest;
  readonly #servers = new Map<number, SimulatedServer>();
  readonly #listeners = new Map<number, Machine>();

  constructor(name: string, options: Options, cores: SimulatedServiceSite, operator: () => Guest) {
    const { site } = options;
    this.place = { kind: 'simulated', cores };
    this.#name = name;
    this.#options = options;
    this.#cores = cores;
    this.#operator = operator;
    const primitives = programPrimitives(site, {
      machineOf: (node) => this.#machineOf(node),
      hostOf: (node) => this.#server(node).host,
      start: (node) => {
        const { host, program } = this.#server(node);
        if (!host.isRunning()) host.start(program);
        return undefined;
      },
      attachBreaks: (_, caller, breaks) =>
        site.network.breakConnections(
          this.#machineOf(caller as number),
          (other) => this.#machines.includes(other),
          breaks,
        ),
      maxDelayMs: MAX_DELAY_MS,
    });
    const refuse = (node: number): void => this.#database(node)?.refuse();
    this.primitives = { ...primitives, kill: withRefusals(primitives.kill, site, { refuse }) };
  }

  addServers(names: readonly string[], kind: ServerKind): Task<readonly Server[]> {
    const planned = names.map((name) => this.#plan(name, kind));
    const all = planned.map(({ server }) => server);
    for (const { server, machine, makeHost } of planned) {
      const program = kind.program(server, all);
      this.#servers.set(server.node, { server, kind, machine, program, host: makeHost(program) });
      this.#followCalls(machine);
    }
    return now(all);
  }

  #followCalls(machine: Machine): void {
    const { services, nodes, site } = this.#options;
    for (const [index, caller] of nodes.entries())
      site.network.followCalls(caller, machine, (release) =>
        services.follow({ node: index + 1, service: this.#name, release }),
      );
  }

  *addListener(name: string, kind: ListenerKind): Task<Server> {
    const { site, services, print } = this.#options;
    const { port, reader } = kind;
    const computer = new Computer(site, {
      name: `the service ${name}`,
      hostname: `${name}-1`,
      print: (line) => print(name, line),
      onExit: ({ reason }) => services.fail(this.#name, reason),
    });
    const { machine } = computer;
    const server = {
      node: services.addServer(this.#name, name),
      name,
      host: machine.address,
      port,
    };
    const guest = computer.startResident(process.cwd());
    site.onSkippedTime.add((ms) => guest.skipTime(ms));
    machine.narration = narrationOf(kind);
    machine.reader = reader;
    this.#operator = () => guest;
    this.#listeners.set(server.node, machine);
    this.#followCalls(machine);
    yield* this.call(() => kind.listen({ host: server.host, port }));
    return server;
  }

  addHostName(name: HostName, address: Address): Task {
    const { site, services } = this.#options;
    const fail = (why: string): void => services.fail(this.#name, why);
    // All callers have the same address.
    serveHostName(this.#cores.plugIn(name.host), { site, name, target: address.of(1), fail });
    return now(undefined);
  }

  /** A server gets its machine first, because its program needs the addresses of all servers. */
  #plan(
    name: string,
    kind: ServerKind,
  ): Pick<SimulatedServer, 'server' | 'machine'> & { makeHost(program: NodeProgram): ProgramHost } {
    const { site, services, keptIn } = this.#options;
    const node = services.addServer(this.#name, name);
    const lastLines: string[] = [];
    const print = (line: string): void => {
      this.#options.print(name, line);
      if (lastLines.push(line) > LAST_LINES) lastLines.shift();
    };
    const onExit = (how: string): void => services.serverExited(node, how, lastLines);
    const serverOn = ({ address }: Machine): Server => ({
      node,
      name,
      host: address,
      port: kind.port,
    });
    const { stepped: server, reader } = kind;
    if (server !== undefined) {
      const machine = this.#cores.plugIn(name, narrationOf(kind));
      const options = { name, machine, kind, server, print, onExit, keptIn };
      const makeHost = (program: NodeProgram): ProgramHost =>
        new DatabaseHost(site, { ...options, program });
      return { server: serverOn(machine), machine, makeHost };
    }
    const computer = new Computer(site, {
      name: `the service ${name}`,
      hostname: name === this.#name ? `${name}-1` : name,
      print,
      onExit: ({ reason }) => onExit(reason),
    });
    const { machine } = computer;
    machine.narration = narrationOf(kind);
    function makeHost(program: NodeProgram): ProgramHost {
      const host = hostFor(site, computer, program, reader);
      host.install(program.files);
      return host;
    }
    return { server: serverOn(machine), machine, makeHost };
  }

  addAddress(target: Server): Task<Address> {
    const { network } = this.#options.site;
    // A server that tells its own address is reached at that address.
    const isTold = this.#servers.get(target.node)?.kind.translator !== undefined;
    const at = { host: isTold ? target.host : this.#cores.newAddress(), port: target.port };
    const moveTo = ({ node }: Server): void => network.route(at.host, this.#machineOf(node));
    if (!isTold) moveTo(target);
    return now({ of: () => at, moveTo });
  }

  *call<T>(run: () => Promise<T>): Task<T> {
    const answer = yield* until<Answer<T>>((done) => ask(this.#operator(), CALL_MS, run, done));
    if ('value' in answer) return answer.value;
    throw answer.error;
  }

  *fill({ node }: Server, run: () => Promise<unknown>): Task {
    const { site } = this.#options;
    const { machine, host, kind } = this.#server(node);
    const { latencyUs } = machine;
    // A schema may have thousands of statements, and its speed is not tested.
    machine.latencyUs = [0, 0];
    this.#database(node)?.setPreparing(true);
    // A migration may store random values. They change the run only if the tested code reads them.
    const forgetLoading =
      kind.stepped?.dataVersion?.() === undefined ? undefined : site.hash.mark();
    try {
      yield* this.call(run);
    } finally {
      machine.latencyUs = latencyUs;
      this.#database(node)?.setPreparing(false);
      forgetLoading?.();
      host.flushAll();
    }
  }

  *serves(node: number): Task<boolean> {
    const { server, kind, machine } = this.#server(node);
    const { ping } = kind;
    if (ping === undefined) return machine.listeners.has(server.port);
    const answer = yield* until<Answer<unknown>>((done) =>
      ask(this.#operator(), PING_MS, () => ping(server), done),
    );
    return 'value' in answer;
  }

  users(): Task<Users> {
    const { site, nodes } = this.#options;
    const isUser = (node: Machine): boolean =>
      this.#machines.some((server) => site.network.hasDialled(node, server));
    const connected = nodes.flatMap((node, index) => (isUser(node) ? index + 1 : []));
    return now({ connected, others: [] });
  }

  hasFiles(node: number): boolean {
    return this.#server(node).host.hasFiles();
  }

  orphans(): readonly Orphan[] {
    return [...this.#servers.keys()].flatMap((node) => this.#database(node)?.orphans() ?? []);
  }

  get #machines(): readonly Machine[] {
    return [...this.#servers.values().map(({ machine }) => machine), ...this.#listeners.values()];
  }

  #machineOf(node: number): Machine {
    return this.#options.nodes[node - 1] ?? this.#listeners.get(node) ?? this.#server(node).machine;
  }

  #server(node: number): SimulatedServer {
    return required(this.#servers.get(node), `the server ${node}`);
  }

  #database(node: number): DatabaseHost | undefined {
    const { host } = this.#server(node);
    return host instanceof DatabaseHost ? host : undefined;
  }
}

function narrationOf({ reader }: Pick<ServerKind, 'reader'>): Narration | undefined {
  if (reader === undefined) return undefined;
  return {
    narrator() {
      const read = reader();
      return (bytes, isRequest) => read(bytes, isRequest).texts;
    },
  };
}
