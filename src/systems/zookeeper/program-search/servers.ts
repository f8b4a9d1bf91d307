/** The servers of a program: one standalone server, or a leader, a follower and an observer. Each write needs both voters. */
import type { Core } from '../../../base/core.ts';
import {
  type Accept,
  type CaseSite,
  HOME,
  type Machine,
  ServerHost,
} from '../../../harness/doors/cases.ts';
import { SimulatedDisk } from '../../../harness/doors/simulation.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import type { ServerEffect, ServerEvent } from '../../../server/core/context/seam.ts';
import { defaultThresholds } from '../../../server/core/context/thresholds.ts';
import { Server } from '../../../server/core/server.ts';
import { URGENT } from '../../../server/runtime/deliver.ts';
import { Driver } from '../../../server/runtime/driver.ts';
import { silentLog } from '../../../server/runtime/logging/log.ts';
import { OpCode } from '../../../wire/client.ts';
import { LogReader } from '../../../wire/storage.ts';
import { decodeTxn, type Txn } from '../../../wire/txn.ts';
import {
  drawEnsemble,
  OBSERVER_MASTER_PORT,
  roleOf,
  SUPER_DIGEST,
  simulatedConfig,
} from '../nodes/cluster.ts';
import { ROLES, type Role, SASL_USER, TICK_MS } from './program.ts';

const CLIENT_PORT = 2181;
const CHECK_INTERVAL_MS = 100;
export const NEVER_USED_MS = 5 * CHECK_INTERVAL_MS;
const PORTS = { client: CLIENT_PORT, quorum: 2888, election: 3888 } as const;
const LOG_DIRECTORY = `${HOME}/data/log`;

/** Small allocations keep a start cheap. */
const cheap = { windowBlockBytes: 4096, valueChunkBytes: 4096, firstRows: 16 };
const low = {
  appliedChanges: 0,
  closeListBytes: 0,
  containerBatch: 1,
  expiryBatch: 1,
  longListChildren: 1,
  waitingLists: 1,
  waitingBytes: 100,
  firstRows: 1,
};

export interface Layout {
  readonly isStandalone: boolean;
  /** The observer follows the follower. */
  readonly hasObserverMaster?: boolean;
  readonly hasLowThresholds?: boolean;
  /** The shipped runtime drives the cores, and not the simulator. */
  readonly hasRuntime?: boolean;
}

export const hostsOf = ({ isStandalone }: Layout): readonly Role[] =>
  isStandalone ? ['leader'] : ROLES;

export class Servers {
  /** The transactions that the leader has given to its log. */
  readonly log: Txn[] = [];
  /** The data of the node /zookeeper/config. */
  readonly members: string;
  onOwnTransaction: (() => void) | undefined;
  readonly #site: CaseSite;
  readonly #machines = new Map<Role, Machine>();
  readonly #cores: Server[] = [];
  readonly #reader = new LogReader();
  #leadersDisk: SimulatedDisk | undefined;

  constructor(site: CaseSite, layout: Layout) {
    this.#site = site;
    const computers = hostsOf(layout).map((role) => [role, site.addComputer(role)] as const);
    const all = computers.map(([, { machine }], index) => ({
      node: index + 1,
      host: machine.address,
      clientHost: '0.0.0.0',
      ports: PORTS,
      dial: {},
    }));
    const cluster = {
      ...drawEnsemble(all.length),
      ...{
        tickTimeMs: TICK_MS,
        syncLimit: 10,
        snapCount: 10_000,
        containerCheckMs: CHECK_INTERVAL_MS,
      },
      ...(!layout.isStandalone && { observers: 1 }),
      ...(layout.hasObserverMaster && { observerMasterPort: OBSERVER_MASTER_PORT }),
    };
    const lines = all.map(
      ({ node, host, clientHost }) =>
        `server.${node}=${host}:${PORTS.quorum}:${PORTS.election}:${roleOf(node, cluster)};${clientHost}:${CLIENT_PORT}\n`,
    );
    this.members = layout.isStandalone ? '' : `${lines.join('')}version=0`;
    for (const [index, [role, { machine, guest }]] of computers.entries()) {
      const config: ServerConfig = {
        ...simulatedConfig(all[index] as (typeof all)[0], all, cluster),
        ...{
          dataDir: `${HOME}/data`,
          dataLogDir: LOG_DIRECTORY,
          superDigest: SUPER_DIGEST,
          isTraced: false,
        },
        saslUsers: new Map([[SASL_USER.user, SASL_USER.password]]),
        thresholds: { ...defaultThresholds, ...cheap, ...(layout.hasLowThresholds && low) },
      };
      const server = new Server(config);
      const core = role === 'leader' ? this.#logging(server) : server;
      this.#cores.push(server);
      this.#machines.set(role, machine);
      if (layout.hasRuntime) guest?.post(() => this.#drive(role, core));
      else this.#host(role, config.sid, machine, core);
    }
  }

  get areServing(): boolean {
    return this.#cores.every((core) => core.status().isServing);
  }

  /** Opens another port for clients on each server. It resets the connections that come while `reaches` is false. */
  addPort(port: number, reaches: (server: Role | undefined) => boolean): string[] {
    return Array.from(this.#machines, ([role, { listeners }]) => {
      const accept: Accept = (...args) =>
        reaches(this.#machines.size > 1 ? role : undefined)
          ? listeners.get(CLIENT_PORT)?.(...args)
          : undefined;
      listeners.set(port, accept);
      return `${role}:${port}`;
    });
  }

  slow(role: Role, forMs: number): void {
    const set = (delayUs: number): void => {
      if (role !== 'leader' && this.#machines.has(role))
        for (const from of ROLES) this.#site.network.delay(from, role, delayUs);
      else if (this.#leadersDisk !== undefined) this.#leadersDisk.flushDelayUs = delayUs;
    };
    set(1000 * forMs);
    this.#site.queue.after(1000 * forMs, () => set(0));
  }

  #drive(role: Role, core: Core<ServerEvent, ServerEffect>): void {
    const clock = { now: () => Math.trunc(performance.now()), wallMs: () => Date.now() };
    const onHalt = (_: number, reason: string): void =>
      this.#site.failCase(`The ${role} ended: ${reason}`);
    new Driver({ core, clock, onHalt, log: silentLog, lateTimerMs: TICK_MS, urgent: URGENT }).start(
      1,
      role,
    );
  }

  #host(role: Role, sid: number, machine: Machine, core: Core<ServerEvent, ServerEffect>): void {
    const stage = this.#site;
    const disk = new SimulatedDisk({
      queue: stage.queue,
      prng: stage.streams.stream(`disk/${sid}`),
      flushLatencyUs: [200, 3000],
      chances: { tornPerMille: 0, lostPerMille: 0 },
    });
    if (role === 'leader') this.#leadersDisk = disk;
    new ServerHost({
      ...{ stage, machine, sid, core, disk, incarnation: 1, busyMs: 1, clientPort: CLIENT_PORT },
      clock: { uptimeMs: 0, wall: { offsetMs: 0, ratePerMille: 1000, sinceUs: 0 } },
      onTrace() {},
      onLog() {},
      onExit: (_, reason) => stage.failCase(`The ${role} ended: ${reason.split('\n')[0]}`),
    });
  }

  #logging(server: Server): Core<ServerEvent, ServerEffect> {
    const read = (effect: ServerEffect): void => {
      if (
        effect.type !== 'file' ||
        effect.request.kind !== 'append' ||
        !effect.request.path.startsWith(LOG_DIRECTORY)
      )
        return;
      this.#reader.push(effect.request.bytes);
      for (let entry = this.#reader.next(); entry?.kind === 'entry'; entry = this.#reader.next()) {
        const txn = decodeTxn(entry.payload);
        this.log.push(txn);
        if (txn.header.cxid === 0 && txn.header.type !== OpCode.createSession)
          this.onOwnTransaction?.();
      }
    };
    return {
      step: (event, effects) =>
        server.step(event, {
          push(effect) {
            read(effect);
            effects.push(effect);
          },
        }),
    };
  }
}
