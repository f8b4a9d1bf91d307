/** The line that reports the search for one planted bug. */

import { counted } from '../../src/base/counted.ts';
import { FOUND, MISSED } from '../../src/cli/shared/output/summary-text.ts';
import { CONTROL } from '../../src/cli/shared/stored/kill-matrix.ts';
import type { BugSearch } from '../../src/jobs/runs/bug-search.ts';

/** `jobRuns`: the number of the job's plans, if the search took those. */
export function describeSearch(id: string, search: BugSearch, jobRuns?: number): string {
  const { outcome, runs, seconds, checkers } = search;
  const after = `${counted(runs, 'run')}, ${seconds} s`;
  if (outcome === 'violation')
    return `${id === CONTROL ? '✕' : `${FOUND} `} ${id}: ${checkers.join(', ')} (${after})`;
  if (outcome === 'not-exercised')
    return `${id === CONTROL ? '✕' : `${FOUND} `} ${id}: a goal is never reached (${after})`;
  if (outcome === 'harness-error')
    return `${id === CONTROL ? '○' : `${MISSED} `} ${id}: only harness errors (${after})`;
  if (outcome === 'undecided')
    return `? ${id}: undecided, because a run gave no verdict twice (${after})`;
  const line = `${id === CONTROL ? '✓' : `${MISSED} `} ${id}: nothing found (${after})`;
  if (jobRuns === undefined || runs >= jobRuns) return line;
  return `${line}. The search was cut short: the job has ${jobRuns} plans. Leave out --runs and --budget to try all.`;
}
