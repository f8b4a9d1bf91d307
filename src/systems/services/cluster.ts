/** A database on this host, with its replicas, its standby and its pooler, as one service. A world supplies only the servers, the addresses and the links. */

import { counted } from '../../base/counted.ts';
import {
  now,
  perform,
  race,
  sleep,
  type Task,
  type Timers,
  until,
  untilDone,
} from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { WriteWatch } from '../../harness/interfaces/breaks.ts';
import type { Done } from '../../harness/interfaces/primitives.ts';
import type {
  HostAndPort,
  MovableAddress,
  Replicas,
  ServiceChange,
  ServiceProgram,
} from '../../harness/interfaces/service-program.ts';
import type { ServiceEnd } from '../../harness/interfaces/used-services.ts';
import type { Description, Login, Replication } from './description.ts';
import { StandbyFailover } from './failover.ts';
import { operate, ReplicaSet, type Server } from './replica-set.ts';

/** Where the links of the nodes lead. */
export interface Entrances {
  readonly write: HostAndPort;
  /** Absent without replicas. */
  readonly readOf: ((node: number) => HostAndPort) | undefined;
  /** The first one is at `write` now. A standby may join the list later. */
  readonly servers: readonly Server[];
}

/** The link of a node covers both of its addresses. */
export interface NodeLinks
  extends Pick<ServiceProgram, 'linkOf' | 'users' | 'gather' | 'refuse' | 'orphans'> {
  readAddressOf(node: number): HostAndPort;
  /** New connections to `write` go to this server. */
  moveTo(server: HostAndPort): void;
  /** Ends `refuse`. */
  accept?(done: Done): void;
}

export interface ClusterSite extends Timers {
  /** True if the run has been interrupted. */
  isOver?(): boolean;
  /** Returns when the server serves. */
  addServer(name: string, description: Description): Task<ServiceProgram & Login>;
  /** The address first leads to the first server. */
  addAddress(servers: readonly Server[]): Task<MovableAddress>;
  /** `front` describes the server at `write`. */
  linkNodes(entrances: Entrances, front: Description): Task<NodeLinks>;
}

type Hint = Pick<ServiceEnd, 'text' | 'sinceNs'>;

export interface Cluster extends ServiceProgram, Login, Pick<NodeLinks, 'readAddressOf'> {
  /** It leads to the present primary, without a link or the pooler. */
  readonly direct: HostAndPort;
  /** The fact that most likely explains a violation. */
  hint(): Hint | undefined;
}

const SET_UP_MS = 120_000;
/** The run goes on without a standby that needs longer. */
const STANDBY_MS = 60_000;
const POLL_MS = 200;

const addressOf = ({ host, port }: HostAndPort): HostAndPort => ({ host, port });

export function* startCluster(
  site: ClusterSite,
  name: string,
  description: Description,
): Task<Cluster> {
  const { replication, pooler } = description;
  const first: Server = { ...(yield* site.addServer(name, description)), name };
  const { password } = first;
  function* addOther(suffix: string | number, own: Description): Task<Server> {
    const name = `${first.name}-${suffix}`;
    return { ...(yield* site.addServer(name, { ...own, makePassword: () => password })), name };
  }
  // A replica gets its data from the primary.
  const { prepare: _, keepAliveMs: __, ...empty } = description;
  const servers = [first];
  while (servers.length <= (replication?.replicas ?? 0))
    servers.push(yield* addOther(servers.length + 1, empty));

  const leadNodesTo = (server: HostAndPort): void => {
    if (pooler === undefined) links.moveTo(server);
  };
  const { set, direct, reads, link } = replication?.replicas
    ? yield* replicate(site, replication, servers, leadNodesTo)
    : { set: undefined, direct: first, reads: [], link: undefined };
  const primary = (): Server => set?.primary ?? first;

  let front = description;
  let write: HostAndPort = direct;
  if (pooler !== undefined) {
    front = pooler.describe(addressOf(direct), yield* operate(first, (at) => pooler.loginsOf(at)));
    const server = yield* addOther('pooler', front);
    servers.unshift(server);
    write = server;
  }
  const readOf = (node: number): HostAndPort =>
    addressOf(reads[(node - 1) % reads.length] as HostAndPort);
  const links: NodeLinks = yield* site.linkNodes(
    { write: addressOf(write), readOf: set && readOf, servers },
    front,
  );
  const losses = new Losses(links);
  const accept = (): Task => untilDone((done) => (links.accept ? links.accept(done) : done()));

  let standbys = set;
  function* addStandby(replication: Replication): Task<ReplicaSet> {
    yield* operate(first, async (at) => await replication.allowStandby?.(at));
    const standby = yield* addOther('standby', empty);
    const own = new ReplicaSet(site, replication, [first, standby], {
      primary: { moveTo: leadNodesTo },
      replication: yield* site.addAddress([first, standby]),
      reads: [],
    });
    yield* race(own.setUp(), giveUp(site, STANDBY_MS));
    servers.push(standby);
    return own;
  }
  const failover =
    replication &&
    new StandbyFailover(
      {
        schedule: (delayMs, action) => site.schedule(delayMs, action),
        *standbys() {
          standbys ??= yield* addStandby(replication);
          return standbys;
        },
        leadNodesTo,
        entrance: () => until((done) => links.users(([node = 1]) => done(links.linkOf(node)))),
      },
      replication,
    );

  function* change(order: ServiceChange): Task<string | undefined> {
    try {
      yield* set?.change(order) ?? untilDone((done) => first.change(order, done));
      if (order.action === 'start') yield* accept();
      return undefined;
    } catch (error) {
      return messageOf(error);
    }
  }
  const replicas: Replicas | undefined = set && {
    link,
    *promote(lagMs, nodes, nowNs) {
      const done = yield* set.promote(lagMs, losses.during(nodes, nowNs));
      yield* accept();
      return done;
    },
    rejoin: () => set.rejoin(),
    roles: () => set.roles(),
  };
  return {
    ...addressOf(write),
    password,
    direct: addressOf(direct),
    replicas,
    failover,
    catchUp: () => standbys?.catchUp() ?? now(undefined),
    linkOf: (node) => ({
      ...links.linkOf(node),
      watchWrites: (watch) => losses.watch(node, watch),
    }),
    readAddressOf: (node) => links.readAddressOf(node),
    users: (done) => links.users(done),
    ...(links.gather && { gather: links.gather }),
    change: (order, done) => void perform(change(order), done),
    refuse(): void {
      primary().refuse?.();
      if (pooler === undefined) links.refuse?.();
    },
    whyUnmet: () => primary().whyUnmet?.(),
    isServing: (done) => primary().isServing(done),
    isPaused: (done) => primary().isPaused(done),
    operate: (run, done) => primary().operate?.(run, done),
    orphans: () => [links, ...servers].flatMap((one) => one.orphans?.() ?? []),
    failure: () =>
      servers.length === 1
        ? first.failure()
        : servers.map(failureOf).find((text) => text !== undefined),
    hint: () =>
      losses.hint(name, replication?.remedy) ??
      failover?.hint(name) ??
      (pooler?.hint === undefined ? undefined : { text: pooler.hint }),
  };
}

function failureOf(server: Server): string | undefined {
  const failure = server.failure();
  return failure && `its server ${server.name}: ${failure}`;
}

/** Throws when the replicas have had enough time to start. */
function* giveUp(site: ClusterSite, limitMs: number): Task {
  for (let waitedMs = 0; waitedMs < limitMs && site.isOver?.() !== true; waitedMs += POLL_MS)
    yield* sleep(site, POLL_MS);
  throw new Error('its replicas do not follow the primary. Check its `settings` and its log');
}

interface Replicated {
  readonly set: ReplicaSet;
  readonly direct: HostAndPort;
  readonly reads: readonly HostAndPort[];
  readonly link: Replicas['link'];
}

function* replicate(
  site: ClusterSite,
  replication: Replication,
  servers: readonly Server[],
  leadNodesTo: (server: HostAndPort) => void,
): Task<Replicated> {
  const primary = yield* site.addAddress(servers);
  const link = yield* site.addAddress(servers);
  const reads: MovableAddress[] = [];
  while (reads.length < replication.replicas) reads.push(yield* site.addAddress(servers));
  const moveTo = (server: HostAndPort): void => {
    primary.moveTo(server);
    leadNodesTo(server);
  };
  const addresses = { primary: { moveTo }, replication: link, reads };
  const set = new ReplicaSet(site, replication, servers, addresses);
  yield* race(set.setUp(), giveUp(site, SET_UP_MS));
  return { set, direct: primary, reads, link };
}

/** Counts the writes that a primary acknowledges between losing its replicas and being replaced. */
class Losses {
  readonly #links: NodeLinks;
  /** A link has only one watch, so the watch of the harness runs inside this one. */
  readonly #watches = new Map<number, WriteWatch>();
  #isCounting = false;
  #count = 0;
  /** The start of the first failover that has lost a write. */
  #sinceNs = 0;

  constructor(links: NodeLinks) {
    this.#links = links;
  }

  watch(node: number, watch: WriteWatch): void {
    this.#watches.set(node, watch);
    this.#links.linkOf(node).watchWrites?.((write) => {
      const isReplyLost = watch(write);
      if (this.#isCounting && !isReplyLost && !write.isEmpty) this.#count++;
      return isReplyLost;
    });
  }

  /** Counts until the returned function is called. */
  during(nodes: readonly number[], nowNs: number): () => void {
    if (this.#count === 0) this.#sinceNs = nowNs;
    for (const node of nodes) if (!this.#watches.has(node)) this.watch(node, () => false);
    this.#isCounting = true;
    return () => {
      this.#isCounting = false;
    };
  }

  hint(name: string, remedy: string | undefined): Hint | undefined {
    if (this.#count === 0 || remedy === undefined) return undefined;
    const text = `lost about ${counted(this.#count, 'acknowledged write')} in a failover, because its replication is asynchronous: the promoted replica had not received them. ${remedy}. If you accept such a loss, use --without ${name}-promote`;
    return { text, sinceNs: this.#sinceNs };
  }
}
