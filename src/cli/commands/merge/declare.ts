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
    .description("combine the results of a job's shards into one verdict and one report")
    .argument('<directories...>', 'the output directories of the shards, or a parent directory')
    .option(...shrinkBudgetOption)
    .option(
      trustOption[0],
      'load the test file of shards from another machine without asking for confirmation',
    )
    .action((paths: string[], options: ConsentOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./merge-command.ts')).mergeCommand(paths, options, shell),
        options,
      ),
    );
}
