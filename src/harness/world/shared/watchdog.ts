/** Ends synchronous work that does not return, such as an endless loop in a simulated node. */

import { createContext, Script } from 'node:vm';
import { isInspected } from '../../support/inspector.ts';

/** One step of a simulation counts as an endless loop after so much real time. */
export const STEP_LIMIT_MS = 30_000;

let watchdog: { readonly script: Script; readonly context: object } | undefined;

/** False if V8 had to terminate the work. */
export function endsWithin(timeout: number, work: () => void): boolean {
  if (isInspected()) {
    work();
    return true;
  }
  watchdog ??= { script: new Script('work()'), context: createContext() };
  try {
    watchdog.script.runInContext(Object.assign(watchdog.context, { work }), {
      timeout,
      displayErrors: false,
    });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return false;
    throw error;
  } finally {
    Object.assign(watchdog.context, { work: undefined });
  }
}

/** Real time between two starts of the watchdog. */
const SLICE_MS = 500;
/** A test that calls the simulation may replace the clock with a fake one. */
const realNow = performance.now.bind(performance);

interface Drivable {
  drive(isDone: () => boolean): string | undefined;
  nowNs(): number;
  /** `drive` may be called again after it has returned. Otherwise it has to watch its own steps. */
  readonly isResumable?: boolean;
}

/** Works like `world.drive`, but also returns when a step takes more than `limitMs` of real time. */
export function driveWatched(
  world: Drivable,
  isDone: () => boolean,
  limitMs: number,
): string | undefined {
  if (world.isResumable !== true) return world.drive(isDone);
  let failure: string | undefined;
  const slice = (): void => {
    const endMs = realNow() + SLICE_MS;
    failure = world.drive(() => isDone() || realNow() >= endMs);
  };
  while (failure === undefined && !isDone()) {
    if (endsWithin(Math.ceil(limitMs) + SLICE_MS, slice)) continue;
    const when = `at ${Math.floor(world.nowNs() / 1e6)} ms of simulated time`;
    return `a node or client did not return for ${limitMs} ms of real time, ${when}. Look for an endless loop.`;
  }
  return failure;
}
