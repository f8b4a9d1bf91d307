/** The simulation and the real servers are two lanes of the main job. A lane records its times, and what the budget left out. */

import type { PartTime } from '../../../harness/judge/job-result.ts';
import type { RunContext } from '../../../harness/runner/context.ts';
import type { ZooKeeperEngine } from '../engine.ts';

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
      const known = this.times.at(-1)?.part === part ? this.times.pop() : undefined;
      const durationMs = Math.round(performance.now() - startedMs) + (known?.durationMs ?? 0);
      this.times.push({ lane, part, durationMs });
    }
  }
}
