/** `umpire check` on the directory of a run. */

import { formatCount } from '../../../base/counted.ts';
import { checkRun } from '../../../jobs/check/check-run.ts';
import { loadRun } from '../../../jobs/stored/stored-run.ts';
import { systemOf } from '../../../jobs/tasks/plan-system.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import { noteOneOfMany, refuseHiddenViolation } from '../../shared/stored/one-of-many.ts';
import { noteOtherVersion } from '../../shared/stored/other-version.ts';
import { type ConsentOptions, requireConsent } from '../../shared/stored/plan-consent.ts';
import { sourceOf } from '../../shared/systems.ts';

export async function checkStoredRun(
  path: string,
  options: ConsentOptions,
  budgetMs: number,
  shell: Shell,
): Promise<number> {
  const run = loadRun(path);
  const { plan, result: earlier } = run;
  noteOtherVersion(shell, earlier.umpireVersion, 'The checkers may have changed.');
  refuseHiddenViolation(path);
  noteOneOfMany(path, shell);
  await requireConsent(plan, path, 'judge', options, shell);
  // Bugs of the zoo belong to the run; its checkers are the sound ones.
  const source = await sourceOf(plan);
  const { workload, context } = await systemOf({ plan, path, source }, 'process', shell);
  const { result, summary } = checkRun(run, workload, context.testbed.traits, budgetMs);
  const change = result.verdict === earlier.verdict ? 'still' : `${earlier.verdict} →`;
  shell.progress.line(`checked again: ${change} ${result.verdict}`);
  for (const { verdict, checker, looked, items, anomalies } of result.checks) {
    shell.print(`${verdict.padEnd(14)} ${checker.padEnd(24)} ${formatCount(looked)} ${items}`);
    for (const { message, story } of anomalies) {
      if (story !== undefined) for (const line of [message, ...story]) shell.print(`    ${line}`);
    }
  }
  return printSummary(shell, summary);
}
