/** The services of one run that its nodes depend on, and how a world starts them. */

import type { Core } from '../../base/core.ts';
import type { CommandAnswer, ServerEffect, ServerEvent } from '../../base/server-core.ts';
import { messageOf } from '../../base/thrown.ts';
import { MessageRecorder } from '../messages/message-trace.ts';
import type { Narration } from '../messages/narrator.ts';
import { BoundedLog } from '../output/bounded-log.ts';
import type { ClusterSpec } from '../plan/plan.ts';
import { allEnded } from '../support/all-ended.ts';
import { fullMessageOf } from '../support/harness-error.ts';
import type { QueryResult } from './invariant.ts';
import type { NodeAddress } from './node-address.ts';
import type { NodeProgram } from './node-program.ts';
import type { Sandbox } from './sandbox.ts';
import type { MovableAddress, ServiceProgram, SteppedProgram } from './service-program.ts';

/**
 * A service has ended by itself. While it is `restarting` by a policy of its own, it does not serve. Three states are no ends: an
 * `obstacle` may explain why nodes are stuck, a `hint` may explain a violation, and a `premise` is something on which a pass rests.
 */
export interface ServiceEnd {
  readonly state: 'failed' | 'restarting' | 'restarted' | 'obstacle' | 'hint' | 'premise';
  readonly text: string;
  /** A hint explains no finding from before this time. */
  readonly sinceNs?: number;
}

export type QueryAnswer = { readonly value: QueryResult } | { readonly error: unknown };

export interface RunningService<Access = unknown> {
  /** Plain data for the program of one node. */
  accessOf(node: number): Access;
  /** Why the service has failed by itself. The run then proves nothing. */
  failure(): string | undefined;
  restarts?(): ServiceEnd | undefined;
  notes?(): readonly ServiceEnd[];
  /** Present if it is one program that the harness has started, as opposed to an ensemble or a part of a Compose project. */
  readonly program?: ServiceProgram;
  /** Present if it takes SQL. The query runs on a direct connection, which no fault of a link affects. */
  query?(sql: string, done: (answer: QueryAnswer) => void): void;
  /** A real node loses its power, so it will not close its connections. */
  abandon?(node: number): void;
  /** Called before the nodes are killed at the end of the run. Later ends of the service do not count. */
  leave?(): Promise<void>;
  stop?(): Promise<void>;
}

/** A simulated machine with a disk, which runs one core at a time. */
export interface ServiceMachine {
  readonly host: string;
  /** Does nothing while a core runs. */
  start(core: Core<ServerEvent, ServerEffect>): void;
  kill(): void;
  ask(command: string, argument: string, done: (answer: CommandAnswer) => void): void;
}

/** The part of a simulation in which services run. */
export interface ServiceSite {
  /** `onExit` is called if a core ends by itself. */
  addMachine(name: string, onExit: (reason: string) => void, narration?: Narration): ServiceMachine;
  /** Present where the nodes are Node programs. */
  addProgram?(name: string, port: number, programAt: (host: string) => NodeProgram): ServiceProgram;
  /** Present in the same sites. It throws if this host cannot run the server. */
  addServer?(name: string, program: SteppedProgram): ServiceProgram;
  /** Present in the same sites. The address first leads to the first of these results of `addServer`. */
  addAddress?(servers: readonly ServiceProgram[]): MovableAddress;
  /** Present in the same sites. The link of a node covers all these results of `addServer`, and has the address of the first. */
  linksTo?(servers: readonly ServiceProgram[]): Pick<ServiceProgram, 'linkOf' | 'users'>;
  schedule(delayMs: number, action: () => void): void;
  /** The answer is empty if the connection was refused or closed, and undefined if it stayed silent. */
  askText(
    at: { readonly host: string; readonly port: number },
    text: string,
    timeoutMs: number,
    done: (answer: string | undefined) => void,
  ): void;
}

/** Runs a callback in the event loop of a simulated script, where its promises go on. */
export type Resume = (callback: () => void) => void;

export interface SimulatedService<Access = unknown, Controls = unknown>
  extends RunningService<Access> {
  isServing(done: (isServing: boolean) => void): void;
  /** Its functions for a script of `simulate`. */
  controls(resume: Resume): Controls;
}

/** The run for which a real service starts. */
export interface ServiceRun {
  /** Its key in `uses`. */
  readonly name: string;
  readonly seed: string;
  readonly cluster: ClusterSpec;
  /** The report shows these messages, and the printed lines. */
  readonly recorder: MessageRecorder;
  print(line: string, name?: string): void;
  /** When the service stops, it leaves its data below this folder. */
  readonly keptIn?: string | undefined;
  readonly sandbox?: Sandbox | undefined;
  /** Adds a sentence about blocked or possible connections to the verdict. */
  readonly noteNetwork?: (text: string) => void;
  nowUs(): number;
  isOver(): boolean;
}

export interface ServiceStarter<Access = unknown, Controls = unknown> {
  /** Resolves when the service serves. `host`: an address of the harness that all nodes reach. */
  start(host: string, nodes: number, run?: ServiceRun): Promise<RunningService<Access>>;
  /** Starts it as pure cores. `name` is for its machines. */
  simulate(site: ServiceSite, name: string): SimulatedService<Access, Controls>;
}

type Starters = Readonly<Record<string, ServiceStarter>> | undefined;

const POLL_MS = 100;
const MAX_POLLS = 600;

export class UsedServices {
  readonly #running = new Map<string, RunningService>();

  /** The messages between real nodes and their services. */
  readonly recorder = new MessageRecorder();
  readonly #logs = new Map<string, BoundedLog>();
  #print: ServiceRun['print'] | undefined;
  #keptIn: string | undefined;
  #lastEnds: readonly ServiceEnd[] | undefined;
  readonly #notes = new Set<string>();

  async start(
    uses: Starters,
    host: string,
    nodes: number,
    run?: Omit<ServiceRun, 'name' | 'recorder'>,
  ): Promise<void> {
    const { recorder } = this;
    this.#print = run?.print;
    this.#keptIn = run?.keptIn;
    for (let node = 1; node <= nodes; node++) recorder.nodeNames.push(`node ${node}`);
    for (const [name, service] of Object.entries(uses ?? {})) {
      try {
        const print = this.#printerOf(name);
        this.#running.set(
          name,
          await service.start(host, nodes, run && { ...run, name, recorder, print }),
        );
      } catch (cause) {
        throw new Error(`the service ${name} did not start: ${messageOf(cause)}`, { cause });
      }
    }
  }

  /** Adds a service that something else has started. */
  adopt<Service extends RunningService>(
    name: string,
    make: (print: ServiceRun['print'], keptIn: string | undefined) => Service,
  ): Service {
    const service = make(this.#printerOf(name), this.#keptIn);
    this.#running.set(name, service);
    return service;
  }

  #printerOf(name: string): ServiceRun['print'] {
    return (line) => {
      this.#print?.(line, name);
      this.log(name, line);
    };
  }

  log(name: string, line: string): void {
    const log = this.#logs.get(name) ?? new BoundedLog();
    this.#logs.set(name, log);
    log.add(line);
  }

  /** The output of each service. */
  get logs(): ReadonlyMap<string, string> {
    return new Map(Array.from(this.#logs, ([name, log]) => [name, log.text()]));
  }

  get isEmpty(): boolean {
    return this.#running.size === 0;
  }

  /** Starts all services at once, and calls back when they serve. Without services it calls back before it returns. */
  simulate(uses: Starters, site: ServiceSite, done: (error?: string) => void): void {
    const waiting: (readonly [string, SimulatedService])[] = [];
    for (const [name, service] of Object.entries(uses ?? {})) {
      try {
        const running = service.simulate(site, name);
        this.#running.set(name, running);
        waiting.push([name, running]);
      } catch (error) {
        site.schedule(0, () => done(`the service ${name} did not start: ${fullMessageOf(error)}`));
        return;
      }
    }
    const look = (index: number, polls: number): void => {
      const [name, service] = waiting[index] ?? [];
      if (service === undefined) done();
      else if (polls > MAX_POLLS || service.failure() !== undefined)
        done(this.failure() ?? `the service ${name} does not serve`);
      else {
        service.isServing((isServing) =>
          site.schedule(POLL_MS, () => look(isServing ? index + 1 : index, polls + 1)),
        );
      }
    };
    look(0, 0);
  }

  get(name: string): RunningService | undefined {
    return this.#running.get(name);
  }

  programs(): ServiceProgram[] {
    return [...this.#running.values()].flatMap(({ program }) => program ?? []);
  }

  /** The services that take SQL, by their names. */
  queries(): Map<string, NonNullable<RunningService['query']>> {
    return new Map(
      [...this.#running].flatMap(([name, { query }]) => (query ? [[name, query]] : [])),
    );
  }

  /** Adds the node's access to each service. */
  addTo(address: NodeAddress): NodeAddress {
    if (this.#running.size === 0) return address;
    const entries = [...this.#running].map(([name, one]) => [name, one.accessOf(address.node)]);
    return { ...address, uses: Object.fromEntries(entries) };
  }

  abandon(node: number): void {
    for (const service of this.#running.values()) service.abandon?.(node);
  }

  /** Adds a sentence to any verdict, about services that are not part of the test. */
  note(text: string): void {
    this.#notes.add(text);
  }

  /** The services that have ended by themselves, and the notes of the others. */
  ends(): readonly ServiceEnd[] {
    const notes = Array.from(this.#notes, (text): ServiceEnd => ({ state: 'obstacle', text }));
    return [...(this.#lastEnds ?? this.#ownEnds()), ...notes];
  }

  #ownEnds(): readonly ServiceEnd[] {
    return [...this.#running].flatMap(([name, service]): ServiceEnd[] => {
      const failure = service.failure();
      if (failure !== undefined)
        return [{ state: 'failed', text: `the service ${name} failed: ${failure}` }];
      const ends = [service.restarts?.() ?? [], service.notes?.() ?? []].flat();
      return ends.map((end) => ({ ...end, text: `the service ${name} ${end.text}` }));
    });
  }

  failure(): string | undefined {
    return this.ends().find(({ state }) => state === 'failed')?.text;
  }

  /** Call it before the nodes are killed at the end of the run, because a service may end with them. */
  async leave(): Promise<void> {
    await allEnded(Array.from(this.#running.values(), async (service) => await service.leave?.()));
    this.#lastEnds ??= this.#ownEnds();
  }

  async stop(): Promise<void> {
    await allEnded(Array.from(this.#running.values(), async (service) => await service.stop?.()));
  }
}
