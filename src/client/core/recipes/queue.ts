/**
 * A first-in-first-out queue. Items are sequential children of one node, and the client that deletes a
 * child owns its item. An item is delivered at most once. A put or a take throws ConnectionLoss if its
 * decisive answer was lost. The item may then be in the queue, or a client may have taken it without
 * knowing.
 *
 * A taker tries the lowest child first. It tries the next one only if another client was faster, so that
 * items leave the queue in the order in which they came. An outdated list of children costs a try, but does
 * not change the order: a follower that shows an item also shows every earlier one, or has seen its
 * deletion.
 * Upstream: DistributedQueue of ZooKeeper's recipes, kazoo's Queue.
 */

import type { Zxid } from '../../../wire/zxid.ts';
import type { Program } from '../program.ts';
import { type Bytes, part, toBytes, type Zk } from '../zk.ts';
import { byCreation, explainingEnd, isAtEnd } from './counter-end.ts';
import { hasCode, retried } from './retry.ts';

export interface QueueItem {
  /** The name of the item's node, unique within the queue. */
  readonly name: string;
  readonly data: Uint8Array | null;
  /** The zxid of the put or of the take. */
  readonly zxid: Zxid;
}

export interface TakeOptions {
  /** How long to wait for an item; 0 by default. */
  readonly timeoutMs?: number;
}

const PREFIX = 'item-';

export function put(zk: Zk, dir: string, data: Bytes): Program<QueueItem> {
  return explainingEnd(
    dir,
    'take the remaining items, and go on with another path',
    createItem(zk, dir, data),
  );
}

function* createItem(zk: Zk, dir: string, data: Bytes): Program<QueueItem> {
  // Throws for data of a wrong type, before there is an item.
  const bytes = toBytes(data);
  const made = yield* zk.create(`${dir}/${PREFIX}`, data, { mode: 'persistentSequential' });
  return { name: made.path.slice(dir.length + 1), data: bytes, zxid: made.zxid };
}

/** Takes the first item. Returns undefined if the queue was empty, as far as the server knew. */
export function* take(
  zk: Zk,
  dir: string,
  { timeoutMs = 0 }: TakeOptions = {},
): Program<QueueItem | undefined> {
  const deadlineMs = (yield* zk.now()) + timeoutMs;
  for (;;) {
    const { children, watch } = yield* retried(zk, () => zk.getChildren(dir, timeoutMs > 0));
    const items = itemsInOrder(children);
    for (const name of items) {
      const item = yield* isAtEnd(Number(name.slice(PREFIX.length)))
        ? takeAtEnd(zk, dir)
        : takeItem(zk, dir, name);
      if (item !== undefined) return item;
    }
    // Other clients were faster each time. There may be new items by now.
    if (items.length > 0) continue;
    const leftMs = deadlineMs - (yield* zk.now());
    if (watch === undefined || leftMs <= 0) return undefined;
    yield* zk.awaitWatch(watch, leftMs);
  }
}

/** Reads the data of an item, then deletes its node. After the deletion the data could not be read any more. */
function* takeItem(zk: Zk, dir: string, name: string): Program<QueueItem | undefined> {
  const path = `${dir}/${name}`;
  try {
    const { data } = yield* retried(zk, () => zk.getData(path));
    const { zxid } = yield* zk.delete(path);
    return { name, data, zxid };
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
    return undefined;
  }
}

/**
 * At the end of the counter, a new item can get the name of one that was taken. So each take changes the version of the parent, and
 * fails if another one has done so since its reads began.
 */
function* takeAtEnd(zk: Zk, dir: string): Program<QueueItem | undefined> {
  const parent = yield* retried(zk, () => zk.getData(dir));
  const { children } = yield* retried(zk, () => zk.getChildren(dir));
  const [first] = yield* byCreation(
    zk,
    dir,
    itemsInOrder(children).map((name) => ({ name })),
  );
  if (first === undefined) return undefined;
  const oldest = `${dir}/${first.name}`;
  try {
    const { data } = yield* retried(zk, () => zk.getData(oldest));
    const { zxid } = yield* zk.multi([
      part.setData(dir, parent.data, parent.stat.version),
      part.delete(oldest),
    ]);
    return { ...first, data, zxid };
  } catch (error) {
    if (hasCode(error, 'NoNode') || hasCode(error, 'BadVersion')) return undefined;
    throw error;
  }
}

function itemsInOrder(children: readonly string[]): readonly string[] {
  const numbered = children.flatMap((name) => {
    const digits = /^item-(-?\d{9,})$/.exec(name)?.[1];
    return digits === undefined ? [] : [{ name, sequence: Number(digits) >>> 0 }];
  });
  return numbered.sort((a, b) => a.sequence - b.sequence).map(({ name }) => name);
}
