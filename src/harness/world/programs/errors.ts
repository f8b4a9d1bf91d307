/** Gives uncaught errors and warnings to the guest that has caused them. */
import process from 'node:process';
import { guest } from './guest.ts';
import type { AnyFunction, Patches } from './patches.ts';
import { processObject } from './process-object.ts';
import { requireCallback } from './timers.ts';

export function guarded(action: AnyFunction, args: unknown[] = []): () => void {
  const owner = guest();
  requireCallback(action);
  return () => owner.guard(() => action(...args));
}

export function patchErrors(patches: Patches): void {
  const nextTick = patches.method(process, 'nextTick', (action: AnyFunction, ...args): unknown =>
    nextTick(guarded(action, args)),
  );
  patches.method(process, 'emit', (event: string, error: unknown, promise: unknown): true => {
    if (event === 'unhandledRejection' || event === 'uncaughtException')
      guest().uncaught(error, event, promise);
    else if (event === 'warning' || event === 'rejectionHandled')
      guest().guard(() => processObject().emit(event, error));
    return true;
  });
}
