/** The services of one run, each with its group of servers. */

import { required } from '../../base/assert.ts';
import { sleep, type Task, type Timers } from '../../base/task.ts';
import { isBug } from '../../base/thrown.ts';
import { MessageRecorder } from '../messages/message-trace.ts';
import { BoundedLog } from '../output/bounded-log.ts';
import { allEnded } from '../support/all-ended.ts';
import { fullMessageOf } from '../support/harness-error.ts';
import type { Group, OpenGroup } from './group.ts';
import type { NodeAddress } from './node-address.ts';
import { FIRST_SERVER } from './primitives.ts';
import type {
  NodeControls,
  NodeWrite,
  Queries,
  RunningService,
  ServiceEnd,
  ServiceSite,
} from './running-service.ts';
import { type CallObserver, type FollowCalls, followCalls, type Line } from './service-calls.ts';
import { WorldError } from './world-error.ts';

export interface ServiceStarter<Access = unknown, Controls = unknown> {
  /** Returns when the service serves. */
  start(site: ServiceSite): Task<RunningService<Access, Controls>>;
}

/** It returns true if the node is about to be killed, so that the reply has to be lost. */
type NodeWriteWatch = (write: NodeWrite) => boolean;

const POLL_MS = 50;

export class UsedServices {
  /** The messages between real nodes and their services. */
  readonly recorder = new MessageRecorder();
  /** While it is set, it decides what happens to each call of a node. */
  observer: CallObserver | undefined;
  /** The nodes that take requests. */
  serving: readonly NodeAddress[] = [];
  readonly #groups = new Map<string, Group>();
  readonly #running = new Map<string, RunningService>();
  /** In the order of their ids. */
  readonly #servers: { readonly service: string; readonly name: string }[] = [];
  readonly #failures = new Map<string, string>();
  readonly #logs = new Map<string, BoundedLog>();
  readonly #watches: NodeWriteWatch[] = [];
  readonly #listeners: ((write: NodeWrite) => void)[] = [];
  readonly #notes = new Set<string>();
  #lastEnds: readonly ServiceEnd[] | undefined;

  /** Starts the services one after the other. Throws a WorldError if one does not start. */
  *start(
    uses: Readonly<Record<string, ServiceStarter>>,
    world: NodeControls,
    nodes: readonly number[],
    makeGroup: (name: string) => OpenGroup,
  ): Task {
    for (const [name, service] of Object.entries(uses)) {
      const group = makeGroup(name);
      this.#groups.set(name, group);
      try {
        this.#running.set(name, yield* service.start(this.#siteOf(name, group, world, nodes)));
      } catch (cause) {
        const why = isBug(cause) ? cause.stack : fullMessageOf(cause);
        throw new WorldError(`the service ${name} did not start: ${why}`, { cause });
      }
    }
  }

  #siteOf(
    name: string,
    group: OpenGroup,
    world: NodeControls,
    nodes: readonly number[],
  ): ServiceSite {
    return {
      name,
      nodes,
      world,
      group,
      serving: () => this.serving,
      note: (text) => this.observer?.noted(text),
      awaitServer: (server) => this.awaitServer(server, world),
      fail: (why) => this.fail(name, why),
      requireAlive: () => this.#requireAlive(name),
      onWrite: (listener) => {
        this.#listeners.push((write) => write.service === name && listener(write));
      },
    };
  }

  /** Adds a service that something else has started. */
  adopt(name: string, service: RunningService, group: Group): void {
    this.#groups.set(name, group);
    this.#running.set(name, service);
  }

  /** Returns the id of a new server. */
  addServer(service: string, name: string): number {
    return FIRST_SERVER + this.#servers.push({ service, name }) - 1;
  }

  /** Undefined for a node of the system. */
  nameOf(node: number): string | undefined {
    return this.#servers[node - FIRST_SERVER]?.name;
  }

  /** The group at which an injection or a probe acts, or undefined if that is among the system's nodes and clients. */
  groupAt(place: object): Group | undefined {
    const { node = 0, from = 0, to = 0 } = place as Readonly<Record<string, number | undefined>>;
    const server = this.#servers[Math.max(node, from, to) - FIRST_SERVER];
    return server && this.#groups.get(server.service);
  }

  /** Returns when a server serves. Throws if its service fails first. */
  *awaitServer(server: number, timers: Timers): Task {
    const { service } = required(this.#servers[server - FIRST_SERVER], `the server ${server}`);
    while (!(yield* this.groupOf(service).serves(server))) {
      this.#requireAlive(service);
      yield* sleep(timers, POLL_MS);
    }
  }

  #requireAlive(name: string): void {
    const failure = this.#failures.get(name);
    if (failure !== undefined) throw new Error(failure);
  }

  get(name: string): RunningService {
    return required(this.#running.get(name), `the service ${name}`);
  }

  groupOf(name: string): Group {
    return required(this.#groups.get(name), `the group of the service ${name}`);
  }

  get isEmpty(): boolean {
    return this.#running.size === 0;
  }

  get all(): ReadonlyMap<string, RunningService> {
    return this.#running;
  }

  /** The services that take the text of a query, by their names. */
  queries(): Map<string, Queries> {
    return new Map(
      [...this.#running].flatMap(([name, { queries }]) => (queries ? [[name, queries]] : [])),
    );
  }

  /** Adds the node's access to each service. */
  addTo(address: NodeAddress): NodeAddress {
    if (this.#running.size === 0) return address;
    const entries = [...this.#running].map(([name, one]) => [name, one.accessOf(address.node)]);
    return { ...address, uses: Object.fromEntries(entries) };
  }

  /** The watch sees each write to a service whose protocol is known, just before its reply reaches the node. */
  watchWrites(watch: NodeWriteWatch): void {
    this.#watches.push(watch);
  }

  /** The links of a group call it for each connection of a node. */
  follow(line: Line): FollowCalls {
    const { node, service } = line;
    const follow = followCalls(line, () => this.observer);
    return (reading, isRequest) => {
      const fate = follow(reading, isRequest);
      if (fate !== undefined || !reading.write) return fate;
      return this.#takesWrite({ ...reading.write, node, service }) ? 'silence' : undefined;
    };
  }

  /** Removes the observer. Real nodes may not show their calls to a later observer. */
  *endObservation(): Task {
    this.observer = undefined;
    for (const group of this.#groups.values())
      if (group.stopFollowing !== undefined) yield* group.stopFollowing();
  }

  #takesWrite(write: NodeWrite): boolean {
    if (this.#watches.map((watch) => watch(write)).includes(true)) return true;
    for (const listener of this.#listeners) listener(write);
    return false;
  }

  abandon(node: number): void {
    for (const group of this.#groups.values()) group.abandon?.(node);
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

  /** Adds a sentence to any verdict, about services that are not part of the test. */
  note(text: string): void {
    this.#notes.add(text);
  }

  /** Records why a service has failed by itself. The run then proves nothing. */
  fail(name: string, why: string): void {
    if (!this.#failures.has(name)) this.#failures.set(name, why);
  }

  /** A server has exited without a fault. `output` has its last lines. */
  serverExited(server: number, how: string, output: readonly string[]): void {
    const { service, name } = required(this.#servers[server - FIRST_SERVER], 'the server');
    const isAlone = this.#servers.filter((one) => one.service === service).length === 1;
    const who = isAlone ? 'it' : `its server ${name}`;
    this.fail(service, [`${who} ended with ${how}`, ...output].join('\n    '));
  }

  /** The services that have ended by themselves, and the notes of the others. */
  ends(): readonly ServiceEnd[] {
    const notes = Array.from(this.#notes, (text): ServiceEnd => ({ state: 'obstacle', text }));
    return [...(this.#lastEnds ?? this.#ownEnds()), ...notes];
  }

  #ownEnds(): readonly ServiceEnd[] {
    return [...this.#running].flatMap(([name, service]): ServiceEnd[] => {
      const failure = this.#failures.get(name);
      if (failure !== undefined)
        return [{ state: 'failed', text: `the service ${name} failed: ${failure}` }];
      const ends = service.notes?.() ?? [];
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
    const all = new Set([...this.#running.values(), ...this.#groups.values()]);
    await allEnded(Array.from(all, async (one) => await one.stop?.()));
  }
}
