/** The time of the workload phase. It stands still while the nemesis waits for the system, so later faults keep their spacing. */
import type { Task } from '../../base/task.ts';
import type { World } from '../interfaces/world.ts';

/** A plan has a finite number of operations. So once a wait has lasted `afterMs`, clients pause for at least `pauseMs`. */
export const SLOW_PACE = { afterMs: 3000, pauseMs: 100 } as const;

/** A simulation may wait for many minutes until a batch job has run. */
const SLOWEST_PACE = { afterMs: 100_000, pauseMs: 3000 } as const;

interface Alarm {
  readonly dueNs: number;
  readonly action: () => void;
  timer?: { cancel(): void };
}

export class PlanClock {
  readonly #world: World;
  readonly #alarms = new Set<Alarm>();
  readonly #waits = new Set<{ readonly reason: string }>();
  #stoppedNs = 0;
  #waitedNs = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** The world's time without all waits. */
  nowNs(): number {
    return (this.#waits.size > 0 ? this.#stoppedNs : this.#world.nowNs()) - this.#waitedNs;
  }

  /** Undefined while the clock runs. */
  get waitingFor(): string | undefined {
    return this.#waits.values().next().value?.reason;
  }

  /** The shortest pause between two operations of a client at this moment. */
  get minPauseMs(): number {
    if (this.#waits.size === 0) return 0;
    const waitedMs = (this.#world.nowNs() - this.#stoppedNs) / 1e6;
    return [SLOWEST_PACE, SLOW_PACE].find(({ afterMs }) => waitedMs > afterMs)?.pauseMs ?? 0;
  }

  schedule(delayMs: number, action: () => void): void {
    const alarm: Alarm = { dueNs: this.nowNs() + delayMs * 1e6, action };
    this.#alarms.add(alarm);
    if (this.#waits.size === 0) this.#arm(alarm, delayMs);
  }

  /** Returns a function that ends this wait. Further calls of it have no effect. */
  stop(reason: string): () => void {
    if (this.#waits.size === 0) {
      this.#stoppedNs = this.#world.nowNs();
      for (const { timer } of this.#alarms) timer?.cancel();
    }
    const wait = { reason };
    this.#waits.add(wait);
    return () => {
      if (!this.#waits.delete(wait) || this.#waits.size > 0) return;
      this.#waitedNs += this.#world.nowNs() - this.#stoppedNs;
      for (const alarm of this.#alarms)
        this.#arm(alarm, Math.max(0, alarm.dueNs - this.nowNs()) / 1e6);
    };
  }

  *stopDuring<T>(reason: string, task: Task<T>): Task<T> {
    const resume = this.stop(reason);
    try {
      return yield* task;
    } finally {
      resume();
    }
  }

  #arm(alarm: Alarm, delayMs: number): void {
    alarm.timer = this.#world.schedule(delayMs, () => {
      this.#alarms.delete(alarm);
      alarm.action();
    });
  }
}
