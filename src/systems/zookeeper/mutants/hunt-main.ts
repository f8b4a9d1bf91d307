/**
 * A process that simulates plans on the engine of one mutant. A mutant may loop for ever, or allocate all memory of the machine. A
 * process of its own can count both, and threads of one process cannot.
 */
import { messageOf } from '../../../base/thrown.ts';
import { HarnessError } from '../../../harness/harness-error.ts';
import { findingOf } from '../../../harness/runner/bug-search.ts';
import type { Engine } from '../../../harness/runner/engine.ts';
import { WorkerPool } from '../../../harness/runner/worker-pool.ts';
import type { Hunted, HuntTask } from './hunt.ts';

/** A run counts as endless if it takes this much more processor time than without the mutant. */
const ENDLESS = { factor: 20, extraMs: 20_000 } as const;
/** Runs of the unchanged code stay below a third of this. */
const MEMORY_MAX_BYTES = 2 * 2 ** 30;
const WATCH_MS = 100;

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function hunt({ engineFile, runs }: HuntTask): Promise<Hunted> {
  const pool = new WorkerPool<Engine>({ file: engineFile, size: 1 });
  let fate: Hunted['fate'] = 'same-traces';
  for (const [index, { plan, traceHash, durationMs }] of runs.entries()) {
    const found = { fate: 'found', runs: index + 1, seed: plan.seed } as const;
    const untilMs = processorMs() + ENDLESS.factor * durationMs + ENDLESS.extraMs;
    let timer: NodeJS.Timeout | undefined;
    const runaway = new Promise<never>((_, reject) => {
      timer = setInterval(() => {
        if (processorMs() > untilMs) reject(new Error('The run did not end.'));
        if (process.memoryUsage.rss() > MEMORY_MAX_BYTES)
          reject(new Error('The run needed more than 2 GB of memory.'));
      }, WATCH_MS);
    });
    try {
      const simulated = pool.call('simulate', { plan, keep: 'never' });
      const { result } = await Promise.race([simulated, runaway]);
      if (findingOf(plan, result) !== undefined) return { ...found, sentence: result.sentence };
      if (result.traceHash !== traceHash) fate = 'unnoticed';
    } catch (error) {
      if (error instanceof HarnessError) throw error;
      return { ...found, sentence: messageOf(error) };
    } finally {
      clearInterval(timer);
    }
  }
  return { fate, runs: runs.length };
}

// The parent ends this process when it has the result.
process.once(
  'message',
  (task: HuntTask) => void hunt(task).then((hunted) => process.send?.(hunted)),
);
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
