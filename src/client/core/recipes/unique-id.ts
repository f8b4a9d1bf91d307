/**
 * Unique ids. An id is the sequence number that the ensemble gives to a new child of one node. No two
 * creations get the same number. A request that is sent after another one was answered gets a larger
 * number. The child itself is not needed: it is ephemeral and is deleted at once. If an answer is lost, its
 * number is never used.
 * Upstream: the sequence nodes of ZooKeeper's programmer's guide.
 */

import { type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { Program } from '../program.ts';
import type { Zk } from '../zk.ts';
import { explainingEnd, isAtEnd, sequenceUsedUp } from './counter-end.ts';
import { hasCode, retried } from './retry.ts';

export interface UniqueId {
  /** At least ten digits with leading zeros: ids of one parent sort as texts. */
  readonly id: string;
  /** The zxid of the creation. */
  readonly zxid: Zxid;
}

const PREFIX = 'id-';
const REMEDY =
  'go on with Segments on a new node that holds 2147483647. If this node is created again, its ids repeat';

/**
 * Returns a new id. `dir` must exist. After a cancelled program or a lost answer, a child may stay until
 * the session ends.
 */
export function* nextId(zk: Zk, dir: string): Program<UniqueId> {
  const { path, stat } = yield* retried(zk, () =>
    explainingEnd(
      dir,
      REMEDY,
      zk.create(`${dir}/${PREFIX}`, null, { mode: 'ephemeralSequential' }),
    ),
  );
  try {
    yield* zk.delete(path);
  } catch (error) {
    // The id is valid already. If the child could not be deleted, it disappears with the session.
    if (!hasCode(error, 'ConnectionLoss') && !hasCode(error, 'NoNode')) throw error;
  }
  const id = path.slice(dir.length + 1 + PREFIX.length);
  if (isAtEnd(Number(id))) throw sequenceUsedUp(dir, REMEDY);
  return { id, zxid: zxidFrom(stat.czxid) };
}
