/**
 * The common part of all worlds with real servers (child processes or containers). They use real time, and
 * clients live in the harness's own process. Each server has a directory that the harness can read, with its
 * data and its protocol events.
 *
 * Replay in such a world means the same operations and faults, not the same interleaving.
 */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { SINK, type Sink } from '../../../assertions/sink.ts';
import { required } from '../../../base/assert.ts';
import { nodeName } from '../../../base/node-word.ts';
import { RandomStreams } from '../../../base/prng.ts';
import type { TracedEvent } from '../../../base/server-core.ts';
import { race, Signal, settled, sleep, type Task, until } from '../../../base/task.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { Host } from '../../../program/program.ts';
import { BreaksByNode } from '../../interfaces/breaks.ts';
import { type ClientSite, usesLibrary } from '../../interfaces/client-driver.ts';
import type { RealMachines } from '../../interfaces/machines.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { diskRulesOf } from '../../interfaces/nodes.ts';
import { observerOf } from '../../interfaces/observer.ts';
import {
  gapIn,
  type Primitive,
  type Primitives,
  primitiveNames,
  type Steps,
  type Support,
} from '../../interfaces/primitives.ts';
import { allNodesOf, processOf } from '../../interfaces/processes.ts';
import type { Links, Retransmissions } from '../../interfaces/questions.ts';
import { askedRolesOf, rolesOf } from '../../interfaces/roles.ts';
import type { NetworkGuard, Sandbox } from '../../interfaces/sandbox.ts';
import type { System } from '../../interfaces/system.ts';
import type { UsedServices } from '../../interfaces/used-services.ts';
import type {
  ClientSpec,
  Injection,
  Preparation,
  Probe,
  ProbeResult,
  Remains,
  ServerExit,
  ServerFiles,
  Service,
  World,
  WorldClient,
  WorldName,
} from '../../interfaces/world.ts';
import { CLIENTS } from '../../interfaces/world.ts';
import { untilCarriedOut, WorldError } from '../../interfaces/world-error.ts';
import { mergeRecordings, type WireRecording, WireTap } from '../../messages/wire-tap/wire-tap.ts';
import { describeUnhandled } from '../../output/places.ts';
import { type ClusterSpec, heartbeatMsOf } from '../../plan/plan.ts';
import { promised } from '../../support/promised.ts';
import { SERVICES } from '../../support/service-files.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { Watchdog } from '../../support/watchdog.ts';
import { BaseWorld } from '../shared/base-world.ts';
import { ClientFaults } from '../shared/client-faults.ts';
import { modeResultOf } from '../shared/ensemble.ts';
import { blockedNote, openNote } from '../shared/network-notes.ts';
import { ASSERTIONS, AssertionFiles } from './assertion-files.ts';
import { ASK_MS, acting, askClock, clockResult, inTime, observing } from './async-steps.ts';
import type { ClientLinks, ConnectionBreaks, LinkDefect } from './bad-links.ts';
import { ClientGates } from './client-gates.ts';
import { startClientProgram } from './client-program.ts';
import { EventTail } from './event-tail.ts';
import { HostNames } from './host-names.ts';
import { LagMeter } from './lag-meter.ts';
import { LibraryClient } from './library-client.ts';
import type { LinkProxy } from './link-proxy.ts';
import { askText, compareClocks, type KernelClocks, steadyWallNs } from './probes.ts';
import { ProcessClient } from './process-client.ts';
import { diskSupport } from './real-disks.ts';
import { RealGroup, type StartContainer } from './real-group.ts';
import { RealNodes } from './real-nodes.ts';
import type { Done, RealHost, RealServer } from './real-server.ts';
import { RelayedNetwork } from './relayed-network.ts';

export interface RealWorldOptions {
  readonly cluster: ClusterSpec;
  readonly system: System;
  readonly seed: string;
  /** Servers' directories are made in it and stay; default: a temporary one that `stop` removes. */
  readonly directory?: string;
  /** The parent of that temporary directory. Default: the temporary folder of the system. */
  readonly temporaryParent?: string | undefined;
  /** The folder of the test file. Default: the working directory. */
  readonly folder?: string;
  /** Node.js with its options, for nodes that are modules. Default: that of this process, without options. */
  readonly nodeCommand?: readonly string[];
  /** For a world in a bundle, which cannot find its package: the arguments with which `node` serves a disk. */
  readonly diskProgram?: readonly string[];
  /** The same for the proxies in the namespace of a node. */
  readonly interceptorProgram?: readonly string[];
  /** Present if the nodes do not see the mounts of the harness: a command that enters their mount namespace. */
  readonly diskLauncher?: readonly string[] | undefined;
  /** For a test file: all its programs on this host run in it. */
  readonly sandbox?: Sandbox | undefined;
  /** Present if a service may have an `image`. */
  readonly startContainer?: StartContainer | undefined;
}
export type LinkState = Extract<ProbeResult, { probe: 'link' }>['state'];

/** The directed links between peers. */
export interface PeerNetwork {
  readonly delay?: LinkDefect;
  readonly loss?: LinkDefect;
  readonly clients?: ClientLinks;
  /** A network breaks connections itself, or has proxies for it. */
  readonly breaks?: ConnectionBreaks;
  proxiesOf?(node: number): readonly LinkProxy[];
  /** See the question `used-links`. */
  usedLinks?(): Promise<Links | undefined>;
  /** See the question `retransmissions`. Proxies pass their bytes on at the heal, so they need none. */
  retransmissions?(): Promise<ReadonlyMap<string, number>>;
  cut(from: number, to: number, done: Done): void;
  join(from: number, to: number, done: Done): void;
  probe(from: number, to: number, done: (state: LinkState) => void): void;
  /**
   * The messages between peers that were captured so far, if they do not pass through this process.
   * `worldTime` turns nanoseconds of this host's wall clock (`steadyWallNs`) into those of the world's.
   */
  wires?(worldTime: (wallNs: bigint) => number): Promise<WireRecording | undefined>;
}

interface Peer {
  readonly server: RealServer;
  readonly tail: EventTail;
  /** First event of the present life, and the newest. */
  firstEvent: TracedEvent | undefined;
  lastEvent: TracedEvent | undefined;
}

interface Ensemble {
  readonly servers: readonly RealServer[];
  /** Absent if the harness does not own the links. */
  readonly network?: PeerNetwork;
  /** Files of assertions outside of the nodes' directories, each with its node or with the name of its service. */
  readonly assertionFiles?: ReadonlyMap<string, number | string> | undefined;
}

const UNHANDLED = ['uncaughtException', 'unhandledRejection'] as const;
const TAIL_INTERVAL_MS = 20;
/** For `isReady`, which may wait by itself. */
const READY_MS = 30_000;
const CLOCK_PROBE_HEARTBEATS = 4;

/** The primitives of clients in the harness's process. A client library keeps its own clock and timers. */
export function clientSupport(system: System): Support {
  const gap = usesLibrary(system)
    ? 'the harness cannot stop the clients of this system, or change their clocks'
    : undefined;
  return { 'client-pause': { gap }, 'client-clock': { gap } };
}

export abstract class RealWorld extends BaseWorld implements World {
  abstract readonly name: WorldName;
  readonly machines: RealMachines;
  protected readonly held: RelayedNetwork | undefined;
  protected readonly directory: string;
  /** Undefined if the system has no decoder, or if messages are held. */
  protected readonly tap: WireTap | undefined;
  /** The serving nodes, by the addresses that client libraries in the harness's process dial. Empty until they are known. */
  protected nodes: readonly NodeAddress[] = [];
  /** For the networks of this world alone. The world closes them. */
  protected readonly guards: NetworkGuard[] = [];
  protected readonly hostNames = new HostNames();
  readonly #options: RealWorldOptions;
  readonly #startedNs = process.hrtime.bigint();
  readonly #startedWallNs = steadyWallNs();
  readonly #lag = new LagMeter();
  readonly #assertions = new AssertionFiles((source, assertion) => {
    if (typeof source === 'number') this.emit('assertion', { node: source, assertion });
    else this.emit('assertion', { node: CLIENTS, assertion: { ...assertion, source } });
  });
  /** It takes the assertions of the test file, whose functions run in this process. */
  readonly #sink: Sink = { seen: new Set(), write: (line) => this.print(CLIENTS, line) };
  #clientPrograms = 0;
  readonly #peers = new Map<number, Peer>();
  readonly #clients = new Set<WorldClient>();
  readonly #clientFaults = new ClientFaults(this);
  /** As the nodes report them. */
  readonly #versions = new Map<number, string>();
  readonly #timers = new Set<NodeJS.Timeout>();
  /** Client libraries throw some errors into the event loop instead of to the operation. */
  readonly #unhandled = (error: unknown): void => {
    this.emit('problem', describeUnhandled(error));
  };
  #network: PeerNetwork | undefined;
  protected servicesFolder: string | undefined;
  #gates: ClientGates | undefined;
  #externals: ReadonlyMap<string, Service> | undefined;
  readonly #living = new RealNodes({
    onExit: (exit) => this.serverEnded(exit),
    onDisk: (event) => this.emit('disk', event),
    onProblem: (text) => this.emit('problem', text),
  });
  readonly #disks = this.#living.disks;
  readonly #stopping = new Signal();
  #needsDisks = false;
  #watchdog: Watchdog | undefined;
  #preparing: Promise<Ensemble> | undefined;
  #tailTimer: NodeJS.Timeout | undefined;
  #captured: WireRecording | undefined;
  #filesFolder: string | undefined;
  #isBroken = false;
  #isStopped = false;

  /** `isTappedWhole`: bytes between nodes pass through proxies of this world too, not only those of clients. */
  constructor(options: RealWorldOptions, isTappedWhole = false) {
    super();
    this.#options = options;
    const { ports } = options.system;
    const decodeWire = observerOf(options.system, 'wires')?.decode;
    const links = Object.keys(ports).slice(0, isTappedWhole ? undefined : 1);
    if (options.cluster.holdsMessages === 1) this.held = new RelayedNetwork();
    else if (decodeWire !== undefined)
      this.tap = new WireTap(links, () => this.nowNs(), decodeWire);
    if (usesLibrary(options.system)) {
      for (const event of UNHANDLED) process.on(event, this.#unhandled);
    }
    if (options.directory !== undefined) mkdirSync(options.directory, { recursive: true });
    this.directory =
      options.directory ?? makeTemporaryFolder('umpire-world-', options.temporaryParent);
    this.machines = {
      kind: 'real',
      disks: this.#disks,
      held: this.held,
      addresses: () => this.nodes,
      wires: () => this.tap?.recording(),
      takeLagMs: () => this.#lag.take(),
      bootstrap: () => this.#bootstrap(),
    };
  }

  /** Prepares everything that is needed before servers can start. */
  protected abstract prepare(): Promise<Ensemble>;
  /** Releases the resources of `prepare`, after all servers have ended. Called once, also after a failure. */
  protected abstract release(): Promise<void>;

  /** The primitives that this kind of world supports. This class has their steps. */
  protected abstract listSupport(): Support;

  /** It ends the processes that are left when the world stops. If the harness dies, it also removes a temporary directory. */
  protected watchdog(): Watchdog {
    const { directory } = this.#options;
    const temporary = directory === undefined ? this.directory : undefined;
    this.#watchdog ??= new Watchdog(temporary);
    return this.#watchdog;
  }

  /** `host`: an address of the harness that all nodes reach. */
  protected async startServices(services: UsedServices, host: string): Promise<void> {
    const { system, cluster } = this.#options;
    const nodes = allNodesOf(system, cluster.nodes);
    for (const node of nodes) {
      const process = processOf(system, cluster.nodes, node);
      services.recorder.nodeNames.push(nodeName('node', node, process?.name));
    }
    const makeGroup = (name: string): RealGroup =>
      new RealGroup(name, {
        ...this.#options,
        world: this,
        services,
        host,
        hostNames: this.hostNames,
        hasClientPrograms: system.client.kind === 'command',
        keptIn: this.servicesFolder,
        print: (line) => this.print(name, line),
      });
    const starting = services.start(system.uses ?? {}, this, nodes, makeGroup);
    await promised(race(starting, this.#stopping.wait()));
    if (this.#isStopped) throw new Error('the world has stopped');
  }

  /** Adds a sentence to the verdict. */
  protected noteNetwork(text: string): void {
    this.services?.note(text);
  }

  async #noteBlocked(): Promise<void> {
    const { sandbox } = this.#options;
    const ownPorts = new Set(this.nodes.flatMap(({ ports }) => Object.values(ports)));
    const guards = sandbox === undefined ? this.guards : [sandbox, ...this.guards];
    const blocked = (await Promise.all(guards.map((guard) => guard.takeBlocked(ownPorts)))).flat();
    if (blocked.length > 0) this.noteNetwork(blockedNote(blocked));
    if (sandbox?.whyOpen !== undefined) this.noteNetwork(openNote(sandbox.whyOpen));
  }

  async #prepareGates(ensemble: Ensemble): Promise<Ensemble> {
    const { cutsClients, breaksConnections, keepsClientPorts } = this.#options.cluster;
    const { clients, breaks } = ensemble.network ?? {};
    const isOfUser = usesLibrary(this.#options.system);
    // The filter also shows which links are used, which matters only for a user's system.
    if (breaksConnections === 1 || (isOfUser && gapIn(this.primitives, 'break') === undefined))
      await breaks?.prepare?.();
    const breaksClients = breaksConnections === 1 && breaks === undefined && keepsClientPorts !== 1;
    if (breaksClients || (clients === undefined && cutsClients === 1)) {
      this.#gates = new ClientGates();
      await this.#gates.open(ensemble.servers.slice(0, this.#options.cluster.nodes), this.nodes);
    }
    return ensemble;
  }

  /** Client programs may have a network namespace that the nodes are not part of. */
  async #openToClients(ensemble: Ensemble): Promise<Ensemble> {
    const { system, sandbox } = this.#options;
    if (system.client.kind !== 'command') return ensemble;
    const nodes = this.nodes.map((node) => this.#gates?.inFrontOf(node) ?? node);
    const addresses = nodes.flatMap(({ host, ports }) =>
      Object.values(ports).map((port) => ({ host, port })),
    );
    for (const { host, port } of addresses) await sandbox?.open({ host, port });
    return ensemble;
  }

  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#startedNs);
  }

  schedule(delayMs: number, action: () => void): { cancel(): void } {
    // A probe that was under way at the stop must not start another round.
    if (this.#isStopped) return { cancel() {} };
    // The shortest timer of Node takes a millisecond, in which a client can do several operations.
    if (delayMs <= 0) {
      const turn = setImmediate(() => {
        if (!this.#isStopped) action();
      });
      return { cancel: () => clearImmediate(turn) };
    }
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, delayMs);
    this.#timers.add(timer);
    return {
      cancel: () => {
        this.#timers.delete(timer);
        clearTimeout(timer);
      },
    };
  }

  #hasDiskFaults(actions: readonly Injection['action'][]): boolean {
    return primitiveNames.some(
      (name) =>
        name in diskSupport(undefined) &&
        actions.some((action) => action === name) &&
        gapIn(this.primitives, name) === undefined,
    );
  }

  async #prepareDisks(ensemble: Ensemble): Promise<Ensemble> {
    if (!this.#needsDisks) return ensemble;
    const { seed, system, diskProgram: program, diskLauncher: alsoIn } = this.#options;
    await this.#living.mount(new Map(ensemble.servers.map((one) => [one.node, one])), {
      seed,
      rules: diskRulesOf(system) ?? 'ordered',
      program,
      alsoIn,
    });
    return ensemble;
  }

  *start({ actions = [], externals, filesFolder }: Preparation = {}): Task {
    this.#needsDisks = this.#hasDiskFaults(actions);
    this.#externals = externals;
    // From now on the directory has files, also before the first node runs.
    this.watchdog();
    if (filesFolder !== undefined) this.#leaveFilesIn(filesFolder);
    yield* untilCarriedOut((done) => this.#start(done));
  }

  #start(done: Done): void {
    if (usesLibrary(this.#options.system)) Reflect.set(process, SINK, this.#sink);
    this.#preparing = this.prepare()
      .then((ensemble) => this.#prepareGates(ensemble))
      .then((ensemble) => this.#openToClients(ensemble))
      .then((ensemble) => this.#prepareDisks(ensemble));
    this.#preparing.then(
      ({ servers, network, assertionFiles = [] }) => {
        if (this.#isStopped) return;
        this.#network = network;
        for (const server of servers) this.#watch(server);
        for (const [path, source] of assertionFiles) this.#assertions.follow(path, source);
        this.#tailTimer = setInterval(() => {
          this.#readTails();
          this.#assertions.poll();
          this.#reportFailure();
        }, TAIL_INTERVAL_MS);
        let open = servers.length;
        let failure: string | undefined;
        for (const server of servers) {
          server.start((error) => {
            failure ??= error;
            if (--open === 0) done(failure);
          });
        }
      },
      (error: unknown) => {
        if (!this.#isStopped) done(messageOf(error));
      },
    );
  }

  connect(spec: ClientSpec): WorldClient {
    const driver = this.#options.system.client;
    const monotonicMs = (): number => this.nowNs() / 1e6;
    const nodes = this.nodes.map((node) => this.#gates?.inFrontOf(node) ?? node);
    const name = spec.id < 0 ? 'setup' : `client ${spec.id}`;
    const site: ClientSite = {
      isOfSetup: spec.id < 0,
      start: (program, events) => {
        const path = resolve(this.directory, `client-${++this.#clientPrograms}-${ASSERTIONS}`);
        return startClientProgram(program, events, {
          folder: this.#options.folder,
          sandbox: this.#options.sandbox,
          watchdog: this.watchdog(),
          assertions: { path, end: this.#assertions.follow(path, name) },
        });
      },
      print: (line) => this.print(name, line),
      problem: (text) => this.emit('problem', text),
    };
    const client =
      driver.kind === 'core'
        ? this.#clientWithCore(spec, monotonicMs)
        : new LibraryClient({ spec, library: driver, nodes, monotonicMs, site });
    this.#clients.add(client);
    return client;
  }

  /** `source` is a node, or the name of another program. */
  protected print(source: number | string, line: string): void {
    if (typeof source === 'number') this.emit('output', { node: source, line });
    else this.emit('output', { node: CLIENTS, line, source });
  }

  #clientWithCore(spec: ClientSpec, monotonicMs: () => number): WorldClient {
    const client = new ProcessClient({
      spec,
      system: this.#options.system,
      cluster: this.#options.cluster,
      seed: this.#options.seed,
      monotonicMs,
      wallMs: () => Date.now() + this.#clientFaults.wallOffsetMs(spec.id),
      serverOf: (node) => this.#gates?.clientPortOf(node) ?? this.#peer(node).server,
      tap: this.tap,
      external: (target, value, servers) => {
        const answer = this.#externals?.get(target);
        if (answer === undefined) throw new Error(`no service is called ${target}`);
        const portsOf = ({ server = 0 }: Host) => this.#peers.get(server)?.server.ports;
        const withPorts = servers.map((host): RealHost => ({ ...host, ports: portsOf(host) }));
        return answer(value, spec.id, withPorts);
      },
    });
    this.#clientFaults.opened(client);
    return client;
  }

  /** Facts that the nodes report about themselves. */
  protected environment(): Readonly<Record<string, string>> {
    const versions = [...new Set(this.#versions.values())];
    const [only] = versions;
    if (only === undefined) return {};
    const each = [...this.#versions].sort().map(([node, version]) => `${node}: ${version}`);
    return { 'server version': versions.length === 1 ? only : each.join(', ') };
  }

  async #readVersions(): Promise<void> {
    const roles = rolesOf(this.#options.system);
    if (roles.kind !== 'text' || roles.versionOf === undefined) return;
    for (const { server } of this.#peers.values()) {
      const { node, clientHost, clientPort } = server;
      const version = roles.versionOf(await askText(clientHost, clientPort, roles.mode));
      if (version !== undefined) this.#versions.set(node, version);
    }
  }

  *#bootstrap(): Task<boolean> {
    const { system } = this.#options;
    try {
      return yield* settled(Promise.resolve(askedRolesOf(system)?.bootstrap?.(this.nodes) ?? true));
    } catch (cause) {
      throw new WorldError(messageOf(cause), { cause });
    }
  }

  protected override *missingAgreement(): Task<string | undefined> {
    const { system } = this.#options;
    const asked =
      askedRolesOf(system)?.isReady?.(this.nodes) ?? this.#readVersions().then(() => true);
    const installed = Promise.resolve(asked).then(async (isReady) => {
      if (isReady) await this.#disks.installed();
      return isReady;
    });
    try {
      const isReady = yield* settled(inTime(installed, READY_MS));
      return isReady ? undefined : 'isReady() is still false';
    } catch (error) {
      return `isReady() failed: ${messageOf(error)}`;
    }
  }

  protected override carryOut(injection: Injection, done: Done): void {
    const finish: Done = (error) => setImmediate(() => done(error));
    const isOfNodes = !('client' in injection) && this.services?.groupAt(injection) === undefined;
    if (this.#peers.size === 0 && isOfNodes) finish('the world has not been started');
    else super.carryOut(injection, finish);
  }

  protected override observe(probe: Probe, done: (result: ProbeResult) => void): void {
    super.observe(probe, (result) => setImmediate(() => done(result)));
  }

  protected listPrimitives(): Primitives {
    const steps = {
      ...this.#linkSteps(),
      break: this.#breakSteps(),
      ...this.#serverSteps(),
      ...this.#clientFaults.steps(() => Date.now()),
    };
    const listed = Object.entries(this.listSupport()).map(([name, support]) => [
      name,
      typeof support === 'string'
        ? support
        : { ...(steps[name as Primitive] as object), ...support },
    ]);
    return Object.fromEntries(listed);
  }

  #linkSteps(): { [Name in 'cut' | 'delay' | 'lose-packets' | 'cut-clients']: Steps<Name> } {
    const network = (): Required<PeerNetwork> => this.#network as Required<PeerNetwork>;
    const clients = (): ClientLinks => {
      const links = this.#network?.clients ?? this.#gates;
      if (links === undefined) throw new Error('the plan needs "cutsClients": 1 in its cluster');
      return links;
    };
    return {
      cut: {
        apply: ({ from, to }, done) => network().cut(from, to, done),
        undo: ({ from, to }, done) => network().join(from, to, done),
        probe: observing(async ({ probe, from, to }) => ({
          probe,
          state: await new Promise<LinkState>((seen) => network().probe(from, to, seen)),
        })),
      },
      delay: {
        apply: acting(({ from, to, delayMs }) => network().delay.set(from, to, delayMs)),
        // The faster of two probes counts, so that a busy host does not look like a slow link.
        probe: observing(async ({ probe, from, to }) => {
          const measure = (): Promise<number> => network().delay.measure(from, to);
          return { probe, delayMs: Math.ceil(Math.min(await measure(), await measure())) };
        }),
      },
      'lose-packets': {
        apply: acting(({ from, to, percent }) => network().loss.set(from, to, percent)),
        probe: observing(async ({ probe, from, to }) => ({
          probe,
          percent: await network().loss.measure(from, to),
        })),
      },
      'cut-clients': {
        apply: acting(({ node }) => clients().setCut(node, true)),
        undo: acting(({ node }) => clients().setCut(node, false)),
        probe: observing(async ({ probe, node }) => ({
          probe,
          state: (await clients().isCut(node)) ? 'blocked' : 'open',
        })),
      },
    };
  }

  #breakSteps(): Steps<'break'> {
    const streams = new RandomStreams(this.#options.seed);
    const inProxies = new BreaksByNode(
      (label) => streams.stream(label),
      (node, side, breaks) => {
        const proxies = (side === 'clients' ? this.#gates : this.#network)?.proxiesOf?.(node) ?? [];
        const ends = proxies.map((proxy) => proxy.breakConnections(breaks));
        return () => {
          for (const end of ends) end();
        };
      },
    );
    const breaks = (): ConnectionBreaks => {
      if (this.#options.cluster.breaksConnections === 1) return this.#network?.breaks ?? inProxies;
      throw new Error('the plan needs "breaksConnections": 1 in its cluster');
    };
    return {
      apply: acting((order) => breaks().set(order.node, order)),
      undo: acting(({ node }) => breaks().set(node, undefined)),
      probe: observing(async ({ probe, node }) => ({
        probe,
        state: (await breaks().hasBroken(node)) ? 'reset' : 'undisturbed',
      })),
    };
  }

  #serverSteps(): Primitives {
    const steps = this.#living.steps();
    return {
      ...steps,
      'power-loss': {
        ...steps['power-loss'],
        apply: (injection, done) => {
          // A node that is killed inside of a write needs its services until then.
          if (injection.afterChanges === undefined) this.services?.abandon(injection.node);
          steps['power-loss'].apply(injection, done);
        },
      },
    };
  }

  protected probeMode(node: number, finish: (result: ProbeResult) => void): void {
    const roles = rolesOf(this.#options.system);
    if (roles.kind === 'text') {
      this.#peer(node).server.probeMode((mode) => finish({ probe: 'mode', mode }));
      return;
    }
    inTime(roles.ask(this.#address(node), this.nodes), ASK_MS).then(
      (answer) => finish(modeResultOf(answer)),
      (error: unknown) => finish({ probe: 'mode', mode: 'not-serving', why: messageOf(error) }),
    );
  }

  /** Only a user's system is examined. A packet filter sees the links only on a host where it can break connections. */
  protected override *usedLinks(): Task<Links | undefined> {
    if (!usesLibrary(this.#options.system)) return undefined;
    const network = this.#network;
    const isBlind = network?.breaks !== undefined && gapIn(this.primitives, 'break') !== undefined;
    const asked = isBlind ? undefined : network?.usedLinks?.();
    const links = yield* this.#examine(
      'the traffic between the nodes could not be examined',
      asked,
    );
    return links?.filter((ends) => Math.max(...ends) <= this.#options.cluster.nodes);
  }

  /** Only a user's system is examined. The checkers of other systems have their own rules for silent connections. */
  protected override *retransmissions(): Task<Retransmissions> {
    const asked = usesLibrary(this.#options.system)
      ? this.#network?.retransmissions?.()
      : undefined;
    if (asked === undefined) return new Map();
    const counts = yield* this.#examine(
      'the connections could not be examined after a heal',
      asked,
    );
    return counts ?? new Map();
  }

  /** Waits for an answer of the network. If that fails, it reports the `problem` and returns undefined. */
  *#examine<T>(problem: string, asked: Promise<T> | undefined): Task<T | undefined> {
    let answer: T | undefined;
    try {
      answer = yield* settled(Promise.resolve(asked));
    } catch (error) {
      if (!this.#isStopped) this.emit('problem', `${problem}: ${messageOf(error)}`);
    }
    // A world that has stopped meanwhile does not resume the task.
    yield* sleep(this, 0);
    return answer;
  }

  #address(node: number): NodeAddress {
    const address = this.nodes.find((one) => one.node === node);
    return required(address, `the address of node ${node}`);
  }

  /** Why the harness cannot observe the nodes any more. */
  #failure(): string | undefined {
    for (const { server, tail } of this.#peers.values()) {
      const failure = server.log.failure ?? tail.failure;
      if (failure !== undefined) return failure;
    }
    return this.#disks.failure ?? this.held?.failure;
  }

  #reportFailure(): void {
    if (this.#isBroken || this.#isStopped) return;
    const failure = this.#failure();
    if (failure === undefined) return;
    this.#isBroken = true;
    this.emit('broken', failure);
  }

  *stop(): Task<Remains> {
    this.#reportFailure();
    this.#isStopped = true;
    this.#stopping.fire();
    for (const timer of this.#timers) clearTimeout(timer);
    for (const client of this.#clients) client.drop();
    const files = new Map<number, ServerFiles>();
    const error = yield* settled(this.#stop(files).then(() => undefined, messageOf));
    // An error of the caller must not become the rejection of a promise.
    yield* until((resume) => setImmediate(resume));
    return {
      files,
      logs: new Map([...this.#peers].map(([node, { server }]) => [node, server.log.warnings])),
      wires: this.#allWires(),
      traceHash: null,
      environment: this.environment(),
      error,
    };
  }

  #allWires(): WireRecording | undefined {
    const own = this.tap?.recording();
    if (own === undefined || this.#captured === undefined) return own;
    return mergeRecordings(own, this.#captured);
  }

  /** A server ended without having been killed from here. Where the host lacks disk space, that is not its fault. */
  protected serverEnded(exit: Omit<ServerExit, 'time'>): void {
    if (this.#isStopped || (this.services?.failure() ?? this.#failure()) !== undefined) return;
    const time = this.nowNs();
    this.#living.ended(exit, () => this.emit('exit', { ...exit, time }));
  }

  async #stop(files: Map<number, ServerFiles>): Promise<void> {
    // Wait until the preparation has ended, so that everything can be released.
    await this.#preparing?.catch(() => undefined);
    try {
      await this.services?.leave();
      await this.#collect(files);
      if (this.#preparing !== undefined) await this.#noteBlocked();
    } finally {
      for (const guard of this.guards) guard.close();
      this.hostNames.close();
      for (const event of UNHANDLED) process.off(event, this.#unhandled);
      if (Reflect.get(process, SINK) === this.#sink) Reflect.deleteProperty(process, SINK);
      this.#gates?.close();
      this.#watchdog?.close();
      await this.release();
      if (this.#options.directory === undefined) {
        this.#leaveFiles();
        rmSync(this.directory, { recursive: true, force: true });
      }
    }
  }

  #leaveFilesIn(folder: string): void {
    this.servicesFolder = join(folder, SERVICES);
    const { system } = this.#options;
    // The nodes of a Compose file keep their files in volumes.
    if (observerOf(system, 'files') === undefined && system.nodes.kind !== 'compose')
      this.#filesFolder = folder;
  }

  #leaveFiles(): void {
    if (this.#filesFolder === undefined || this.name === 'running') return;
    for (const [node, { server }] of this.#peers) {
      // The recording has the log.
      rmSync(server.log.path, { force: true });
      renameSync(dirname(server.dataDir), join(this.#filesFolder, `${node}`));
    }
  }

  async #collect(files: Map<number, ServerFiles>): Promise<void> {
    const servers = [...this.#peers.values()].map(({ server }) => server);
    await this.#disks.retire();
    const errors = await Promise.all(
      servers.map((server) => {
        return new Promise<string | undefined>((ended) => {
          if (server.leave === undefined) server.kill(ended);
          else server.leave(ended);
        });
      }),
    );
    errors.push(...(await this.#disks.close()));
    clearInterval(this.#tailTimer);
    this.#readTails();
    this.#assertions.endLife();
    this.#lag.close();
    for (const { tail } of this.#peers.values()) tail.close();
    for (const { node, dataDir, log } of servers) {
      // A database may have written gigabytes that no checker reads.
      const isRead = observerOf(this.#options.system, 'files') !== undefined;
      const own = isRead ? readFiles(dataDir) : new Map<string, Uint8Array>();
      if (existsSync(log.path)) own.set('server.log', new Uint8Array(readFileSync(log.path)));
      files.set(node, own);
    }
    const sinceStart = (wall: bigint): number => Number(wall - this.#startedWallNs);
    this.#captured = await this.#network?.wires?.(sinceStart);
    const failures = errors.filter((error) => error !== undefined);
    if (failures.length > 0) throw new Error(failures.join('; '));
  }

  #watch(server: RealServer): void {
    const { node } = server;
    const tail = new EventTail(server.tracePath, (event) => this.#eventRead(node, event));
    const peer: Peer = { server, tail, firstEvent: undefined, lastEvent: undefined };
    this.#peers.set(node, peer);
    this.#living.add(node, {
      server,
      beforeStart: () => {
        tail.read();
        this.#assertions.endLife(node);
      },
      clock: {
        set(offsetMs, ratePerMille): void {
          const ageMs = monotonicMs() - (peer.firstEvent?.now ?? monotonicMs());
          server.setClock({ offsetMs, ratePerMille, ageMs });
        },
        probe: (done) => this.#probeClock(peer, done),
      },
    });
    const assertions = join(dirname(server.dataDir), ASSERTIONS);
    this.#assertions.follow(assertions, node);
    const steps = Object.entries(observerOf(this.#options.system, 'logs')?.steps ?? {});
    // Checkers that read the files of a node need its whole log.
    if (observerOf(this.#options.system, 'files') !== undefined) server.log.maxBytes = Infinity;
    server.log.onLine = (line) => {
      this.print(node, line);
      const act = steps.find(([text]) => line.includes(text))?.[1];
      if (act !== undefined) this.emit('logged-step', { node, act });
    };
  }

  #readTails(): void {
    for (const { tail } of this.#peers.values()) tail.read();
  }

  #eventRead(node: number, event: TracedEvent): void {
    const peer = this.#peer(node);
    const isSameLife = peer.firstEvent?.incarnation === event.incarnation;
    if (!isSameLife) peer.firstEvent = event;
    peer.lastEvent = event;
    this.emit('protocol', event);
  }

  #probeClock(peer: Peer, done: (result: ProbeResult) => void): void {
    const { clock } = this.#options.system.nodes;
    if (clock.kind === 'asked') {
      askClock(() => clock.read(this.#address(peer.server.node)), done);
      return;
    }
    const own = { monotonicMs: monotonicMs(), wallMs: Date.now() };
    (peer.server.kernelClocks?.() ?? Promise.resolve(own)).then(
      (kernel) => this.#readClock(peer, kernel, own.monotonicMs, done),
      () => done(clockResult(Number.NaN)),
    );
  }

  /** Waits for an event that is younger than the reading `kernel`: clocks are ticked once a tick. */
  #readClock(
    peer: Peer,
    kernel: KernelClocks,
    askedMs: number,
    done: (result: ProbeResult) => void,
  ): void {
    const endMs = monotonicMs() + CLOCK_PROBE_HEARTBEATS * heartbeatMsOf(this.#options.cluster);
    const look = (): void => {
      const last = peer.lastEvent;
      const isFresh = last !== undefined && last.now >= kernel.monotonicMs;
      if (!isFresh && monotonicMs() < endMs && !this.#isStopped) {
        setTimeout(look, TAIL_INTERVAL_MS);
      } else if (!isFresh) {
        // The probe saw no clock. No expectation accepts NaN.
        done(clockResult(Number.NaN));
      } else done(compareClocks(last, kernel, monotonicMs() - askedMs));
    };
    setTimeout(look, TAIL_INTERVAL_MS);
  }

  #peer(node: number): Peer {
    const peer = this.#peers.get(node);
    if (peer === undefined) throw new Error(`there is no server ${node}`);
    return peer;
  }
}

function monotonicMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

function readFiles(directory: string): Map<string, Uint8Array> {
  const files = new Map<string, Uint8Array>();
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    const path = join(directory, name);
    if (!statSync(path).isFile()) continue;
    files.set(relative(directory, path).split(sep).join('/'), new Uint8Array(readFileSync(path)));
  }
  return files;
}
