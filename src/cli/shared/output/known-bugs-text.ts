/** The line of `run` about bugs that the developers of the tested servers know: see `systems/zookeeper/known-bugs.ts`. */
import { formatCount } from '../../../base/counted.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';

/** Empty if no run has shown one. */
export function knownBugsSummary(results: readonly RunResult[]): readonly string[] {
  const runs = new Map<string, number>();
  for (const { checks } of results) {
    const anomalies = checks.flatMap((check) => check.anomalies);
    const issues = anomalies.flatMap(({ knownBugs = [] }) => knownBugs);
    for (const issue of new Set(issues)) runs.set(issue, (runs.get(issue) ?? 0) + 1);
  }
  if (runs.size === 0) return [];
  const named = [...runs].sort().map(([issue, count]) => `${issue} in ${formatCount(count)}`);
  return [
    `✕ known bugs of the servers: ${named.join(', ')} of ${formatCount(results.length)} runs`,
  ];
}
