/**
 * The life of a member of an ensemble: it looks for a leader, then leads, follows or observes, then looks again.
 * Before every election the state in memory is exactly what this disk holds, so that the vote is true. After
 * a role that broadcast, the server keeps its memory and only catches up with its log. After every other role
 * it reads its state back from disk, because a synchronization may have been half done.
 * A member that has lost data heals before it votes again: see healing.ts.
 * Upstream: QuorumPeer.run.
 */

import { assert } from '../../../base/assert.ts';
import type { ConnectionEvent, ConnectionId } from '../../../base/core.ts';
import type { RoleName } from '../../../wire/protocol-event.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { ClientPort } from '../clients/client-port.ts';
import { ALL_ADDRESSES, type ServerAddress } from '../context/config.ts';
import type { CoreContext } from '../context/context.ts';
import type { Holdings } from '../context/holdings.ts';
import { Listener } from '../context/seam.ts';
import type { Membership } from '../membership/membership.ts';
import type { Replica } from '../replica/replica.ts';
import { Election, type Vote } from './election/election.ts';
import { Follower } from './follower.ts';
import { Healing } from './healing.ts';
import { Leader } from './leader.ts';
import { MasterChoice } from './observer-master.ts';
import { readOnlyRole } from './read-only-role.ts';
import type { EndRole, Role } from './role.ts';

const READ_ONLY_TIMER = 'peer/read-only';
/** As upstream: it takes at least so long, or one tick, until a server without a leader serves reads. */
const READ_ONLY_AFTER_MS = 2000;

export class Peer {
  readonly #context: CoreContext;
  readonly #replica: Replica;
  readonly #clientPort: ClientPort;
  readonly #membership: Membership;
  readonly #masters = new MasterChoice();
  readonly #election: Election;
  #role: Role | undefined;
  #roleName: RoleName = 'looking';
  #leaderSid: number | undefined;
  /** When the last election began. */
  #lookedMs = 0;
  /** Called when the broadcast phase begins. A quorum then has the leader's history on its disks. */
  onJoined: (() => void) | undefined;

  constructor(options: {
    readonly context: CoreContext;
    readonly replica: Replica;
    readonly clientPort: ClientPort;
    readonly membership: Membership;
  }) {
    this.#context = options.context;
    this.#replica = options.replica;
    this.#clientPort = options.clientPort;
    this.#membership = options.membership;
    this.#election = new Election(options.context, options.membership, (vote) =>
      this.#elected(vote),
    );
    this.#election.onRival = (sid, epoch) => this.leader?.rivalAppeared(sid, epoch);
    options.membership.onMoved = (from) => this.#moved(from);
  }

  get roleName(): RoleName {
    return this.#roleName;
  }
  get leaderSid(): number | undefined {
    return this.#role === undefined ? undefined : this.#leaderSid;
  }
  get canLead(): boolean {
    return this.#membership.isVoter && this.#membership.active.hasWeight(this.#context.config.sid);
  }
  get leader(): Leader | undefined {
    return this.#role instanceof Leader ? this.#role : undefined;
  }

  get holdings(): Holdings {
    return this.#role?.holdings ?? {};
  }

  /** Joins the ensemble. The server has recovered its state, and has sent nothing to its peers yet. */
  start(): void {
    this.#election.start();
    this.#look();
  }

  #look(): void {
    if (this.#roleName === 'stopped') return;
    const { storage } = this.#replica;
    this.#roleName = 'looking';
    this.#lookedMs = this.#context.now();
    this.#context.metrics.counts.lookingCount++;
    this.#membership.alignWith(this.#replica);
    this.#context.log('info', 'looking', { zxid: formatHex(storage.lastLogged) });
    if (storage.health !== 'intact') {
      this.#election.abstain();
      return;
    }
    const { isReady, lastLogged, lastFlushed, acceptedEpoch, currentEpoch } = storage;
    assert(isReady && lastFlushed === lastLogged, 'a vote names a durable history', {
      lastLogged,
      lastFlushed,
    });
    assert(currentEpoch <= acceptedEpoch, 'a vote names an accepted epoch', {
      acceptedEpoch,
      currentEpoch,
    });
    this.#awaitReadOnly();
    this.#election.look({ zxid: storage.lastLogged, currentEpoch: storage.currentEpoch });
  }

  /** Starts to serve reads if read-only mode is on and the server finds no leader in time. */
  #awaitReadOnly(): void {
    const { hasReadOnlyMode, tickTimeMs } = this.#context.config;
    if (!hasReadOnlyMode || this.#replica.divergence.isFound) return;
    this.#context.setTimer(READ_ONLY_TIMER, Math.max(READ_ONLY_AFTER_MS, tickTimeMs), () => {
      if (this.#replica.held?.isTreeCommitted !== true) {
        const why = 'it is not known which transactions were committed';
        this.#context.log('warn', 'this server cannot serve reads without a leader yet', { why });
        return;
      }
      this.#context.log('info', 'serving reads without a leader');
      this.#clientPort.serve(readOnlyRole);
    });
  }

  #endReadOnly(): void {
    this.#context.cancelTimer(READ_ONLY_TIMER);
    if (this.#clientPort.isReadOnly) this.#clientPort.stopServing();
  }

  #elected(vote: Vote): void {
    const { storage } = this.#replica;
    assert(this.#role === undefined, 'a server has one role at a time', { role: this.#roleName });
    if (storage.health === 'damaged') {
      this.#election.retire();
      storage.beginHealing(() => this.resume());
      return;
    }
    const healing = storage.health === 'healing' ? new Healing(this.#context) : undefined;
    if (this.#context.config.hasReadOnlyMode) this.#endReadOnly();
    this.#leaderSid = vote.leader;
    this.#context.metrics.electionTime.add(this.#context.now() - this.#lookedMs);
    const common = {
      context: this.#context,
      replica: this.#replica,
      clientPort: this.#clientPort,
      membership: this.#membership,
      onEnd: (...why: Parameters<EndRole>) => this.#ended(healing, ...why),
    };
    if (vote.leader === this.#context.config.sid) {
      assert(healing === undefined, 'a server that has lost data does not lead');
      this.#roleName = 'leading';
      this.#election.settle('leading', vote);
      this.#role = new Leader({
        onEstablished: (epoch) => this.#joined(epoch),
        ...common,
      });
    } else {
      this.#roleName = this.#membership.isObserver || healing ? 'observing' : 'following';
      this.#election.settle(this.#roleName, vote);
      this.#role = new Follower({
        leader: vote.leader,
        masters: this.#masters,
        healing,
        onActivated: (epoch) => this.#joined(epoch),
        ...common,
      });
    }
    const role = this.#role;
    this.#replica.complete(() => {
      if (this.#roleName === 'stopped') return;
      // A change of the members may have been among the transactions that were held back.
      this.#membership.alignWith(this.#replica);
      role.start();
    });
  }

  /** The broadcast phase begins. */
  #joined(epoch: number): void {
    this.#election.updatePeerEpoch(epoch);
    this.#replica.held?.startNotes();
    this.onJoined?.();
  }

  /** With a successor, no election is needed. */
  #ended(healing: Healing | undefined, ...[code, reason, more]: Parameters<EndRole>): void {
    const { successor, ...measured } = more ?? {};
    const role = this.#roleName;
    const unapplied = this.#role?.unapplied;
    this.#role = undefined;
    this.#roleName = 'looking';
    this.#election.retire();
    this.#context.log('warn', `stopped ${role}`, { reason });
    const args = { role, reason, ...(successor === undefined ? {} : { successor }) };
    this.#context.trace('RoleEnded', args, { code, ...measured });
    this.#clientPort.stopServing();
    const goOn = (): void => {
      const { storage } = this.#replica;
      if (healing?.isConfirmed) storage.endHealing(() => this.#look());
      else if (successor === undefined || storage.health !== 'intact') this.#look();
      else this.#succeed(successor);
    };
    if (unapplied !== undefined) {
      this.#replica.retain(unapplied, goOn);
      return;
    }
    this.resume(goOn);
  }

  /** Ends the role, because the history of this server is replaced. */
  suspend(): void {
    const role = this.#roleName;
    this.#role?.stop();
    this.#role = undefined;
    this.#roleName = 'looking';
    this.#election.retire();
    this.#endReadOnly();
    this.#replica.held?.stopNotes();
    const reason = 'another history is restored';
    this.#context.trace('RoleEnded', { role, reason }, { code: 'restored' });
    this.#clientPort.stopServing();
  }

  /** Reads the data back from disk, and then looks for a leader by default. */
  resume(goOn = (): void => this.#look()): void {
    this.#replica.recoverToLook((recovered) => {
      if (recovered.ok || this.#replica.storage.health === 'damaged') goOn();
      else this.#context.halt(3, `the data directory cannot be read back: ${recovered.reason}`);
    });
  }

  #succeed(leader: number): void {
    if (this.#roleName === 'stopped') return;
    const { lastLogged: zxid, currentEpoch: peerEpoch } = this.#replica.storage;
    this.#elected({ leader, zxid, peerEpoch, electionEpoch: this.#election.round });
  }

  /** A change of the members has given this server other addresses. A leader whose address changes starts again. */
  #moved(from: ServerAddress): void {
    const { own } = this.#membership;
    if (own.host !== from.host || own.electionPort !== from.electionPort) this.#election.move();
    if (own.host !== from.host && this.#role instanceof Follower) this.#role.hostChanged();
    const { clientHost, clientPort } = own;
    if (clientPort === undefined) return;
    if (clientPort !== from.clientPort || clientHost !== from.clientHost) {
      this.#clientPort.listeners.move(clientHost ?? ALL_ADDRESSES, clientPort);
    }
  }

  accepted(connection: ConnectionId, listener: string): boolean {
    if (listener !== Listener.quorum) return false;
    if (this.#role === undefined) this.#context.close(connection);
    else this.#role.accepted(connection);
    return true;
  }

  handle(event: ConnectionEvent): boolean {
    if (this.#election.owns(event.connection)) this.#election.handle(event);
    else if (this.#role?.owns(event.connection) === true) this.#role.handle(event);
    else return false;
    return true;
  }

  electionAccepted(event: ConnectionEvent): void {
    this.#election.handle(event);
  }

  listening(listener: string): void {
    if (listener === Listener.election) this.#election.listening();
  }

  /** Returns true if the listener belongs to the peer. */
  listenFailed(listener: string, reason: string): boolean {
    if (listener === Listener.quorum) this.#role?.listenFailed(reason);
    else if (listener === Listener.election) this.#election.listenFailed(reason);
    else return false;
    return true;
  }

  stop(): void {
    this.#context.cancelTimer(READ_ONLY_TIMER);
    this.#role?.stop();
    this.#election.stop();
    this.#roleName = 'stopped';
  }
}
