/** Ends calls at a time limit or at a signal. */
import { MAX_DELAY_MS } from '../program/socket-driver.ts';

/**
 * Aborts a call that does not end within a time limit, and returns what `late` returns or throws. `signal` aborts
 * the call too; the promise then rejects with its reason.
 */
export async function withinMs<T>(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  call: (signal: AbortSignal) => Promise<T>,
  late: () => T,
): Promise<T> {
  const limit = new AbortController();
  const abort = (): void => limit.abort(limit);
  const isLimited = timeoutMs !== Number.POSITIVE_INFINITY;
  const timer = isLimited ? setTimeout(abort, Math.min(timeoutMs, MAX_DELAY_MS)) : undefined;
  try {
    return await call(
      signal === undefined ? limit.signal : AbortSignal.any([signal, limit.signal]),
    );
  } catch (error) {
    if (error !== limit) throw error;
    return late();
  } finally {
    clearTimeout(timer);
  }
}

/** Rejects with the reason of the signal if that aborts before the call ends. The call itself goes on. */
export async function unlessAborted<T>(signal: AbortSignal, call: () => Promise<T>): Promise<T> {
  signal.throwIfAborted();
  let stopListening = (): void => undefined;
  const aborted = new Promise<never>((_, reject) => {
    stopListening = onAbort(signal, () => reject(signal.reason));
  });
  try {
    return await Promise.race([aborted, call()]);
  } finally {
    // A signal can live as long as the process.
    stopListening();
  }
}

const actionsOf = new WeakMap<AbortSignal, Set<() => void>>();

function runActions(this: AbortSignal): void {
  for (const action of actionsOf.get(this) ?? []) action();
}

/** All calls share one listener, because Node warns of the eleventh and searches all for each new one. The result removes the action. */
export function onAbort(signal: AbortSignal, action: () => void): () => void {
  const actions = actionsOf.get(signal) ?? new Set();
  actionsOf.set(signal, actions.add(action));
  signal.addEventListener('abort', runActions);
  return () => {
    actions.delete(action);
    if (actions.size === 0) signal.removeEventListener('abort', runActions);
  };
}
