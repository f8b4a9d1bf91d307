/** The links from real nodes to one address of a service. Each node gets a proxy. */

import type { Socket } from 'node:net';
import { messageOf } from '../../base/thrown.ts';
import type { Done } from '../../harness/interfaces/primitives.ts';
import type { HostAndPort, Orphan, ServiceLink } from '../../harness/interfaces/service-program.ts';
import type { ServiceRun } from '../../harness/interfaces/used-services.ts';
import { type Follower, LinkProxy } from '../../harness/world/real/link-proxy.ts';
import { roundTripMs } from '../../harness/world/real/probes.ts';
import { type Protocol, readerOf, type ServiceDescription } from './description.ts';
import { Gathering } from './gathering.ts';
import { endAtNextProbe } from './keep-alive.ts';

/** Of more messages, the older half is dropped. */
const MESSAGES_MAX = 400_000;
export const DIRECTIONS = ['forward', 'backward'] as const;

interface Options {
  /** The address at which the nodes reach their proxies. */
  readonly host: string;
  readonly run: ServiceRun;
  readonly description: Pick<ServiceDescription, 'protocol'>;
  /** How long a connection is idle before the server sends a keep-alive probe. */
  readonly idleMs: number | undefined;
}

export class RealLinks {
  /** The nodes whose links have carried something. */
  readonly users = new Set<number>();
  readonly #options: Options;
  readonly #proxies: LinkProxy[] = [];
  readonly #links: (ServiceLink & HostAndPort)[] = [];
  readonly #orphans: { readonly target: Socket; readonly follow: Follower | undefined }[] = [];
  readonly #withLocks = new WeakSet<Follower>();
  #gathering: Gathering | undefined;

  static async open(targetOf: (node: number) => HostAndPort, options: Options): Promise<RealLinks> {
    const links = new RealLinks(options);
    try {
      for (let node = 1; node <= options.run.cluster.nodes; node++)
        await links.#add(node, targetOf(node));
    } catch (error) {
      links.close();
      throw error;
    }
    return links;
  }

  private constructor(options: Options) {
    this.#options = options;
  }

  async #add(node: number, target: HostAndPort): Promise<void> {
    const { host, run, description } = this.#options;
    const follow = (): Follower => {
      this.#gathering?.connects(node);
      const own = follower(description.protocol, node, run, (holdsLocks) => {
        this.users.add(node);
        this.#withLocks[holdsLocks ? 'add' : 'delete'](own);
      });
      return own;
    };
    const proxy = new LinkProxy(target.port, { host: target.host, announces: false, follow });
    this.#proxies.push(proxy);
    this.#links.push(linkThrough(proxy, { host, port: await proxy.open(host) }, node, run));
  }

  linkOf(node: number): ServiceLink & HostAndPort {
    return this.#links[node - 1] as ServiceLink & HostAndPort;
  }

  moveTo({ host, port }: HostAndPort): void {
    for (const proxy of this.#proxies) proxy.retarget(host, port);
  }

  gather(limitMs: number): () => void {
    const gathering = new Gathering(this.#proxies, limitMs);
    this.#gathering = gathering;
    return () => gathering.end();
  }

  refuse(): void {
    for (const proxy of this.#proxies) proxy.refuse();
  }

  accept(done: Done): void {
    Promise.all(this.#proxies.map((proxy) => proxy.accept())).then(
      () => done(),
      (cause: unknown) => done(messageOf(cause)),
    );
  }

  abandon(node: number): void {
    const left = this.#proxies[node - 1]?.abandon() ?? [];
    for (const { target } of left) endAtNextProbe(target, this.#options.idleMs);
    this.#orphans.push(...left);
  }

  orphans(): readonly Orphan[] {
    return this.#orphans
      .filter(({ target }) => !target.destroyed)
      .map(({ follow }) => ({ holdsLocks: follow !== undefined && this.#withLocks.has(follow) }));
  }

  close(): void {
    for (const proxy of this.#proxies) proxy.close();
    this.#gathering?.end();
  }
}

function linkThrough(
  proxy: LinkProxy,
  at: HostAndPort,
  node: number,
  run: ServiceRun,
): ServiceLink & HostAndPort {
  return {
    ...at,
    setCut(isCut): void {
      run.recorder.setCut({ from: node, to: run.name }, isCut, run.nowUs());
      for (const direction of DIRECTIONS) proxy[isCut ? 'cut' : 'join'](direction);
    },
    setDelay(delayMs): void {
      for (const direction of DIRECTIONS) proxy.delay(direction, delayMs);
    },
    breakConnections: (breaks) => proxy.breakConnections(breaks),
    watchWrites: (watch) => proxy.watchWrites(watch),
    roundTrip: (silenceMs, done) => void roundTripMs(at.host, at.port, silenceMs).then(done),
  };
}

/** Records the messages of one connection for the report. */
export function follower(
  protocol: Protocol | undefined,
  node: number,
  { name, recorder, nowUs }: ServiceRun,
  onData: (holdsLocks: boolean) => void,
): Follower {
  const read = readerOf(protocol);
  return (direction, chunk) => {
    const isRequest = direction === 'forward';
    const { texts, write, holdsLocks } =
      typeof chunk === 'string'
        ? { texts: [{ text: chunk }], write: false as const, holdsLocks: false }
        : read(chunk, isRequest);
    onData(holdsLocks);
    if (recorder.messages.length > MESSAGES_MAX) recorder.messages.splice(0, MESSAGES_MAX / 2);
    const link = isRequest ? { from: node, to: name } : { from: name, to: node };
    const messages = texts.map((text) => recorder.add(link, text, nowUs(), nowUs() + 1));
    return {
      write,
      passed(): void {
        for (const message of messages) message.arrivedUs = nowUs() + 1;
      },
    };
  };
}
