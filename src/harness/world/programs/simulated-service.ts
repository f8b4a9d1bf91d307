/** Runs the program or the real server of a service on a simulated machine. The network itself has the faults of its links. */

import { required } from '../../../base/assert.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import type {
  HostAndPort,
  MovableAddress,
  ServiceLink,
  ServiceProgram,
  SteppedProgram,
} from '../../interfaces/service-program.ts';
import type { Machine } from '../simulation/network.ts';
import { SimulatedServiceSite } from '../simulation/service-site.ts';
import { SteppedServer } from '../stepped/stepped-server.ts';
import { Computer } from './computer.ts';
import type { Guest } from './guest.ts';
import { hostFor } from './program-host.ts';
import type { Site } from './site.ts';
import { ask } from './test-process.ts';

const SILENCE_MS = 20;
const PING_MS = 500;
const PREPARE_MS = 600_000;

export class ProgramServiceSite extends SimulatedServiceSite {
  readonly #site: Site;
  readonly #nodes: readonly Machine[];
  readonly #print: (name: string, line: string) => void;
  readonly #keptIn: (() => string) | undefined;
  /** The machines of `addServer`, by their addresses. */
  readonly #servers = new Map<string, Machine>();
  /** It runs the questions to real servers. */
  #operator: Guest | undefined;

  constructor(
    site: Site,
    nodes: readonly Machine[],
    print: (name: string, line: string) => void,
    keptIn?: () => string,
  ) {
    super(site);
    this.#keptIn = keptIn;
    this.#site = site;
    this.#nodes = nodes;
    this.#print = print;
  }

  addProgram(name: string, port: number, programAt: (host: string) => NodeProgram): ServiceProgram {
    let failure: string | undefined;
    let hasServed = false;
    const computer = new Computer(this.#site, {
      name: `the service ${name}`,
      hostname: `${name}-1`,
      print: (line) => this.#print(name, line),
      onExit({ reason }): void {
        failure ??= `it ended: ${reason}`;
      },
    });
    const { machine } = computer;
    const program = programAt(machine.address);
    const host = hostFor(this.#site, computer, program);
    host.install(program.files);
    host.start(program);
    return {
      ...this.#placeOf(machine, port),
      change: (change, done) => {
        const { action } = change;
        if (action === 'power-loss') return host.losePower(done);
        if (action === 'kill') {
          const { graceMs } = change;
          return graceMs === undefined ? host.kill(done) : host.stop(graceMs, done, true);
        }
        if (action !== 'start') host.setPaused(action === 'pause');
        else if (!host.isRunning()) host.start(program);
        this.schedule(0, done);
      },
      isPaused(done): void {
        if (host.isRunning()) host.readClocks(SILENCE_MS, (errors) => done(errors === undefined));
        else done(false);
      },
      isServing: (done) => {
        const isServing = machine.listeners.has(port);
        if (isServing && !hasServed) host.flushAll();
        hasServed ||= isServing;
        this.schedule(0, () => done(isServing));
      },
      hasFiles: () => host.hasFiles(),
      failure: () => failure,
    };
  }

  addServer(name: string, program: SteppedProgram): ServiceProgram {
    const site = this.#site;
    const machine = this.plugIn(name, {
      narrator() {
        const read = program.reader();
        return (...chunk) => read(...chunk).texts;
      },
    });
    const print = (line: string): void => this.#print(name, line);
    const server = new SteppedServer({ site, name, machine, program, print, keptIn: this.#keptIn });
    this.#servers.set(machine.address, machine);
    machine.latencyUs = site.databaseLatencyUs;
    site.servers.add(server.version);
    const dataVersion = program.dataVersion?.();
    if (dataVersion !== undefined) site.servers.add(dataVersion);
    const own = { name: 'the operator', hostname: 'operator', print, onExit(): void {} };
    this.#operator ??= new Computer(site, own).startResident();
    const operator = this.#operator;
    const at = { host: machine.address, port: program.port };
    const ping = (): unknown => program.ping?.(at);
    let isPrepared = false;
    // A schema may have thousands of statements, and its speed is not tested.
    const setPreparing = (isPreparing: boolean): void => {
      machine.latencyUs = isPreparing ? [0, 0] : site.databaseLatencyUs;
      server.setPreparing(isPreparing);
    };
    const prepare = (done: (isServing: boolean) => void): void => {
      setPreparing(true);
      // A migration may store random values. They change the run only if the tested code reads them.
      const forgetLoading = dataVersion === undefined ? undefined : site.hash.mark();
      ask(
        operator,
        PREPARE_MS,
        () => program.prepare?.(at),
        (answer) => {
          isPrepared = true;
          setPreparing(false);
          forgetLoading?.();
          server.disk.flushAll();
          if ('error' in answer) server.failure ??= messageOf(answer.error);
          done(server.failure === undefined);
        },
      );
    };
    return {
      ...this.#placeOf(machine, program.port),
      change: (change, done) => server.change(change, done),
      refuse: () => server.refuse(),
      // A server that is down or busy starting answers at once, with an error.
      isPaused: (done) =>
        ask(
          operator,
          PING_MS,
          () => Promise.allSettled([ping()]),
          (answer) => done('error' in answer),
        ),
      isServing: (done) =>
        ask(operator, PING_MS, ping, (answer) => {
          if ('error' in answer || isPrepared) done('value' in answer);
          else prepare(done);
        }),
      operate: (command, done) => ask(operator, PREPARE_MS, () => command(at), done),
      failure: () => server.failure,
      orphans: () => server.orphans(),
    };
  }

  addAddress(servers: readonly ServiceProgram[]): MovableAddress {
    const { network } = this.#site;
    const machines = servers.map((server) => this.#machineOf(server));
    const [first] = servers as [ServiceProgram];
    const host = this.newAddress();
    let target = this.#machineOf(first);
    const othersThan = (one: Machine): Machine[] => machines.filter((other) => other !== one);
    const links = machines.map((one) => this.#link(one, othersThan(one)));
    network.route(host, target);
    return {
      host,
      port: first.port,
      moveTo: (server) => {
        target = this.#machineOf(server);
        network.route(host, target);
      },
      setCut(isCut): void {
        for (const link of links) link.setCut(isCut);
      },
      setDelay(delayMs): void {
        for (const link of links) link.setDelay(delayMs);
      },
      roundTrip: (silenceMs, done) =>
        this.#link(target, othersThan(target)).roundTrip(silenceMs, done),
    };
  }

  linksTo(servers: readonly ServiceProgram[]): Pick<ServiceProgram, 'linkOf' | 'users'> {
    const machines = servers.map((server) => this.#machineOf(server));
    const [first] = servers as [ServiceProgram];
    return this.#placeOf(this.#machineOf(first), first.port, machines);
  }

  #machineOf({ host }: HostAndPort): Machine {
    return required(this.#servers.get(host), 'the machine of a server');
  }

  /** The links lead to all of `machines`. */
  #placeOf(
    machine: Machine,
    port: number,
    machines: readonly Machine[] = [machine],
  ): Pick<ServiceProgram, 'host' | 'port' | 'linkOf' | 'users'> {
    const { network } = this.#site;
    const at = { host: machine.address, port };
    const isUser = (node: Machine): boolean => machines.some((to) => network.hasDialled(node, to));
    return {
      ...at,
      linkOf: (node) => ({ ...at, ...this.#link(this.#nodes[node - 1] as Machine, machines) }),
      users: (done) => done(this.#nodes.flatMap((one, index) => (isUser(one) ? index + 1 : []))),
    };
  }

  #link(node: Machine, services: readonly Machine[]): ServiceLink {
    const { network, queue } = this.#site;
    const ways = (): (readonly [string, string])[] =>
      services.flatMap(({ name }) => [[node.name, name] as const, [name, node.name] as const]);
    return {
      setCut(isCut): void {
        for (const [from, to] of ways()) network[isCut ? 'cut' : 'join'](from, to);
      },
      setDelay(delayMs): void {
        for (const [from, to] of ways()) network.delay(from, to, delayMs * 1000);
      },
      breakConnections: (breaks) =>
        network.breakConnections(node, (other) => services.includes(other), breaks),
      watchWrites(watch): void {
        for (const service of services) network.watchWrites(node, service, watch);
      },
      roundTrip(silenceMs, done): void {
        const service = services[0] as Machine;
        const [sentUs, limitUs] = [queue.nowUs, silenceMs * 500];
        network.ping(node, service, limitUs, (isThere) =>
          network.ping(service, node, limitUs, (isBack) =>
            done(isThere && isBack ? (queue.nowUs - sentUs) / 1000 : Infinity),
          ),
        );
      },
    };
  }
}
