/**
 * Partitions by packet filter: a cut from one server to another drops every packet from the sender's address
 * in the receiver's network namespace. So a cut in one direction blocks the packets of that direction. TCP
 * connections then stall in both directions, as in a real network.
 *
 * The probe does not rely on the filter: one side sends datagrams and connects to the other's election port,
 * the other side reports which datagrams arrived.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../base/thrown.ts';
import type { WireRecording } from '../../messages/wire-tap/wire-tap.ts';
import type { ConnectionBreaks } from '../real/bad-links.ts';
import { DELAY_PROBE_MS, type LinkDefect, LOSS_PROBES } from '../real/bad-links.ts';
import { filteredNetwork } from '../real/node-filter.ts';
import type { LinkState, PeerNetwork } from '../real/real-world.ts';
import { LINK_SILENCE_MS } from './agent-protocol.ts';
import type { Capture } from './capture.ts';
import type { ContainerAgent } from './container-agent.ts';

const LOOK_EVERY_MS = 20;

type Done = (error?: string) => void;

export class ContainerNetwork implements PeerNetwork {
  readonly breaks: ConnectionBreaks;
  readonly usedLinks: NonNullable<PeerNetwork['usedLinks']>;
  readonly retransmissions: NonNullable<PeerNetwork['retransmissions']>;
  readonly #agents: ReadonlyMap<number, ContainerAgent>;
  readonly #electionPort: number;
  readonly #capture: Capture | undefined;
  #probes = 0;

  constructor(
    agents: ReadonlyMap<number, ContainerAgent>,
    electionPort: number,
    capture: Capture | undefined,
  ) {
    const filtered = filteredNetwork([...agents.values()].map(({ packetFilter }) => packetFilter));
    this.breaks = filtered.breaks;
    this.usedLinks = filtered.usedLinks;
    this.retransmissions = filtered.retransmissions;
    this.#agents = agents;
    this.#electionPort = electionPort;
    this.#capture = capture;
  }

  cut(from: number, to: number, done: Done): void {
    this.#filter('drop', from, to, done);
  }

  join(from: number, to: number, done: Done): void {
    this.#filter('accept', from, to, done);
  }

  /** Open where anything comes through. */
  probe(from: number, to: number, done: (state: LinkState) => void): void {
    const hearing = this.#agent(to);
    const nonce = `${from}-${to}-${++this.#probes}`;
    const startedMs = performance.now();
    let reached: boolean | undefined;
    const look = (): void => {
      const isHeard = hearing.hasHeard(nonce);
      const isLate = performance.now() - startedMs >= LINK_SILENCE_MS;
      if (isHeard || reached === true) done('open');
      else if (isLate && reached === false) done('blocked');
      else if (!hasFailed) setTimeout(look, LOOK_EVERY_MS);
    };
    let hasFailed = false;
    this.#agent(from)
      .reach(hearing.address, this.#electionPort, nonce)
      .then(
        (isReached) => {
          reached = isReached;
        },
        () => {
          hasFailed = true;
          done('unknown');
        },
      );
    look();
  }

  readonly delay: LinkDefect = {
    set: (from, to, delayMs) =>
      this.#agent(from).perform({
        task: 'delay',
        peer: to,
        host: this.#agent(to).address,
        delayMs,
      }),
    measure: async (from, to) => {
      const startMs = performance.now();
      const lost = await this.#countLost(from, to, 1, DELAY_PROBE_MS);
      return lost === 0 ? performance.now() - startMs : Infinity;
    },
  };

  readonly loss: LinkDefect = {
    set: (from, to, percent) =>
      this.#agent(to).perform({ task: 'lose', from: this.#agent(from).addresses.join(), percent }),
    measure: (from, to) => this.#countLost(from, to, LOSS_PROBES, LINK_SILENCE_MS),
  };

  /** Sends datagrams, and waits until all have arrived or the time is over. */
  async #countLost(from: number, to: number, length: number, withinMs: number): Promise<number> {
    const hearing = this.#agent(to);
    let nonces = Array.from({ length }, () => `${from}-${to}-${++this.#probes}`);
    await this.#agent(from).perform({ task: 'send', host: hearing.address, nonces });
    const deadlineMs = performance.now() + withinMs;
    while (nonces.length > 0 && performance.now() < deadlineMs) {
      await sleep(LOOK_EVERY_MS);
      nonces = nonces.filter((nonce) => !hearing.hasHeard(nonce));
    }
    return nonces.length;
  }

  async wires(worldTime: (wallNs: bigint) => number): Promise<WireRecording | undefined> {
    return await this.#capture?.recording(worldTime);
  }

  #filter(task: 'drop' | 'accept', from: number, to: number, done: Done): void {
    this.#agent(to)
      .filter(task, this.#agent(from).addresses.join())
      .then(
        () => done(),
        (error: unknown) => done(messageOf(error)),
      );
  }

  #agent(node: number): ContainerAgent {
    const agent = this.#agents.get(node);
    if (agent === undefined) throw new Error(`there is no server ${node}`);
    return agent;
  }
}
