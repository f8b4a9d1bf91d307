import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Workload } from '../../src/harness/interfaces/workload.ts';
import { startingAt } from '../../src/harness/plan/plan-fault.ts';
import { runSimulated } from '../../src/harness/run/one-run.ts';
import { parsePlan } from '../../src/harness/store/plan-file.ts';
import { workloads } from '../../workloads/index.ts';

const file = new URL('../corpus/cases/lock-stuck.plan.json', import.meta.url);
const plan = parsePlan(readFileSync(file, 'utf8'), 'lock-stuck.plan.json');

/** On these slow disks a killed server needs seconds to join again. The next kill must not cost the quorum. */
function runStretched(factor: number) {
  const stretch = (ms = 0) => Math.round(factor * ms);
  const faults = plan.faults.map((fault) => startingAt(fault, stretch(fault.start.atMs)));
  const knobs = { ...plan.knobs, timeLimitMs: stretch(plan.knobs.timeLimitMs) };
  const lock = workloads.get('lock') as Workload;
  return runSimulated({ ...plan, faults, knobs }, lock, { now: () => Date.now(), commit: null });
}

test('a client that resumes at the leader while its create waits leaves no second queue node', () => {
  const runs = [3.1, 3.3].map(runStretched);
  for (const { result, recording } of runs) {
    expect(result.verdict).toBe('pass');
    expect(result.sentence).toMatch(
      /^[1-9]\d* checks, 0 violations; [1-9][\d,]* operations.*, 6 faults verified\.$/,
    );
    const granted = recording.history.filter(({ f, type }) => f === 'acquire' && type === 'ok');
    // A node that was left behind ends it after 16.
    expect(granted.length).toBeGreaterThan(40);
  }
  // Otherwise the runs say nothing about what happens after it.
  const lost = runs
    .flatMap(({ result }) => result.goals)
    .filter(({ name, count }) => name === 'create committed and its answer lost' && count > 0);
  expect(lost).not.toEqual([]);
});
