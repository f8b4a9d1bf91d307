/** The servers of a case: one standalone server, or a leader, a follower and an observer. Each write needs both voters. */

import type { Core } from '../../../base/core.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { CaseSite } from '../../../harness/world/programs/case-site.ts';
import type { Computer } from '../../../harness/world/programs/computer.ts';
import { HOME } from '../../../harness/world/programs/file-paths.ts';
import type { SimulatedDisk } from '../../../harness/world/simulation/disk.ts';
import type { Accept, Machine } from '../../../harness/world/simulation/network.ts';
import type { ServerAddress, ServerConfig } from '../../../server/core/context/config.ts';
import type { ServerEffect, ServerEvent } from '../../../server/core/context/seam.ts';
import { defaultThresholds } from '../../../server/core/context/thresholds.ts';
import { monitor } from '../../../server/core/monitoring/status-texts.ts';
import { Server } from '../../../server/core/server.ts';
import { URGENT } from '../../../server/runtime/deliver.ts';
import { Driver } from '../../../server/runtime/driver.ts';
import { silentLog } from '../../../server/runtime/logging/log.ts';
import { PeerAuth } from '../../../server/runtime/net/peer-auth.ts';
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
import { addressOf, cheap, diskOf, PORTS, startHost } from './hosting.ts';
import { PlainFigures, type Report } from './plain-figures.ts';

export const ROLES = ['follower', 'leader', 'observer'] as const;
export type Role = (typeof ROLES)[number];
export const TICK_MS = 250;
export const SASL_USER = { user: 'eve', password: 'secret' } as const;

const STOP_MS = 1000;
const CHECK_INTERVAL_MS = 100;
export const NEVER_USED_MS = 5 * CHECK_INTERVAL_MS;
const LOG_DIRECTORY = `${HOME}/data/log`;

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
  /** The runtime makes the servers prove a password to each other. */
  readonly hasPeerAuth?: boolean;
}

export const hostsOf = ({ isStandalone }: Layout): readonly Role[] =>
  isStandalone ? ['leader'] : ROLES;

function watched(
  server: Server,
  see: (step: ServerEvent | ServerEffect) => void,
): Core<ServerEvent, ServerEffect> {
  return {
    step(event, effects) {
      see(event);
      server.step(event, {
        push(effect) {
          see(effect);
          effects.push(effect);
        },
      });
    },
  };
}

function peerAuthOf({ sid, servers }: ServerConfig): PeerAuth {
  const own = servers.find((one) => one.sid === sid) as ServerAddress;
  const users = new Map([[SASL_USER.user, SASL_USER.password]]);
  return new PeerAuth({ users, isRequired: true, login: SASL_USER, own, servers }, silentLog);
}

export class Servers {
  /** The transactions that the leader has given to its log. */
  readonly log: Txn[] = [];
  /** The data of the node /zookeeper/config. */
  readonly members: string;
  onOwnTransaction: (() => void) | undefined;
  readonly #site: CaseSite;
  readonly #machines = new Map<Role, Machine>();
  readonly #cores = new Map<Role, readonly [Server, PlainFigures]>();
  readonly #addedPorts: number[] = [];
  readonly #stops: (() => void)[] = [];
  readonly #reader = new LogReader();
  #leadersDisk: SimulatedDisk | undefined;

  constructor(site: CaseSite, layout: Layout) {
    this.#site = site;
    const computers = hostsOf(layout).map((role) => [role, site.addComputer(role)] as const);
    const all = computers.map(([, { machine }], index) => addressOf(machine, index));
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
        `server.${node}=${host}:${PORTS.quorum}:${PORTS.election}:${roleOf(node, cluster)};${clientHost}:${PORTS.client}\n`,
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
      const figures = new PlainFigures();
      const core = watched(server, (step) => {
        figures.see(step);
        if (role === 'leader') this.#readLog(step);
      });
      this.#cores.set(role, [server, figures]);
      this.#machines.set(role, machine);
      if (layout.hasRuntime)
        guest?.post(() => this.#drive(role, guest, core, layout.hasPeerAuth ? config : undefined));
      else this.#host(role, config.sid, machine, core);
    }
  }

  get areServing(): boolean {
    return [...this.#cores.values()].every(([core]) => core.status().isServing);
  }

  get reports(): Report[] {
    return Array.from(this.#cores, ([server, [core, { due }]]) => {
      const status = core.status();
      return { server, due, text: monitor(status), zxid: Number(status.lastProcessedZxid) };
    });
  }

  /** Asks each server to end, as SIGTERM does. The case fails unless it does so, and leaves nothing open. */
  stop(): void {
    for (const { listeners } of this.#machines.values())
      for (const port of this.#addedPorts) listeners.delete(port);
    for (const stop of this.#stops) stop();
  }

  /** Opens another port for clients on each server. It resets the connections that come while `reaches` is false. */
  addPort(port: number, reaches: (server: Role | undefined) => boolean): string[] {
    this.#addedPorts.push(port);
    return Array.from(this.#machines, ([role, { listeners }]) => {
      const accept: Accept = (...args) =>
        reaches(this.#machines.size > 1 ? role : undefined)
          ? listeners.get(PORTS.client)?.(...args)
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

  #drive(
    role: Role,
    guest: Computer['guest'],
    core: Core<ServerEvent, ServerEffect>,
    guarded: ServerConfig | undefined,
  ): void {
    const site = this.#site;
    let isStopping = false;
    const driver = new Driver({
      ...{ core, log: silentLog, lateTimerMs: TICK_MS, urgent: URGENT },
      ...(guarded && { peerAuth: peerAuthOf(guarded) }),
      clock: { now: () => Math.trunc(performance.now()), wallMs: () => Date.now() },
      onHalt(code, reason) {
        if (code !== 0 || !isStopping) site.failCase(`The ${role} ended: ${reason}`);
      },
    });
    driver.start(1, role);
    this.#stops.push(() =>
      guest?.post(() => {
        isStopping = true;
        driver.enqueue({ type: 'stop-requested' });
        site.demandNothingOpen(`The ${role}`).catch((error) => site.failCase(messageOf(error)));
      }),
    );
  }

  #host(role: Role, sid: number, machine: Machine, core: Core<ServerEvent, ServerEffect>): void {
    const disk = diskOf(this.#site, sid);
    if (role === 'leader') this.#leadersDisk = disk;
    const host = startHost(this.#site, { machine, id: sid, core, disk, busyMs: 1 });
    this.#stops.push(() => host.stop(STOP_MS, () => {}));
  }

  #readLog(step: ServerEvent | ServerEffect): void {
    if (
      step.type !== 'file' ||
      step.request.kind !== 'append' ||
      !step.request.path.startsWith(LOG_DIRECTORY)
    )
      return;
    this.#reader.push(step.request.bytes);
    for (let entry = this.#reader.next(); entry?.kind === 'entry'; entry = this.#reader.next()) {
      const txn = decodeTxn(entry.payload);
      this.log.push(txn);
      if (txn.header.cxid === 0 && txn.header.type !== OpCode.createSession)
        this.onOwnTransaction?.();
    }
  }
}
