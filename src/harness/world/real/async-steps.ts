/** Lets async functions carry out primitives and answer probes. */
import { isBug, messageOf } from '../../../base/thrown.ts';
import type { Done, Probe, ProbeResult } from '../../interfaces/primitives.ts';
import { unanswered } from '../shared/base-world.ts';

/** For a question that is an async function of the system. */
export const ASK_MS = 2000;

/** Turns an async function into a step that calls back with its error. That of a bug has its stack. */
export function acting<Asked>(
  act: (injection: Asked) => unknown,
): (injection: Asked, done: Done) => void {
  const attempt = async (injection: Asked): Promise<unknown> => await act(injection);
  return (injection, done) =>
    void attempt(injection).then(
      () => done(),
      (error: unknown) => done((isBug(error) && error.stack) || messageOf(error)),
    );
}

/** Turns an async function into a probe. If it fails, no expectation accepts the result. */
export function observing<Asked extends Exclude<Probe, { probe: 'mode' }>>(
  observe: (probe: Asked) => Promise<ProbeResult>,
): (probe: Asked, done: (result: ProbeResult) => void) => void {
  return (probe, done) => void observe(probe).then(done, () => done(unanswered(probe.probe)));
}

/** Of a clock that reports no monotonic time. */
export function clockResult(wallOffsetMs: number): ProbeResult {
  return { probe: 'clock', wallOffsetMs, monotonicDriftMs: 0 };
}

/** Rejects where the promise takes longer. */
export async function inTime<T>(answer: Promise<T>, timeoutMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
  });
  try {
    return await Promise.race([answer, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Compares the wall clock that a node reports with that of the harness. */
export function askClock(read: () => Promise<number>, done: (result: ProbeResult) => void): void {
  inTime(read(), ASK_MS).then(
    (wallMs) => done(clockResult(Math.round(wallMs - Date.now()))),
    () => done(clockResult(Number.NaN)),
  );
}
