/** The simulation and the real servers are two lanes of the main job. A lane records its times, and what the budget left out. */

import type { PartTime } from '../../harness/judge/job-result.ts';
import type { RunContext } from '../../jobs/engine/run-context.ts';
import type { ZooKeeperEngine } from '../../systems/zookeeper/engine.ts';

export class Lane {
  readonly name: string;
  readonly context: RunContext<ZooKeeperEngine>;
  readonly times: PartTime[] = [];
  readonly leftOut: string[] = [];
  readonly #deadlineMs: number;

  /** `deadlineMs` is a time of `performance.now`. */
  constructor(name: string, context: RunContext<ZooKeeperEngine>, deadlineMs: number) {
    this.name = name;
    this.context = context;
    this.#deadlineMs = deadlineMs;
  }

  /** No new work begins once this is true. Work that has begun is finished, unless the job is interrupted. */
  get isOver(): boolean {
    return this.context.signal.aborted || performance.now() >= this.#deadlineMs;
  }

  async timed<T>(part: string, work: () => Promise<T>, lane = this.name): Promise<T> {
    const startedMs = performance.now();
    try {
      return await work();
    } finally {
      this.addTime(part, Math.round(performance.now() - startedMs), lane);
    }
  }

  addTime(part: string, durationMs: number, lane = this.name): void {
    const place = this.times.findIndex((one) => one.part === part);
    const sumMs = durationMs + (this.times[place]?.durationMs ?? 0);
    this.times[place < 0 ? this.times.length : place] = { lane, part, durationMs: sumMs };
  }
}
