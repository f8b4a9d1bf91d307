/**
 * Maps every message on a wire to the model: the step that sends it, and the unseen steps that must come
 * before it. A server sends a message before the tap sees it, and the tap saw everything that the server had
 * read before that. So the order of the record is a possible order of events. There is one exception: a
 * leader's queue to one learner may lag behind its queues to others. The step is taken when the first learner
 * is sent the message.
 *
 * Behaviour that the wire cannot decide is accepted. This includes harmless differences between Apache's
 * servers and the model. A leader may queue PROPOSAL and COMMIT before UPTODATE. It chooses between DIFF,
 * TRUNC and SNAP depending on the transactions in its memory. A learner acknowledges committed transactions
 * again, and also uncommitted ones that came before its UPTODATE.
 */

import { compareZxids, sameZxid, type Txn, type Zxid } from '../models/zab/history.ts';
import { quorumOf } from '../models/zab/system-members.ts';
import {
  acksOf,
  change,
  type Handler,
  head,
  indexOfPending,
  isConnected,
  lastQueued,
  loggedCount,
  type Message,
  type Server,
  type Sid,
  sidsOf,
} from '../models/zab/system-state.ts';
import { nodeOf, placeOf, sidOf, zxidAt } from './ensemble-model.ts';
import type { BlockMessage, Observation, Seen } from './observation.ts';
import { showZxid } from './reported.ts';
import type { Block, Wire } from './wire-record.ts';
import { endOf, type WireWalk } from './wire-walk.ts';
import { dueWords, messageWords } from './wording.ts';

/** Why a message is ignored instead of explained. */
export type Left = 'late' | 'again' | 'early';

export function explainObservation(
  w: WireWalk,
  one: Observation,
  wire: Wire,
): readonly WireWalk[] | Left {
  const [i, j] = [sidOf(wire.leader), sidOf(wire.learner)];
  const isNewest = w.around.newest.get(wire.learner) === one.connection;
  if (one.message === 'FOLLOWERINFO') {
    return w.must(!isNewest, 'it has come before') ? followerInfo(w, one, wire) : [];
  }
  if (!isNewest) return 'late';
  const explained =
    one.from === wire.leader ? ofLeader(w, one, { wire, i, j }) : ofLearner(w, one, { wire, i, j });
  if (typeof explained === 'string') return explained;
  return explained ? [w] : [];
}

/** A connection of learner j to leader i. */
interface On {
  readonly wire: Wire;
  readonly i: Sid;
  readonly j: Sid;
}

// --- roles ---------------------------------------------------------------------------------------

/** The sender has ended its former role. If it got an answer, there is a server that leads. */
function followerInfo(
  w: WireWalk,
  { acceptedEpoch, from, sid = from }: Seen<'FOLLOWERINFO'>,
  { epoch, isCounted = false, leader, learner }: Wire,
): readonly WireWalk[] {
  const [i, j] = [sidOf(leader), sidOf(learner)];
  if (!w.same('sid', sid, from)) return [];
  const left = w.leave(j).filter((way) => {
    return (
      way.same('acceptedEpoch', acceptedEpoch, way.server(j).acceptedEpoch) || keepRefusal(way, w)
    );
  });
  if (epoch === undefined) return left;
  return left
    .flatMap((way) => {
      const led = leads(way, i, epoch);
      if (led.length === 0) keepRefusal(way, w);
      return led;
    })
    .filter((way) => {
      const isConnected =
        way.readRest(i, j) &&
        way.take('Elected', { i: j, leader: i }) &&
        way.take('Connected', { i: j }) &&
        (!isCounted || way.count(i, j, epoch));
      return isConnected || keepRefusal(way, w);
    });
}

function leads(w: WireWalk, i: Sid, epoch: number): readonly WireWalk[] {
  const server = w.server(i);
  const isSameReign = server.epoch === epoch || server.epoch === 0;
  if (server.role === 'leading' && isSameReign) return [w];
  return w.leave(i).filter((way) => way.take('Elected', { i, leader: i }) || keepRefusal(way, w));
}

function keepRefusal(way: WireWalk, w: WireWalk): false {
  w.refusal ??= way.refusal;
  return false;
}

// --- to a learner --------------------------------------------------------------------------------

function ofLeader(w: WireWalk, one: Observation, on: On): boolean | Left {
  const { wire, i, j } = on;
  const { block } = wire;
  if (one.message === 'PROPOSAL' && !isItself(w, one)) return false;
  const at = placeOfSent(w, one, on);
  if (at >= 0) return sees(w, on, at);
  if (isInSnapshot(w, one, block)) return 'again';
  const { epoch, handlers, role } = w.server(i);
  // One end has closed the connection, but messages are still queued.
  const isLed = role === 'leading' && (epoch === wire.epoch || epoch === 0);
  const isOver = !isLed || !isConnected(w.server(j), i);
  if (isOver) return 'late';
  const handler = handlers[j];
  if (handler == null)
    return w.refuse('order', `server ${nodeOf(j)} has more than its leader, and was sent away`);
  if (one.message === 'NEWLEADER' && !w.same('epoch', one.epoch, epoch)) return false;
  const isOfBlock = block !== undefined && one.n <= block.endsAt && !handler.isForwarding;
  if (isOfBlock && one.message !== 'LEADERINFO') return ofBlock(w, one, on, block);
  const [due] = w.sent(i, j).filter(({ type }) => !isApart(type, one.message));
  if (due !== undefined) {
    const next = messageWords(due);
    return w.refuse('fields', `${next} comes next`, `although ${next} was the next one to send`);
  }
  if (!send(w, one, on)) return false;
  const place = placeOfSent(w, one, on);
  return place >= 0
    ? sees(w, on, place)
    : w.refuse('unsendable', `it does not send ${one.message} now`);
}

/**
 * While upstream's leader begins to write a snapshot, it may apply a transaction that it has queued for the learner
 * already. The learner then gets this transaction twice.
 */
function isInSnapshot(w: WireWalk, one: Observation, block: Block | undefined): boolean {
  const first = block?.messages[0];
  if (first?.message !== 'SNAP' || !('zxid' in one) || !live.has(one.message)) return false;
  const { record } = w.around;
  return compareZxids(record.zxid(one.zxid), record.zxid(first.zxid)) <= 0;
}

const live: ReadonlySet<string> = new Set(['PROPOSAL', 'COMMIT']);

/** A separate thread queues UPTODATE while others already send live traffic. */
function isApart(one: Message['type'], other: string): boolean {
  return (one === 'UPTODATE' && live.has(other)) || (other === 'UPTODATE' && live.has(one));
}

/** The first message that this thread sends. */
function placeOfSent(w: WireWalk, one: Observation, { i, j }: On): number {
  const sent = w.sent(i, j);
  const at = sent.findIndex(({ type }) => !isApart(type, one.message));
  const message = sent[at];
  return message !== undefined && isSame(w, message, one) ? at : -1;
}

function sees(w: WireWalk, { i, j }: On, at: number): true {
  w.see(i, j, at);
  return true;
}

function isSame(w: WireWalk, message: Message, one: Observation): boolean {
  if (message.type !== one.message) return false;
  const zxid = 'zxid' in one ? w.around.record.zxid(one.zxid) : undefined;
  switch (message.type) {
    case 'LEADERINFO':
    case 'NEWLEADER':
      return 'epoch' in one && one.epoch === message.epoch;
    case 'PROPOSAL':
      return zxid !== undefined && sameZxid(message.txn.zxid, zxid);
    case 'COMMIT':
    case 'ACK':
      return zxid !== undefined && sameZxid(message.zxid, zxid);
    default:
      return true;
  }
}

/** Takes the step that sends the message, after the steps that it requires. */
function send(w: WireWalk, one: Observation, { i, j }: On): boolean {
  switch (one.message) {
    case 'LEADERINFO':
      return proposesEpoch(w, one.epoch, i, j);
    case 'UPTODATE':
      return w.establish(i);
    case 'PROPOSAL':
      return proposes(w, one.zxid, i);
    case 'COMMIT':
      return commits(w, one.zxid, i);
    default:
      return w.refuse('order', `${one.message} comes at another time`);
  }
}

function proposesEpoch(w: WireWalk, epoch: number, i: Sid, j: Sid): boolean {
  if (w.server(i).phase === 'discovery' && !w.openEpoch(i, epoch)) return false;
  if (!w.same('epoch', epoch, w.server(i).epoch)) return false;
  const isNew = w.server(i).handlers[j]?.phase === 'arriving';
  return !isNew || w.take('FollowerInfoReceived', { i, j });
}

/** A transaction has the same content, no matter which server sends it. */
function isItself(w: WireWalk, { cxid, op, session, zxid }: Seen<'PROPOSAL'>): boolean {
  return w.agrees(`the transaction ${zxid}`, `${op} of session ${session} with cxid ${cxid}`);
}

function proposes(w: WireWalk, zxid: string, i: Sid): boolean {
  const named = w.around.record.zxid(zxid);
  if (w.server(i).phase === 'synchronization' && !w.establish(i)) return false;
  if (!synchronizesBefore(w, i, 'proposed', zxid)) return false;
  if (!w.take('ProposalSent', { i })) return false;
  const due = w.server(i).pending.at(-1)?.txn.zxid;
  return w.isZxid('zxid', named, due, dueWords(due, 'propose'));
}

function commits(w: WireWalk, zxid: string, i: Sid): boolean {
  const named = w.around.record.zxid(zxid);
  const first = w.server(i).pending[0]?.txn.zxid;
  if (!w.isZxid('zxid', named, first, dueWords(first, 'commit'))) return false;
  if (!synchronizesBefore(w, i, 'committed', zxid) || !w.readAcks(i)) return false;
  const isLogged = loggedCount(w.server(i)) > 0 || w.take('ProposalLogged', { i });
  if (!isLogged) return false;
  const isOwnNeeded = !quorumOf(w.state, i, acksOf(w.server(i), i, 0));
  // The disk contains the transactions that later messages show.
  const { end } = w.testimony(i);
  const isKept = end === undefined || compareZxids(named, end) <= 0;
  if ((isOwnNeeded || isKept) && !flushes(w, i, w.server(i).applied + 1)) return false;
  return w.take('ProposalCommitted', { i }) && w.take('TxnApplied', { i });
}

/** A block shows what is committed. The COMMITs may still wait in the queues to others, or had nobody to go to. */
function commitsUpTo(w: WireWalk, i: Sid, covered: Zxid): boolean {
  for (;;) {
    const first = w.server(i).pending[0]?.txn.zxid;
    if (first === undefined || compareZxids(first, covered) > 0) return true;
    if (!proposesBefore(w, i, showZxid(first)) || !commits(w, showZxid(first), i)) return false;
  }
}

/** Proposes what another learner is going to be sent before this COMMIT. */
function proposesBefore(w: WireWalk, i: Sid, committed: string): boolean {
  return sidsOf(w.state).every((j) => {
    const isLive = w.server(i).handlers[j]?.isForwarding === true;
    const sent = isLive ? (w.wireOf(j)?.ofLeader ?? []) : [];
    const at = sent.findIndex((one) => one.message === 'COMMIT' && one.zxid === committed);
    return sent.slice(0, Math.max(at, 0)).every((one) => {
      return one.message !== 'PROPOSAL' || proposesIfNew(w, one.zxid, i);
    });
  });
}

function proposesIfNew(w: WireWalk, zxid: string, i: Sid): boolean {
  const isNew = compareZxids(w.around.record.zxid(zxid), lastQueued(w.server(i))) > 0;
  return !isNew || proposes(w, zxid, i);
}

function flushes(w: WireWalk, i: Sid, upTo: number): boolean {
  while (w.server(i).flushed < upTo) if (!w.take('TxnFlushed', { i })) return false;
  return true;
}

// --- synchronization -----------------------------------------------------------------------------

/**
 * Learners that get this transaction live were synchronized before it, even if the tap has not seen those
 * messages yet.
 */
function synchronizesBefore(
  w: WireWalk,
  i: Sid,
  part: 'proposed' | 'committed',
  name: string,
): boolean {
  const zxid = w.around.record.zxid(name);
  return sidsOf(w.state).every((j) => {
    const block = w.wireOf(j)?.block;
    const handler = w.server(i).handlers[j];
    if (handler == null || handler.isForwarding || block?.isWhole !== true) return true;
    const isAsking = handler.phase === 'syncing' || w.next(j, i) === 'ACKEPOCH';
    const isCovered = compareZxids(zxid, block.covered) <= 0;
    if (!isAsking || isCovered || block[part].has(name)) return true;
    // What is committed only later was synchronized later. What is under way then follows NEWLEADER.
    if (part === 'proposed' && hasMoreThan(w, block, lastApplied(w.server(i)))) return true;
    return mayChoose(w, i, j) && chooses(w, i, j, block);
  });
}

const lastApplied = (leader: Server): Zxid => zxidAt(leader, leader.applied);

function hasMoreThan(w: WireWalk, { committed, covered }: Block, zxid: Zxid): boolean {
  // A counter of 0 names no transaction.
  if (covered[1] !== 0 && compareZxids(covered, zxid) > 0) return true;
  return [...committed].some((name) => compareZxids(w.around.record.zxid(name), zxid) > 0);
}

/** The model chooses the whole block in one step. The step is taken when the block has been seen. */
function ofBlock(w: WireWalk, one: Observation, { i, j }: On, block: Block): boolean {
  if (!mayChoose(w, i, j) || !commitsUpTo(w, i, block.covered)) return false;
  if (one.message === 'PROPOSAL' && !proposesIfNew(w, one.zxid, i)) return false;
  if (one.message === 'COMMIT' && !commitsUpTo(w, i, w.around.record.zxid(one.zxid))) return false;
  return one.n < block.endsAt || chooses(w, i, j, block);
}

/** Upstream's leader refuses learners that have more than itself only until a quorum follows it. */
function mayChoose(w: WireWalk, i: Sid, j: Sid): boolean {
  if (w.server(i).phase === 'acknowledgement' && !w.settleEpoch(i)) return false;
  const isNew = w.server(i).handlers[j]?.phase === 'epoch';
  if (isNew) w.forgetEpoch(j, i);
  if (isNew && !w.take('EpochAckReceived', { i, j })) return false;
  if (w.server(i).handlers[j] == null) {
    return w.refuse('order', `server ${nodeOf(j)} has more than its leader, and is sent away`);
  }
  return true;
}

/** The leader may choose any way to synchronize, but afterwards the learner must have what the leader has. */
function chooses(w: WireWalk, i: Sid, j: Sid, block: Block): boolean {
  const { handlers, pending } = w.server(i);
  const messages = synchronization(w, w.server(i), handlers[j] as Handler, block);
  if (messages === undefined || !w.take('SyncChosen', { i, j })) return false;
  // The wire does not show whether the leader counts acknowledgements of an earlier connection.
  w.state = change(w.state, i, { pending });
  const count = messages.filter(({ n }) => n <= w.n).length;
  w.setSent(
    i,
    j,
    messages.map(({ message }) => message),
    count,
  );
  return true;
}

interface Numbered {
  readonly n: number;
  readonly message: Message;
}

function synchronization(
  w: WireWalk,
  leader: Server,
  { zxid: asked }: Handler,
  block: Block,
): Numbered[] | undefined {
  const { applied, log, pending } = leader;
  const [first, ...rest] = block.messages as readonly [BlockMessage, ...BlockMessage[]];
  const named = w.around.record.zxid(first.zxid);
  const base = first.message === 'DIFF' ? placeOf(leader, asked) : endOf(leader, named);
  const from = showZxid(first.message === 'DIFF' ? asked : named);
  if (base < 0 || base > applied) {
    w.refuse('fields', `${first.message} goes on from ${from}, which the leader has not committed`);
    return undefined;
  }
  // In a DIFF this zxid is only informational, but the leader must have the transaction.
  if (endOf(leader, named) < base) {
    w.refuse('fields', `zxid is ${showZxid(named)}, which the leader does not have`);
    return undefined;
  }
  const history: readonly Txn[] = [...log.slice(0, applied), ...pending.map(({ txn }) => txn)];
  const messages: Numbered[] = [{ n: first.n, message: modeOf(leader, first, base) }];
  let [proposed, committed] = [base, base];
  for (const { message, n, zxid: name } of rest) {
    const zxid = w.around.record.zxid(name);
    // A snapshot may be newer than the queue behind it.
    if (first.message === 'SNAP' && compareZxids(zxid, named) <= 0) continue;
    const txn = history[message === 'PROPOSAL' ? proposed++ : committed++];
    if (!w.isZxid(`${message} in ${first.message}`, zxid, txn?.zxid)) return undefined;
    messages.push({
      n,
      message:
        message === 'PROPOSAL' ? { type: message, txn: txn as Txn } : { type: 'COMMIT', zxid },
    });
  }
  const isAll = committed === applied || !block.isWhole;
  if (!isAll || committed > Math.min(proposed, applied)) {
    const lacks = showZxid(zxidAt(leader, applied));
    w.refuse('fields', `NEWLEADER comes before all up to ${lacks} was sent`);
    return undefined;
  }
  if (!block.isWhole) return messages;
  // Upstream's leader sends what is under way before NEWLEADER, and ours behind it.
  const behind = history.slice(proposed).map((txn): Message => ({ type: 'PROPOSAL', txn }));
  return [
    ...messages,
    { n: block.endsAt, message: { type: 'NEWLEADER', epoch: leader.epoch } },
    ...behind.map((message) => ({ n: Number.POSITIVE_INFINITY, message })),
  ];
}

function modeOf({ log }: Server, { message }: BlockMessage, base: number): Message {
  const zxid = log[base - 1]?.zxid ?? ([0, 0] as const);
  if (message === 'SNAP') return { type: 'SNAP', zxid, txns: log.slice(0, base) };
  return { type: message === 'TRUNC' ? 'TRUNC' : 'DIFF', zxid };
}

// --- to a leader ---------------------------------------------------------------------------------

function ofLearner(w: WireWalk, one: Observation, on: On): boolean | Left {
  const { i, j, wire } = on;
  const { leader, role } = w.server(j);
  if (role !== 'following' || leader !== i) return 'late';
  if (one.message === 'ACKEPOCH') return acknowledgesEpoch(w, one, on);
  if (one.message !== 'ACK') return w.refuse('order', `a learner sends no ${one.message}`);
  const zxid = w.around.record.zxid(one.zxid);
  if (zxid[1] === 0) {
    if (!w.same('epoch', zxid[0], w.server(j).epoch)) return false;
    if (w.around.acknowledged.has(one.connection)) return 'again';
    return goes(w, j, () => w.server(j).phase === 'waiting') && isSeen(w, on);
  }
  if (wire.block?.committed.has(one.zxid) === true) return 'again';
  if (one.n < wire.upToDateAt) return isUnderWay(w, one.zxid, on) ? 'early' : false;
  const hasIt = () => placeOf(w.server(j), zxid) > 0;
  if (!goes(w, j, hasIt) || !flushes(w, j, placeOf(w.server(j), zxid))) return false;
  const due = w.server(j).log[w.server(j).acked]?.zxid;
  const isDue = w.isZxid('zxid', zxid, due, dueWords(due, 'acknowledge'));
  return isDue && w.take('ProposalAcked', { i: j }) && isSeen(w, on);
}

function isUnderWay(w: WireWalk, name: string, { i, j, wire }: On): boolean {
  const zxid = w.around.record.zxid(name);
  const coming = w.state.messages[i][j].some((message) => {
    return message.type === 'PROPOSAL' && sameZxid(message.txn.zxid, zxid);
  });
  const isSent = coming || wire.block?.proposed.has(name) === true;
  const isQueued = isSent || indexOfPending(w.server(j), zxid) >= 0;
  return isQueued || w.refuse('order', `${name} was not proposed to it`);
}

/** Unseen steps of j until the condition holds. */
function goes(w: WireWalk, j: Sid, isThere: () => boolean): boolean {
  while (!isThere()) if (!w.advance(j)) return false;
  return true;
}

/** Messages to a closed connection are lost. */
function isSeen(w: WireWalk, { i, j }: On): boolean {
  if (w.sent(j, i).length > 0) w.see(j, i, 0);
  return true;
}

function acknowledgesEpoch(w: WireWalk, one: Seen<'ACKEPOCH'>, on: On): boolean {
  const { j } = on;
  const isDue = w.server(j).phase === 'discovery';
  if (!w.must(isDue, 'ACKEPOCH comes at another time')) return false;
  const { currentEpoch, acceptedEpoch } = w.server(j);
  const info = head(w.state, on.i, j);
  const isKnown = info?.type === 'LEADERINFO' && info.epoch === acceptedEpoch;
  if (!w.same('currentEpoch', one.currentEpoch, isKnown ? -1 : currentEpoch)) return false;
  const zxid = w.around.record.zxid(one.zxid);
  if (!w.advance(j)) return false;
  const server = w.server(j);
  const isNone = server.needsSnapshot && sameZxid(zxid, [0, 0]);
  const isEnd = isNone || (!server.needsSnapshot && endOf(server, zxid) === server.log.length);
  if (!isEnd) return w.refuse('fields', `zxid is ${showZxid(zxid)}, not where its log ends`);
  return isSeen(w, on);
}
