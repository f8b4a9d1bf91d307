/** The arguments and options of `umpire worker`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output, redisOption } from '../../shared/declaration.ts';
import type { WorkerCommandOptions } from './worker-command.ts';

export function declareWorker(program: Command, act: Act): void {
  output(program.command('worker'))
    .description('execute runs for campaigns until you press Ctrl-C')
    .argument('[file]', 'a test file or Maelstrom node whose campaigns this worker may also run')
    .option(...redisOption)
    .option(
      '--lease <duration>',
      "time without a heartbeat after which other workers take over this worker's runs",
      '30s',
    )
    .action((file: string | undefined, options: WorkerCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./worker-command.ts')).workerCommand(file, options, shell),
        options,
      ),
    );
}
