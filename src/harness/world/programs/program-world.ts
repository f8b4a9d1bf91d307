/** The simulation world for a test file whose nodes are ordinary programs. */

import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { required } from '../../../base/assert.ts';
import { now, type Task, until } from '../../../base/task.ts';
import type { Fingerprint, ProgramMachines } from '../../interfaces/machines.ts';
import type { NodeAddress } from '../../interfaces/node-address.ts';
import { diskRulesOf, programOf, simulatedModulesOf } from '../../interfaces/nodes.ts';
import type { Done, Primitives } from '../../interfaces/primitives.ts';
import { allNodesOf, idsUpTo, nodeNameIn } from '../../interfaces/processes.ts';
import type { Links, Retransmissions } from '../../interfaces/questions.ts';
import { STEPPED_NODES } from '../../interfaces/result.ts';
import type { System } from '../../interfaces/system.ts';
import { UsedServices } from '../../interfaces/used-services.ts';
import type {
  ClientSpec,
  DrivenWorld,
  Injection,
  Preparation,
  ProbeResult,
  Remains,
  ServerFiles,
  WorldClient,
} from '../../interfaces/world.ts';
import { CLIENTS } from '../../interfaces/world.ts';
import { untilCarriedOut, WorldError } from '../../interfaces/world-error.ts';
import { type MessageRecorder, TEST_ENDPOINT } from '../../messages/message-trace.ts';
import { BoundedLog } from '../../output/bounded-log.ts';
import { exitReason } from '../../output/last-words.ts';
import type { Plan } from '../../plan/plan.ts';
import { fullMessageOf } from '../../support/harness-error.ts';
import { BaseWorld } from '../shared/base-world.ts';
import { readableOutput } from '../shared/listeners.ts';
import { blockedNote } from '../shared/network-notes.ts';
import { NodeStarts, withAbsoluteCwd } from '../shared/node-starts.ts';
import { bySide } from '../simulation/break-steps.ts';
import type { Machine } from '../simulation/network.ts';
import { SocketTracer } from '../simulation/socket-tracer.ts';
import { whyNoStepper } from '../stepped/stepper.ts';
import { isGuestCommand, launchOf } from './command.ts';
import { Computer, type ComputerOptions } from './computer.ts';
import { patchGlobals } from './globals.ts';
import type { Guest } from './guest.ts';
import { guestHost, hostFor, type ProgramHost } from './program-host.ts';
import { programPrimitives } from './program-primitives.ts';
import { simulatedGroups } from './simulated-group.ts';
import { SimulatedModule } from './simulated-module.ts';
import { Site, type SiteOptions } from './site.ts';
import { SteppedClient } from './stepped-client.ts';
import { notSimulated } from './stepped-program.ts';
import { stopInPdb } from './stop-in-pdb.ts';
import { TestProcess } from './test-process.ts';
import { versionsOf } from './versions.ts';

export interface ProgramWorldOptions
  extends Pick<SiteOptions, 'aliases' | 'audit' | 'refusesLack' | 'adjustments'> {
  readonly recorder?: MessageRecorder | undefined;
  readonly plan: Plan;
  readonly system: System;
  /** The folder of the test file. Default: the working directory. */
  readonly folder?: string;
  /** Returns the folder in which real servers leave their data at the end. */
  readonly servicesFolder?: () => string;
  /** Evaluates the test file in the running guest. */
  readonly loadSystem: () => Promise<System>;
}

const MAX_DELAY_MS = 2000;
const LAST_LINES = 200;

const hostnameOf = (node: number): string => (node === CLIENTS ? 'test' : `n${node}`);

export class ProgramWorld extends BaseWorld implements DrivenWorld {
  readonly name = 'simulation';
  readonly machines: ProgramMachines;
  override readonly services = new UsedServices();
  readonly #output = readableOutput(this);
  readonly #logs = new Map<number, BoundedLog>();
  readonly #options: ProgramWorldOptions;
  readonly #site: Site;
  readonly #computers: readonly Computer[];
  /** Empty unless the nodes are modules. */
  readonly #modules: readonly SimulatedModule[] = [];
  readonly #starts = new Map<number, NodeStarts>();
  readonly #hosts = new Map<number, ProgramHost>();
  readonly #test: TestProcess;
  readonly #testGuest: Guest;
  #clientPrograms = 0;
  #addresses: readonly NodeAddress[];
  #isInstalled = false;
  #afterStop: (() => void) | undefined;

  constructor(options: ProgramWorldOptions) {
    super();
    const { plan, system, aliases, audit, adjustments, refusesLack, recorder } = options;
    const tracer = recorder && new SocketTracer(recorder, system);
    const watch = tracer?.watch;
    const { ports } = system;
    this.#options = options;
    this.#site = new Site({
      seed: plan.seed,
      knobs: plan.knobs.simulation,
      aliases,
      audit,
      adjustments,
      replacesModules: Object.keys(simulatedModulesOf(system) ?? {}).length > 0,
      refusesLack,
      watch,
      patch: patchGlobals,
    });
    const nodes = allNodesOf(system, plan.cluster.nodes);
    for (const node of nodes) this.#logs.set(node, new BoundedLog());
    this.#output.onLine = (line, node) => this.#logs.get(node)?.add(line);
    this.machines = {
      kind: 'programs',
      streams: this.#site.streams,
      drive: (isDone) => this.#drive(isDone),
      fingerprint: () => this.#fingerprint(),
      onTurn: (listener) => this.#onTurn(listener),
      needsNewRun: () => adjustments?.needsNewRun === true,
      eventCount: () => this.#site.queue.scheduledCount,
      skipTime: (later) => this.#site.skipTime(later),
      bootstrap: () => this.#test.bootstrap(),
      stopInPdb: (moment, stopped) => stopInPdb(this.#site, this.#hosts, moment, stopped),
    };
    this.#computers = nodes.map((node) =>
      this.#addComputer(node, { name: `node ${node}`, hostname: hostnameOf(node) }),
    );
    this.#addresses = this.#computers.map(({ machine: { address: host } }, index) => {
      const dial = Object.entries(ports).map(([name, port]) => [name, `${host}:${port}`]);
      return { node: index + 1, host, clientHost: host, ports, dial: Object.fromEntries(dial) };
    });
    const clients = this.#addComputer(CLIENTS, {
      name: 'the test file',
      hostname: hostnameOf(CLIENTS),
    });
    tracer?.follow(clients.machine, TEST_ENDPOINT);
    for (const [index, { machine }] of this.#computers.entries())
      tracer?.follow(machine, index + 1, nodeNameIn(plan, index + 1));
    const test = clients.startResident(process.cwd());
    this.#testGuest = test;
    this.#test = new TestProcess(test, system, () => this.#addresses.slice(0, plan.cluster.nodes));
    if (system.nodes.kind !== 'module') return;
    const file = realpathSync(resolve(options.folder ?? '.', system.nodes.module));
    this.#modules = this.#computers.map((computer) => new SimulatedModule(file, computer, test));
    this.#addresses = this.#addresses.map((address, index) => ({
      ...address,
      call: this.#modules[index]?.channel.call,
    }));
  }

  /** What a program did not get, and may have needed. */
  get lack(): string | undefined {
    return this.#site.lack;
  }

  #drive(isDone: () => boolean): string | undefined {
    const failure = this.#site.drive(() => isDone() || this.#afterStop !== undefined);
    // The checkers run here, with the real globals and without the limit for one callback.
    if (failure === undefined) this.#afterStop?.();
    return failure?.replace(/\.$/, '');
  }

  #onTurn(listener: (node: number) => void): void {
    this.#site.onTurn = (own) =>
      listener(this.#computers.findIndex(({ machine }) => machine === own) + 1);
  }

  nowNs(): number {
    return this.#site.queue.nowUs * 1000;
  }

  schedule(delayMs: number, action: () => void): { cancel(): void } {
    return this.#site.queue.after(Math.round(delayMs * 1000), action);
  }

  *start({ externals = new Map() }: Preparation = {}): Task {
    const { system, loadSystem, servicesFolder } = this.#options;
    for (const target of externals.keys()) {
      this.#site.fail(
        `the workload has the service ${target}, which cannot be simulated`,
        'Use --world process.',
      );
    }
    yield* untilCarriedOut((done) => this.#test.load(loadSystem, done));

    const { services } = this;
    const groups = simulatedGroups({
      site: this.#site,
      services,
      nodes: this.#computers.map(({ machine }) => machine),
      print: (source, line) => {
        services.log(source, line);
        this.emit('output', { node: CLIENTS, line, source });
      },
      keptIn: servicesFolder,
    });
    yield* services.start(system.uses ?? {}, this, idsUpTo(this.#computers.length), groups);

    this.#addresses = this.#addresses.map((address) => this.services.addTo(address));
    services.serving = this.#addresses.slice(0, this.#options.plan.cluster.nodes);
    const failure = this.#addresses.map(({ node }) => this.#startNode(node)).find(Boolean);
    if (failure !== undefined) throw new WorldError(failure);
  }

  protected override *missingAgreement(): Task<string | undefined> {
    const missing = yield* until<string | undefined>((done) => this.#test.askReady(done));
    // As on the disks of the real worlds, the files of the first start have been written back by now.
    if (
      missing === undefined &&
      !this.#isInstalled &&
      diskRulesOf(this.#options.system) !== 'strict'
    ) {
      this.#isInstalled = true;
      for (const host of this.#hosts.values()) host.flushAll();
    }
    return missing;
  }

  connect(spec: ClientSpec): WorldClient {
    const source = spec.id < 0 ? 'setup' : `client ${spec.id}`;
    return this.#test.connect(spec, {
      isOfSetup: spec.id < 0,
      start: (program, events) =>
        new SteppedClient({
          site: this.#site,
          test: this.#testGuest,
          name: `the client program ${++this.#clientPrograms}`,
          program: { ...program, cwd: resolve(this.#options.folder ?? '.') },
          events,
        }),
      print: (line) => this.emit('output', { node: CLIENTS, line, source }),
      problem: (text) => this.emit('problem', text),
    });
  }

  protected override carryOut(injection: Injection, done: Done): void {
    this.#site.hash.value(injection);
    super.carryOut(injection, (error) => this.schedule(0, () => done(error)));
  }

  protected listPrimitives(): Primitives {
    const machineOf = (node: number): Machine => this.#computer(node).machine;
    const ofClients = 'the clients of a test file run in the test itself, and have no faults';
    return {
      'client-pause': ofClients,
      'client-clock': ofClients,
      disconnect: ofClients,
      leave: 'the nodes of a test file cannot leave their cluster',
      ...programPrimitives(this.#site, {
        machineOf,
        hostOf: (node) => this.#host(node),
        start: (node, variant) => this.#startNode(node, variant),
        drain: (node) => this.#modules[node - 1]?.drain(),
        attachBreaks: bySide(this.#site, machineOf, (other) => {
          if (other.name === hostnameOf(CLIENTS)) return 'clients';
          return this.#computers.some(({ machine }) => machine === other) ? 'peers' : undefined;
        }),
        maxDelayMs: MAX_DELAY_MS,
      }),
    };
  }

  protected override usedLinks(): Task<Links> {
    const serving = this.#computers.slice(0, this.#options.plan.cluster.nodes);
    const machines = [...serving.map(({ machine }) => machine).entries()];
    return now(
      machines.flatMap(([from, one]) =>
        machines
          .filter(([to, other]) => to !== from && this.#site.network.hasDialled(one, other))
          .map(([to]) => [from + 1, to + 1] as const),
      ),
    );
  }

  protected override retransmissions(): Task<Retransmissions> {
    return now(this.#site.network.retransmissions());
  }

  protected probeMode(node: number, done: (result: ProbeResult) => void): void {
    this.#test.askMode(node, done);
  }

  #lastLines(node: number): readonly string[] {
    return this.#output
      .lines()
      .filter((line) => line.node === node)
      .slice(-LAST_LINES)
      .map(({ text }) => text);
  }

  *stop(): Task<Remains> {
    yield* until((resume) => {
      this.#afterStop = resume;
    });
    const { network, hosts } = this.#site;
    const blocked = network.outside.list().filter((name) => !hosts.has(name));
    if (blocked.length > 0) this.services.note(blockedNote(blocked, ', and use --world process'));
    const logs = new Map(this.#addresses.map(({ node }) => [node, this.#lastLines(node)]));
    const fileOf = (log: BoundedLog): ServerFiles =>
      new Map([['server.log', new TextEncoder().encode(log.text())]]);
    const files = new Map(Array.from(this.#logs, ([node, log]) => [node, fileOf(log)]));
    return { files, logs, ...this.#fingerprint() };
  }

  #fingerprint(): Fingerprint {
    const { hash, sources, servers, pythons, projectFolder } = this.#site;
    const Python = this.#computers.map(({ machine }) => pythons.get(machine)).find(Boolean);
    const isStepped = this.#hosts.values().some((host) => host.stopInPdb !== undefined);
    const environment = {
      ...versionsOf(sources, servers),
      ...(Python && { Python }),
      ...(isStepped && { [STEPPED_NODES]: 'real programs' }),
      ...(projectFolder && { 'the path or the file names of the project': projectFolder }),
    };
    return { traceHash: hash.hex(), environment };
  }

  #addComputer(node: number, names: Pick<ComputerOptions, 'name' | 'hostname'>): Computer {
    return new Computer(this.#site, {
      ...names,
      disk: diskRulesOf(this.#options.system),
      print: (line) => this.emit('output', { node, line }),
      onExit: ({ isOfProcess, ...exit }) => {
        const output = this.#lastLines(node).slice(-30);
        // The reason of a guest's crash is its error already.
        const isExplained = exit.isCrash && isOfProcess === undefined;
        const why =
          isExplained || output.length === 0
            ? {}
            : exitReason(exit.reason, this.#lastLines(node), 30);
        this.emit('exit', { node, time: this.nowNs(), ...exit, ...why, output });
      },
    });
  }

  #computer(node: number): Computer {
    const computer = this.#computers[node - 1];
    if (computer === undefined) throw new Error(`there is no node ${node}`);
    return computer;
  }

  /** Throws if a command cannot be simulated. With `uses` the commands are known only in the run. */
  checkCommands(): void {
    const { uses, nodes } = this.#options.system;
    if (uses !== undefined || nodes.kind === 'module') return;
    const programs = this.#addresses.map(({ node }) => this.#startsOf(node).first);
    for (const program of programs.filter(isGuestCommand)) launchOf(program);
    const other = programs.find((program) => !isGuestCommand(program));
    const lack = other && whyNoStepper();
    if (other !== undefined && lack !== undefined) throw notSimulated(other, lack);
  }

  #startsOf(node: number): NodeStarts {
    const known = this.#starts.get(node);
    if (known !== undefined) return known;
    const { system, plan, folder } = this.#options;
    const self = this.#addresses[node - 1] as NodeAddress;
    const program = required(programOf(system), 'the program of the nodes');
    const starts = new NodeStarts((start) =>
      withAbsoluteCwd(program(self, this.#addresses, plan.cluster, start), folder),
    );
    this.#starts.set(node, starts);
    return starts;
  }

  #host(node: number): ProgramHost {
    const known = this.#hosts.get(node);
    if (known !== undefined) return known;
    const computer = this.#computer(node);
    const { first } = this.#startsOf(node);
    const isModule = this.#modules.length > 0;
    const host = isModule ? guestHost(this.#site, computer) : hostFor(this.#site, computer, first);
    this.#hosts.set(node, host);
    host.install(first.files);
    return host;
  }

  /** Returns why it failed. */
  #startNode(node: number, variant?: string): string | undefined {
    try {
      const host = this.#host(node);
      if (host.isRunning()) return `node ${node} runs already`;
      const starts = this.#startsOf(node);
      const program = starts.next(variant);
      host.install(program.files);
      const module = this.#modules[node - 1];
      if (module === undefined) host.start({ ...program, files: starts.texts });
      else module.start(program.environment ?? {});
      return undefined;
    } catch (error) {
      return fullMessageOf(error);
    }
  }
}
