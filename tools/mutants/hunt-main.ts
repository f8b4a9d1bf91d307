/**
 * A process that simulates plans on the engine of one mutant. A mutant may loop for ever, or allocate all memory of the machine. A
 * process of its own can count both, and threads of one process cannot.
 */

import { contextFor } from '../../src/jobs/engine/run-context.ts';
import { simulationTestbed } from '../../src/jobs/engine/testbed.ts';
import { findingOf } from '../../src/jobs/runs/bug-search.ts';
import { type RunTask, runAll } from '../../src/jobs/runs/run-all.ts';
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
  const runaway = new AbortController();
  const context = contextFor(simulationTestbed(engineFile), { signal: runaway.signal });
  let untilMs = Number.POSITIVE_INFINITY;
  setInterval(() => {
    if (processorMs() > untilMs) runaway.abort('The run did not end.');
    if (process.memoryUsage.rss() > MEMORY_MAX_BYTES)
      runaway.abort('The run needed more than 2 GB of memory.');
  }, WATCH_MS);
  let last = { runs: 0, seed: '' };
  function* tasks(): Generator<RunTask & HuntTask['runs'][number]> {
    for (const run of runs) {
      untilMs = processorMs() + ENDLESS.factor * run.durationMs + ENDLESS.extraMs;
      last = { runs: last.runs + 1, seed: run.plan.seed };
      yield { ...run, keep: 'never' };
    }
  }
  let fate: Hunted['fate'] = 'same-traces';
  for await (const run of runAll(tasks(), { world: 'simulation', workers: 1 }, context)) {
    const { plan, result, task } = run;
    if (findingOf(plan, result)) return { fate: 'found', ...last, sentence: result.sentence };
    if (result.traceHash !== task.traceHash) fate = 'unnoticed';
  }
  const { aborted, reason } = runaway.signal;
  return aborted ? { fate: 'found', ...last, sentence: reason } : { fate, runs: runs.length };
}

// The parent ends this process when it has the result.
process.once(
  'message',
  (task: HuntTask) => void hunt(task).then((hunted) => process.send?.(hunted)),
);
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
