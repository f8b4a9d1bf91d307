/** The arguments and options of `umpire check`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output, trustOption } from '../../shared/declaration.ts';
import { LATEST } from '../../shared/defaults.ts';
import type { CheckCommandOptions } from './check-command.ts';

export function declareCheck(program: Command, act: Act): void {
  output(program.command('check'))
    .description(
      'judge a history by a model, or a stored run again with the checkers as they are now',
    )
    .argument('[path]', 'a run directory, or with --model a history', LATEST)
    .option(
      '--model <name>',
      'what the history is judged by: register, queue, list-append, pn-counter …',
    )
    .option(
      '--options <json>',
      'options of the model, such as {"init": 0} or {"level": "serializable"}',
    )
    .option('--html <file>', 'write a page about the verdict')
    .option('--index <file>', 'check all histories of an index, and compare with its verdicts')
    .option('--engine <name>', 'auto, fast, jit, wgl or plain; with --index also all', 'auto')
    .option('--budget <duration>', 'time limit for the checkers; default: 60s, and none for a run')
    .option(...trustOption)
    .action((path: string, options: CheckCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./check-command.ts')).checkCommand(path, options, shell),
        options,
      ),
    );
}
