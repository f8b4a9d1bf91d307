/** The arguments and options of `umpire clean`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { CleanOptions } from './clean-command.ts';

export function declareClean(program: Command, act: Act): void {
  output(program.command('clean'))
    .description("remove stored runs, leftover containers and Umpire's unused images")
    .option('--keep <count>', 'number of recent runs to keep; default: 0')
    .option('--dry-run', 'print what would be removed, without removing it')
    .action((options: CleanOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./clean-command.ts')).cleanCommand(options, shell),
        options,
      ),
    );
}
