/** The arguments and options of `umpire check`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output, trustOption } from '../../shared/declaration.ts';
import { LATEST } from '../../shared/defaults.ts';
import type { CheckCommandOptions } from './check-command.ts';

export function declareCheck(program: Command, act: Act): void {
  output(program.command('check'))
    .description(
      'check a history against a model, or recheck a stored run with the current checkers',
    )
    .argument('[path]', 'a run directory, or a history file if you pass --model', LATEST)
    .option(
      '--model <name>',
      'model to check the history against: register, queue, list-append, pn-counter …',
    )
    .option(
      '--options <json>',
      'options of the model, such as {"init": 0} or {"level": "serializable"}',
    )
    .option('--html <file>', 'write an HTML report to this file')
    .option(
      '--index <file>',
      'check every history that an index file lists, and compare with the expected verdicts',
    )
    .option(
      '--engine <name>',
      'linearizability engine: auto, fast, jit, wgl or plain; --index also accepts all',
      'auto',
    )
    .option(
      '--budget <duration>',
      'time limit for the checkers; default: 60s for a history, no limit for a stored run',
    )
    .option(...trustOption)
    .action((path: string, options: CheckCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./check-command.ts')).checkCommand(path, options, shell),
        options,
      ),
    );
}
