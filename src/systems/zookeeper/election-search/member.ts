/** One server of the search of elections, and what its events say about its present election. */

import type { CaseSite } from '../../../harness/world/programs/case-site.ts';
import type { SimulatedDisk } from '../../../harness/world/simulation/disk.ts';
import type { Machine } from '../../../harness/world/simulation/network.ts';
import type { ServerHost } from '../../../harness/world/simulation/server-host.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import { Server } from '../../../server/core/server.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { diskOf, startHost } from '../case-cluster/hosting.ts';

export class Member {
  readonly config: ServerConfig;
  readonly machine: Machine;
  /** The elections that it has begun since the harness last set this to 0. */
  elections = 0;
  /** The round in which its last election began. */
  round = 0;
  /** The round in which its last election ended. */
  decidedRound = 0;
  lookedMs = 0;
  electedMs = 0;
  leader: number | undefined;
  lostLeader: number | undefined;
  /** The last epoch in which it has served. */
  epoch = 0;
  isServing = false;
  isCutOff = false;
  onLead: (() => void) | undefined;
  readonly #site: CaseSite;
  readonly #disk: SimulatedDisk;
  #host: ServerHost | undefined;
  #starts = 0;

  constructor(site: CaseSite, machine: Machine, config: ServerConfig) {
    this.#site = site;
    this.machine = machine;
    this.config = config;
    this.#disk = diskOf(site, config.sid);
  }

  get sid(): number {
    return this.config.sid;
  }

  get isVoter(): boolean {
    return this.config.servers[this.sid - 1]?.role === 'participant';
  }

  get isUp(): boolean {
    return this.#host !== undefined;
  }

  start(): void {
    const { machine, sid, config } = this;
    this.#host = startHost(this.#site, {
      machine,
      id: sid,
      core: new Server(config),
      disk: this.#disk,
      incarnation: ++this.#starts,
      onTrace: (event) => this.#see(event as ProtocolEvent),
    });
  }

  kill(): void {
    this.#end();
    this.#site.network.resetAll(this.machine);
  }

  /** The machine is back at once. Its connections end in silence, so the others still count on it. */
  reboot(): void {
    this.#end();
    this.#site.network.powerOff(this.machine);
    this.#site.network.powerOn(this.machine);
    this.start();
  }

  #end(): void {
    this.#host?.end();
    this.#host = undefined;
    this.lostLeader = undefined;
    this.isServing = false;
    this.#disk.kill();
  }

  #see({ act, args }: ProtocolEvent): void {
    if (act === 'ElectionStarted') {
      this.elections++;
      this.round = args.round;
      this.lookedMs = this.#site.nowMs;
    } else if (act === 'Elected') {
      this.electedMs = this.#site.nowMs;
      this.leader = args.leader;
      this.decidedRound = args.round;
      if (this.leader === this.sid) this.onLead?.();
    } else if (act === 'LeaderEstablished' || act === 'LearnerActivated') {
      this.epoch = args.epoch;
      this.isServing = true;
    } else if (act === 'RoleEnded') {
      this.isServing = false;
      this.lostLeader = this.leader;
    }
  }
}
