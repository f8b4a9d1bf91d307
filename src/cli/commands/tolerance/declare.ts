/** The arguments and options of `umpire tolerance`. */

import type { Command } from 'commander';
import { type Act, type OutputOptions, output, triage } from '../../shared/declaration.ts';
import type { ToleranceOptions } from './tolerance-command.ts';

export function declareTolerance(program: Command, act: Act): void {
  triage(output(program.command('tolerance')))
    .description('observe how many servers may fail, and compare with the model')
    .option('--world <names>', 'such as simulation,process; default: simulation')
    .option('--sizes <sizes>', 'servers of the ensembles, as 1..8 or 3,5; default: 3..4')
    .option('--all', 'all worlds that this host has, and 1 to 8 servers; some minutes')
    .option('--seed <hex>', 'random seed; default: random')
    .option('--zoo <ids>', 'known bugs to plant in a copy of the sources; see list')
    .option('--plans', 'write the patterns of crashes and partitions as plans instead')
    .option('--share <count>', 'how many of these plans run on real servers')
    .action((options: ToleranceOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./tolerance-command.ts')).toleranceCommand(options, shell),
        options,
      ),
    );
}
