/**
 * A lock, exclusive or shared. Contenders queue as ephemeral sequential children of one node. An exclusive
 * contender excludes all others, and a shared one excludes the exclusive ones. A contender holds the lock
 * when no earlier contender excludes it. Until then it watches only the nearest earlier one that does, so
 * that a release wakes one contender and not all of them.
 *
 * `fence` is the czxid of the holder's node, and it grows with every grant. A holder may not know that it
 * has lost its session. A store is safe from such a holder if it refuses a fence that is smaller than one
 * that it has seen.
 *
 * If the answer to a create was lost, the node may exist, or the create may still be under way. The
 * contender's id is part of the node's name. So it looks for its own node among the children instead of
 * queueing twice. It looks only when the create is settled (`ownNodes`).
 *
 * Every sequential child is a contender, even if another library created it. It counts as exclusive unless
 * its name is known as that of a shared one. Other libraries wait for this lock's nodes if they recognise
 * the names (`LockNames`).
 * Upstream: Curator's LockInternals, kazoo's Lock, the shared locks of ZooKeeper's recipes page.
 */

import { type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import { type Program, ZkError } from '../program.ts';
import type { Zk } from '../zk.ts';
import { byCreation, isAtEnd } from './counter-end.ts';
import { hasCode, removeOwn, retried, toTheEnd } from './retry.ts';

export type LockMode = 'exclusive' | 'shared';

/**
 * The library whose naming this lock uses for its nodes. This lock waits for the nodes of any library. The
 * name decides which library waits for this lock.
 *
 * - `curator`: Curator's InterProcessMutex, the WriteLock of ZooKeeper's recipes, and go-zookeeper's Lock.
 * - `curator-read-write`: Curator's InterProcessReadWriteLock.
 * - `kazoo`: kazoo's Lock, ReadLock and WriteLock.
 */
export type LockNames = 'curator' | 'curator-read-write' | 'kazoo';

export interface LockOptions {
  /** Unique to this acquisition, such as a GUID; letters, digits, `.`, `_` and `-`. */
  readonly id: string;
  /** Default: exclusive. */
  readonly mode?: LockMode;
  /** Must be the same for all contenders. Default: `curator`. */
  readonly names?: LockNames;
  /** How long to queue; without it, for ever. A call that waits for a connection is not cut short. */
  readonly timeoutMs?: number;
}

/** An acquired lock or lease. `fence` is its fencing token. */
export interface HeldLock {
  readonly path: string;
  readonly fence: Zxid;
  readonly dir: string;
  readonly id: string;
}

interface Contender {
  readonly name: string;
  /** The name without its sequence number. */
  readonly stem: string;
  readonly sequence: number;
  readonly mode: LockMode;
}

/**
 * Acquires the lock. Returns undefined after `timeoutMs`; the own node is then deleted. If the program is
 * cancelled, its node is deleted too. Throws the errors of ZooKeeper (NoNode if `dir` is missing,
 * SessionExpired).
 */
export function* acquireLock(
  zk: Zk,
  dir: string,
  options: LockOptions,
): Program<HeldLock | undefined> {
  const { id, mode = 'exclusive', names = 'curator', timeoutMs } = options;
  const deadlineMs = timeoutMs === undefined ? undefined : (yield* zk.now()) + timeoutMs;
  let own: QueuedNode | undefined;
  let isHeld = false;
  try {
    own = yield* enterQueue(zk, dir, id, marks[names][mode]);
    for (;;) {
      const contenders = yield* readQueue(zk, dir);
      const mine = contenders.find((one) => isOwn(one, id));
      // The node is missing: the session has ended, or another client has deleted the node.
      if (mine === undefined) throw nodeGone(own.path);
      if (`${dir}/${mine.name}` !== own.path) own = yield* statOf(zk, dir, mine);
      refuseOtherNames(dir, contenders, names);
      const before = predecessor(contenders, mine);
      if (before === undefined) {
        isHeld = true;
        return { path: own.path, fence: own.czxid, dir, id };
      }
      const leftMs = deadlineMs === undefined ? undefined : deadlineMs - (yield* zk.now());
      if (leftMs !== undefined && leftMs <= 0) return undefined;
      yield* awaitChange(zk, `${dir}/${before.name}`, leftMs);
    }
  } finally {
    if (!isHeld) yield* leaveQueue(zk, dir, id, own?.path);
  }
}

export type ReleaseOutcome = 'released' | 'gone';

/**
 * Deletes the holder's node. It tries again after every lost connection, and even if the program is
 * cancelled. A node that stays while its session lives would block all other contenders.
 */
export function* releaseLock(zk: Zk, lock: HeldLock): Program<ReleaseOutcome> {
  let isDone = false;
  try {
    const { outcome } = yield* removeOwn(zk, lock.path);
    isDone = true;
    return outcome === 'removed' ? 'released' : 'gone';
  } finally {
    if (!isDone) yield* leaveQueue(zk, lock.dir, lock.id, lock.path);
  }
}

/** Creates an ephemeral sequential node of this id, once even if answers are lost. */
export function* queueAs(zk: Zk, dir: string, id: string): Program<HeldLock> {
  const { path, czxid } = yield* enterQueue(zk, dir, id, LEASE_MARK);
  return { path, fence: czxid, dir, id };
}

interface QueuedNode {
  readonly path: string;
  readonly czxid: Zxid;
}

function* enterQueue(zk: Zk, dir: string, id: string, mark: string): Program<QueuedNode> {
  for (;;) {
    try {
      const path = `${dir}/${prefixOf(id)}${mark}`;
      const made = yield* zk.create(path, id, { mode: 'ephemeralSequential' });
      return { path: made.path, czxid: zxidFrom(made.stat.czxid) };
    } catch (error) {
      if (!hasCode(error, 'ConnectionLoss')) throw error;
    }
    const found = yield* retried(zk, () => findOwn(zk, dir, id));
    if (found !== undefined) return found;
  }
}

function* findOwn(zk: Zk, dir: string, id: string): Program<QueuedNode | undefined> {
  const [mine] = yield* ownNodes(zk, dir, id);
  return mine === undefined ? undefined : yield* statOf(zk, dir, mine);
}

/**
 * Returns all nodes of this id. No further one can appear, unless another create is sent after this call.
 * For this it first makes a write: when a write is answered, all earlier writes of its session are settled.
 * Each of them is applied, or is refused because the session has moved to another server. `sync` is not
 * enough, because Apache's servers may answer it while a create still waits for disks.
 */
function* ownNodes(zk: Zk, dir: string, id: string): Program<readonly Contender[]> {
  yield* deleteIfThere(zk, `${dir}/${prefixOf(id)}`);
  const { children } = yield* zk.getChildren(dir);
  return inOrder(children).filter((one) => isOwn(one, id));
}

function* statOf(zk: Zk, dir: string, { name }: Contender): Program<QueuedNode> {
  const path = `${dir}/${name}`;
  const { stat } = yield* retried(zk, () => zk.exists(path));
  if (stat === null) throw nodeGone(path);
  return { path, czxid: zxidFrom(stat.czxid) };
}

function* readQueue(zk: Zk, dir: string): Program<readonly Contender[]> {
  const { children } = yield* retried(zk, () => zk.getChildren(dir));
  const contenders = inOrder(children);
  if (!contenders.some(({ sequence }) => isAtEnd(sequence))) return contenders;
  return yield* byCreation(zk, dir, contenders);
}

/**
 * Returns when the node has changed or is deleted, or after `timeoutMs`. It uses getData and not exists: on a missing node,
 * exists would leave a watch that is never removed.
 */
export function* awaitChange(zk: Zk, path: string, timeoutMs: number | undefined): Program<void> {
  try {
    const { watch } = yield* retried(zk, () => zk.getData(path, true));
    yield* zk.awaitWatch(watch, timeoutMs);
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
  }
}

/**
 * Deletes the contender's node. Its path is unknown if its create had no answer. Stops when the session
 * ends, because this removes the node too.
 */
export function leaveQueue(
  zk: Zk,
  dir: string,
  id: string,
  path: string | undefined,
): Program<void> {
  return toTheEnd(() => deleteOwn(zk, dir, id, path));
}

function* deleteOwn(zk: Zk, dir: string, id: string, path: string | undefined): Program<void> {
  try {
    yield* retried(zk, function* () {
      if (path !== undefined) return yield* deleteIfThere(zk, path);
      for (const { name } of yield* ownNodes(zk, dir, id))
        yield* deleteIfThere(zk, `${dir}/${name}`);
    });
  } catch (error) {
    // Ignore ZkErrors here: the caller must get the error that ended the acquisition.
    if (!(error instanceof ZkError)) throw error;
  }
}

function* deleteIfThere(zk: Zk, path: string): Program<void> {
  try {
    yield* zk.delete(path);
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
  }
}

/**
 * The text between the id and the sequence number. InterProcessMutex has no shared contenders, so only this
 * lock knows `-read-`.
 */
const marks: Readonly<Record<LockNames, Readonly<Record<LockMode, string>>>> = {
  curator: { exclusive: '-lock-', shared: '-read-' },
  'curator-read-write': { exclusive: '-__WRIT__', shared: '-__READ__' },
  kazoo: { exclusive: '__lock__', shared: '__rlock__' },
};
export const lockNames = Object.keys(marks) as readonly LockNames[];
export const lockModes = Object.keys(marks.curator) as readonly LockMode[];
const marksOf = (mode: LockMode): readonly string[] =>
  Object.values(marks).map((pair) => pair[mode]);
const sharedMarks = marksOf('shared');
/** Leases of a semaphore. */
const LEASE_MARK = '-lease-';
const allMarks = [...marksOf('exclusive'), ...sharedMarks, LEASE_MARK];

function prefixOf(id: string): string {
  return `_c_${id}`;
}

function isOwn({ stem }: Contender, id: string): boolean {
  return allMarks.some((mark) => stem === prefixOf(id) + mark);
}

/** Ten characters with leading zeros, or a negative number: the counter has 32 bits and overflows. */
const SEQUENCE = /(?:(?<=[-_])-\d{9,10}|(?<!\d)\d{10})$/;

/** Contenders in the order of their numbers; children without a number are left out. */
function inOrder(children: readonly string[]): readonly Contender[] {
  const contenders: Contender[] = [];
  for (const name of children) {
    const digits = SEQUENCE.exec(name)?.[0];
    if (digits === undefined) continue;
    const stem = name.slice(0, -digits.length);
    const mode = sharedMarks.some((mark) => stem.endsWith(mark)) ? 'shared' : 'exclusive';
    contenders.push({ name, stem, sequence: Number(digits), mode });
  }
  return contenders.sort((a, b) => (a.sequence - b.sequence) | 0);
}

/** Returns the nearest earlier contender that excludes this one. */
function predecessor(contenders: readonly Contender[], own: Contender): Contender | undefined {
  const before = contenders.slice(0, contenders.indexOf(own));
  return before.findLast(({ mode }) => mode === 'exclusive' || own.mode === 'exclusive');
}

/** A library with other names does not wait for this lock, so both could hold it. */
function refuseOtherNames(dir: string, contenders: readonly Contender[], own: LockNames): void {
  for (const { name, stem } of contenders) {
    const theirs = lockNames.find((one) =>
      lockModes.some((mode) => stem.endsWith(marks[one][mode])),
    );
    if (theirs === undefined || theirs === own) continue;
    const message = `the contender ${dir}/${name} would not wait for this lock. Set names: '${theirs}' in all programs that share it`;
    throw new ZkError('BadArguments', true, { path: dir, message });
  }
}

function nodeGone(path: string): ZkError {
  const message = `the queue node ${path} is gone while its session lives`;
  return new ZkError('NoNode', true, { path, message });
}
