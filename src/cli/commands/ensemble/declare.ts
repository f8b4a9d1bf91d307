/** The options of `umpire ensemble`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { EnsembleOptions } from './ensemble-command.ts';

export function declareEnsemble(program: Command, act: Act): void {
  output(program.command('ensemble'))
    .description(
      'start a temporary ensemble for tests in any language, with an HTTP API to inject faults',
    )
    .option('--servers <count>', 'number of servers', '3')
    .option('--port <number>', 'port of the HTTP API on 127.0.0.1; 0 picks a free port', '0')
    .option('--set <key=value...>', 'zoo.cfg settings for the servers')
    .action((options: EnsembleOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./ensemble-command.ts')).ensembleCommand(options, shell),
        options,
      ),
    );
}
