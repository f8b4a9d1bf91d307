/** The line of `run` about bugs that the developers of the tested servers know: see `systems/zookeeper/known-bugs.ts`. */
import { formatCount } from '../../../base/counted.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';

const ISSUE = /\((ZOOKEEPER-\d+)\b/g;

/** Empty if no run has shown one. */
export function knownBugsSummary(results: readonly RunResult[]): readonly string[] {
  const runs = new Map<string, number>();
  for (const { checks } of results) {
    const messages = checks.flatMap(({ anomalies }) => anomalies.map(({ message }) => message));
    const issues = messages.flatMap((text) => [...text.matchAll(ISSUE)].map(([, issue]) => issue));
    for (const issue of new Set(issues as string[])) runs.set(issue, (runs.get(issue) ?? 0) + 1);
  }
  if (runs.size === 0) return [];
  const named = [...runs].sort().map(([issue, count]) => `${issue} in ${formatCount(count)}`);
  return [
    `✕ known bugs of the servers: ${named.join(', ')} of ${formatCount(results.length)} runs`,
  ];
}
