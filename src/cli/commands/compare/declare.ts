/** The arguments and options of `umpire compare`. */
import type { Command } from 'commander';
import { worldNames } from '../../../jobs/engine/testbed.ts';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { CompareOptions } from './compare-command.ts';

export function declareCompare(program: Command, act: Act): void {
  output(program.command('compare'))
    .description('compare service registries under the same operations and the same fault')
    .option(
      '--systems <names>',
      'umpire, apache, registry, or files of yours; default: umpire,registry',
    )
    .option('--workload <name>', 'discovery, the only one so far')
    .option('--nemesis <name>', 'one fault; default: partition-halves')
    .option(
      '--world <name>',
      `${worldNames.join(', ')}; default: simulation, if all can be simulated`,
    )
    .option('--nodes <count>', 'servers of each system; default: 3')
    .option('--seed <hex>', 'random seed; default: random')
    .option(
      '--time-limit <duration>',
      'length of each run; default: 15m simulated, 30s on real servers',
    )
    .action((options: CompareOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./compare-command.ts')).compareCommand(options, shell),
        options,
      ),
    );
}
