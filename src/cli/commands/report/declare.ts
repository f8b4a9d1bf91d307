/** The arguments and options of `umpire report`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { LATEST } from '../../shared/defaults.ts';

export function declareReport(program: Command, act: Act): void {
  output(program.command('report'))
    .description('regenerate the reports of stored runs and jobs')
    .argument('[run]', 'the directory of a run or a job, or a parent directory', LATEST)
    .action((run: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./report-command.ts')).reportCommand(run, shell),
        options,
      ),
    );
}
