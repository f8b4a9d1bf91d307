/** A service in one run: its servers with their replicas, its standby and its pooler, and the addresses that lead to them. */

import { counted } from '../../base/counted.ts';
import type { Task } from '../../base/task.ts';
import type { Address, Server as GroupServer } from '../../harness/interfaces/group.ts';
import type { HostAndPort } from '../../harness/interfaces/node-address.ts';
import { idsUpTo } from '../../harness/interfaces/processes.ts';
import { connectingWith, resultOf } from '../../harness/interfaces/query-results.ts';
import type {
  Resume,
  RunningService,
  ServerRoles,
  ServiceEnd,
  ServiceSite,
} from '../../harness/interfaces/running-service.ts';
import { CLIENTS } from '../../harness/interfaces/world.ts';
import type { ServiceAccess } from './access.ts';
import { controlsOf, type SimulatedServer } from './controls.ts';
import { type Description, type Login, loginAt, type Replication, urlOf } from './description.ts';
import { ElectedRoles } from './elected.ts';
import { StandbyFailover } from './failover.ts';
import { ReplicaSet } from './replica-set.ts';
import { restartServer, type Server, startServers, within } from './servers.ts';

const SET_UP_MS = 120_000;
/** The run goes on without a standby that needs longer. */
const STANDBY_MS = 60_000;
const NOT_FOLLOWING = 'its replicas do not follow the primary. Check its `settings` and its log';

const idsOf = (servers: readonly Server[]): number[] => servers.map(({ node }) => node);

export class Cluster implements RunningService<ServiceAccess, SimulatedServer> {
  readonly servers: ServerRoles;
  readonly queries: RunningService['queries'];
  readonly connect: RunningService['connect'];
  readonly queryObject: RunningService['queryObject'];
  readonly meaningOf: RunningService['meaningOf'];
  /** Present if Umpire can start a standby for it. */
  readonly failover: StandbyFailover | undefined;
  readonly elected: ElectedRoles;
  readonly #site: ServiceSite;
  readonly #description: Description;
  readonly #password: string | undefined;
  /** The servers that hold the data. */
  readonly #peers: Server[];
  #pooler: Server | undefined;
  /** Its replicas, or else its standby once a failover has needed one. */
  #set: ReplicaSet | undefined;
  /** It leads to the present primary, without a link or the pooler. */
  #direct: HostAndPort;
  /** The nodes write through these. Only servers that elect their leader have more than one. */
  readonly #entrances: Address[] = [];
  readonly #reads: Address[] = [];
  /** The writes that a primary has acknowledged between losing its replicas and being replaced. */
  readonly #lost = { isCounting: false, count: 0, sinceNs: 0 };
  /** The hint of an acknowledged write that a fault of a server can undo. */
  #weakness: string | undefined;
  /** The addresses of the further servers for the test's own code. */
  #otherDirect: readonly HostAndPort[];
  #wasKilled = false;
  #hasRecovered = false;

  static *start(site: ServiceSite, description: Description): Task<Cluster> {
    const password = site.group.place.kind === 'real' ? description.makePassword?.() : undefined;
    const names = idsUpTo(description.servers ?? 1).map((number) => nameOf(site, number));
    const first = yield* startServers(site, { names, description, password, takesFaults: true });
    const cluster = new Cluster(site, description, password, first);
    yield* cluster.#complete();
    return cluster;
  }

  private constructor(
    site: ServiceSite,
    description: Description,
    password: string | undefined,
    first: readonly Server[],
  ) {
    const { query, greatestKeyQuery: greatestKey, followChanges, replication, image } = description;
    this.#site = site;
    this.#description = description;
    this.#password = password;
    this.#peers = [...first];
    this.#direct = first[0] as Server;
    this.#otherDirect = first.slice(1);
    this.elected = new ElectedRoles(site, first, description);
    this.queries = query && {
      run: (text) => this.operate((at) => query(at, text)),
      greatestKey,
      followChanges,
    };
    const { connect, queryObject } = description;
    this.connect = connect ?? (query && connectingWith(query));
    this.queryObject = queryObject && (async (at, asked) => resultOf(await queryObject(at, asked)));
    this.meaningOf = description.meaningOf;
    this.failover =
      replication && image === undefined ? this.#failoverWith(replication) : undefined;
    this.servers = {
      all: () => [...new Set(idsOf([this.#pooler ?? this.#primary, ...this.#peers]))],
      peers: () => idsOf(this.#peers),
      find: (wanted) => this.#find(wanted),
      recover: (restarted) => this.#recover(restarted),
    };
    site.onWrite((write) => {
      if (this.#lost.isCounting && !write.isEmpty) this.#lost.count++;
      this.#weakness ??= description.weaknessOf?.(write);
    });
  }

  /** Adds the replicas, the pooler and the addresses. */
  *#complete(): Task {
    const { group, nodes } = this.#site;
    const { replication, pooler } = this.#description;
    yield* within(this.#site, SET_UP_MS, this.elected.settle(), 'none of its servers leads');
    const fronts = [...this.#peers];
    if (replication !== undefined && replication.replicas > 0) yield* this.#replicate(replication);
    if (pooler !== undefined) {
      const logins = yield* this.#primary.operate((at) => pooler.loginsOf(at));
      this.#pooler = yield* this.#add('pooler', pooler.describe(this.#direct, logins), false);
      fronts[0] = this.#pooler;
    }
    for (const front of fronts) this.#entrances.push(yield* group.addAddress(front, nodes));
    if (this.#description.election !== undefined) yield* this.#linkTest();
  }

  /** A client learns the addresses of the servers from one of them, so even the test's own code needs links that translate them. */
  *#linkTest(): Task {
    const all: HostAndPort[] = [];
    for (const server of this.#peers)
      all.push((yield* this.#site.group.addAddress(server, [CLIENTS])).of(CLIENTS));
    this.#direct = all[0] as HostAndPort;
    this.#otherDirect = all.slice(1);
  }

  *#add(suffix: string | number, description: Description, takesFaults: boolean): Task<Server> {
    // A replica gets its data from the primary.
    const { setup: _, ...empty } = description;
    const request = { names: [nameOf(this.#site, suffix)], password: this.#password, takesFaults };
    const [server] = yield* startServers(this.#site, { ...request, description: empty });
    return server as Server;
  }

  *#replicate(replication: Replication): Task {
    const { group, nodes } = this.#site;
    const first = this.#primary;
    for (const index of idsUpTo(replication.replicas)) {
      const readers = nodes.filter((node) => this.#readIndexOf(node) === index - 1);
      this.#peers.push(yield* this.#add(index + 1, this.#description, true));
      this.#reads.push(yield* group.addAddress(first, readers));
    }
    const direct = yield* group.addAddress(first, [CLIENTS]);
    this.#direct = direct.of(CLIENTS);
    this.#set = yield* this.#follow(replication, this.#peers, SET_UP_MS, direct);
  }

  /** Returns when the other servers follow the first. */
  *#follow(
    replication: Replication,
    servers: readonly Server[],
    limitMs: number,
    direct?: Address,
  ): Task<ReplicaSet> {
    const set = new ReplicaSet(this.#site, replication, servers, {
      primary: {
        moveTo: (server) => {
          direct?.moveTo(server);
          this.#leadNodesTo(server);
        },
      },
      replication: yield* this.#site.group.addAddress(this.#primary, idsOf(servers)),
      reads: this.#reads,
    });
    yield* within(this.#site, limitMs, set.setUp(), NOT_FOLLOWING);
    return set;
  }

  #failoverWith(replication: Replication): StandbyFailover {
    const { world } = this.#site;
    return new StandbyFailover(
      {
        schedule: (delayMs, action) => world.schedule(delayMs, action),
        standbys: () => this.#standbys(replication),
        leadNodesTo: (server) => this.#leadNodesTo(server),
        entrance: () => this.#usedEntrance(),
      },
      replication,
    );
  }

  *#standbys(replication: Replication): Task<ReplicaSet> {
    if (this.#set !== undefined) return this.#set;
    const allowed = yield* this.#primary.operate(
      async (at) => await replication.allowStandby?.(at),
    );
    if (allowed?.needsRestart) {
      yield* restartServer(this.#site.world, this.#primary.node);
      yield* this.#site.awaitServer(this.#primary.node);
    }
    const standby = yield* this.#add('standby', this.#description, false);
    this.#set = yield* this.#follow(replication, [this.#primary, standby], STANDBY_MS);
    this.#peers.push(standby);
    return this.#set;
  }

  *#usedEntrance(): Task<HostAndPort> {
    const { connected } = yield* this.#site.group.users();
    return (this.#entrances[0] as Address).of(connected[0] ?? 1);
  }

  #leadNodesTo(server: GroupServer): void {
    if (this.#pooler === undefined) this.#entrances[0]?.moveTo(server);
  }

  #readIndexOf(node: number): number {
    return (node - 1) % (this.#description.replication?.replicas || 1);
  }

  get #primary(): Server {
    return this.#set?.primary ?? (this.#peers[0] as Server);
  }

  /** It leads to the present primary, without a link or the pooler. */
  get direct(): Login {
    return loginAt(this.#direct, this.#password);
  }

  /** Present if the test has asked for replicas. */
  get replicas():
    | (Pick<ReplicaSet, 'roles'> & {
        promote(lagMs: number, kill: (server: number) => Task): Task<string>;
      })
    | undefined {
    const set = this.#set;
    const lost = this.#lost;
    if (set === undefined || this.#reads.length === 0) return undefined;
    return {
      roles: () => set.roles(),
      promote: (lagMs, kill) => {
        if (lost.count === 0) lost.sinceNs = this.#site.world.nowNs();
        lost.isCounting = true;
        return set.promote(lagMs, kill, () => {
          lost.isCounting = false;
        });
      },
    };
  }

  *#find(role: 'leader' | 'follower'): Task<number | undefined> {
    if (this.#set === undefined) return (yield* this.elected.find(role))?.node;
    return (role === 'leader' ? this.#primary : this.#set.following()[0])?.node;
  }

  /** Without up-to-date replicas, a final read could take a late write for a lost one. */
  *#recover(restarted: readonly number[]): Task {
    this.#wasKilled ||= restarted.length > 0;
    this.#hasRecovered = true;
    yield* this.elected.settle();
    if (this.#set === undefined) return;
    yield* this.#set.rejoin();
    yield* this.#set.catchUp();
  }

  *operate<T>(run: (at: Login) => Promise<T>): Task<T> {
    const isAlone = this.#peers.length === 1;
    const leader = this.#set || isAlone ? this.#primary : yield* this.elected.find('leader', 0);
    if (leader === undefined) throw new Error('none of its servers leads');
    return yield* leader.operate(run);
  }

  accessOf(node: number): ServiceAccess {
    const description = this.#description;
    const password = this.#password;
    const all = this.#entrances.map((entrance) => loginAt(entrance.of(node), password));
    const first = all[0] as Login;
    const url = urlOf(description, first, all);
    const read = this.#reads[this.#readIndexOf(node)]?.of(node);
    const others = this.#otherDirect.map((at) => loginAt(at, password));
    const elseUrl = description.election?.readUrl(first, all) ?? url;
    return {
      url,
      readUrl: read === undefined ? elseUrl : urlOf(description, loginAt(read, password)),
      host: first.host,
      port: first.port,
      password,
      directUrl: urlOf(description, this.direct, [this.direct, ...others]),
    };
  }

  controls(resume: Resume): SimulatedServer {
    const { url, readUrl, host, port } = this.accessOf(1);
    const server = (): number => this.#primary.node;
    return { url, readUrl, host, port, ...controlsOf(this.#site, server, resume) };
  }

  notes(): ServiceEnd[] {
    const { orphanNote, durabilityNote } = this.#description;
    const notes: ServiceEnd[] = [];
    const obstacle = orphanNote?.(this.#site.group.orphans());
    if (obstacle !== undefined) notes.push({ state: 'obstacle', text: obstacle });
    const hint = this.#hint();
    if (hint !== undefined) notes.push({ state: 'hint', ...hint });
    if (this.#wasKilled && durabilityNote !== undefined)
      notes.push({ state: 'premise', text: durabilityNote });
    const unseen = this.#description.whyUnseen?.();
    if (unseen !== undefined) notes.push({ state: 'unseen', text: unseen });
    return notes;
  }

  /** The fact that most likely explains a violation. */
  #hint(): Pick<ServiceEnd, 'text' | 'sinceNs'> | undefined {
    const { name } = this.#site;
    const { replication, pooler } = this.#description;
    const { count, sinceNs } = this.#lost;
    if (count > 0 && replication?.remedy !== undefined) {
      const text = `lost about ${counted(count, 'acknowledged write')} in a failover, because its replication is asynchronous: the promoted replica had not received them. ${replication.remedy}. If you accept such a loss, use --without ${name}-promote`;
      return { text, sinceNs };
    }
    if (this.#hasRecovered && this.#weakness !== undefined) return { text: this.#weakness };
    return (
      this.failover?.hint(name) ?? (pooler?.hint === undefined ? undefined : { text: pooler.hint })
    );
  }
}

const nameOf = ({ name }: ServiceSite, suffix: string | number): string =>
  suffix === 1 ? name : `${name}-${suffix}`;
