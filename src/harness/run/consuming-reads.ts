/** A final operation that counts as a read is tried outside the history. If it consumes the data, that data would look lost. */

import type { Task } from '../../base/task.ts';
import type { Ending } from '../history/outcome.ts';
import type { RunContext } from './client-runner.ts';
import { EarlyEnd } from './run.ts';
import { readEverywhere, type Trial, trialReadsOf } from './trial-reads.ts';

const hasElements = ({ value }: Ending): boolean => Array.isArray(value) && value.length > 0;
const isEmptyList = ({ value }: Ending): boolean => Array.isArray(value) && value.length === 0;

/** Repeats the reads of `first`. Ends the run with a mistake in the test if a list has become empty on every node. */
export function* requireRepeatable(run: RunContext, nodes: readonly number[], first: Trial): Task {
  if (!first.endings.flat().some(hasElements)) return;
  const { reads } = trialReadsOf(run);
  const second = yield* readEverywhere(run, nodes, reads);
  const consuming = reads.find((_, index) => {
    const later = second.endings[index] ?? [];
    return first.endings[index]?.some(hasElements) && later.length > 0 && later.every(isEmptyList);
  });
  if (consuming === undefined) return;
  run.problem(
    `the final operation ${consuming.f} returned elements, and none when it was repeated at once. ` +
      'If it consumes the data, give it another name than `read`, and leave it out of `reads`',
  );
  throw new EarlyEnd();
}
