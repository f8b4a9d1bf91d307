/** The arguments and options of `umpire merge`. */
import type { Command } from 'commander';
import {
  type Act,
  type OutputOptions,
  output,
  shrinkBudgetOption,
  trustOption,
} from '../../shared/declaration.ts';
import type { ConsentOptions } from '../../shared/stored/plan-consent.ts';

export function declareMerge(program: Command, act: Act): void {
  output(program.command('merge'))
    .description('one verdict and one report from the results of all shards of a job')
    .argument('<directories...>', 'where --shard wrote its results, or above')
    .option(...shrinkBudgetOption)
    .option(trustOption[0], 'load the test file of shards from elsewhere without asking')
    .action((paths: string[], options: ConsentOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./merge-command.ts')).mergeCommand(paths, options, shell),
        options,
      ),
    );
}
