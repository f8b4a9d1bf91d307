/**
 * The election port and the election algorithm as one part of the server. It outlives the roles: while the
 * server leads or follows, it still answers servers that look for a leader.
 * Upstream: QuorumCnxManager.Listener, Election.
 */
import type { ConnectionEvent, ConnectionId } from '../../../../base/core.ts';
import { ZXID_NONE, type Zxid } from '../../../../wire/zxid.ts';
import { peerListenHost } from '../../context/config.ts';
import type { CoreContext } from '../../context/context.ts';
import { Listener } from '../../context/seam.ts';
import type { Membership } from '../../membership/membership.ts';
import { ElectionConnections } from './connections.ts';
import {
  type ElectionState,
  FastLeaderElection,
  type SettledState,
} from './fast-leader-election.ts';
import type { Vote } from './vote.ts';

export { electionBoundMs } from './fast-leader-election.ts';
export type { ElectionState, SettledState, Vote };

/**
 * Opening the port can fail for a moment: an earlier process may still hold it, or a new host may have no
 * name yet.
 */
const LISTEN_RETRY_MS = 1000;
const LISTEN_TIMER = 'election/listen';
/** Upstream's ExitCode UNABLE_TO_BIND_QUORUM_PORT. */
const EXIT_UNABLE_TO_BIND = 14;

export class Election {
  readonly #context: CoreContext;
  readonly #membership: Membership;
  readonly #connections: ElectionConnections;
  readonly #algorithm: FastLeaderElection;
  #listenAttempts = 0;

  constructor(context: CoreContext, membership: Membership, onElected: (vote: Vote) => void) {
    this.#context = context;
    this.#membership = membership;
    this.#connections = new ElectionConnections(context, membership, {
      connected: (sid) => this.#algorithm.connected(sid),
      disconnected: () => this.#algorithm.disconnected(),
      received: (sid, payload) => this.#algorithm.received(sid, payload),
    });
    this.#algorithm = new FastLeaderElection(context, membership, this.#connections, onElected);
  }

  set onRival(listener: FastLeaderElection['onRival']) {
    this.#algorithm.onRival = listener;
  }

  /** Opens the election port. */
  start(): void {
    const { config } = this.#context;
    const { own } = this.#membership;
    this.#listenAttempts++;
    this.#context.listen(Listener.election, peerListenHost(config, own), own.electionPort);
  }

  /** Opens the port at the new address of this server. Connections stay. */
  move(): void {
    this.#context.unlisten(Listener.election);
    this.#listenAttempts = 0;
    this.start();
  }

  listening(): void {
    this.#listenAttempts = 0;
  }

  listenFailed(reason: string): void {
    const { electionBindAttempts } = this.#context.config;
    if (electionBindAttempts > 0 && this.#listenAttempts >= electionBindAttempts) {
      this.#context.halt(EXIT_UNABLE_TO_BIND, `the election port cannot be opened: ${reason}`);
      return;
    }
    this.#context.log('warn', 'the election port cannot be opened yet', { reason });
    this.#context.setTimer(LISTEN_TIMER, LISTEN_RETRY_MS, () => this.start());
  }

  /** Begins a new round. `zxid` is the last one in the log, committed or not, and durable. */
  look(own: { readonly zxid: Zxid; readonly currentEpoch: number }): void {
    this.#algorithm.look(own);
  }

  /** Casts no vote, and waits until a quorum of other servers has a leader. Every server ignores a vote with this zxid. */
  abstain(): void {
    this.#algorithm.look({ zxid: ZXID_NONE, currentEpoch: 0 });
  }

  settle(state: SettledState, vote: Vote): void {
    this.#algorithm.settle(state, vote);
  }

  /** The role has ended. Until the next `look`, other servers get no answer instead of an outdated one. */
  retire(): void {
    this.#algorithm.retire();
  }

  updatePeerEpoch(epoch: number): void {
    this.#algorithm.updatePeerEpoch(epoch);
  }

  owns(connection: ConnectionId): boolean {
    return this.#connections.owns(connection);
  }

  handle(event: ConnectionEvent): void {
    this.#connections.handle(event);
  }

  stop(): void {
    this.#context.cancelTimer(LISTEN_TIMER);
    this.#context.unlisten(Listener.election);
    this.#algorithm.retire();
    this.#connections.stop();
  }

  get round(): bigint {
    return this.#algorithm.round;
  }
  get state(): ElectionState {
    return this.#algorithm.state;
  }
}
