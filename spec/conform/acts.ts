/**
 * Maps every protocol event to the model. The compiler checks that each act is explained here, in one of three
 * ways: by the action of the same name; by another action (a leader's AcceptedEpochSaved is the model's
 * EpochProposed); or as a stutter, which leaves the model's state as it is and is compared with earlier events.
 *
 * An event that receives a message, or relies on what another server has said, may have to wait until the other
 * server's events have been followed that far. Every other event must be explained at once, or the trace is
 * rejected.
 */

import type { ProtocolAct, ProtocolEvent } from '../../src/wire/protocol-event.ts';
import { putIn } from '../kernel/value.ts';
import { compareZxids } from '../models/zab/history.ts';
import { knownAt } from '../models/zab/system-members.ts';
import { change, type MessageOf, type Sid } from '../models/zab/system-state.ts';
import type { Attempt } from './attempt.ts';
import { elected, electionStarted, leads, voteCast } from './election.ts';
import { type ActionName, nodeOf, sidOf } from './ensemble-model.ts';
import { roleOf } from './projection.ts';
import { recovered, retained } from './recovery.ts';

export interface Explanation<E> {
  /** How it is followed: by one step of the model, by several, or by none. */
  readonly by: 'action' | 'composition' | 'stutter';
  /** Whether it depends on what other servers have done. */
  readonly waits?: true;
  /** Nothing else depends on this event. If it is missing or comes twice, the check does not notice. */
  readonly standsAlone?: true;
  explain(a: Attempt, event: E): boolean | readonly Attempt[];
}

type ExplanationOf<A> = Explanation<Extract<ProtocolEvent, { readonly act: A }>>;

/** An act that has no action of the same name must be a stutter. */
type Acts = {
  readonly [A in ProtocolAct]: A extends ActionName
    ? ExplanationOf<A>
    : ExplanationOf<A> & { readonly by: 'stutter' };
};

const discovery = {
  Connected: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const { leader, phase } = a.server;
      const isDialling = leader === sidOf(args.leader) && phase === 'connecting';
      if (!a.must(isDialling && !a.reported.isUnheard, 'it does not dial that server'))
        return false;
      return a.take('Connected');
    },
  },
  FollowerInfoReceived: {
    by: 'action',
    waits: true,
    explain: (a, event) => {
      const { args } = event;
      const j = sidOf(args.from);
      if (a.connections.isLate(event)) return isReplaced(a, j);
      const epoch = a.from(j, 'FOLLOWERINFO')?.epoch;
      return (
        epoch !== undefined &&
        a.same('epoch', args.epoch, epoch) &&
        a.take('FollowerInfoReceived', { i: a.i, j })
      );
    },
  },
  /** A leader saves the epoch as well; that is when the model says that it proposes it. */
  AcceptedEpochSaved: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      if (a.server.role !== 'leading') {
        const epoch = a.fromLeader('LEADERINFO')?.epoch;
        return (
          epoch !== undefined && a.same('epoch', args.epoch, epoch) && a.take('AcceptedEpochSaved')
        );
      }
      a.updates.next = {
        act: 'EpochProposed',
        because: 'a leader that has saved the epoch proposes it',
        matches: (next) => next.act === 'EpochProposed' && next.args.epoch === args.epoch,
      };
      return a.take('EpochProposed') && a.same('epoch', args.epoch, a.server.acceptedEpoch);
    },
  },
  EpochProposed: {
    by: 'stutter',
    explain: (a) => a.must(a.reported.next?.act === 'EpochProposed', 'no epoch was saved before'),
  },
  EpochKnown: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const epoch = a.fromLeader('LEADERINFO')?.epoch;
      return epoch !== undefined && a.same('epoch', args.epoch, epoch) && a.take('EpochKnown');
    },
  },
  EpochAckReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const j = sidOf(args.from);
      const message = a.from(j, 'ACKEPOCH');
      return (
        message !== undefined &&
        a.same('epoch', args.epoch, message.epoch ?? -1) &&
        a.sameZxid('zxid', args.zxid, message.zxid) &&
        a.take('EpochAckReceived', { i: a.i, j })
      );
    },
  },
  CurrentEpochSaved: {
    by: 'action',
    explain: (a, { args }) =>
      a.take('CurrentEpochSaved') && a.same('epoch', args.epoch, a.server.currentEpoch),
  },
} satisfies Partial<Acts>;

/**
 * The leader reads a FOLLOWERINFO of an old connection, and closes the learner's newest one for it. The learner
 * still receives the messages that the leader had sent before. If the newest one is closed already, nothing changes.
 */
function isReplaced(a: Attempt, j: Sid): boolean {
  if (a.server.handlers[j] == null) return a.must(a.server.role === 'leading', 'it does not lead');
  const [one, other] = a.i < j ? [a.i, j] : [j, a.i];
  const sent = a.state.messages[a.i][j];
  const isClosed =
    a.silently('Partitioned', { i: one, j: other }) && a.silently('Healed', { i: one, j: other });
  if (isClosed) a.state = { ...a.state, messages: putIn(a.state.messages, a.i, j, sent) };
  return isClosed;
}

const synchronization = {
  SyncChosen: { by: 'action', explain: (a, { args }) => syncChosen(a, args) },
  SyncReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const message = a.fromLeader(args.mode);
      return (
        message !== undefined &&
        a.sameZxid('zxid', args.zxid, message.zxid) &&
        a.take('SyncReceived', { i: a.i, mode: args.mode })
      );
    },
  },
  Truncated: {
    by: 'action',
    explain: (a, { args }) => a.sameZxid('zxid', args.zxid, a.server.target) && a.take('Truncated'),
  },
  SnapshotInstalled: {
    by: 'action',
    explain: (a, { args }) => {
      // The server gives up the snapshot that it was writing.
      a.updates.snapshot = undefined;
      return (
        a.sameZxid('zxid', args.zxid, a.fromLeader('SNAP')?.zxid) && a.take('SnapshotInstalled')
      );
    },
  },
  NewLeaderReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const epoch = a.fromLeader('NEWLEADER')?.epoch;
      return (
        epoch !== undefined && a.same('epoch', args.epoch, epoch) && a.take('NewLeaderReceived')
      );
    },
  },
  NewLeaderAcked: {
    by: 'action',
    explain: (a, { args }) => a.take('NewLeaderAcked') && a.same('epoch', args.epoch, epochOf(a)),
  },
  NewLeaderAckReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => a.take('NewLeaderAckReceived', { i: a.i, j: sidOf(args.from) }),
  },
  LeaderEstablished: {
    by: 'action',
    explain: (a, { args }) => {
      const { elected: vote } = a.reported;
      if (vote !== undefined) a.learn(leads(vote, args.epoch));
      const quorum = a.server.newLeaderAcks.map(nodeOf).sort((one, other) => one - other);
      return (
        a.same('quorum', String(args.quorum), String(quorum)) &&
        a.same('epoch', args.epoch, epochOf(a)) &&
        a.take('LeaderEstablished')
      );
    },
  },
  LearnerActivated: {
    by: 'action',
    waits: true,
    explain: (a, { args }) =>
      a.fromLeader('UPTODATE') !== undefined &&
      a.same('epoch', args.epoch, epochOf(a)) &&
      a.same('leader', sidOf(args.leader), a.server.leader) &&
      a.take('LearnerActivated'),
  },
} satisfies Partial<Acts>;

const epochOf = (a: Attempt): number => a.server.epoch;

const broadcast = {
  ProposalSent: {
    by: 'action',
    explain: (a, { args }) => {
      const isExpiry = args.op === 'closeSession' && args.cxid === 0;
      const isExpected = a.reported.next?.act === 'ProposalSent';
      return (
        a.must(
          isExpiry === isExpected,
          'a session is closed without its client only when it has expired',
        ) &&
        (args.members === undefined
          ? a.take('ProposalSent')
          : a.take('ChangeProposed', { i: a.i, members: args.members })) &&
        a.sameZxid('zxid', args.zxid, a.server.pending.at(-1)?.txn.zxid) &&
        a.learn(`the operation of ${args.zxid}`, args.op) &&
        a.learn(`the session of ${args.zxid}`, args.session) &&
        (args.op !== 'createSession' || a.learn(askedFor(args.session)))
      );
    },
  },
  ProposalReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const proposed = a.fromLeader('PROPOSAL');
      return (
        proposed !== undefined &&
        a.sameZxid('zxid', args.zxid, proposed.txn.zxid) &&
        a.take('ProposalReceived')
      );
    },
  },
  /** The model's flush is seen in `lastFlushed`; here a server counts it as its own vote. */
  TxnFlushed: {
    by: 'stutter',
    explain: (a, { args }) => {
      const { flushed, log, role } = a.server;
      const zxid = a.zxid(args.zxid);
      a.updates.flushed = zxid;
      if (role === 'following') {
        a.updates.next = {
          act: 'ProposalAcked',
          because: 'what a follower has flushed it acknowledges',
          matches: (next) => next.act === 'ProposalAcked' && next.args.zxid === args.zxid,
        };
      }
      const place = a.place(args.zxid);
      return (
        a.learn(flushedBy(a, args.zxid)) &&
        a.must(role !== 'looking' && log.length > 0, 'there is nothing to flush') &&
        a.must(place > 0 && place <= flushed, 'the disk does not have it') &&
        a.must(compareZxids(zxid, a.reported.flushed) > 0, 'it was reported as flushed before')
      );
    },
  },
  ProposalAcked: {
    by: 'action',
    explain: (a, { args }) =>
      a.sameZxid('zxid', args.zxid, a.reported.flushed) &&
      a.sameZxid('zxid', args.zxid, a.server.log[a.server.acked]?.zxid) &&
      a.take('ProposalAcked'),
  },
  AckReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const j = sidOf(args.from);
      const acked = a.from(j, 'ACK');
      return (
        acked !== undefined &&
        a.sameZxid('zxid', args.zxid, acked.zxid) &&
        a.take('AckReceived', { i: a.i, j })
      );
    },
  },
  ProposalCommitted: {
    by: 'action',
    explain: (a, { args }) => {
      const first = a.server.pending[0];
      const others = first?.acks.map(nodeOf) ?? [];
      // An observer that was removed follows and acknowledges, but is not part of the model.
      const reported =
        a.state.members === undefined
          ? args.acks
          : args.acks.filter((node) => sidOf(node) in a.state.servers);
      const isOwn = a.common.knows(flushedBy(a, args.zxid));
      const acks = [...others, ...(isOwn ? [a.event.node] : [])].sort((one, other) => one - other);
      return (
        a.sameZxid('zxid', args.zxid, first?.txn.zxid) &&
        a.same('acks', String(reported), String(acks)) &&
        a.take('ProposalCommitted')
      );
    },
  },
  CommitReceived: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const committed = a.fromLeader('COMMIT');
      return (
        committed !== undefined &&
        a.sameZxid('zxid', args.zxid, committed.zxid) &&
        a.take('CommitReceived')
      );
    },
  },
  TxnApplied: {
    by: 'action',
    explain: (a, { args }) => {
      if (args.op === 'createSession') {
        a.updates.next = { act: 'SessionCreated', because: 'a session was created' };
      } else if (args.op === 'closeSession') {
        a.updates.next = { act: 'SessionClosed', because: 'a session was closed' };
      }
      return (
        a.sameZxid('zxid', args.zxid, a.server.pending[0]?.txn.zxid) &&
        isProposed(a, args) &&
        a.agrees(`the effect of ${args.zxid}`, args.op) &&
        a.agrees(`the digest after ${args.zxid}`, args.digest) &&
        a.take('TxnApplied')
      );
    },
  },
  SnapshotStarted: {
    by: 'stutter',
    explain: (a, { args, post }) => {
      a.updates.snapshot = args.zxid;
      // In read-only mode, the tree of a server without a leader lacks the uncommitted end of its log.
      const isHeldBack =
        post.role === 'looking' && compareZxids(a.zxid(args.zxid), a.zxid(post.lastApplied)) < 0;
      return (
        a.must(a.reported.snapshot === undefined, 'a snapshot is being written already') &&
        (isHeldBack || a.same('zxid', args.zxid, post.lastApplied))
      );
    },
  },
  SnapshotTaken: {
    by: 'action',
    explain: (a, { args }) => {
      a.updates.snapshot = undefined;
      if (!a.same('zxid', args.zxid, a.reported.snapshot)) return false;
      const isKept = !a.reported.isEnding || a.server.phase === 'broadcast';
      if (!a.must(isKept, 'it was reading its disk back')) return false;
      const at = a.place(args.zxid);
      // An operator may ask for a snapshot that the server has already.
      if (at >= 0 && a.server.snapshots.includes(at)) return true;
      // A snapshot takes long to write. Meanwhile the beginning of the model's log may have been cut off.
      return at < 0 ? notedBeforeLog(a, args.zxid) : a.take('SnapshotTaken', { i: a.i, at });
    },
  },
} satisfies Partial<Acts>;

/** A later recovery begins with this snapshot. Within one epoch the zxids count the transactions that were cut off. */
function notedBeforeLog(a: Attempt, text: string): true {
  const [epoch, counter] = a.zxid(text);
  const { log, snapshots } = a.server;
  const first = log[0]?.zxid;
  if (first !== undefined && first[0] === epoch) {
    const at = 1 - (first[1] - counter);
    a.state = change(a.state, a.i, { snapshots: [...snapshots, at] });
  }
  return true;
}

/** True if the applied operation is the proposed one, or an error. */
function isProposed(a: Attempt, { zxid, op }: { readonly zxid: string; readonly op: string }) {
  const proposed = a.common.valueOf(`the operation of ${zxid}`);
  return op === 'error' || a.same('op', op, proposed);
}

const flushedBy = (a: Attempt, zxid: string): string => `server ${a.event.node} flushed ${zxid}`;

/** The model has no sessions. Their events are compared with the transaction that caused them. */
const sessions = {
  SessionCreated: {
    by: 'stutter',
    explain: (a, { args, post }) =>
      a.must(a.reported.next?.act === 'SessionCreated', 'no session was created') &&
      a.agrees(`the session of ${post.lastApplied}`, args.session) &&
      a.agrees(`the timeout of ${post.lastApplied}`, String(args.timeoutMs)),
  },
  SessionClosed: {
    by: 'stutter',
    explain: (a, { args, post }) =>
      a.must(a.reported.next?.act === 'SessionClosed', 'no session was closed') &&
      a.agrees(`the session of ${post.lastApplied}`, args.session),
  },
  SessionExpired: {
    by: 'stutter',
    explain: (a, { args }) => {
      a.updates.next = {
        act: 'ProposalSent',
        because: 'a session that expired is closed',
        matches: (next) =>
          next.act === 'ProposalSent' &&
          next.args.op === 'closeSession' &&
          next.args.session === args.session,
      };
      return a.must(
        isServing(a) && a.server.role === 'leading',
        'it was not an established leader',
      );
    },
  },
  SessionRevalidated: {
    by: 'stutter',
    standsAlone: true,
    explain: (a, { args, node }) => {
      const isLearner = a.server.handlers[sidOf(args.via)] != null;
      return (
        a.must(isServing(a) && a.server.role === 'leading', 'it was not an established leader') &&
        a.must(args.via === node || isLearner, `server ${args.via} is not a learner of it`) &&
        a.must(!args.valid || a.common.knows(askedFor(args.session)), 'no client asked for it')
      );
    },
  },
  SessionMoved: {
    by: 'stutter',
    standsAlone: true,
    explain: (a) => a.must(isServing(a), 'it does not serve'),
  },
} satisfies Partial<Acts>;

const askedFor = (session: string): string => `session ${session} was asked for`;

const isServing = (a: Attempt): boolean => a.server.phase === 'broadcast' && !a.reported.isEnding;

export const acts: Acts = {
  Recovered: { by: 'composition', waits: true, explain: recovered },
  Retained: { by: 'composition', explain: retained },
  ElectionStarted: { by: 'stutter', explain: electionStarted },
  VoteCast: { by: 'stutter', waits: true, explain: voteCast },
  Elected: { by: 'action', waits: true, explain: elected },
  /** The model takes this step only when memory has been read back from disk, or agrees with it. */
  RoleEnded: {
    by: 'stutter',
    explain: (a, { args }) => {
      a.updates.isEnding = true;
      a.updates.successor = args.successor;
      return (
        a.must(!a.reported.isEnding, 'it has ended before') && a.same('role', args.role, roleOf(a))
      );
    },
  },
  ClockTicked: { by: 'stutter', standsAlone: true, explain: () => true },
  MembersActivated: {
    by: 'action',
    waits: true,
    explain: (a, { args }) => {
      const version = a.zxid(args.version);
      const voters = (): string => String(knownAt(a.state, a.i)?.voters);
      if (!a.must(a.state.members !== undefined, 'the members of this ensemble cannot change'))
        return false;
      // The first members get their version without a transaction.
      if (version[1] === 0) return a.same('voters', String(args.voters), voters());
      const isActive =
        a.server.role === 'leading'
          ? a.sameZxid('version', args.version, knownAt(a.state, a.i)?.version)
          : a.take('MembersActivated', { i: a.i, version });
      a.updates.mayLookAgain = true;
      return isActive && a.same('voters', String(args.voters), voters());
    },
  },
  ...discovery,
  ...synchronization,
  ...broadcast,
  ...sessions,
};

/** After the step, the learner's synchronization must have the mode that the event names. */
function syncChosen(
  a: Attempt,
  args: Extract<ProtocolEvent, { readonly act: 'SyncChosen' }>['args'],
): boolean {
  const j = sidOf(args.learner);
  const isAsked = a.sameZxid('learnerZxid', args.learnerZxid, a.server.handlers[j]?.zxid);
  const before = a.state.messages[a.i];
  const { window } = a.server;
  // The model counts transactions, and has no limit of bytes.
  const start = args.windowStart === undefined ? window : a.place(args.windowStart) - 1;
  // The leader has read older transactions from its log. For this choice they belong to its window.
  const reach = args.history === undefined ? start : Math.min(start, a.place(args.history) - 1);
  a.state = change(a.state, a.i, { window: reach });
  if (!isAsked || !a.take('SyncChosen', { i: a.i, j })) return false;
  a.state = change(a.state, a.i, { window });
  const sent = a.state.messages[a.i][j][before[j].length];
  // The learner may have disconnected already. Then the model sends no message to compare with.
  if (sent === undefined) return true;
  if (!a.same('mode', args.mode, sent.type)) return false;
  const { zxid } = sent as MessageOf<'DIFF' | 'TRUNC' | 'SNAP'>;
  return a.sameZxid('zxid', args.zxid, zxid);
}
