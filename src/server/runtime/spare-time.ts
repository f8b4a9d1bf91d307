/**
 * Whether this thread has time to spare. Then a small flush in it delays little else, and is faster than one in another
 * thread, which has to be woken. Time in which other programs had the processor does not count.
 */
import { performance } from 'node:perf_hooks';

/** The answer changes at most this often. */
const MEASURED_MS = 10;
/** If work takes more than this share of the time, there is none to spare. */
const BUSY_SHARE = 0.4;

export class SpareTime {
  #loop = performance.eventLoopUtilization();
  #processor = process.cpuUsage();
  #waitedMs = 0;
  #hasSome = true;

  /** This thread has waited so long without sleeping: for a flush, or by polling. */
  waited(ms: number): void {
    this.#waitedMs += ms;
  }

  get hasSome(): boolean {
    const { idle, active } = performance.eventLoopUtilization(this.#loop);
    if (idle + active >= MEASURED_MS) this.#measure(idle);
    return this.#hasSome;
  }

  #measure(idleMs: number): void {
    const { user, system } = process.cpuUsage(this.#processor);
    const usedMs = (user + system) / 1000;
    this.#hasSome = usedMs - this.#waitedMs < BUSY_SHARE * (usedMs + idleMs);
    this.#loop = performance.eventLoopUtilization();
    this.#processor = process.cpuUsage();
    this.#waitedMs = 0;
  }
}
