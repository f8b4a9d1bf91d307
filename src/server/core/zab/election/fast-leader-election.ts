/**
 * Fast Leader Election. While a server looks for a leader, it votes for the best candidate that it has
 * heard of. It sends its vote to all voters whenever the vote changes. The election ends when a quorum
 * votes the same and no better vote arrives for FINALIZE_MS. It ends at once when no better vote can come:
 * all voters vote the same, or all but the lost leader, and the link to that one has ended.
 *
 * Rounds separate one election from the next. A server answers a vote of an older round, and joins the
 * round of a newer one. A server that has settled on a leader answers with that vote, so that a late server
 * joins it instead of starting over.
 *
 * The election only has to be live, not safe: two leaders of one election cannot both gather a quorum of
 * learners.
 *
 * Differences from upstream, and the reasons:
 * - The interval between repeated notifications doubles from MIN_INTERVAL_MS only up to `maxIntervalMs`
 *   (upstream: 60 s). It starts again when a link to a voter comes up. So a server that was alone for a
 *   long time takes part at once when it is connected again.
 * - A new link carries the current vote. Upstream repeats the last message, which may be stale.
 * - A silent link is replaced (see ElectionConnections.dropSilent).
 * - A worse vote of the same round is answered. Its sender may have begun after this server last sent its
 *   vote, and would otherwise hear of the better candidate only at the next repetition.
 * - A server never goes back to an older round. Upstream takes over the older round of an ensemble that it
 *   joins, so its next election repeats a number in which it has already decided.
 * - A server that waits for a better vote still answers a worse one, and joins a newer round. Upstream decides in the old
 *   round, which its quorum may have left.
 * - A server with restored data joins no leader with the replaced data. That leader steps down when it hears the vote.
 * - FINALIZE_MS runs from the moment of the quorum, not from the last message. Upstream always waits.
 * - From the configurations in notifications, a server adopts only the version, and only if the members are
 *   the same, unless its configuration allows to change members.
 *
 * Time to a leader: assume that the servers of a quorum Q are up and looking, that they are connected to
 * each other with one-way delay d, and that no other server interferes. Each server repeats its vote within
 * B = maxIntervalMs.
 * - A link that died in an earlier cut is noticed after L = tickTime·syncLimit and a repetition.
 * - A dial that hangs in such a cut ends after C = connectTimeout and is repeated within B.
 * - Then every pair is linked within 7d (a knock and the dial in answer). If the knock was lost, it takes a
 *   tick ≤ B longer.
 * - Each new link carries both votes. The highest round and then the best vote need one hop each to be
 *   known and one to be echoed.
 *
 *   T ≤ L + C + 3B + 10d + FINALIZE_MS                                      (electionBoundMs)
 *
 * If only the leader is lost, all links are up. Then T ≤ 4d from the moment when the last server of Q began
 * to look, provided that Q has all other voters; otherwise T ≤ 4d + FINALIZE_MS. Different rounds
 * at the beginning cost further hops.
 *
 * Why no wait is needed then: only the lost leader could still bring a better vote. If it is down, it does
 * not. If it is back already, some servers may have decided before they hear of its vote, and the others
 * vote for it. All voters are up in this case, so one of the two parts has a quorum and elects its leader,
 * unless neither has one, as with an even number of voters that is split into halves. The servers of the other part find no quorum, end
 * their roles within initLimit, and join.
 *
 * Upstream: FastLeaderElection (lookForLeader, WorkerReceiver).
 */
import { assert } from '../../../../base/assert.ts';
import {
  decodeNotification,
  encodeNotification,
  type Notification,
} from '../../../../wire/election.ts';
import type { Zxid } from '../../../../wire/zxid.ts';
import type { ServerConfig } from '../../context/config.ts';
import type { CoreContext } from '../../context/context.ts';
import type { Membership } from '../../membership/membership.ts';
import { type QuorumVerifier, tryParseQuorumVerifier } from '../../quorum/quorum-verifier.ts';
import { isRestored } from '../../storage/restored-epoch.ts';
import type { ElectionConnections, ElectionReceiver } from './connections.ts';
import { type Candidate, isBetter, isSameVote, type RecordedVote, type Vote } from './vote.ts';

export type ElectionState = 'idle' | 'looking' | 'leading' | 'following' | 'observing';
export type SettledState = Exclude<ElectionState, 'idle' | 'looking'>;

const FINALIZE_MS = 200;
const MIN_INTERVAL_MS = 200;
const NOTIFICATION_TIMER = 'election/notification';
const FINALIZE_TIMER = 'election/finalize';
/** Upstream's observers put this value into every field of their vote, so that it never wins. */
const LONG_MIN = -(2n ** 63n);
const NO_DATA = -1n;

/** The longest pause between two repetitions of an unchanged vote. */
function maxIntervalMs(tickTimeMs: number): number {
  return Math.max(2 * MIN_INTERVAL_MS, tickTimeMs);
}

/** The formula above: the longest time that a connected quorum needs to elect a leader. */
export function electionBoundMs(
  config: Pick<ServerConfig, 'tickTimeMs' | 'syncLimit' | 'connectTimeoutMs'>,
  delayMs: number,
): number {
  const silenceMs = config.tickTimeMs * config.syncLimit;
  const repeatMs = 3 * maxIntervalMs(config.tickTimeMs);
  return silenceMs + config.connectTimeoutMs + repeatMs + 10 * delayMs + FINALIZE_MS;
}

/** What this server has in its log, and the epoch that it last followed or led. */
interface History {
  readonly zxid: Zxid;
  readonly currentEpoch: number;
}

type Connections = Pick<ElectionConnections, 'send' | 'dropSilent' | 'isLinked'>;

export class FastLeaderElection implements ElectionReceiver {
  readonly #context: CoreContext;
  readonly #sid: number;
  readonly #membership: Membership;
  readonly #connections: Connections;
  readonly #onElected: (vote: Vote) => void;
  /** The last configuration of a peer that was compared. Most notifications repeat it. */
  #seenConfigText = '';

  #state: ElectionState = 'idle';
  #round = 0n;
  #history: History = { zxid: 0n as Zxid, currentEpoch: 0 };
  /** This server's own candidacy in the current election. */
  #own: Candidate = { leader: 0, zxid: NO_DATA, peerEpoch: NO_DATA };
  #proposal: Candidate = this.#own;
  /** Votes of the current round, by sender. */
  readonly #received = new Map<number, RecordedVote>();
  /** Votes of servers that have settled on a leader, from any round. */
  readonly #settled = new Map<number, RecordedVote>();
  #committed: Vote | undefined;
  /** The leader until this election began. */
  #lostLeader: number | undefined;
  #lookingSinceMs = 0;
  #intervalMs = MIN_INTERVAL_MS;
  #repeatDueMs = 0;
  #isFinalizing = false;
  /** Called when this server has a role, and a voter proposes a candidate that can be elected. */
  onRival: (sid: number, currentEpoch: number) => void = () => undefined;

  constructor(
    context: CoreContext,
    membership: Membership,
    connections: Connections,
    onElected: (vote: Vote) => void,
  ) {
    this.#context = context;
    this.#sid = context.config.sid;
    this.#membership = membership;
    this.#connections = connections;
    this.#onElected = onElected;
  }

  get state(): ElectionState {
    return this.#state;
  }
  get round(): bigint {
    return this.#round;
  }

  get #isAbstaining(): boolean {
    return this.#history.zxid === NO_DATA;
  }

  look(own: History): void {
    this.#history = own;
    this.#round = BigInt.asIntN(64, this.#round + 1n);
    this.#state = 'looking';
    this.#committed = undefined;
    this.#own = this.#membership.isVoter
      ? { leader: this.#sid, zxid: own.zxid, peerEpoch: BigInt(own.currentEpoch) }
      : { leader: Number(LONG_MIN), zxid: LONG_MIN, peerEpoch: LONG_MIN };
    this.#lookingSinceMs = this.#context.now();
    this.#received.clear();
    this.#settled.clear();
    this.#context.trace('ElectionStarted', { round: Number(this.#round) });
    this.#propose(this.#own);
    this.#intervalMs = MIN_INTERVAL_MS;
    this.#repeatIn(MIN_INTERVAL_MS);
    this.#considerQuorum();
  }

  /** Ends the election: the server has begun a role, either because of `vote` or without an election. */
  settle(state: SettledState, vote: Vote): void {
    this.#leaveElection();
    this.#state = state;
    if (vote.electionEpoch > this.#round) this.#round = vote.electionEpoch;
    this.#committed = vote;
  }

  /**
   * Puts the new epoch into the vote after synchronization. All members do this, so that a late server sees
   * equal votes.
   */
  updatePeerEpoch(epoch: number): void {
    if (this.#committed === undefined) return;
    this.#committed = { ...this.#committed, peerEpoch: epoch };
  }

  /**
   * Sends nothing until the next `look`. When its role has ended, a server must not report that it still
   * leads or follows while it reads its state back from disk.
   */
  retire(): void {
    this.#leaveElection();
    this.#state = 'idle';
    this.#lostLeader = this.#committed?.leader;
    this.#committed = undefined;
  }

  connected(sid: number): void {
    if (this.#state === 'idle') return;
    this.#connections.send(sid, this.#currentNotification());
    if (this.#state !== 'looking' || !this.#membership.hasVoter(sid)) return;
    this.#intervalMs = MIN_INTERVAL_MS;
    // Only move the repetition forward. Otherwise links that flap could delay it for ever.
    if (this.#repeatDueMs > this.#context.now() + MIN_INTERVAL_MS) this.#repeatIn(MIN_INTERVAL_MS);
  }

  disconnected(): void {
    if (this.#isFinalizing) this.#considerQuorum();
  }

  received(sid: number, payload: Uint8Array): void {
    if (this.#state === 'idle') return;
    const notification = decodeNotification(payload);
    if (notification === undefined) {
      this.#context.log('debug', 'notification ignored', { sid, sizeBytes: payload.length });
      return;
    }
    this.#compareMembers(sid, notification.config ?? '');
    if (!this.#membership.hasVoter(sid)) {
      this.#connections.send(sid, this.#currentNotification());
    } else if (this.#state !== 'looking') {
      if (notification.state === 'looking') {
        this.#connections.send(sid, this.#currentNotification());
        const { active } = this.#membership;
        const rival = Number(notification.leader);
        if (active.voters.includes(rival) && active.hasWeight(rival)) {
          this.onRival(rival, Number(notification.peerEpoch));
        }
      }
    } else {
      this.#receivedWhileLooking(sid, notification);
    }
  }

  /**
   * A server that was away learns here that the members have changed. Only active members are sent, so the change is
   * committed. A server with a role learns it from its leader.
   */
  #compareMembers(sid: number, text: string): void {
    if (text === this.#membership.activeText || text === this.#seenConfigText) return;
    const { isChangeable } = this.#membership;
    if (isChangeable ? this.#state !== 'looking' : !this.#membership.hasVoter(sid)) return;
    this.#seenConfigText = text;
    const theirs = tryParseQuorumVerifier(text);
    if (theirs === undefined || theirs.version <= this.#membership.active.version) return;
    if (!isChangeable) {
      this.#compareVersion(sid, theirs);
      return;
    }
    this.#context.log('info', 'a peer knows newer members', { sid, members: text });
    const hasChanged = !theirs.hasSameMembers(this.#membership.active);
    this.#membership.activate(theirs);
    const { version, voters } = theirs;
    this.#context.trace('MembersActivated', { version, voters: [...voters] });
    if (hasChanged) this.look(this.#history);
  }

  /**
   * Adopts a newer version of the same list of members. With reconfigEnabled=true, Apache's servers give
   * the list a version when they first elect a leader, and keep it on disk. A leader with an older version
   * has to refuse them.
   */
  #compareVersion(sid: number, theirs: QuorumVerifier): void {
    if (theirs.hasSameMembers(this.#membership.active)) {
      this.#membership.renewVersion(theirs.version);
      return;
    }
    const text = theirs.toText();
    this.#context.log('error', 'a peer has a newer list of members: correct zoo.cfg', {
      sid,
      text,
    });
  }

  #receivedWhileLooking(sid: number, notification: Notification): void {
    const { state, zxid, electionEpoch, peerEpoch, version } = notification;
    const leader = Number(notification.leader);
    if (state === 'looking' && electionEpoch < this.#round) {
      this.#connections.send(sid, this.#currentNotification());
    }
    if (!this.#membership.hasVoter(leader) || BigInt(leader) !== notification.leader) {
      // A server that becomes a voter by a change that is under way has no vote of its own. Its votes for others are needed,
      // and they only count in its round.
      const isNewer = state === 'looking' && electionEpoch > this.#round;
      if (isNewer && this.#membership.isChangeable) this.#joinRound(electionEpoch, this.#own);
      return;
    }
    const vote: RecordedVote = { leader, zxid, peerEpoch, electionEpoch, version, state };
    // Once a quorum is found, the decision of another server matters only if it is better or agrees.
    const matters =
      !this.#isFinalizing || this.#isBetter(vote, this.#proposal) || this.#isAgreeing(vote);
    if (state === 'looking') this.#handleLooking(sid, vote);
    else if (matters && (state === 'leading' || state === 'following'))
      this.#handleSettled(sid, vote);
  }

  /**
   * A candidate without weight never wins. Otherwise the history decides. Only the active members count here, because all
   * servers have to agree, and some may not have seen the proposed ones.
   */
  #isBetter(candidate: Candidate, than: Candidate): boolean {
    const { active } = this.#membership;
    const hasWeight = active.hasWeight(candidate.leader);
    if (hasWeight !== active.hasWeight(than.leader)) return hasWeight;
    return isBetter(candidate, than);
  }

  #handleLooking(sid: number, vote: RecordedVote): void {
    // A server without any data, not even an empty snapshot, takes no part in the election.
    if (this.#isAbstaining || vote.zxid === NO_DATA) return;
    if (vote.electionEpoch < this.#round) return;
    if (vote.electionEpoch > this.#round) {
      // Compare the vote with this server's own candidacy, not with its proposal from an older round.
      this.#joinRound(vote.electionEpoch, this.#isBetter(vote, this.#own) ? vote : this.#own);
    } else if (this.#isBetter(vote, this.#proposal)) {
      this.#propose(vote);
    } else if (this.#isBetter(this.#proposal, vote)) {
      this.#connections.send(sid, this.#currentNotification());
    }
    this.#received.set(sid, { ...vote, version: 0 });
    this.#considerQuorum();
  }

  #joinRound(round: bigint, candidate: Candidate): void {
    assert(round > this.#round, 'a server joins only later rounds', { round, own: this.#round });
    this.#round = round;
    this.#received.clear();
    this.#propose(candidate);
  }

  #handleSettled(sid: number, vote: RecordedVote): void {
    // The others may still name this server, which led before it lost its data.
    if (this.#isAbstaining && vote.leader === this.#sid) return;
    if (this.#isReplaced(vote)) return;
    if (vote.electionEpoch === this.#round) {
      // Within one round the epochs may differ, because some servers have synchronized already. Version 0
      // excludes the epoch from the comparison.
      this.#received.set(sid, { ...vote, version: 0 });
      if (this.#isElectedBy(this.#received, vote)) {
        this.#decide(vote);
        return;
      }
    }
    this.#settled.set(sid, vote);
    if (this.#isElectedBy(this.#settled, vote)) this.#decide(vote);
  }

  /**
   * Whether a restore on this server has replaced the history of that leader. If this server joined it, the leader could choose an
   * epoch above that of the restore, and the replaced history would count as the newer one.
   */
  #isReplaced(vote: RecordedVote): boolean {
    const own = this.#own;
    return isRestored(Number(own.peerEpoch), Number(vote.peerEpoch)) && this.#isBetter(own, vote);
  }

  /** Whether a quorum follows that leader and the leader itself reports that it leads. */
  #isElectedBy(votes: ReadonlyMap<number, RecordedVote>, vote: RecordedVote): boolean {
    return this.#hasQuorum(votes, vote) && this.#leaderConfirms(votes, vote);
  }

  #hasQuorum(votes: ReadonlyMap<number, RecordedVote>, vote: RecordedVote): boolean {
    const senders: number[] = [];
    for (const [sid, other] of votes) if (isSameVote(vote, other)) senders.push(sid);
    // Whether this server can lead with the proposed members too decides nothing for others.
    const quorum = vote.leader === this.#sid ? this.#membership : this.#membership.active;
    return quorum.containsQuorum(senders);
  }

  /**
   * Whether the leader itself confirms that it leads. Without this check, servers would follow a crashed
   * leader because others still name it. A restarted server would lead again because of votes from before
   * its restart.
   */
  #leaderConfirms(votes: ReadonlyMap<number, RecordedVote>, vote: RecordedVote): boolean {
    if (vote.leader === this.#sid) return vote.electionEpoch === this.#round;
    return votes.get(vote.leader)?.state === 'leading';
  }

  #propose(candidate: Candidate): void {
    const { leader, zxid, peerEpoch } = candidate;
    assert(this.#state === 'looking', 'only a looking server votes', { state: this.#state });
    assert(
      !this.#isAbstaining || candidate === this.#own,
      'a server without data supports no candidate',
    );
    // Where the members can change, so can the weights, and with them the order of the candidates.
    const isWorse = !this.#membership.isChangeable && this.#isBetter(this.#own, candidate);
    assert(!isWorse, 'a server votes for no history behind its own', { leader, zxid, peerEpoch });
    this.#proposal = { leader, zxid, peerEpoch };
    this.#stopFinalizing();
    if (this.#membership.isVoter) {
      if (this.#own.zxid !== NO_DATA) this.#received.set(this.#sid, this.#proposedVote());
    }
    // Where the members can change, others may count the vote of a server that does not count itself.
    if (this.#membership.isVoter || (this.#membership.isChangeable && leader >= 0)) {
      this.#context.trace('VoteCast', {
        leader,
        zxid,
        peerEpoch: Number(peerEpoch),
        round: Number(this.#round),
      });
    }
    this.#broadcast();
  }

  #proposedVote(): RecordedVote {
    return { electionEpoch: this.#round, version: 0, state: 'looking', ...this.#proposal };
  }

  #broadcast(): void {
    const payload = this.#currentNotification();
    for (const sid of this.#membership.voters) {
      if (sid !== this.#sid) this.#connections.send(sid, payload);
    }
  }

  #currentNotification(): Uint8Array {
    const committed = this.#committed;
    if (this.#state === 'looking' || this.#state === 'idle' || committed === undefined) {
      const { leader, zxid, peerEpoch } = this.#proposal;
      return encodeNotification({
        state: 'looking',
        leader: BigInt(leader),
        zxid,
        electionEpoch: this.#round,
        peerEpoch,
        config: this.#membership.activeText,
      });
    }
    return encodeNotification({
      state: this.#state,
      leader: BigInt(committed.leader),
      zxid: committed.zxid,
      electionEpoch: committed.electionEpoch,
      peerEpoch: BigInt(committed.peerEpoch),
      config: this.#membership.activeText,
    });
  }

  #repeatIn(intervalMs: number): void {
    this.#repeatDueMs = this.#context.now() + intervalMs;
    this.#context.setTimer(NOTIFICATION_TIMER, intervalMs, () => this.#repeat());
  }

  #repeat(): void {
    const { tickTimeMs, syncLimit } = this.#context.config;
    this.#connections.dropSilent(tickTimeMs * syncLimit, this.#lookingSinceMs);
    this.#broadcast();
    this.#intervalMs = Math.min(2 * this.#intervalMs, maxIntervalMs(tickTimeMs));
    this.#repeatIn(this.#intervalMs);
  }

  /** Its sender may have decided already. */
  #isAgreeing(vote: RecordedVote): boolean {
    return isSameVote(vote, this.#proposedVote());
  }

  #considerQuorum(): void {
    if (!this.#hasQuorum(this.#received, this.#proposedVote()) || !this.#knowsMembersOfLeader()) {
      return;
    }
    const mayChange = this.#mayHearBetter();
    if (this.#isFinalizing && mayChange) return;
    this.#isFinalizing = true;
    this.#context.setTimer(FINALIZE_TIMER, mayChange ? FINALIZE_MS : 0, () =>
      this.#decide(this.#proposedVote()),
    );
  }

  /**
   * Where the members can change, a server hears from its leader before it follows it. So it has saved the members that
   * are active there before it gets any history with a later change.
   */
  #knowsMembersOfLeader(): boolean {
    const { leader } = this.#proposal;
    return !this.#membership.isChangeable || leader === this.#sid || this.#received.has(leader);
  }

  /** Whether a voter that does not agree yet could still send a better vote. */
  #mayHearBetter(): boolean {
    return this.#membership.voters.some((sid) => {
      const vote = this.#received.get(sid);
      if (vote !== undefined && this.#isAgreeing(vote)) return false;
      return sid !== this.#lostLeader || this.#connections.isLinked(sid);
    });
  }

  #stopFinalizing(): void {
    if (!this.#isFinalizing) return;
    this.#isFinalizing = false;
    this.#context.cancelTimer(FINALIZE_TIMER);
  }

  /**
   * Ends the election with this vote. The caller must do nothing afterwards: the new role may fail at once
   * and begin another election.
   */
  #decide({ leader, zxid, electionEpoch, peerEpoch }: RecordedVote): void {
    assert(this.#state === 'looking', 'only a looking server decides', { state: this.#state });
    const vote: Vote = {
      leader,
      zxid: zxid as Zxid,
      electionEpoch,
      peerEpoch: Number(peerEpoch),
    };
    const learning = this.#membership.isObserver || this.#isAbstaining ? 'observing' : 'following';
    this.settle(leader === this.#sid ? 'leading' : learning, vote);
    this.#context.trace('Elected', {
      leader,
      zxid,
      peerEpoch: vote.peerEpoch,
      round: Number(electionEpoch),
    });
    this.#onElected(vote);
  }

  #leaveElection(): void {
    this.#stopFinalizing();
    this.#context.cancelTimer(NOTIFICATION_TIMER);
    this.#received.clear();
    this.#settled.clear();
  }
}
