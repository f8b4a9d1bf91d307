/** The exit code of a verdict. */

import type { Verdict } from '../../checker/doors/results.ts';
import { ExitCode } from '../../harness/doors/basics.ts';

/**
 * `isNondeterministic`: one seed gave two traces. Only a violation and a harness error are more important.
 */
export function exitCodeOf(verdict: Verdict, isNondeterministic = false): number {
  const code = ExitCode[verdict];
  const isOutranked = verdict === 'violation' || verdict === 'harness-error';
  return isNondeterministic && !isOutranked ? ExitCode.nondeterministic : code;
}
