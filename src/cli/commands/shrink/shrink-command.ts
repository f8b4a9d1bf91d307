/** `umpire shrink`. */
import { UsageError } from '../../../jobs/doors/summary.ts';
import { shrink } from '../../../jobs/doors/tasks.ts';
import { parseDuration } from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import type { ConsentOptions } from '../../shared/stored/plan-consent.ts';
import { planNamed } from '../../shared/stored/stored-plan.ts';

export interface ShrinkOptions extends ConsentOptions {
  readonly budget?: string;
  /** With a seed: the world for which its plan was drawn. */
  readonly world?: string;
}

export async function shrinkCommand(
  path: string,
  words: readonly string[],
  options: ShrinkOptions,
  shell: Shell,
): Promise<number> {
  const { budget } = options;
  const budgetMs = budget === undefined ? undefined : parseDuration(budget, '--budget');
  const stored = await planNamed(path, words, options, shell);
  if (options.world !== undefined && stored.drawn === undefined) {
    throw new UsageError({
      code: 'options-apart',
      what: '--world does not go with a stored plan, because its system decides where it is shrunk.',
      next: 'Leave it out.',
    });
  }
  return printSummary(shell, await shrink(stored, budgetMs, shell));
}
