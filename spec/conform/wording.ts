/** Says in words what a server did and why the model does not, for readers who know ZooKeeper and not the model. */
import type { ProtocolAct, ProtocolActs, ProtocolEvent } from '../../src/wire/protocol-event.ts';
import type { Zxid } from '../models/zab/history.ts';
import type { Message, Server } from '../models/zab/system-state.ts';
import { type Candidate, showZxid } from './reported.ts';

type Wording = { readonly [A in ProtocolAct]: (args: ProtocolActs[A], node: number) => string };

/** Each continues `server 2 …`. */
const did: Wording = {
  Recovered: ({ lastZxid }) => `loaded a log up to ${lastZxid} from its disk`,
  Retained: ({ lastZxid }) =>
    `kept its tree in memory, up to ${lastZxid}, when it stopped leading or following`,
  ElectionStarted: ({ round }) => `began election round ${round}`,
  VoteCast: (vote, node) => `voted for ${candidateWords(vote, node)}`,
  Elected: ({ leader }, node) =>
    leader === node ? 'decided to lead' : `decided to follow server ${leader}`,
  Connected: ({ leader }) => `connected to server ${leader} as its leader`,
  FollowerInfoReceived: ({ from }) => `received FOLLOWERINFO from server ${from}`,
  EpochProposed: ({ epoch }) => `proposed epoch ${epoch}`,
  AcceptedEpochSaved: ({ epoch }) => `accepted epoch ${epoch}`,
  EpochKnown: ({ epoch }) => `took epoch ${epoch} as one that it had accepted before`,
  EpochAckReceived: ({ from }) => `received ACKEPOCH from server ${from}`,
  CurrentEpochSaved: ({ epoch }) => `saved current epoch ${epoch}`,
  SyncChosen: ({ learner, mode, learnerZxid, zxid }) =>
    `synchronized server ${learner}, whose log ended at ${learnerZxid}, by ${mode} to ${zxid}`,
  SyncReceived: ({ mode, zxid }) => `received ${mode} to ${zxid}`,
  Truncated: ({ zxid }) => `cut its log at ${zxid}`,
  SnapshotInstalled: ({ zxid }) => `installed the snapshot of ${zxid}`,
  NewLeaderReceived: ({ epoch }) => `received NEWLEADER of epoch ${epoch}`,
  NewLeaderAcked: ({ epoch }) => `acknowledged NEWLEADER of epoch ${epoch}`,
  NewLeaderAckReceived: ({ from }) => `received the ACK of NEWLEADER from server ${from}`,
  LeaderEstablished: ({ epoch, quorum }) =>
    `began to lead epoch ${epoch} with ${serversOf(quorum)}`,
  LearnerActivated: ({ leader }) => `began to serve as a follower of server ${leader}`,
  ProposalSent: ({ zxid, op }) => `proposed ${op} ${zxid}`,
  ProposalReceived: ({ zxid }) => `received the proposal of ${zxid}`,
  TxnFlushed: ({ zxid }) => `reported ${zxid} as flushed`,
  ProposalAcked: ({ zxid }) => `acknowledged ${zxid}`,
  AckReceived: ({ zxid, from }) => `received the ACK of ${zxid} from server ${from}`,
  ProposalCommitted: ({ zxid, acks }) => `committed ${zxid} after ACKs of ${serversOf(acks)}`,
  CommitReceived: ({ zxid }) => `received the COMMIT of ${zxid}`,
  TxnApplied: ({ zxid, op }) => `applied ${op} ${zxid}`,
  SnapshotStarted: ({ zxid }) => `began a snapshot of ${zxid}`,
  SnapshotTaken: ({ zxid }) => `finished a snapshot of ${zxid}`,
  SessionCreated: ({ session }) => `created session ${session}`,
  SessionExpired: ({ session }) => `let session ${session} expire`,
  SessionClosed: ({ session }) => `closed session ${session}`,
  SessionRevalidated: ({ session, valid }) =>
    `found session ${session} ${valid ? 'valid' : 'not valid'}`,
  SessionMoved: ({ session }) => `found that session ${session} had moved`,
  MembersActivated: ({ voters }) =>
    `counted the votes of servers ${voters.join(', ')} from then on`,
  RoleEnded: ({ role }) => `stopped ${role}`,
  ClockTicked: () => 'reported its state',
};

export function whatHappened({ act, args, node }: ProtocolEvent): string {
  return `server ${node} ${(did[act] as (args: unknown, node: number) => string)(args, node)}`;
}

/** `server 2 (epoch 1, last zxid 0x100000022)` */
export function candidateWords({ leader, zxid, peerEpoch }: Candidate, voter: number): string {
  return `${leader === voter ? 'itself' : `server ${leader}`} (epoch ${peerEpoch}, last zxid ${zxid})`;
}

/** `COMMIT of 0x100000007` */
export function messageWords(message: Message): string {
  if (message.type === 'PROPOSAL') return `PROPOSAL of ${showZxid(message.txn.zxid)}`;
  return 'zxid' in message ? `${message.type} of ${showZxid(message.zxid)}` : message.type;
}

/** For a transaction out of order. It continues what the server did. */
export function dueWords(due: Zxid | undefined, verb: string): string {
  if (due === undefined) return `although it had nothing left to ${verb}`;
  return `although ${showZxid(due)} was the next one to ${verb}`;
}

/** The phases of a learner. */
const phases: Readonly<Record<string, string>> = {
  connecting: 'while it connected to its leader',
  discovery: 'while the new epoch was not agreed on',
  synchronization: 'while it synchronized with its leader',
  truncating: 'while its log had to be cut',
  loading: 'while it loaded a snapshot',
  logging: 'before it had logged the transactions of its synchronization',
  saved: 'before it acknowledged NEWLEADER',
  waiting: 'while it waited for UPTODATE',
};

/** Continues `whatHappened`. */
export function whyNot(
  { kind, reason, words }: Refusal,
  { role, phase }: Server,
  act: string,
): readonly string[] {
  const why = words ?? `but ${reason}`;
  // The phase before a recovery says nothing about it.
  const isInPhase = role === 'following' && act !== 'Recovered';
  const when =
    isInPhase && (kind === 'fields' || kind === 'unsendable') ? phases[phase] : undefined;
  return when === undefined ? [`, ${why}`] : [` ${when}`, `, ${why}`];
}

function serversOf(nodes: readonly number[]): string {
  if (nodes.length === 0) return 'no server';
  if (nodes.length === 1) return `server ${nodes[0]}`;
  return `servers ${nodes.slice(0, -1).join(', ')} and ${nodes.at(-1)}`;
}

const quorumGuards: Readonly<Record<string, string>> = {
  'i has found an epoch': 'a quorum with lower accepted epochs had connected to it',
  'a quorum accepted, or NEWLEADER came': 'a quorum had accepted that epoch, or NEWLEADER had come',
  'a quorum has acknowledged it': 'a quorum had acknowledged it',
  'a quorum has acknowledged NEWLEADER': 'a quorum had acknowledged NEWLEADER',
};

/** Guards whose labels say nothing outside of the model. */
const guards: Readonly<Record<string, string>> = {
  'i has kept its memory': 'its synchronization was complete',
  'the next one is logged': 'it was logged',
  'the next one is flushed': 'it was flushed',
  'all that is logged is flushed': 'all that it had logged was flushed',
  'all that is committed is logged': 'all that was committed was in its log',
  'the next one is committed': 'it was committed',
  'what was applied is on disk': 'all that it had applied was on its disk',
  ...quorumGuards,
};

/** True for a guard or a field that counts a quorum. */
export const countsQuorum = (name: string): boolean =>
  name in quorumGuards || name === 'acks' || name === 'quorum';

/** The guards that were false, as what the server should have waited for. The model calls the server `i` and its partner `j`. */
export function guardWords(labels: readonly string[]): string {
  if (labels.every((label) => label in guards))
    return `before ${labels.map((label) => guards[label]).join(' and ')}`;
  const condition = labels.join(' and ').replaceAll(/\bi\b/g, 'the server');
  return `which ZAB allows only if ${condition.replaceAll(/\bj\b/g, 'its partner')}`;
}

const fields: Readonly<Record<string, string>> = {
  acceptedEpoch: 'its accepted epoch',
  currentEpoch: 'its current epoch',
  lastLogged: 'the end of its log',
  lastFlushed: 'the end of what it had flushed',
  lastApplied: 'the last transaction that it had applied',
  lastZxid: 'the end of its log',
  learnerZxid: 'the end of that log',
  mode: 'the mode',
  zxid: 'the zxid',
  epoch: 'the epoch',
};

/** For a field that has another value than in the model. It continues what the server did. */
export function fieldWords(field: string, actual: string, due: string): string {
  if (field !== 'acks' && field !== 'quorum')
    return `but ${fields[field] ?? field} should have been ${due}, not ${actual}`;
  const servers = serversOf(due === '' ? [] : due.split(',').map(Number));
  return `but in fact it had the ACKs of ${servers}`;
}

/**
 * Why an event was refused: it is impossible in the model, or it breaks a promise. `message`: another server has not sent
 * what the event receives, so that the other one may be at fault.
 */
export interface Refusal {
  readonly kind:
    | 'guard'
    | 'message'
    | 'fields'
    | 'order'
    | 'impossible'
    | 'invariant'
    /** The server sent a message that it does not send in this state. */
    | 'unsendable'
    /** The server came back without transactions that it had flushed. */
    | 'lost-log';
  readonly reason: string;
  /** The same for readers who do not know the model. It continues a sentence about what the server did. */
  readonly words?: string;
  /** The server decided without the quorum that the step needs. */
  readonly lacksQuorum?: true;
}
