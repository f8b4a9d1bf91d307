/** The links that lead to the real servers of one service. Each caller gets a proxy of its own for each address. */

import type { Socket } from 'node:net';
import { RandomStreams } from '../../../base/prng.ts';
import { BreaksByNode } from '../../interfaces/breaks.ts';
import {
  type Address,
  type AddressPair,
  type Orphan,
  plainReading,
  type ReadChunk,
  type Server,
  type ServerKind,
} from '../../interfaces/group.ts';
import type { HostAndPort } from '../../interfaces/node-address.ts';
import { isServerOfService, type Steps } from '../../interfaces/primitives.ts';
import type { Sandbox } from '../../interfaces/sandbox.ts';
import type { UsedServices } from '../../interfaces/used-services.ts';
import { CLIENTS } from '../../interfaces/world.ts';
import { describeMessage, narrateAny } from '../../messages/narrator.ts';
import { acting, observing } from './async-steps.ts';
import { endAtNextProbe } from './keep-alive.ts';
import { type Follower, LinkProxy } from './link-proxy.ts';
import { roundTripMs } from './probes.ts';

const LOOPBACK = '127.0.0.1';
/** Of more messages, the older half is dropped. */
const MESSAGES_MAX = 400_000;
const SILENCE_MS = 500;

export interface LinkOptions {
  readonly services: UsedServices;
  readonly seed: string;
  /** The address at which the system's nodes reach their proxies. */
  readonly host: string;
  readonly sandbox?: Sandbox | undefined;
  /** True if the clients run in the sandbox, and may use the links of their nodes. */
  readonly hasClientPrograms: boolean;
  readonly world: { nowNs(): number };
}

/** What the links have to know about the server behind an address. */
export interface Protocol {
  readonly reader: (() => ReadChunk) | undefined;
  readonly translator: ServerKind['translator'];
  /** How long a connection is idle before the server sends a keep-alive probe. */
  readonly idleMs: number | undefined;
}

interface Route {
  readonly caller: number;
  target: Server;
  readonly proxy: LinkProxy;
  readonly at: HostAndPort;
  readonly idleMs: number | undefined;
}

/** The first connections of the nodes wait for each other. */
interface Gathering {
  readonly arrived: Set<number>;
  readonly limitMs: number;
  timer?: NodeJS.Timeout;
}

const isOfSystem = (node: number): boolean => node !== CLIENTS && !isServerOfService(node);
const keyOf = (from: number, to: number): string => `${from} ${to}`;

/** For a server whose protocol is not known. */
const readAny: ReadChunk = (bytes, isRequest) =>
  plainReading([describeMessage(narrateAny(bytes, isRequest).join())]);

export class ServiceLinks {
  /** The nodes whose links have carried something. */
  readonly users = new Set<number>();
  readonly #name: string;
  readonly #options: LinkOptions;
  readonly #routes: Route[] = [];
  readonly #cuts = new Set<string>();
  readonly #delaysMs = new Map<string, number>();
  readonly #orphans: { readonly target: Socket; readonly follow: Follower | undefined }[] = [];
  readonly #withLocks = new WeakSet<Follower>();
  #gathering: Gathering | undefined;

  constructor(name: string, options: LinkOptions) {
    this.#name = name;
    this.#options = options;
  }

  async add(target: Server, callers: readonly number[], protocol: Protocol): Promise<Address> {
    const routes = new Map<number, Route>();
    for (const caller of callers) routes.set(caller, await this.#open(caller, target, protocol));
    return {
      of: (caller) => (routes.get(caller) as Route).at,
      moveTo: (server) => {
        for (const route of routes.values()) {
          route.target = server;
          route.proxy.retarget(server.host, server.port);
          route.proxy.accept().catch((error: Error) => this.#fail(error));
        }
        this.#update();
      },
    };
  }

  async #open(caller: number, target: Server, protocol: Protocol): Promise<Route> {
    const { reader, translator, idleMs } = protocol;
    const { sandbox, hasClientPrograms } = this.#options;
    const isOfNode = isOfSystem(caller);
    const proxy = new LinkProxy(target.port, {
      host: target.host,
      announces: false,
      translator: translator && (() => translator(this.#pairsOf(caller, target))),
      ...(isOfNode && { follow: (release) => this.#follow(caller, reader?.(), release) }),
    });
    const host = isOfNode ? this.#options.host : LOOPBACK;
    const route = { caller, target, proxy, idleMs, at: { host, port: await proxy.open(host) } };
    this.#routes.push(route);
    if (!isOfNode || hasClientPrograms) await sandbox?.open(route.at);
    return route;
  }

  /** A server reaches itself without a link. */
  #pairsOf(caller: number, server: Server): AddressPair[] {
    const targets = new Map(this.#routes.map(({ target }) => [target.node, target]));
    const seenBy = (viewer: number, other: Server): HostAndPort =>
      this.#routesOf(viewer).find(({ target }) => target.node === other.node)?.at ?? other;
    return Array.from(targets.values(), (other) => ({
      ofServer: seenBy(server.node, other),
      ofCaller: seenBy(caller, other),
    }));
  }

  #fail({ message }: Error): void {
    this.#options.services.fail(this.#name, `its link cannot be opened again: ${message}`);
  }

  /** Records the messages of one connection for the report. */
  #follow(node: number, read: ReadChunk | undefined, release: () => void): Follower {
    const { services } = this.#options;
    const { recorder } = services;
    const followCalls = read && services.follow({ node, service: this.#name, release });
    const nowUs = (): number => this.#nowUs;
    this.#arrives(node);
    const follow: Follower = (direction, chunk) => {
      const isRequest = direction === 'forward';
      const isEnd = typeof chunk === 'string';
      const reading = isEnd ? plainReading([{ text: chunk }]) : (read ?? readAny)(chunk, isRequest);
      const { texts, write, holdsLocks } = reading;
      this.users.add(node);
      this.#withLocks[holdsLocks ? 'add' : 'delete'](follow);
      if (recorder.messages.length > MESSAGES_MAX) recorder.messages.splice(0, MESSAGES_MAX / 2);
      const link = isRequest ? { from: node, to: this.#name } : { from: this.#name, to: node };
      const messages = texts.map((text) => recorder.add(link, text, nowUs(), nowUs() + 1));
      return {
        write,
        fate: isEnd ? undefined : followCalls?.(reading, isRequest),
        passed(): void {
          for (const message of messages) message.arrivedUs = nowUs() + 1;
        },
      };
    };
    return follow;
  }

  get #nowUs(): number {
    return Math.round(this.#options.world.nowNs() / 1000);
  }

  /** Gives each proxy the state of the link to its present target. */
  #update(): void {
    for (const { caller, target, proxy } of this.#routes) {
      const [there, back] = [keyOf(caller, target.node), keyOf(target.node, caller)];
      const isHeld = this.#gathering !== undefined && isOfSystem(caller);
      proxy.delay('forward', this.#delaysMs.get(there) ?? 0);
      proxy.delay('backward', this.#delaysMs.get(back) ?? 0);
      proxy[this.#cuts.has(there) || isHeld ? 'cut' : 'join']('forward');
      proxy[this.#cuts.has(back) ? 'cut' : 'join']('backward');
    }
  }

  steps(): { readonly [Name in 'cut' | 'delay' | 'break']: Steps<Name> } {
    const streams = new RandomStreams(this.#options.seed);
    const open = new BreaksByNode(
      (label) => streams.stream(label),
      (_, caller, breaks) => {
        const ends = this.#routesOf(caller).map(({ proxy }) => proxy.breakConnections(breaks));
        return () => {
          for (const end of ends) end();
        };
      },
    );
    return {
      cut: {
        apply: acting(({ from, to }) => this.#setCut(from, to, true)),
        undo: acting(({ from, to }) => this.#setCut(from, to, false)),
        probe: observing(async ({ probe, from, to }) => {
          const tripMs = await this.#roundTripMs(from, to, SILENCE_MS);
          return { probe, state: tripMs === Infinity ? 'blocked' : 'open' };
        }),
      },
      delay: {
        apply: acting(({ from, to, delayMs }) => {
          this.#delaysMs.set(keyOf(from, to), delayMs);
          this.#update();
        }),
        // The greeting of a server that speaks first takes only one way, so the whole round trip counts as the delay.
        probe: observing(async ({ probe, from, to }) => {
          const limitMs = 2 * ((this.#delaysMs.get(keyOf(from, to)) ?? 0) + SILENCE_MS);
          return { probe, delayMs: Math.ceil(await this.#roundTripMs(from, to, limitMs)) };
        }),
      },
      break: {
        apply: acting((order) => open.set(order.node, order)),
        undo: acting(({ node }) => open.set(node, undefined)),
        probe: ({ node }, done) => done(open.probe(node)),
      },
    };
  }

  #setCut(from: number, to: number, isCut: boolean): void {
    const wasCut = this.#isCutOff(from);
    this.#cuts[isCut ? 'add' : 'delete'](keyOf(from, to));
    if (isOfSystem(from) && this.#isCutOff(from) !== wasCut)
      this.#options.services.recorder.setCut({ from, to: this.#name }, isCut, this.#nowUs);
    this.#update();
  }

  #isCutOff(node: number): boolean {
    return this.#cuts.values().some((key) => key.startsWith(`${node} `));
  }

  /** It is 0 if neither of the two has an address of the other. */
  async #roundTripMs(one: number, other: number, silenceMs: number): Promise<number> {
    const between = (from: number, to: number): Route | undefined =>
      this.#routesOf(from).find(({ target }) => target.node === to);
    const at = (between(one, other) ?? between(other, one))?.at;
    return at === undefined ? 0 : await roundTripMs(at.host, at.port, silenceMs);
  }

  #routesOf(caller: unknown): readonly Route[] {
    return this.#routes.filter((route) => route.caller === caller);
  }

  #proxiesTo(server: number): readonly LinkProxy[] {
    return this.#routes.filter(({ target }) => target.node === server).map(({ proxy }) => proxy);
  }

  refuse(server: number): void {
    for (const proxy of this.#proxiesTo(server)) proxy.refuse();
  }

  async accept(server: number): Promise<void> {
    await Promise.all(this.#proxiesTo(server).map((proxy) => proxy.accept()));
  }

  /** Real processes need different times to load. This holds their first connections, and lets them through together. */
  gather(limitMs: number): () => void {
    this.#gathering = { arrived: new Set(), limitMs };
    this.#update();
    return () => this.#endGathering();
  }

  #arrives(node: number): void {
    const gathering = this.#gathering;
    if (gathering === undefined) return;
    gathering.timer ??= setTimeout(() => this.#endGathering(), gathering.limitMs);
    gathering.arrived.add(node);
    const isLate = ({ caller }: Route): boolean =>
      isOfSystem(caller) && !gathering.arrived.has(caller);
    if (!this.#routes.some(isLate)) this.#endGathering();
  }

  #endGathering(): void {
    clearTimeout(this.#gathering?.timer);
    this.#gathering = undefined;
    this.#update();
  }

  abandon(node: number): void {
    for (const { proxy, idleMs } of this.#routesOf(node)) {
      const left = proxy.abandon();
      for (const { target } of left) endAtNextProbe(target, idleMs);
      this.#orphans.push(...left);
    }
  }

  orphans(): readonly Orphan[] {
    return this.#orphans
      .filter(({ target }) => !target.destroyed)
      .map(({ follow }) => ({ holdsLocks: follow !== undefined && this.#withLocks.has(follow) }));
  }

  close(): void {
    for (const { proxy } of this.#routes) proxy.close();
    this.#endGathering();
  }
}
