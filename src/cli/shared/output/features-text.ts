/** What `run --settings rare` prints about the features that few ensembles use: a pass without them would say nothing. */
import { formatCount } from '../../../base/counted.ts';
import type { RunResult } from '../../../harness/interfaces/result.ts';
import { featureGoals } from '../../../systems/zookeeper/checkers/goals.ts';

/** One line for each feature: how often it was used, and in how many of the runs that could use it. */
export function featuresSummary(results: readonly RunResult[]): readonly string[] {
  return featureGoals.map(({ name }) => {
    const counts = results.flatMap(({ goals }) =>
      goals.filter((goal) => goal.name === name).map(({ count }) => count),
    );
    const used = counts.filter((count) => count > 0);
    const times = used.reduce((all, count) => all + count, 0);
    return `${times > 0 ? '✓' : '○'} ${name}: ${formatCount(times)} times, in ${formatCount(used.length)} of ${formatCount(counts.length)} runs`;
  });
}
