/** Functions that recipes share: errors by their code, and requests that may be repeated. */
import { ZXID_NONE, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import { type Program, ZkError } from '../program.ts';
import type { Zk } from '../zk.ts';

export function hasCode(error: unknown, code: ZkError['code']): error is ZkError {
  return error instanceof ZkError && error.code === code;
}

/** Repeats an attempt after every lost connection. Use it only for requests that may be done twice. */
export function* retried<T>(zk: Zk, attempt: () => Program<T>): Program<T> {
  for (;;) {
    try {
      return yield* attempt();
    } catch (error) {
      if (!hasCode(error, 'ConnectionLoss')) throw error;
      yield* zk.connected();
    }
  }
}

/**
 * Cleans up to the end, also if the program is cancelled meanwhile. A program is cancelled once at most. So if that
 * interrupts the cleanup, it is done again.
 */
export function* toTheEnd(cleanUp: () => Program<void>): Program<void> {
  let isDone = false;
  try {
    yield* cleanUp();
    isDone = true;
  } finally {
    if (!isDone) yield* cleanUp();
  }
}

export interface Removal {
  /** `gone`: the node did not exist any more, so the lock or registration that it stood for was lost before. */
  readonly outcome: 'removed' | 'gone';
  /** The node did not exist at this zxid. If `isExact`, this is the zxid of the deletion itself. */
  readonly zxid: Zxid;
  readonly isExact: boolean;
}

/** Deletes a node of this client. Tries again after every lost connection. `isNameShared`: other sessions may create it again. */
export function* removeOwn(zk: Zk, path: string, isNameShared = false): Program<Removal> {
  let wasSentBefore = false;
  for (;;) {
    try {
      if (wasSentBefore && isNameShared) {
        const { stat, zxid } = yield* zk.exists(path);
        // The node of another session was created after the deletion.
        const goneAt = stat === null ? zxid : zxidFrom(stat.czxid - 1n);
        if (stat?.ephemeralOwner !== (yield* zk.session()).sessionId)
          return { outcome: 'removed', zxid: goneAt, isExact: false };
      }
      const { zxid } = yield* zk.delete(path);
      return { outcome: 'removed', zxid, isExact: true };
    } catch (error) {
      if (hasCode(error, 'NoNode')) {
        // An earlier delete had no answer, so this client most likely deleted the node itself.
        const outcome = wasSentBefore ? 'removed' : 'gone';
        return { outcome, zxid: error.zxid ?? ZXID_NONE, isExact: false };
      }
      if (!hasCode(error, 'ConnectionLoss')) throw error;
      wasSentBefore = true;
      yield* zk.connected();
    }
  }
}
