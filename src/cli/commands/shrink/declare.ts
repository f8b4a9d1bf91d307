/** The arguments and options of `umpire shrink`. */

import type { Command } from 'commander';
import {
  type Act,
  type OutputOptions,
  output,
  takingSeed,
  trustOption,
} from '../../shared/declaration.ts';
import type { ShrinkOptions } from './shrink-command.ts';

export function declareShrink(program: Command, act: Act): void {
  takingSeed(output(program.command('shrink')), 'or a run directory or a plan.json file')
    .description('find the smallest plan that still fails in the same way')
    .option('--budget <duration>', 'time limit; default: 1m in simulation, 5m on real nodes')
    .option(
      '--world <name>',
      'for a test file: the world to shrink in; default: simulation if the failure reproduces there, otherwise the original world',
    )
    .option(...trustOption)
    .action((run: string, words: string[], options: ShrinkOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./shrink-command.ts')).shrinkCommand(run, words, options, shell),
        options,
      ),
    );
}
