/** A bug that no checker reports still fails the main job if it leaves a goal unreached. */
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import type { BugSearch } from '../../src/jobs/runs/bug-search.ts';
import { judgeMany } from '../../src/jobs/runs/many-runs.ts';
import { goalsReached } from '../../src/jobs/runs/tally.ts';

export const isNoticed = (search: BugSearch | undefined): boolean =>
  search?.outcome === 'violation' || search?.outcome === 'not-exercised';

/** `results` are those of all plans of the job. */
export function withGoals(
  search: BugSearch,
  results: readonly RunResult[],
  workloads: readonly string[],
): BugSearch {
  if (search.outcome !== 'missed') return search;
  const { verdict, reasons } = judgeMany({
    // The job counts only the failures among the runs of the quorum patterns.
    results: results.filter(({ workload }) => workload !== 'tolerance'),
    goals: goalsReached(results, workloads),
    kept: [],
    selfCheck: [],
    nondeterministic: [],
    otherReasons: [],
    isInterrupted: false,
  });
  return verdict === 'not-exercised'
    ? { ...search, outcome: verdict, sentence: reasons.at(-1) ?? '' }
    : search;
}
