/**
 * What every simulation runs on: one queue of events, which is also its clock, a network, random streams and the trace hash.
 * Cores, Node.js programs, stepped servers and message handlers can share a stage.
 */

import { formatCount } from '../../../base/counted.ts';
import type { RandomStreams } from '../../../base/prng.ts';
import type { SimulationKnobs } from '../../plan/plan.ts';
import { EventQueue, type Scheduled } from './event-queue.ts';
import { type Machine, Network, type NetworkOptions } from './network.ts';
import { TraceHash } from './trace-hash.ts';

export interface StageOptions extends Pick<NetworkOptions, 'windowBytes' | 'tap' | 'watch'> {
  /** How the network delays and splits segments. A world that carries its messages itself leaves it out. */
  readonly knobs?: Pick<SimulationKnobs, 'networkLatencyMs' | 'splitPerMille'>;
  /** A run that takes more events than this is ended. */
  readonly maxEvents?: number | undefined;
}

const MAX_EVENTS = 30_000_000;
const PERFECT_NETWORK = { networkLatencyMs: [0, 0], splitPerMille: 0 } as const;

export class Stage {
  readonly queue = new EventQueue();
  readonly hash = new TraceHash();
  readonly streams: RandomStreams;
  readonly network: Network;
  /** The wall clocks of simulated machines begin at 2026-01-01T00:00:00Z. Only `skipTime` changes it. */
  epochMs = 1_767_225_600_000;
  /** Each moves the monotonic clock and the timers of one program or machine. */
  readonly onSkippedTime = new Set<(ms: number) => void>();
  /** Called before code runs on a machine. A core passes its function. */
  onTurn: ((machine: Machine, step?: unknown) => void) | undefined;
  readonly #maxEvents: number;
  #eventCount = 0;

  constructor(streams: RandomStreams, options: StageOptions = {}) {
    const { knobs = PERFECT_NETWORK, maxEvents = MAX_EVENTS, windowBytes, tap, watch } = options;
    this.streams = streams;
    this.#maxEvents = maxEvents;
    this.network = new Network({
      queue: this.queue,
      streams,
      latencyUs: rangeUs(knobs.networkLatencyMs),
      splitPerMille: knobs.splitPerMille,
      windowBytes,
      tap,
      watch,
    });
  }

  nowNs(): number {
    return this.queue.nowUs * 1000;
  }

  schedule(delayMs: number, action: () => void): Scheduled {
    return this.queue.after(Math.round(delayMs * 1000), action);
  }

  /** All programs find that so much time has passed at once, so each of their timers fires only once. The harness's own clock stays. */
  skipTime(later: (nowMs: number) => number): number {
    const nowMs = this.epochMs + Math.floor(this.queue.nowUs / 1000);
    const ms = later(nowMs) - nowMs;
    this.epochMs += ms;
    for (const listener of this.onSkippedTime) listener(ms);
    return nowMs + ms;
  }

  /**
   * Lets simulated time pass until `isDone`, or until exactly `untilUs`. Returns the reason if the run cannot continue.
   * The harness uses the same queue, so steps of any size give the same run.
   */
  drive(isDone: () => boolean, untilUs = Infinity): string | undefined {
    while (!isDone()) {
      const action = this.queue.take(untilUs);
      if (action === undefined)
        return untilUs === Infinity ? `nothing is left to happen ${this.when()}` : undefined;
      this.#eventCount++;
      if (this.hasTooManyEvents)
        return `the run took more than ${formatCount(this.#maxEvents)} events, ${this.when()}`;
      action();
    }
    return undefined;
  }

  protected get hasTooManyEvents(): boolean {
    return this.#eventCount > this.#maxEvents;
  }

  /** The present time, as the end of a message. */
  protected when(): string {
    return `at ${Math.floor(this.queue.nowUs / 1000)} ms of simulated time`;
  }
}

/** Converts a range of latencies to microseconds. Nothing takes less than 20. */
export function rangeUs([lowMs, highMs]: readonly [number, number]): readonly [number, number] {
  const low = Math.max(20, Math.round(lowMs * 1000));
  return [low, Math.max(low, Math.round(highMs * 1000))];
}
