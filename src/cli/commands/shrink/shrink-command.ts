/** `umpire shrink`. */
import { worldNames } from '../../../jobs/engine/testbed.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { shrink } from '../../../jobs/tasks/shrink.ts';
import { parseDuration, unknownName } from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import type { ConsentOptions } from '../../shared/stored/plan-consent.ts';
import { planNamed } from '../../shared/stored/stored-plan.ts';

export interface ShrinkOptions extends ConsentOptions {
  readonly budget?: string;
  /** The world in which it is shrunk. With a seed: the one for which its plan was drawn. */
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
  const world = worldNames.find((name) => name === options.world);
  if (options.world !== undefined && world === undefined)
    throw unknownName(options.world, '--world', worldNames);
  const stored = await planNamed(path, words, options, shell);
  if (options.world !== undefined && stored.drawn === undefined && stored.plan.file === undefined) {
    throw new UsageError({
      code: 'options-apart',
      what: '--world does not go with this stored plan, because its system decides where it is shrunk.',
      next: 'Leave it out.',
    });
  }
  return printSummary(shell, await shrink(stored, { budgetMs, world }, shell));
}
