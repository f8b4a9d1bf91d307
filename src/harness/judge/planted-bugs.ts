/** Marks the results of runs with planted bugs, because their findings do not concern the real servers. */
import type { Verdict } from '../../checker/verdict.ts';

/** `ids`: entries of the zoo. A pass means that the planted bugs were not found. */
export function namingPlantedBugs(
  { verdict, sentence }: { readonly verdict: Verdict; readonly sentence: string },
  ids: readonly string[] = [],
): string {
  if (ids.length === 0) return sentence;
  const bugs = `planted bug${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`;
  if (verdict === 'violation') return `${sentence} (with the ${bugs})`;
  if (verdict !== 'pass') return `With the ${bugs}: ${sentence}`;
  return `The ${bugs} ${ids.length === 1 ? 'was' : 'were'} not found: ${sentence}`;
}

/** Undoes `namingPlantedBugs`, for a place that has named the bugs already. */
export function withoutPlantedBugs(
  { verdict, sentence }: { readonly verdict: Verdict; readonly sentence: string },
  ids: readonly string[] = [],
): string {
  return sentence.replace(namingPlantedBugs({ verdict, sentence: '' }, ids), '');
}
