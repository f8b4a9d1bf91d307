/** What the verdict of a run does not cover: the checkers that lacked their evidence, and the cases that they excused. */
import { violationsIn } from '../../checker/findings.ts';
import { SIMULATION } from '../../harness/facts/needs.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Summary } from './summary.ts';

type Checked = Pick<RunResult, 'checks' | 'notJudged'>;

/** Adds the excuses of the runs. A checker is not judged if it lacked its evidence in some run and judged none. */
export function limitsOf(results: readonly Checked[]): Pick<Summary, 'excused' | 'notJudged'> {
  const checks = results.flatMap((result) => result.checks);
  const excused: Record<string, number> = {};
  for (const check of checks) {
    for (const [reason, count] of Object.entries(check.excused ?? {})) {
      const name = `${check.checker}: ${reason}`;
      excused[name] = (excused[name] ?? 0) + count;
    }
  }
  const judged = new Set(checks.map(({ checker }) => checker));
  const lacking = results.flatMap(({ notJudged = {} }) => Object.entries(notJudged));
  return { excused, notJudged: Object.fromEntries(lacking.filter(([name]) => !judged.has(name))) };
}

/** True if only checkers that need a simulation have found a violation. */
export function needsSimulation({ checks }: Checked): boolean {
  const found = violationsIn(checks);
  return found.length > 0 && found.every(({ check }) => check.needs?.includes(SIMULATION.name));
}

/** Returns a sentence if none of the checkers that reported the earlier violation has judged a later run. */
export function unjudgedFinding(earlier: Checked, later: readonly Checked[]): string | undefined {
  const finders = [...new Set(violationsIn(earlier.checks).map(({ check }) => check.checker))];
  const checks = later.flatMap((result) => result.checks);
  if (finders.length === 0 || checks.some(({ checker }) => finders.includes(checker)))
    return undefined;
  const { notJudged } = limitsOf(later);
  const reasons = new Set(finders.map((name) => notJudged?.[name] ?? 'had nothing to check here'));
  return `The violation was not tested again. It was found by ${finders.join(', ')}, which ${[...reasons].join(' or ')}.`;
}
