/** Runs the steps of a fault that a system or a service brings, each within its time limit. */
import { race, sleep, type Task } from '../../base/task.ts';
import { failureMessageOf } from '../../base/thrown.ts';
import type { FaultSteps } from '../interfaces/fault-kind.ts';
import type { World } from '../interfaces/world.ts';

export const STEP_TIMEOUT_MS = 30_000;
/** A service may recover much data at its start, on a busy machine. */
export const SERVICE_START_MS = 300_000;
export const STEP_RETRY_MS = 150;

type Clock = Pick<World, 'schedule' | 'nowNs'>;

/**
 * Returns the result of the task, or that of `late` when the time is over. It returns in a turn of its own, so the caller
 * does not run inside a callback of the step.
 */
export function* withinLimit<T>(
  clock: Clock,
  limitMs: number,
  task: Task<T>,
  late: () => T,
): Task<T> {
  function* expire(): Task<T> {
    yield* sleep(clock, limitMs);
    return late();
  }
  const result = yield* race(expire(), task);
  yield* sleep(clock, 0);
  return result as T;
}

/** Throws if the step fails or takes too long. */
export function* runStep(clock: Clock, steps: FaultSteps, name: 'start' | 'heal'): Task {
  const { timeoutMs = STEP_TIMEOUT_MS } = steps;
  function* attempt(): Task<string | undefined> {
    try {
      yield* steps[name]?.() ?? [];
      return undefined;
    } catch (error) {
      return `${name}() failed: ${failureMessageOf(error)}`;
    }
  }
  const late = `${name}() did not finish within ${timeoutMs} ms; if it needs longer, raise \`timeoutMs\` of the fault`;
  const failure = yield* withinLimit(clock, timeoutMs, attempt(), () => late);
  if (failure !== undefined) throw new Error(failure);
}

/** Asks until the fault is in effect after its start, or no longer after its heal. Returns the last failure if the time is over. */
export function verifyStep(
  clock: Clock,
  steps: FaultSteps,
  after: 'start' | 'heal',
): Task<string[]> {
  const { timeoutMs = STEP_TIMEOUT_MS } = steps;
  const when = `${timeoutMs} ms after ${after}()`;
  let failure = `verify() had not returned ${when}`;
  function* ask(): Task<string[]> {
    for (;;) {
      try {
        const isInEffect = yield* steps.verify();
        if (isInEffect === (after === 'start')) return [];
        failure = `verify() was still ${isInEffect} ${when}, so ${after}() had no visible effect`;
      } catch (error) {
        failure = `verify() still failed ${when}: ${failureMessageOf(error)}`;
      }
      yield* sleep(clock, STEP_RETRY_MS);
    }
  }
  return withinLimit(clock, timeoutMs, ask(), () => [failure]);
}
