/** Runs the Node program of a service on a simulated machine. The network itself has the faults of its links. */

import type { NodeProgram } from '../../interfaces/node-program.ts';
import type { ServiceLink, ServiceProgram } from '../../interfaces/service-program.ts';
import type { Machine } from '../simulation/network.ts';
import { SimulatedServiceSite } from '../simulation/service-site.ts';
import { launchOf } from './command.ts';
import { Computer } from './computer.ts';
import type { Site } from './site.ts';

export class ProgramServiceSite extends SimulatedServiceSite {
  readonly #site: Site;
  readonly #machineOf: (node: number) => Machine;
  readonly #print: (line: string) => void;

  constructor(site: Site, machineOf: (node: number) => Machine, print: (line: string) => void) {
    super(site);
    this.#site = site;
    this.#machineOf = machineOf;
    this.#print = print;
  }

  addProgram(name: string, port: number, programAt: (host: string) => NodeProgram): ServiceProgram {
    let failure: string | undefined;
    let [isUsed, hasServed] = [false, false];
    const computer = new Computer(this.#site, {
      name: `the service ${name}`,
      hostname: `${name}-1`,
      print: (line) => this.#print(`${name}: ${line}`),
      onExit({ reason }): void {
        failure ??= `it ended: ${reason}`;
      },
    });
    const { machine } = computer;
    const program = programAt(machine.address);
    const launch = launchOf(program);
    computer.install(program.files);
    computer.start(launch);
    return {
      host: machine.address,
      port,
      linkOf: (node) => this.#link(this.#machineOf(node), machine, port),
      isUsed: () => isUsed,
      change: (action, done) => {
        if (action !== 'start') return computer[action === 'kill' ? 'kill' : 'losePower'](done);
        if (computer.guest === undefined) computer.start(launch);
        this.schedule(0, done);
      },
      isServing: (done) => {
        const isServing = machine.listeners.has(port);
        if (isServing && !hasServed) computer.files.flushAll();
        hasServed ||= isServing;
        machine.onSent = () => {
          isUsed = true;
        };
        this.schedule(0, () => done(isServing));
      },
      failure: () => failure,
    };
  }

  #link(node: Machine, service: Machine, port: number): ServiceLink {
    const { network, queue } = this.#site;
    const ways = [
      [node.name, service.name],
      [service.name, node.name],
    ] as const;
    return {
      host: service.address,
      port,
      setCut(isCut): void {
        for (const [from, to] of ways) network[isCut ? 'cut' : 'join'](from, to);
      },
      setDelay(delayMs): void {
        for (const [from, to] of ways) network.delay(from, to, delayMs * 1000);
      },
      breakConnections: (breaks) =>
        network.breakConnections(node, (other) => other === service, breaks),
      roundTrip(silenceMs, done): void {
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
