/** The exit code of a verdict. */

import type { Verdict } from '../../checker/verdict.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';

/**
 * `isNondeterministic`: one seed gave two traces. Only a violation and a harness error are more important.
 */
export function exitCodeOf(verdict: Verdict, isNondeterministic = false): number {
  const code = ExitCode[verdict];
  const isOutranked = verdict === 'violation' || verdict === 'harness-error';
  return isNondeterministic && !isOutranked ? ExitCode.nondeterministic : code;
}
