/** The arguments and options of `umpire worker`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output, redisOption } from '../../shared/declaration.ts';
import type { WorkerCommandOptions } from './worker-command.ts';

export function declareWorker(program: Command, act: Act): void {
  output(program.command('worker'))
    .description('do runs of campaigns, until Ctrl-C')
    .argument('[file]', 'the test file or Maelstrom node whose campaigns it may run too')
    .option(...redisOption)
    .option(
      '--lease <duration>',
      'others take the runs of this worker if it is silent so long',
      '30s',
    )
    .action((file: string | undefined, options: WorkerCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./worker-command.ts')).workerCommand(file, options, shell),
        options,
      ),
    );
}
