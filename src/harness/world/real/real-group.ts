/** The servers of one service as processes of this host, or in a container. They run in the same way in each real world. */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '../../../base/assert.ts';
import { now, settled, type Task } from '../../../base/task.ts';
import {
  type Address,
  clockSetting,
  diskSetting,
  type ListenerKind,
  type Listening,
  type OpenGroup,
  type Orphan,
  type Server,
  type ServerKind,
  type Users,
} from '../../interfaces/group.ts';
import type { HostName } from '../../interfaces/host-name.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import type { Injection, Primitives } from '../../interfaces/primitives.ts';
import type { NodeControls } from '../../interfaces/running-service.ts';
import type { ServerExit } from '../../interfaces/world.ts';
import type { ClusterSpec } from '../../plan/plan.ts';
import { allEnded } from '../../support/all-ended.ts';
import { keepServiceData } from '../../support/service-files.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { Watchdog } from '../../support/watchdog.ts';
import { withRefusals } from '../shared/refusing-links.ts';
import { ASK_MS, acting, askClock, inTime } from './async-steps.ts';
import { findFreePorts } from './free-ports.ts';
import type { HostNames } from './host-names.ts';
import { acceptsConnections } from './probes.ts';
import { RealNodes } from './real-nodes.ts';
import type { RealServer } from './real-server.ts';
import { ServerProcess } from './server-process.ts';
import { type LinkOptions, ServiceLinks } from './service-links.ts';

const LOOPBACK = '127.0.0.1';
/** At the end, a server gets this long to stop and clean up by itself. */
const STOP_MS = 2000;

type OnExit = (exit: Omit<ServerExit, 'time'>) => void;

/** A server that does not run yet. */
export interface PlacedServer extends HostAndPort {
  readonly process: RealServer;
  /** See `Server`. */
  readonly peers?: readonly HostAndPort[];
  /** Docker or the sandbox forwards its port, and also accepts connections while the server does not. */
  readonly isForwarded: boolean;
  /** See `RealWorldOptions`. */
  readonly diskLauncher?: readonly string[] | undefined;
  /** Removes what it leaves outside of its folder. */
  release?(): Promise<void>;
}

export interface ContainerRequest {
  readonly kind: ServerKind;
  readonly options: GroupOptions;
  /** Returns a new folder for its files, below this one if it is given. */
  makeFolder(parent: string | undefined): string;
  readonly onExit: OnExit;
}

export type StartContainer = (request: ContainerRequest) => Promise<PlacedServer>;

export interface GroupOptions extends LinkOptions {
  readonly world: NodeControls;
  readonly cluster: ClusterSpec;
  readonly diskProgram?: readonly string[];
  readonly startContainer?: StartContainer | undefined;
  /** When the group stops, its servers leave their data below this folder. */
  readonly keptIn?: string | undefined;
  /** Absent where the services run without nodes. */
  readonly hostNames?: HostNames | undefined;
  print(line: string): void;
}

interface Member extends PlacedServer {
  readonly server: Server;
  readonly kind: ServerKind;
}

export class RealGroup implements OpenGroup {
  readonly place: OpenGroup['place'];
  readonly primitives: Primitives;
  readonly #name: string;
  readonly #options: GroupOptions;
  readonly #links: ServiceLinks;
  readonly #nodes: RealNodes;
  readonly #members = new Map<number, Member>();
  readonly #listeners = new Map<number, Listening & Pick<ListenerKind, 'reader'>>();
  readonly #folders = new Map<string, Watchdog>();
  /** The group stops only when these have ended, so that it can release what they have made. */
  readonly #work: Promise<unknown>[] = [];
  #isStopped = false;

  constructor(name: string, options: GroupOptions) {
    const links = new ServiceLinks(name, options);
    this.place = { kind: 'real', host: options.host };
    this.#name = name;
    this.#options = options;
    this.#links = links;
    this.#nodes = new RealNodes({
      onExit: (exit) => this.#ended(exit),
      onDisk: ({ event }) => this.#print(name, `INFO umpire: ${event}`),
      onProblem: (text) => options.services.fail(name, text),
    });
    const steps = this.#nodes.steps();
    const kill = withRefusals(steps.kill, options.world, {
      refuse: (server) => links.refuse(server),
      accept: acting((server: number) => links.accept(server)),
    });
    this.primitives = { ...steps, ...links.steps(), kill };
  }

  addServers(names: readonly string[], kind: ServerKind): Task<readonly Server[]> {
    return this.#await(this.#addServers(names, kind));
  }

  #await<T>(work: Promise<T>): Task<T> {
    this.#work.push(work);
    return settled(work);
  }

  async #addServers(names: readonly string[], kind: ServerKind): Promise<readonly Server[]> {
    const { services, cluster, seed, diskProgram } = this.#options;
    const ids = names.map((name) => services.addServer(this.#name, name));
    const places = await (kind.image === undefined
      ? this.#placeProcesses(ids, names, kind)
      : this.#placeContainer(ids[0] as number, kind));
    const members = places.map((placed, index): Member => {
      const { host, port, peers } = placed;
      const node = ids[index] as number;
      const server = { node, name: names[index] as string, host, port, peers };
      return this.#add({ ...placed, server, kind });
    });
    if (kind.takesFaults && cluster[diskSetting(this.#name)] === 1) {
      const mounted = new Map(members.map(({ server, process }) => [server.node, process]));
      const alsoIn = places[0]?.diskLauncher;
      await this.#nodes.mount(mounted, { seed, rules: 'ordered', program: diskProgram, alsoIn });
    }
    return members.map(({ server }) => server);
  }

  #add(member: Member): Member {
    const { server, process, kind } = member;
    const { clock } = kind;
    let startedMs = performance.now();
    this.#members.set(server.node, member);
    process.log.onLine = (line) => this.#print(server.name, line);
    this.#nodes.add(server.node, {
      server: process,
      beforeStart(): void {
        startedMs = performance.now();
      },
      ...(clock && {
        clock: {
          set: (offsetMs, ratePerMille) =>
            process.setClock({ offsetMs, ratePerMille, ageMs: performance.now() - startedMs }),
          probe: (done) => askClock(() => clock(server), done),
        },
      }),
    });
    return member;
  }

  #print(server: string, line: string): void {
    const text = server === this.#name ? line : `[${server}] ${line}`;
    this.#options.services.log(this.#name, text);
    this.#options.print(text);
  }

  #makeFolder(parent: string | undefined, kind: ServerKind): string {
    const folder = makeTemporaryFolder('umpire-service-', parent);
    this.#folders.set(folder, new Watchdog(folder, kind.removeSharedMemory));
    return folder;
  }

  async #placeProcesses(
    ids: readonly number[],
    names: readonly string[],
    kind: ServerKind,
  ): Promise<PlacedServer[]> {
    const { sandbox, cluster } = this.#options;
    const folder = this.#makeFolder(undefined, kind);
    const servers = (await findFreePorts(ids.length)).map((port, index) => ({
      node: ids[index] as number,
      name: names[index] as string,
      host: LOOPBACK,
      port,
    }));
    const addresses: Address[] = [];
    for (const server of servers) {
      await sandbox?.publish(server.port);
      const peers = ids.filter((id) => id !== server.node);
      const protocol = { reader: undefined, translator: kind.translator, idleMs: undefined };
      addresses.push(await this.#links.add(server, peers, protocol));
    }
    const movesClock = kind.takesFaults && cluster[clockSetting(this.#name)] === 1;
    return servers.map((server) => {
      const { node, name, host, port } = server;
      const all = servers.map((other, index) =>
        other === server ? server : (addresses[index] as Address).of(node),
      );
      const process = new ServerProcess({
        node,
        directory: join(folder, name),
        clientHost: host,
        clientPort: port,
        clock: movesClock ? 'asked' : 'unreadable',
        program: kind.program(server, all),
        watchdog: required(this.#folders.get(folder), 'the watchdog of the folder'),
        sandbox,
        onExit: (exit) => this.#ended(exit),
      });
      return { host, port, peers: all, process, isForwarded: sandbox?.sharesNetwork === false };
    });
  }

  async #placeContainer(node: number, kind: ServerKind): Promise<PlacedServer[]> {
    const options = this.#options;
    const startContainer = required(options.startContainer, 'a way to start containers');
    const makeFolder = (parent: string | undefined): string => this.#makeFolder(parent, kind);
    const onExit: OnExit = (exit) => this.#ended({ ...exit, node });
    return [await startContainer({ kind, options, makeFolder, onExit })];
  }

  #ended(exit: Omit<ServerExit, 'time'>): void {
    if (this.#isStopped) return;
    const { node, reason, output = [] } = exit;
    this.#nodes.ended(exit, () => this.#options.services.serverExited(node, reason, output));
  }

  addListener(name: string, kind: ListenerKind): Task<Server> {
    const node = this.#options.services.addServer(this.#name, name);
    const add = (listening: Listening): Server => {
      this.#listeners.set(node, { ...listening, reader: kind.reader });
      return { node, name, host: LOOPBACK, port: listening.port };
    };
    return this.#await(kind.listen({ host: LOOPBACK, port: 0 }).then(add));
  }

  addHostName(name: HostName, address: Address, callers: readonly number[]): Task {
    const { hostNames, services } = this.#options;
    const links = new Map(callers.map((caller) => [caller, address.of(caller)]));
    const fail = (why: string): void => services.fail(this.#name, why);
    return this.#await(required(hostNames, 'a world with host names').add(name, links, fail));
  }

  *addAddress(target: Server, callers: readonly number[]): Task<Address> {
    const { reader, translator, keepAliveMs }: Partial<ServerKind> =
      this.#listeners.get(target.node) ?? this.#member(target.node).kind;
    const idleMs = keepAliveMs && (yield* settled(keepAliveMs(target)));
    return yield* this.#await(this.#links.add(target, callers, { reader, translator, idleMs }));
  }

  call<T>(run: () => Promise<T>): Task<T> {
    return settled(Promise.try(run));
  }

  *fill({ node }: Server, run: () => Promise<unknown>): Task {
    yield* this.call(run);
    const disk = this.#nodes.disks.of(node);
    if (disk === undefined) return;
    yield* settled(disk.mounted.ask('installed'));
    disk.beginWorkload();
  }

  serves(node: number): Task<boolean> {
    const { server, kind, process, isForwarded } = this.#member(node);
    const failure = process.log.failure ?? this.#nodes.disks.failure;
    if (failure !== undefined) this.#options.services.fail(this.#name, failure);
    const asked = Promise.try(() => kind.ping?.(server) ?? acceptsConnections(server, isForwarded));
    return settled(
      inTime(asked, ASK_MS).then(
        () => true,
        () => false,
      ),
    );
  }

  users(): Task<Users> {
    return now({ connected: [...this.#links.users], others: [] });
  }

  whyUnmet(injection: Injection): string | undefined {
    if (this.#nodes.disks.whyUnmet(injection) === undefined) return undefined;
    const when = injection.action === 'power-loss' ? '' : ' during the fault';
    return `${this.#name} had written nothing below data${when}`;
  }

  hasFiles(node: number): boolean | undefined {
    const { kind, process } = this.#member(node);
    return kind.image === undefined ? readdirSync(process.dataDir).length > 0 : undefined;
  }

  gather(limitMs: number): () => void {
    return this.#links.gather(limitMs);
  }

  abandon(node: number): void {
    this.#links.abandon(node);
  }

  orphans(): readonly Orphan[] {
    return this.#links.orphans();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.allSettled(this.#work);
    this.#links.close();
    for (const listener of this.#listeners.values()) listener.close();
    const members = [...this.#members.values()];
    try {
      await this.#nodes.disks.retire();
      const errors = await Promise.all(members.map(({ process }) => end(process)));
      errors.push(...(await this.#nodes.disks.close()));
      await allEnded(members.map(async (member) => await member.release?.()));
      const failures = errors.filter((error) => error !== undefined);
      if (failures.length > 0) throw new Error(failures.join('; '));
      for (const member of members) this.#keepData(member);
    } finally {
      for (const [folder, watchdog] of this.#folders) {
        watchdog.close();
        rmSync(folder, { recursive: true, force: true });
      }
    }
  }

  #keepData({ server, kind, process }: Member): void {
    const { keptIn } = this.#options;
    if (keptIn !== undefined)
      keepServiceData(process.dataDir, join(keptIn, server.name), kind.openScript?.());
  }

  #member(node: number): Member {
    return required(this.#members.get(node), `the server ${node}`);
  }
}

/** Resolves with the error if the server cannot be killed. */
async function end(server: RealServer): Promise<string | undefined> {
  const stopped = new Promise<void>((done) => server.terminate?.(done, STOP_MS));
  // A server that is paused, or slow, is killed.
  await inTime(stopped, STOP_MS).catch(() => undefined);
  return await new Promise((done) => server.kill(done));
}
