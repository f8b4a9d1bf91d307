/** `umpire shrink`. */
import { shrink } from '../../../pipeline/shrink.ts';
import { parseDuration } from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import type { ConsentOptions } from '../../shared/stored/plan-consent.ts';
import { readStoredPlan } from '../../shared/stored/stored-plan.ts';

export interface ShrinkOptions extends ConsentOptions {
  readonly budget?: string;
}

export async function shrinkCommand(
  path: string,
  options: ShrinkOptions,
  shell: Shell,
): Promise<number> {
  const { budget } = options;
  const budgetMs = budget === undefined ? undefined : parseDuration(budget, '--budget');
  const stored = await readStoredPlan(path, options, shell);
  return printSummary(shell, await shrink(stored, budgetMs, shell));
}
