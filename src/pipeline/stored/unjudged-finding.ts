/** Some checkers need evidence that only a simulation has. A run elsewhere cannot repeat their findings, and must not refute them. */
import { violationsIn } from '../../checker/findings.ts';
import type { RunResult } from '../../harness/result.ts';

type Checked = Pick<RunResult, 'checks'>;

/** The promise of each such checker ends with these words. */
const SIMULATED = /(in simulation|simulated disks)$/;

export function needsSimulation({ checks }: Checked): boolean {
  const found = violationsIn(checks);
  return found.length > 0 && found.every(({ check }) => SIMULATED.test(check.promise ?? ''));
}

/** Returns a sentence if none of the checkers that reported the earlier violation has judged a later run. */
export function unjudgedFinding(earlier: Checked, later: readonly Checked[]): string | undefined {
  const finders = [...new Set(violationsIn(earlier.checks).map(({ check }) => check.checker))];
  const isJudged = later.some(({ checks }) =>
    checks.some(({ checker }) => finders.includes(checker)),
  );
  if (finders.length === 0 || isJudged) return undefined;
  const why = needsSimulation(earlier)
    ? 'that needs a simulation'
    : 'that had nothing to look at here';
  return `The violation was not tested again. It was found by ${finders.join(', ')}, and ${why}.`;
}
