/**
 * Keeps the result of a read up to date. It reads and leaves a watch, waits until the watch fires, and
 * reads again. A watch reports that something has changed, but not the new state. So the observer may miss
 * a state between two reads, but never the last one.
 *
 * The held state may be old, because a server that is cut off sends no events. So the observer *confirms*
 * it from time to time with a request. The answer has a zxid. A server sends the event of a change before
 * any answer with the same or a later zxid. So if no event has come, the held state was still true at that
 * zxid. If the request was a write, this holds for the whole ensemble at that moment. If it was a read, it
 * holds for this server.
 * Upstream: Curator's NodeCache and PathChildrenCache, kazoo's DataWatch and ChildrenWatch.
 */
import type { Zxid } from '../../../wire/zxid.ts';
import { type Program, ZkError } from '../program.ts';
import type { Answer, NodeData, Watched, Zk } from '../zk.ts';
import { hasCode, retried } from './retry.ts';

export interface Observer<T> {
  /** Called with the first state and with every newer one that was read. */
  readonly changed: (state: T) => void;
  /** Called when the last reported state was still true at this zxid. */
  readonly confirmed?: (zxid: Zxid) => void;
}

export interface ObserveOptions {
  /** How long to observe. Default: for ever. */
  readonly durationMs?: number;
  /** How often to confirm the held state. Default: never. */
  readonly confirmEveryMs?: number;
  /** The request that confirms. Default: an `exists` of the root. */
  readonly confirm?: () => Program<Answer>;
}

/**
 * Observes a read until `durationMs` is over. Throws SessionExpired when the session ends, and every error
 * of the read.
 */
export function* observe<T extends Watched<Answer>>(
  zk: Zk,
  read: () => Program<T>,
  observer: Observer<T>,
  options: ObserveOptions = {},
): Program<void> {
  const { durationMs } = options;
  const endMs = durationMs === undefined ? Infinity : (yield* zk.now()) + durationMs;
  while ((yield* zk.now()) < endMs) {
    const state = yield* retried(zk, read);
    observer.changed(state);
    yield* hold(zk, state, observer, options, endMs);
  }
}

/**
 * Reads the data of a node, or that it does not exist, and leaves a watch either way. With `observe` this never misses
 * the last state, also if the node is deleted and created again.
 */
export function* readIfThere(
  zk: Zk,
  path: string,
): Program<Watched<Answer> & { readonly node: NodeData | undefined }> {
  for (;;) {
    try {
      const node = yield* zk.getData(path, true);
      return { zxid: node.zxid, watch: node.watch, node };
    } catch (error) {
      if (!hasCode(error, 'NoNode')) throw error;
    }
    const { stat, zxid, watch } = yield* zk.exists(path, true);
    if (stat === null) return { zxid, watch, node: undefined };
  }
}

/** Returns when the watch has fired or the time is over. */
function* hold(
  zk: Zk,
  { watch }: Watched<Answer>,
  observer: { readonly confirmed?: (zxid: Zxid) => void },
  { confirmEveryMs = Infinity, confirm = () => zk.exists('/') }: ObserveOptions,
  endMs: number,
): Program<void> {
  for (;;) {
    const leftMs = endMs - (yield* zk.now());
    if (leftMs <= 0) return;
    const waitMs = Math.min(leftMs, confirmEveryMs);
    const fired = yield* waitMs === Infinity ? zk.awaitWatch(watch) : zk.awaitWatch(watch, waitMs);
    if (fired?.type === 'session') throw sessionEnded();
    if (fired !== undefined) return;
    if (confirmEveryMs === Infinity) continue;
    const answer = yield* answerOf(zk, confirm);
    // If the state changed before the answer, the event has arrived before it. So look for an event now.
    const event = yield* zk.awaitWatch(watch, 0);
    if (event?.type === 'session') throw sessionEnded();
    if (event !== undefined) return;
    if (answer !== undefined) observer.confirmed?.(answer.zxid);
  }
}

/** Returns undefined if the connection was lost. The watch continues, and nothing is confirmed. */
function* answerOf(zk: Zk, ask: () => Program<Answer>): Program<Answer | undefined> {
  try {
    return yield* ask();
  } catch (error) {
    if (!hasCode(error, 'ConnectionLoss')) throw error;
    yield* zk.connected();
    return undefined;
  }
}

function sessionEnded(): ZkError {
  return new ZkError('SessionExpired', false, { message: 'the session of a watch has ended' });
}
