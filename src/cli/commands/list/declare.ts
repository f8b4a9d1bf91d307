/** The arguments and options of `umpire list`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';

export function declareList(program: Command, act: Act): void {
  output(program.command('list'))
    .description('list workloads, faults, checkers, goals, known bugs and models')
    .argument('[topic]', 'workloads, nemeses, checkers, goals, zoo or models')
    .argument('[file]', 'with nemeses: a test file whose custom faults are also listed')
    .action((topic: string | undefined, file: string | undefined, options: OutputOptions) =>
      act(
        async (shell) => (await import('./list-command.ts')).listCommand(topic, shell, file),
        options,
      ),
    );
}
