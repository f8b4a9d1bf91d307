/** A client's data about its lock or leadership, and how long it may believe that it holds it. */

import type { HeldLock } from '../../src/client/core/recipes/lock.ts';
import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { formatHex } from '../../src/wire/zxid.ts';

export interface Holding<L extends HeldLock = HeldLock> {
  readonly lock: L;
  readonly fromMs: number;
}

/** From the grant until when the client may believe that its session lives, on its monotonic clock. */
interface Belief {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A belief ends before the session timeout: earlier by the timeout divided by this number. */
const MARGIN_SHARE = 4;

export function* holdingOf<L extends HeldLock>(lock: L): Program<Holding<L>> {
  return { lock, fromMs: yield* zk.now() };
}

export function tokenOf({ lock }: Holding): string {
  return formatHex(lock.fence);
}

export function* beliefOf({ fromMs }: Holding): Program<Belief> {
  const { lastAnsweredSendMs, negotiatedTimeoutMs } = yield* zk.session();
  const marginMs = Math.floor(negotiatedTimeoutMs / MARGIN_SHARE);
  return { fromMs, untilMs: lastAnsweredSendMs + negotiatedTimeoutMs - marginMs };
}

/** A client that releases the lock believes in it until now and no longer, even if the release fails. */
export function* lastBeliefOf({ fromMs }: Holding): Program<Belief> {
  return { fromMs, untilMs: yield* zk.now() };
}
