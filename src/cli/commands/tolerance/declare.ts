/** The arguments and options of `umpire tolerance`. */

import type { Command } from 'commander';
import { type Act, type OutputOptions, output, triage } from '../../shared/declaration.ts';
import type { ToleranceOptions } from './tolerance-command.ts';

export function declareTolerance(program: Command, act: Act): void {
  triage(output(program.command('tolerance')))
    .description(
      'measure how many server failures an ensemble tolerates, and compare with the model',
    )
    .option(
      '--world <names>',
      'comma-separated worlds, such as simulation,process; default: simulation',
    )
    .option('--sizes <sizes>', 'ensemble sizes, such as 1..8 or 3,5; default: 3..4')
    .option(
      '--all',
      'use every world that this host supports, with 1 to 8 servers; takes several minutes',
    )
    .option('--seed <hex>', 'random seed; default: random')
    .option(
      '--zoo <ids>',
      'known bugs to plant in a copy of the source code; see `umpire list zoo`',
    )
    .option('--plans', 'run the crash and partition patterns as ordinary test plans')
    .option('--share <count>', 'how many of these plans run on real servers')
    .action((options: ToleranceOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./tolerance-command.ts')).toleranceCommand(options, shell),
        options,
      ),
    );
}
