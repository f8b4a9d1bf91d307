/**
 * The two clocks of a real server. `now` is monotonic and decides timeouts; `wallMs` only fills stamps that
 * are stored. Both are integers. Monotonic time is CLOCK_MONOTONIC, so that setting the wall clock
 * never moves a timeout.
 */
// The global of that name is a getter, which takes longer than the clock itself.
import { performance } from 'node:perf_hooks';

export interface Clock {
  now(): number;
  wallMs(): number;
}

/** `performance.now()` begins with the process, and takes half the time of `process.hrtime`. */
const PROCESS_STARTED_MS = Number(process.hrtime.bigint()) / 1e6 - performance.now();

export const systemClock: Clock = {
  now: () => Math.trunc(PROCESS_STARTED_MS + performance.now()),
  wallMs: () => Date.now(),
};
