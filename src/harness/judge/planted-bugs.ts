/** Marks the results of runs with planted bugs, because their findings do not concern the real servers. */
import type { RunResult, Verdict } from '../interfaces/result.ts';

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

/** Returns the texts of a run's result. A reason that repeats the sentence still does so, and readers can show it once. */
export function withPlantedBugs(
  judged: Pick<RunResult, 'verdict' | 'sentence' | 'reasons'>,
  ids: readonly string[] = [],
): Pick<RunResult, 'sentence' | 'bareSentence' | 'reasons'> {
  const sentence = namingPlantedBugs(judged, ids);
  const reasons = judged.reasons.map((reason) => (reason === judged.sentence ? sentence : reason));
  return { sentence, ...(ids.length > 0 && { bareSentence: judged.sentence }), reasons };
}
